import type { ClusterSnapshot as WholeSnapshot } from '@backpack/cluster-model'

/** A program that makes a snapshot may leave out the setup. */
export type ClusterSnapshot = Omit<WholeSnapshot, 'setup'> & Partial<Pick<WholeSnapshot, 'setup'>>

export {
  type ClusterTree,
  FileTree,
  LocalQueue,
  openTree,
  type QueueFigures,
  type ReplicationQueue,
  type Task,
  type TreeAddress,
} from '@backpack/cluster-model'
export { ClusterError, clusterErrorCatalogue, type ClusterErrorCode, pathOfName } from '@backpack/protocol'
export { type ReplicatorLimits, replicatorLimits } from './limits.js'
export type { DaemonLog as ReplicatorLog, JobStatus } from '@backpack/system'
export type { ReplicatorOptions } from './options.js'
export type { ReplicatorStats } from './counters.js'
export { Replicator } from './replicator.js'

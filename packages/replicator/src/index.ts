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
export { ClusterError, type ClusterErrorCode, pathOfName } from '@backpack/protocol'
export type { ReplicatorLimits } from './limits.js'
export type { DaemonLog as ReplicatorLog, JobStatus } from '@backpack/system'
export type { ReplicatorOptions } from './options.js'
export type { ReplicatorStats } from './counters.js'
export { Replicator } from './replicator.js'

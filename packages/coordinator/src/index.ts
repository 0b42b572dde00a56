import type { ClusterSnapshot as WholeSnapshot } from '@backpack/cluster-model'

/** A program that makes one for scoreShards() may leave out the buckets. */
export type ClusterSnapshot = Omit<WholeSnapshot, 'buckets'> & Partial<Pick<WholeSnapshot, 'buckets'>>

export {
  addBucket,
  addServer,
  addShard,
  type ClusterTree,
  type EditOptions,
  type EditReport,
  FileTree,
  growBucket,
  initCluster,
  LocalQueue,
  type NamedBucket,
  openTree,
  removeServer,
  type ReplicationQueue,
  resizeShard,
  type ServerNode,
  setMaxAge,
  setQueue,
  setShardWritable,
  type Shard,
  type TreeAddress,
} from '@backpack/cluster-model'
export { type NodeBlob } from '@backpack/store-client'
export { ClusterError, clusterErrorCatalogue, type ClusterErrorCode } from '@backpack/protocol'
export type { DaemonLog as CoordinatorLog, JobStatus } from '@backpack/system'
export { Coordinator, type PutBlobOptions } from './coordinator.js'
export type { GatewayDoor, GatewayListening } from './api/gateway/start-gateway.js'
export type { CombinedListening, CombinedOptions, Listening, ListenOptions } from './api/common/open-port.js'
export {
  type Alarm,
  type AlarmCode,
  type AlarmNews,
  type Bucket,
  type CoordinatorLimits,
  coordinatorLimits,
  type CoordinatorOptions,
  type DeleteReceipt,
  type ExcludedShard,
  type Exclusion,
  type ExclusionCode,
  type FreeSpaceLimits,
  type ImageFacts,
  type ImageLimits,
  type ImageOptions,
  type ListedPhoto,
  type Measurements,
  type NodeFigures,
  type NodeMeasurement,
  type OpenBlob,
  type OpenPhoto,
  orderNodes,
  type PageOptions,
  type PartPageOptions,
  type PartUploads,
  type Photo,
  type PhotoOptions,
  type PhotoPage,
  type PhotoRange,
  pickShard,
  type PutReceipt,
  type RatedShard,
  scoreShards,
  type Severity,
  type ShardFactors,
  type ShardScore,
  type ShardVersion,
  type ShardVersions,
  type UndeleteReceipt,
  type WriteConditions,
  type WriteMeasurement,
} from './core/index.js'

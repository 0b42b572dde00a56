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
export {
  ClusterError,
  clusterErrorCatalogue,
  type ClusterErrorCode,
  type DaemonLog as CoordinatorLog,
} from '@backpack/protocol'
export type { Alarm } from './alarms/alarm.js'
export type { AlarmCode, Severity } from './alarms/alarm-kinds.js'
export type { AlarmNews } from './alarms/alarm-news.js'
export type {
  Bucket,
  ListedPhoto,
  OpenPhoto,
  PageOptions,
  PartPageOptions,
  PartUploads,
  Photo,
  PhotoOptions,
  PhotoPage,
  PhotoRange,
  WriteConditions,
} from './bucket/bucket.js'
export { Coordinator } from './coordinator.js'
export type { ImageFacts, ImageLimits, ImageOptions } from './image-options.js'
export type { PutBlobOptions } from './upload/put-options.js'
export type { GatewayDoor, GatewayListening } from '@backpack/gateway'
export type { DeleteReceipt } from './delete/handle-delete.js'
export type { UndeleteReceipt } from './undelete/handle-undelete.js'
export type { ShardVersion, ShardVersions } from './undelete/merge-versions.js'
export type { PutReceipt } from './upload/handle-put.js'
export type { OpenBlob } from './read/handle-read.js'
export type { CombinedListening, CombinedOptions, Listening, ListenOptions } from './http/open-port.js'
export { type CoordinatorLimits, coordinatorLimits, type FreeSpaceLimits } from './limits.js'
export type { CoordinatorOptions } from './options.js'
export type {
  Measurements,
  NodeFigures,
  NodeMeasurement,
  WriteMeasurement,
} from './nodes/measurements.js'
export { orderNodes } from './nodes/node-order.js'
export {
  type ExcludedShard,
  pickShard,
  type RatedShard,
  scoreShards,
  type ShardFactors,
  type ShardScore,
} from './placement/score-shards.js'
export type { Exclusion, ExclusionCode } from './placement/exclude-shard.js'

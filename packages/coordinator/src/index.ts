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
export type { DaemonLog as CoordinatorLog } from '@backpack/system'
export type { Alarm } from './core/alarms/alarm.js'
export type { AlarmCode, Severity } from './core/alarms/alarm-kinds.js'
export type { AlarmNews } from './core/alarms/alarm-news.js'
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
} from './core/bucket/bucket.js'
export { Coordinator } from './coordinator.js'
export type { ImageFacts, ImageLimits, ImageOptions } from './core/image-options.js'
export type { PutBlobOptions } from './core/upload/put-options.js'
export type { GatewayDoor, GatewayListening } from './api/gateway/start-gateway.js'
export type { DeleteReceipt } from './core/delete/handle-delete.js'
export type { UndeleteReceipt } from './core/undelete/handle-undelete.js'
export type { ShardVersion, ShardVersions } from './core/undelete/merge-versions.js'
export type { PutReceipt } from './core/upload/handle-put.js'
export type { OpenBlob } from './core/read/handle-read.js'
export type { CombinedListening, CombinedOptions, Listening, ListenOptions } from './api/common/open-port.js'
export { type CoordinatorLimits, coordinatorLimits, type FreeSpaceLimits } from './core/limits.js'
export type { CoordinatorOptions } from './core/options.js'
export type {
  Measurements,
  NodeFigures,
  NodeMeasurement,
  WriteMeasurement,
} from './core/nodes/measurements.js'
export { orderNodes } from './core/nodes/node-order.js'
export {
  type ExcludedShard,
  pickShard,
  type RatedShard,
  scoreShards,
  type ShardFactors,
  type ShardScore,
} from './core/placement/score-shards.js'
export type { Exclusion, ExclusionCode } from './core/placement/exclude-shard.js'

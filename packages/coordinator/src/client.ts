export { ClusterError } from '@backpack/protocol'
export type { FolderUsage, Usage } from '@backpack/console/folder-usage'
export { erase, type EraseOptions, type ErasureReceipt } from './client/erase.js'
export { folderUsage, type FolderUsageOptions } from './client/folder-usage.js'
export {
  type Fetched,
  GatewayClient,
  type GatewayClientOptions,
  type LinkOptions,
  type Uploaded,
  type UploadOptions,
} from './client/gateway-client.js'
export { type ImageParameters, imageUrl, type ImageUrlOptions } from './client/image-url.js'
export type { BucketAccess } from './client/s3-connection.js'
export {
  type BucketScanEntry,
  bucketShards,
  type LostObject,
  type ScanBucketOptions,
  scanBucket,
  type ScannedObject,
  type ShardRestart,
} from './client/scan-bucket.js'
export { type LinkRequest, signLink } from './client/sign-link.js'
export {
  type BucketEvent,
  type CreatedEvent,
  type DroppedEvent,
  type EventHeaders,
  type MeasuredImage,
  parseEvent,
  type RemovedEvent,
  type TestEvent,
} from './client/parse-event.js'
export {
  type ResponsiveImage,
  responsiveImage,
  type ResponsiveOptions,
  type ResponsiveParameters,
  type ResponsivePhoto,
  type UnsignedResponsiveOptions,
} from './client/responsive-image.js'

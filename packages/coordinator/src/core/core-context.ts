// The components of the core. open-core.ts creates them, and each module picks those that it uses, as in ReadContext.
import type { AcceptedImages, ClusterTree, ClusterWatch, ServerNode } from '@backpack/cluster-model'
import type { Departures } from '@backpack/http-server'
import type { NodeClient, StoreRequests } from '@backpack/store-client'
import type { Readable } from 'node:stream'
import type { ImageFacts } from './image-options.js'
import type { Requester } from './write-deadline.js'
import type { AlarmWatch } from './alarms/alarm-watch.js'
import type { ClusterClock } from './clock/cluster-clock.js'
import type { VersionClock } from './clock/version-clock.js'
import type { PartListCache, KnownPlaces } from './nodes/bucket-caches.js'
import type { InFlight, UploadCounters } from './receive/upload-counters.js'
import type { CoordinatorLimits, FreeSpaceLimits } from './limits.js'
import type { ModelVersion } from './model-version.js'
import type { NodeRechecks } from './nodes/node-rechecks.js'
import type { ReadLeases } from './nodes/read-leases.js'
import type { IntentReader } from './nodes/intent-reader.js'
import type { IncompleteShards } from './nodes/incomplete-shards.js'
import type { NodeStats } from './nodes/node-stats.js'
import type { WriteMeasurements } from './nodes/write-measurements.js'
import type { SharedDraw } from './nodes/shared-draw.js'
import type { NodeHealth, Stragglers } from './nodes/node-health.js'
import type { BlobMetadata } from '@backpack/protocol'
import type { DaemonLog, Jobs } from '@backpack/system'
import type { QueueLink } from './queue/queue-link.js'
import type { ReadRepair } from './queue/read-repair.js'
import type { ServedCounts } from './served-counts.js'
import type { TrafficHistory } from './traffic-history.js'
import type { UploadReceiver } from './receive/receive-upload.js'
import type { OrphanCopies } from './nodes/orphan-copies.js'

/** A multipart upload. */
export interface PartsOwner {
  readonly bucket: string
  readonly name: string
  readonly uploadId: string
  /** The version of its photo, if the caller has seen that replaced or deleted. */
  readonly replaced?: string | undefined
  /** The version that an undelete gave its list before it failed to restore the photo. */
  readonly listVersion?: string | undefined
  readonly isAborted?: boolean
}

export interface UploadedImage {
  readonly body: Buffer | (() => Readable | Promise<Readable>)
  readonly sizeBytes: number
  readonly contentType: string | undefined
  readonly metadata: BlobMetadata | undefined
  /** If it was measured when its bucket admitted it. */
  readonly image?: ImageFacts | undefined
  /** As in PutRequest. */
  readonly client?: string | undefined
  readonly requester?: Requester | undefined
}

export interface UploadToInspect extends Pick<UploadedImage, 'body' | 'sizeBytes' | 'client' | 'requester'> {
  readonly bucketName: string
  readonly accepted: AcceptedImages
}

/**
 * Resolves only for an image of an accepted type and within the limit of pixels. Otherwise it throws IMAGE_UNSUPPORTED or
 * IMAGE_TOO_LARGE, or, if it cannot tell, COORDINATOR_BUSY, IMAGE_FAILED or NOT_CONFIGURED.
 */
export type ImageInspector = (upload: UploadToInspect) => Promise<ImageFacts>

export interface UploadWatcher {
  /** The returned metadata includes the image facts. Undefined if it is no picture, or was not measured. Never rejects. */
  describe(upload: UploadedImage): Promise<{ image: ImageFacts; metadata: BlobMetadata } | undefined>
  /** Takes the stored name. */
  stored(
    address: { readonly name: string; readonly shardId: string },
    image: ImageFacts | undefined,
    client: string | undefined,
  ): void
}

export interface CoreContext {
  /** There is a watcher if the options require processing of uploaded images. Without an inspector, no image is admitted. */
  readonly images: { watcher?: UploadWatcher; inspector?: ImageInspector }
  readonly tree: ClusterTree
  readonly watch: ClusterWatch
  readonly model: ModelVersion
  readonly nodes: NodeClient
  /** For reads whose responses are forwarded as they arrive. They have connections of their own. */
  readonly reads: StoreRequests
  readonly health: NodeHealth
  readonly clock: ClusterClock
  readonly versions: VersionClock
  readonly rechecks: NodeRechecks
  readonly leases: ReadLeases
  readonly places: KnownPlaces
  readonly incompleteShards: IncompleteShards
  readonly intents: IntentReader
  readonly partLists: PartListCache
  /** Schedules the removal of an upload's parts, except those that its photo uses by then. */
  readonly releaseParts: (owner: PartsOwner) => void
  /** How many uploads the sweep has found orphaned, by bucket. Only the leading coordinator has any. */
  readonly orphanedUploads: Map<string, number>
  readonly stragglers: Stragglers
  readonly queue: QueueLink
  readonly readRepair: ReadRepair
  readonly alarms: AlarmWatch
  readonly receiver: UploadReceiver
  readonly served: ServedCounts
  readonly history: TrafficHistory
  readonly departures: Departures
  readonly inFlight: InFlight
  readonly sharedDraw: SharedDraw
  readonly uploads: UploadCounters
  readonly orphans: OrphanCopies
  readonly limits: CoordinatorLimits
  readonly log: DaemonLog
  readonly jobs: Jobs
  /** How many nodes get an upload before its response, unless the upload specifies it. Undefined: all that are up. */
  readonly copies: number | undefined
  readonly random: () => number
  /** Measurements of uploads to the nodes. */
  readonly writes: WriteMeasurements
  /** The statistics that the nodes report. */
  readonly nodeStats: NodeStats
  /** The current limits. A configuration can change them. */
  readonly freeSpaceLimits: () => FreeSpaceLimits
  /** Whether the node responded to the last request, as far as is known. */
  readonly isUp: (node: ServerNode) => boolean
}

// The components of the core, in three groups that their folders declare, and the rest. open-core.ts creates them, and each module
// picks those that it uses, as in ReadContext.
import type { AcceptedImages } from '@backpack/cluster-model'
import type { Departures, Requester } from '@backpack/http-server'
import type { StoreRequests } from '@backpack/store-client'
import type { Readable } from 'node:stream'
import type { ImageFacts } from './image-options.js'
import type { AlarmWatch } from './alarms/alarm-watch.js'
import type { ConsistencyContext } from './consistency/consistency-context.js'
import type { PartListCache } from './bucket-caches.js'
import type { UploadCounters } from './receive/upload-counters.js'
import type { Quotas } from './quota/quotas.js'
import type { Stragglers } from './nodes/node-health.js'
import type { BlobMetadata } from '@backpack/protocol'
import type { PlacementContext } from './placement/placement-context.js'
import type { RequestLog } from './request-log.js'
import type { ServedCounts } from './served-counts.js'
import type { DailyTraffic } from './traffic/daily-traffic.js'
import type { TrafficHistory } from './traffic-history.js'
import type { UploadReceiver } from './receive/receive-upload.js'
import type { SpoolCheck } from './receive/spool-check.js'
import type { OrphanCopies } from './nodes/orphan-copies.js'
import type { OriginReader } from './origin-reader.js'
import type { GenerationPlanner } from './generation-record.js'
import type { EventLink } from './events/event-link.js'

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
  /** The name on the stores. Undefined if the image will not be stored. */
  readonly name?: string | undefined
  readonly body: Buffer | (() => Readable | Promise<Readable>)
  readonly sizeBytes: number
  readonly contentType: string | undefined
  readonly metadata: BlobMetadata | undefined
  /** If it was measured when its bucket admitted it. */
  readonly image?: ImageFacts | undefined
  /** As in UploadRequest. */
  readonly client?: string | undefined
  readonly requester?: Requester | undefined
}

export interface UploadToInspect
  extends Pick<UploadedImage, 'name' | 'body' | 'sizeBytes' | 'client' | 'requester'> {
  readonly bucketName: string
  readonly accepted: AcceptedImages
}

/**
 * Resolves only for an image of an accepted type and within the limit of pixels. Otherwise it throws IMAGE_UNSUPPORTED or
 * IMAGE_TOO_LARGE, or, if it cannot tell, COORDINATOR_BUSY, IMAGE_FAILED or NOT_CONFIGURED.
 */
export type ImageInspector = (upload: UploadToInspect) => Promise<ImageFacts>

export interface UploadWatcher {
  /** False if it only generates presets. */
  readonly measures: boolean
  /** For a command, which has more photos in flight than it can measure within the deadline of a write. See Upload.measure(). */
  readonly measuresFirst?: boolean
  /** The returned metadata includes the image facts. Undefined if it is no picture, or was not measured. Never rejects. */
  describe(upload: UploadedImage): Promise<{ image: ImageFacts; metadata: BlobMetadata } | undefined>
  /** Takes the stored name. */
  stored(
    address: { readonly name: string; readonly shardId: string },
    image: ImageFacts | undefined,
    client: string | undefined,
  ): void
}

export interface CoreContext extends ConsistencyContext, PlacementContext {
  /** There is a watcher if the options require processing of uploaded images. Without an inspector, no image is admitted. */
  readonly images: {
    watcher?: UploadWatcher
    /** Replaces `watcher` in a bucket with presets of its own. */
    bucketWatcher?: UploadWatcher
    inspector?: ImageInspector
    planner?: GenerationPlanner
  }
  /** For reads whose responses are forwarded as they arrive. They have connections of their own. */
  readonly reads: StoreRequests
  readonly partLists: PartListCache
  readonly quotas: Quotas
  readonly origins: OriginReader
  readonly events: EventLink
  /** Schedules the removal of an upload's parts, except those that its photo uses by then. */
  readonly releaseParts: (owner: PartsOwner) => void
  /** How many uploads the sweep has found orphaned, by bucket. Only the leading coordinator has any. */
  readonly orphanedUploads: Map<string, number>
  readonly stragglers: Stragglers
  readonly alarms: AlarmWatch
  readonly spool: SpoolCheck
  readonly receiver: UploadReceiver
  readonly requestLog: RequestLog | undefined
  readonly served: ServedCounts
  readonly history: TrafficHistory
  readonly dailyTraffic: DailyTraffic
  readonly departures: Departures
  readonly uploads: UploadCounters
  readonly orphans: OrphanCopies
  /** How many nodes get an upload before its response, unless the upload specifies it. Undefined: all that are up. */
  readonly copies: number | undefined
}

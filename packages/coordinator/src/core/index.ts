// The only file of the core that other code may import. core.ts has the interface. Only re-exports belong here: the build points each
// import at the file that has the export, so that a command loads no more of the core than it uses.
export type { BodyReceiver, Core, CoreBucket } from './core.js'
export { type AclRequest, setObjectAcl } from './set-object-acl.js'
export type { CoreShard } from './core-shard.js'
export { expirationOf } from './bucket/lifecycle/expiration.js'
export { openCore } from './open-core.js'
export type { LoggedRequest, RequestLog } from './request-log.js'
export { loopbackNetworks, TrustedProxies } from './trusted-proxies.js'
export { requireWaiting } from './consistency/write-deadline.js'

// Options
export {
  headersOfFacts,
  type ImageFacts,
  type ImageLimits,
  imageLimits,
  type ImageOptions,
  type MarkOptions,
} from './image-options.js'
export { type CoordinatorLimits, coordinatorLimits, type FreeSpaceLimits } from './limits.js'
export { type CoordinatorOptions, type ResolvedOptions, resolveOptions } from './options.js'

// Arguments and results
export type { ScanItem } from './bucket/scan/scan-objects.js'
export {
  type Bucket,
  type ListedPhoto,
  type OpenPhoto,
  type InternalOptions,
  type PageOptions,
  parseBucketAddress,
  type PartPageOptions,
  type PartUploads,
  type Photo,
  type PhotoOptions,
  type PhotoPage,
  type PhotoRange,
  type TrashEntry,
  type TrashListing,
  type TrashOptions,
  type UploadAddress,
  type UploadedPart,
  type WriteConditions,
} from './bucket/objects/bucket.js'
export {
  attributesOfCopy,
  isPublicObject,
  publicAcl,
  type BodyAttributes,
  isStorableEtag,
  type ObjectAttributes,
  type ObjectChecksum,
  s3EtagOf,
  s3ModifiedAtMs,
} from './object-attributes.js'
export type { CompletedChecksums, PartsToComplete } from './bucket/objects/bucket.js'
export type {
  LeftPrivate,
  RewindCallbacks,
  RewindCounts,
  RewindObject,
  RewindOptions,
  RewindOutcome,
  RewindProgress,
  RewindReport,
  RewindSpace,
} from './bucket/objects/rewind-types.js'
export type { SavedBucket, SavedVersion } from './history/rewind/saved-source.js'
export { gone } from './history/versions/deleted-versions.js'
export type { PhotoLayout } from './bucket/objects/read-photo.js'
export { isReservedHeader } from './bucket/objects/photo-of.js'
export type { OrphanedUpload } from './bucket/multipart/orphaned-uploads.js'
export type { BucketSize } from './bucket/usage/describe-size.js'
export { type BucketUsage, requestCounts, usageOf } from './bucket/usage/saved-usage.js'
export type { UploadedImage, UploadToInspect, UploadWatcher } from './core-context.js'
export type { DeleteReceipt } from './delete/handle-delete.js'
export type { ChoiceExplanation } from './placement/explain-choice.js'
export type { OpenBlob } from './read/read-replicas.js'
export type { ReplicaState } from './read/locate-blob.js'
export { fetchedVersionOf, isMoving } from './origin-reader.js'
export type { Original, OriginalAddress } from './variants.js'
export type { ReceivedBody, StoredSums, UploadSender } from './receive/receive-upload.js'
export { hashInThread } from './receive/hash-threads.js'
export { hashedAtOnceBytes, slicesOf } from './receive/receive-upload.js'
export type { ShardVersion, ShardVersions, UndeleteReceipt } from './bucket/objects/undelete-types.js'
export type { PutReceipt } from './upload/upload-request.js'
export type { PutRequest } from './upload/handle-put.js'

// Pure functions and errors
export { accessDenied, asIn2013 } from './placement/placement-errors.js'
export { type FormFile, isForm, openForm } from './receive/form-file.js'
export { UploadMoved } from './receive/upload-counters.js'

// Alarms. `backpack-cluster status` evaluates them itself if no coordinator responds.
export {
  type Alarm,
  type AlarmCode,
  alarmKinds,
  keyOf,
  type Severity,
  sortAlarms,
} from './alarms/alarm.js'
export { type FailedEvent, failedEventsMax } from './events/failed-events.js'
export { postAlert } from './alerts/post-alert.js'
export { stopAlertBodyOf } from './alerts/alert-body.js'
export type { AlarmNews } from './alarms/alarm-changes.js'
export { alarmsOfGrowth } from './alarms/growth-watch.js'
export { alarmSchema } from './alarms/alarm-schema.js'
export { kindOfMethod, type OutcomeCounts, type RequestKind, skewedCode } from './request-outcomes.js'
export type { ImageProblemCounts } from './image-problems.js'
export { describeVariantCache, type VariantCache } from './status/variant-cache.js'
export { describeLag } from './alarms/copy-alarms.js'
export { describeDoubt } from './alarms/doubted-disks.js'
export { generalRemedy, withRemedy } from './alarms/remedies.js'
export { type ClusterCondition, judgeCluster, type ShownRepair } from './alarms/judge-cluster.js'
export { countByTarget, type NodeFacts } from './alarms/cluster-facts.js'
export { completeSinceOfShards } from './history/versions/query-complete-since.js'
export { figuresOf } from './nodes/node-figures.js'

// The generation of variants for stored photos
export {
  cancelGeneration,
  type Generation,
  type GenerationPlan,
  generationPlanSchema,
  type GenerationProgress,
  type GenerationRequest,
  generationRequestSchema,
  readGeneration,
  saveGeneration,
  startGeneration,
} from './generation-record.js'
export { describeGeneration, describePlan, type GenerationReport } from './status/describe-generation.js'

export { allKeysOf, type KeyCounts, noteVerdict } from './key-activity/key-meter.js'

// The traffic of the buckets
export { dayOf, daysUpTo } from './traffic/day-figures.js'
export {
  abandonedStatus,
  countNames,
  noBucket,
  noCounts,
  type TrafficIncrease,
  type TrafficSubject,
  waitBoundsMs,
} from './traffic/traffic-meter.js'
export { trafficQuerySchema } from './traffic/traffic-summary.js'

// The pure rules of placement, which the package exports
export type { Measurements, NodeFigures, NodeMeasurement, WriteMeasurement } from './nodes/measurements.js'
export { orderNodes } from './nodes/node-order.js'
export type { Exclusion, ExclusionCode } from './placement/exclude-shard.js'
export {
  type ExcludedShard,
  pickShard,
  type RatedShard,
  scoreShards,
  type ShardFactors,
  type ShardScore,
} from './placement/score-shards.js'
export {
  type LinePage,
  listedPhotoOfLine,
  md5Digits,
  msInEntry,
  writeMd5,
} from './bucket/objects/photo-of.js'
export type { LostOutcome, LostReport } from './history/lost/resolve-lost.js'
export type { NodeTrash } from './history/trash/empty-trash.js'

// For a command that writes to a running server.
export type { TaskSink } from './queue/queue-link.js'
export { signTasks } from './queue/signed-tasks.js'
export { shareRoom } from '../disks/share-room.js'
export { canUploadElsewhere } from './alarms/disk-alarms.js'

// The history of a bucket, for the console
export type { ObjectHistory, ObjectVersion } from './history/versions/history.js'
export { trashOf } from './history/trash/list-trash.js'
export { recordMove } from './mass-deletion/moves.js'
export { auditedRewind } from './history/rewind/audited-rewind.js'
export type { ChooseVersion } from './history/rewind/history-source.js'
export { describeLeftBehind, type LeftBehind, remediesOf, repetitionOf } from './bucket/origin/left-behind.js'
export { expectedCopyMs } from './bucket/origin/origin-job.js'
export { readProgress, saveProgress } from './bucket/origin/origin-progress.js'
export {
  describeOrigin,
  describeShrinkage,
  leftBehindOf,
  type OriginReport,
  readOriginReports,
} from './bucket/origin/origin-report.js'
export type { Survey, SurveyedEntry, SurveyOptions } from './bucket/origin/survey-origin.js'
export { mayOmitObjects, unlistedCaveat } from './bucket/objects/unlisted-objects.js'
export { storableMetadata } from './bucket/origin/storable-metadata.js'
export type { EventBacklog, EventSink } from './events/event-link.js'
export { testMessageOf } from './events/event-messages.js'
export { type EventTarget, readEventTarget, sendEvent } from './events/send-event.js'

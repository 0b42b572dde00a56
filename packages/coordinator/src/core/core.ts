// The interface of the core: all that an adapter or the library class can do with a cluster. Nothing here checks who may do it.
// Below the types, each member leads to the code that does the work.
import {
  type Actor,
  asNamedBucket,
  type ClusterSnapshot,
  type ClusterTree,
  type NamedBucket,
  type RemovedBucket,
  type ServerNode,
} from '@backpack/cluster-model'
import type { ReadEnd } from '@backpack/store-client'
import type { Departures, Requester } from '@backpack/http-server'
import { ClusterError, msOfVersion } from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'
import type {
  Bucket,
  ListedPhoto,
  PhotoOptions,
  UploadAddress,
  BodyOptions,
  InternalOptions,
  PageOptions,
  PartUploads,
  TrashOptions,
  WriteConditions,
} from './bucket/objects/bucket.js'
import type { ResolvedOptions } from './options.js'
import type { RequestLog } from './request-log.js'
import { loopbackNetworks, TrustedProxies } from './trusted-proxies.js'
import { abortRuleOf, type Expiration, expirationOf } from './bucket/lifecycle/expiration.js'
import { listTrash } from './history/trash/list-trash.js'
import { type BucketRemoval, removeIfEmpty } from './bucket/remove-bucket.js'
import {
  eraseObjects,
  type ErasureOptions,
  type ErasurePlan,
  type ErasureReceipt,
  planErasure,
} from './history/erase-objects.js'
import { type BucketSize, describeSize } from './bucket/usage/describe-size.js'
import type { BucketUsage } from './bucket/usage/saved-usage.js'
import type { BucketBody } from './bucket/objects/upload-to-bucket.js'
import { deleteObject } from './bucket/objects/delete-object.js'
import { metadataOfPhoto, type LinePage } from './bucket/objects/photo-of.js'
import { EventGuard } from './bucket/objects/event-guard.js'
import { writeObject } from './bucket/objects/write-object.js'
import type { VersionTimes } from './clock/version-times.js'
import type { CoreContext } from './core-context.js'
import { type CoreShard, ShardBlobs } from './core-shard.js'
import type { CoordinatorLimits } from './limits.js'
import { readReplicas, type ForwardAttempt, type ShardBlob } from './read/read-replicas.js'
import { inspectReplicas, locateBlob, type Holder, type ReplicaState } from './read/locate-blob.js'
import { findOriginal, readVariant, storeVariant, type Variants } from './variants.js'
import type { UploadReceiver } from './receive/receive-upload.js'
import type { ServedCounts } from './served-counts.js'
import { deliverRetention, type UndeliveredStore } from './history/trash/deliver-retention.js'
import { queryNode } from './nodes/node-health.js'
import { ClusterStatus } from './status/cluster-status.js'
import type { DeletedVersionsReport } from './history/versions/deleted-versions.js'
import { type EmptiedTrash, emptyTrash, type EmptyTrashOptions } from './history/trash/empty-trash.js'
import { type SignedTasks, verifyTasks } from './queue/signed-tasks.js'
import { handlePut, type PutRequest } from './upload/handle-put.js'
import type { PutReceipt } from './upload/upload-request.js'
import { bucketOf } from './consistency/current-bucket.js'
import { type BucketWriteScope, storedNameOf } from './bucket/objects/bucket-scope.js'
import { announceSettings } from './consistency/announce-model.js'
import { whileOpen } from './consistency/closed-buckets.js'
import { listPhotoLines, listPhotos } from './bucket/objects/list-names.js'
import { findOrphans, type OrphanedUpload, removeOrphan } from './bucket/multipart/orphaned-uploads.js'
import { putInParts } from './bucket/multipart/put-in-parts.js'
import {
  getPhoto,
  type ReadOptions,
  headPhoto,
  layoutOfPhoto,
  type PhotoLayout,
} from './bucket/objects/read-photo.js'
import { retagObject, type RetagOptions, type TagChanges } from './bucket/objects/retag-object.js'
import type { RewindCallbacks, RewindOptions, RewindReport } from './bucket/objects/rewind-types.js'
import type { History, HistoryOptions, ObjectVersion } from './history/versions/history.js'
import { readHistory } from './history/versions/read-history.js'
import { readEarlier } from './history/rewind/read-earlier.js'
import { planRewind, rewindBucket, type RewindOrigin } from './history/rewind/rewind-bucket.js'
import { deletedVersionsOf, undeleteObject } from './history/undelete/undelete-object.js'
import { completeUpload, listParts, putPart } from './bucket/multipart/upload-parts.js'
import {
  abortUpload,
  beginUpload,
  listUploads,
  readUploadOptions,
  uploadUnknown,
} from './bucket/multipart/upload-records.js'
import {
  type PartsVerification,
  verifyParts,
  type VerifyPartsOptions,
} from './bucket/multipart/verify-parts.js'
import { type Survey, type SurveyOptions, surveyOrigin } from './bucket/origin/survey-origin.js'
import { afterFetch, afterFetchIfConditional, listIfComplete } from './bucket/origin/while-moving.js'
import { type ScanItem, scanObjects, type ScanOptions, shardIdsOf } from './bucket/scan/scan-objects.js'
import { type LostOptions, type LostReport, resolveLost } from './history/lost/resolve-lost.js'

export interface Core {
  /** Stores a blob outside of buckets, in the requested shard or in one that the core chooses. See handlePut(). */
  readonly put: (request: PutRequest) => Promise<PutReceipt>
  /** Sends no request. */
  readonly shard: (id: string, requester?: Requester) => CoreShard
  /** Sends no request. If there is no such bucket, its methods throw. It is for one request: it never follows its name to a later bucket. */
  readonly bucket: (name: string, requester?: Requester) => CoreBucket
  /** Like bucket(), but an object without the ACL `public-read` counts as missing. */
  readonly publicObjects: (bucket: string) => Pick<CoreBucket, 'open' | 'head' | 'layout'>
  /** The history of a bucket that is no longer in the model. Sends no request. */
  readonly removedBucket: (
    removed: RemovedBucket,
  ) => Pick<CoreBucket, 'listTrash' | 'planRewind' | 'planErasure' | 'erase'>
  /** The last counts, by bucket name. A bucket that was not counted yet has no entry. Calls keep the counts fresh. Never rejects. */
  readonly usage: () => Promise<ReadonlyMap<string, BucketUsage>>
  /** Sends the retention setting to all stores now, and returns those that lack it. Throws the errors of the tree. */
  readonly deliverRetention: (signal?: AbortSignal) => Promise<UndeliveredStore[]>
  /** See VersionClock.times(). */
  readonly versionTimes: () => Promise<VersionTimes>
  /** See emptyTrash(). It is for commands: no adapter may offer it to a key. */
  readonly emptyTrash: (options: EmptyTrashOptions) => Promise<EmptiedTrash>
  /** See resolveLost(). It is for commands: it names the photos of all buckets. */
  readonly resolveLost: (options: LostOptions) => Promise<LostReport>
  /** Queues the tasks and events of a command. Throws ACCESS_DENIED, and like ReplicationQueue.push(). */
  readonly queueTasks: (signed: SignedTasks) => Promise<void>
  readonly replicas: Replicas
  readonly variants: Variants
  /** Receives request bodies, within the limits that all listeners share. */
  readonly receiver: BodyReceiver
  /** Makes the `requester` of a write, which is dropped if that client gives up first. */
  readonly departures: Pick<Departures, 'ofRequest' | 'ofSocket'>
  readonly status: ClusterStatus
  /** Listeners count their connections and responses here. */
  readonly served: ServedCounts
  /** The current model. Frozen. */
  readonly snapshot: () => ClusterSnapshot
  /** For edits of the model. */
  readonly tree: ClusterTree
  /** The domains of virtual-hosted buckets, in lower case. The longest comes first, because one may be within another. */
  readonly s3Domains: readonly string[]
  /** Whether the operator has declared the disks encrypted. */
  readonly encryptedDisks: boolean
  /** Proxies on this machine, and those of the option `trustedProxies`. */
  readonly proxies: TrustedProxies
  readonly limits: CoordinatorLimits
  /** Whether other processes serve the same ports. */
  readonly isWorker: boolean
  readonly log: DaemonLog
  /** Undefined without the option `requestLog`. */
  readonly requestLog: RequestLog | undefined
}

/** The photos of one bucket: put, open, head, delete, undelete, list and multipart uploads, as in Bucket. */
export interface CoreBucket extends Omit<Bucket<BucketBody, InternalOptions>, 'get'> {
  /** The bucket in the current model. Throws BUCKET_UNKNOWN and MODEL_MISSING. */
  model(): NamedBucket
  /** The name of a photo in the stores. Throws NAME_INVALID and NAME_TOO_LONG. */
  storedName(name: string): string
  open(name: string, options?: ReadOptions): ReturnType<Bucket['get']>
  /** See listPhotoLines() and listIfComplete(). */
  listLines(options: PageOptions, mayBePartial?: boolean): Promise<LinePage>
  /** See scanObjects(). */
  scan(options?: ScanOptions): AsyncGenerator<ScanItem, void, undefined>
  /** See describeSize(). */
  size(): Promise<BucketSize | undefined>
  /** See shardIdsOf(). */
  shardIds(): string[]
  /** See layoutOfPhoto(). */
  layout(name: string): Promise<PhotoLayout | undefined>
  deletedVersions(name: string): Promise<DeletedVersionsReport>
  /** Replaces the tags or the ACL of a photo, and keeps its date, expiry and ETag for S3. Returns whether there is such a photo. Throws like a conditional put(). */
  retag(name: string, changes: TagChanges, options?: RetagOptions): Promise<boolean>
  /**
   * Makes the stores reject every coordinator that has missed an earlier edit. Call it after the bucket has got `keptPublic`. Returns a
   * warning for each store that does not respond. Throws TREE_AWAY and MODEL_OUTDATED.
   */
  announceSettings(): Promise<string[]>
  /** For a command that writes many objects. Sends no request. */
  guardEvents(): EventGuard
  /** When lifecycle rules will expire the photo. Sends no request. */
  expirationOf(photo: ListedPhoto): Expiration | undefined
  /** The id of the lifecycle rule that aborts uploads of this name. Sends no request. */
  abortRuleOf(name: string): string | undefined
  /** The options with which a multipart upload was begun. Throws UPLOAD_UNKNOWN. */
  uploadOptions(upload: UploadAddress): Promise<PhotoOptions & InternalOptions>
  /** See planErasure(). */
  planErasure(options: ErasureOptions): Promise<ErasurePlan>
  /** See eraseObjects(). */
  erase(options: Parameters<typeof eraseObjects>[1]): Promise<ErasureReceipt>
  /** See readHistory(). */
  history(options: HistoryOptions): Promise<History>
  /** See readEarlier(). */
  readEarlier(version: ObjectVersion, signal?: AbortSignal): AsyncIterable<Uint8Array>
  /** The time of the versions that are written now, which the system clock may lag behind. */
  versionTimeMs(): Promise<number>
  planRewind(options: RewindOptions, from?: RewindOrigin): Promise<RewindReport>
  rewind(options: RewindOptions & RewindCallbacks, from?: RewindOrigin): Promise<RewindReport>
  /** See surveyOrigin(). */
  surveyOrigin(options: SurveyOptions): Promise<Survey>
  /** See findOrphans(). */
  orphans(signal?: AbortSignal): AsyncIterable<OrphanedUpload>
  /** See removeOrphan(). */
  removeOrphan(uploadId: string): Promise<boolean>
  /** See verifyParts(). */
  verifyParts(options?: VerifyPartsOptions): Promise<PartsVerification>
  /** Removes the bucket from the model if it has no photos, and aborts its multipart uploads. */
  remove(actor?: Actor): Promise<BucketRemoval>
}

/** For adapters that pass on what a node says, or that show where a blob is. The name must have been checked. */
export interface Replicas {
  /** Calls `attempt` for one replica after the other, until one serves the read. Throws NODES_AWAY (details.damaged). */
  readonly forward: (
    blob: ShardBlob,
    attempt: ForwardAttempt,
  ) => Promise<Exclude<ReadEnd, { outcome: 'failed' }>>
  /** A random replica that has the blob, for a redirect. Throws BLOB_MISSING and NODES_AWAY. */
  readonly locate: (blob: ShardBlob) => Promise<Holder>
  /** What each replica has, in the order of the shard. Throws BLOB_MISSING and NODES_AWAY unless one has the live blob. */
  readonly inspect: (blob: ShardBlob) => Promise<ReplicaState[]>
  /** Requests the statistics of one node. Throws NODE_AWAY and NODE_REFUSED. */
  readonly stats: (node: ServerNode) => Promise<unknown>
}

export type BodyReceiver = Pick<
  UploadReceiver,
  | 'bodies'
  | 'buffers'
  | 'checkSize'
  | 'receiveFrom'
  | 'receiveParts'
  | 'receiveRequest'
  | 'receiveStored'
  | 'tryHold'
>

export function coreOf(
  context: CoreContext,
  { s3Domains, encryptedDisks, trustedProxies, clusterSecret, isWorker }: ResolvedOptions,
  usage: Core['usage'],
): Core {
  const { tree, watch, nodes, health, receiver, served, limits, log } = context
  return {
    put: (request) => handlePut(context, request),
    shard: (id, requester) => new ShardBlobs(context, id, requester),
    bucket: (name, requester) => new BucketPhotos({ context, bucketName: name, requester }),
    publicObjects: (name) => new BucketPhotos({ context, bucketName: name, isPublicOnly: true }),
    removedBucket: (removed) =>
      new BucketPhotos({
        context,
        bucketName: removed.name,
        removed: asNamedBucket(removed, watch.snapshot),
      }),
    usage,
    deliverRetention: (signal) => deliverRetention(context, signal),
    versionTimes: () => context.versions.times(),
    emptyTrash: (options) => emptyTrash(context, options),
    resolveLost: (options) => resolveLost(context, options),
    queueTasks: async (signed) => {
      const { tasks, events } = verifyTasks(signed, clusterSecret)
      await Promise.all([context.queue.queue.push(tasks), events.length > 0 && context.events.push(events)])
    },
    replicas: {
      forward: (blob, attempt) => readReplicas(context, blob, attempt),
      locate: (blob) => locateBlob(context, blob),
      inspect: (blob) => inspectReplicas(context, blob),
      stats: (node) =>
        queryNode(health, node, () =>
          nodes.getJson(node, '/-/stats', AbortSignal.timeout(limits.statsAnswerMs), 'full'),
        ),
    },
    variants: {
      findOriginal: (address, variantKey) => findOriginal(context, address, variantKey),
      read: (original, key, accept) => readVariant(context, { original, key }, accept),
      store: (original, key, variant) => storeVariant(context, { original, key }, variant),
      watchUploads: (watcher, role) => {
        context.images[role ?? 'watcher'] = watcher
      },
      inspectUploads: (inspector) => {
        context.images.inspector = inspector
      },
      planWith: (planner) => {
        context.images.planner = planner
      },
      planGeneration: async (request) => {
        const { planner } = context.images
        if (planner === undefined)
          throw new ClusterError('NOT_CONFIGURED', 'This process generates no variants')
        return planner(request)
      },
    },
    receiver,
    departures: context.departures,
    status: new ClusterStatus(context),
    served,
    snapshot: () => watch.snapshot,
    tree,
    s3Domains,
    encryptedDisks,
    proxies: new TrustedProxies([...loopbackNetworks, ...trustedProxies]),
    limits,
    isWorker,
    log,
    requestLog: context.requestLog,
  }
}

/** It is a class because most requests create one. */
class BucketPhotos implements CoreBucket {
  readonly name: string
  readonly #scope: BucketWriteScope

  constructor(scope: BucketWriteScope) {
    this.name = scope.bucketName
    this.#scope = scope
  }

  get uploads(): PartUploads<BucketBody, InternalOptions> {
    const scope = this.#scope
    return {
      begin: (name, options = {}) => whileOpen(this.#scope, () => beginUpload(scope, name, options)),
      putPart: (part, body, options) => whileOpen(scope, () => putPart(scope, part, { ...options, body })),
      parts: (upload, options) => listParts(scope, upload, options),
      complete: (upload, wanted, options) =>
        afterFetchIfConditional(scope, upload.name, options, () =>
          whileOpen(scope, () => completeUpload(scope, upload, { ...options, wanted })),
        ),
      abort: (upload) => abortUpload(scope, upload),
      list: (options = {}) => listUploads(scope, options),
    }
  }

  model() {
    return bucketOf(this.#scope)
  }

  storedName(name: string) {
    return storedNameOf(this.#scope, name)
  }

  put(
    name: string,
    body: BucketBody,
    options: PhotoOptions & BodyOptions & WriteConditions & InternalOptions = {},
  ) {
    return afterFetchIfConditional(this.#scope, name, options, () =>
      whileOpen(this.#scope, () => this.#put(name, body, options)),
    )
  }

  retag(name: string, changes: TagChanges, options?: RetagOptions) {
    const retag = () => retagObject(this.#scope, { ...options, name, changes })
    return afterFetch(this.#scope, name, () => whileOpen(this.#scope, retag))
  }

  #put(
    name: string,
    body: BucketBody,
    options: PhotoOptions & BodyOptions & WriteConditions & InternalOptions,
  ) {
    const { contentType, attributes, sizeBytes, client } = options
    if (typeof body !== 'function' && (sizeBytes ?? 0) > this.#scope.context.limits.blobBytesMax)
      return putInParts(this.#scope, { name, body }, options)
    const metadata = metadataOfPhoto(options)
    return writeObject(
      this.#scope,
      { name, body, contentType, metadata, attributes, sizeBytes, client },
      options,
    )
  }

  open(name: string, options?: ReadOptions) {
    return getPhoto(this.#scope, name, options)
  }

  head(name: string) {
    return headPhoto(this.#scope, name)
  }

  announceSettings() {
    return announceSettings(this.#scope)
  }

  guardEvents() {
    return new EventGuard(this.#scope)
  }

  layout(name: string) {
    return layoutOfPhoto(this.#scope, name)
  }

  delete(name: string, options: WriteConditions & InternalOptions = {}) {
    return afterFetchIfConditional(this.#scope, name, options, () => deleteObject(this.#scope, name, options))
  }

  undelete(name: string, options?: { readonly version?: string | undefined }) {
    return whileOpen(this.#scope, () => undeleteObject(this.#scope, name, options?.version))
  }

  deletedVersions(name: string) {
    return deletedVersionsOf(this.#scope, name)
  }

  listTrash(options?: TrashOptions) {
    return listTrash(this.#scope, options)
  }

  async planErasure(options: ErasureOptions) {
    const { highestVersion: _, ...plan } = await planErasure(this.#scope, options)
    return plan
  }

  erase(options: Parameters<typeof eraseObjects>[1]) {
    return eraseObjects(this.#scope, options)
  }

  history(options: HistoryOptions) {
    return readHistory(this.#scope, options)
  }

  readEarlier(version: ObjectVersion, signal?: AbortSignal) {
    return readEarlier(this.#scope, version, signal)
  }

  async versionTimeMs() {
    return msOfVersion(await this.#scope.context.versions.next())
  }

  planRewind(options: RewindOptions, from?: RewindOrigin) {
    return planRewind(this.#scope, options, from)
  }

  rewind(options: RewindOptions & RewindCallbacks, from?: RewindOrigin) {
    return rewindBucket(this.#scope, options, from)
  }

  list(options: PageOptions = {}) {
    return listIfComplete(this.#scope, () => listPhotos(this.#scope, options))
  }

  listLines(options: PageOptions, mayBePartial = false) {
    return listIfComplete(this.#scope, () => listPhotoLines(this.#scope, options), mayBePartial)
  }

  scan(options?: ScanOptions) {
    return scanObjects(this.#scope, options)
  }

  size() {
    return describeSize(this.#scope)
  }

  shardIds() {
    return shardIdsOf(this.#scope)
  }

  expirationOf(photo: ListedPhoto) {
    return expirationOf(this.#lifecycle, photo)
  }

  abortRuleOf(name: string) {
    return abortRuleOf(this.#lifecycle, name)?.id
  }

  get #lifecycle() {
    return this.#scope.context.watch.snapshot.buckets.get(this.name)?.lifecycle ?? []
  }

  async uploadOptions(upload: UploadAddress) {
    const options = await readUploadOptions(this.#scope, upload)
    if (options === undefined) throw uploadUnknown()
    return options
  }

  surveyOrigin(options: SurveyOptions): Promise<Survey> {
    return surveyOrigin(this.#scope, this, options)
  }

  orphans(signal?: AbortSignal) {
    return findOrphans(this.#scope, signal)
  }

  removeOrphan(uploadId: string) {
    return removeOrphan(this.#scope, uploadId)
  }

  verifyParts(options?: VerifyPartsOptions) {
    return verifyParts(this.#scope, options)
  }

  remove(actor?: Actor) {
    return removeIfEmpty(this.#scope, actor)
  }
}

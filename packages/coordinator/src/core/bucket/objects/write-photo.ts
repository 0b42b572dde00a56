// An upload to a bucket, step by step: find the name → store the photo, there if possible → remove what other shards have. And a delete.
import { type TreeLock, takeLock, treePaths, type Shard } from '@backpack/cluster-model'
import {
  type BlobHeaders,
  type BlobMetadata,
  ClusterError,
  metadataOfOptions,
  formatVersion,
  pathOfName,
  versionBefore,
} from '@backpack/protocol'
import type { Predecessor } from '../../placement/choose-shard.js'
import { type Admission, admitting, checkAnnounced, requireAdmitted } from './admit-image.js'
import { announceShards, hasUnannouncedShard, isWritable } from '../../consistency/announce-model.js'
import { bucketOf } from '../../consistency/current-bucket.js'
import { type BucketWriteScope, storedNameOf } from './bucket-scope.js'
import { requireEveryShard } from '../../consistency/query-shards.js'
import type {
  InternalOptions,
  ListedPhoto,
  PhotoOptions,
  WriteConditions,
  BodyOptions,
  PhotoBody,
} from './bucket.js'
import { ConditionalWrite } from '../../consistency/conditional-write.js'
import { requireNotClosed } from '../../consistency/closed-buckets.js'
import { type NameLookup, findName, liveIn, type Needle } from '../../consistency/find-name.js'
import { mergeAttributes, type ObjectAttributes, s3EtagOf } from '../../object-attributes.js'
import { isReservedHeader, listedPhotoOf, pointerIn, withAttributes } from './photo-of.js'
import { hash, randomUUID } from 'node:crypto'
import { deleteAt, queueDeletes, writeTombstones } from '../../delete/handle-delete.js'
import { handlePut, type PutReceipt, type PutRequest } from '../../upload/handle-put.js'
import { noChecksum, withMd5 } from '../../receive/receive-upload.js'
import { type Requester, WriteDeadline } from '../../consistency/write-deadline.js'
import { findElsewhere, UnconditionalWrite } from '../../consistency/unconditional-write.js'
import { NameIntents, throwIfRootLost } from '../../consistency/write-intents.js'
import {
  type WriteGuard,
  writeConflict,
  type WritePlan,
  type WriteReview,
} from '../../consistency/write-guard.js'

export type BucketBody = PhotoBody | PutRequest['receive']

export interface NeedleToWrite extends BodyOptions {
  readonly name: string
  readonly body: BucketBody
  readonly contentType?: string | undefined
  readonly metadata?: BlobMetadata | undefined
  readonly attributes?: ObjectAttributes | undefined
  /** For the bytes of a photo or a part: in a bucket with MD5 ETags they get one, unless `attributes` has an ETag. */
  readonly getsEtag?: boolean | undefined
  /** Only of a photo. Nobody has used the other names before. */
  readonly predecessor?: Predecessor
  readonly guard?: WriteGuard | undefined
  readonly review?: WriteReview | undefined
  /** It gets the needle if it can, even if another shard has the name. It keeps a multipart photo in one shard. */
  readonly preferredShardId?: string | undefined
  readonly deadline?: WriteDeadline
  /** The same photo with other attributes. It has been measured already. */
  readonly isRewrite?: boolean
}

/** Stands for the MD5 of a body that has not arrived yet. */
const noMd5 = '0'.repeat(32)

/** Throws HEADERS_INVALID. */
export function metadataOfPhoto(options: PhotoOptions): BlobMetadata | undefined {
  const metadata = metadataOfOptions(options)
  for (const name in metadata?.headers)
    if (isReservedHeader(name))
      throw new ClusterError('HEADERS_INVALID', `The header ${name} is reserved by Backpack`)
  return metadata
}

interface PhotoToWrite extends Omit<NeedleToWrite, 'predecessor' | 'guard' | 'review'> {
  /** For a multipart photo, whose bytes are not in `body`. */
  readonly admission?: Admission | undefined
}

/** See Bucket.put(). */
export async function putPhoto(
  scope: BucketWriteScope,
  photo: PhotoToWrite,
  conditions: WriteConditions & InternalOptions,
): Promise<ListedPhoto> {
  const { contentType, metadata, attributes, sizeBytes, client } = photo
  const name = storedNameOf(scope, photo.name)
  const isMultipart = metadata !== undefined && pointerIn(metadata) !== undefined
  const predecessor: Predecessor = { shardId: undefined, version: undefined }
  let before = await (hasConditions(conditions)
    ? findName(scope, name, 'condition')
    : findName(scope, name, 'write', 'renew'))
  // The lookup has made the coordinator catch up with the settings of the bucket.
  checkAnnounced(scope, { sizeBytes, headers: metadata?.headers })
  if (isMultipart) requireAdmitted(scope, photo.admission)
  const receive = isMultipart
    ? receiverOf(scope, photo)
    : admitting(scope, receiverOf(scope, photo), { headers: metadata?.headers, client })
  const check = (lookup: NameLookup) => {
    if (guard !== undefined) checkConditions(lookup, conditions)
    before = lookup
    predecessor.shardId = guard?.contestedShardId ?? photo.preferredShardId ?? lookup.newest?.shard.id
    predecessor.version = lookup.newest?.version
  }
  const guard: ConditionalWrite | undefined = hasConditions(conditions)
    ? new ConditionalWrite(scope, { name, check })
    : undefined
  check(before)
  const review = guard === undefined ? new UnconditionalWrite(scope, name, before) : undefined
  const deadline = new WriteDeadline(scope.context.limits, scope.requester)
  // The lock is taken when the body has arrived, so that a slow client blocks no other writer.
  const receiveAndLock: PutRequest['receive'] = async (_, needsMd5) => {
    const received = await receive(undefined, needsMd5)
    deadline.start(received.sizeBytes)
    try {
      await guard?.begin(await lockName(scope, name))
      return received
    } catch (error) {
      received.release()
      throw error
    }
  }
  try {
    const body = guard === undefined ? receive : receiveAndLock
    const receipt = await writeNeedle(scope, {
      name,
      body,
      contentType,
      metadata,
      attributes,
      getsEtag: !isMultipart,
      sizeBytes,
      client,
      predecessor,
      guard,
      review,
      deadline,
    })
    releaseParts(scope, photo.name, before)
    try {
      if (guard !== undefined) await guard.confirm()
    } finally {
      await dropOlder(scope, name, receipt, review?.elsewhere)
    }
    const stored = listedPhotoOf(photo.name, receipt.shardId, receipt)
    return receipt.image === undefined ? stored : { ...stored, image: receipt.image }
  } finally {
    if (guard !== undefined) await guard.release()
  }
}

/** See Bucket.delete(). */
export async function deletePhoto(
  scope: BucketWriteScope,
  photoName: string,
  conditions: WriteConditions & InternalOptions,
  requester: Requester | undefined = scope.requester,
): Promise<boolean> {
  const name = storedNameOf(scope, photoName)
  const deadline = new WriteDeadline(scope.context.limits, requester).start()
  let lookup: NameLookup
  const check = (latest: NameLookup) => {
    checkConditions(latest, conditions)
    lookup = latest
  }
  const guard = hasConditions(conditions) ? new ConditionalWrite(scope, { name, check }) : undefined
  try {
    lookup = await (guard?.begin(await lockName(scope, name)) ?? findName(scope, name, 'write'))
    check(lookup)
    const { newest, responses, isComplete } = lookup
    // A delete that failed half-way may have left the photo on some nodes.
    const isLeft = !isComplete || responses.some(({ result }) => result.outcome === 'found')
    const place = newest ?? unreachablePlace(scope, lookup)
    if (place === undefined || !isLeft) return false
    const review = guard === undefined ? new UnconditionalWrite(scope, name, lookup) : undefined
    const send = (plan?: WritePlan) =>
      writeTombstones(
        scope.context,
        place.shard,
        { path: pathOfName(name), newerThan: place.version, plan, review },
        deadline,
      )
    const version = await (guard?.attempt(place.shard, send) ?? send())
    releaseParts(scope, photoName, lookup)
    try {
      await guard?.confirm()
    } finally {
      await dropOlder(scope, name, { shardId: place.shard.id, version }, review?.elsewhere)
    }
    return liveIn(lookup) !== undefined
  } finally {
    await guard?.release()
  }
}

/** A node that has not responded may have the only copy. A tombstone in its shard outranks that. */
function unreachablePlace(
  scope: BucketWriteScope,
  { responses }: NameLookup,
): Pick<Needle, 'shard' | 'version'> | undefined {
  const responded = new Set(responses.map(({ node }) => node.id))
  const shard = bucketOf(scope).shards.find(({ nodes }) => nodes.some(({ id }) => !responded.has(id)))
  return shard && { shard, version: formatVersion(0n) }
}

function releaseParts({ context, bucketName }: BucketWriteScope, name: string, { newest }: NameLookup): void {
  const pointer = newest?.blob && pointerIn(newest.blob)
  if (newest === undefined || pointer === undefined) return
  context.releaseParts({ bucket: bucketName, name, uploadId: pointer.uploadId, replaced: newest.version })
}

export function hasConditions({ ifMatch, ifNoneMatch }: WriteConditions): boolean {
  return ifMatch !== undefined || ifNoneMatch !== undefined
}

/** No single store can evaluate the conditions of a write, so a lock in the tree serializes them. Throws COORDINATOR_BUSY and TREE_AWAY. */
export async function lockName(
  { context: { tree, limits } }: BucketWriteScope,
  name: string,
): Promise<TreeLock> {
  const path = `${treePaths.nameLocks}/${hash('sha256', name)}`
  const lock = await takeLock(tree, {
    path,
    data: Buffer.from(randomUUID()),
    waitMs: limits.nameLockMs,
  }).catch(throwIfRootLost)
  if (lock !== undefined) return lock
  throw new ClusterError('COORDINATOR_BUSY', 'Concurrent writes to this name conflict: try again')
}

/**
 * Call it before acknowledging a repeated conditional write whose needle is there already. A competitor that did not see the needle
 * may have outranked it on another node. Throws COORDINATOR_BUSY and TREE_AWAY.
 */
export async function requireUncontested(
  scope: BucketWriteScope,
  { name, version }: ListedPhoto,
): Promise<void> {
  const storedName = storedNameOf(scope, name)
  const lock = await lockName(scope, storedName)
  try {
    const intents = await new NameIntents(scope, storedName).read()
    if (intents.some((intent) => intent.version > version)) throw writeConflict({ mayBeStored: true })
  } finally {
    await lock.release()
  }
}

/** Throws PRECONDITION_FAILED (details.exists) and NODES_AWAY. */
export function checkConditions(
  lookup: NameLookup,
  { ifMatch, ifNoneMatch, comparesS3Etag }: WriteConditions & InternalOptions,
): void {
  const live = liveIn(lookup)
  // The node that has responded for this shard may have missed a change.
  if (
    live !== undefined &&
    hasConditions({ ifMatch, ifNoneMatch }) &&
    lookup.unreachable.includes(live.shard)
  )
    requireEveryShard(lookup)
  const photo = live && listedPhotoOf('', live.shard.id, live.blob)
  const etag = photo && (comparesS3Etag === true ? s3EtagOf(photo) : photo.etag)
  const exists = etag !== undefined
  if (ifMatch !== undefined && !isAmong(etag, ifMatch))
    throw new ClusterError('PRECONDITION_FAILED', 'The photo does not match the precondition', { exists })
  if (ifNoneMatch !== undefined && isAmong(etag, ifNoneMatch))
    throw new ClusterError('PRECONDITION_FAILED', 'A photo with this name already exists', { exists })
}

/** Clients of S3 send ETags with and without their quotes. */
export function withQuotes(etag: string): string {
  return etag.startsWith('"') ? etag : `"${etag}"`
}

function isAmong(etag: string | undefined, tags: string): boolean {
  if (etag === undefined) return false
  return tags.trim() === '*' || tags.split(',').some((tag) => withQuotes(tag.trim()) === etag)
}

export function receiverOf(
  { context }: BucketWriteScope,
  { body, sizeBytes }: Pick<NeedleToWrite, 'body' | 'sizeBytes'>,
): PutRequest['receive'] {
  return typeof body === 'function'
    ? body
    : (_, needsMd5, checkSize) => context.receiver.receiveFrom(body, sizeBytes, needsMd5, checkSize)
}

/** Writes one name in a bucket, be it that of a photo, an upload or a part. Like handlePut(); `headers` include the attributes. */
export async function writeNeedle(
  scope: BucketWriteScope,
  needle: NeedleToWrite,
): Promise<PutReceipt & { readonly headers: BlobHeaders | undefined }> {
  const bucket = bucketOf(scope)
  if (hasUnannouncedShard(scope.context, bucket)) await announceShards(scope)
  // Attributes that cannot be stored are refused before the body arrives.
  let metadata = withAttributes(needle.metadata, needle.attributes, noChecksum)
  const needsMd5 = needle.getsEtag === true && bucket.etags === 'md5' && needle.attributes?.etag === undefined
  const receive = receiverOf(scope, needle)
  const receipt = await handlePut(scope.context, {
    name: needle.name,
    predecessor: needle.predecessor ?? { shardId: needle.preferredShardId, version: undefined },
    guard: needle.guard,
    review: needle.review,
    isInternal: needle.predecessor === undefined || needle.isRewrite === true,
    client: needle.client,
    requester: scope.requester,
    deadline: needle.deadline,
    receive: needsMd5 ? (onArriving) => receive(onArriving, true).then(withMd5) : receive,
    announcedBytes: needle.sizeBytes,
    contentType: needle.contentType,
    metadata: needle.metadata,
    metadataFor: ({ checksum, md5 = noMd5, attributes }) => {
      const known = mergeAttributes(needle.attributes, needsMd5 ? { etag: md5 } : undefined)
      metadata = withAttributes(needle.metadata, mergeAttributes(known, attributes), checksum)
      return metadata
    },
    shardId: undefined,
    mayUse: ({ id }) => {
      // The bucket may be deleted while the body arrives. Nothing would ever remove what is stored after that.
      if (needle.predecessor !== undefined) requireNotClosed(scope)
      return isWritable(scope.context, bucket, id)
    },
  })
  return Object.assign(receipt, { headers: metadata?.headers })
}

/** Returns the version of the tombstone. Throws like handleDelete(). */
export function deleteNeedle(
  { context }: BucketWriteScope,
  name: string,
  { shard, version }: Pick<Needle, 'shard' | 'version'>,
): Promise<string> {
  return writeTombstones(context, shard, { path: pathOfName(name), newerThan: version })
}

/**
 * Call it after a write or delete. Of two writers in different shards, at least one sees the other here. Whatever is not the newest gets
 * a tombstone, or a task for one. `elsewhere` spares the lookup. Throws QUEUE_AWAY.
 */
export async function dropOlder(
  scope: BucketWriteScope,
  name: string,
  written: { readonly shardId: string; readonly version: string },
  elsewhere?: NameLookup,
): Promise<void> {
  const { context } = scope
  context.places.note(name, written.shardId, written.version)
  const { shards } = bucketOf(scope)
  const own = shards.find(({ id }) => id === written.shardId)
  if (shards.length === 1 || own === undefined) return
  const lookup = elsewhere ?? (await findElsewhere(scope, name, own.id))
  if (lookup === undefined) return
  const { newest, responses, unreachable } = lookup
  if (newest === undefined && unreachable.length === 0) return
  const isBeaten = newest !== undefined && newest.version > written.version
  const winner = isBeaten ? newest : { shard: own, version: written.version }
  context.places.note(name, winner.shard.id, winner.version)
  const holders = responses.flatMap(({ shard, result }) => (result.outcome === 'found' ? shard : []))
  const losers = new Set([own, ...holders, ...unreachable])
  losers.delete(winner.shard)
  const [path, version] = [pathOfName(name), versionBefore(winner.version)]
  const drop = async (shard: Shard) => {
    const queried = shard === own || holders.includes(shard) ? shard.nodes.filter(context.isUp) : []
    const results = await Promise.all(queried.map((node) => deleteAt(context, node, path, version)))
    const left = shard.nodes.filter((node) => results[queried.indexOf(node)] === undefined)
    if (left.length === shard.nodes.length)
      await context.incompleteShards.noteMissed(shard.id, winner.version)
    if (left.length > 0)
      await queueDeletes(context, {
        shardId: shard.id,
        path,
        version,
        from: winner.shard.nodes,
        unreachable: left,
      })
  }
  await Promise.all([...losers].map(drop))
}

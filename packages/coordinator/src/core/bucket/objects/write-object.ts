// An upload to a bucket, step by step: find the name → store the photo, there if possible → remove what other shards have. And a delete.
import { ConditionalWrite } from '../../consistency/conditional-write.js'
import { findName, type NameLookup } from '../../consistency/find-name.js'
import { lockName } from '../../consistency/name-lock.js'
import { UnconditionalWrite } from '../../consistency/unconditional-write.js'
import { WriteDeadline } from '../../consistency/write-deadline.js'
import type { Predecessor } from '../../placement/choose-shard.js'
import type { PutRequest } from '../../upload/upload-request.js'
import { type Admission, admitting, checkAnnounced, requireAdmitted } from './admit-image.js'
import { type BucketWriteScope, storedNameOf } from './bucket-scope.js'
import type { InternalOptions, ListedPhoto, WriteConditions } from './bucket.js'
import { listedPhotoOf, pointerIn } from './photo-of.js'
import { removeOlderCopies, releaseReplacedParts } from './remove-replaced.js'
import { type BucketBlob, receiverOf, uploadToBucket } from './upload-to-bucket.js'
import { checkConditions, hasConditions } from './write-conditions.js'

interface ObjectToWrite extends Omit<BucketBlob, 'predecessor' | 'guard' | 'review'> {
  /** For a multipart photo, whose bytes are not in `body`. */
  readonly admission?: Admission | undefined
}

/** See Bucket.put(). */
export async function writeObject(
  scope: BucketWriteScope,
  photo: ObjectToWrite,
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
    const receipt = await uploadToBucket(scope, {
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
    releaseReplacedParts(scope, photo.name, before)
    try {
      if (guard !== undefined) await guard.confirm()
    } finally {
      await removeOlderCopies(scope, name, receipt, review?.elsewhere)
    }
    const stored = listedPhotoOf(photo.name, receipt.shardId, receipt)
    return receipt.image === undefined ? stored : { ...stored, image: receipt.image }
  } finally {
    if (guard !== undefined) await guard.release()
  }
}

// The write of an object: look its name up → upload it (upload-to-bucket.ts) → confirm → remove what it has replaced → queue its event.
import { checksumOfEtag } from '@backpack/store-client'
import { type ConditionalOptions, ConditionalWrite } from '../../consistency/conditional-write.js'
import { findName, type NameLookup } from '../../consistency/find-name.js'
import { UnconditionalWrite } from '../../consistency/unconditional-write.js'
import { writeConflict } from '../../consistency/write-conflict.js'
import { type AclSettings, aclToStore, isPublicObject, withStoredAcl } from '../../object-attributes.js'
import { erasureToExceed } from './erasure-records.js'
import { type Admission, checkAnnounced, requireAdmitted } from './admit-image.js'
import { type BucketWriteScope, countDeletion, storedNameOf } from './bucket-scope.js'
import type { InternalOptions, ListedPhoto, WriteConditions } from './bucket.js'
import { listedPhotoOf, pointerIn } from './photo-of.js'
import { releaseReplacedParts, removeOlderCopies } from './remove-replaced.js'
import { type BucketBlob, type BucketReceipt, uploadToBucket } from './upload-to-bucket.js'
import { checkConditions, hasConditions } from './write-conditions.js'
import { bucketOf } from '../../consistency/current-bucket.js'
import { fetchedVersionOf } from '../../origin-reader.js'
import { hasEvents, reportCreation } from './report-change.js'

interface ObjectToWrite
  extends Pick<BucketBlob, 'body' | 'contentType' | 'metadata' | 'attributes' | 'sizeBytes' | 'client'> {
  /** The name in the bucket. */
  readonly name: string
  /** For a multipart object: the shard of its parts. Default: the shard that has the name. */
  readonly preferredShardId?: string | undefined
  /** For a multipart object, whose bytes are not in `body` and were inspected before. */
  readonly admission?: Admission | undefined
}

interface PreparedWrite {
  readonly object: Pick<ObjectToWrite, 'name' | 'preferredShardId'>
  readonly blob: BucketBlob
  /** What the bucket had under the name before the body arrived. */
  readonly before: NameLookup
}

interface GuardedWrite extends Omit<PreparedWrite, 'before'> {
  readonly before?: NameLookup
  /** See BucketWrite. */
  readonly isRestored?: boolean
}

/** See Bucket.put(). */
export async function writeObject(
  scope: BucketWriteScope,
  object: ObjectToWrite,
  conditions: WriteConditions & InternalOptions,
): Promise<ListedPhoto> {
  const { body, contentType, metadata, sizeBytes, client } = object
  const name = storedNameOf(scope, object.name)
  const isMultipart = metadata !== undefined && pointerIn(metadata) !== undefined
  const isConditional = hasConditions(conditions)
  const sinceMs = performance.now()
  const before = await (isConditional
    ? findName(scope, name, 'condition')
    : findName(scope, name, 'write', { leaseUse: 'renew' }))
  // The lookup has made the coordinator catch up with the settings of the bucket.
  checkAnnounced(scope, { sizeBytes, headers: metadata?.headers })
  if (isMultipart) requireAdmitted(scope, object.admission)
  const attributes = withStoredAcl(bucketOf(scope), object.attributes)
  const blob: BucketBlob = {
    name,
    body,
    contentType,
    metadata,
    attributes,
    sizeBytes,
    client,
    getsEtag: !isMultipart,
    needsAdmission: !isMultipart,
    // The parts of a multipart object have passed the quota already.
    replacedBytes: isMultipart ? undefined : sizeOf(before),
    isWithdrawal: isWithdrawal(bucketOf(scope), before, { name: object.name, attributes }),
  }
  const receipt = await (isConditional
    ? writeConditionally(scope, { object, blob, before }, (lookup) => checkConditions(lookup, conditions))
    : writeUnconditionally(scope, { object, blob, before }, sinceMs))
  // If no store has responded to the lookup, only the write may have shown that the object needs an ACL.
  if (
    before.responses.length === 0 &&
    aclToStore(bucketOf(scope), object.attributes?.acl) !== attributes?.acl
  )
    throw writeConflict({ mayBeStored: true })
  const replaced = before.newest?.blob
  if (replaced !== undefined && checksumOfEtag(replaced.etag) !== checksumOfEtag(receipt.etag))
    countDeletion(scope)
  const stored = listedPhotoOf(object.name, receipt.shardId, receipt)
  if (hasEvents(scope)) {
    const kind = isMultipart ? 'CompleteMultipartUpload' : (conditions.operation ?? 'Put')
    await reportCreation(scope, `ObjectCreated:${kind}`, object.name, receipt)
  }
  return receipt.image === undefined ? stored : { ...stored, image: receipt.image }
}

function isWithdrawal(
  bucket: AclSettings,
  { newest }: NameLookup,
  next: Pick<ObjectToWrite, 'name' | 'attributes'>,
): boolean {
  if (bucket.objectAcls === undefined || newest?.blob === undefined) return false
  return isPublicObject(bucket, listedPhotoOf(next.name, '', newest.blob)) && !isPublicObject(bucket, next)
}

function sizeOf({ newest }: NameLookup): number {
  const blob = newest?.blob
  return blob === undefined ? 0 : (pointerIn(blob)?.sizeBytes ?? blob.sizeBytes)
}

async function writeUnconditionally(
  scope: BucketWriteScope,
  { object, blob, before }: PreparedWrite,
  sinceMs: number,
): Promise<BucketReceipt> {
  // Even with a clock that was set back, the write must outrank a fetch that is in flight.
  const { origin } = bucketOf(scope)
  const review = new UnconditionalWrite(scope, blob.name, before)
  const replaced = before.newest?.version ?? (origin && fetchedVersionOf(origin))
  const erased = await erasureToExceed(scope, blob.name)
  const receipt = await uploadToBucket(scope, blob, {
    kind: 'unconditional',
    preferredShardId: object.preferredShardId ?? before.newest?.shard.id,
    newerThan: (erased ?? '') > (replaced ?? '') ? erased : replaced,
    sinceMs,
    review,
  })
  releaseReplacedParts(scope, object.name, before)
  await removeOlderCopies(scope, blob.name, receipt, review.elsewhere)
  return receipt
}

/** `condition` throws if it does not hold. Without `before`, the object needs a `preferredShardId`. */
export async function writeConditionally(
  scope: BucketWriteScope,
  { object, blob, before, isRestored }: GuardedWrite,
  condition: ConditionalOptions['condition'],
): Promise<BucketReceipt> {
  const newerThan = await erasureToExceed(scope, blob.name)
  const guard = new ConditionalWrite(scope, { name: blob.name, condition, newerThan })
  // If the condition fails already, the client need not send its body.
  if (before !== undefined) guard.evaluate(before)
  try {
    const { preferredShardId } = object
    const write = { kind: 'conditional', preferredShardId, guard, isRestored } as const
    const receipt = await uploadToBucket(scope, blob, write)
    releaseReplacedParts(scope, object.name, guard.lookup)
    try {
      await guard.confirm()
    } finally {
      // The blob is stored even if it may not be acknowledged, so the shards must agree on the newest one.
      await removeOlderCopies(scope, blob.name, receipt)
    }
    return receipt
  } finally {
    await guard.release()
  }
}

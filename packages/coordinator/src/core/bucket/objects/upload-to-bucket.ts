// The upload of one blob to a bucket: admit → receive → lock and check → store. write-object.ts has the steps before and after these.
import type { Shard } from '@backpack/cluster-model'
import type { BlobHeaders, BlobMetadata } from '@backpack/protocol'
import { announceShards, hasUnannouncedShard, isWritable } from '../../consistency/announce-model.js'
import { requireNotClosed } from '../../consistency/closed-buckets.js'
import { bucketOf } from '../../consistency/current-bucket.js'
import { requireNoRivalElsewhere } from '../../consistency/other-shards.js'
import { mergeAttributes, type ObjectAttributes } from '../../object-attributes.js'
import {
  type ArrivingBody,
  noChecksum,
  type ReceiveBody,
  type ReceivedBody,
  type UploadSender,
  withMd5,
} from '../../receive/receive-upload.js'
import type { BucketWrite, PutReceipt } from '../../upload/upload-request.js'
import { Upload } from '../../upload/upload.js'
import { admitReceived, checkAnnounced } from './admit-image.js'
import { type BucketWriteScope, prefixOf } from './bucket-scope.js'
import type { BodyOptions, PhotoBody } from './bucket.js'
import { withAttributes } from './photo-of.js'

export type BucketBody = PhotoBody | ReceiveBody

export interface BucketBlob extends BodyOptions {
  /** The name in the stores. */
  readonly name: string
  readonly body: BucketBody
  readonly contentType?: string | undefined
  readonly metadata?: BlobMetadata | undefined
  readonly attributes?: ObjectAttributes | undefined
  /** For the bytes of an object or a part: in a bucket with MD5 ETags they get one, unless `attributes` has an ETag. */
  readonly getsEtag?: boolean | undefined
  /** Whether the body must be an image, if the bucket accepts only images. */
  readonly needsAdmission?: boolean | undefined
  /** Gets the number of bytes that have arrived so far, and throws to end the upload. */
  readonly checkSize?: UploadSender['checkSize']
  /** Set if the quota of the bucket applies: the size of what the upload replaces. */
  readonly replacedBytes?: number | undefined
  /** Whether it replaces a public object with a private one. */
  readonly isWithdrawal?: boolean | undefined
}

export interface BucketReceipt extends PutReceipt {
  /** They include the attributes, and the measurements of an image. */
  readonly headers: BlobHeaders | undefined
  /** Undefined if the stores have chosen it by the name. */
  readonly contentType: string | undefined
}

/** Stands for the MD5 of a body that has not arrived yet. */
const noMd5 = '0'.repeat(32)

/** Has the guarantees and errors of handlePut(). The caller confirms a conditional write, and releases its lock whatever happens. */
export function uploadToBucket(
  scope: BucketWriteScope,
  blob: BucketBlob,
  write: BucketWrite,
): Promise<BucketReceipt> {
  const bucket = bucketOf(scope)
  const { body, replacedBytes, isWithdrawal } = blob
  if (bucket.quotaBytes === undefined || replacedBytes === undefined)
    return uploadAdmitted(scope, blob, write)
  const sizeBytes = body instanceof Uint8Array ? body.length : blob.sizeBytes
  return scope.context.quotas
    .claim(bucket, { sizeBytes, replacedBytes, isWithdrawal })
    .then(async (claim) => {
      const checkSize = (bytes: number) => {
        blob.checkSize?.(bytes)
        claim.checkSize(bytes)
      }
      let receipt: BucketReceipt | undefined
      try {
        return (receipt = await uploadAdmitted(scope, { ...blob, checkSize }, write))
      } finally {
        claim.end(receipt === undefined ? 'failed' : 'stored')
      }
    })
}

async function uploadAdmitted(
  scope: BucketWriteScope,
  blob: BucketBlob,
  write: BucketWrite,
): Promise<BucketReceipt> {
  const { context, requester } = scope
  const { name, client, contentType, sizeBytes: announcedBytes } = blob
  const bucket = bucketOf(scope)
  if (hasUnannouncedShard(context, bucket)) await announceShards(scope)
  // Attributes that cannot be stored are refused before the body arrives.
  withAttributes(blob.metadata, blob.attributes, noChecksum)
  const needsMd5 = blob.getsEtag === true && bucket.etags === 'md5' && blob.attributes?.etag === undefined
  const mayUse = ({ id }: Shard) => {
    // The bucket may be deleted while the body arrives. Nothing would ever remove an object that is stored after that.
    if (write.kind !== 'internal') requireNotClosed(scope)
    return isWritable(context, bucket, id)
  }
  const recheck = name.startsWith(prefixOf(scope, 'photo'))
    ? (shardId: string, version: string) => requireNoRivalElsewhere(scope, { name, shardId, version })
    : undefined
  const upload = new Upload(context, {
    name,
    write,
    client,
    requester,
    announcedBytes,
    contentType,
    mayUse,
    recheck,
  })
  try {
    await upload.admit()

    let received = await receive(scope, upload, blob, needsMd5)
    upload.hold(received)
    // A setting that was made while the body arrived applies to it.
    if (mustBeImage(scope, blob))
      received = await admitReceived(scope, received, { name, headers: blob.metadata?.headers, client })
    // A fetch has checked its origin at the end of the body, and must be stored soon after that.
    if (context.images.watcher?.measuresFirst === true && write.kind !== 'fetched')
      received = await upload.measure(received)

    // The lock is taken when the body has arrived, so that a slow client blocks no other writer.
    if (write.kind === 'conditional') {
      upload.startDeadline(received.sizeBytes)
      await write.guard.lock()
      await write.guard.check()
    }

    if (needsMd5) received = await withMd5(received)
    const metadata = metadataWith(blob, received, needsMd5)
    const receipt = await upload.store(received, metadata)
    const { sent } = upload
    return Object.assign(receipt, { headers: sent?.metadata?.headers, contentType: sent?.contentType })
  } catch (error) {
    upload.abort(error)
    throw error
  }
}

function receive(
  scope: BucketWriteScope,
  upload: Upload,
  blob: BucketBlob,
  needsMd5: boolean,
): Promise<ReceivedBody> {
  const { body } = blob
  const isInspected = mustBeImage(scope, blob)
  const checkImageSize = (sizeBytes: number) => {
    checkAnnounced(scope, { sizeBytes })
    blob.checkSize?.(sizeBytes)
  }
  const checkSize = isInspected ? checkImageSize : blob.checkSize
  if (typeof body !== 'function')
    return scope.context.receiver.receiveFrom(body, blob.sizeBytes, needsMd5, checkSize)
  // No store gets an image before it is admitted.
  if (isInspected || !upload.maySendEarly) return body(undefined, needsMd5, checkSize)
  const sendEarly = (arriving: ArrivingBody) => {
    const metadata = metadataWith(blob, { checksum: noChecksum, attributes: arriving.attributes }, needsMd5)
    upload.sendEarly({ arriving, metadata, hasPlaceholders: metadata !== blob.metadata })
  }
  return body(sendEarly, needsMd5, checkSize)
}

function mustBeImage(scope: BucketWriteScope, { needsAdmission }: BucketBlob): boolean {
  return needsAdmission === true && bucketOf(scope).acceptedImages !== undefined
}

/** The blob's metadata, with the attributes that depend on its body. */
function metadataWith(
  blob: BucketBlob,
  { checksum, md5 = noMd5, attributes }: Pick<ReceivedBody, 'checksum' | 'md5' | 'attributes'>,
  needsMd5: boolean,
): BlobMetadata | undefined {
  const known = mergeAttributes(blob.attributes, needsMd5 ? { etag: md5 } : undefined)
  return withAttributes(blob.metadata, mergeAttributes(known, attributes), checksum)
}

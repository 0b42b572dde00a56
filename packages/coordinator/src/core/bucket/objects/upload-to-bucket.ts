import type { BlobHeaders, BlobMetadata } from '@backpack/protocol'
import { announceShards, hasUnannouncedShard, isWritable } from '../../consistency/announce-model.js'
import { requireNotClosed } from '../../consistency/closed-buckets.js'
import { bucketOf } from '../../consistency/current-bucket.js'
import type { WriteDeadline } from '../../consistency/write-deadline.js'
import type { WriteGuard, WriteReview } from '../../consistency/write-conflict.js'
import { mergeAttributes, type ObjectAttributes } from '../../object-attributes.js'
import type { Predecessor } from '../../placement/choose-shard.js'
import { noChecksum, withMd5 } from '../../receive/receive-upload.js'
import { handlePut } from '../../upload/handle-put.js'
import type { PutReceipt, PutRequest } from '../../upload/upload-request.js'
import type { BucketWriteScope } from './bucket-scope.js'
import type { BodyOptions, PhotoBody } from './bucket.js'
import { withAttributes } from './photo-of.js'

export type BucketBody = PhotoBody | PutRequest['receive']

export interface BucketBlob extends BodyOptions {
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

/** Writes one name in a bucket, be it that of a photo, an upload or a part. Like handlePut(); `headers` include the attributes. */
export async function uploadToBucket(
  scope: BucketWriteScope,
  needle: BucketBlob,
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

export function receiverOf(
  { context }: BucketWriteScope,
  { body, sizeBytes }: Pick<BucketBlob, 'body' | 'sizeBytes'>,
): PutRequest['receive'] {
  return typeof body === 'function'
    ? body
    : (_, needsMd5, checkSize) => context.receiver.receiveFrom(body, sizeBytes, needsMd5, checkSize)
}

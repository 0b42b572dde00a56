// An object in the origin of a bucket, as the earlier version of a name that was written before it was fetched.
import {
  checksumOfBytes,
  crc32,
  guessContentType,
  noVersion,
  privateAcl,
  sortedTags,
} from '@backpack/protocol'
import { isDeepStrictEqual } from 'node:util'
import type { BucketWriteScope } from '../../bucket/objects/bucket-scope.js'
import type { Photo } from '../../bucket/objects/bucket.js'
import { metadataOfItem } from '../../bucket/origin/store-fetched.js'
import { bucketOf } from '../../consistency/current-bucket.js'
import type { Change, SourceBlob } from './rewind-source.js'

/** Undefined if the origin lacks the name, or its object has expired. Throws ORIGIN_AWAY. */
export async function originBlobOf(
  scope: BucketWriteScope,
  { name, current }: Change,
): Promise<SourceBlob | undefined> {
  const bucket = bucketOf(scope)
  const item = await scope.context.origins.find(bucket, name)
  if (item === undefined || (item.expiresAtMs ?? Infinity) <= Date.now()) return undefined
  const {
    contentType = guessContentType(name) ?? 'application/octet-stream',
    headers,
    attributes,
  } = metadataOfItem(scope, item)
  const { sizeBytes, expiresAtMs } = item
  const shardId = bucket.shards[crc32(Buffer.from(name)) % bucket.shards.length]?.id ?? ''
  const unstored = { version: noVersion, etag: '', checksum: '', modifiedAtMs: 0 }
  const photo = { ...unstored, name, shardId, sizeBytes, contentType, headers, expiresAtMs, attributes }
  const open = () => Promise.resolve(item.open())
  // A repeated rewind must find the object unchanged, although its upload may have added an ETag and measurements.
  if (
    current.photo !== undefined &&
    current.pointer === undefined &&
    resemblesOrigin(current.photo, photo) &&
    (await checksumOfBytes(item.open())) === current.photo.checksum
  )
    return { photo: current.photo, pointer: undefined, open }
  return { photo, pointer: undefined, open, isInOrigin: true }
}

/** Whether a stored photo has the size, the date and the tags of the origin's. An upload by a client gets another date. */
export function resemblesOrigin(stored: Photo, { sizeBytes, attributes }: Photo): boolean {
  return (
    stored.sizeBytes === sizeBytes &&
    [undefined, privateAcl, attributes?.acl].includes(stored.attributes?.acl) &&
    stored.attributes?.modifiedAtMs === attributes?.modifiedAtMs &&
    isDeepStrictEqual(sortedTags(stored.attributes?.tags), sortedTags(attributes?.tags))
  )
}

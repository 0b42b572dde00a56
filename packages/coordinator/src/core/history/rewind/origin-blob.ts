// An object in the origin of a bucket, as the earlier version of a name that was written before it was fetched.
import { crc32, formatChecksum, noVersion, sortedTags } from '@backpack/protocol'
import type { SourceItem } from '@backpack/transfer'
import { isDeepStrictEqual } from 'node:util'
import type { BucketWriteScope } from '../../bucket/objects/bucket-scope.js'
import type { Photo } from '../../bucket/objects/bucket.js'
import { storableMetadata } from '../../bucket/origin/storable-metadata.js'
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
  const given = {
    contentType: item.contentType,
    headers: item.headers ?? {},
    expiry: undefined,
    attributes: item.attributes,
  }
  const {
    contentType = 'application/octet-stream',
    headers,
    attributes,
  } = storableMetadata(given, Date.now())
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
    (await hasBytesOf(current.photo, item))
  )
    return { photo: current.photo, pointer: undefined, open }
  return { photo, pointer: undefined, open, isInOrigin: true }
}

/** Whether a stored photo has the size, the date and the tags of the origin's. An upload by a client gets another date. */
export function resemblesOrigin(stored: Photo, { sizeBytes, attributes }: Photo): boolean {
  return (
    stored.sizeBytes === sizeBytes &&
    stored.attributes?.modifiedAtMs === attributes?.modifiedAtMs &&
    isDeepStrictEqual(sortedTags(stored.attributes?.tags), sortedTags(attributes?.tags))
  )
}

async function hasBytesOf({ checksum }: Photo, item: SourceItem): Promise<boolean> {
  let found = 0
  for await (const chunk of item.open()) found = crc32(chunk, found)
  return formatChecksum(found) === checksum
}

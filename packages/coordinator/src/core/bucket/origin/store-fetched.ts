// Stores an object from the origin of its bucket.
import type { BucketOrigin } from '@backpack/cluster-model'
import { ClusterError, codeOf, crc32, messageOf } from '@backpack/protocol'
import type { AdaptedMetadata, SourceItem } from '@backpack/transfer'
import { bucketOf } from '../../consistency/current-bucket.js'
import type { ObjectAttributes } from '../../object-attributes.js'
import { fetchedVersionOf } from '../../origin-reader.js'
import { checkAnnounced } from '../objects/admit-image.js'
import { type BucketWriteScope, storedNameOf } from '../objects/bucket-scope.js'
import { metadataOfPhoto } from '../objects/photo-of.js'
import { removeOlderCopies } from '../objects/remove-replaced.js'
import { allowTags } from '../objects/retag-object.js'
import { uploadToBucket } from '../objects/upload-to-bucket.js'
import { storableMetadata } from './storable-metadata.js'

export const codesOfRefusal = new Set<string | undefined>([
  'IMAGE_UNSUPPORTED',
  'IMAGE_TOO_LARGE',
  'BLOB_TOO_LARGE',
])

/** The log has the cause. A client learns neither the place of the origin nor what it has said. */
export function originAway(cause: unknown): ClusterError {
  return new ClusterError('ORIGIN_AWAY', `The origin has failed: ${messageOf(cause)}`, { cause })
}

export function metadataOfItem(
  scope: BucketWriteScope,
  item: SourceItem,
): AdaptedMetadata & { readonly attributes: ObjectAttributes } {
  const given = {
    contentType: item.contentType,
    headers: item.headers ?? {},
    expiry: undefined,
    attributes: item.attributes,
  }
  const measures = scope.context.images.watcher?.measures === true
  const storable = storableMetadata(given, Date.now(), { measures })
  const { origin, objectAcls } = bucketOf(scope)
  const isPublic = origin?.options?.acls === true && item.attributes?.isPublic === true
  return { ...storable, attributes: { ...storable.attributes, acl: isPublic ? objectAcls?.id : undefined } }
}

/** Says so if the bucket would accept the item as an upload, but a fetch cannot store it. */
export function oversizeOf(scope: BucketWriteScope, { sizeBytes }: SourceItem): string | undefined {
  const isTooLarge =
    bucketOf(scope).acceptedImages === undefined && sizeBytes > scope.context.limits.blobBytesMax
  return isTooLarge ? 'The object is too large to be fetched, so upload it' : undefined
}

/** Returns why the bucket does not accept the item, if it does not. Throws ORIGIN_AWAY, and like an upload. */
export async function storeFetched(
  scope: BucketWriteScope,
  origin: BucketOrigin,
  item: SourceItem,
): Promise<string | undefined> {
  const { sizeBytes, expiresAtMs } = item
  if (expiresAtMs !== undefined && expiresAtMs <= Date.now()) return 'It has expired'
  const { contentType, headers, attributes, note } = metadataOfItem(scope, item)
  const name = storedNameOf(scope, item.name)
  const { shards } = bucketOf(scope)
  const oversize = oversizeOf(scope, item)
  if (oversize !== undefined) throw originAway(new Error(oversize))
  try {
    checkAnnounced(scope, { sizeBytes, headers })
    await allowTags(scope)
    const metadata = metadataOfPhoto({ headers, expiresAtMs })
    const body = bodyOf(scope, origin, item)
    const blob = {
      name,
      body,
      sizeBytes,
      contentType,
      metadata,
      attributes,
      getsEtag: true,
      needsAdmission: true,
    }
    // Coordinators that fetch a name at the same time then choose the same shard.
    const preferredShardId = shards[crc32(Buffer.from(name)) % shards.length]?.id
    const receipt = await uploadToBucket(scope, blob, {
      kind: 'fetched',
      version: fetchedVersionOf(origin),
      preferredShardId,
    })
    if (note !== undefined)
      scope.context.log.warn(
        { bucket: scope.bucketName, key: item.name, reason: note },
        'an object from the origin was stored without some of its metadata',
      )
    await removeOlderCopies(scope, name, receipt)
    return undefined
  } catch (error) {
    if (codesOfRefusal.has(codeOf(error))) return messageOf(error)
    throw ['LENGTH_MISMATCH', 'HEADERS_INVALID'].includes(codeOf(error) ?? '') ? originAway(error) : error
  }
}

/** Once the origin is removed, the tombstones that keep this copy out may be dropped. So a download that ends after that is not stored. */
async function* bodyOf(
  scope: BucketWriteScope,
  { versionMs }: BucketOrigin,
  item: SourceItem,
): AsyncGenerator<Buffer> {
  try {
    yield* item.open()
    if (bucketOf(scope).origin?.versionMs !== versionMs) throw new Error('It was removed from the bucket')
  } catch (error) {
    throw originAway(error)
  }
}

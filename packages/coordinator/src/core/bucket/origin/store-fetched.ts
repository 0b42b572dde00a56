// Stores an object from the origin of its bucket.
import { type BucketOrigin, hasKeptOrigin } from '@backpack/cluster-model'
import { ClusterError, codeOf, crc32, messageOf, msOfVersion } from '@backpack/protocol'
import type { AdaptedMetadata, SourceItem } from '@backpack/transfer'
import { bucketOf } from '../../consistency/current-bucket.js'
import { findName, isLive } from '../../consistency/find-name.js'
import { aclToStore, type ObjectAttributes, publicAcl } from '../../object-attributes.js'
import { arrivesPublic, fetchedVersionOf, setsAcls } from '../../origin-reader.js'
import { eraseName } from '../objects/erase-name.js'
import { findErasure } from '../objects/erasure-records.js'
import { putInParts } from '../multipart/put-in-parts.js'
import { partsMax } from '../multipart/upload-parts.js'
import { checkAnnounced } from '../objects/admit-image.js'
import { type BucketWriteScope, storedNameOf } from '../objects/bucket-scope.js'
import type { InternalOptions, ListedPhoto, PhotoOptions } from '../objects/bucket.js'
import { listedPhotoOf, metadataOfPhoto, pointerIn } from '../objects/photo-of.js'
import { removeOlderCopies } from '../objects/remove-replaced.js'
import { type BucketBlob, uploadToBucket } from '../objects/upload-to-bucket.js'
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
  const bucket = bucketOf(scope)
  const measures = scope.context.images.watcher?.measures === true || Boolean(bucket.presets?.length)
  const storable = storableMetadata(given, Date.now(), { measures, hasAcls: bucket.objectAcls !== undefined })
  const { origin } = bucket
  const isPublic = origin !== undefined && arrivesPublic(origin, item)
  // Like the copies from before the ACLs, it then gets none.
  const isKept = origin !== undefined && !setsAcls(origin) && hasKeptOrigin(bucket)
  const acl = isKept ? undefined : aclToStore(bucket, isPublic ? publicAcl : undefined)
  return { ...storable, attributes: { ...storable.attributes, acl } }
}

/** Says so if the item exceeds the size of any object. A bucket that accepts only images has a limit of its own. */
export function oversizeOf(scope: BucketWriteScope, { sizeBytes }: SourceItem): string | undefined {
  const isTooLarge =
    bucketOf(scope).acceptedImages === undefined && sizeBytes > partsMax * scope.context.limits.blobBytesMax
  return isTooLarge ? 'It is larger than an object can be' : undefined
}

/** Returns why the bucket does not accept the item, if it does not. Throws ORIGIN_AWAY, and like an upload. */
export async function storeFetched(
  scope: BucketWriteScope,
  origin: BucketOrigin,
  item: SourceItem,
): Promise<string | undefined> {
  const { sizeBytes, expiresAtMs } = item
  if (expiresAtMs !== undefined && expiresAtMs <= Date.now()) return 'It has expired'
  if (await deleteIfErased(scope, origin, item)) return undefined
  const { contentType, headers, attributes, note } = metadataOfItem(scope, item)
  const oversize = oversizeOf(scope, item)
  if (oversize !== undefined) throw originAway(new Error(oversize))
  try {
    checkAnnounced(scope, { sizeBytes, headers })
    if (sizeBytes > scope.context.limits.blobBytesMax)
      await storeInParts(scope, origin, item, { contentType, headers, attributes, expiresAtMs })
    else
      await storeBlob(scope, origin, item.name, {
        body: bodyOf(scope, origin, item),
        sizeBytes,
        contentType,
        metadata: metadataOfPhoto({ headers, expiresAtMs }),
        attributes,
        getsEtag: true,
        needsAdmission: true,
      })
    // An erasure that began during the download has not seen this name.
    await deleteIfErased(scope, origin, item)
    if (note !== undefined)
      scope.context.log.warn(
        { bucket: scope.bucketName, key: item.name, reason: note },
        'an object from the origin was stored without some of its metadata',
      )
    return undefined
  } catch (error) {
    if (codesOfRefusal.has(codeOf(error))) return messageOf(error)
    throw ['LENGTH_MISMATCH', 'HEADERS_INVALID'].includes(codeOf(error) ?? '') ? originAway(error) : error
  }
}

/** An erased object that is only in the origin gets its tombstone when it would be fetched. Returns whether it is such an object. */
async function deleteIfErased(
  scope: BucketWriteScope,
  origin: BucketOrigin,
  { name: objectName, modifiedAtMs = Infinity }: SourceItem,
): Promise<boolean> {
  const name = storedNameOf(scope, objectName)
  const version = await findErasure(scope, name)
  // An origin that was set after the erasure may still have the erased file.
  if (version === '' || (version < fetchedVersionOf(origin) && modifiedAtMs > msOfVersion(version)))
    return false
  const { newest } = await findName(scope, name, 'write')
  const uploadId = isLive(newest) && newest.version < version ? pointerIn(newest.blob)?.uploadId : undefined
  await eraseName(scope, name, { version, uploadIds: uploadId === undefined ? [] : [uploadId] })
  return true
}

async function storeBlob(
  scope: BucketWriteScope,
  origin: BucketOrigin,
  objectName: string,
  blob: Omit<BucketBlob, 'name'>,
): Promise<ListedPhoto> {
  const name = storedNameOf(scope, objectName)
  const { shards } = bucketOf(scope)
  // Coordinators that fetch a name at the same time then choose the same shard.
  const preferredShardId = shards[crc32(Buffer.from(name)) % shards.length]?.id
  const write = { kind: 'fetched', version: fetchedVersionOf(origin), preferredShardId } as const
  const receipt = await uploadToBucket(scope, { ...blob, name }, write)
  await removeOlderCopies(scope, name, receipt)
  return listedPhotoOf(objectName, receipt.shardId, receipt)
}

async function storeInParts(
  scope: BucketWriteScope,
  origin: BucketOrigin,
  item: SourceItem,
  options: PhotoOptions & InternalOptions,
): Promise<void> {
  const { name, sizeBytes } = item
  const needless = new Error('The name was written during the download')
  // If another coordinator has fetched the object meanwhile, only an abort before the part list frees these parts.
  const checksumsOf = async () => {
    if ((await findName(scope, storedNameOf(scope, name), 'write')).newest !== undefined) throw needless
    return {}
  }
  const store = (blob: Omit<BucketBlob, 'name'>) => {
    requireOrigin(scope, origin)
    return storeBlob(scope, origin, name, blob)
  }
  const fetched = { version: fetchedVersionOf(origin), store }
  const body = bodyOf(scope, origin, item)
  try {
    await putInParts(scope, { name, body }, { ...options, sizeBytes, checksumsOf, fetched })
  } catch (error) {
    if (error !== needless) throw error
  }
}

async function* bodyOf(
  scope: BucketWriteScope,
  origin: BucketOrigin,
  item: SourceItem,
): AsyncGenerator<Buffer> {
  try {
    yield* item.open()
  } catch (error) {
    throw originAway(error)
  }
  requireOrigin(scope, origin)
}

/** Once the origin is removed, the tombstones that keep this copy out may be dropped. So a download that ends after that is not stored. */
function requireOrigin(scope: BucketWriteScope, { versionMs }: BucketOrigin): void {
  if (bucketOf(scope).origin?.versionMs !== versionMs)
    throw originAway(new Error('It was removed from the bucket'))
}

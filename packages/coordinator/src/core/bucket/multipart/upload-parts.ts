// Receives the parts of an upload, and makes a photo of them without copying any data.
import { formatChecksum, ClusterError, codeOf, combineChecksums } from '@backpack/protocol'
import { hash, randomBytes } from 'node:crypto'
import { watcherOf } from '../../upload/watcher-of.js'
import { admitImage, checkAnnounced } from '../objects/admit-image.js'
import { requireShardsForCondition } from '../../consistency/conditional-write.js'
import { bucketOf } from '../../consistency/current-bucket.js'
import { folderOfUpload, type BucketWriteScope, storedNameOf } from '../objects/bucket-scope.js'
import type {
  CompletedChecksums,
  CompleteOptions,
  InternalOptions,
  ListedPhoto,
  PartPageOptions,
  PhotoOptions,
  UploadAddress,
  UploadedPart,
} from '../objects/bucket.js'
import {
  checkConditions,
  hasConditions,
  withQuotes,
  requireUncontested,
} from '../objects/write-conditions.js'
import {
  metadataOfPhoto,
  listedPhotoOf,
  pointerHeader,
  pointerIn,
  withoutReserved,
} from '../objects/photo-of.js'
import { writeObject } from '../objects/write-object.js'
import { type BucketBlob, uploadToBucket } from '../objects/upload-to-bucket.js'
import { findName, existingIn, type LiveNeedle } from '../../consistency/find-name.js'
import { walkNames } from '../objects/list-names.js'
import type { NameQuery } from '../objects/node-pages.js'
import { listPrefix, type PartList, placeParts, readPartList, readPlacedParts } from '../objects/part-list.js'
import {
  isPublicObject,
  mergeAttributes,
  multipartEtagOf,
  type ObjectChecksum,
  publicAcl,
  s3EtagOf,
} from '../../object-attributes.js'
import { withChecksums } from './part-checksums.js'
import { secureCompletion } from './secure-completion.js'
import { markCompleted, markCompleting } from './upload-markers.js'
import { shardForParts, shardOfParts } from './upload-shard.js'
import { closeUpload, readUploadOptions, requireOpen, uploadUnknown } from './upload-records.js'
import { reportCreation } from '../objects/report-change.js'

export const partsMax = 10_000
const nothing = Buffer.alloc(0)

type WantedPart = Pick<UploadedPart, 'number' | 'etag'>
/** Its name is that in the folder of the upload. */
type StoredPart = ListedPhoto & WantedPart
type PartQuery = Pick<NameQuery, 'needs'> &
  Pick<PartPageOptions, 'after'> & { readonly firstCount?: number | undefined }

export interface FetchedOptions {
  /** For an object from the origin of its bucket: the version of fetched copies, and the function that writes the object. */
  readonly fetched?:
    | {
        readonly version: string
        readonly store: (blob: Omit<BucketBlob, 'name'>) => Promise<ListedPhoto>
      }
    | undefined
}

/** See PartUploads.putPart(). Each one gets a name of its own, so that a late one cannot change a photo. */
export async function putPart(
  scope: BucketWriteScope,
  { number, ...upload }: UploadAddress & { readonly number: number },
  {
    body,
    attributes,
    getsEtag = true,
    sizeBytes,
    client,
    isFetched = false,
  }: Pick<BucketBlob, 'body' | 'getsEtag' | 'attributes' | 'sizeBytes' | 'client'> & {
    readonly isFetched?: boolean
  },
): Promise<UploadedPart> {
  if (!Number.isInteger(number) || number < 1 || number > partsMax)
    throw new ClusterError('PART_INVALID', `A part number must be from 1 to ${partsMax}`)
  const { shard } = await requireOpen(scope, upload)
  const wanted = { uploadId: upload.uploadId, shardId: shard.id, sizeBytes: sizeBytes ?? 0 }
  const preferredShardId = shardForParts(scope, wanted)
  const id = `${digitsOf(number)}.${randomBytes(8).toString('hex')}`
  const name = folderOfUpload(scope, upload.uploadId) + id
  const checkSize = await sizeCheckOf(scope, { ...upload, number }, { body, sizeBytes })
  const receipt = await uploadToBucket(
    scope,
    {
      name,
      body,
      attributes,
      getsEtag,
      sizeBytes,
      client,
      checkSize,
      replacedBytes: isFetched ? undefined : 0,
    },
    { kind: 'internal', preferredShardId },
  )
  return uploadedPartOf({ ...listedPhotoOf(id, receipt.shardId, receipt), number })
}

/**
 * Throws BLOB_TOO_LARGE if the part would take its upload beyond the size of an accepted image, and returns the same check for the
 * bytes as they arrive. Parts that arrive concurrently do not see each other, so the completion checks the size again.
 */
async function sizeCheckOf(
  scope: BucketWriteScope,
  { number, ...upload }: UploadAddress & { readonly number: number },
  part: Pick<BucketBlob, 'body' | 'sizeBytes'>,
): Promise<BucketBlob['checkSize']> {
  if (bucketOf(scope).acceptedImages === undefined) return undefined
  // Of the parts with one number, the client may still choose the smallest.
  const others = new Map<number, number>()
  for await (const { number: other, sizeBytes } of storedParts(scope, upload, { needs: 'nobody' }))
    if (other !== number) others.set(other, Math.min(sizeBytes, others.get(other) ?? sizeBytes))
  const otherBytes = [...others.values()].reduce((sum, sizeBytes) => sum + sizeBytes, 0)
  const checkSize = (sizeBytes: number) => checkAnnounced(scope, { sizeBytes: otherBytes + sizeBytes })
  checkSize(part.body instanceof Uint8Array ? part.body.length : (part.sizeBytes ?? 0))
  return checkSize
}

/** See PartUploads.parts(). */
export async function listParts(
  scope: BucketWriteScope,
  upload: UploadAddress,
  { after = 0, limit = partsMax, ...options }: PartPageOptions & InternalOptions = {},
): Promise<UploadedPart[]> {
  if (!Number.isInteger(after) || after < 0 || !Number.isInteger(limit) || limit < 1)
    throw new ClusterError(
      'INVALID_OPTIONS',
      'after must be a whole number of at least 0, and limit of at least 1',
    )
  await requireOpen(scope, upload)
  const latest = new Map<number, StoredPart>()
  // A number may have several parts. Only the next number shows that all of them were seen.
  const firstCount = limit < partsMax ? limit + 1 : undefined
  for await (const part of storedParts(scope, upload, { after, firstCount })) {
    if (latest.size === limit && !latest.has(part.number)) break
    if (part.version > (latest.get(part.number)?.version ?? '')) latest.set(part.number, part)
  }
  const parts = [...latest.values()]
  const folder = folderOfUpload(scope, upload.uploadId)
  return (options.withChecksums ? await withChecksums(scope, folder, parts) : parts).map(uploadedPartOf)
}

/** See PartUploads.complete(). It writes the list, the intent, the photo and its marker, and closes the upload. After a kill it can be repeated. */
export async function completeUpload(
  scope: BucketWriteScope,
  upload: UploadAddress,
  {
    wanted,
    fetched,
    ...options
  }: CompleteOptions & InternalOptions & FetchedOptions & { readonly wanted: readonly WantedPart[] },
): Promise<ListedPhoto> {
  const { name, uploadId } = upload
  const begunOptions = await readUploadOptions(scope, upload)
  const found = await completedBefore(scope, upload, { wanted, ...options }).catch((error: unknown) => {
    // Like other uploads, an open one goes on while a shard is unreachable.
    if (begunOptions === undefined || codeOf(error) !== 'NODES_AWAY') throw error
  })
  if (found !== undefined) {
    const before = listedPhotoOf(name, found.shard.id, found.blob)
    // A completion closes the upload only after it has succeeded.
    const isOpen = begunOptions !== undefined
    if (isOpen && hasConditions(options)) await requireUncontested(scope, before)
    if (isOpen) await secureCompletion(scope, before)
    // An abort or an expiry may have closed it before the event was queued.
    await reportCreation(scope, 'ObjectCreated:CompleteMultipartUpload', name, found.blob)
    if (isOpen) await closeIfOpen(scope, upload)
    return before
  }
  if (begunOptions === undefined) throw uploadUnknown()
  const expiresAtMs = expiryOf(begunOptions, options)
  const parts = await findParts(scope, upload, wanted)
  const whole = await sumUp(parts, options)
  const planned = begunOptions.attributes?.checksum
  const checksums = await checksumsOfParts(scope, { uploadId, parts, planned }, options)
  // Once the list is written, an abort no longer frees the parts.
  if (hasConditions(options)) {
    const lookup = await findName(scope, storedNameOf(scope, name), 'condition')
    requireShardsForCondition(scope, lookup)
    checkConditions(lookup, options)
  }
  const list: PartList = {
    format: 1,
    name,
    checksumAlgorithm: checksums.ofParts?.algorithm,
    parts: parts.map(({ name: id, shardId, sizeBytes }, at) => ({
      id,
      shardId,
      sizeBytes,
      checksum: checksums.ofParts?.values[at],
    })),
  }
  const { sizeBytes } = whole
  const body = () =>
    readPlacedParts(scope, { uploadId, parts: placeParts(list) }, { start: 0, end: sizeBytes - 1 })
  const { client } = options
  const storedName = storedNameOf(scope, name)
  const admission = await admitImage(scope, {
    name: storedName,
    body,
    sizeBytes,
    headers: begunOptions.headers,
    client,
  })
  const contentType = admission?.image.type ?? begunOptions.contentType
  const { listId, shardId: preferredShardId } = await writePartList(scope, uploadId, list, fetched?.version)
  const pointer = { uploadId, listId, ...whole }
  const givenMetadata = {
    headers: { ...withoutReserved(begunOptions.headers), ...pointerHeader(pointer) },
    expiresAtMs,
  }
  const watcher = watcherOf(scope.context, storedName)
  const described = await watcher?.describe({
    name: storedName,
    body,
    sizeBytes,
    contentType,
    metadata: givenMetadata,
    image: admission?.image,
    client,
  })
  await markCompleting(scope, uploadId, await requireOpen(scope, upload))
  // An abort or expiry either shows here, or comes after the intent and leaves the parts alone.
  await requireOpen(scope, upload)
  const metadata = described?.metadata ?? givenMetadata
  const given = mergeAttributes(begunOptions.attributes, options.attributes)
  // The record of an earlier version does not tell, so its upload counts as an object from before the ACLs.
  const { wantsPublic = isPublicObject(bucketOf(scope), { name }) } = begunOptions
  const attributes = {
    ...given,
    acl: given?.acl ?? (wantsPublic ? publicAcl : undefined),
    etag: given?.etag ?? multipartEtagOf(parts),
    checksum: checksums.whole ?? given?.checksum,
  }
  const blob = { body: nothing, contentType, metadata, attributes }
  const photo = await (fetched?.store(blob) ??
    writeObject(scope, { ...blob, name, preferredShardId, admission }, options))
  await markCompleted(scope, upload, { shardId: photo.shardId, version: photo.version, expiresAtMs })
  await closeIfOpen(scope, upload)
  if (described === undefined) return photo
  watcher?.stored({ name: storedName, shardId: photo.shardId }, described.image, client)
  return { ...photo, image: described.image }
}

/**
 * Stores the list with most of its parts, under the hash of its content. The list of a fetched object gets the object's version, because
 * judgeUpload() removes no parts while a list is newer than the object. Throws like uploadToBucket().
 */
export async function writePartList(
  scope: BucketWriteScope,
  uploadId: string,
  list: PartList,
  fetchedVersion?: string,
): Promise<{ listId: string; shardId: string; version: string }> {
  const body = Buffer.from(JSON.stringify(list))
  const listId = hash('sha256', body).slice(0, 32)
  const preferredShardId = shardOfParts(list.parts)
  const { shardId, version } = await uploadToBucket(
    scope,
    { name: folderOfUpload(scope, uploadId) + listPrefix + listId, body },
    fetchedVersion === undefined
      ? { kind: 'internal', preferredShardId }
      : { kind: 'fetched', version: fetchedVersion, preferredShardId },
  )
  return { listId, shardId, version }
}

/** Throws HEADERS_INVALID if it has passed: the photo would replace another one and be gone at once. */
function expiryOf(begun: PhotoOptions, { expiresAtMs }: CompleteOptions): number | undefined {
  if (expiresAtMs !== undefined)
    return metadataOfPhoto({ expiresAtMs: expiresAtMs ?? undefined })?.expiresAtMs
  if (begun.expiresAtMs === undefined || begun.expiresAtMs > Date.now()) return begun.expiresAtMs
  throw new ClusterError(
    'HEADERS_INVALID',
    'The expiry of this upload has passed: complete it with a new one',
  )
}

/** For a client that has missed the first response. Undefined unless the photo is made of just these parts. */
async function completedBefore(
  scope: BucketWriteScope,
  upload: UploadAddress,
  { wanted, ...options }: CompleteOptions & InternalOptions & { readonly wanted: readonly WantedPart[] },
): Promise<LiveNeedle | undefined> {
  const live = existingIn(await findName(scope, storedNameOf(scope, upload.name), 'write'))
  const pointer = live && pointerIn(live.blob)
  if (live === undefined || pointer?.uploadId !== upload.uploadId) return undefined
  const listed = (await readPartList(scope, pointer)).parts.map(({ id }) => id)
  const parts = await findParts(scope, upload, wanted, new Set(listed))
  if (listed.join() !== parts.map(({ name }) => name).join()) return undefined
  // Throws if another checksum is expected now.
  await sumUp(parts, options)
  await checksumsOfParts(scope, { uploadId: upload.uploadId, parts }, options)
  return live
}

async function closeIfOpen(scope: BucketWriteScope, upload: UploadAddress): Promise<void> {
  await closeUpload(scope, upload).catch((error: unknown) => {
    if (codeOf(error) !== 'UPLOAD_UNKNOWN') throw error
  })
}

/**
 * An unreachable shard matters only if a part is not found without it. A part that was uploaded twice has the same MD5 both times:
 * then one of `preferredIds` is taken, or else the newest.
 */
async function findParts(
  scope: BucketWriteScope,
  upload: UploadAddress,
  wanted: readonly WantedPart[],
  preferredIds?: ReadonlySet<string>,
): Promise<StoredPart[]> {
  if (wanted.length === 0 || wanted.some(({ number }, at) => !(number > (wanted[at - 1]?.number ?? 0))))
    throw new ClusterError(
      'PART_INVALID',
      'A photo needs at least one part, and part numbers must be in ascending order',
    )
  const etags = new Map(wanted.map(({ number, etag }) => [number, withQuotes(etag)]))
  const found = new Map<number, StoredPart>()
  const rankOf = (part?: StoredPart) => (part ? `${preferredIds?.has(part.name) ? 1 : 0}${part.version}` : '')
  for (const needs of ['nobody', 'every shard'] as const) {
    for await (const part of storedParts(scope, upload, { needs })) {
      const isWanted = [part.etag, s3EtagOf(part)].includes(etags.get(part.number) ?? '')
      if (isWanted && rankOf(part) > rankOf(found.get(part.number))) found.set(part.number, part)
    }
    if (found.size === wanted.length) return wanted.flatMap(({ number }) => found.get(number) ?? [])
  }
  const lacking = wanted.find(({ number }) => !found.has(number))
  throw new ClusterError('PART_INVALID', `There is no part ${lacking?.number} with this ETag`)
}

async function sumUp(
  parts: readonly StoredPart[],
  { partBytesMin = 0, checksum: expected, checkSizes }: CompleteOptions,
) {
  const small = parts.slice(0, -1).find(({ sizeBytes }) => sizeBytes < partBytesMin)
  if (small !== undefined) {
    const message = `Part ${small.number} has ${small.sizeBytes} bytes; all but the last need ${partBytesMin}`
    throw new ClusterError('PART_TOO_SMALL', message)
  }
  await checkSizes?.(parts.map(({ sizeBytes }) => sizeBytes))
  let sizeBytes = 0
  let sum = 0
  for (const part of parts) {
    sizeBytes += part.sizeBytes
    sum = combineChecksums(sum, Number.parseInt(part.checksum, 16), part.sizeBytes)
  }
  const checksum = formatChecksum(sum)
  if (expected === undefined || expected === checksum) return { sizeBytes, checksum }
  throw new ClusterError('CHECKSUM_MISMATCH', `The parts together have the checksum ${checksum}`)
}

async function checksumsOfParts(
  scope: BucketWriteScope,
  {
    uploadId,
    parts,
    planned,
  }: { uploadId: string; parts: StoredPart[]; planned?: ObjectChecksum | undefined },
  { checksumsOf }: InternalOptions,
): Promise<CompletedChecksums> {
  const lookUpChecksums = () => withChecksums(scope, folderOfUpload(scope, uploadId), parts)
  return (await checksumsOf?.({ planned, parts, lookUpChecksums })) ?? {}
}

async function* storedParts(
  scope: BucketWriteScope,
  { uploadId }: UploadAddress,
  { needs, after = 0, firstCount }: PartQuery,
): AsyncGenerator<StoredPart, void, undefined> {
  const prefix = folderOfUpload(scope, uploadId)
  // A slash sorts directly after the dot that follows the number in an id.
  const query = { prefix, needs, attributes: true, after: `${prefix}${digitsOf(Math.min(after, partsMax))}/` }
  for await (const { name, shard, blob } of walkNames(scope, query, firstCount)) {
    const id = name.slice(prefix.length)
    if (blob !== undefined && !id.startsWith(listPrefix))
      yield { ...listedPhotoOf(id, shard.id, blob), number: Number.parseInt(id, 10) }
  }
}

function digitsOf(number: number): string {
  return String(number).padStart(5, '0')
}

function uploadedPartOf({
  number,
  sizeBytes,
  etag,
  checksum,
  modifiedAtMs,
  attributes,
}: StoredPart): UploadedPart {
  return { number, sizeBytes, etag, checksum, modifiedAtMs, attributes }
}

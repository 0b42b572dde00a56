// A multipart upload is open as long as its record exists: an expiring needle with the metadata that the photo will get.
import {
  checkNameInBucket,
  ClusterError,
  formatVersion,
  headersToStore,
  msOfVersion,
  versionOfTime,
} from '@backpack/protocol'
import { randomBytes } from 'node:crypto'
import { checkAnnounced } from '../objects/admit-image.js'
import { prefixOf, type BucketWriteScope, storedNameOf } from '../objects/bucket-scope.js'
import type {
  InternalOptions,
  PartUploads,
  PhotoOptions,
  UploadAddress,
  UploadPage,
} from '../objects/bucket.js'
import { bucketOf } from '../../consistency/current-bucket.js'
import { publicAcl, withStoredAcl } from '../../object-attributes.js'
import { findName, liveIn, type LiveNeedle } from '../../consistency/find-name.js'
import { parsePageOptions, walkNames } from '../objects/list-names.js'
import { readJson } from '../objects/part-list.js'
import { partsHeader, withAttributes, metadataOfPhoto } from '../objects/photo-of.js'
import { noChecksum } from '../../receive/receive-upload.js'
import { abortedMarker, begunMarker, tryWriteMarker, writeMarker } from './upload-markers.js'
import { shardForParts } from './upload-shard.js'
import { deleteBlob } from '../objects/delete-object.js'
import { uploadToBucket } from '../objects/upload-to-bucket.js'

/** Between the name and the id. It sorts before all that names usually have. */
const separator = '\u0001'
const idPattern = /^[0-9a-f]{32}$/
const idLength = 32
const pointerLengthMax = 100

/** Throws NAME_INVALID, NAME_TOO_LONG and UPLOAD_UNKNOWN. */
export function recordNameOf(scope: BucketWriteScope, { name, uploadId }: UploadAddress): string {
  checkNameInBucket(name)
  if (!idPattern.test(uploadId)) throw uploadUnknown()
  return prefixOf(scope, 'upload') + name + separator + uploadId
}

export function uploadUnknown(): ClusterError {
  return new ClusterError(
    'UPLOAD_UNKNOWN',
    'There is no such upload: it may be completed, aborted or too old',
  )
}

/** See PartUploads.begin(). The upload belongs to the shard of its record. `sizeBytes` is that of the photo, if it is known. */
export async function beginUpload(
  scope: BucketWriteScope,
  name: string,
  options: PhotoOptions & InternalOptions,
  sizeBytes = 0,
): Promise<UploadAddress> {
  // The id begins with the time, so that ids sort by age. A version could be ahead of the time.
  await scope.context.clock.settle()
  const nowMs = scope.context.clock.nowMs()
  const upload = { name, uploadId: formatVersion(versionOfTime(nowMs)) + randomBytes(8).toString('hex') }
  const { contentType } = options
  // The bucket may get ACLs before the completion.
  const wantsPublic = options.attributes?.acl === publicAcl
  const attributes = wantsPublic ? withStoredAcl(bucketOf(scope), options.attributes) : options.attributes
  const metadata = metadataOfPhoto(options)
  checkAnnounced(scope, { sizeBytes, headers: metadata?.headers })
  const storedOptions = { contentType, ...metadata, attributes, wantsPublic }
  // Metadata that the photo cannot store is rejected now, not after all parts have arrived.
  headersToStore({
    ...withAttributes(metadata, attributes, noChecksum)?.headers,
    [partsHeader]: 'x'.repeat(pointerLengthMax),
  })
  // In the shard of the name, every backup has either the old photo or the new one.
  const named = (await findName(scope, storedNameOf(scope, name), 'write')).newest?.shard.id
  const preferredShardId =
    sizeBytes === 0 ? named : shardForParts(scope, { uploadId: upload.uploadId, shardId: named, sizeBytes })
  const expiresAtMs = nowMs + scope.context.limits.partUploadMs
  const { shardId, version } = await uploadToBucket(
    scope,
    {
      name: recordNameOf(scope, upload),
      body: Buffer.from(JSON.stringify(storedOptions)),
      contentType,
      metadata: metadataOfPhoto({ expiresAtMs }),
    },
    { kind: 'internal', preferredShardId },
  )
  await writeMarker(scope, upload, { id: begunMarker, shardId, recordVersion: version, expiresAtMs })
  return upload
}

/** The options of begin(). Undefined if the upload is not open. */
export async function readUploadOptions(
  scope: BucketWriteScope,
  upload: UploadAddress,
): Promise<(PhotoOptions & InternalOptions & { readonly wantsPublic?: boolean }) | undefined> {
  return (await readJson(scope, recordNameOf(scope, upload))) as PhotoOptions | undefined
}

/** Throws UPLOAD_UNKNOWN. */
export async function requireOpen(scope: BucketWriteScope, upload: UploadAddress): Promise<LiveNeedle> {
  const record = liveIn(await findName(scope, recordNameOf(scope, upload)))
  if (record === undefined) throw uploadUnknown()
  return record
}

/** See PartUploads.abort(). The parts are removed some time later, unless a completion was attempted. Throws UPLOAD_UNKNOWN. */
export async function abortUpload(scope: BucketWriteScope, upload: UploadAddress): Promise<void> {
  const { name, uploadId } = upload
  const record = await requireOpen(scope, upload)
  scope.requester?.authorize?.()
  await deleteBlob(scope, recordNameOf(scope, upload), record)
  scope.context.releaseParts({ bucket: scope.bucketName, name, uploadId, isAborted: true })
  await tryWriteMarker(scope, upload, { id: abortedMarker, shardId: record.shard.id })
}

/** Parts that its photo does not use are removed some time later. Throws UPLOAD_UNKNOWN. */
export async function closeUpload(scope: BucketWriteScope, upload: UploadAddress): Promise<void> {
  await deleteBlob(scope, recordNameOf(scope, upload), await requireOpen(scope, upload))
  scope.context.releaseParts({ bucket: scope.bucketName, name: upload.name, uploadId: upload.uploadId })
}

/** See PartUploads.list(). The folders are made here, because the stores would look for the delimiter in the ids, too. */
export async function listUploads(
  scope: BucketWriteScope,
  { afterUploadId = '', ...options }: NonNullable<Parameters<PartUploads['list']>[0]>,
): Promise<UploadPage> {
  const { prefix, delimiter, after, limit } = parsePageOptions(options)
  const namespace = prefixOf(scope, 'upload')
  const behind = after === '' ? '' : after + separator + (idPattern.test(afterUploadId) ? afterUploadId : 'g')
  const uploads: UploadPage['uploads'][number][] = []
  const prefixes: string[] = []
  let last: UploadPage['next']
  const query = { prefix: namespace + prefix, after: namespace + behind }
  for await (const line of walkNames(scope, query, limit + 1)) {
    const name = line.name.slice(namespace.length, -idLength - 1)
    const uploadId = line.name.slice(-idLength)
    const at = delimiter === '' ? -1 : name.indexOf(delimiter, prefix.length)
    const folder = at < 0 ? undefined : name.slice(0, at + delimiter.length)
    if (folder === (prefixes.at(-1) ?? after)) continue
    if (uploads.length + prefixes.length === limit) return { uploads, prefixes, next: last }
    if (folder === undefined) uploads.push({ name, uploadId, startedAtMs: msOfVersion(uploadId) })
    else prefixes.push(folder)
    last = { after: folder ?? name, afterUploadId: folder === undefined ? uploadId : undefined }
  }
  return { uploads, prefixes, next: undefined }
}

// Markers are small needles in the folder of an upload that record what became of it. They are the evidence on which parts are removed.
// Each is also a valid part list without parts. See docs/design/formats/buckets.md.
import { codeOf } from '@backpack/protocol'
import * as z from 'zod'
import { type BucketWriteScope, folderOfUpload } from '../objects/bucket-scope.js'
import type { UploadAddress } from '../objects/bucket.js'
import { findIn, type Needle } from '../../consistency/find-name.js'
import { listPrefix, readJson } from '../objects/part-list.js'
import { deleteBlob } from '../objects/delete-object.js'
import { uploadToBucket } from '../objects/upload-to-bucket.js'

/** It sorts after all part lists, so markers are removed last. */
export const markerPrefix = `${listPrefix}state.`
/** It exists from the start of an upload until the first attempt to write its photo. */
export const begunMarker = `${markerPrefix}begun`
export const abortedMarker = `${markerPrefix}aborted`
/** The version of the photo follows. */
export const completedPrefix = `${markerPrefix}completed.`

const markerSchema = z.object({
  /** The name of the photo. */
  name: z.string(),
  /** Only in the marker `begun`. */
  recordVersion: z.string().optional(),
  /** The expiry of the record in the marker `begun`, and of the photo in a marker `completed`. */
  expiresAtMs: z.number().optional(),
})

type Marker = z.output<typeof markerSchema>

interface MarkerToWrite extends Omit<Marker, 'name'> {
  readonly id: string
  readonly shardId: string
}

/** Throws like uploadToBucket(). */
export async function writeMarker(
  scope: BucketWriteScope,
  { name, uploadId }: UploadAddress,
  { id, shardId, ...fields }: MarkerToWrite,
): Promise<void> {
  await uploadToBucket(
    scope,
    {
      name: folderOfUpload(scope, uploadId) + id,
      body: Buffer.from(JSON.stringify({ format: 1, name, parts: [], ...fields })),
    },
    { kind: 'internal', preferredShardId: shardId },
  )
}

/** Like tryWriteMarker(). Only a needle of the name that is newer than `version` proves that the photo is gone. */
export function markCompleted(
  scope: BucketWriteScope,
  upload: UploadAddress,
  { version, ...fields }: Pick<MarkerToWrite, 'shardId' | 'expiresAtMs'> & { readonly version: string },
): Promise<void> {
  return tryWriteMarker(scope, upload, { id: completedPrefix + version, ...fields })
}

/** For outcomes, which hold whether or not they are recorded. Without the marker, parts can become orphans. */
export async function tryWriteMarker(
  scope: BucketWriteScope,
  upload: UploadAddress,
  marker: MarkerToWrite,
): Promise<void> {
  await writeMarker(scope, upload, marker).catch((err: unknown) => {
    if (codeOf(err) === undefined) throw err
    const fields = { err, bucket: scope.bucketName, uploadId: upload.uploadId }
    scope.context.log.info(fields, 'the outcome of a multipart upload was not recorded')
  })
}

/** Also reads the name from a part list. Undefined if it is gone. Throws NODES_AWAY. */
export async function readMarker(
  scope: BucketWriteScope,
  uploadId: string,
  id: string,
): Promise<Marker | undefined> {
  return markerSchema.optional().parse(await readJson(scope, folderOfUpload(scope, uploadId) + id))
}

/**
 * Call it before the photo is written. From then on, neither an abort nor the expiry of the upload proves that no photo uses its parts.
 * The mark is a tombstone, because the shard of the record accepts that even if it is full or read-only. Throws like deleteBlob().
 */
export async function markCompleting(
  scope: BucketWriteScope,
  uploadId: string,
  record: Needle,
): Promise<void> {
  const name = folderOfUpload(scope, uploadId) + begunMarker
  const { newest } = await findIn(scope.context, [record.shard], name, 'write')
  await deleteBlob(scope, name, newest ?? record)
}

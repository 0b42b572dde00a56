// Restores a multipart object into the folder of its own upload: a marker, the missing parts, the list, the object, and its marker.
//
// The order decides what the cleanup (multipart/judge-upload.ts) makes of a kill. Say the object was v2, and was deleted by v5:
//
//   marker `completed.v2`   With v5, it proves that the parts are garbage. Only the lock keeps the cleanup away,
//   the parts               so after a kill during this long step, the sweep removes them again.
//   the list, as v8         A list that is newer than the marker voids that evidence. From here on, nothing removes the parts,
//   the object, as v9       even if the lock is lost, or the object is on a node that nobody can reach.
//   marker `completed.v9`
//
// A kill between the list and the object leaves an orphan, as it does in a completion. A repeated rewind takes that over.
import { codeOf } from '@backpack/protocol'
import { noteProgress } from '@backpack/system'
import { existingIn, findName, isLost } from '../../consistency/find-name.js'
import { versionIn } from '../../consistency/name-query.js'
import { json } from 'node:stream/consumers'
import { gone } from '../versions/deleted-versions.js'
import { readNeedle } from '../../read/read-replicas.js'
import { lockParts } from '../../bucket/multipart/remove-parts.js'
import { completedPrefix, markCompleted, writeMarker } from '../../bucket/multipart/upload-markers.js'
import { writePartList } from '../../bucket/multipart/upload-parts.js'
import { type BucketWriteScope, folderOfUpload, storedNameOf } from '../../bucket/objects/bucket-scope.js'
import { listPrefix, type PartList, parsePartList } from '../../bucket/objects/part-list.js'
import { type PartsPointer, photoOf } from '../../bucket/objects/photo-of.js'
import { removeOlderCopies } from '../../bucket/objects/remove-replaced.js'
import { uploadToBucket } from '../../bucket/objects/upload-to-bucket.js'
import { isReadable } from '../../bucket/find-damage.js'
import { requireUnchanged, type Restoration, writeEarlier } from './restore-object.js'
import type { SourceBlob, SourceUpload } from './rewind-source.js'

export interface MultipartRestoration extends Restoration {
  readonly earlier: SourceBlob & { readonly pointer: PartsPointer }
}

interface WantedBlob {
  readonly upload: SourceUpload
  readonly id: string
  /** Whether the current version has the same upload. Its parts must then stay in the shards where its list expects them. */
  readonly isInUse: boolean
}

export interface FoundBlob extends Pick<SourceBlob, 'photo' | 'open'> {
  /** Whether it need not be written. */
  readonly isInPlace: boolean
}

/** Throws like restoreObject(). If a part is gone, it throws before it writes anything. */
export async function restoreMultipart(
  scope: BucketWriteScope,
  object: MultipartRestoration,
  { upload, signal }: { readonly upload: SourceUpload; readonly signal: AbortSignal | undefined },
): Promise<void> {
  const { name, current, earlier } = object
  const { uploadId } = upload
  const address = { name, uploadId }
  const { shardId, version, expiresAtMs } = earlier.photo
  const lookUp = () => findName(scope, storedNameOf(scope, name), 'write')
  const lock = await lockParts(scope, uploadId)
  try {
    requireUnchanged(object, await lookUp())
    const find = async (id: string): Promise<FoundBlob> => {
      const blob = await findBlob(scope, { upload, id, isInUse: current.pointer?.uploadId === uploadId })
      const saved = current.isDamaged === true && blob.isInPlace ? upload.blobs.get(id) : undefined
      return saved === undefined || (await isReadable(blob.open)) ? blob : { ...saved, isInPlace: false }
    }
    const list = await readList(await find(listPrefix + earlier.pointer.listId))
    const found = []
    for (const part of list.parts) found.push({ part, blob: await find(part.id) })
    await writeMarker(scope, address, { id: completedPrefix + version, shardId, expiresAtMs })
    const parts: PartList['parts'] = []
    for (const { part, blob } of found) {
      signal?.throwIfAborted()
      noteProgress(signal)
      parts.push({
        ...part,
        shardId: await placePart(scope, folderOfUpload(scope, uploadId) + part.id, blob),
      })
    }
    requireUnchanged(object, await lookUp())
    // A part may have gone to another shard than before. Then this is another list.
    const written = await writePartList(scope, uploadId, { ...list, parts })
    await removeOlderCopies(scope, folderOfUpload(scope, uploadId) + listPrefix + written.listId, written)
    try {
      // Had the lock lapsed before the list was written, the cleanup could have removed parts.
      await lock.requireHeld()
      const pointer = { ...earlier.pointer, listId: written.listId }
      const content = { body: Buffer.alloc(0), pointer, preferredShardId: written.shardId }
      const receipt = await writeEarlier(scope, object, content)
      await markCompleted(scope, address, { shardId: receipt.shardId, version: receipt.version, expiresAtMs })
    } catch (error) {
      // The object was not written, so no version of it is newer than the list. This marker makes later needles evidence again.
      if (codeOf(error) === 'PRECONDITION_FAILED')
        await markCompleted(scope, address, { shardId, version: written.version, expiresAtMs })
      throw error
    }
  } finally {
    scope.context.releaseParts({ bucket: scope.bucketName, ...address })
    await lock.release()
  }
}

/** A part or list, from the bucket if it is still there, or else from the source. Throws gone() and NODES_AWAY. */
export async function findBlob(
  scope: BucketWriteScope,
  { upload, id, isInUse }: WantedBlob,
): Promise<FoundBlob> {
  const name = folderOfUpload(scope, upload.uploadId) + id
  const lookup = await findName(scope, name, 'write')
  const live = existingIn(lookup)
  const missing = () => gone('A part of the object is no longer stored')
  if (live === undefined || isLost(live)) {
    const blob = upload.blobs.get(id)
    if (blob === undefined) throw missing()
    return { ...blob, isInPlace: false }
  }
  const { shard, version, blob } = live
  return {
    photo: photoOf(id, shard.id, blob),
    // A node that has not responded may have a tombstone, which would delete the part later. A new version outranks that.
    isInPlace:
      isInUse ||
      (lookup.isComplete &&
        lookup.responses.every((each) => each.shard !== shard || versionIn(each.result) === version)),
    open: async () => {
      const read = await readNeedle(scope.context, { shard, name, versionMin: version })
      if (read === undefined) throw missing()
      return read.body
    },
  }
}

export async function readList({ open }: FoundBlob): Promise<PartList> {
  const body = await open()
  return parsePartList(
    body instanceof Uint8Array ? JSON.parse(Buffer.from(body).toString()) : await json(body),
  )
}

/** Returns the shard that has the part afterwards. */
async function placePart(
  scope: BucketWriteScope,
  name: string,
  { photo: { shardId, sizeBytes, attributes }, open, isInPlace }: FoundBlob,
): Promise<string> {
  if (isInPlace) return shardId
  // The part is opened only once the upload is admitted, so that a refusal leaves no response unread.
  const body = async () => scope.context.receiver.receiveFrom(await open(), sizeBytes)
  const write = { kind: 'internal', preferredShardId: shardId } as const
  return (await uploadToBucket(scope, { name, body, sizeBytes, attributes }, write)).shardId
}

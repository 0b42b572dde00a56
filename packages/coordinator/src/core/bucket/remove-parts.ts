// Removes the parts of an upload that no photo uses. A mistake would lose a photo, so none go while a node is unreachable or incomplete.
import type { TreeLock } from '@backpack/cluster-model'
import { msOfVersion } from '@backpack/protocol'
import {
  folderOfUpload,
  bucketOf,
  type BucketWriteScope,
  requireEveryNode,
  storedNameOf,
} from './bucket-scope.js'
import { lockName, deleteNeedle, dropOlder } from './write-photo.js'
import { type Finding, findName, isLive } from './find-name.js'
import { listNames, walkNames } from './list-names.js'
import { listPrefix, readPartList } from './part-list.js'
import { pointerIn } from './photo-of.js'
import { recordNameOf } from './upload-records.js'

/** In lifetimes of an upload. */
const youngAge = 7

interface Upload {
  readonly uploadId: string
  /** Of the photo. It may be left out if the upload is too old to be open. */
  readonly name?: string
}

/** Returns false if it is too early. Throws NODES_AWAY and what locks, listings and deletes throw. */
export async function removeUnusedParts(scope: BucketWriteScope, upload: Upload): Promise<boolean> {
  const prefix = folderOfUpload(scope, upload.uploadId)
  let used = await surelyUsedIds(scope, upload)
  if (used === undefined) return false
  let lock: TreeLock | undefined
  try {
    // The lists come last in this order, so after a kill they still tell whose parts are left.
    for await (const { name, shard, blob } of walkNames(scope, { prefix })) {
      const id = name.slice(prefix.length)
      // Most checks find nothing to remove, and need no lock.
      if (lock === undefined && !used.has(id)) {
        lock = await lockParts(scope, upload.uploadId)
        used = await surelyUsedIds(scope, upload)
        if (used === undefined) return false
      }
      if (blob === undefined || used.has(id)) continue
      await lock?.requireHeld()
      const version = await deleteNeedle(scope, name, { shard, version: blob.version })
      await dropOlder(scope, name, { shardId: shard.id, version })
    }
    return true
  } finally {
    await lock?.release()
  }
}

/** Serializes the removal of parts with the undelete of their photo. Throws like lockName(). */
export function lockParts(scope: BucketWriteScope, uploadId: string): Promise<TreeLock> {
  return lockName(scope, folderOfUpload(scope, uploadId))
}

/** Undefined if it is too early to tell. */
async function surelyUsedIds(
  scope: BucketWriteScope,
  { uploadId, name: given }: Upload,
): Promise<Set<string> | undefined> {
  const name = given ?? (await nameInList(scope, uploadId))
  const used =
    name === undefined
      ? noneIfYoung(scope, uploadId)
      : await usedIds(scope, { uploadId, name }, { isSweep: given === undefined })
  const nodes = bucketOf(scope).shards.flatMap((shard) => shard.nodes)
  const incomplete = await Promise.all(nodes.map(({ id }) => scope.context.alarms.isIncomplete(id)))
  return incomplete.includes(true) ? undefined : used
}

/**
 * For parts of whose photo there is no trace. If they are old, earlier sweeps must have found one: it may be in a shard that is being
 * restored from a backup.
 */
function noneIfYoung({ context: { limits } }: BucketWriteScope, uploadId: string): Set<string> | undefined {
  return Date.now() - msOfVersion(uploadId) < youngAge * limits.partUploadMs ? new Set() : undefined
}

/** Undefined if the upload was never completed. */
async function nameInList(scope: BucketWriteScope, uploadId: string): Promise<string | undefined> {
  const prefix = folderOfUpload(scope, uploadId) + listPrefix
  const [list] = await listNames(scope, { prefix, needs: 'every node' }, 1)
  return list && (await readPartList(scope, { uploadId, listId: list.name.slice(prefix.length) })).name
}

/** Undefined as long as somebody may still complete the upload, or read the photo. */
async function usedIds(
  scope: BucketWriteScope,
  upload: { readonly uploadId: string; readonly name: string },
  { isSweep }: { readonly isSweep: boolean },
): Promise<Set<string> | undefined> {
  const isRecent = (version: string) => Date.now() - msOfVersion(version) < scope.context.limits.partsGraceMs
  const { newest: record } = await findSurely(scope, recordNameOf(scope, upload))
  if ((record !== undefined && isRecent(record.version)) || isLive(record)) return undefined
  const { newest } = await findSurely(scope, storedNameOf(scope, upload.name))
  if (newest === undefined) return noneIfYoung(scope, upload.uploadId)
  const pointer = newest.blob && pointerIn(newest.blob)
  // Whoever released the parts has waited already. The sweep can run at any time.
  if (pointer?.uploadId !== upload.uploadId)
    return isSweep && isRecent(newest.version) ? undefined : new Set()
  const { parts } = await readPartList(scope, pointer)
  return new Set([listPrefix + pointer.listId, ...parts.map(({ id }) => id)])
}

async function findSurely(scope: BucketWriteScope, name: string): Promise<Finding> {
  const finding = await findName(scope, name)
  requireEveryNode(finding)
  return finding
}

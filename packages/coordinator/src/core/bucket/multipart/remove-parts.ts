// Removes the needles of an upload's folder that judge-upload.ts finds to be garbage.
import type { TreeLock } from '@backpack/cluster-model'
import { type BucketWriteScope, folderOfUpload, prefixOf } from '../objects/bucket-scope.js'
import { judgeUpload, type KnownUpload, type Verdict } from './judge-upload.js'
import { walkNames } from '../objects/list-names.js'
import { lockName } from '../../consistency/name-lock.js'
import { deleteBlob } from '../objects/delete-object.js'
import { removeOlderCopies } from '../objects/remove-replaced.js'

/** Returns the last verdict. Throws like judgeUpload(), and what locks, listings and deletes throw. */
export function removeUnusedParts(scope: BucketWriteScope, upload: KnownUpload): Promise<Verdict> {
  return removeParts(scope, upload, (verdict, id) => {
    if (upload.isUrgent === true && verdict.kind !== 'replaced') return false
    if (verdict.kind === 'used') return !verdict.ids.has(id)
    // Reads may be in flight until a grace period after this coordinator has seen the replacement.
    if (verdict.kind === 'replaced') return verdict.version === upload.replaced
    return verdict.kind === 'abandoned'
  })
}

/**
 * Like removeUnusedParts(), for the needles that `isGarbage` selects.
 *
 * A verdict can become wrong: the object is found deleted, an undelete restores it, and its parts would then be removed. Undeletes
 * take the same lock, so the upload is judged again under the lock, and the lock is checked before each delete.
 */
export async function removeParts(
  scope: BucketWriteScope,
  upload: KnownUpload,
  isGarbage: (verdict: Verdict, id: string) => boolean,
): Promise<Verdict> {
  const prefix = folderOfUpload(scope, upload.uploadId)
  let verdict = await judgeUpload(scope, upload)
  let lock: TreeLock | undefined
  try {
    // Lists and markers come last in this order, so after a kill the evidence is still there.
    for await (const { name, shard, blob } of walkNames(scope, { prefix })) {
      const id = name.slice(prefix.length)
      // Most checks find nothing to remove, and need no lock.
      if (lock === undefined && isGarbage(verdict, id)) {
        lock = await lockParts(scope, upload.uploadId)
        verdict = await judgeUpload(scope, upload)
      }
      if (blob === undefined || !isGarbage(verdict, id)) continue
      await lock?.requireHeld()
      const version = await deleteBlob(scope, name, { shard, version: blob.version })
      await removeOlderCopies(scope, name, { shardId: shard.id, version })
    }
    return verdict
  } finally {
    await lock?.release()
  }
}

/** Serializes the removal of parts with the undelete of their photo. Throws like lockName(). */
export function lockParts(scope: BucketWriteScope, uploadId: string): Promise<TreeLock> {
  return lockName(scope, folderOfUpload(scope, uploadId))
}

/** The ids of the uploads that have a folder, oldest first. Throws NODES_AWAY unless it gets what it `needs`. */
export async function* uploadIdsOf(
  scope: BucketWriteScope,
  afterId = '',
  needs: 'every node' | 'every shard' = 'every node',
): AsyncGenerator<string> {
  const prefix = prefixOf(scope, 'part')
  const after = afterId && folderOfUpload(scope, afterId)
  for await (const { name } of walkNames(scope, { prefix, delimiter: '/', after, needs }))
    yield name.slice(prefix.length, -1)
}

// Removes the parts of an upload that no photo has. A mistake here would cost a photo, so nothing goes while any node is silent.
import { msOfVersion } from '@backpack/protocol'
import { type BucketScope, requireEveryNode, storedNameOf } from './bucket-scope.js'
import { type Finding, findName, isLive } from './find-name.js'
import { listNames, walkNames } from './list-names.js'
import { listPrefix, readPartList } from './part-list.js'
import { folderOfUpload, pointerIn } from './photo-of.js'
import { recordNameOf } from './upload-records.js'
import { deleteNeedle, dropOlder } from './write-needle.js'

/**
 * The name of the photo may be left out if the upload is too old to be open. Returns false if it is too early. Throws NODES_AWAY and what
 * listings and deletes throw.
 */
export async function removeUnusedParts(
  scope: BucketScope,
  { uploadId, name: given }: { readonly uploadId: string; readonly name?: string },
): Promise<boolean> {
  const prefix = folderOfUpload(scope.bucketName, uploadId)
  const name = given ?? (await nameInList(scope, uploadId))
  const used = name === undefined ? new Set<string>() : await usedIds(scope, { uploadId, name })
  if (used === undefined) return false
  // The lists come last in this order, so after a kill they still tell whose parts are left.
  for await (const line of walkNames(scope, { prefix })) {
    if (line.blob === undefined || used.has(line.name.slice(prefix.length))) continue
    const version = await deleteNeedle(scope, line.name, { shard: line.shard, version: line.blob.version })
    await dropOlder(scope, line.name, { shardId: line.shard.id, version })
  }
  return true
}

/** Undefined if the upload was never completed. */
async function nameInList(scope: BucketScope, uploadId: string): Promise<string | undefined> {
  const prefix = folderOfUpload(scope.bucketName, uploadId) + listPrefix
  const [list] = await listNames(scope, { prefix, needs: 'every node' }, 1)
  return list && (await readPartList(scope, { uploadId, listId: list.name.slice(prefix.length) })).name
}

/** Undefined as long as somebody may still complete the upload. */
async function usedIds(
  scope: BucketScope,
  upload: { readonly uploadId: string; readonly name: string },
): Promise<Set<string> | undefined> {
  const { newest: record } = await findSurely(scope, recordNameOf(scope, upload))
  const closedAtMs = record === undefined ? 0 : msOfVersion(record.version)
  if (isLive(record) || Date.now() - closedAtMs < scope.parts.limits.partsGraceMs) return undefined
  const { newest } = await findSurely(scope, storedNameOf(scope, upload.name))
  const pointer = newest?.blob && pointerIn(newest.blob)
  if (pointer?.uploadId !== upload.uploadId) return new Set()
  const { parts } = await readPartList(scope, pointer)
  return new Set([listPrefix + pointer.listId, ...parts.map(({ id }) => id)])
}

async function findSurely(scope: BucketScope, name: string): Promise<Finding> {
  const finding = await findName(scope, name)
  requireEveryNode(finding)
  return finding
}

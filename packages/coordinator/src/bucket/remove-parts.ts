// Removes the parts of an upload that no photo has. A mistake here would cost a photo, so nothing goes while any node is silent or incomplete.
import { msOfVersion } from '@backpack/protocol'
import { bucketOf, type BucketScope, requireEveryNode, storedNameOf } from './bucket-scope.js'
import { type Finding, findName, isLive } from './find-name.js'
import { listNames, walkNames } from './list-names.js'
import { listPrefix, readPartList } from './part-list.js'
import { folderOfUpload, pointerIn } from './photo-of.js'
import { recordNameOf } from './upload-records.js'
import { deleteNeedle, dropOlder } from './write-needle.js'

/** In lifetimes of an upload. */
const youngAge = 7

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
  const used =
    name === undefined
      ? noneIfYoung(scope, uploadId)
      : await usedIds(scope, { uploadId, name }, { isSweep: given === undefined })
  const nodes = bucketOf(scope).shards.flatMap((shard) => shard.nodes)
  const incomplete = await Promise.all(nodes.map(({ id }) => scope.parts.alarms.isIncomplete(id)))
  if (used === undefined || incomplete.includes(true)) return false
  // The lists come last in this order, so after a kill they still tell whose parts are left.
  for await (const line of walkNames(scope, { prefix })) {
    if (line.blob === undefined || used.has(line.name.slice(prefix.length))) continue
    const version = await deleteNeedle(scope, line.name, { shard: line.shard, version: line.blob.version })
    await dropOlder(scope, line.name, { shardId: line.shard.id, version })
  }
  return true
}

/**
 * For parts of whose photo there is no trace. If they are old, earlier sweeps must have found one: it may be in a shard that is being
 * restored from a backup.
 */
function noneIfYoung({ parts: { limits } }: BucketScope, uploadId: string): Set<string> | undefined {
  return Date.now() - msOfVersion(uploadId) < youngAge * limits.partUploadMs ? new Set() : undefined
}

/** Undefined if the upload was never completed. */
async function nameInList(scope: BucketScope, uploadId: string): Promise<string | undefined> {
  const prefix = folderOfUpload(scope.bucketName, uploadId) + listPrefix
  const [list] = await listNames(scope, { prefix, needs: 'every node' }, 1)
  return list && (await readPartList(scope, { uploadId, listId: list.name.slice(prefix.length) })).name
}

/** Undefined as long as somebody may still complete the upload, or read the photo. */
async function usedIds(
  scope: BucketScope,
  upload: { readonly uploadId: string; readonly name: string },
  { isSweep }: { readonly isSweep: boolean },
): Promise<Set<string> | undefined> {
  const isRecent = (version: string) => Date.now() - msOfVersion(version) < scope.parts.limits.partsGraceMs
  const { newest: record } = await findSurely(scope, recordNameOf(scope, upload))
  if ((record !== undefined && isRecent(record.version)) || isLive(record)) return undefined
  const { newest } = await findSurely(scope, storedNameOf(scope, upload.name))
  if (newest === undefined) return noneIfYoung(scope, upload.uploadId)
  const pointer = newest.blob && pointerIn(newest.blob)
  // Whoever released the parts has waited already. The sweep comes at any time.
  if (pointer?.uploadId !== upload.uploadId)
    return isSweep && isRecent(newest.version) ? undefined : new Set()
  const { parts } = await readPartList(scope, pointer)
  return new Set([listPrefix + pointer.listId, ...parts.map(({ id }) => id)])
}

async function findSurely(scope: BucketScope, name: string): Promise<Finding> {
  const finding = await findName(scope, name)
  requireEveryNode(finding)
  return finding
}

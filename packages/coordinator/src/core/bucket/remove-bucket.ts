// Removes an empty bucket, step by step: close it to uploads → check that it is empty → remove it, or reopen it.
//
// Without the closing, an upload could be acknowledged between the empty listing and the removal, and be lost with the bucket. Closing
// raises the configuration version. A store that sees the new version in the listing first finishes the writes of the old one, and
// rejects them from then on. So a concurrent upload either appears in the listing, or fails.
//
// If this coordinator is paused for long, another one reopens the bucket (consistency/closed-buckets.ts), and the listing is out of
// date. The removal therefore names its closing, and takes effect only if that one is still in place.
import {
  type Actor,
  closeBucket,
  type NamedBucket,
  readCluster,
  removeClosedBucket,
} from '@backpack/cluster-model'
import { ClusterError, codeOf } from '@backpack/protocol'
import { pollUntil } from '@backpack/system'
import { randomUUID } from 'node:crypto'
import pMap from 'p-map'
import { requireComplete } from '../consistency/completeness.js'
import { bucketOf } from '../consistency/current-bucket.js'
import { type BucketWriteScope, prefixOf } from './objects/bucket-scope.js'
import { reopenOrLog } from '../consistency/closed-buckets.js'
import { listNames, type NameLine } from './objects/list-names.js'
import { abortUpload, listUploads } from './multipart/upload-records.js'
import { deleteBlob } from './objects/delete-object.js'

const statsTimeoutMs = 2_000

/**
 * After 'uploads left' and 'parts left' a later call can succeed: there were too many for one call. 'interrupted': the bucket was
 * reopened meanwhile.
 */
export type BucketRemoval = 'removed' | 'not empty' | 'uploads left' | 'parts left' | 'interrupted'

/** The maximum number of leftover parts of deleted photos that are deleted with their bucket. */
const leftPartsMax = 10_000
const deletesAtOnce = 32
const seenMsMax = 5_000
const pollMs = 2

/** Throws NODES_AWAY unless all nodes of the bucket respond and are complete, BUCKET_UNKNOWN, and the errors of edits. */
export async function removeIfEmpty(scope: BucketWriteScope, actor?: Actor): Promise<BucketRemoval> {
  const { context, bucketName: name } = scope
  // A bucket that is in use is not closed at all.
  const { origin, events } = bucketOf(scope)
  if ((origin ?? events) !== undefined || (await hasPhotos(scope))) return 'not empty'
  await requireComplete(scope, 'bucket removal')
  const closingId = await close(scope)
  if (closingId === undefined) return 'interrupted'
  let isRemoved = false
  try {
    // Unlike the first listing, this one has the version of the closing.
    if (await hasPhotos(scope)) return 'not empty'
    const { uploads, next } = await listUploads(scope, {})
    for (const upload of uploads) {
      await abortUpload(scope, upload).catch((error: unknown) => {
        if (codeOf(error) !== 'UPLOAD_UNKNOWN') throw error
      })
    }
    if (next !== undefined) return 'uploads left'
    const parts = await list(scope, 'part', leftPartsMax + 1)
    if (parts.length > leftPartsMax) return 'parts left'
    // A store may have been wiped since the first check, and so have listed nothing.
    await requireComplete(scope, 'bucket removal')
    isRemoved = (await removeClosedBucket(context.tree, { name, closingId }, { actor })).changed
    if (!isRemoved) return 'interrupted'
    // Nothing cleans up the parts of a removed bucket. Before the removal, it might still have been reopened.
    await deleteParts(scope, parts)
    return 'removed'
  } finally {
    if (!isRemoved) {
      await reopenOrLog(context, { name, closingId })
      await untilSeen(scope, (bucket) => bucket?.closingId !== closingId)
    }
  }
}

/** Returns the id of the closing once the local snapshot has it. Concurrent calls share one. Undefined if it has ended already. */
async function close(scope: BucketWriteScope): Promise<string | undefined> {
  const { context, bucketName: name } = scope
  const { namespace, shards } = bucketOf(scope)
  // A bucket that cannot be removed now must not be closed. The statistics also give the client each store's clock, for the fences.
  const queries = shards.flatMap(({ nodes }) =>
    nodes.map((node) => context.nodes.getJson(node, '/-/stats', AbortSignal.timeout(statsTimeoutMs))),
  )
  await Promise.all(queries).catch((cause: unknown) => {
    throw new ClusterError('NODES_AWAY', 'Some stores of the bucket are unreachable', { cause })
  })
  const own = randomUUID()
  const { changed } = await closeBucket(context.tree, { name, namespace, closingId: own })
  const closingId = changed ? own : (await readCluster(context.tree)).buckets.get(name)?.closingId
  await untilSeen(scope, (bucket) => bucket === undefined || bucket.closingId === closingId)
  return bucketOf(scope).closingId === closingId ? closingId : undefined
}

async function hasPhotos(scope: BucketWriteScope): Promise<boolean> {
  return (await list(scope, 'photo', 1)).length > 0
}

/** An unreachable node may have the only copy of a photo. */
function list(scope: BucketWriteScope, kind: 'photo' | 'part', count: number): Promise<NameLine[]> {
  return listNames(scope, { prefix: prefixOf(scope, kind), needs: 'every node' }, count)
}

async function deleteParts(scope: BucketWriteScope, parts: readonly NameLine[]): Promise<void> {
  const deletePart = ({ name, shard, blob }: NameLine) =>
    blob && deleteBlob(scope, name, { shard, version: blob.version })
  await pMap(parts, deletePart, { concurrency: deletesAtOnce })
}

/** Also resolves on timeout. */
async function untilSeen(
  { context, bucketName }: BucketWriteScope,
  isEdited: (bucket: NamedBucket | undefined) => boolean,
): Promise<void> {
  const isSeen = () => isEdited(context.watch.snapshot.buckets.get(bucketName))
  await pollUntil(isSeen, { everyMs: pollMs, withinMs: seenMsMax })
}

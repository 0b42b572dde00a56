// Removes an empty bucket, so that the next owner of its name gets nothing of it.
import { removeBucket } from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import { prefixOf, type BucketWriteScope } from './bucket-scope.js'
import { listNames } from './list-names.js'
import { closeUpload, listUploads } from './upload-records.js'
import { deleteNeedle } from './write-photo.js'

/** After 'uploads left' and 'parts left' a later call can succeed: there were too many for one call. */
export type BucketRemoval = 'removed' | 'not empty' | 'uploads left' | 'parts left'

/** The maximum number of leftover parts of deleted photos that are deleted with their bucket. */
const leftPartsMax = 10_000
const deletesAtOnce = 32

/** Throws NODES_AWAY unless all nodes of the bucket respond, and the errors of removeBucket(). */
export async function removeIfEmpty(scope: BucketWriteScope): Promise<BucketRemoval> {
  const { context, bucketName } = scope
  // Photos that exist only on an unreachable node would pass to the next owner of the name.
  const list = (kind: 'photo' | 'part', count: number) =>
    listNames(scope, { prefix: prefixOf(scope, kind), needs: 'every node' }, count)
  const hasPhotos = async () => (await list('photo', 1)).length > 0
  if (await hasPhotos()) return 'not empty'
  // Otherwise the next owner of the name could complete them and read their parts.
  const { uploads, next } = await listUploads(scope, {})
  for (const upload of uploads) {
    await closeUpload(scope, upload).catch((error: unknown) => {
      if (codeOf(error) !== 'UPLOAD_UNKNOWN') throw error
    })
  }
  if (next !== undefined) return 'uploads left'
  const left = await list('part', leftPartsMax + 1)
  if (left.length > leftPartsMax) return 'parts left'
  // An upload may have ended meanwhile.
  if (await hasPhotos()) return 'not empty'
  await removeBucket(context.tree, { name: bucketName })
  // Nothing cleans up the parts of a removed bucket. Before the removal, an upload might still have needed them.
  while (left.length > 0) {
    const some = left.splice(0, deletesAtOnce)
    await Promise.all(
      some.map(
        async ({ name, shard, blob }) => blob && deleteNeedle(scope, name, { shard, version: blob.version }),
      ),
    )
  }
  return 'removed'
}

// Finds the original of a requested variant. All nodes of its shard are queried, so that a node that missed a delete cannot make it
// reappear.
import type { Shard } from '@backpack/cluster-model'
import { bucketOfName, ClusterError } from '@backpack/protocol'
import type { Readable } from 'node:stream'
import type { OpenPhoto, Photo } from '../bucket/bucket.js'
import { findIn, liveIn } from '../bucket/find-name.js'
import { readParts } from '../bucket/part-list.js'
import { photoOf, pointerIn } from '../bucket/photo-of.js'
import { readNeedle } from '../bucket/read-needle.js'
import { findLive } from '../bucket/read-photo.js'
import type { CoordinatorContext } from '../context.js'

export interface OriginalAddress {
  /** The name used on the stores. */
  readonly name: string
  /** Not needed for a photo of a bucket. */
  readonly shardId?: string | undefined
}

export interface Original {
  readonly shard: Shard
  /** Carries the name used on the stores. */
  readonly photo: Photo
  /** Undefined if the photo was replaced or deleted meanwhile. */
  open(range?: OpenPhoto['range']): Promise<Readable | undefined>
}

/** Throws BLOB_MISSING (details.deleted) and NODES_AWAY. */
export async function findOriginal(
  context: CoordinatorContext,
  { name, shardId = '' }: OriginalAddress,
): Promise<Original> {
  const bucketName = bucketOfName(name)
  const scope = bucketName === undefined ? undefined : { context, bucketName }
  const named = scope === undefined ? context.watch.snapshot.shards.get(shardId) : undefined
  const finding = named && (await findIn(context, [named], name))
  const live = scope === undefined ? finding && liveIn(finding) : await findLive(scope, name)
  if (live === undefined)
    throw new ClusterError('BLOB_MISSING', 'There is no photo of this name', {
      deleted: finding?.newest !== undefined,
    })
  const { shard, blob, version } = live
  // Outside of buckets, the header that points to multipart parts is untrusted text.
  const pointer = scope && pointerIn(blob)
  const { etag, sizeBytes } = blob
  const photo = { ...photoOf(name, shard.id, blob), ...(pointer === undefined && { etag, sizeBytes }) }
  return {
    shard,
    photo,
    open: async (range) =>
      scope !== undefined && pointer !== undefined
        ? readParts(scope, pointer, range ?? { start: 0, end: photo.sizeBytes - 1 })
        : (await readNeedle(context, { shard, name, range, etag, versionMin: version }))?.body,
  }
}

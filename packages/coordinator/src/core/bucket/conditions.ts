// Conditional writes. No single store can evaluate their conditions, so a lock in the tree serializes them.
import { takeLock, type TreeLock, treePaths } from '@backpack/cluster-model'
import { ClusterError } from '@backpack/protocol'
import { hash, randomUUID } from 'node:crypto'
import { type BucketScope, requireEveryShard } from './bucket-scope.js'
import type { WriteConditions } from './bucket.js'
import { type Finding, liveIn } from './find-name.js'
import { listedPhotoOf } from './photo-of.js'

export function hasConditions({ ifMatch, ifNoneMatch }: WriteConditions): boolean {
  return ifMatch !== undefined || ifNoneMatch !== undefined
}

/** Throws COORDINATOR_BUSY and TREE_AWAY. */
export async function lockName({ context: { tree, limits } }: BucketScope, name: string): Promise<TreeLock> {
  const path = `${treePaths.nameLocks}/${hash('sha256', name)}`
  const lock = await takeLock(tree, { path, data: Buffer.from(randomUUID()), waitMs: limits.nameLockMs })
  if (lock !== undefined) return lock
  throw new ClusterError('COORDINATOR_BUSY', 'Others are writing under this name: try again')
}

/** Throws PRECONDITION_FAILED (details.exists) and NODES_AWAY. */
export function checkConditions(finding: Finding, { ifMatch, ifNoneMatch }: WriteConditions): void {
  const live = liveIn(finding)
  // The node that has responded for this shard may have missed a change.
  if (live !== undefined && hasConditions({ ifMatch, ifNoneMatch }) && finding.away.includes(live.shard))
    requireEveryShard(finding)
  const etag = live && listedPhotoOf('', live.shard.id, live.blob).etag
  const exists = etag !== undefined
  if (ifMatch !== undefined && !isAmong(etag, ifMatch))
    throw new ClusterError('PRECONDITION_FAILED', 'The photo is not the one that was expected', { exists })
  if (ifNoneMatch !== undefined && isAmong(etag, ifNoneMatch))
    throw new ClusterError('PRECONDITION_FAILED', 'There is such a photo of this name already', { exists })
}

/** Clients of S3 send ETags with and without their quotes. */
export function withQuotes(etag: string): string {
  return etag.startsWith('"') ? etag : `"${etag}"`
}

function isAmong(etag: string | undefined, tags: string): boolean {
  if (etag === undefined) return false
  return tags.trim() === '*' || tags.split(',').some((tag) => withQuotes(tag.trim()) === etag)
}

// An object that was deleted or overwritten before it was fetched has no version in the stores. Its history begins with that write, like
// the history of a new name, and only the origin can tell the two apart.
import { effectiveRetention } from '@backpack/protocol'
import type { BucketWriteScope } from '../../bucket/objects/bucket-scope.js'
import type { VersionTimes } from '../../clock/version-times.js'
import { bucketOf } from '../../consistency/current-bucket.js'
import { fetchedVersionOf, isDuringMove } from '../../origin-reader.js'
import type { ObjectHistory } from './history.js'

/** How many names an origin is asked for at once. */
export const originLookupsAtOnce = 8

/** Whether the first write of the name, which is after the start of its history, may have replaced an object of the origin. */
export function mayReplaceUnfetched(
  scope: BucketWriteScope,
  { versions, earlier, erasedBefore }: ObjectHistory,
  times: VersionTimes,
): boolean {
  const bucket = bucketOf(scope)
  const { version, writtenAtMs } = versions.at(-1) ?? versions[0]
  if (earlier !== undefined) return false
  if (erasedBefore !== undefined && erasedBefore > (bucket.origin ? fetchedVersionOf(bucket.origin) : ''))
    return false
  if (bucket.origin !== undefined && version <= fetchedVersionOf(bucket.origin)) return false
  return isDuringMove(bucket, times.clockMsOf(writtenAtMs))
}

/** Erasure does not reach the origin, so its object counts as erased as soon as a store could have erased it. */
export function isUnfetchedErased(scope: BucketWriteScope, { versions }: ObjectHistory): boolean {
  const { watch, nodeStats } = scope.context
  const { writtenAtMs } = versions.at(-1) ?? versions[0]
  const { retention } = watch.snapshot
  const ofStores = bucketOf(scope)
    .shards.flatMap(({ nodes }) => nodes.flatMap(({ id }) => nodeStats.of(id)?.retention ?? []))
    // The figures from before a change would keep a trash that has just ended.
    .map((each) => (each.revision < (retention?.revision ?? 0) ? { eraseAfterMs: each.eraseAfterMs } : each))
  const { eraseAfterMs, keepDeletedMs } = effectiveRetention(retention, ...ofStores)
  const isRetained = keepDeletedMs !== undefined && Date.now() < writtenAtMs + keepDeletedMs
  return eraseAfterMs !== undefined && !isRetained
}

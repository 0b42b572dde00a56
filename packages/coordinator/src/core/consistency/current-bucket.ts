// The bucket of a call, as the newest known configuration describes it.
import { type NamedBucket, programFor, type Shard } from '@backpack/cluster-model'
import { ClusterError } from '@backpack/protocol'
import type { ConsistencyScope } from './consistency-context.js'

const triesMax = 4

/** The bucket as it is now: it may grow during a call. Throws BUCKET_UNKNOWN, MODEL_MISSING and MODEL_OUTDATED. */
export function bucketOf(scope: ConsistencyScope): NamedBucket {
  const { context, bucketName } = scope
  const bucket = scope.removed ?? context.watch.snapshot.buckets.get(bucketName)
  if (bucket === undefined) {
    const message = `There is no bucket ${JSON.stringify(bucketName)}; \`${programFor(context.watch.snapshot)} bucket add\` creates one`
    throw new ClusterError('BUCKET_UNKNOWN', message)
  }
  context.model.requireUnchanged(bucket)
  scope.namespace ??= bucket.namespace
  if (scope.namespace !== bucket.namespace)
    throw new ClusterError('BUCKET_UNKNOWN', `Bucket ${bucketName} was deleted during the request`)
  if (bucket.shards.length < bucket.writableAtMs.size)
    throw new ClusterError(
      'MODEL_MISSING',
      `A shard of bucket ${bucketName} is not in the cluster configuration`,
    )
  return bucket
}

/** Whether the bucket still has just these shards. Throws like bucketOf(). */
export function hasShards(scope: ConsistencyScope, shards: readonly Shard[]): boolean {
  const present = bucketOf(scope).shards
  if (present === shards) return true
  return present.length === shards.length && present.every(({ id }, at) => id === shards[at]?.id)
}

/**
 * Calls `query` with the shards of the bucket, and again if they have changed meanwhile. Throws MODEL_OUTDATED.
 *
 * A request that a store rejects as outdated is repeated to that store alone. If the new configuration has added a shard, all requests
 * then succeed, although nobody has queried that shard. The comparison afterwards catches this.
 */
export async function withShards<Result>(
  scope: ConsistencyScope,
  query: (shards: readonly Shard[]) => Promise<Result>,
): Promise<Result> {
  for (let tries = 0; tries < triesMax; tries++) {
    if (scope.context.model.isBehind) await scope.context.model.catchUp()
    const { shards } = bucketOf(scope)
    const result = await query(shards)
    if (hasShards(scope, shards)) return result
  }
  throw new ClusterError('COORDINATOR_BUSY', 'The shards of the bucket keep changing: try again')
}

// Deletes one object that lifecycle rules have expired. Like every background deletion, it needs positive evidence.
import { type LifecycleRule, readModelVersion } from '@backpack/cluster-model'
import { ClusterError, codeOf } from '@backpack/protocol'
import { isDeepStrictEqual } from 'node:util'
import { requireComplete } from '../../consistency/completeness.js'
import { bucketOf } from '../../consistency/current-bucket.js'
import { type BucketWriteScope, storedNameOf } from '../objects/bucket-scope.js'
import { requireEveryNode } from '../../consistency/query-shards.js'
import { findName, liveIn } from '../../consistency/find-name.js'
import { photoOf } from '../objects/photo-of.js'
import { deleteObject } from '../objects/delete-object.js'
import { expirationOf } from './expiration.js'
import { hasEvents, reportRemoval } from '../objects/report-change.js'

/**
 * Returns whether it has deleted the object. Throws MODEL_OUTDATED unless `rules` are those in the tree, NODES_AWAY while a node is
 * unreachable, and like requireComplete() and a conditional delete.
 */
export async function expireObject(
  scope: BucketWriteScope,
  name: string,
  rules: readonly LifecycleRule[],
): Promise<boolean> {
  const lookup = await findName(scope, storedNameOf(scope, name))
  requireEveryNode(lookup)
  const live = liveIn(lookup)
  const photo = live && photoOf(name, live.shard.id, live.blob)
  const expiration = photo && expirationOf(rules, photo)
  if (photo === undefined || expiration === undefined || expiration.atMs > passedMs(scope)) return false
  // Waiting for the lock and recording the intent can take long. Meanwhile a node may be restored, a rule removed, or a clock corrected.
  const requireExpired = async () => {
    await requireComplete(scope, 'expiry')
    await requireCurrentRules(scope, rules)
    if (expiration.atMs > passedMs(scope))
      throw new ClusterError('DEADLINE_EXCEEDED', 'The clock went back, so the object has not expired yet')
  }
  // Nobody would repeat this delete after a kill, so its event is queued first. Any later write of the name outranks that event.
  const isReported = hasEvents(scope)
  const beforeSend = async () => {
    await requireExpired()
    if (!isReported) return
    await reportRemoval(scope, { name, version: photo.version, atMs: Date.now() })
    await requireExpired()
  }
  try {
    // This ETag contains the version, which new tags change too.
    return await deleteObject(scope, name, { ifMatch: photo.etag, isReported }, beforeSend)
  } catch (error) {
    if (codeOf(error) === 'PRECONDITION_FAILED') return false
    throw error
  }
}

/** A time that has passed by both this machine's clock and the cluster's. */
export function passedMs({ context }: Pick<BucketWriteScope, 'context'>): number {
  return Math.min(Date.now(), context.clock.nowMs())
}

/** The delete has just written its intent, so this read of the tree is up to date. */
async function requireCurrentRules(scope: BucketWriteScope, rules: readonly LifecycleRule[]): Promise<void> {
  const { tree, model } = scope.context
  const isCurrent = (await readModelVersion(tree)) === model.current && !model.isBehind
  if (!isCurrent || !isDeepStrictEqual(bucketOf(scope).lifecycle, rules))
    throw new ClusterError('MODEL_OUTDATED', 'The bucket has changed since its objects were examined')
}

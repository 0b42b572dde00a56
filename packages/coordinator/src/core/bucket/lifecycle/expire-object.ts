// Deletes one object that lifecycle rules have expired. Like every background deletion, it needs positive evidence.
import { type LifecycleRule, readModelVersion, writeNode } from '@backpack/cluster-model'
import { ClusterError, codeOf } from '@backpack/protocol'
import { isDeepStrictEqual } from 'node:util'
import { requireComplete } from '../../consistency/completeness.js'
import { bucketOf } from '../../consistency/current-bucket.js'
import { type BucketWriteScope, storedNameOf } from '../objects/bucket-scope.js'
import { requireEveryNode } from '../../consistency/query-shards.js'
import { existingIn, findName, isLost } from '../../consistency/find-name.js'
import { photoOf } from '../objects/photo-of.js'
import { deleteObject } from '../objects/delete-object.js'
import { expirationOf } from './expiration.js'
import { hasEvents, requireEventQueue } from '../objects/report-change.js'
import { newPendingPath, pendingEventsCodec, removePending } from '../../events/pending-events.js'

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
  const live = existingIn(lookup)
  // Its size and its tags are unknown, so no rule is known to apply.
  if (isLost(live)) return false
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
  const { tree } = scope.context
  let pendingPath: string | undefined
  // Nobody would repeat this delete after a kill, so a record stays in the tree until its event is queued.
  const beforeSend = async () => {
    if (hasEvents(scope)) {
      await requireEventQueue(scope)
      const record = {
        bucket: scope.bucketName,
        sinceMs: Date.now(),
        expired: { name, version: photo.version },
      }
      await writeNode(
        tree,
        (pendingPath ??= newPendingPath()),
        pendingEventsCodec.encode({ format: 1, ...record }),
      )
    }
    await requireExpired()
  }
  try {
    // This ETag contains the version, which new tags change too.
    const isDeleted = await deleteObject(scope, name, { ifMatch: photo.etag }, beforeSend)
    if (pendingPath !== undefined) await removePending(tree, pendingPath)
    return isDeleted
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

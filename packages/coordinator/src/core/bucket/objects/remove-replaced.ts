// The last steps of a write or delete in a bucket: they remove what it has replaced.
import type { Shard } from '@backpack/cluster-model'
import { pathOfName, versionBefore } from '@backpack/protocol'
import { isConditional } from '../../clock/version-clock.js'
import { bucketOf } from '../../consistency/current-bucket.js'
import { findIn, findName, type NameLookup, type Needle } from '../../consistency/find-name.js'
import { fenceOtherShards, type OtherShards } from '../../consistency/other-shards.js'
import { writeConflict } from '../../consistency/write-conflict.js'
import { deleteAt, queueDeletes } from '../../delete/handle-delete.js'
import { nodesToQuery } from '../../nodes/node-health.js'
import type { BucketWriteScope } from './bucket-scope.js'
import { pointerIn } from './photo-of.js'

/**
 * Call it after a write or delete, so that only one shard has the name. Every other shard that has a copy, or may have one, gets a
 * tombstone or a task for one. Its version is just below the newest, so it removes the older copy but cannot hide the newer one.
 *
 * Each writer looks at the other shards only after it has stored its own copy. So of two concurrent writers, at least one sees the
 * other. If C1 stores v4 in shard 1 while C2 stores v6 in shard 2, either of them may be the one that deletes v4.
 *
 * `elsewhere` is that lookup, if the caller has made it already. Throws QUEUE_AWAY, NODES_AWAY and COORDINATOR_BUSY.
 */
export async function removeOlderCopies(
  scope: BucketWriteScope,
  name: string,
  written: { readonly shardId: string; readonly version: string },
  elsewhere?: OtherShards,
): Promise<void> {
  const { context } = scope
  context.places.note(name, written.shardId, written.version)
  const { shards } = bucketOf(scope)
  const own = shards.find(({ id }) => id === written.shardId)
  if (shards.length === 1 || own === undefined) return
  const { newest, holders, unreachable } = elsewhere ?? (await fenceOtherShards(scope, name, own.id))
  if (newest === undefined && holders.length + unreachable.length === 0) return
  const isBeaten = newest !== undefined && newest.version > written.version
  if (isBeaten) await requireEstablished(scope, name, newest)
  const winner = isBeaten ? newest : { shard: own, version: written.version }
  context.places.note(name, winner.shard.id, winner.version)
  const losers = new Set([own, ...holders, ...unreachable])
  losers.delete(winner.shard)
  const path = pathOfName(name)
  const version = versionBefore(winner.version)
  let hasMetNewer = false
  const drop = async (shard: Shard) => {
    const isReachable = (shard === own || holders.includes(shard)) && shard.nodes.some(context.isUp)
    const queried = isReachable ? nodesToQuery(context, shard.nodes) : []
    const results = await Promise.all(queried.map((node) => deleteAt(context, node, path, version)))
    if (results.some((result) => result?.outcome === 'older')) hasMetNewer = true
    const left = shard.nodes.filter((node) => results[queried.indexOf(node)] === undefined)
    if (left.length === shard.nodes.length)
      await context.incompleteShards.recordMissed(shard.id, winner.version)
    if (left.length > 0)
      await queueDeletes(context, {
        shardId: shard.id,
        path,
        version,
        from: winner.shard.nodes,
        unreachable: left,
      })
  }
  await Promise.all([...losers].map(drop))
  if (!hasMetNewer || isBeaten) return
  // A conditional write has reached the shard of the old object before the tombstone. It may not have seen this write.
  const { newest: rival } = await findName(scope, name, 'write')
  if (
    rival !== undefined &&
    rival.shard.id !== own.id &&
    rival.version > written.version &&
    isConditional(rival.version)
  )
    throw writeConflict({ mayBeStored: true })
}

/** A write may remove its own copy only for a version that cannot disappear again. That may be one of a failed write, on a single node. */
async function requireEstablished(
  { context }: BucketWriteScope,
  name: string,
  { shard, version }: Needle,
): Promise<void> {
  // The lookup of a condition reveals what it finds.
  const { newest } = await findIn(context, [shard], name, 'condition')
  if ((newest?.version ?? '') < version) throw writeConflict({ mayBeStored: true })
}

/** If the lookup found a multipart object, its parts are removed some time later. Takes the name in the bucket. */
export function releaseReplacedParts(
  { context, bucketName }: BucketWriteScope,
  name: string,
  { newest }: NameLookup,
): void {
  const pointer = newest?.blob && pointerIn(newest.blob)
  if (newest === undefined || pointer === undefined) return
  context.releaseParts({ bucket: bucketName, name, uploadId: pointer.uploadId, replaced: newest.version })
}

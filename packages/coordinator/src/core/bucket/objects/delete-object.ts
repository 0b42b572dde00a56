import { formatVersion, pathOfName } from '@backpack/protocol'
import { ConditionalWrite } from '../../consistency/conditional-write.js'
import { bucketOf } from '../../consistency/current-bucket.js'
import { findName, liveIn, type NameLookup, type Needle } from '../../consistency/find-name.js'
import { lockName } from '../../consistency/name-lock.js'
import { UnconditionalWrite } from '../../consistency/unconditional-write.js'
import { type Requester, WriteDeadline } from '../../consistency/write-deadline.js'
import type { WritePlan } from '../../consistency/write-conflict.js'
import { writeTombstones } from '../../delete/handle-delete.js'
import { type BucketWriteScope, storedNameOf } from './bucket-scope.js'
import type { InternalOptions, WriteConditions } from './bucket.js'
import { removeOlderCopies, releaseReplacedParts } from './remove-replaced.js'
import { checkConditions, hasConditions } from './write-conditions.js'

/** See Bucket.delete(). */
export async function deleteObject(
  scope: BucketWriteScope,
  photoName: string,
  conditions: WriteConditions & InternalOptions,
  requester: Requester | undefined = scope.requester,
): Promise<boolean> {
  const name = storedNameOf(scope, photoName)
  const deadline = new WriteDeadline(scope.context.limits, requester).start()
  let lookup: NameLookup
  const check = (latest: NameLookup) => {
    checkConditions(latest, conditions)
    lookup = latest
  }
  const guard = hasConditions(conditions) ? new ConditionalWrite(scope, { name, check }) : undefined
  try {
    lookup = await (guard?.begin(await lockName(scope, name)) ?? findName(scope, name, 'write'))
    check(lookup)
    const { newest, responses, isComplete } = lookup
    // A delete that failed half-way may have left the photo on some nodes.
    const isLeft = !isComplete || responses.some(({ result }) => result.outcome === 'found')
    const place = newest ?? unreachablePlace(scope, lookup)
    if (place === undefined || !isLeft) return false
    const review = guard === undefined ? new UnconditionalWrite(scope, name, lookup) : undefined
    const send = (plan?: WritePlan) =>
      writeTombstones(
        scope.context,
        place.shard,
        { path: pathOfName(name), newerThan: place.version, plan, review },
        deadline,
      )
    const version = await (guard?.attempt(place.shard, send) ?? send())
    releaseReplacedParts(scope, photoName, lookup)
    try {
      await guard?.confirm()
    } finally {
      await removeOlderCopies(scope, name, { shardId: place.shard.id, version }, review?.elsewhere)
    }
    return liveIn(lookup) !== undefined
  } finally {
    await guard?.release()
  }
}

/** A node that has not responded may have the only copy. A tombstone in its shard outranks that. */
function unreachablePlace(
  scope: BucketWriteScope,
  { responses }: NameLookup,
): Pick<Needle, 'shard' | 'version'> | undefined {
  const responded = new Set(responses.map(({ node }) => node.id))
  const shard = bucketOf(scope).shards.find(({ nodes }) => nodes.some(({ id }) => !responded.has(id)))
  return shard && { shard, version: formatVersion(0n) }
}

/** Returns the version of the tombstone. Throws like handleDelete(). */
export function deleteBlob(
  { context }: BucketWriteScope,
  name: string,
  { shard, version }: Pick<Needle, 'shard' | 'version'>,
): Promise<string> {
  return writeTombstones(context, shard, { path: pathOfName(name), newerThan: version })
}

// The delete of an object: look its name up → write a tombstone above the newest version → remove what other shards still have.
//
// Finding no object does not always mean that there is nothing to delete:
//
//   C1   writes x to node A, cannot reach B, queues that copy, and acknowledges
//   A    becomes unreachable
//   C2   is asked to delete x, and finds nothing on B
//
// If C2 wrote nothing, x would reappear with A. So a delete skips the tombstone only if every node has responded and none has the object.
import { noVersion, pathOfName } from '@backpack/protocol'
import { ConditionalWrite } from '../../consistency/conditional-write.js'
import { bucketOf } from '../../consistency/current-bucket.js'
import { findName, existingIn, type NameLookup, type Needle } from '../../consistency/find-name.js'
import { requireEveryShard } from '../../consistency/query-shards.js'
import { UnconditionalWrite } from '../../consistency/unconditional-write.js'
import { type BeforeSend, WriteDeadline } from '../../consistency/write-deadline.js'
import { writeTombstones } from '../../delete/handle-delete.js'
import { type BucketWriteScope, countDeletion, storedNameOf } from './bucket-scope.js'
import type { InternalOptions, WriteConditions } from './bucket.js'
import { releaseReplacedParts, removeOlderCopies } from './remove-replaced.js'
import { checkConditions, hasConditions } from './write-conditions.js'
import { fetchedVersionOf } from '../../origin-reader.js'
import { reportRemoval } from './report-change.js'

interface ObjectDelete {
  /** The name in the bucket. */
  readonly objectName: string
  /** The name in the stores. */
  readonly name: string
  readonly deadline: WriteDeadline
  readonly beforeSend: BeforeSend | undefined
}

interface Deletion {
  readonly existed: boolean
  /** The version of the tombstone, which an earlier delete may have written. Undefined if the name is unknown. */
  readonly version: string | undefined
}

/** A shard, and the version that a tombstone in it must exceed. */
type TombstonePlace = Pick<Needle, 'shard' | 'version'>

/** See Bucket.delete(). */
export async function deleteObject(
  scope: BucketWriteScope,
  objectName: string,
  conditions: WriteConditions & InternalOptions,
  beforeSend?: BeforeSend,
): Promise<boolean> {
  const name = storedNameOf(scope, objectName)
  const deadline = new WriteDeadline(scope.context.limits, scope.requester).start()
  const request = { objectName, name, deadline, beforeSend }
  const { existed, version } = await (hasConditions(conditions)
    ? deleteConditionally(scope, request, conditions)
    : deleteUnconditionally(scope, request))
  if (existed) countDeletion(scope)
  if (version !== undefined) await reportRemoval(scope, { name: objectName, version })
  return existed
}

async function deleteUnconditionally(
  scope: BucketWriteScope,
  { objectName, name, deadline, beforeSend }: ObjectDelete,
): Promise<Deletion> {
  const before = await findName(scope, name, 'write')
  // This throws, before anything is written, if a whole shard is unreachable and may have the object.
  const existed = existingIn(before) !== undefined
  const place = tombstonePlaceOf(scope, before)
  if (place === undefined) return { existed, version: before.newest?.version }
  const review = new UnconditionalWrite(scope, name, before)
  const tombstone = { path: pathOfName(name), newerThan: place.version, review, beforeSend }
  const version = await writeTombstones(scope.context, place.shard, tombstone, deadline)
  releaseReplacedParts(scope, objectName, before)
  await removeOlderCopies(scope, name, { shardId: place.shard.id, version }, review.elsewhere)
  return { existed, version }
}

async function deleteConditionally(
  scope: BucketWriteScope,
  { objectName, name, deadline, beforeSend }: ObjectDelete,
  conditions: WriteConditions & InternalOptions,
): Promise<Deletion> {
  const guard = new ConditionalWrite(scope, {
    name,
    condition: (lookup) => checkConditions(lookup, conditions),
  })
  await guard.lock()
  try {
    const place = tombstonePlaceOf(scope, await guard.check())
    if (place === undefined) return { existed: false, version: guard.lookup.newest?.version }
    const version = await guard.attempt(place.shard, (plan) => {
      const tombstone = { path: pathOfName(name), newerThan: place.version, plan, beforeSend }
      return writeTombstones(scope.context, place.shard, tombstone, deadline)
    })
    releaseReplacedParts(scope, objectName, guard.lookup)
    try {
      await guard.confirm()
    } finally {
      await removeOlderCopies(scope, name, { shardId: place.shard.id, version })
    }
    return { existed: existingIn(guard.lookup) !== undefined, version }
  } finally {
    await guard.release()
  }
}

/** Undefined if no node can have the object, and no origin either. */
function tombstonePlaceOf(
  scope: BucketWriteScope,
  { newest, responses, isComplete }: NameLookup,
): TombstonePlace | undefined {
  const { origin, shards } = bucketOf(scope)
  if (origin !== undefined && newest === undefined) {
    const shard = shards.find(({ id }) => responses.some((response) => response.shard.id === id))
    if (isComplete && shard !== undefined) return { shard, version: fetchedVersionOf(origin) }
  }
  // Only a delete that is later than the origin's file supersedes it, so an earlier tombstone is not enough.
  if (origin !== undefined && newest !== undefined) return newest
  // Even if the newest version is a tombstone, a delete that failed half-way may have left the object on some nodes.
  if (isComplete && !responses.some(({ result }) => result.outcome === 'found')) return undefined
  if (newest !== undefined) return newest
  // A node that has not responded may have the only copy. A tombstone in its shard outranks that.
  const responded = new Set(responses.map(({ node }) => node.id))
  const shard = shards.find(({ nodes }) => nodes.some(({ id }) => !responded.has(id)))
  return shard && { shard, version: origin === undefined ? noVersion : fetchedVersionOf(origin) }
}

/**
 * Writes a tombstone with this very version, which removes every earlier write and loses to every later one. Takes the stored name.
 * Returns the lookup before it, or undefined if the name has a later write. Throws like a conditional delete.
 */
export async function deleteAsOf(
  scope: BucketWriteScope,
  name: string,
  version: string,
): Promise<NameLookup | undefined> {
  const lookup = await findName(scope, name, 'write')
  requireEveryShard(lookup)
  const shard = lookup.newest?.shard ?? bucketOf(scope).shards[0]
  if (shard === undefined || (lookup.newest?.version ?? '') > version) return undefined
  const plan = { version, expected: version, noteUnsent: () => undefined }
  await writeTombstones(scope.context, shard, { path: pathOfName(name), newerThan: version, plan })
  await removeOlderCopies(scope, name, { shardId: shard.id, version })
  return lookup
}

/** Deletes a blob that the caller has found, such as a part, in that shard only. Returns the version of the tombstone. Throws like handleDelete(). */
export function deleteBlob(
  { context }: BucketWriteScope,
  name: string,
  { shard, version }: TombstonePlace,
): Promise<string> {
  return writeTombstones(context, shard, { path: pathOfName(name), newerThan: version })
}

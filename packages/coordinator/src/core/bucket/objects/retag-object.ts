// Changes the tags or the ACL of an object, which are stored in its headers. The object is written again, conditionally, with a version just above
// its own. So its date and age stay, and every upload or delete outranks it, even on nodes that have not seen that one yet.
// See docs/design/formats/buckets.md.
import type { Task } from '@backpack/cluster-model'
import {
  attributeHeaders,
  ClusterError,
  codeOf,
  formatVersion,
  meaningOf,
  msOfVersion,
  pathOfName,
  sortedTags,
  taggedHeader,
} from '@backpack/protocol'
import { checksumOfEtag } from '@backpack/store-client'
import { isDeepStrictEqual } from 'node:util'
import { ConditionalWrite } from '../../consistency/conditional-write.js'
import { bucketOf } from '../../consistency/current-bucket.js'
import { findName, liveIn, type LiveNeedle, type NameLookup } from '../../consistency/find-name.js'
import { versionIn } from '../../consistency/name-query.js'
import { writeConflict } from '../../consistency/write-conflict.js'
import {
  aclToStore,
  attributesOfCopy,
  isPublicObject,
  type ObjectAttributes,
} from '../../object-attributes.js'
import { readNeedle } from '../../read/read-replicas.js'
import { resumableBody } from '../../read/resumable-body.js'
import { type BucketWriteScope, storedNameOf } from './bucket-scope.js'
import { isReservedHeader, photoOf, pointerIn } from './photo-of.js'
import { removeOlderCopies } from './remove-replaced.js'
import { uploadToBucket } from './upload-to-bucket.js'

/** A field that is present replaces the stored one, and undefined removes the tags. `acl` is as for aclToStore(). */
export type TagChanges = Pick<ObjectAttributes, 'tags' | 'acl'>

export interface RetagOptions {
  readonly client?: string | undefined
  /** Only content with this CRC-32 is changed. Other content throws PRECONDITION_FAILED. */
  readonly ifChecksum?: string | undefined
}

interface Retagging extends RetagOptions {
  readonly name: string
  readonly changes: TagChanges
}

/** How often the tags are applied while uploads keep replacing the object. */
const triesMax = 5

/** See CoreBucket.retag(). */
export async function retagObject(scope: BucketWriteScope, retagging: Retagging): Promise<boolean> {
  const name = storedNameOf(scope, retagging.name)
  for (let tries = 1; ; tries++) {
    if (liveIn(await findName(scope, name, 'condition')) === undefined) return false
    let seen: LiveNeedle | undefined
    const condition = (lookup: NameLookup) => {
      const latest = liveIn(lookup)
      if (latest === undefined || (seen ?? latest).version !== latest.version) throw changed()
      seen = latest
    }
    const guard = new ConditionalWrite(scope, { name, condition, chooseVersion: successorOf })
    await guard.lock()
    try {
      const lookup = await guard.check()
      const live = seen as LiveNeedle
      // Only the intents show that no other tags are on an unreachable node, or still in flight.
      const isApplied = hasChanges(scope, live, retagging) && guard.contestedShardId === undefined
      if (isApplied && isOnAllNodes(lookup, live)) return true
      await rewrite(scope, retagging, { live, guard }).catch(async (error: unknown) => {
        // A full copy may have missed the same change before. Repeating that change must not fail.
        const mayBeDone = isApplied && meaningOf(error).status === 507
        if (!mayBeDone || !(await leaveToQueue(scope, { name, lookup, live }))) throw error
      })
      return true
    } catch (error) {
      // Stores refuse an expiry that has passed.
      const hasExpired = (seen?.blob.expiresAtMs ?? Number.POSITIVE_INFINITY) <= Date.now()
      if (tries === triesMax || (codeOf(error) !== 'COORDINATOR_BUSY' && !hasExpired)) throw error
    } finally {
      await guard.release()
    }
  }
}

async function rewrite(
  scope: BucketWriteScope,
  { name: objectName, changes, client, ifChecksum }: Retagging,
  { live, guard }: { readonly live: LiveNeedle; readonly guard: ConditionalWrite },
): Promise<void> {
  const { context } = scope
  const { shard, version, blob } = live
  const name = storedNameOf(scope, objectName)
  const { [attributeHeaders.tags]: _tags, ...kept }: Record<string, string> = blob.headers ?? {}
  if (isReservedHeader(attributeHeaders.acl, kept[attributeHeaders.acl])) delete kept[attributeHeaders.acl]
  const taggedAtMs = msOfVersion(await context.versions.next())
  const headers = { ...kept, ...taggedHeader(msOfVersion(version), taggedAtMs) }
  const receive = async () => {
    const read = await readNeedle(context, { shard, name, versionMin: version })
    try {
      if (read?.blob.etag !== blob.etag) throw changed()
      const sums = { sizeBytes: blob.sizeBytes, checksum: checksumOfEtag(blob.etag) }
      return await context.receiver.receiveStored(resumableBody(context, { shard, name }, read), sums)
    } finally {
      read?.body.destroy()
    }
  }
  const photo = photoOf(objectName, shard.id, blob)
  if (ifChecksum !== undefined && ifChecksum !== photo.checksum)
    throw new ClusterError('PRECONDITION_FAILED', 'Its content has changed, so it was left as it is')
  // The new version has the same date, so that is not pinned.
  const attributes = attributesOfCopy(photo, { modifiedAtMs: undefined, ...changesToStore(scope, changes) })
  const bucket = bucketOf(scope)
  const isWithdrawal =
    isPublicObject(bucket, photo) && !isPublicObject(bucket, { name: objectName, attributes })
  const receipt = await uploadToBucket(
    scope,
    {
      name,
      body: receive,
      contentType: blob.contentType,
      metadata: { headers, expiresAtMs: blob.expiresAtMs },
      attributes,
      sizeBytes: blob.sizeBytes,
      // Nothing grows, but the old version goes into the trash.
      replacedBytes: blob.sizeBytes || undefined,
      isWithdrawal,
      client,
    },
    { kind: 'retag', preferredShardId: shard.id, guard, isWithdrawal },
  ).catch((error: unknown) => {
    throw isWithdrawal ? stillPublic(error) : error
  })
  try {
    await guard.confirm()
  } finally {
    // Its own shard is full, read-only or failing.
    if (receipt.shardId !== shard.id) await removeOlderCopies(scope, name, receipt)
  }
  context.places.note(name, receipt.shardId, receipt.version)
  // No part is released: the check finds them in use, and records the new version in a marker.
  const uploadId = pointerIn(blob)?.uploadId
  if (uploadId !== undefined) context.releaseParts({ bucket: scope.bucketName, name: objectName, uploadId })
}

/**
 * The step keeps the lowest bit, which marks conditional writes. Earlier taggings may still be in flight, and no two get the same
 * version. Intents of later milliseconds are uploads and deletes, which must stay ahead.
 */
function successorOf(seen: string, intended: readonly string[]): string {
  let next = BigInt(`0x${seen}`) + 2n
  const isTaken = (version: string) =>
    intended.some(
      (other) => other === version || (other > version && msOfVersion(other) === msOfVersion(seen)),
    )
  while (isTaken(formatVersion(next))) next += 2n
  return formatVersion(next)
}

/** New tags alone leave the ACL as it is stored, even if there is none. */
function changesToStore(scope: BucketWriteScope, changes: TagChanges): TagChanges {
  return 'acl' in changes ? { ...changes, acl: aclToStore(bucketOf(scope), changes.acl) } : changes
}

function hasChanges(scope: BucketWriteScope, live: LiveNeedle, { name, changes }: Retagging): boolean {
  const { attributes: present = {} } = photoOf('', live.shard.id, live.blob)
  const wanted = { ...present, ...changesToStore(scope, changes) }
  const isPublic = (attributes: ObjectAttributes) => isPublicObject(bucketOf(scope), { name, attributes })
  return (
    isPublic(present) === isPublic(wanted) &&
    isDeepStrictEqual(sortedTags(present.tags), sortedTags(wanted.tags))
  )
}

/** Whether every node of its shard that has responded has the needle. */
function isOnAllNodes({ responses }: NameLookup, live: LiveNeedle): boolean {
  return responses.every(({ shard, result }) => shard !== live.shard || versionIn(result) === live.version)
}

/** Gives the nodes that lack the needle a task, and records them as outdated, as a write does. Returns false without a queue. */
function leaveToQueue(
  { context }: BucketWriteScope,
  { name, lookup, live }: { readonly name: string; readonly lookup: NameLookup; readonly live: LiveNeedle },
): Promise<boolean> {
  const { shard, version } = live
  const from = lookup.responses.flatMap((each) =>
    each.shard === shard && versionIn(each.result) === version ? each.node.id : [],
  )
  const tasks = shard.nodes
    .filter(({ id }) => !from.includes(id))
    .map(({ id }): Task => ({ op: 'copy', shard: shard.id, path: pathOfName(name), version, from, to: id }))
  return context.queue.pushMissed(tasks)
}

/** Says what a lack of space means for a withdrawal. Other errors stay as they are, because the write may have taken effect. */
function stillPublic(cause: unknown): unknown {
  const isFull = meaningOf(cause).status === 507
  if (!isFull && codeOf(cause) !== 'NOTHING_FITS') return cause
  const reason = isFull
    ? 'the disks have no room to rewrite it. Delete it, or try again when space is free'
    : 'no shard accepts writes. Try again when one does'
  return new ClusterError(
    isFull ? 'OUT_OF_SPACE' : 'NOTHING_FITS',
    `The object is still public, because ${reason}`,
    { cause },
  )
}

function changed(): ClusterError {
  return writeConflict({ mayBeStored: false })
}

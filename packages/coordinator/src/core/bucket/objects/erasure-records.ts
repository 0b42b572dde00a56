// Writes and finds the erasure records of a bucket. Every shard has each record, so that a store can judge its needles alone.
import { erasedBeforeIn, erasureRecordsFor, formatChecksum, pathOfName } from '@backpack/protocol'
import { bucketOf } from '../../consistency/current-bucket.js'
import { findName, isLive } from '../../consistency/find-name.js'
import { requireEveryShard } from '../../consistency/query-shards.js'
import { WriteDeadline } from '../../consistency/write-deadline.js'
import { secureCopies, writeReplicas } from '../../upload/write-replicas.js'
import type { BucketWriteScope } from './bucket-scope.js'

/** Takes the stored name of an object or a folder. Throws like an upload. */
export async function recordErasure(scope: BucketWriteScope, target: string, version: string): Promise<void> {
  const { context } = scope
  const name = erasureRecordsFor(target).at(-1) as string
  const blob = {
    name,
    path: pathOfName(name),
    sizeBytes: 0,
    body: Buffer.alloc(0),
    contentType: undefined,
    metadata: undefined,
    checksum: formatChecksum(0),
    deadline: new WriteDeadline(context.limits, scope.requester).start(),
  }
  const writes = bucketOf(scope).shards.map(async (shard) => {
    const stored = await writeReplicas(context, { shard, blob, copies: undefined, fixedVersion: version })
    await secureCopies(context, { shard, blob, stored, made: stored.nodes, copies: undefined })
  })
  await Promise.all(writes)
}

/** The versions of the stored name below the result are erased. It is empty if there is no record. Throws NODES_AWAY. */
export async function findErasure(scope: BucketWriteScope, name: string): Promise<string> {
  if (scope.context.watch.snapshot.retention?.erasureMs === undefined) return ''
  const lookups = erasureRecordsFor(name).map(async (record) => {
    const lookup = await findName(scope, record, 'write')
    // One shard is enough, because an acknowledged record is in all of them.
    if (lookup.unreachable.length === bucketOf(scope).shards.length) requireEveryShard(lookup)
    return [record, isLive(lookup.newest) ? lookup.newest.version : ''] as const
  })
  return erasedBeforeIn(new Map(await Promise.all(lookups)), name)
}

/** A new object must exceed a record that a wrong clock has dated in the future, or it would count as erased. Throws like findErasure(). */
export async function erasureToExceed(scope: BucketWriteScope, name: string): Promise<string | undefined> {
  const { watch, versions } = scope.context
  if (watch.snapshot.retention?.erasureMs === undefined || !(await versions.trailsStores())) return undefined
  return (await findErasure(scope, name)) || undefined
}

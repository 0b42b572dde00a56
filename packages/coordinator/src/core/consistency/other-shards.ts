// What a write does in the other shards of its bucket. See docs/design/protocol.md#writes-to-different-shards.
//
// It is not enough to look the name up there, because an older write may still be on its way:
//
//   C1   chooses v4 for x in shard 1, and is paused
//   C2   stores x as v6 in shard 2, finds nothing in shard 1, and acknowledges
//   C1   stores v4, and is killed. While shard 2 is unreachable, reads would return v4
//
// So the lookup of C2 fences the name, and the stores of shard 1 reject v4.
import type { ServerNode, Shard } from '@backpack/cluster-model'
import { foundIfLost } from '@backpack/store-client'
import { queryNode } from '../nodes/node-health.js'
import type { ConsistencyContext, ConsistencyScope } from './consistency-context.js'
import { bucketOf, withShards } from './current-bucket.js'
import { findIn, isAbsentFrom, type NameLookup } from './find-name.js'
import { queryShards } from './query-shards.js'
import { againIfOvertaken, overtaken } from './reveal-version.js'
import { writeConflict } from './write-conflict.js'

export interface OtherShards extends Pick<NameLookup, 'newest' | 'unreachable'> {
  /** The reachable shards that have an object of this name, or may have or get one. */
  readonly holders: readonly Shard[]
}

const nothing: OtherShards = { newest: undefined, unreachable: [], holders: [] }

/** Call it when a write is stored in `shardId`. Afterwards, only the shards in the result can serve an older write. Throws NODES_AWAY. */
export async function fenceOtherShards(
  scope: ConsistencyScope,
  name: string,
  shardId: string,
): Promise<OtherShards> {
  if (bucketOf(scope).shards.length === 1) return nothing
  const { context } = scope
  return withShards(scope, async (all) => {
    const shards = all.filter((shard) => shard.id !== shardId && !isAbsentFrom(context, shard, name, true))
    return shards.length === 0 ? nothing : againIfOvertaken(() => fenceIn(context, shards, name))
  })
}

async function fenceIn(
  context: ConsistencyContext,
  shards: readonly Shard[],
  name: string,
): Promise<OtherShards> {
  const { currentCopies, health, nodes } = context
  const { reducedIn } = currentCopies.record
  const { responses, unreachable, isComplete } = await queryShards(context, shards, (node) =>
    queryNode(health, node, () => nodes.fenceName(node, name)).catch(foundIfLost),
  )
  const holders: Shard[] = []
  // A node that has missed the fence may have an older write. Before the first comparison, no record can keep it from serving that.
  const recordMisses = async (shard: Shard) => {
    const fenced = responses.flatMap((each) => (each.shard === shard ? each.node : []))
    if (fenced.length === shard.nodes.length || unreachable.includes(shard)) return
    if (currentCopies.of(shard) === undefined) holders.push(shard)
    else await currentCopies.recordHolders(shard, fenced)
  }
  if (!isComplete) await Promise.all(shards.map(recordMisses))
  // Until the record changed, a replicator could copy that write to a sibling, even after its fence.
  if (!isComplete && currentCopies.record.reducedIn !== reducedIn) throw overtaken()
  const present = responses.filter(({ result }) => result.outcome !== 'missing')
  if (present.length === 0) return { newest: undefined, unreachable, holders }
  const found = await findIn(context, shards, name, 'write')
  const isRead = (node: ServerNode) => found.responses.some((each) => each.node === node)
  for (const { shard, node, result } of [...present, ...found.responses]) {
    const { outcome } = result
    if (outcome === 'found' || outcome === 'being written' || (outcome === 'on disk' && !isRead(node)))
      holders.push(shard)
  }
  return { newest: found.newest, unreachable: [...new Set([...unreachable, ...found.unreachable])], holders }
}

/**
 * For a write that a store has rejected because its name may be fenced. If this resolves, it may be sent again with the same version.
 * Otherwise it throws a conflict, and `details.toExceed` is the version of the rival, or the write's own if a shard is unreachable.
 */
export async function requireNoRivalElsewhere(
  scope: ConsistencyScope,
  { name, shardId, version }: { readonly name: string; readonly shardId: string; readonly version: string },
): Promise<void> {
  const { newest, unreachable } = await withShards(scope, (all) =>
    findIn(
      scope.context,
      all.filter(({ id }) => id !== shardId),
      name,
      'write',
    ),
  )
  const isBeaten = newest !== undefined && newest.version > version
  if (isBeaten || unreachable.length > 0)
    throw writeConflict({ mayBeStored: true, toExceed: isBeaten ? newest.version : version })
}

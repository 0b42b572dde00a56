// The usual read of a busy bucket, in one round trip. A write needs only one node, so a read must consider all of them. It fetches the
// needle from the node that probably has it, if leases cover that node's siblings, and meanwhile queries the other shards.
//
// This path only recognises the case in which all nodes agree. For example, it fetches v5 from A, its sibling B has the same sum, and the
// nodes of other shards have nothing or an older tombstone. In any other case, it discards what it has fetched and leaves the decision
// to find-name.ts. See docs/design/protocol.md#leases-and-rechecks.
import type { ServerNode, Shard } from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import type { HeadResult, NodeBlob } from '@backpack/store-client'
import type { Readable } from 'node:stream'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { orderNodes } from '../nodes/node-order.js'
import { bucketOf, hasShards } from './current-bucket.js'
import type { ConsistencyContext, ConsistencyScope } from './consistency-context.js'
import { agrees, areAllUp, firstNodesInSync, isAbsentFrom } from './find-name.js'
import { queryNode } from '../nodes/node-health.js'
import { revealFromOne } from './reveal-version.js'

interface Fetched {
  readonly blob: NodeBlob
  readonly body?: Readable
}

const leftToLookup: ReadonlySet<unknown> = new Set([
  'NODES_AWAY',
  'NODE_AWAY',
  'NODE_REFUSED',
  'MODEL_OUTDATED',
])

/**
 * Takes the stored name. Returns what `fetch` got from the likely place, if all nodes of the bucket agree on it, and 'missing' if they all
 * lack the name. Otherwise the caller must look the name up, which also decides about tombstones, failures and read repair.
 */
export async function readChecked<Read extends Fetched>(
  scope: ConsistencyScope,
  name: string,
  fetch: (shard: Shard, node: ServerNode) => Promise<Read | undefined>,
): Promise<{ readonly shard: Shard; readonly read: Read } | 'missing' | undefined> {
  const { context } = scope
  const { isUp, health, leases, places } = context
  const { shards: all } = bucketOf(scope)
  const shards = all.filter((shard) => !isAbsentFrom(context, shard, name))
  // If a local node of each shard lacks the name, the others probably do too. Asking them costs less than a fetch.
  if (shards.every(({ nodes }) => nodes.some((node) => context.nodes.lacks(node, name))))
    return confirmMissing(scope, name, all, shards)
  const shardId = shards.length === 1 ? shards[0]?.id : places.get(name)?.shardId
  const own = shards.find(({ id }) => id === shardId)
  if (own === undefined || !areAllUp(context, shards)) return undefined
  const from = orderNodes(own.nodes, name, isUp)[0] as ServerNode
  const isAlone = shards.length === 1
  const isInSync = isAlone && leases.areInSync(name, shards, 'renew')
  const confirmed = isInSync ? undefined : leases.confirmedVersion(name, shards, from)
  const coversSiblings =
    isInSync || confirmed !== undefined || (!isAlone && leases.areInSync(name, [own], 'renew'))
  if (!coversSiblings || health.disks.isCongested(from, own.nodes)) return undefined
  const startedAtMs = performance.now()
  const checks: Promise<HeadResult | undefined>[] = []
  if (!isAlone && confirmed === undefined) {
    const firstNodes = firstNodesInSync(context, shards, name, 'renew')
    for (const { nodes } of shards.filter((shard) => shard !== own)) {
      for (const node of nodes.filter((each) => firstNodes?.includes(each) ?? true))
        checks.push(peekAt(context, node, name))
    }
  }
  const read = await fetch(own, from).catch(ignoreNodeFailure)
  if (read === undefined) return confirmMissing(scope, name, all, shards)
  const { version } = read.blob
  let isNewest = confirmed === undefined || confirmed === version
  for (const check of checks) {
    const there = await check
    if (there === undefined || !agrees(there, version, false)) isNewest = false
  }
  const revealing =
    isNewest && confirmed === undefined ? revealFromOne(context, { shard: own, name, version }) : undefined
  if (revealing !== undefined) isNewest = (await revealing.then(() => true, ignoreNodeFailure)) === true
  // During the requests, the bucket may have gained a shard, or a store may have reported a configuration in which it has.
  if (!isNewest || !hasShards(scope, all) || context.model.isBehind) {
    read.body?.destroy()
    return undefined
  }
  if (checks.length > 0) leases.confirm(name, version, startedAtMs)
  return { shard: own, read }
}

/** Queries every node of `unasked`. The other shards of `all` have reported that they lack the name. */
async function confirmMissing(
  scope: ConsistencyScope,
  name: string,
  all: readonly Shard[],
  unasked: readonly Shard[],
): Promise<'missing' | undefined> {
  const { context } = scope
  // The lookup also decides whether to fetch the object from the origin.
  if (bucketOf(scope).origin !== undefined || !areAllUp(context, unasked)) return undefined
  const checks: Promise<HeadResult | undefined>[] = []
  for (const { nodes } of unasked) for (const node of nodes) checks.push(peekAt(context, node, name))
  // Otherwise a caller that polls for a name would block the event loop.
  if (checks.length === 0) await nextTurn()
  for (const check of checks) if ((await check)?.outcome !== 'missing') return undefined
  const isCurrent =
    hasShards(scope, all) && !context.model.isBehind && !unasked.some(context.currentCopies.awaitsOwner)
  return isCurrent && bucketOf(scope).origin === undefined ? 'missing' : undefined
}

/** Undefined if the node fails, or must read its disk: find-name.ts then reads only one node of its shard. */
async function peekAt(
  { health, nodes }: ConsistencyContext,
  node: ServerNode,
  name: string,
): Promise<HeadResult | undefined> {
  const result = await queryNode(health, node, () => nodes.peek(node, name)).catch(() => undefined)
  return result?.outcome === 'on disk' ? undefined : result
}

function ignoreNodeFailure(error: unknown): undefined {
  if (!leftToLookup.has(codeOf(error))) throw error
  return undefined
}

// The usual read of a bucket, in one round trip. A write needs only one node, so a read must consider all of them. It fetches the
// needle from the node that probably has it, and meanwhile queries the others for their versions, except those that leases cover.
//
// This path only recognises the case in which all nodes agree. For example, it fetches v5 from A, its sibling B reports v5, and the
// nodes of other shards have nothing or an older tombstone. In any other case, even if B has the older v4, it discards what it has
// fetched and leaves the decision to find-name.ts. See docs/design/protocol.md#leases-and-rechecks.
import type { ServerNode, Shard } from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import type { HeadResult, NodeBlob } from '@backpack/store-client'
import type { Readable } from 'node:stream'
import { orderNodes } from '../nodes/node-order.js'
import { bucketOf, hasShards } from './current-bucket.js'
import type { ConsistencyScope } from './consistency-context.js'
import { agrees, areAllUp, firstNodesInSync, lookUp } from './find-name.js'

interface Fetched {
  readonly blob: NodeBlob
  readonly body?: Readable
}

interface Check {
  readonly shard: Shard
  /** Undefined if the node has failed. */
  readonly result: Promise<HeadResult | undefined>
}

const leftToLookup: ReadonlySet<unknown> = new Set([
  'NODES_AWAY',
  'NODE_AWAY',
  'NODE_REFUSED',
  'MODEL_OUTDATED',
])

/**
 * Takes the stored name. Returns what `fetch` got from the likely place, if all nodes of the bucket agree on it. Otherwise the caller
 * must look the name up, which also decides about misses, failures and read repair.
 */
export async function readChecked<Read extends Fetched>(
  scope: ConsistencyScope,
  name: string,
  fetch: (shard: Shard, node: ServerNode) => Promise<Read | undefined>,
): Promise<{ readonly shard: Shard; readonly read: Read } | undefined> {
  const { context } = scope
  const { isUp, leases, places } = context
  const { shards } = bucketOf(scope)
  const shardId = shards.length === 1 ? shards[0]?.id : places.get(name)?.shardId
  const own = shards.find(({ id }) => id === shardId)
  if (own === undefined || !areAllUp(shards, isUp)) return undefined
  const from = orderNodes(own.nodes, name, isUp)[0] as ServerNode
  const isInSync = shards.length === 1 && leases.areInSync(name, shards, 'renew')
  const confirmed = isInSync ? undefined : leases.confirmedVersion(name, shards, from)
  const startedAtMs = performance.now()
  const checks: Check[] = []
  if (!isInSync && confirmed === undefined) {
    const firstNodes = firstNodesInSync(context, shards, name, 'renew')
    for (const shard of shards) {
      for (const node of shard.nodes.filter((each) => firstNodes?.includes(each) ?? true))
        if (node !== from) checks.push({ shard, result: lookUp(context, node, name).catch(() => undefined) })
    }
  }
  const read = await fetch(own, from).catch(ignoreNodeFailure)
  if (read === undefined) return undefined
  const { version } = read.blob
  let isNewest = confirmed === undefined || confirmed === version
  for (const { shard, result } of checks) {
    const there = await result
    if (there === undefined || !agrees(there, version, shard === own)) isNewest = false
  }
  // During the requests, the bucket may have gained a shard, or a store may have reported a configuration in which it has.
  if (!isNewest || !hasShards(scope, shards) || context.model.isBehind) {
    read.body?.destroy()
    return undefined
  }
  if (checks.length > 0) leases.confirm(name, version, startedAtMs)
  return { shard: own, read }
}

function ignoreNodeFailure(error: unknown): undefined {
  if (!leftToLookup.has(codeOf(error))) throw error
  return undefined
}

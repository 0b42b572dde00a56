// Reads a blob from the nodes of its shard, in order, and records from each attempt whether the node is up.
import { type ServerNode, type Shard } from '@backpack/cluster-model'
import { ClusterError } from '@backpack/protocol'
import type { NodeHealth } from '../nodes/node-health.js'
import { orderNodes } from '../nodes/node-order.js'
import type { CoreContext } from '../core-context.js'
import type { ReadEnd, StoreRequests } from '@backpack/store-client'

export interface ShardBlob {
  readonly shard: Shard
  readonly name: string
}

/** Reads from one node. `stores` sends the request. */
export type ForwardAttempt = (node: ServerNode, stores: StoreRequests) => Promise<ReadEnd>

/**
 * Tries one node after the other until one can serve the read. Throws NODES_AWAY if some failed and the others do not have the
 * blob. `details.damaged` is true if all that failed have a damaged copy.
 */
export async function readFromNodes(
  context: CoreContext,
  { shard, name }: ShardBlob,
  attempt: ForwardAttempt,
): Promise<Exclude<ReadEnd, { outcome: 'failed' }>> {
  let failed = 0
  let damaged = 0
  let cause: unknown
  const lacking: ServerNode[] = []
  for (const node of orderNodes(shard.nodes, name, context.isUp)) {
    const result = await attempt(node, context.reads)
    noteHealth(context.health, node, result)
    if (result.outcome === 'missing' || (result.outcome === 'failed' && result.damaged === true))
      lacking.push(node)
    if (result.outcome === 'missing') continue
    if (result.outcome !== 'failed') {
      if (result.outcome === 'sent' && lacking.length > 0)
        context.readRepair.note({ shardId: shard.id, name, lacking, from: node })
      return result
    }
    failed++
    if (result.damaged === true) damaged++
    cause = result.cause
    context.log.warn(
      { err: result.cause, status: result.status, node: node.id, shard: shard.id },
      'a node did not serve a read',
    )
  }
  if (failed === 0) return { outcome: 'missing' }
  const isDamaged = damaged === failed
  const where = `${failed} of ${shard.nodes.length} nodes of shard ${shard.id}`
  const reason = isDamaged
    ? `The photo is damaged on ${where}, and no other node has it`
    : `${where} do not answer`
  throw new ClusterError('NODES_AWAY', reason, { cause, damaged: isDamaged })
}

/** A 500 concerns only one blob, so the node still counts as up. */
function noteHealth(health: NodeHealth, node: ServerNode, result: ReadEnd): void {
  if (result.outcome === 'gone') return
  const silent = result.outcome === 'failed' && (result.status === undefined || result.status === 503)
  if (silent || (result.outcome === 'sent' && !result.whole)) health.noteFailure(node.id)
  else health.noteSuccess(node.id)
}

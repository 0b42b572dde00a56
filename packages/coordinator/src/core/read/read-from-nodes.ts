// Reads a blob from the nodes of its shard, in order, and records from each attempt whether the node is up.
import { type ServerNode, type Shard } from '@backpack/cluster-model'
import { ClusterError } from '@backpack/protocol'
import type { NodeHealth } from '../nodes/node-health.js'
import { orderNodes } from '../nodes/node-order.js'
import type { CoordinatorContext } from '../context.js'
import type { ReadEnd } from '@backpack/store-client'

/**
 * Tries one node after the other until one has an answer. Throws NODES_AWAY if some failed and the others do not have the
 * blob. `details.damaged` is true if all that failed have a damaged copy.
 */
export async function readFromNodes(
  parts: CoordinatorContext,
  { shard, name }: { readonly shard: Shard; readonly name: string },
  attempt: (node: ServerNode) => Promise<ReadEnd>,
): Promise<Exclude<ReadEnd, { outcome: 'failed' }>> {
  let failed = 0
  let damaged = 0
  let cause: unknown
  const lacking: ServerNode[] = []
  for (const node of orderNodes(shard.nodes, name, parts.isUp)) {
    const end = await attempt(node)
    noteHealth(parts.health, node, end)
    if (end.outcome === 'missing' || (end.outcome === 'failed' && end.damaged === true)) lacking.push(node)
    if (end.outcome === 'missing') continue
    if (end.outcome !== 'failed') {
      if (end.outcome === 'sent' && lacking.length > 0)
        parts.readRepair.note({ shardId: shard.id, name, lacking, from: node })
      return end
    }
    failed++
    if (end.damaged === true) damaged++
    cause = end.cause
    parts.log.warn(
      { err: end.cause, status: end.status, node: node.id, shard: shard.id },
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
function noteHealth(health: NodeHealth, node: ServerNode, end: ReadEnd): void {
  if (end.outcome === 'gone') return
  const silent = end.outcome === 'failed' && (end.status === undefined || end.status === 503)
  if (silent || (end.outcome === 'sent' && !end.whole)) health.noteFailure(node.id)
  else health.noteSuccess(node.id)
}

// Asks all nodes at once whether they are ready.
import type { ServerNode } from '@backpack/cluster-model'
import { detailOf } from '@backpack/protocol'
import { HttpNodeClient, type NodeClient } from '@backpack/store-client'

export type NodeState = 'up' | 'not ready' | 'down'

const answerMs = 3_000

/**
 * Returns the states by node id. A node that does not answer in time is down; one that answers anything but 200 is not
 * ready.
 */
export async function queryNodes(
  nodes: Iterable<ServerNode>,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, NodeState>> {
  await using client = new HttpNodeClient()
  const asked = [...nodes].map(async (node) => [node.id, await queryNode(client, node, signal)] as const)
  return new Map(await Promise.all(asked))
}

async function queryNode(client: NodeClient, node: ServerNode, signal: AbortSignal): Promise<NodeState> {
  try {
    const deadline = AbortSignal.any([signal, AbortSignal.timeout(answerMs)])
    const answer = await client.getStream(node, '/-/ready', deadline)
    answer.destroy()
    return 'up'
  } catch (error) {
    return detailOf(error, 'status') === undefined ? 'down' : 'not ready'
  }
}

// Queries the readiness of all nodes concurrently.
import type { ServerNode } from '@backpack/cluster-model'
import { detailOf } from '@backpack/protocol'
import { HttpNodeClient, type NodeClient } from '@backpack/store-client'
import { anySignal } from '@backpack/system'

export type NodeState = 'up' | 'not ready' | 'down'

const timeoutMs = 3_000

/**
 * Returns the states by node id. A node that does not respond in time is down; one that returns anything but 200 is not
 * ready.
 */
export async function queryNodes(
  nodes: Iterable<ServerNode>,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, NodeState>> {
  await using client = new HttpNodeClient()
  const pending = [...nodes].map(async (node) => [node.id, await queryNode(client, node, signal)] as const)
  return new Map(await Promise.all(pending))
}

async function queryNode(client: NodeClient, node: ServerNode, signal: AbortSignal): Promise<NodeState> {
  try {
    const deadline = anySignal([signal, AbortSignal.timeout(timeoutMs)])
    const response = await client.getStream(node, '/-/ready', deadline)
    response.destroy()
    return 'up'
  } catch (error) {
    return detailOf(error, 'status') === undefined ? 'down' : 'not ready'
  }
}

// Queries the readiness of all nodes concurrently.
import type { ServerNode } from '@backpack/cluster-model'
import { detailOf } from '@backpack/protocol'
import { hasFixedUuid, HttpNodeClient, type NodeClient } from '@backpack/store-client'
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
  const deadline = anySignal([signal, AbortSignal.timeout(timeoutMs)])
  const pending = [...nodes].map(async (node) => {
    const [state, isTaken] = await Promise.all([
      queryNode(client, node, deadline),
      isPortTaken(client, node, deadline),
    ])
    return [node.id, isTaken ? 'down' : state] as const
  })
  return new Map(await Promise.all(pending))
}

async function queryNode(client: NodeClient, node: ServerNode, deadline: AbortSignal): Promise<NodeState> {
  try {
    const response = await client.getStream(node, '/-/ready', deadline)
    response.destroy()
    return 'up'
  } catch (error) {
    return detailOf(error, 'status') === undefined ? 'down' : 'not ready'
  }
}

/** Whether another program responds on the port of a missing disk. */
async function isPortTaken(client: NodeClient, node: ServerNode, deadline: AbortSignal): Promise<boolean> {
  if (!hasFixedUuid(node)) return false
  return client.getJson(node, '/-/stats', deadline).then(
    (stats) => (stats as { readonly uuid?: unknown } | null)?.uuid !== node.storeUuid,
    (error: unknown) => Number(detailOf(error, 'status')) < 500,
  )
}

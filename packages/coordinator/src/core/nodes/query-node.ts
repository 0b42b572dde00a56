// Each request to a node also shows whether the node is up.
import type { ServerNode } from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import type { NodeHealth } from './node-health.js'

/** Returns the result of `request`, and records whether the node responded or is unreachable. */
export async function queryNode<T>(
  health: NodeHealth,
  node: ServerNode,
  request: () => Promise<T>,
): Promise<T> {
  try {
    const result = await request()
    health.noteSuccess(node.id)
    return result
  } catch (error) {
    const code = codeOf(error)
    if (code === 'NODE_AWAY') health.noteFailure(node.id)
    else if (code === 'NODE_REFUSED') health.noteSuccess(node.id)
    throw error
  }
}

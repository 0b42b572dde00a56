// Each request to a node also shows whether the node is up.
import type { ServerNode } from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import type { NodeHealth } from './node-health.js'

/** Returns the result of `ask`, and records whether the node answered or is away. */
export async function queryNode<T>(health: NodeHealth, node: ServerNode, ask: () => Promise<T>): Promise<T> {
  try {
    const answer = await ask()
    health.noteSuccess(node.id)
    return answer
  } catch (error) {
    const code = codeOf(error)
    if (code === 'NODE_AWAY') health.noteFailure(node.id)
    else if (code === 'NODE_REFUSED') health.noteSuccess(node.id)
    throw error
  }
}

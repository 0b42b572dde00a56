// Each request to a node also shows whether the node is up.
import type { ServerNode } from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'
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
    health.noteError(node.id, error)
    throw error
  }
}

/** Like queryNode(), but returns undefined if the node is unreachable or fails. A `warning` is logged then. */
export async function tryNode<T>(
  { health, log }: { readonly health: NodeHealth; readonly log: DaemonLog },
  node: ServerNode,
  request: () => Promise<T>,
  warning?: string,
): Promise<T | undefined> {
  try {
    return await queryNode(health, node, request)
  } catch (error) {
    if (codeOf(error) === undefined) throw error
    if (warning !== undefined) log.warn({ err: error, node: node.id }, warning)
    return undefined
  }
}

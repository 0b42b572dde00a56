import type { ServerNode } from '@backpack/cluster-model'

/**
 * Returns the nodes that are up, because each of the others would delay every request to all nodes until a deadline. If none is up,
 * returns all, because that knowledge may be out of date.
 */
export function nodesToQuery(
  { isUp }: { readonly isUp: (node: ServerNode) => boolean },
  nodes: readonly ServerNode[],
): readonly ServerNode[] {
  const up = nodes.filter(isUp)
  return up.length > 0 ? up : nodes
}

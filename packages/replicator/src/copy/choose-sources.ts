// Chooses which nodes to request a blob from, and in which order. Pure.
import type { ServerNode, Shard, Task } from '@backpack/cluster-model'

/**
 * The nodes of the shard, those that the task names first. Unreachable nodes come last. The target is never among them, and
 * neither is a node of another shard, whatever the task names.
 */
export function chooseSources(
  { from, to }: Pick<Task, 'from' | 'to'>,
  { nodes }: Pick<Shard, 'nodes'>,
  isUnreachable: (nodeId: string) => boolean,
): ServerNode[] {
  const named = from.flatMap((id) => nodes.find((node) => node.id === id) ?? [])
  const sources = [...new Set([...named, ...nodes])].filter(({ id }) => id !== to)
  return [...sources.filter(({ id }) => !isUnreachable(id)), ...sources.filter(({ id }) => isUnreachable(id))]
}

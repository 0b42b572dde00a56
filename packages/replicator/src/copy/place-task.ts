// Finds a task's target and shard in the current model, which may have changed since the task was queued. Pure.
import type { ClusterSnapshot, ServerNode, Shard, Task } from '@backpack/cluster-model'

/** The target is one of the shard's nodes. */
export interface TaskPlace {
  readonly target: ServerNode
  readonly shard: Shard
}

/** Returns the reason if the model no longer has the task's place. A task of 2013 names no shard, and belongs to that of its target. */
export function placeTask(
  { to, shard: shardId }: Pick<Task, 'to' | 'shard'>,
  { servers, shards }: ClusterSnapshot,
): TaskPlace | { readonly gone: string } {
  if (!servers.has(to)) return { gone: `store ${to} is not in the model` }
  const shard = shardId === undefined ? shardOf(to, shards) : shards.get(shardId)
  if (shard === undefined) {
    return {
      gone: shardId === undefined ? `store ${to} is in no shard` : `shard ${shardId} is not in the model`,
    }
  }
  const target = nodeOf(shard, to)
  if (target === undefined) return { gone: `store ${to} is not in shard ${shard.id}` }
  // A server that is leaving the shard may have blobs that the others still lack.
  const nodes = [...shard.nodes, ...(shard.leaving ?? [])]
  return { target, shard: shard.leaving === undefined ? shard : { ...shard, nodes } }
}

/** Also true if one of them is in no shard. */
export function areInOneShard(oneId: string, otherId: string, shards: ClusterSnapshot['shards']): boolean {
  const one = shardOf(oneId, shards)
  const other = shardOf(otherId, shards)
  return one === undefined || other === undefined || one === other
}

function shardOf(serverId: string, shards: ClusterSnapshot['shards']): Shard | undefined {
  return [...shards.values()].find((shard) => nodeOf(shard, serverId) !== undefined)
}

function nodeOf({ nodes }: Shard, serverId: string): ServerNode | undefined {
  return nodes.find(({ id }) => id === serverId)
}

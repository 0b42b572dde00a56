// Deletes a photo of a bucket that was replaced or deleted in another shard while the target was away. Like every task this one is a
// hint: only a node of the same bucket that has a higher version can make the photo go.
import type { ClusterSnapshot, ServerNode, Task } from '@backpack/cluster-model'
import { bucketOfPath, versionBefore } from '@backpack/protocol'
import type { CopyContext } from './copy-context.js'
import { deleteBlob } from './delete-blob.js'
import { probeReplicas } from './probe-replicas.js'
import type { TaskPlace } from './place-task.js'
import { done, failed, type TaskResult } from './task-result.js'

/** The nodes of the other shard of its bucket that a delete names as its source. Undefined for all other tasks. */
export function successorsOf(
  { op, path, from }: Task,
  { shard }: TaskPlace,
  { buckets }: ClusterSnapshot,
): readonly ServerNode[] | undefined {
  const shards = op === 'delete' ? buckets.get(bucketOfPath(path) ?? '')?.shards : undefined
  return shards?.find(({ id, nodes }) => id !== shard.id && nodes.some((node) => from.includes(node.id)))
    ?.nodes
}

/** Rejects with the signal's reason. */
export async function dropReplaced(
  parts: CopyContext,
  { task, target, successors }: { task: Task; target: ServerNode; successors: readonly ServerNode[] },
  signal: AbortSignal,
): Promise<TaskResult> {
  const around = await probeReplicas(parts, {
    path: task.path,
    version: undefined,
    target,
    others: successors,
    signal,
  })
  if ('result' in around) return around.result
  const { there, newest } = around
  if (there !== undefined && there.outcome !== 'found') return done('present')
  const present = there?.blob.version ?? ''
  if (newest !== undefined && newest > present)
    return deleteBlob(parts, { ...task, version: versionBefore(newest) }, target, signal)
  if (present > (task.version ?? '')) return done('present')
  return failed('No node has the tombstone, and no other shard a newer photo', parts.limits.attemptsMax)
}

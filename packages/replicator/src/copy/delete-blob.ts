// Repeats a delete that its target missed. The tombstone gets the version that the first node gave it.
import { bucketOfName, type ClusterSnapshot, type ServerNode, type Task } from '@backpack/cluster-model'
import type { CopyContext } from './copy-context.js'
import { targetFailure } from './node-failures.js'
import { done, type TaskResult, failed } from './task-result.js'
import { versionBefore } from '@backpack/protocol'
import { probeReplicas } from './probe-replicas.js'
import type { TaskPlace } from './place-task.js'

/** After 'done' the target has the tombstone, or a newer blob. Rejects with the signal's reason. */
export async function deleteBlob(
  context: CopyContext,
  { path, version }: Task,
  target: ServerNode,
  signal: AbortSignal,
): Promise<TaskResult> {
  if (version === undefined) return { outcome: 'refused', reason: 'A delete must say its version' }
  try {
    const deleted = await context.nodes.delete(target, path, version, signal)
    context.breakers.noteSuccess(target.id, 'write')
    return done(deleted.outcome === 'deleted' ? 'deleted' : 'present', {
      version: deleted.outcome === 'missing' ? undefined : deleted.version,
    })
  } catch (error) {
    signal.throwIfAborted()
    return targetFailure(context, target, error)
  }
}

/** The nodes of the other shard of its bucket that a delete names as its source. Undefined for all other tasks. */
export function successorsOf(
  { op, path, from }: Task,
  { shard }: TaskPlace,
  snapshot: ClusterSnapshot,
): readonly ServerNode[] | undefined {
  const shards = op === 'delete' ? bucketOfName(snapshot, path.slice(1))?.shards : undefined
  return shards?.find(({ id, nodes }) => id !== shard.id && nodes.some((node) => from.includes(node.id)))
    ?.nodes
}

/**
 * Deletes a photo of a bucket that was replaced or deleted in another shard while the target was unreachable. Like every task, this
 * is a hint: the photo is deleted only if a node of the same bucket has a higher version. Rejects with the signal's reason.
 */
export async function dropReplaced(
  context: CopyContext,
  { task, target, successors }: { task: Task; target: ServerNode; successors: readonly ServerNode[] },
  signal: AbortSignal,
): Promise<TaskResult> {
  const probed = await probeReplicas(context, {
    path: task.path,
    version: undefined,
    target,
    others: successors,
    signal,
  })
  if ('result' in probed) return probed.result
  const { there, newest } = probed
  if (there !== undefined && there.outcome !== 'found') return done('present')
  const present = there?.blob.version ?? ''
  if (newest !== undefined && newest > present) {
    const result = await deleteBlob(context, { ...task, version: versionBefore(newest) }, target, signal)
    // The versions in between went to the other shard, so this one has no gap.
    return result.outcome === 'done' ? done(result.how) : result
  }
  if (present > (task.version ?? '')) return done('present')
  return failed('No store has the tombstone, and no other shard a newer photo', context.limits.attemptsMax)
}

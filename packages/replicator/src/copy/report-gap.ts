// Tells a node when it will never get the version that a task names, so that it does not take its history for complete.
//
// A copy is always of the newest version. Suppose B was down while x was written as v2 and v3. Both tasks then find v3, and only A has
// v2. The same happens if B is back in time for v3. A node that merely receives every version late has no gap.
import type { Claim } from '@backpack/cluster-model'
import { codeOf, msOfVersion } from '@backpack/protocol'
import { sendHistoryGap } from '@backpack/store-client'
import type { CopyContext } from './copy-context.js'
import { targetFailure } from './node-failures.js'
import { placeTask } from './place-task.js'
import { isParked, type TaskResult } from './task-result.js'

/** Returns the result to settle the task with: one that is done is repeated unless its gap was recorded. Rejects with the signal's reason. */
export async function reportGap(
  context: CopyContext,
  { task, attempts }: Claim,
  result: TaskResult,
  signal: AbortSignal,
): Promise<TaskResult> {
  const { version, from } = task
  if (version === undefined) return result
  const isSkipped = result.outcome === 'done' && result.version !== undefined && result.version > version
  if (!isSkipped && !isParked(result, attempts)) return result
  const place = placeTask(task, context.model.snapshot)
  if ('gone' in place) return result
  const { target, shard } = place
  const holders = (from.length > 0 ? from : shard.nodes.map(({ id }) => id)).filter((id) => id !== target.id)
  try {
    await sendHistoryGap(context.nodes, target, { holders, fromMs: msOfVersion(version) }, signal)
    return result
  } catch (error) {
    signal.throwIfAborted()
    if (codeOf(error) === undefined) throw error
    return isSkipped ? targetFailure(context, target, error) : result
  }
}

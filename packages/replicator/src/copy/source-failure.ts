// Decides what the failure of a source means for a copy.
import type { ServerNode, Task } from '@backpack/cluster-model'
import { codeOf, detailOf, messageOf } from '@backpack/protocol'
import type { ReplicatorLimits } from '../limits.js'
import type { CopyContext } from './copy-context.js'
import { failed, type TaskResult } from './task-result.js'

/**
 * Why a source could not be used. 'absent': it has no blob that is new enough. 'away': it is unreachable. 'failing': it refuses, or
 * its blob is damaged.
 */
export interface Miss {
  readonly why: 'absent' | 'away' | 'failing'
  readonly reason: string
  /** The source has nothing under the name, not even a tombstone. */
  readonly isEmpty?: true
}

/** Rethrows errors that are not from a node, and the signal's reason. */
export async function sourceFailure(
  context: CopyContext,
  source: ServerNode,
  error: unknown,
  signal: AbortSignal,
): Promise<{ result: TaskResult } | { miss: Miss }> {
  signal.throwIfAborted()
  const reason = messageOf(error)
  switch (codeOf(error)) {
    case 'NODE_AWAY':
      await context.breakers.noteFailure(source, 'read', reason)
      return { miss: { why: 'away', reason } }
    case 'COPY_DAMAGED':
      return { miss: { why: 'failing', reason: `${source.id}: ${reason}` } }
    case 'NODE_REFUSED': {
      const status = detailOf(error, 'status')
      // The name itself is invalid, so every node would refuse it.
      if (status === 400 || status === 414) return { result: { outcome: 'refused', reason } }
      return { miss: { why: 'failing', reason } }
    }
    default:
      throw error
  }
}

/** A task that waits for an unreachable source is never parked. A task whose blob is on no node is parked soon. */
export function failedAtAll(limits: ReplicatorLimits, op: Task['op'], misses: readonly Miss[]): TaskResult {
  const what = op === 'copy' ? 'blob' : 'tombstone'
  const reasons = misses.map(({ reason }) => reason).join('; ')
  if (misses.some(({ why }) => why === 'away')) {
    return failed(`Sources are away: ${reasons}`, Number.POSITIVE_INFINITY)
  }
  if (misses.some(({ why }) => why === 'failing')) {
    return failed(`No source gives the ${what}: ${reasons}`, limits.attemptsMax)
  }
  if (misses.length === 0) return failed('There is no other node to copy from', limits.attemptsWithoutSource)
  return failed(`No node has the ${what}: ${reasons}`, limits.attemptsWithoutSource)
}

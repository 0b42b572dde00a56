// Decides what the failure of a source or a target means for a task.
import type { ServerNode, Task } from '@backpack/cluster-model'
import { codeOf, detailOf, messageOf } from '@backpack/protocol'
import type { ReplicatorLimits } from '../limits.js'
import type { CopyContext } from './copy-context.js'
import { failed, type TaskResult } from './task-result.js'

/**
 * The target accepts no blob at all: its disk is full, it has a different cluster secret, or it has the disk of another shard. A proxy
 * in front of an unreachable store also responds with 502.
 */
const refusesAllStatuses: ReadonlySet<unknown> = new Set([507, 403, 502])
/** The store would refuse this blob again. */
const finalStatuses: ReadonlySet<unknown> = new Set([400, 405, 411, 413, 414])

/** Transient errors: a version ahead of the target's clock is valid a moment later, and a damaged body can be sent again. */
const transientCodes: ReadonlySet<unknown> = new Set(['VERSION_INVALID', 'CHECKSUM_MISMATCH'])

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
  if (misses.length === 0) return failed('There is no other store to copy from', limits.attemptsWithoutSource)
  return failed(`No store has the ${what}: ${reasons}`, limits.attemptsWithoutSource)
}

/** Rethrows errors that are not from a node. */
export async function targetFailure(
  { breakers, limits }: CopyContext,
  target: ServerNode,
  error: unknown,
): Promise<TaskResult> {
  const reason = messageOf(error)
  switch (codeOf(error)) {
    case 'NODE_AWAY':
      await breakers.noteFailure(target, 'write', reason)
      return breakers.has(target.id) ? { outcome: 'target-away', reason } : failed(reason, limits.attemptsMax)
    case 'NODE_REFUSED':
      break
    default:
      throw error
  }
  const status = detailOf(error, 'status')
  if (refusesAllStatuses.has(status)) {
    breakers.noteFull(target, reason)
    return { outcome: 'target-away', reason }
  }
  const final = finalStatuses.has(status) && !transientCodes.has(detailOf(error, 'code'))
  return final ? { outcome: 'refused', reason } : failed(reason, limits.attemptsMax)
}

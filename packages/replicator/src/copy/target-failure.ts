// Decides what the failure of a target means for a task.
import type { ServerNode } from '@backpack/cluster-model'
import { codeOf, detailOf, messageOf } from '@backpack/protocol'
import { needsUpgrade } from '@backpack/store-client'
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

/** Rethrows errors that are not from a node. */
export async function targetFailure(
  { breakers, limits, log }: CopyContext,
  target: ServerNode,
  error: unknown,
): Promise<TaskResult> {
  const reason = messageOf(error)
  if (needsUpgrade(error)) {
    log.warn({ node: target.id, reason }, 'tasks wait until a store is upgraded')
    return failed(reason, Number.POSITIVE_INFINITY)
  }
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

// Reports the result of a task to the queue.
import type { Claim, ReplicationQueue } from '@backpack/cluster-model'
import type { TaskResult } from '../copy/task-result.js'
import type { ReplicatorCounters } from '../counters.js'
import type { DaemonLog } from '@backpack/system'
import type { Acknowledger } from './acknowledger.js'
import type { TargetNotes } from './target-notes.js'

export interface SettleContext {
  readonly queue: ReplicationQueue
  readonly acknowledger: Acknowledger
  readonly notes: TargetNotes
  readonly counters: ReplicatorCounters
  readonly log: DaemonLog
}

/** Rejects as the queue's methods do. Then the task is due again when its lease ends. */
export async function settleTask(parts: SettleContext, claim: Claim, result: TaskResult): Promise<void> {
  const { queue, acknowledger, notes, counters } = parts
  switch (result.outcome) {
    case 'done':
      count(counters, result)
      if (result.how !== 'gone') notes.answered(claim.task.to)
      return acknowledger.complete(claim.id)
    case 'failed':
      counters.failed++
      if (claim.attempts + 1 >= result.attemptsMax) return park(parts, claim, result.reason)
      return queue.fail(claim.id, claim.attempts)
    case 'refused':
      counters.failed++
      return park(parts, claim, result.reason)
    case 'target-away':
      // The pause of the target has already released most of its tasks.
      return giveBack(queue, claim)
  }
}

/**
 * Makes the task due again soon, for any replicator. fail() adds one failure, so one less is passed and the count stays the same.
 */
export function giveBack(queue: ReplicationQueue, { id, attempts }: Claim): Promise<void> {
  return queue.fail(id, attempts - 1)
}

async function park(
  { queue, counters, log }: SettleContext,
  { id, task }: Claim,
  reason: string,
): Promise<void> {
  counters.parked++
  log.warn({ path: task.path, shard: task.shard, to: task.to, reason }, 'a task is parked')
  await queue.park(id, reason)
}

function count(counters: ReplicatorCounters, { how, bytes }: TaskResult & { outcome: 'done' }): void {
  if (how === 'copied') {
    counters.copied++
    counters.copiedBytes += bytes
  } else if (how === 'deleted') counters.deleted++
  else counters.closed++
}

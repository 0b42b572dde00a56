// Reports the result of a task to the queue.
import type { Claim, ReplicationQueue } from '@backpack/cluster-model'
import { isParked, type TaskResult } from '../copy/task-result.js'
import type { ReplicatorCounters } from '../counters.js'
import type { DaemonLog } from '@backpack/system'
import type { TargetReporter } from './target-reporter.js'

export interface SettleContext {
  readonly queue: ReplicationQueue
  readonly acknowledger: Acknowledger
  readonly reporter: TargetReporter
  readonly counters: ReplicatorCounters
  readonly log: DaemonLog
}

/** Rejects as the queue's methods do. Then the task is due again when its lease ends. */
export async function settleTask(context: SettleContext, claim: Claim, result: TaskResult): Promise<void> {
  const { queue, acknowledger, reporter, counters } = context
  switch (result.outcome) {
    case 'done':
      count(counters, result)
      if (result.how !== 'gone') reporter.noteReachable(claim.task.to)
      return acknowledger.complete(claim.id)
    case 'failed':
      counters.failed++
      if (isParked(result, claim.attempts)) return park(context, claim, result.reason)
      return queue.fail(claim.id, claim.attempts)
    case 'refused':
      counters.failed++
      return park(context, claim, result.reason)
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

/** Closes tasks in the queue, in batches. Tasks that end while one batch is in flight form the next one. */
export class Acknowledger {
  readonly #queue: Pick<ReplicationQueue, 'complete'>
  #batch: string[] = []
  #next: Promise<void> | undefined
  #inFlight: Promise<unknown> = Promise.resolve()

  constructor(queue: Pick<ReplicationQueue, 'complete'>) {
    this.#queue = queue
  }

  /** Resolves when the queue has closed the task. Rejects as the queue's complete(). */
  complete(id: string): Promise<void> {
    this.#batch.push(id)
    this.#next ??= this.#flushAfter(this.#inFlight)
    return this.#next
  }

  async #flushAfter(before: Promise<unknown>): Promise<void> {
    await before
    const ids = this.#batch
    this.#batch = []
    this.#next = undefined
    const flush = this.#queue.complete(ids)
    this.#inFlight = flush.catch(() => undefined)
    await flush
  }
}

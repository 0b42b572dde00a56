// An event has the metadata and the placeholder of its photo. So wherever photos are erased, delivered events must leave the files of the queue.
import { erasesWithinMs } from '@backpack/protocol'
import type { PeriodicJob } from '@backpack/system'
import type { CoreContext } from '../core-context.js'

/** The period may be shortened at any time, so the job looks more often than it works. */
const lookEveryMs = 1_000
const retryMs = 5 * 60_000
const purgesPerPeriod = 4

/** The caller closes the job. */
export function startEventErasure({
  watch,
  leadership,
  events,
  jobs,
}: Pick<CoreContext, 'watch' | 'leadership' | 'events' | 'jobs'>): PeriodicJob {
  /** On the clock of performance.now(). */
  let triedAtMs = Number.NEGATIVE_INFINITY
  const job: PeriodicJob = jobs.start({
    name: 'event-erasure',
    failure: 'delivered events cannot be erased from the queue',
    waitMs: () => lookEveryMs,
    async run() {
      const eraseAfterMs = erasesWithinMs(watch.snapshot.retention)
      if (eraseAfterMs === undefined || !leadership.isLeader) return 'idle'
      const intervalMs = Math.min(eraseAfterMs / purgesPerPeriod, job.status.failing ? retryMs : Infinity)
      if (performance.now() - triedAtMs < intervalMs) return 'skipped'
      triedAtMs = performance.now()
      return (await events.queue()).purge?.()
    },
  })
  return job
}

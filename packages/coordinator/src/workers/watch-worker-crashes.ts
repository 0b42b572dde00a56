// A worker is replaced within a moment, so no job keeps failing while workers crash again and again. But each crash cuts connections.
import { crashLoop, type Jobs, type PeriodicJob } from '@backpack/system'

/** Workers that end in the same interval probably have one cause, and count once. */
const everyMs = 5_000

/** The job fails with the code CRASH_LOOP. The caller closes it. */
export function watchWorkerCrashes(jobs: Jobs, group: { readonly restarts: number }): PeriodicJob {
  let last = { restarts: 0, atMs: 0 }
  let crashes = 0
  const job: PeriodicJob = jobs.start({
    name: 'worker-crashes',
    failure: `Worker processes have crashed or were killed at least ${crashLoop.crashesMin} times in a row`,
    everyMs,
    run() {
      if (performance.now() - last.atMs >= crashLoop.calmMs) crashes = 0
      if (group.restarts > last.restarts) {
        last = { restarts: group.restarts, atMs: performance.now() }
        if (++crashes === crashLoop.crashesMin) job.noteFailure({ code: 'CRASH_LOOP' })
      }
      return Promise.resolve(crashes < crashLoop.crashesMin ? undefined : 'skipped')
    },
  })
  return job
}

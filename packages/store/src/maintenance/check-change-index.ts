// Schedules the comparison of the change index with the index logs. If they differ, the index logs a warning and is rebuilt.
// The job fails while the index makes no progress, because the scans that replace it are too slow for the mass deletion alarm.
import { noteProgress, type PeriodicJob, sleep } from '@backpack/system'
import * as z from 'zod'
import { StateFile } from '../engine/disk/state-file.js'
import type { MaintenanceContext } from './maintenance-context.js'

const everyMsMax = 30 * 86_400_000
const pollMs = 10_000
/** The rest after a step, as a multiple of its duration. */
const restFactor = 3
const fileSchema = z.object({ checkedAtMs: z.number() })

export function startChangeIndexCheck({
  changes,
  retention,
  options,
  disk,
  space,
  jobs,
}: MaintenanceContext): PeriodicJob {
  const file = new StateFile(options, 'changes/checked.json', fileSchema)
  let checkedAtMs = file.read()?.checkedAtMs
  /** The progress of an incomplete index at the previous run. */
  let lastProgress: number | undefined
  /** Throws if the index is stuck. On a full disk it rests on purpose, and that disk has an alarm of its own. */
  const isReady = async () => {
    const stats = await changes.index.stats()
    const isBuilding = stats.state !== 'ready' && stats.state !== 'off' && space.availableBytes > 0
    const progressBefore = lastProgress
    lastProgress = isBuilding ? stats.progress : undefined
    if (isBuilding && (stats.state === 'behind' || stats.progress === progressBefore))
      throw new Error(stats.reason ?? 'The change index makes no progress')
    return stats.state === 'ready'
  }
  const check = async (signal: AbortSignal) => {
    while (true) {
      noteProgress(signal)
      let startedAtMs = 0
      const step = await disk.time.maintenance.run(() => {
        startedAtMs = performance.now()
        return changes.ask({ kind: 'check' })
      }, signal)
      if (step === undefined || step.isDone) return step !== undefined
      await sleep(restFactor * (performance.now() - startedAtMs), { signal, ref: false })
    }
  }
  return jobs.start({
    name: 'change-index-check',
    failure: 'the change index cannot be built, so the trash, rewinds and the mass deletion alarm are slow',
    waitMs: () => pollMs,
    async run(signal) {
      const nowMs = Date.now()
      const everyMs = Math.min(everyMsMax, (retention.eraseAfterMs ?? Number.POSITIVE_INFINITY) / 2)
      if (!(await isReady())) return 'idle'
      // A time in the future comes from a wrong clock.
      if (checkedAtMs !== undefined && checkedAtMs <= nowMs && nowMs < checkedAtMs + everyMs) return 'idle'
      // A new index has just been read from the logs.
      if (checkedAtMs !== undefined && !(await check(signal))) return 'skipped'
      checkedAtMs = nowMs
      await file.tryWrite({ checkedAtMs }, 'the time of the check of the change index could not be saved')
      return undefined
    },
  })
}

// Requests a URL at intervals while all is well, so that a monitor elsewhere notices when that ends, also if the machine has died.
import type { Secret } from '@backpack/protocol'
import { retryAfterMsOf, WebhookError, sendWebhook } from '@backpack/store-client'
import type { PeriodicJob } from '@backpack/system'
import type { CoreContext } from '../core-context.js'
import type { Alarm, AlarmCode } from '../alarms/alarm.js'

export type HeartbeatContext = Pick<CoreContext, 'alarms' | 'nodeStats' | 'served' | 'jobs' | 'limits'>

/** After a beat that was withheld or has failed, the next attempt comes this many times sooner. */
const retryDivisor = 6

const codesOfOutage: readonly AlarmCode[] = ['NODE_DOWN', 'NODE_NOT_READY', 'CRASH_LOOP']

/** Without a URL for alerts, only the heartbeat can report that work fails. */
const codesOfFailingWork: readonly AlarmCode[] = [
  'JOB_FAILING',
  'BACKUP_FAILING',
  'BACKUP_DAMAGED',
  'BACKUP_LATE',
  'ERASURE_LATE',
  'EVENTS_DELAYED',
  'REPAIR_INCOMPLETE',
  'RESTART_NEEDED',
  'SCRUB_LATE',
  'TASKS_LATE',
  'TASKS_PARKED',
]

interface HeartbeatOptions {
  readonly url: Secret
  readonly isReady: () => Promise<boolean>
  readonly hasAlerts: () => boolean
}

/** The caller closes the job. */
export function startHeartbeat(
  { alarms, nodeStats, served, jobs, limits }: HeartbeatContext,
  { url, isReady, hasAlerts }: HeartbeatOptions,
): PeriodicJob {
  /** On the clock of performance.now(). */
  let dueAtMs = 0
  return jobs.start({
    name: 'heartbeat',
    failure: 'the heartbeat cannot be delivered',
    waitMs: () => dueAtMs - performance.now(),
    async run(signal) {
      const startedAtMs = performance.now()
      dueAtMs = startedAtMs + limits.heartbeatEveryMs / retryDivisor
      // A node counts as reachable until a request to it has failed.
      await nodeStats.pollNow()
      if (!(await isReady())) return 'skipped'
      const { alarms: all, expected } = await alarms.look()
      const unexpected = all.filter((alarm) => !expected.includes(alarm))
      if (unexpected.some((alarm) => stopsHeartbeat(alarm, hasAlerts()))) return 'skipped'
      // The alarm that explains failing requests may be only a warning.
      const { failingAfterMs } = limits
      if (served.outcomes.failing(failingAfterMs).some(({ failedAgoMs }) => failedAgoMs < failingAfterMs))
        return 'skipped'
      const response = await sendWebhook(url, { signal }).catch((error: unknown) => {
        dueAtMs = Math.max(dueAtMs, performance.now() + retryAfterMsOf(error))
        throw error
      })
      // Healthchecks says this with the status 200.
      if (response.trim() === 'OK (not found)')
        throw new WebhookError(
          'HTTP_404',
          'The monitor does not know this check, so it would not notice a missing heartbeat',
        )
      dueAtMs = startedAtMs + limits.heartbeatEveryMs
      return undefined
    },
  })
}

function stopsHeartbeat({ code, severity, job }: Alarm, hasAlerts: boolean): boolean {
  if (severity === 'critical' || codesOfOutage.includes(code) || job === 'alerts') return true
  // A heartbeat that has failed must be tried again, or its alarm would never end.
  return !hasAlerts && codesOfFailingWork.includes(code) && job !== 'heartbeat'
}

// Requests a URL at intervals while all is well, so that a monitor elsewhere notices when that ends, also if the machine has died.
import type { Secret } from '@backpack/protocol'
import { type PeriodicJob, sendWebhook } from '@backpack/system'
import type { CoreContext } from '../core-context.js'
import type { Alarm, AlarmCode } from '../alarms/alarm.js'

export type HeartbeatContext = Pick<CoreContext, 'alarms' | 'nodeStats' | 'jobs' | 'limits'>

/** After a beat that was withheld or has failed, the next attempt comes this many times sooner. */
const retryDivisor = 6

const codesOfMissingDisk: readonly AlarmCode[] = ['NODE_DOWN', 'NODE_NOT_READY']

/** The caller closes the job. */
export function startHeartbeat(
  { alarms, nodeStats, jobs, limits }: HeartbeatContext,
  { url, isReady }: { readonly url: Secret; readonly isReady: () => Promise<boolean> },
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
      if (!(await isReady()) || (await alarms.look()).alarms.some(stopsHeartbeat)) return 'skipped'
      await sendWebhook(url, { signal })
      dueAtMs = startedAtMs + limits.heartbeatEveryMs
      return undefined
    },
  })
}

function stopsHeartbeat({ code, severity }: Alarm): boolean {
  return severity === 'critical' || codesOfMissingDisk.includes(code)
}

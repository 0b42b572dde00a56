// Event loop lag, under the metric names of prom-client. prom-client wakes the process a hundred times a second to find out. Here only
// a busy process is measured, so that an idle one can sleep.
import { monitorEventLoopDelay, performance } from 'node:perf_hooks'
import { Gauge, type Registry } from 'prom-client'
import { shareTick } from '@backpack/system'

const checkEveryMs = 1_000
const busyRatio = 0.1
/** With this period, the timer of prom-client never fires. */
export const neverMs = 2 ** 31 - 1
const kinds = ['min', 'max', 'mean', 'stddev', 'p50', 'p90', 'p99'] as const

/** Replaces the metrics that collectDefaultMetrics() has added. */
export function measureEventLoopLag(registry: Registry): void {
  const delays = monitorEventLoopDelay()
  let before = performance.eventLoopUtilization()
  shareTick(checkEveryMs, () => {
    const { utilization } = performance.eventLoopUtilization(before)
    before = performance.eventLoopUtilization()
    if (utilization > busyRatio) delays.enable()
    else delays.disable()
  })

  const valueOf = (kind: (typeof kinds)[number]): number => {
    if (delays.count === 0) return 0
    const { min, max, mean, stddev } = delays
    const values = { min, max, mean, stddev }
    const ns = kind in values ? values[kind as keyof typeof values] : delays.percentile(Number(kind.slice(1)))
    return ns / 1e9
  }
  for (const [at, kind] of kinds.entries()) {
    const name = `nodejs_eventloop_lag_${kind}_seconds`
    registry.removeSingleMetric(name)
    const isLast = at === kinds.length - 1
    new Gauge({
      name,
      help: `Event loop delay since the last scrape, while the process was busy: ${kind}`,
      registers: [registry],
      collect() {
        this.set(valueOf(kind))
        if (isLast) delays.reset()
      },
    })
  }
}

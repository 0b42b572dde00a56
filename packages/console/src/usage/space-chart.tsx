import type { VNode } from 'preact'
import { Chart } from '../components/chart.js'
import type { Series } from '../components/plot-options.js'
import { dayMs, formatBytes, formatForecast } from '../format.js'
import type { TrafficReport } from '../server/responses.js'

const aheadDaysMax = 90
/** A capacity far above the used space would flatten its line. */
const capacityFactorMax = 4

/** The used space, continued in a straight line to the time at which the server expects to be full. */
export function SpaceChart({
  space: { samples, capacityBytes, fullAtMs },
}: Pick<TrafficReport, 'space'>): VNode {
  const now = samples.at(-1)
  if (now === undefined) return <p class="card soft">The used space is unknown at the moment.</p>
  const remainingMs = Math.max(0, (fullAtMs ?? 0) - now.atMs)
  const ahead = Array.from({ length: Math.min(aheadDaysMax, Math.ceil(remainingMs / dayMs)) }, (_, at) => {
    const afterMs = Math.min(remainingMs, (at + 1) * dayMs)
    return {
      atMs: now.atMs + afterMs,
      usedBytes: now.usedBytes + ((capacityBytes - now.usedBytes) * afterMs) / remainingMs,
    }
  })
  const points = [...samples, ...ahead]
  const series: Series[] = [
    { label: 'Used', shape: 'area', values: points.map((_, at) => samples[at]?.usedBytes) },
  ]
  if (ahead.length > 0) {
    const values = points.map(({ atMs, usedBytes }) => (atMs < now.atMs ? undefined : usedBytes))
    series.push({ label: 'Forecast', shape: 'dashes', values })
  }
  if (capacityBytes > 0 && points.some(({ usedBytes }) => usedBytes * capacityFactorMax >= capacityBytes))
    series.push({
      label: 'Capacity',
      shape: 'dashes',
      colour: 'critical',
      values: points.map(() => capacityBytes),
    })
  const observedDays = (now.atMs - (samples[0] ?? now).atMs) / dayMs
  const isProvisional = fullAtMs !== undefined && observedDays < 7
  const noForecast = observedDays < 1 ? 'A forecast follows after the first day' : 'Not growing'
  const headline = fullAtMs === undefined ? noForecast : formatForecast(now.atMs, fullAtMs)
  return (
    <ul>
      <Chart
        title="Space"
        headline={headline}
        unit="bytes"
        timesMs={points.map(({ atMs }) => atMs)}
        series={series}
      >
        {formatBytes(now.usedBytes)} of {formatBytes(capacityBytes)} used, counting each photo once.
        {isProvisional && ' In its first week, the forecast may take a single import for steady growth.'}
      </Chart>
    </ul>
  )
}

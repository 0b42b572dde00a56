import type { VNode } from 'preact'
import { Chart } from '../components/chart.js'
import type { Series } from '../components/plot-options.js'
import { countOf, formatBytes, formatDay, formatNumber } from '../format.js'
import type { TrafficCounts, TrafficDay } from '../server/responses.js'
import { dayOf, type Period, sumOf, timesOf } from './periods.js'

/** `days` are those of the period that have figures. */
export function DailyCharts({ days, period }: { days: readonly TrafficDay[]; period: Period }): VNode {
  if (days.length === 0) return <p class="card soft">There are no figures for this period.</p>
  const timesMs = timesOf(period)
  const byDay = new Map(days.map((figures) => [figures.day, figures]))
  const bars = (
    label: string,
    figure: Exclude<keyof TrafficDay, 'day'>,
    style?: Partial<Series>,
  ): Series => ({
    label,
    shape: 'bars',
    values: timesMs.map((atMs) => byDay.get(dayOf(atMs))?.[figure] ?? null),
    ...style,
  })
  const sum = (counter: keyof TrafficCounts) => sumOf(days, counter)
  function peak(counter: keyof TrafficCounts, format: (value: number) => string): string {
    const busiest = days.reduce((most, each) => (each[counter] >= most[counter] ? each : most))
    return busiest[counter] === 0 ? 'None' : `Peak ${format(busiest[counter])} on ${formatDay(busiest.day)}`
  }
  const bytes = (total: number | undefined) =>
    ({ timesMs, unit: 'bytes', headline: total === undefined ? 'Unknown' : formatBytes(total) }) as const
  const count = (total: number) => ({ timesMs, unit: 'count', headline: formatNumber(total) }) as const
  const counted = days.findLast(({ storedBytes }) => storedBytes !== undefined)
  const variants = sum('variantHits') + sum('variantMisses')
  return (
    <ul class="cards">
      <Chart title="Sent" {...bytes(sum('bytesOut'))} series={[bars('Sent', 'bytesOut')]}>
        {peak('bytesOut', formatBytes)}
      </Chart>
      <Chart title="Received" {...bytes(sum('bytesIn'))} series={[bars('Received', 'bytesIn')]}>
        {peak('bytesIn', formatBytes)}
      </Chart>
      <Chart
        title="Stored"
        {...bytes(counted?.storedBytes)}
        series={[bars('Stored', 'storedBytes', { shape: 'area' })]}
      >
        {counted ? `On ${formatDay(counted.day)}` : 'Not counted yet'}
      </Chart>
      <Chart
        title="Requests"
        {...count(sum('requests'))}
        series={[bars('Requests', 'requests', { colour: 'info' })]}
      >
        {peak('requests', formatNumber)}
      </Chart>
      <Chart
        title="Errors"
        {...count(sum('clientErrors') + sum('serverErrors'))}
        series={[
          bars('Server', 'serverErrors', { colour: 'critical' }),
          bars('Client', 'clientErrors', { colour: 'edge' }),
        ]}
      >
        With {countOf(sum('serverErrors'), 'server error')}
      </Chart>
      <Chart
        title="Variants"
        {...count(variants)}
        series={[
          bars('Hits', 'variantHits', { colour: 'info' }),
          bars('Misses', 'variantMisses', { colour: 'edge' }),
        ]}
      >
        {variants === 0
          ? 'None requested'
          : `${formatNumber((100 * sum('variantHits')) / variants)} % from the cache`}
      </Chart>
    </ul>
  )
}

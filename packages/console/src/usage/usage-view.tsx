// The traffic and the growth of all buckets or of one, day by day.
import type { ComponentChildren, VNode } from 'preact'
import { useState } from 'preact/hooks'
import { Failure, Heading, type Parent } from '../components/layout.js'
import { countOf, formatBytes, formatDay, formatGrowth, formatTime } from '../format.js'
import { useLoad } from '../hooks.js'
import { navigate, type Route } from '../route.js'
import { getJson } from '../server/requests.js'
import type { TrafficReport } from '../server/responses.js'
import { currentSession } from '../session.js'
import { DailyCharts } from './daily-charts.js'
import { dayOf, daysIn, lastDays, monthBefore, type Period, periodsAt, sumOf, timesOf } from './periods.js'
import { SpaceChart } from './space-chart.js'
import { BucketLink, BucketTable, DayTable } from './usage-tables.js'

/** Each request reads the stored figures of every machine. */
const everyMs = 60_000

export function UsageView({ route }: { route: Route }): VNode {
  const { bucket = '' } = route
  // The first response replaces the browser's time, which may be wrong.
  const [nowMs, setNowMs] = useState(Date.now())
  const periods = periodsAt(nowMs)
  const period = periods.find(({ id }) => id === route.period) ?? lastDays(nowMs, 30)
  const names = new Set(['', ...currentSession().buckets.map(({ name }) => name), bucket])
  const change = (changed: Route) => navigate({ ...route, ...changed }, { replace: true })
  return (
    <>
      <Heading title={bucket === '' ? 'Usage' : `Usage of ${bucket}`}>
        <select
          aria-label="Bucket"
          value={bucket}
          onChange={(event) => change({ bucket: event.currentTarget.value })}
        >
          {[...names].map((name) => (
            <option value={name}>{name || 'All buckets'}</option>
          ))}
        </select>
        <select
          aria-label="Period"
          value={period.id}
          onChange={(event) => change({ period: event.currentTarget.value })}
        >
          {periods.map(({ id, label }) => (
            <option value={id}>{label}</option>
          ))}
        </select>
      </Heading>
      <Report
        key={`${bucket} ${period.from} ${period.to}`}
        bucket={bucket}
        period={period}
        onTime={setNowMs}
      />
    </>
  )
}

interface Choice {
  /** Empty for all buckets. */
  readonly bucket: string
  readonly period: Period
}

function Report({ bucket, period, onTime }: Choice & { onTime: (atMs: number) => void }): VNode {
  const {
    value: report,
    error,
    reload,
  } = useLoad(async (signal) => {
    const query = { from: period.from, to: period.to, ...(bucket !== '' && { bucket }) }
    const loaded = await getJson<TrafficReport>('traffic', { query, signal })
    onTime(loaded.atMs)
    return loaded
  }, everyMs)
  if (report === undefined)
    return error ? <Failure message={error} onRetry={reload} /> : <p class="soft">Loading …</p>
  const days = daysIn(period, report.days)
  const { counted } = report.machines
  return (
    <div class="stack usage">
      <Failure message={error && `${error} Showing data from ${formatTime(report.atMs)}.`} onRetry={reload} />
      {caveatsOf(report).map((caveat) => (
        <p class="message warning" role="status">
          {caveat}
        </p>
      ))}
      <Glance report={report} bucket={bucket} period={period} />
      <h2>{period.label}</h2>
      {bucket === '' && report.buckets.length > 0 && <BucketTable buckets={report.buckets} />}
      <DailyCharts days={days} period={period} />
      <small>
        Days are in UTC.
        {days.length < timesOf(period).length && ' Shaded days have no figures.'}
        {counted.length > 0 && ` Counted machines: ${counted.join(', ')}.`}
      </small>
      <details>
        <summary>Daily figures</summary>
        <DayTable days={days} />
      </details>
      {bucket === '' && [<h2>Forecast</h2>, <SpaceChart space={report.space} />]}
    </div>
  )
}

/** Why the figures may be too low. */
function caveatsOf({ machines: { missing }, damagedDays, isStored }: TrafficReport): string[] {
  const absent = missing.map((host) => `${host} is unreachable`).join(', ')
  const damaged =
    damagedDays.length > 3
      ? countOf(damagedDays.length, 'day')
      : damagedDays.map((day) => formatDay(day)).join(' and ')
  return [
    absent && `The traffic of ${countOf(missing.length, 'machine')} is missing: ${absent}.`,
    damaged && `The figures of ${damaged} are incomplete, because a file could not be read.`,
    isStored ? '' : 'These figures cover only this process, since its start. Use Prometheus for a history.',
  ].filter(Boolean)
}

function Glance({ report, bucket, period }: Choice & { report: TrafficReport }): VNode {
  const { day, storedBytes, objects } = report.days.findLast((each) => each.storedBytes !== undefined) ?? {}
  const stored =
    day === undefined || day === dayOf(report.atMs) ? 'Stored now' : `Stored on ${formatDay(day)}`
  const [fastest] = report.buckets
    .flatMap(({ name, growthBytes }) =>
      growthBytes !== undefined && [name, ''].includes(bucket) ? { name, growthBytes } : [],
    )
    .sort((a, b) => b.growthBytes - a.growthBytes)
  const growth = fastest && formatGrowth(fastest.growthBytes)
  // The figures may begin within the period.
  const growthDays = timesOf(period).filter((atMs) => dayOf(atMs) >= (report.days[0]?.day ?? '')).length
  function sentIn(month: Period, whole: string): VNode {
    const days = daysIn(month, report.days)
    const { length } = timesOf(month)
    return (
      <Figure
        title={`Sent in ${formatDay(month.from, { month: 'long' })}`}
        value={days[0] && formatBytes(sumOf(days, 'bytesOut'))}
      >
        {days.length < length ? `${days.length} of ${countOf(length, 'day')} counted` : whole}
      </Figure>
    )
  }
  return (
    <ul class="cards glance" aria-label="Summary">
      {sentIn(monthBefore(report.atMs, 1), 'The whole month')}
      {sentIn(monthBefore(report.atMs, 0), 'So far')}
      <Figure title={stored} value={storedBytes === undefined ? undefined : formatBytes(storedBytes)}>
        {objects === undefined ? 'Not counted yet' : countOf(objects, 'object')}
      </Figure>
      {bucket !== '' ? (
        <Figure title="Growth" value={growth}>
          {growth === undefined ? period.label : `In ${countOf(growthDays, 'day')}`}
        </Figure>
      ) : fastest && fastest.growthBytes > 0 ? (
        <Figure title="Grows most" value={<BucketLink name={fastest.name} />}>
          {growth} in {countOf(growthDays, 'day')}
        </Figure>
      ) : (
        <Figure title="Grows most" value={fastest && 'None'}>
          {period.label}
        </Figure>
      )}
    </ul>
  )
}

function Figure({ title, value, children }: Parent<{ title: string; value: ComponentChildren }>): VNode {
  return (
    <li class="card">
      <h2 class="soft">{title}</h2>
      <div class="number">{value ?? 'Unknown'}</div>
      <p class="soft">{children}</p>
    </li>
  )
}

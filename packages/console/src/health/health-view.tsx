// The verdict, the problems, whether the photos are safe, traffic, shards, and the internals.
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { Chart } from '../components/chart.js'
import { Badge, Button, Failure, Heading, WithCommands } from '../components/layout.js'
import { type Plotted, units } from '../components/plot-options.js'
import { type Row, Table } from '../components/table.js'
import { countOf, formatBytes, formatDuration, formatNumber, formatTime, withLocalTimes } from '../format.js'
import { useLoad } from '../hooks.js'
import { getJson } from '../server/requests.js'
import type { Alarm, Health, Job, Safety, Sample, ShardHealth } from '../server/responses.js'
import { EventsCard } from './events-card.js'
import { GenerationCard } from './generation-card.js'
import { sessionState } from '../session.js'
import { RewindButton } from '../rewind/rewind-button.js'
import { countRisks, SafetyCards } from './safety.js'
import { VariantsCard } from './variants-card.js'
import { verdictOf } from './verdict.js'
import { WorkCard } from './work-card.js'

const everyMs = 2_000
/** This request queries every store. */
const safetyEveryMs = 10_000
const timeoutMs = 5_000
/** Rates are means over at least this time. */
const rateMsMin = 5_000

export function HealthView(): VNode {
  const [isPaused, setPaused] = useState(false)
  const load = (signal: AbortSignal) => getJson<Health>('health', { signal, timeoutMs })
  const { value: health, error, isLoading } = useLoad(load, isPaused ? undefined : everyMs)
  const loadSafety = (signal: AbortSignal) => getJson<Safety>('safety', { signal })
  const safety = useLoad(loadSafety, isPaused ? undefined : safetyEveryMs)
  const problems = health?.alarms.filter(({ severity }) => severity !== 'info').length ?? 0
  const time = health && new Date(health.atMs).toLocaleTimeString()
  return (
    <>
      <Heading title={problems === 0 ? 'Health' : `(${problems}) Health`} content="Health">
        <small>{time}</small>
        <Button label={isPaused ? 'Resume' : 'Pause'} onClick={() => setPaused(!isPaused)} />
      </Heading>
      {isLoading && <p class="soft">Loading …</p>}
      <Failure message={error && time ? `${error} Showing data from ${time}.` : error} />
      <Failure message={error === undefined ? safety.error : undefined} />
      {health !== undefined && (
        <Report
          health={health}
          safety={safety.value}
          isStale={(error ?? safety.error) !== undefined}
          isPaused={isPaused}
        />
      )}
    </>
  )
}

interface ReportProps {
  readonly health: Health
  readonly safety: Safety | undefined
  /** Whether the last request for either of them has failed. */
  readonly isStale: boolean
}

function VerdictLine({ health, safety, isStale }: ReportProps): VNode {
  const { alarms, jobs, queue, underReplicated } = health
  const uncertain = safety?.backups?.targets.filter(({ isUncertain }) => isUncertain) ?? []
  const notices = [...jobs.filter(({ failing }) => failing), ...uncertain, ...health.imageProblems]
  const { kind, text } = verdictOf({
    severities: [...alarms.map(({ severity }) => severity), ...notices.map(() => 'info' as const)],
    isComplete:
      !isStale &&
      underReplicated !== null &&
      queue.figures !== null &&
      (safety?.space.disks ?? []).every(({ isUp }) => isUp),
  })
  if (kind === 'good' && safety === undefined)
    return (
      <p class="message info" role="status">
        Checking …
      </p>
    )
  const risks = (safety === undefined ? 0 : countRisks(safety)) + (health.variantCache?.warning ? 1 : 0)
  const copies = underReplicated ? ` Copies are missing for ${countOf(underReplicated, 'photo')}.` : ''
  const advice = kind === 'good' && risks > 0 ? ` See ${countOf(risks, 'risk')} below.` : ''
  return (
    <p class={`message ${kind}`} role="status">
      {text + copies + advice}
    </p>
  )
}

function Report({ health, safety, isStale, isPaused }: ReportProps & { isPaused: boolean }): VNode {
  const { alarms, shards, servers, daemons, jobs, atMs } = health
  const notices = health.imageProblems.map((problem): Alarm => ({ ...problem, severity: 'info' }))
  const problems = [...alarms, ...notices]
  const failing = jobs.filter((job) => job.failing)
  const jobsTable = (label: string, shown: readonly Job[]) => (
    <Table
      label={label}
      rows={shown.map((job) => jobRow(job, atMs))}
      isWarning={(row) => row['State'] === 'failing'}
    />
  )
  return (
    <div class="health">
      <VerdictLine health={health} safety={safety} isStale={isStale} />
      {problems.length > 0 && (
        <ul class="stack" aria-label="Problems">
          {problems.map((alarm) => (
            <AlarmItem alarm={alarm} atMs={atMs} />
          ))}
        </ul>
      )}
      {failing.length > 0 && [<h2>Failing jobs</h2>, jobsTable('Failing jobs', failing)]}
      {/* The health page of a coordinator's plain port has no session, and must not name objects. */}
      {sessionState.value.session && <GenerationCard isPaused={isPaused} />}
      {safety && <SafetyCards safety={safety} />}
      {health.variantCache && <VariantsCard cache={health.variantCache} />}
      {health.work.length > 0 && <WorkCard health={health} />}
      {health.events.length > 0 && (
        <div class="cards safety">
          {health.events.map((events) => (
            <EventsCard key={events.bucket} events={events} />
          ))}
        </div>
      )}
      <h2>Traffic in the last hour</h2>
      <Traffic health={health} />
      {servers.length > 1 && (
        <>
          <h2>Shards</h2>
          <ul class="cards">
            {shards.map((shard) => (
              <ShardItem key={shard.id} shard={shard} health={health} />
            ))}
          </ul>
        </>
      )}
      <details>
        <summary>Details</summary>
        <Table label="Daemons" rows={daemons.map((daemon) => daemonRow(daemon, atMs))} />
        {jobsTable('Background jobs', jobs)}
      </details>
    </div>
  )
}

function AlarmItem({ alarm, atMs }: { alarm: Alarm; atMs: number }): VNode {
  const { severity, message, remedy, sinceMs } = alarm
  return (
    <li class="card">
      <Badge kind={`severity ${severity}`} label={severity} /> <strong>{withLocalTimes(message)}</strong>
      <p>
        <WithCommands text={remedy} />
      </p>
      <RewindButton alarm={alarm} />{' '}
      {sinceMs !== undefined && (
        <small>{`For ${formatDuration(atMs - sinceMs)}, since ${formatTime(sinceMs)}`}</small>
      )}
    </li>
  )
}

function Traffic({ health: { history, shards, servers, queue } }: { health: Health }): VNode {
  const { total, parked = 0, oldestAgeMs = 0 } = queue.figures ?? {}
  const uploaded = formatBytes(ratesOf(history, 'uploadedBytes').at(-1)?.[1] ?? 0)
  const capacity = formatBytes(shards.reduce((sum, shard) => sum + (shard.capacityBytes ?? 0), 0))
  const used = history.map(({ atMs, usedBytes }): Point => [atMs, usedBytes])
  const oldest = total ? `The oldest has waited ${formatDuration(oldestAgeMs)}` : 'No pending tasks'
  const tasks = oldest + (parked > 0 ? `; ${formatNumber(parked)} parked` : '')
  return (
    <ul class="cards compact">
      <Chart {...lastHour('Uploads', 'rate', ratesOf(history, 'uploads'))}>
        {uploaded}/s through this machine
      </Chart>
      <Chart {...lastHour('Reads', 'rate', ratesOf(history, 'reads'))}>Originals and variants sent</Chart>
      <Chart {...lastHour('Disk use', 'bytes', used)}>Of {capacity}, counting each photo once</Chart>
      {servers.length > 1 && (
        <li class="card">
          <h3>Copies in the queue</h3>
          <div class="number">{total === undefined ? 'Unknown' : formatNumber(total)}</div>
          <p class="soft">{total === undefined ? 'The queue is unreachable' : tasks}</p>
        </li>
      )}
    </ul>
  )
}

type Point = readonly [atMs: number, value: number]

function lastHour(title: string, unit: Plotted['unit'], points: readonly Point[]) {
  const values = points.map(([, value]) => value)
  const latest = values.at(-1)
  const headline = latest === undefined ? '…' : units[unit].exact(latest)
  const series = [{ label: title, shape: 'area', values }] as const
  return { title, headline, unit, series, scale: 'minutes', timesMs: points.map(([atMs]) => atMs) } as const
}

function ratesOf(history: readonly Sample[], counter: keyof Sample): Point[] {
  return history.flatMap((sample, at): Point[] => {
    const earlier = history
      .slice(Math.max(0, at - 2), at)
      .findLast(({ atMs }) => sample.atMs - atMs >= rateMsMin)
    if (earlier === undefined) return []
    return [[sample.atMs, ((sample[counter] - earlier[counter]) * 1000) / (sample.atMs - earlier.atMs)]]
  })
}

function ShardItem({ shard, health: { servers, alarms } }: { shard: ShardHealth; health: Health }): VNode {
  const { id, capacityBytes, currentBytes, readOnly, nodes, leaving, photos, underReplicated, repair } = shard
  const used = capacityBytes
    ? `${formatBytes(currentBytes)} of ${formatBytes(capacityBytes)} used (${Math.round((currentBytes / capacityBytes) * 100)} %)`
    : `${formatBytes(currentBytes)} used; its capacity is unknown`
  function stateOf(node: string): [string, string] {
    if (servers.find((server) => server.id === node)?.up !== true) return ['down', 'critical']
    const hasAlarm = alarms.some((alarm) => alarm.node === node && alarm.severity !== 'info')
    return hasAlarm ? ['up, see above', 'warning'] : ['up', 'good']
  }
  const states = [
    ...nodes.map((node) => [node, ...stateOf(node)]),
    ...leaving.map((node) => [node, 'leaving', 'info']),
  ]
  const complete = `${photos === null ? 'Photos' : countOf(photos, 'photo')}, with ${nodes.length === 1 ? '1 copy' : `${nodes.length} copies`} each`
  const short = underReplicated === null ? 'An unknown number of photos' : countOf(underReplicated, 'photo')
  const rest = repair?.restMs === undefined ? '' : `, about ${formatDuration(repair.restMs)} left`
  return (
    <li class="card">
      <h3>{`Shard ${id}${readOnly ? ', read-only' : ''}`}</h3>
      <progress aria-hidden="true" max={capacityBytes || 1} value={capacityBytes ? currentBytes : 0} />
      <p>{used}</p>
      {underReplicated === 0 && <p class="soft">{complete}</p>}
      {underReplicated !== 0 && <p class="warning">{short} with too few copies</p>}
      {repair?.phase === 'comparing' && <p>Its copies are being compared</p>}
      {repair?.phase === 'copying' && (
        <p>
          Being repaired: {formatNumber(repair.done)} of {formatNumber(repair.total)} copies made{rest}
        </p>
      )}
      <ul class="row nodes" aria-label={`Copies of shard ${id}`}>
        {states.map(([node, state, kind]) => (
          <li class={`badge ${kind}`}>{`${servers.find((server) => server.id === node)?.name}: ${state}`}</li>
        ))}
      </ul>
    </li>
  )
}

function daemonRow(daemon: Health['daemons'][number], atMs: number): Row {
  const { kind, hostname, url, startedAtMs, packageVersion } = daemon
  const uptime = formatDuration(atMs - startedAtMs)
  return { Daemon: kind, Host: hostname, Address: url, Uptime: uptime, Version: packageVersion }
}

function jobRow({ name, running, failing, lastRunAtMs, nextRunAtMs, lastError }: Job, atMs: number): Row {
  const ago = (thenMs?: number) => (thenMs === undefined ? 'not yet' : `${formatDuration(atMs - thenMs)} ago`)
  const next = nextRunAtMs === undefined ? 'when needed' : `in ${formatDuration(nextRunAtMs - atMs)}`
  const details = [lastError?.code, ago(lastError?.atMs)].filter(Boolean).join(', ')
  return {
    Job: name,
    State: failing ? 'failing' : 'ok',
    'Last run': ago(lastRunAtMs),
    'Next run': running ? 'running' : next,
    'Last error': lastError && `${lastError.message} (${details})`,
  }
}

// Problems, shards, traffic, daemons and background jobs, refreshed every two seconds.
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { Failure, Heading, Table } from '../components/layout.js'
import { countOf, formatBytes, formatDuration, formatNumber, formatTime } from '../format.js'
import { useLoad } from '../hooks.js'
import { getJson } from '../server/requests.js'
import type { Alarm, Health, Job, Sample, ShardHealth } from '../server/responses.js'
import { Chart, type Point } from './chart.js'

const everyMs = 2_000
const timeoutMs = 5_000
/** Rates are means over at least this time. */
const rateMsMin = 5_000

export function HealthView(): VNode {
  const [isPaused, setPaused] = useState(false)
  const { value: health, error } = useLoad(
    (signal) => getJson<Health>('health', { signal, timeoutMs }),
    [],
    isPaused ? undefined : everyMs,
  )
  const problems = health?.alarms.filter(({ severity }) => severity !== 'info').length ?? 0
  const time = health && new Date(health.atMs).toLocaleTimeString()
  return (
    <>
      <Heading title={problems === 0 ? 'Health' : `(${problems}) Health`} content="Health">
        <small>{time}</small>
        <button type="button" onClick={() => setPaused(!isPaused)}>
          {isPaused ? 'Resume' : 'Pause'}
        </button>
      </Heading>
      {error !== undefined && (
        <Failure message={time === undefined ? error : `${error} Showing data from ${time}.`} />
      )}
      {health !== undefined && <Cluster health={health} problems={problems} />}
    </>
  )
}

function Cluster({ health, problems }: { health: Health; problems: number }): VNode {
  const { alarms, shards, daemons, jobs, underReplicated, atMs } = health
  const copies = underReplicated ? `, ${countOf(underReplicated, 'photo')} with too few copies` : ''
  const kind = problems === 0 && copies === '' ? 'good' : (alarms[0]?.severity ?? 'warning')
  return (
    <div class="health">
      <p class={`message ${kind}`} role="status">
        {(problems === 0 ? 'No problems' : countOf(problems, 'problem')) + copies}
      </p>
      {alarms.length > 0 && (
        <ul class="stack" aria-label="Problems">
          {alarms.map((alarm) => (
            <AlarmItem alarm={alarm} atMs={atMs} />
          ))}
        </ul>
      )}
      <h2>Traffic</h2>
      <Traffic health={health} />
      <h2>Shards</h2>
      <ul class="cards">
        {shards.map((shard) => (
          <ShardItem key={shard.id} shard={shard} health={health} />
        ))}
      </ul>
      <h2>Daemons</h2>
      <Table label="Daemons" heads={['Daemon', 'Host', 'Address', 'Uptime', 'Version']}>
        {daemons.map(({ kind, hostname, url, startedAtMs, packageVersion }) => (
          <tr>
            {[kind, hostname, url, formatDuration(atMs - startedAtMs), packageVersion].map((cell) => (
              <td>{cell}</td>
            ))}
          </tr>
        ))}
      </Table>
      <h2>Background jobs of this process</h2>
      <Table label="Background jobs" heads={['Job', 'State', 'Last run', 'Next run', 'Last error']}>
        {jobs.map((job) => (
          <JobRow job={job} atMs={atMs} />
        ))}
      </Table>
    </div>
  )
}

function AlarmItem({
  alarm: { severity, message, remedy, sinceMs },
  atMs,
}: {
  alarm: Alarm
  atMs: number
}): VNode {
  return (
    <li class="card">
      <span class={`badge severity ${severity}`}>{severity}</span> <strong>{message}</strong>
      <p>{remedy.split('`').map((part, at) => (at % 2 === 0 ? part : <code>{part}</code>))}</p>
      {sinceMs !== undefined && (
        <small>
          For {formatDuration(atMs - sinceMs)}, since {formatTime(sinceMs)}
        </small>
      )}
    </li>
  )
}

function Traffic({
  health: {
    history,
    shards,
    queue: { figures },
  },
}: {
  health: Health
}): VNode {
  const perSecond = (value: number) => `${formatNumber(value)}/s`
  const uploadedBytes = ratesOf(history, 'uploadedBytes').at(-1)?.[1] ?? 0
  const capacityBytes = shards.reduce((sum, shard) => sum + (shard.capacityBytes ?? 0), 0)
  const oldest = figures?.total
    ? `The oldest has waited ${formatDuration(figures.oldestAgeMs)}`
    : 'No pending tasks'
  return (
    <ul class="cards compact">
      <Chart
        title="Uploads"
        points={ratesOf(history, 'uploads')}
        format={perSecond}
        note={`${formatBytes(uploadedBytes)}/s through this coordinator`}
      />
      <Chart
        title="Reads"
        points={ratesOf(history, 'reads')}
        format={perSecond}
        note="Originals through this coordinator"
      />
      <Chart
        title="Disk use"
        points={history.map(({ atMs, usedBytes }) => [atMs, usedBytes])}
        format={formatBytes}
        note={`Of ${formatBytes(capacityBytes)}, not counting replicas`}
      />
      <li class="card">
        <h3>Copies in the queue</h3>
        <div class="number">{figures === null ? 'Unknown' : formatNumber(figures.total)}</div>
        <p class="soft">
          {figures === null
            ? 'The queue is unreachable'
            : oldest + (figures.parked > 0 ? `; ${formatNumber(figures.parked)} parked` : '')}
        </p>
      </li>
    </ul>
  )
}

function ratesOf(history: readonly Sample[], counter: keyof Sample): Point[] {
  return history.flatMap((sample, at): Point[] => {
    const earlier = [history[at - 1], history[at - 2]].find(
      (each) => each && sample.atMs - each.atMs >= rateMsMin,
    )
    return earlier
      ? [[sample.atMs, ((sample[counter] - earlier[counter]) * 1000) / (sample.atMs - earlier.atMs)]]
      : []
  })
}

function ShardItem({ shard, health: { servers, alarms } }: { shard: ShardHealth; health: Health }): VNode {
  const { id, capacityBytes, currentBytes, readOnly, nodes, leaving, photos, underReplicated, repair } = shard
  const used = capacityBytes
    ? `${formatBytes(currentBytes)} of ${formatBytes(capacityBytes)} used (${Math.round((currentBytes / capacityBytes) * 100)} %)`
    : `${formatBytes(currentBytes)} used; its capacity is unknown`
  function stateOf(node: string): [string, string] {
    if (servers.find((server) => server.id === node)?.up !== true) return ['down', 'critical']
    return alarms.some((alarm) => alarm.node === node && alarm.severity !== 'info')
      ? ['up, see above', 'warning']
      : ['up', 'good']
  }
  const states = [
    ...nodes.map((node) => [node, ...stateOf(node)]),
    ...leaving.map((node) => [node, 'leaving', 'info']),
  ]
  const rest = repair?.restMs === undefined ? '' : `, about ${formatDuration(repair.restMs)} left`
  return (
    <li class="card">
      <h3>
        Shard {id}
        {readOnly && ', read-only'}
      </h3>
      <progress aria-hidden="true" max={capacityBytes || 1} value={capacityBytes ? currentBytes : 0} />
      <p>{used}</p>
      {underReplicated === 0 ? (
        <p class="soft">
          {photos === null ? 'All copies exist' : `${countOf(photos, 'photo')}, fully replicated`}
        </p>
      ) : (
        <p class="warning">
          {underReplicated === null ? 'An unknown number of photos' : countOf(underReplicated, 'photo')} with
          too few copies
        </p>
      )}
      {repair?.phase === 'comparing' && <p>Its nodes are being compared</p>}
      {repair?.phase === 'copying' && (
        <p>
          Being repaired: {formatNumber(repair.done)} of {formatNumber(repair.total)} copies made{rest}
        </p>
      )}
      <ul class="row nodes" aria-label={`Nodes of shard ${id}`}>
        {states.map(([node, state, kind]) => (
          <li class={`badge ${kind}`}>
            Node {node}: {state}
          </li>
        ))}
      </ul>
    </li>
  )
}

function JobRow({
  job: { name, running, failing, lastRunAtMs, nextRunAtMs, lastError },
  atMs,
}: {
  job: Job
  atMs: number
}): VNode {
  const ago = (thenMs: number | undefined) =>
    thenMs === undefined ? 'not yet' : `${formatDuration(atMs - thenMs)} ago`
  const next = running
    ? 'running'
    : nextRunAtMs === undefined
      ? 'when needed'
      : `in ${formatDuration(nextRunAtMs - atMs)}`
  const error =
    lastError && `${lastError.message} (${[lastError.code, ago(lastError.atMs)].filter(Boolean).join(', ')})`
  return (
    <tr class={failing ? 'warning' : ''}>
      {[name, failing ? 'failing' : 'ok', ago(lastRunAtMs), next, error].map((cell) => (
        <td>{cell}</td>
      ))}
    </tr>
  )
}

// The owner's questions, in the order of their importance: copies, backups, history, space.
import type { VNode } from 'preact'
import { Badge, type Parent } from '../components/layout.js'
import { formatBytes, formatDuration, formatForecast, formatTime } from '../format.js'
import type { Advice, DiskView, Safety } from '../server/responses.js'
import { MoveCard } from './move-card.js'

export function countRisks({ copies, backups, history, space, moves }: Safety): number {
  const advice = [copies, backups, history, space].flatMap((section) => section?.advice ?? [])
  return advice.length + moves.filter(({ leftBehind }) => leftBehind.length > 0).length
}

export function SafetyCards({ safety }: { safety: Safety }): VNode {
  const { atMs, copies, backups, history, space } = safety
  const ago = (thenMs: number) => `${formatDuration(atMs - thenMs)} ago`
  const lastMs = backups?.targets.find(({ succeededAtMs }) => succeededAtMs)?.succeededAtMs
  const lastBackup = lastMs === undefined ? 'No backup' : `Last good backup ${ago(lastMs)}`
  const reach = history.sinceMs ? `To ${formatTime(history.sinceMs)}, ${ago(history.sinceMs)}` : 'To any time'
  return (
    <div class="cards safety">
      {safety.moves.map((move) => (
        <MoveCard key={move.bucket} move={move} />
      ))}
      <Card title="Copies" answer={copies.count} advice={copies.advice}>
        <p>{copies.loss}.</p>
      </Card>
      <Card title="Backup" answer={backups ? lastBackup : 'Not recorded'} advice={backups?.advice}>
        {!backups && <p>A cluster is backed up store by store, which it does not record.</p>}
        {backups?.targets.length === 0 && (
          <p>Copies do not protect against a fire, or a mistake that is noticed late.</p>
        )}
        {backups?.targets.map(({ target, succeededAtMs, verifiedAtMs, isSampled, isUncertain }) => (
          <p>
            <code>{target}</code>: {succeededAtMs ? formatTime(succeededAtMs) : 'no successful run yet'}
            {isUncertain && ', which may lack changes because a copy was unreachable'}
            {verifiedAtMs !== undefined && `, verified ${ago(verifiedAtMs)}`}
            {isSampled === true && ' by checksums and a sample'}
          </p>
        ))}
      </Card>
      <Card
        title="Rewind"
        answer={
          history.sinceMs === null ? 'Unknown at the moment' : history.isKept ? reach : 'Not guaranteed'
        }
        advice={history.advice}
      >
        <p>{history.retention}.</p>
        {history.emptied.map(({ bucket, atMs: emptiedAtMs }) => (
          <p>{`The trash of ${bucket} was emptied on ${formatTime(emptiedAtMs)}.`}</p>
        ))}
      </Card>
      <Card title="Space" answer={describeForecast(safety)} advice={space.advice}>
        {space.forecast && space.forecast.bytesPerDay > 0 && (
          <p>
            Growing by {formatBytes(space.forecast.bytesPerDay)} a day.
            {space.forecast.isProvisional &&
              ' This may be a single import, so the forecast raises no alarm in its first week.'}
          </p>
        )}
        {space.forecast?.importedBytes !== undefined && (
          <p>
            The forecast leaves out {formatBytes(space.forecast.importedBytes)} that came within a few days.
          </p>
        )}
        {space.forecast === null && <p>A forecast follows after the first day.</p>}
        <ul aria-label="Disks">{space.disks.map(diskItem)}</ul>
      </Card>
    </div>
  )
}

function Card(
  props: Parent<{ title: string; answer: string; advice: readonly Advice[] | undefined }>,
): VNode {
  const { title, answer, advice = [], children } = props
  return (
    <section class="card" aria-label={title}>
      <h2 class="soft">{title}</h2>
      <div class="answer">{answer}</div>
      {children}
      {advice.map(({ says, command }) => (
        <p class="message warning">
          {says}: <code>{command}</code>
        </p>
      ))}
    </section>
  )
}

function describeForecast({ atMs, space: { forecast, disks } }: Safety): string {
  if (forecast?.fullAtMs === null) return 'Not growing'
  if (!forecast) {
    const known = disks.filter(({ availableBytes }) => availableBytes !== undefined)
    return known.length === 0 ? 'Unknown' : `The fullest disk is at ${Math.max(...known.map(percentOf))} %`
  }
  return formatForecast(atMs, forecast.fullAtMs)
}

function percentOf({ usedBytes = 0, availableBytes = 0 }: DiskView): number {
  return availableBytes === 0 ? 100 : Math.round((100 * usedBytes) / (usedBytes + availableBytes))
}

function diskItem(disk: DiskView): VNode {
  const { place, shard, isUp, usedBytes, availableBytes } = disk
  const free = availableBytes === undefined ? '' : `, ${formatBytes(availableBytes)} free`
  return (
    <li>
      <p>
        <code>{place}</code> {!isUp && <Badge kind="critical" label="unavailable" />}
      </p>
      {free !== '' && <progress aria-hidden="true" max={100} value={percentOf(disk)} />}
      <small>
        Shard {shard}
        {usedBytes !== undefined && `: ${formatBytes(usedBytes)} used${free}`}
      </small>
    </li>
  )
}

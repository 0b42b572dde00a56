// Turns the collected status into the lines of `status`. Pure functions.
import { type DaemonEntry, type NamedStores, nameOfStore } from '@backpack/cluster-model'
import {
  countOf,
  formatBytes,
  formatCount,
  formatLocalTime,
  formatTable,
  formatTime,
  shellWord,
  showName,
} from '@backpack/command-line'
import { describeVersion } from '@backpack/coordinator/internal'
import { describeOrigin } from '@backpack/coordinator/core'
import type { ShownAlarm, ShownBacklog } from './query-condition.js'
import { renderRetention } from './collect-retention.js'
import type { ClusterStatus, ServerStatus, ShardStatus } from './collect-status.js'
import { describeAge, describeBackup, describeFigures } from './describe-figures.js'

const barCells = 20
const forecastDaysMax = 3_650
const uncheckedBuckets =
  'No coordinator reported its alarms in time, so reads and listings of buckets were not tried'

/** What `backpack status` shows the owner of a server instead of ids. */
export interface OwnerView {
  readonly directory: string
  /** The lines of a table. */
  readonly disks: readonly string[]
  readonly copies: string
}

interface RenderOptions {
  /** For a screen that may be too short for everything. */
  readonly problemsFirst?: boolean
  readonly owner?: OwnerView | undefined
  /** Default: stores are named by their ids. */
  readonly model?: NamedStores
}

export function renderStatus(
  status: ClusterStatus,
  { problemsFirst = false, owner, model = { servers: new Map() } }: RenderOptions = {},
): string[] {
  const { cluster, atMs, shards, servers, queue, daemons } = status
  const time = new Date(atMs).toISOString().slice(0, 19)
  const figures = 'error' in queue ? [queue.error] : [queue.where, ...describeFigures(queue.figures, model)]
  const problems = [
    ...section('Problems', renderProblems(status)),
    ...section('Not checked', status.areCoordinatorsSilent === true ? [uncheckedBuckets] : []),
    ...section('Failing jobs', renderFailingJobs(status, model)),
    ...section('Orphaned parts', renderOrphans(status)),
  ]
  return [
    `Cluster ${cluster} at ${time}Z`,
    ...(problemsFirst ? problems : []),
    ...section('Shards', [...renderShards(shards, owner ? undefined : servers), ...renderForecast(status)]),
    ...section('Disks', owner?.disks ?? []),
    ...section('Servers in no shard', owner ? [] : renderSpare(shards, servers)),
    ...section('Local stores', owner ? [] : renderLocal(servers)),
    ...section('Copies', [
      ...(owner ? [owner.copies] : []),
      renderCopies(status),
      ...shards.flatMap(renderRepair),
    ]),
    ...section('Retention', [...renderTrash(status, model), ...renderHistory(status)]),
    ...section('Origins', (status.origins ?? []).flatMap(describeOrigin).map(showName)),
    ...section('Events', (status.events ?? []).map(renderBacklog)),
    ...section('Backups', renderBackups(status)),
    ...section('Queue', figures),
    ...section('Daemons', daemons.length === 0 ? ['none registered'] : renderDaemons(daemons, atMs)),
    ...(problemsFirst ? [] : problems),
  ]
}

/** Leaves out the alarms, which would all have one cause. */
export function renderStopped(
  status: ClusterStatus,
  { directory, disks, copies }: OwnerView,
  model: NamedStores,
): string[] {
  return [
    describeStopped(directory),
    ...section('Shards, when it last ran', [...renderShards(status.shards), ...renderForecast(status)]),
    ...section('Disks', disks),
    ...section('Copies', [copies]),
    ...section('Retention', renderTrash(status, model)),
    ...section('Origins', (status.origins ?? []).flatMap(describeOrigin).map(showName)),
    ...section('Backups', renderBackups(status)),
    ...section('Problems', status.problems),
  ]
}

/** For `status --check`: no lines if all is well. `stoppedDirectory` is set for a server that is not running. */
export function renderCheck(status: ClusterStatus, stoppedDirectory: string | undefined): string[] {
  if (stoppedDirectory !== undefined) return [describeStopped(stoppedDirectory)]
  // The disks of a server that is paused only look unreachable.
  if (
    status.areCoordinatorsSilent === true &&
    status.servers.some(({ directory }) => directory !== undefined)
  )
    return [
      'The server is running, but does not respond. Check the load of its machine, its disks and its log.',
    ]
  const hasCoordinator = status.daemons.some(({ kind }) => kind === 'coordinator')
  return [
    ...(hasCoordinator ? [] : ['No coordinator is running.']),
    ...(status.areCoordinatorsSilent === true ? ['No coordinator responds.'] : []),
    ...renderProblems(status),
  ].map(showName)
}

function describeStopped(directory: string): string {
  return showName(`The server is not running. Start it: backpack start ${shellWord(directory)}`)
}

function renderForecast({ forecast, atMs }: ClusterStatus): string[] {
  if (forecast === undefined) return []
  const { observedDays, bytesPerDay, fullAtMs } = forecast
  const period = `the last ${observedDays === 1 ? 'day' : `${observedDays} days`}`
  if (fullAtMs === null) return [`No growth in ${period}`]
  const days = Math.floor((fullAtMs - atMs) / 86_400_000)
  const when =
    days > forecastDaysMax
      ? 'more than 10 years'
      : `about ${countOf(days, 'day')}, on ${formatLocalTime(fullAtMs).slice(0, 10)}`
  return [`Growing by ${formatBytes(bytesPerDay)} a day in ${period}: full in ${when}`]
}

function renderCopies({ underReplicated, shards, alarms }: ClusterStatus): string {
  const short = shards.filter((shard) => shard.underReplicated !== 0)
  const counts = short.map((shard) => `${showCount(shard.underReplicated)} in shard ${shard.id}`)
  if (underReplicated === null && short.every((shard) => shard.underReplicated === null)) return 'unknown'
  // Only a comparison can tell what a node lacks after it was restored from a backup.
  const isCompared =
    shards.every(({ repair }) => repair === null) &&
    !alarms.some(({ code }) => code === 'NODE_PUT_BACK' || code === 'COPY_OUTDATED')
  if (underReplicated === 0)
    return isCompared ? 'every photo has all its copies' : 'no missing copy is known yet'
  const all = underReplicated === null ? 'unknown how many photos' : countOf(underReplicated, 'photo')
  return `${all} with TOO FEW COPIES: ${counts.join(', ')}`
}

function renderTrash({ retention }: ClusterStatus, model: NamedStores): string[] {
  if (retention === undefined) return []
  const { trashBytes } = retention
  const size = trashBytes === null ? [] : [`Trash: ${formatBytes(trashBytes)} in each copy`]
  return [...renderRetention(retention, model), ...size]
}

function renderHistory({ history }: ClusterStatus): string[] {
  if (history === undefined) return []
  if (history.completeSinceMs === null) return ['History: unknown']
  const emptied = Object.entries(history.emptiedAtMs).map(
    ([bucket, atMs]) =>
      `History of ${bucket}: complete since its trash was emptied at ${formatLocalTime(atMs)}`,
  )
  const since = history.completeSinceMs === 0 ? '' : ` since ${formatLocalTime(history.completeSinceMs)}`
  return [`History: complete${since}`, ...emptied]
}

function renderBackups({ backups, atMs }: ClusterStatus): string[] {
  if (backups?.length === 0) return ['none recorded']
  return (backups ?? []).map((record) => describeBackup(record, atMs))
}

function renderRepair({ id, repair }: ShardStatus): string[] {
  if (repair === null) return []
  const { phase, done, total, restMs } = repair
  if (phase === 'comparing') return [`the nodes of shard ${id} are being compared`]
  const rest = restMs === undefined ? '' : `, about ${describeAge(restMs)} left`
  return [`shard ${id} is being repaired: ${formatCount(done)} of ${formatCount(total)} copies made${rest}`]
}

function showCount(count: number | null): string {
  return count === null ? 'unknown' : formatCount(count)
}

/** Problems of the model are already listed. */
function renderProblems({ problems, alarms, atMs }: ClusterStatus): string[] {
  const others = alarms.filter(({ code }) => code !== 'MODEL_PROBLEM' || problems.length === 0)
  return [...problems, ...others.flatMap((alarm) => renderAlarm(alarm, atMs))]
}

function renderFailingJobs({ jobs, servers, atMs }: ClusterStatus, model: NamedStores): string[] {
  return jobs.flatMap(({ daemon, url, name, failing, lastError }) => {
    if (!failing || lastError === undefined) return []
    const ago = `${describeAge(Math.max(0, atMs - lastError.atMs))} ago`
    const details = lastError.code === undefined ? ago : `${lastError.code}, ${ago}`
    const disk = servers.find((each) => each.url === url && each.directory !== undefined)
    const owner = disk === undefined ? `the ${daemon} at ${url}` : nameOfStore(model, 'store', disk.id)
    return `${name} of ${owner}: ${lastError.message} (${details})`
  })
}

function renderOrphans({ orphanedUploads = {}, servers }: ClusterStatus): string[] {
  const program = servers.some(({ directory }) => directory !== undefined) ? 'backpack' : 'backpack-cluster'
  return Object.entries(orphanedUploads).map(
    ([bucket, count]) =>
      `${bucket}: ${countOf(count, 'upload')}; see \`${program} bucket orphans ${bucket}\``,
  )
}

function renderAlarm({ severity, message, sinceMs, remedy }: ShownAlarm, atMs: number): string[] {
  const since = sinceMs === undefined ? '' : ` (for ${describeAge(Math.max(0, atMs - sinceMs))})`
  return [`${severity.toUpperCase()}: ${message}${since}`, `  ${remedy}`]
}

/** `[##########----------]`; more than full is shown as full. */
export function renderBar(ratio: number): string {
  const filled = Math.round(Math.min(1, Math.max(0, ratio)) * barCells)
  return `[${'#'.repeat(filled)}${'-'.repeat(barCells - filled)}]`
}

/** Anybody who may write to the tree can choose host names and addresses, so they must not control the terminal. */
function section(title: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : ['', title, ...lines.map((line) => `  ${showName(line)}`)]
}

/** Without `servers`, the table has no column of nodes. */
function renderShards(shards: readonly ShardStatus[], servers?: readonly ServerStatus[]): string[] {
  if (shards.length === 0) return ['none']
  const rows = shards.map((shard) => {
    const nodes = shard.nodes
      .map((id) =>
        showNode(
          servers?.find((each) => each.id === id),
          id,
        ),
      )
      .join(', ')
    return [shard.id, shard.writable ? 'rw' : 'r', ...showUse(shard), servers ? nodes : '']
  })
  const usedBytes = shards.reduce((sum, { currentBytes }) => sum + currentBytes, 0)
  const capacityBytes = shards.reduce((sum, shard) => sum + (shard.capacityBytes ?? 0), 0)
  const overall = ['all', '', ...showUse({ capacityBytes, currentBytes: usedBytes }), '']
  return formatTable(['shard', '', 'use', '>', '>used', '>size', servers ? 'nodes' : ''], [...rows, overall])
}

function showUse({
  capacityBytes,
  currentBytes,
}: Pick<ShardStatus, 'capacityBytes' | 'currentBytes'>): string[] {
  const used = formatBytes(currentBytes)
  if (capacityBytes === null || capacityBytes === 0) return ['', '', used, 'unknown']
  const ratio = currentBytes / capacityBytes
  return [renderBar(ratio), `${Math.round(ratio * 100)} %`, used, formatBytes(capacityBytes)]
}

/** Every state but 'up' is in capitals, so that it stands out. */
function showNode(server: ServerStatus | undefined, id: string): string {
  const state = server?.state ?? 'down'
  return `${id} ${state === 'up' ? state : state.toUpperCase()}`
}

function renderSpare(shards: readonly ShardStatus[], servers: readonly ServerStatus[]): string[] {
  const used = new Set(shards.flatMap(({ nodes }) => nodes))
  const spare = servers.filter(({ id }) => !used.has(id))
  return spare.map((server) => `${showNode(server, server.id)}  ${server.url}`)
}

function renderLocal(servers: readonly ServerStatus[]): string[] {
  return servers.flatMap((server) =>
    server.directory === undefined ? [] : `${showNode(server, server.id)}  ${server.directory}`,
  )
}

function renderDaemons(daemons: readonly DaemonEntry[], atMs: number): string[] {
  const rows = daemons.map(({ kind, hostname, pid, url, startedAtMs, packageVersion }) => {
    const age = describeAge(Math.max(0, atMs - startedAtMs))
    return [kind, hostname, String(pid), url ?? '', age, describeVersion(packageVersion)]
  })
  return formatTable(['daemon', 'host', '>pid', 'address', '>up for', 'version'], rows)
}

function renderBacklog({
  bucket,
  receiver,
  waiting,
  waitingMax,
  droppedSinceMs,
  error,
}: ShownBacklog): string {
  const count =
    waiting === null
      ? 'the queue does not respond'
      : `${formatCount(waiting)} waiting, of at most ${formatCount(waitingMax)}`
  const dropped =
    droppedSinceMs === undefined ? '' : `; dropping new ones since ${formatTime(droppedSinceMs)}`
  return showName(`${bucket} to ${receiver}: ${count}${dropped}${error === undefined ? '' : `. ${error}`}`)
}

// Turns the collected status into the lines of `status`. Pure functions.
import { type DaemonEntry, type NamedStores } from '@backpack/cluster-model'
import { formatTable, showName } from '@backpack/command-line'
import { describeOrigin } from '@backpack/coordinator/core'
import {
  countOf,
  describeAge,
  describeRest,
  describeWork,
  formatBytes,
  formatCount,
  formatLocalTime,
  formatTime,
} from '@backpack/system'
import type { ShownBacklog, ShownWork } from './query-condition.js'
import { describeStopped, renderVerdict, section, type SeenDisk } from './render-verdict.js'
import { renderRetention } from './collect-retention.js'
import type { ClusterStatus, ServerStatus, ShardStatus } from './collect-status.js'
import { describeBackup, describeFigures, renderGeneration } from './describe-figures.js'

const barCells = 20
const forecastDaysMax = 3_650
const labelColumns = 9

/** What `backpack status` shows the owner of a server instead of ids. */
export interface OwnerView {
  readonly directory: string
  readonly isRunning: boolean
  readonly disks: readonly SeenDisk[]
  /** A table of all disks with --verbose, and otherwise their summary. */
  readonly diskLines: readonly string[]
  readonly copies: string
}

interface RenderOptions {
  readonly verbose?: boolean
  readonly owner?: OwnerView | undefined
  /** Default: stores are named by their ids. */
  readonly model?: NamedStores
}

export function renderStatus(
  status: ClusterStatus,
  { verbose = false, owner, model = { setup: 'daemons', servers: new Map() } }: RenderOptions = {},
): string[] {
  const isStopped = owner?.isRunning === false
  // The alarms of a stopped server would all have that one cause.
  const verdict = isStopped
    ? [describeStopped(status, owner.directory), ...section('Problems', status.problems)]
    : renderVerdict(status, model, owner?.disks ?? [])
  if (!verbose)
    return [...verdict, '', ...renderSummary(status, owner, model), '', 'Add --verbose for the details.']
  return [
    ...verdict,
    ...(isStopped ? renderStopped(status, owner, model) : renderDetails(status, owner, model)),
  ]
}

function renderSummary(status: ClusterStatus, owner: OwnerView | undefined, model: NamedStores): string[] {
  const { shards, servers, retention, origins = [], events = [] } = status
  const [bar, percent, used, size] = showUse(sumOfUse(shards))
  const showsMissing = owner === undefined || (owner.isRunning && servers.length > 1)
  const rows = {
    Space: [
      bar === '' ? `${used} used` : `${bar} ${percent}, ${used} of ${size} used`,
      ...renderForecast(status),
    ],
    ...(owner ? { Disks: owner.diskLines } : { Stores: [summariseStores(servers)] }),
    Copies: [
      ...(owner ? [owner.copies] : []),
      ...(showsMissing
        ? [renderCopies(status), ...shards.flatMap((shard) => renderRepair(shard, status.atMs))]
        : []),
    ],
    Backups: renderBackups(status),
    Work: renderWork(status, { allScrubs: false }),
    Trash: retention === undefined ? [] : renderRetention(retention, model),
    Variants: renderVariantCache(status, { allStores: false }),
    Generate: status.generation ? renderGeneration(status.generation, status.atMs) : [],
    Origins: origins.flatMap(describeOrigin),
    Events: events.map(renderBacklog),
  }
  return Object.entries(rows).flatMap(([label, lines]) =>
    lines.map((line, at) => (at === 0 ? label : '').padEnd(labelColumns) + showName(line)),
  )
}

function summariseStores(servers: readonly ServerStatus[]): string {
  const others = servers
    .filter(({ state }) => state !== 'up')
    .map((server) => `store ${showNode(server, server.id)}`)
  return [`${servers.length - others.length} of ${servers.length} up`, ...others].join(', ')
}

function renderDetails(status: ClusterStatus, owner: OwnerView | undefined, model: NamedStores): string[] {
  const { cluster, atMs, shards, servers, queue, daemons } = status
  const time = new Date(atMs).toISOString().slice(0, 19)
  const figures = 'error' in queue ? [queue.error] : [queue.where, ...describeFigures(queue.figures, model)]
  return [
    '',
    `${owner ? 'Configuration' : 'Cluster'} ${cluster} at ${time}Z`,
    ...section('Shards', [...renderShards(shards, owner ? undefined : servers), ...renderForecast(status)]),
    ...section('Disks', owner?.diskLines ?? []),
    ...section('Servers in no shard', owner ? [] : renderSpare(shards, servers)),
    ...section('Local stores', owner ? [] : renderLocal(servers)),
    ...section('Copies', [
      ...(owner ? [owner.copies] : []),
      renderCopies(status),
      ...shards.flatMap((shard) => renderRepair(shard, status.atMs)),
    ]),
    ...section('Retention', [...renderTrash(status, model), ...renderHistory(status)]),
    ...section('Variant cache', renderVariantCache(status, { allStores: true })),
    ...section('Generation', status.generation ? renderGeneration(status.generation, atMs) : []),
    ...section('Origins', (status.origins ?? []).flatMap(describeOrigin).map(showName)),
    ...section('Events', (status.events ?? []).map(renderBacklog)),
    ...section('Backups', renderBackups(status)),
    ...section('Work', renderWork(status, { allScrubs: true })),
    ...section('Queue', figures),
    ...section('Daemons', daemons.length === 0 ? ['none registered'] : renderDaemons(daemons, atMs)),
  ]
}

function renderStopped(
  status: ClusterStatus,
  { diskLines, copies }: OwnerView,
  model: NamedStores,
): string[] {
  return [
    ...section('Shards, when it last ran', [...renderShards(status.shards), ...renderForecast(status)]),
    ...section('Disks', diskLines),
    ...section('Copies', [copies]),
    ...section('Work', renderWork(status, { allScrubs: true })),
    ...section('Retention', renderTrash(status, model)),
    ...section('Origins', (status.origins ?? []).flatMap(describeOrigin).map(showName)),
    ...section('Backups', renderBackups(status)),
  ]
}

function renderForecast({ forecast, atMs }: ClusterStatus): string[] {
  if (forecast === undefined) return []
  const { observedDays, bytesPerDay, fullAtMs, importedBytes, isProvisional } = forecast
  const besides =
    importedBytes === undefined ? '' : `, apart from ${formatBytes(importedBytes)} within a few days`
  const period = `the last ${observedDays === 1 ? 'day' : `${observedDays} days`}${besides}`
  if (fullAtMs === null) return [`No growth in ${period}`]
  const days = Math.floor((fullAtMs - atMs) / 86_400_000)
  const when =
    days > forecastDaysMax
      ? 'more than 10 years'
      : `about ${countOf(days, 'day')}, on ${formatLocalTime(fullAtMs).slice(0, 10)}`
  return [
    `Growing by ${formatBytes(bytesPerDay)} a day in ${period}: full in ${when}`,
    ...(isProvisional === true
      ? ['This may be a single import, so the forecast raises no alarm in its first week.']
      : []),
  ]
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

/** The summary has only the store that is closest to being too small. */
function renderVariantCache(
  { variantCache }: ClusterStatus,
  { allStores }: { allStores: boolean },
): string[] {
  if (variantCache === undefined) return []
  const { hits, misses, stores, warning } = variantCache
  const requests = hits + misses
  const rate =
    requests === 0
      ? 'No requests since the start'
      : `Hit rate ${Math.floor((100 * hits) / requests)} % in ${countOf(requests, 'request')} since the start`
  return [
    ...stores
      .slice(0, allStores ? undefined : 1)
      .map(({ name, summary }) => `${stores.length > 1 ? name : 'Cache'}: ${summary}`),
    warning === undefined ? rate : `${rate}. The cache is too small: see doctor`,
  ]
}

function renderBackups({ backups, atMs }: ClusterStatus): string[] {
  if (backups?.length === 0) return ['none recorded']
  return (backups ?? []).map((record) => describeBackup(record, atMs))
}

/** Repairs and backups have lines of their own. Every disk is scrubbed all the time, so the summary has only the scrub that ends last. */
function renderWork({ work = [], atMs }: ClusterStatus, { allScrubs }: { allScrubs: boolean }): string[] {
  const endOf = ({ endsAtMs = Number.MAX_VALUE }: ShownWork) => endsAtMs
  const [last] = work.filter(({ kind }) => kind === 'scrub').sort((one, other) => endOf(other) - endOf(one))
  return work
    .filter(({ kind }) => kind !== 'repair' && kind !== 'backup')
    .filter((each) => allScrubs || each.kind !== 'scrub' || each === last)
    .map((each) => describeWork(each, atMs))
}

function renderRepair({ id, repair }: ShardStatus, atMs: number): string[] {
  if (repair === null) return []
  const { phase, done, total, restMs } = repair
  if (phase === 'comparing') return [`the stores of shard ${id} are being compared`]
  const rest = describeRest(restMs, atMs)
  return [`shard ${id} is being repaired: ${formatCount(done)} of ${formatCount(total)} copies made${rest}`]
}

function showCount(count: number | null): string {
  return count === null ? 'unknown' : formatCount(count)
}

/** `[##########----------]`; more than full is shown as full. */
export function renderBar(ratio: number): string {
  const filled = Math.round(Math.min(1, Math.max(0, ratio)) * barCells)
  return `[${'#'.repeat(filled)}${'-'.repeat(barCells - filled)}]`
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
  const overall = ['all', '', ...showUse(sumOfUse(shards)), '']
  return formatTable(['shard', '', 'use', '>', '>used', '>size', servers ? 'stores' : ''], [...rows, overall])
}

type Use = Pick<ShardStatus, 'capacityBytes' | 'currentBytes'>

function sumOfUse(shards: readonly Use[]): Use {
  return {
    currentBytes: shards.reduce((sum, { currentBytes }) => sum + currentBytes, 0),
    capacityBytes: shards.reduce((sum, { capacityBytes }) => sum + (capacityBytes ?? 0), 0),
  }
}

function showUse({ capacityBytes, currentBytes }: Use): string[] {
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
    return [kind, hostname, String(pid), url ?? '', age, packageVersion]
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

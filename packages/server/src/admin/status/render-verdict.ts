// The beginning of `status`: the verdict, the problems with their remedies, and what could not be checked. Pure.
import { machinesOf, type NamedStores, nameOfStore, nameOfTarget } from '@backpack/cluster-model'
import { showName } from '@backpack/command-line'
import { verdictOf } from '@backpack/coordinator/internal'
import { countOf, describeAge, shellWord } from '@backpack/system'
import type { ClusterStatus } from './collect-status.js'
import type { ShownAlarm } from './query-condition.js'

const unresponsive =
  'The server is running, but does not respond. Check the load of its machine, its disks and its log.'

/** What the command has seen itself. An alarm for the disk may take some seconds longer. */
export interface SeenDisk {
  readonly id: string | null
  readonly state: string
}

export function renderVerdict(
  status: ClusterStatus,
  model: NamedStores,
  disks: readonly SeenDisk[],
): string[] {
  if (isUnresponsive(status)) return [unresponsive, ...section('Problems', status.problems)]
  const problems = listProblems(status)
  const unchecked = listUnchecked(status, model, disks)
  const jobs = renderFailingJobs(status, model)
  const notices = [...listNotices(status), ...describeRolledBack(status, model)]
  const { text } = verdictOf({
    severities: [
      ...problems.map(({ severity }) => severity),
      ...[...jobs, ...notices].map(() => 'info' as const),
    ],
    isComplete: unchecked.length === 0,
  })
  const render = (shown: readonly Problem[]) => shown.flatMap((problem) => renderAlarm(problem, status.atMs))
  return [
    text,
    ...section('Problems', render(problems.filter(({ severity }) => severity !== 'info'))),
    ...section('Not checked', unchecked),
    ...section('Failing jobs', jobs),
    ...section('Notices', [...render(problems.filter(({ severity }) => severity === 'info')), ...notices]),
    ...section('Orphaned parts', renderOrphans(status)),
  ]
}

type Problem = Pick<ShownAlarm, 'severity' | 'message' | 'sinceMs' | 'remedy'>

/** The alarms, and the problems for which no coordinator can raise one. */
function listProblems(status: ClusterStatus): Problem[] {
  const { alarms, problems, daemons } = status
  const start = hasOwnDisks(status)
    ? 'Run `backpack start` with the data directory.'
    : 'Start `backpack-coordinator`.'
  const stopped: Problem = { severity: 'critical', message: 'No coordinator is running', remedy: start }
  const remedy = hasOwnDisks(status) ? 'Run `backpack doctor`.' : 'Run `backpack-cluster doctor`.'
  return [
    ...(daemons.some(({ kind }) => kind === 'coordinator') ? [] : [stopped]),
    ...alarms,
    ...(status.imageProblems ?? []).map((problem): Problem => ({ ...problem, severity: 'info' })),
    ...problems
      .filter((problem) => !alarms.some(({ message }) => message === problem))
      .map((message): Problem => ({ severity: 'warning', message, remedy })),
  ]
}

/** Leaves out what an alarm already explains. */
function listUnchecked(status: ClusterStatus, model: NamedStores, disks: readonly SeenDisk[]): string[] {
  const { alarms, daemons, jobs, servers, queue } = status
  const lines: string[] = []
  if (
    status.areCoordinatorsSilent === true ||
    !daemons.some(({ kind, url }) => kind === 'coordinator' && url !== undefined)
  )
    lines.push('No coordinator reported its alarms in time, so reads and listings of buckets were not tried')
  for (const { url } of daemons) {
    if (url !== undefined && !jobs.some((job) => job.url === url))
      lines.push(`${url} did not report its background jobs`)
  }
  for (const { id, state } of servers) {
    const seen = state === 'up' ? (disks.find((disk) => disk.id === id)?.state ?? state) : state
    if (seen !== 'up' && !alarms.some(({ node, severity }) => node === id && severity !== 'info'))
      lines.push(`${nameOfStore(model, 'Store', id)} appears to be ${seen}, but has no alarm yet`)
  }
  for (const { id, host, nodes } of machinesOf(model)) {
    const isServing = daemons.some(({ kind, machine }) => kind === 'coordinator' && machine === id)
    const hasAlarm = alarms.some(
      ({ node, severity }) => severity !== 'info' && nodes.some((each) => each.id === node),
    )
    if (!isServing && !hasAlarm)
      lines.push(`The machine ${host} is starting or stopping, or does not reach ZooKeeper`)
  }
  if ('error' in queue && !alarms.some(({ code }) => code === 'QUEUE_AWAY'))
    lines.push(`The queue cannot be read: ${queue.error}`)
  if (status.underReplicated === null) lines.push('It is unknown whether every photo has all its copies')
  if (hasOwnDisks(status) && status.backups === undefined)
    lines.push('The record of the backups cannot be read')
  return lines
}

function listNotices({ backups = [] }: ClusterStatus): string[] {
  return backups
    .filter(({ isUncertain }) => isUncertain === true)
    .map(
      (record) =>
        `The last backup to ${nameOfTarget(record)} may lack changes. Back up again while all copies are reachable.`,
    )
}

function describeRolledBack({ rolledBack = [] }: ClusterStatus, model: NamedStores): string[] {
  return rolledBack.flatMap(({ node, count, names }) => [
    `${nameOfStore(model, 'Store', node)} has rolled back ${countOf(count, 'incomplete write')} after a crash, so an earlier version may be served. Repeat any that was acknowledged.`,
    ...names.map((name) => `  ${name}`),
    ...(names.length < count ? ['  The log of the store has all names.'] : []),
  ])
}

function hasOwnDisks({ servers }: ClusterStatus): boolean {
  return servers.some(({ directory }) => directory !== undefined)
}

/** The disks of a server that is paused only look unreachable, so their alarms would mislead. */
function isUnresponsive(status: ClusterStatus): boolean {
  return status.areCoordinatorsSilent === true && hasOwnDisks(status)
}

/** For `status --check`: no lines if all is well. `stoppedDirectory` is set for a server that is not running. */
export function renderCheck(
  status: ClusterStatus,
  model: NamedStores,
  { disks, stoppedDirectory }: { disks: readonly SeenDisk[]; stoppedDirectory: string | undefined },
): string[] {
  if (stoppedDirectory !== undefined) return [describeStopped(status, stoppedDirectory)]
  if (isUnresponsive(status)) return [unresponsive]
  const hasCoordinator = status.daemons.some(({ kind }) => kind === 'coordinator')
  const problems = [
    ...(hasCoordinator ? [] : ['No coordinator is running.']),
    ...(status.areCoordinatorsSilent === true ? ['No coordinator responds.'] : []),
    ...renderProblems(status),
  ]
  const unchecked = listUnchecked(status, model, disks).map((line) => `UNKNOWN: ${line}`)
  return (problems.length > 0 ? problems : unchecked).map(showName)
}

export function describeStopped({ work = [], alarms, atMs }: ClusterStatus, directory: string): string {
  if (work.length > 0) return 'The server is not serving yet: its disks are being opened.'
  // The other alarms follow from the stop, but this one can be its cause.
  const ofDisks = alarms.flatMap((alarm) => (alarm.code === 'NODE_PUT_BACK' ? renderAlarm(alarm, atMs) : []))
  const lines = [`The server is not running. Start it: backpack start ${shellWord(directory)}`, ...ofDisks]
  return lines.map(showName).join('\n')
}

/** Problems of the model are already listed. */
function renderProblems({ problems, alarms, atMs }: ClusterStatus): string[] {
  const others = alarms.filter(
    ({ code, target }) => code !== 'MODEL_PROBLEM' || target !== undefined || problems.length === 0,
  )
  return [...problems, ...others.flatMap((alarm) => renderAlarm(alarm, atMs))]
}

/** Leaves out a job that has an alarm by now. */
function renderFailingJobs({ jobs, alarms, servers, atMs }: ClusterStatus, model: NamedStores): string[] {
  return jobs.flatMap(({ daemon, url, name, failing, lastError }) => {
    if (!failing || lastError === undefined || alarms.some(({ job }) => job === name)) return []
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

function renderAlarm({ severity, message, sinceMs, remedy }: Problem, atMs: number): string[] {
  const since = sinceMs === undefined ? '' : ` (for ${describeAge(Math.max(0, atMs - sinceMs))})`
  return [`${severity.toUpperCase()}: ${message}${since}`, `  ${remedy}`]
}

/** Anybody who may write to the tree can choose host names and addresses, so they must not control the terminal. */
export function section(title: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : ['', title, ...lines.map((line) => `  ${showName(line)}`)]
}

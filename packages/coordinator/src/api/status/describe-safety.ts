// Answers the questions at the top of the console's health page: copies, backups, how far back a rewind reaches, and space.
import {
  ignoreUnreadable,
  isBackupLate,
  nameOfTarget,
  programFor,
  readBackupRecords,
} from '@backpack/cluster-model'
import type { Advice, DiskView, MoveView, Safety } from '@backpack/console'
import { describeRetention, effectiveRetention, mayBeEmptiedAtMs } from '@backpack/protocol'
import { shellWord } from '@backpack/system'
import { type Core, readOriginReports } from '../../core/index.js'
import { forecastFor } from '../../disks/growth.js'
import { describeCopies, findWeaknesses, layoutOf, placeOf } from '../../disks/layout.js'
import { findWorstLoss } from '../../disks/worst-loss.js'

/** The advice to add space comes this long before the forecast says that it runs out. */
const growAheadMs = 60 * 86_400_000

/** The response to `GET /-/ui/safety`. Throws the errors of the tree. */
export async function describeSafety(core: Core): Promise<Safety> {
  const directory = core.snapshot().dataDirectory
  const [copies, backups, history] = await Promise.all([
    describeShards(core, directory),
    directory === undefined ? undefined : describeBackups(core, directory),
    describeHistory(core, directory),
  ])
  return { atMs: Date.now(), ...copies, backups, history, moves: await describeMoves(core) }
}

async function describeMoves(core: Core): Promise<MoveView[]> {
  const snapshot = core.snapshot()
  return (await readOriginReports(core.tree, snapshot)).map((report) => {
    const command = `${programFor(snapshot)} bucket origin ${report.bucket}`
    return { ...report, commands: { list: `${command} --list`, off: `${command} --off` } }
  })
}

async function describeShards(
  core: Core,
  directory: string | undefined,
): Promise<Pick<Safety, 'copies' | 'space'>> {
  const snapshot = core.snapshot()
  const { servers } = await core.status.describe()
  const shards = [...snapshot.shards.values()].filter(({ isWaiting }) => !isWaiting)
  const isMember = core.tree.machine !== undefined
  const disks = shards.flatMap(({ id, nodes }) =>
    nodes.map((node) => {
      const isUp = servers.some((server) => server.id === node.id && server.up)
      const { usedBytes, availableBytes, disk } = (isUp && core.status.nodeFigures(node.id)) || {}
      return { ...placeOf(node, directory ?? ''), shard: id, isUp, usedBytes, availableBytes, disk }
    }),
  )
  const layout = layoutOf(snapshot, directory ?? '')
  const unavailable = disks.flatMap(({ place, isUp }) => (isUp ? [] : place))
  const { says, weakness } = findWorstLoss(disks)
  const advice: Advice[] = []
  if (weakness !== undefined && directory !== undefined) {
    const place = weakness.needs === 'disk' ? '/mnt/b/backpack' : 'http://two:10001'
    const shard = shards.length > 1 ? ` --shard ${weakness.shard}` : ''
    advice.push({
      says: `Add a copy on another ${isMember ? 'machine' : weakness.needs}`,
      command: isMember
        ? `backpack start ${shellWord(directory)} --advertise NEW-MACHINE --zookeeper … --redis …`
        : onServer(`disk add ${place}${shard}`, directory),
    })
  }
  for (const found of directory === undefined ? [] : findWeaknesses(layout))
    advice.push({ says: found.says, command: onServer(found.command, directory) })
  const atMs = Date.now()
  // An unreachable tree has an alarm.
  const forecast = await forecastFor({ tree: core.tree, snapshot }, atMs, (id) =>
    core.status.nodeFigures(id),
  ).catch(() => undefined)
  const isSoonFull =
    forecast?.isProvisional !== true && (forecast?.fullAtMs ?? Number.POSITIVE_INFINITY) < atMs + growAheadMs
  const grow = {
    says: `Add space${isMember ? ' on each machine' : ''} before it runs out`,
    command: onServer(`grow /mnt/c/backpack${isMember ? '' : ' /mnt/d/backpack'}`, directory),
  }
  return {
    copies: { count: describeCopies(layout, unavailable), loss: says, advice },
    space: {
      disks: disks.map(({ isLocal: _, disk: __, machine: ___, ...view }): DiskView => view),
      forecast: directory === undefined ? forecast : (forecast ?? null),
      advice: isSoonFull && directory !== undefined ? [grow] : [],
    },
  }
}

async function describeBackups({ tree }: Core, directory: string): Promise<Safety['backups']> {
  const targets = (await readBackupRecords(tree).catch(ignoreUnreadable)) ?? []
  const schedule = `backpack start ${shellWord(directory)} --backup-to /backup/photos`
  const advice: Advice[] = []
  if (targets.length === 0)
    advice.push({
      says: 'To back up every night, stop the server, and add this option to its start',
      command: schedule,
    })
  for (const late of targets.filter((record) => isBackupLate(record, Date.now())))
    advice.push({
      says: `The backup is late. Run it by hand${late.machine ? ` on ${late.machine.host}` : ''} to see why`,
      command: `backpack backup ${shellWord(directory)} ${shellWord(late.target.replace(/^(s3:\S+) .*/, '$1'))}${late.succeededAtMs === undefined ? '' : ' --require-existing'}`,
    })
  return { targets: targets.map((record) => ({ ...record, target: nameOfTarget(record) })), advice }
}

async function describeHistory(core: Core, directory: string | undefined): Promise<Safety['history']> {
  const completeSinceMs = await core.status.historyCompleteSinceMs()
  const snapshot = core.snapshot()
  const { retention, buckets } = snapshot
  const { keepDeletedMs } = effectiveRetention(retention)
  // Older versions may still be on disk, but compaction can drop them at any moment.
  const sinceMs = Math.max(completeSinceMs, keepDeletedMs === undefined ? 0 : Date.now() - keepDeletedMs)
  const emptied = [...buckets.values()]
    .map(({ name, namespace }) => ({ bucket: name, atMs: mayBeEmptiedAtMs(retention, namespace) }))
    .filter(({ atMs }) => atMs > sinceMs)
  const command =
    directory === undefined
      ? 'backpack-cluster retention --default'
      : onServer('retention --default', directory)
  return {
    sinceMs: Number.isFinite(sinceMs) ? sinceMs : null,
    isKept: keepDeletedMs !== undefined,
    retention: describeRetention(retention),
    emptied,
    advice: keepDeletedMs === undefined ? [{ says: 'Keep deleted photos for 7 days', command }] : [],
  }
}

function onServer(command: string, directory = ''): string {
  return `backpack ${command} --file ${shellWord(directory)}`
}

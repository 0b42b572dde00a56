// The disks and replicas of a running or stopped server, with their space.
import {
  type ClusterSnapshot,
  type ClusterTree,
  copyEntryOf,
  type CopyRecord,
  emptyCopyRecord,
  readCopyRecord,
  type ServerNode,
  type Shard,
  shardCopiesOf,
} from '@backpack/cluster-model'
import { formatTable } from '@backpack/command-line'
import { shareRoom } from '@backpack/coordinator/core'
import { hostOf, type Layout, type Place, placeOf } from '@backpack/coordinator/internal'
import { formatBytes, formatLocalTime, identifyDisk, locateDisks } from '@backpack/system'
import { roomOf } from '../../disks/add-places.js'
import { whyAbsent } from '../../disks/inspect-disk.js'
import { queryStats } from '../../disks/query-stats.js'

/** The commands treat a store that does not respond as failed, so a busy one must have enough time. */
export const diskResponseMs = 10_000

export interface Disk extends Place {
  /** Its server id in `backpack-cluster`. Null before it is added. */
  readonly id: string | null
  readonly shard: string | null
  /** 'present': a local disk of a stopped server. 'missing': a local disk without its store. */
  readonly state: 'up' | 'present' | 'missing' | 'unreachable'
  /** Why it is missing. */
  readonly problem?: string | undefined
  /** Set if its store responds, but the disk is slow or hangs. */
  readonly isSlow?: true
  readonly isLeaving: boolean
  /** What the record of current copies says. Missing where that does not apply. 'new': it has not been compared with a current copy. */
  readonly copy?: 'current' | 'outdated' | 'unmerged' | 'new'
  /** When it became outdated or unmerged, in ms since 1970. */
  readonly outdatedSinceMs?: number | undefined
  /** Null if unknown. */
  readonly usedBytes: number | null
  readonly availableBytes: number | null
  /** The same for disks that share their free space. */
  readonly fileSystem: string | null
}

export interface ServerView {
  readonly tree: ClusterTree
  readonly snapshot: ClusterSnapshot
  readonly directory: string
  readonly isRunning: boolean
  readonly signal: AbortSignal
}

/** `planned` are places that the server does not have yet. */
export async function surveyDisks(
  { tree, snapshot, directory, isRunning, signal }: ServerView,
  planned: readonly Place[] = [],
  responseMs: number = diskResponseMs,
): Promise<Disk[]> {
  const known = [...snapshot.servers.values()].map((node) => ({ node, ...placeOf(node, directory) }))
  const all: (Place & { node?: ServerNode })[] = [
    ...known,
    ...planned.filter(({ place }) => !known.some((each) => each.place === place)),
  ]
  const queried = all.flatMap(({ node, place, isLocal }) =>
    isLocal && !(isRunning && node) ? [] : { id: place, url: node?.url ?? place },
  )
  const reports = await queryStats(queried, signal, responseMs)
  const identified = all.map(async (each) => {
    const { place, isLocal, node } = each
    // The disk of a store that does not respond may hang.
    const isOpen = !isLocal || (isRunning && node !== undefined)
    const disk = isOpen ? reports.get(place)?.figures.disk : await identifyDisk(place)
    return { ...each, host: hostOf(each), disk }
  })
  const located = locateDisks(await Promise.all(identified))
  // `status` must work while the configuration cannot be read.
  const record = await readCopyRecord(tree).catch(() => emptyCopyRecord)
  const describe = async ({ node, place, isLocal, pool }: (typeof located)[number]): Promise<Disk> => {
    const shard = [...snapshot.shards.values()].find(({ nodes, leaving = [] }) =>
      [...nodes, ...leaving].some(({ id }) => id === node?.id),
    )
    const isLeaving = shard?.leaving?.some(({ id }) => id === node?.id) === true
    const unknown = { usedBytes: null, availableBytes: null, fileSystem: null }
    const disk = {
      place,
      isLocal,
      ...(node?.machine && { machine: node.host }),
      id: node?.id ?? null,
      shard: shard?.id ?? null,
      isLeaving,
      ...(shard && node && !isLeaving && stateOfCopy(record, shard, node)),
      ...unknown,
    }
    const { usedBytes, availableBytes = null, diskLoad } = reports.get(place)?.figures ?? {}
    const fileSystem = pool ?? place
    const up: Disk = { ...disk, state: 'up', usedBytes: usedBytes ?? null, availableBytes, fileSystem }
    if (diskLoad?.slowForMs !== undefined) return { ...up, isSlow: true }
    if (!isLocal) return usedBytes === undefined ? { ...disk, state: 'unreachable' } : up
    const problem = await whyAbsent(place, { directory: place, storeUuid: node?.storeUuid })
    if (problem !== undefined) return { ...disk, state: 'missing', problem }
    if (usedBytes !== undefined) return up
    if (isRunning && node) return { ...disk, state: 'unreachable' }
    const lastKnown = { usedBytes: shard?.currentBytes ?? 0, availableBytes: await roomOf(place) }
    return { ...disk, state: 'present', ...lastKnown, fileSystem }
  }
  return Promise.all(located.map(describe))
}

function stateOfCopy(
  record: CopyRecord,
  shard: Shard,
  node: ServerNode,
): Pick<Disk, 'copy' | 'outdatedSinceMs'> {
  if (shardCopiesOf(record, shard) === undefined) return {}
  const { state = 'new', isUnmerged, sinceMs } = copyEntryOf(record, shard, node) ?? {}
  return { copy: isUnmerged ? 'unmerged' : state, outdatedSinceMs: sinceMs }
}

export function isAvailable({ state }: Pick<Disk, 'state'>): boolean {
  return state === 'up' || state === 'present'
}

export function unavailableIn(disks: readonly Disk[]): string[] {
  return disks.flatMap((disk) => (isAvailable(disk) ? [] : disk.place))
}

/** What the server holds, and what it could hold in this layout. Copies do not count. */
export function spaceIn(
  layout: Layout,
  disks: readonly Disk[],
  { shards }: Pick<ClusterSnapshot, 'shards'>,
): { usedBytes: number; capacityBytes: number } {
  const disksOf = (copies: readonly Place[]) =>
    disks.filter((disk) => copies.some(({ place }) => place === disk.place))
  const roomsOf = (copies: readonly Place[]) =>
    disksOf(copies).flatMap(({ fileSystem, availableBytes }) =>
      fileSystem === null || availableBytes === null ? [] : { fileSystem, availableBytes },
    )
  const rooms = shareRoom(new Map([...layout].map(([id, copies]) => [id, roomsOf(copies)])))
  const space = { usedBytes: 0, capacityBytes: 0 }
  for (const [id, copies] of layout) {
    const shard = shards.get(id)
    const known = disksOf(copies).flatMap(({ usedBytes, shard: own }) =>
      own === id ? (usedBytes ?? []) : [],
    )
    const usedBytes = known.length === 0 ? (shard?.currentBytes ?? 0) : Math.max(...known)
    const isFixed = shard !== undefined && shard.followsDisks !== true
    space.usedBytes += usedBytes
    space.capacityBytes += isFixed ? (shard.capacityBytes ?? 0) : usedBytes + (rooms.get(id) ?? 0)
  }
  return space
}

/** A state that needs attention is in capitals. */
export function renderDisks(disks: readonly Disk[]): string[] {
  const show = (bytes: number | null) => (bytes === null ? '' : formatBytes(bytes))
  const rows = disks
    .toSorted((one, other) => Number(one.shard ?? Infinity) - Number(other.shard ?? Infinity))
    .map((disk) => {
      const { place, shard, state, isLeaving, usedBytes, availableBytes } = disk
      const condition = disk.isSlow ? 'SLOW' : isAvailable(disk) ? state : state.toUpperCase()
      const shown = `${condition}${isLeaving ? ', leaving' : ''}`
      return [shard ?? 'none', place, shown, show(usedBytes), show(availableBytes)]
    })
  const problems = disks.flatMap(({ place, problem }) => (problem === undefined ? [] : `${place} ${problem}`))
  const lags = disks.flatMap(({ place, copy = 'current', outdatedSinceMs }) => {
    if (copy === 'current') return []
    return outdatedSinceMs === undefined
      ? `${place} has not been compared with a current copy`
      : `${place} is ${copy.toUpperCase()} since ${formatLocalTime(outdatedSinceMs)}`
  })
  return [...formatTable(['shard', 'disk', 'state', '>used', '>free'], rows), ...problems, ...lags]
}

/** Lists only the disks that need attention, because a server may have dozens. */
export function summariseDisks(disks: readonly Disk[]): string[] {
  const unusual = disks.filter(
    (disk) => !isAvailable(disk) || disk.isSlow || disk.isLeaving || (disk.copy ?? 'current') !== 'current',
  )
  if (unusual.length === 0 && disks.length === 1) return disks.map(({ place }) => place)
  const count = `${disks.filter(isAvailable).length} of ${disks.length} available`
  return unusual.length === 0 ? [count] : [count, ...renderDisks(unusual)]
}

// Whether the disk of a node is full, and what holds the space of its deleted photos. Pure.
import type { ServerNode, Shard } from '@backpack/cluster-model'
import { formatBytes, formatTime } from '@backpack/system'
import type { NodeFigures } from '../nodes/measurements.js'
import { type RaisedAlarm, raise } from './alarm.js'
import type { ClusterFacts } from './cluster-facts.js'

/** A store's trash yields below the same ratio, a minute later. */
const nearlyFullRatio = 0.05
/** Uploads stop before the last byte is used. A large photo has this size, but on a small disk photos are taken to be smaller. */
const full = { bytes: 50 * 1024 ** 2, ratio: 0.025 }
/** Less than this fraction of the photos is not worth a mention. */
const mentionedRatio = 0.001

/** Whether so little room is left that uploads of photos fail. */
export function isFull(roomBytes: number, capacityBytes: number): boolean {
  return roomBytes === 0 || roomBytes < Math.min(full.bytes, full.ratio * capacityBytes)
}

/** Whether every bucket of this shard has another shard that is not nearly full. `figures` are by node id, and show a disk that is smaller than its shard. */
export function canUploadElsewhere(
  { shards, buckets }: ClusterFacts['model'],
  shardId: string | undefined,
  figures?: ReadonlyMap<string, NodeFigures>,
): boolean {
  const hasDiskRoom = ({ id }: ServerNode) => {
    const { availableBytes = Number.POSITIVE_INFINITY, usedBytes = 0 } = figures?.get(id) ?? {}
    return availableBytes >= nearlyFullRatio * (usedBytes + availableBytes)
  }
  const hasRoom = ({ id, readOnly, capacityBytes = 0, currentBytes, nodes }: Shard) =>
    id !== shardId &&
    !readOnly &&
    capacityBytes - currentBytes > nearlyFullRatio * capacityBytes &&
    (figures === undefined || nodes.every(hasDiskRoom))
  const groups = [...(buckets?.values() ?? [])].map((bucket) => bucket.shards)
  const own = groups.filter((group) => group.some(({ id }) => id === shardId))
  return [[...shards.values()], ...own].every((group) => group.some(hasRoom))
}

interface About {
  readonly node: string
  readonly shard: string | undefined
}

export interface DiskSetting {
  /** The name of the store, at the beginning of a sentence. */
  readonly name: string
  /** Whether the store belongs to a one-process server. */
  readonly isServer: boolean
  /** Whether uploads go to another shard of the server when this one is full. */
  readonly hasRoomElsewhere: boolean
}

export function alarmsOfDisk(about: About, figures: NodeFigures, setting: DiskSetting): RaisedAlarm[] {
  const alarms = alarmsOfSpace(about, figures, setting)
  const untilMs = figures.deletedSpace.yieldedUntilMs
  if (untilMs === undefined) return alarms
  const message = `${setting.name} has dropped objects that were deleted or overwritten until ${formatTime(untilMs)}, because its disk was nearly full`
  return [...alarms, raise('TRASH_SHORTENED', message, about)]
}

function alarmsOfSpace(about: About, figures: NodeFigures, setting: DiskSetting): RaisedAlarm[] {
  const { isServer, hasRoomElsewhere } = setting
  const { availableBytes, usedBytes } = figures
  if (availableBytes === undefined) return []
  const capacityBytes = usedBytes + availableBytes
  const isCritical = isFull(availableBytes, capacityBytes)
  if (!isCritical && availableBytes >= nearlyFullRatio * capacityBytes) return []
  const left = `${formatBytes(availableBytes)} remain before it reaches its reserve`
  const state =
    availableBytes === 0
      ? 'full up to its reserve: it rejects uploads'
      : isCritical
        ? `full: ${left}, so it rejects larger uploads`
        : `nearly full: ${left}`
  const disk = isServer ? setting.name : `The disk of store ${about.node}`
  const message = [`${disk} is ${state}`, ...describeDeletedSpace(figures)]
  // The older disks of a server that has grown are full. That matters only if their trash is about to yield.
  if (hasRoomElsewhere && !(figures.deletedSpace.yields === true && hasTrash(figures))) return []
  return [
    raise(isCritical && !hasRoomElsewhere ? 'DISK_FULL' : 'DISK_NEARLY_FULL', message.join('. '), about),
  ]
}

export function hasTrash({ deletedSpace, usedBytes }: NodeFigures): boolean {
  return deletedSpace.retainedBytes > mentionedRatio * usedBytes
}

export function hasGarbage({ deletedSpace, usedBytes }: NodeFigures): boolean {
  return deletedSpace.garbageBytes > mentionedRatio * usedBytes
}

function describeDeletedSpace(figures: NodeFigures): string[] {
  const { deletedSpace } = figures
  const { retainedBytes, garbageBytes, yields, obstacle } = deletedSpace
  const sentences: string[] = []
  if (hasTrash(figures)) {
    sentences.push(`The trash holds ${formatBytes(retainedBytes)} of deleted and overwritten objects`)
    if (yields === true && obstacle !== 'disabled')
      sentences.push('Its oldest part will be dropped, but not its last 24 hours')
  }
  if (hasGarbage(figures))
    sentences.push(`Deleted photos occupy ${formatBytes(garbageBytes)}, ${describeObstacle(deletedSpace)}`)
  return sentences
}

function describeObstacle({ obstacle, lackingBytes = 0 }: NodeFigures['deletedSpace']): string {
  switch (obstacle) {
    case 'disabled':
      return 'but automatic compaction is off'
    case 'held':
      return 'but a backup holds the store'
    case 'rewind':
      return 'but a rewind holds the trash'
    case 'no-room':
      return `but compaction lacks ${formatBytes(lackingBytes)} of working space`
    default:
      return 'which compaction reclaims from each volume that is at least 1 % garbage'
  }
}

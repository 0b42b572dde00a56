// Whether the disk of a node is full, what holds the space of its deleted photos, and how to get that back. Pure.
import type { Shard } from '@backpack/cluster-model'
import { formatBytes, formatTime } from '@backpack/command-line'
import type { NodeFigures } from '../nodes/measurements.js'
import { type Alarm, raise } from './alarm.js'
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

/** Whether every bucket of this shard has another shard that is not nearly full. */
export function canUploadElsewhere(
  { shards, buckets }: ClusterFacts['model'],
  shardId: string | undefined,
): boolean {
  const hasRoom = ({ id, readOnly, capacityBytes = 0, currentBytes }: Shard) =>
    id !== shardId && !readOnly && capacityBytes - currentBytes > nearlyFullRatio * capacityBytes
  const groups = [...(buckets?.values() ?? [])].map((bucket) => bucket.shards)
  const own = groups.filter((group) => group.some(({ id }) => id === shardId))
  return [[...shards.values()], ...own].every((group) => group.some(hasRoom))
}

interface Holder {
  readonly sentence: string
  readonly remedy: string
}

interface About {
  readonly node: string
  readonly shard: string | undefined
}

type StoreCommand = 'backpack start' | 'backpack serve'

export interface DiskSetting {
  /** Of the store, at the beginning of a sentence. */
  readonly name: string
  /** The one that runs the store. */
  readonly command: StoreCommand
  /** Whether the store belongs to a one-process server. */
  readonly isServer: boolean
  /** Whether uploads go to another shard of the server when this one is full. */
  readonly hasRoomElsewhere: boolean
}

export function alarmsOfDisk(about: About, figures: NodeFigures, setting: DiskSetting): Alarm[] {
  const alarms = alarmsOfSpace(about, figures, setting)
  const untilMs = figures.deletedSpace?.yieldedUntilMs
  if (untilMs === undefined) return alarms
  const message = `${setting.name} has dropped objects that were deleted or overwritten until ${formatTime(untilMs)}, because its disk was nearly full`
  return [...alarms, raise('TRASH_SHORTENED', message, about)]
}

function alarmsOfSpace(about: About, figures: NodeFigures, setting: DiskSetting): Alarm[] {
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
  const holders = holdersOf(figures, setting)
  const disk = isServer ? setting.name : `The disk of node ${about.node}`
  const message = [`${disk} is ${state}`, ...holders.map(({ sentence }) => sentence)]
  // The older disks of a server that has grown are full. That matters only if their trash is about to yield.
  if (hasRoomElsewhere && !(figures.deletedSpace?.yields === true && hasTrash(figures))) return []
  const alarm = raise(
    isCritical && !hasRoomElsewhere ? 'DISK_FULL' : 'DISK_NEARLY_FULL',
    message.join('. '),
    about,
  )
  const usual = isServer
    ? 'Add disks with `backpack grow`, delete photos, or enlarge the disk. `backpack start` still serves reads and deletes.'
    : alarm.remedy
  const otherwise = isServer ? 'Or add disks with `backpack grow`.' : 'Or enlarge the disk.'
  const remedies = holders.map(({ remedy }) => remedy)
  return [{ ...alarm, remedy: remedies.length === 0 ? usual : `${remedies.join(' ')} ${otherwise}` }]
}

function hasTrash({ deletedSpace, usedBytes }: NodeFigures): boolean {
  return (deletedSpace?.retainedBytes ?? 0) > mentionedRatio * usedBytes
}

function holdersOf(figures: NodeFigures, { command, isServer }: DiskSetting): Holder[] {
  const { deletedSpace, usedBytes } = figures
  if (deletedSpace === undefined) return []
  const { retainedBytes, garbageBytes, yields, obstacle } = deletedSpace
  const holders: Holder[] = []
  if (hasTrash(figures)) {
    const program = isServer ? 'backpack' : 'backpack-cluster'
    const yielding = yields === true && obstacle !== 'disabled'
    holders.push({
      sentence: `The trash holds ${formatBytes(retainedBytes)} of deleted and overwritten objects${yielding ? '. Its oldest part will be dropped, but not its last 24 hours' : ''}`,
      remedy: `To discard them permanently, run \`${program} trash empty BUCKET --yes\`, or shorten the retention with \`${program} retention\`.`,
    })
  }
  if (garbageBytes > mentionedRatio * usedBytes) {
    const { sentence, remedy } = obstacleOf(deletedSpace, command)
    holders.push({ sentence: `Deleted photos occupy ${formatBytes(garbageBytes)}, ${sentence}`, remedy })
  }
  return holders
}

function obstacleOf(
  { obstacle, lackingBytes = 0 }: NonNullable<NodeFigures['deletedSpace']>,
  command: string,
): Holder {
  switch (obstacle) {
    case 'disabled':
      return {
        sentence: 'but automatic compaction is off',
        remedy: `Restart \`${command}\` without \`--compact-garbage 0\`.`,
      }
    case 'held':
      return {
        sentence: 'but a backup holds the store',
        remedy:
          'Wait for the backup. If none is running, run `backpack hold --release <directory of the store>`.',
      }
    case 'rewind':
      return { sentence: 'but a rewind holds the trash', remedy: 'Wait for the rewind, or interrupt it.' }
    case 'no-room':
      return {
        sentence: `but compaction lacks ${formatBytes(lackingBytes)} of working space`,
        remedy: `Free ${formatBytes(lackingBytes)} on the disk, or delete more photos that were uploaded at about the same time.`,
      }
    default:
      return {
        sentence: 'which compaction reclaims from each volume that is at least 1 % garbage',
        remedy: 'Wait for the compaction. If the alarm stays, delete more photos.',
      }
  }
}

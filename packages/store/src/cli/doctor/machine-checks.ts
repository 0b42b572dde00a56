// The checks of the machine: memory, open files and the clock. The stores of a process share the first two, so they are added up.
import type { Finding } from '@backpack/command-line'
import {
  countOf,
  descriptorLimit,
  descriptorsToWarnAt,
  formatBytes,
  formatCount,
  formatTime,
  memoryGroups,
  spaceOf,
  usableMemoryBytes,
} from '@backpack/system'
import { freeMemoryBytes } from '../../engine/disk/free-memory.js'
import { variantMemoryBytesMax } from '../../variants/variant-limits.js'
import { bytesOf, type DirectorySurvey } from './survey-directory.js'
import { readFile, stat } from 'node:fs/promises'
import { totalmem } from 'node:os'

const mebibyte = 1024 ** 2
/** An upper bound, including the free slots of the table. */
const bytesPerPhoto = 18
/** Node, the program and the two processes of the indexes, without photos. */
const processBytes = 130 * mebibyte
/** A store without photos. */
const storeBytes = 4 * mebibyte
/** The write buffers and block caches of a store's two LevelDB databases. They fill as the store grows. */
const levelBytes = { perPhoto: 32, max: (64 + 16 + 2 * 8) * mebibyte }
/** The assumed size of a photo while there are too few photos for an estimate. */
const assumedPhotoBytes = 100 * 1024
const samplePhotosMin = 1000

/** The volume and its index log are always open. */
const filesPerVolume = 2
/** Node's own, the log, the lock and Redis. */
const otherFiles = 100
/** The small volumes of the variant cache, the volumes that are being filled, the lock and the port. */
const filesPerStore = 300
/** Enough for a busy cluster. The connection limit adapts to the descriptors that are left. */
const connections = 5_120

/** Coordinators assign versions by their own clocks, which may differ a little. */
const aheadMsMax = 60_000

export interface StoreSize {
  readonly photos: number
  readonly volumes: number
  readonly usedBytes: number
  readonly volumeBytesMax: number
  /** The stores of one file system share its free space. */
  readonly fileSystem: number
  readonly freeBytes: number
  readonly ownerPid?: number | undefined
}

export interface ProcessLoad {
  /** What buffers and further processes take under load, given the memory that there is. */
  readonly loadBytes: (limitBytes: number) => number
  /** Undefined for a server, which cannot keep its locations in Redis. */
  readonly isInRedis?: boolean | undefined
}

export async function measureStore(
  { nearest, volumes, ownerPid }: DirectorySurvey,
  known: Pick<StoreSize, 'photos' | 'volumeBytesMax'>,
): Promise<StoreSize> {
  const [{ freeBytes }, { dev }] = await Promise.all([spaceOf(nearest), stat(nearest)])
  return {
    ...known,
    volumes: volumes.length,
    usedBytes: bytesOf(volumes),
    fileSystem: dev,
    freeBytes,
    ownerPid,
  }
}

/** Whether one process can run these stores, today and when their disks are full. If it is not running, the limits of this command count. */
export async function examineProcess(
  stores: readonly StoreSize[],
  { loadBytes, isInRedis }: ProcessLoad,
): Promise<Finding[]> {
  const pid = stores.find(({ ownerPid }) => ownerPid !== undefined)?.ownerPid
  const ownLimit = pid === undefined ? undefined : await limitOf(pid)
  const files = judgeOpenFiles(stores, ownLimit ?? descriptorLimit() ?? 0)
  const limitBytes =
    ownLimit === undefined
      ? usableMemoryBytes()
      : Math.min(totalmem(), ...memoryGroups('/', pid).map((group) => group.limitBytes))
  const memory = judgeMemory(stores, {
    limitBytes,
    // A running process has its memory already.
    freeBytes: pid === undefined ? freeMemoryBytes() : Number.POSITIVE_INFINITY,
    loadBytes: loadBytes(limitBytes) + variantMemoryBytesMax(limitBytes),
    isInRedis,
  })
  const whose = ownLimit === undefined ? '. A service may have another limit than this shell' : ''
  return [files, memory].map((finding) => ({ ...finding, says: finding.says + whose }))
}

/** Pure. */
export function judgeMemory(
  stores: readonly StoreSize[],
  memory: { limitBytes: number; freeBytes: number; loadBytes: number; isInRedis?: boolean | undefined },
): Finding {
  const { limitBytes, freeBytes, loadBytes, isInRedis } = memory
  const photos = sumOf(stores, (store) => store.photos)
  const photoBytes =
    photos < samplePhotosMin ? assumedPhotoBytes : sumOf(stores, (store) => store.usedBytes) / photos
  const bytesFor = (count: number) =>
    storeBytes +
    (isInRedis === true ? 0 : bytesPerPhoto * count) +
    Math.min(levelBytes.max, levelBytes.perPhoto * count)
  const restingBytes = processBytes + sumOf(stores, (store) => bytesFor(store.photos))
  const nowBytes = restingBytes + loadBytes
  const fullBytes =
    processBytes +
    loadBytes +
    sumOf(stores, (store) => bytesFor(store.photos + Math.floor(roomOf(store, stores) / photoBytes)))
  const check = 'memory'
  const subject =
    stores.length === 1
      ? `A store with ${countOf(photos, 'photo')} needs`
      : `${stores.length} disks with ${countOf(photos, 'photo')}, copies included, need`
  const now = `${subject} up to ${formatBytes(nowBytes)} of ${formatBytes(limitBytes)} in all processes`
  const full = `${now}, and with ${fullDisks(stores)} (at ${formatBytes(photoBytes)} a photo) ${formatBytes(fullBytes)}`
  const says = isInRedis === true ? `${full}; the locations are in Redis` : full
  const remedy =
    isInRedis === false
      ? 'Give the machine or the container more memory, or keep the locations in Redis (--redis)'
      : 'Give the machine or the container more memory'
  if (restingBytes > limitBytes) return { check, state: 'fail', says, remedy }
  if (fullBytes > limitBytes) return { check, state: 'warn', says, remedy }
  if (nowBytes <= freeBytes) return { check, state: 'ok', says }
  return {
    check,
    state: 'warn',
    says: `${says}; only ${formatBytes(freeBytes)} are free now`,
    remedy: 'Stop other programs, or give the machine or the container more memory',
  }
}

/** Pure. */
export function judgeOpenFiles(stores: readonly StoreSize[], limit: number): Finding {
  const check = 'open files'
  const limited =
    limit === Number.POSITIVE_INFINITY ? 'There is no limit' : `The limit is ${formatCount(limit)}`
  const volumes = sumOf(stores, (store) => store.volumes)
  const furtherVolumes = sumOf(stores, (store) => Math.ceil(roomOf(store, stores) / store.volumeBytesMax))
  const needed =
    otherFiles + filesPerStore * stores.length + filesPerVolume * (volumes + furtherVolumes) + connections
  let advised = 1_024
  while (descriptorsToWarnAt(advised) < needed) advised *= 2
  const remedy = `Set LimitNOFILE=${advised} in the systemd unit, or the same with ulimit -n`
  if (limit < otherFiles + filesPerVolume * volumes) {
    return { check, state: 'fail', says: `${limited}: too few for ${formatCount(volumes)} volumes`, remedy }
  }
  const says = `${limited}; ${fullDisks(stores)} and ${formatCount(connections)} connections need ${formatCount(needed)}`
  if (needed <= descriptorsToWarnAt(limit)) return { check, state: 'ok', says }
  return { check, state: 'warn', says: `${says}, and some to spare`, remedy }
}

function roomOf({ freeBytes, fileSystem }: StoreSize, stores: readonly StoreSize[]): number {
  return freeBytes / stores.filter((store) => store.fileSystem === fileSystem).length
}

function fullDisks({ length }: readonly StoreSize[]): string {
  return length === 1 ? 'a full disk' : `${length} full disks`
}

function sumOf(stores: readonly StoreSize[], valueOf: (store: StoreSize) => number): number {
  return stores.reduce((sum, store) => sum + valueOf(store), 0)
}

/** The limit of a running store. Undefined where there is no /proc, or if the process belongs to somebody else. */
async function limitOf(pid: number): Promise<number | undefined> {
  const text = await readFile(`/proc/${pid}/limits`, 'latin1').catch(() => '')
  const [, soft] = /^Max open files\s+(\S+)/m.exec(text) ?? []
  return soft === undefined ? undefined : toLimit(soft)
}

function toLimit(text: string): number {
  return text === 'unlimited' ? Number.POSITIVE_INFINITY : Number(text)
}

/**
 * Whether the clock is consistent with the photos. A clock that was set back keeps photos from expiring, and makes signatures
 * fail. Pure.
 */
export function judgeClock(times: { nowMs: number; newestAtMs: number | undefined }): Finding {
  const { nowMs, newestAtMs } = times
  const check = 'clock'
  const now = `It is ${formatTime(nowMs)}`
  if (newestAtMs === undefined)
    return { check, state: 'ok', says: `${now}; there is no photo to compare with` }
  const says = `${now}, and the newest photo was stored at ${formatTime(newestAtMs)}`
  if (newestAtMs <= nowMs + aheadMsMax) return { check, state: 'ok', says }
  const remedy = 'Synchronize the clock with NTP: timedatectl set-ntp true'
  return { check, state: 'warn', says: `${says}: the clock is behind, or was ahead`, remedy }
}

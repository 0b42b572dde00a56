// The checks of the machine: memory, open files and the clock. Each measures, and a pure function judges the result.
import type { Finding } from '@backpack/command-line'
import { countOf, descriptorLimit, formatBytes, formatCount, formatTime, spaceOf } from '@backpack/system'
import { freeMemoryBytes, memoryLimitBytes } from '../../engine/disk/free-memory.js'
import type { ResolvedOptions } from '../../engine/options.js'
import type { DirectorySurvey } from './survey-directory.js'
import { readFile } from 'node:fs/promises'

/** An upper bound, including the free slots of the table. */
const bytesPerPhoto = 18
/** Node and the program, without photos. */
const processBytes = 100 * 1024 * 1024
/** The additional share of upload memory for clients that use little of it. */
const spareRatio = 0.25
/** The assumed size of a photo while there are too few photos for an estimate. */
const assumedPhotoBytes = 100 * 1024
const samplePhotosMin = 1000

/** The volume and its index log are always open. */
const filesPerVolume = 2
/** Node's own, the log, the lock and Redis. */
const otherFiles = 100
/** Enough for a busy cluster. The connection limit adapts to the descriptors that are left. */
const connections = 5_120

/** Coordinators assign versions by their own clocks, which may differ a little. */
const aheadMsMax = 60_000

type Buffers = Pick<ResolvedOptions, 'memoryBytesMax' | 'downloadMemoryBytesMax'>

/** Whether the locations of all photos fit into memory, today and when the disk is full. */
export async function checkMemory(
  { nearest, volumes, ownerPid }: DirectorySurvey,
  { photos, buffers, isInRedis }: { photos: number; buffers: Buffers; isInRedis: boolean },
): Promise<Finding> {
  const { freeBytes } = await spaceOf(nearest)
  const usedBytes = volumes.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
  const photoBytes = photos < samplePhotosMin ? assumedPhotoBytes : usedBytes / photos
  return judgeMemory({
    limitBytes: memoryLimitBytes(),
    // A running store has its memory already.
    freeBytes: ownerPid === undefined ? freeMemoryBytes() : Number.POSITIVE_INFINITY,
    otherBytes: processBytes + buffers.memoryBytesMax * (1 + spareRatio) + buffers.downloadMemoryBytesMax,
    photos,
    photosOfFullDisk: photos + Math.floor(freeBytes / photoBytes),
    photoBytes,
    isInRedis,
  })
}

/** Pure. */
export function judgeMemory(store: {
  limitBytes: number
  freeBytes: number
  otherBytes: number
  photos: number
  photosOfFullDisk: number
  photoBytes: number
  isInRedis: boolean
}): Finding {
  const { limitBytes, freeBytes, otherBytes, photos, photosOfFullDisk, photoBytes, isInRedis } = store
  const perPhoto = isInRedis ? 0 : bytesPerPhoto
  const nowBytes = otherBytes + perPhoto * photos
  const fullBytes = otherBytes + perPhoto * photosOfFullDisk
  const check = 'memory'
  const now = `A store with ${countOf(photos, 'photo')} needs up to ${formatBytes(nowBytes)} of ${formatBytes(limitBytes)}`
  const full = `${now}, and with a full disk (at ${formatBytes(photoBytes)} a photo) ${formatBytes(fullBytes)}`
  const says = isInRedis ? `${now}; the locations are in Redis` : full
  const remedy = isInRedis
    ? 'Give the machine or the container more memory'
    : 'Give the machine or the container more memory, or keep the locations in Redis (--redis)'
  if (nowBytes > limitBytes) return { check, state: 'fail', says, remedy }
  if (fullBytes > limitBytes) return { check, state: 'warn', says, remedy }
  if (nowBytes <= freeBytes) return { check, state: 'ok', says }
  return {
    check,
    state: 'warn',
    says: `${says}; only ${formatBytes(freeBytes)} are free now`,
    remedy: 'Stop other programs, or give the machine or the container more memory',
  }
}

/** Whether a store may open all its volumes and serve all its connections at the same time. */
export async function checkOpenFiles(place: DirectorySurvey, volumeBytesMax: number): Promise<Finding> {
  const { ownerPid, volumes, nearest } = place
  const { freeBytes } = await spaceOf(nearest)
  return judgeOpenFiles({
    limit: (ownerPid === undefined ? undefined : await limitOf(ownerPid)) ?? descriptorLimit() ?? 0,
    volumes: volumes.length,
    volumesOfFullDisk: volumes.length + Math.ceil(freeBytes / volumeBytesMax),
  })
}

/** Pure. */
export function judgeOpenFiles(store: {
  limit: number
  volumes: number
  volumesOfFullDisk: number
}): Finding {
  const { limit, volumes, volumesOfFullDisk } = store
  const check = 'open files'
  const limited =
    limit === Number.POSITIVE_INFINITY ? 'There is no limit' : `The limit is ${formatCount(limit)}`
  const needed = otherFiles + filesPerVolume * volumesOfFullDisk + connections
  const remedy = `Set LimitNOFILE=${2 ** Math.ceil(Math.log2(needed))} in the systemd unit, or the same with ulimit -n`
  if (limit < otherFiles + filesPerVolume * volumes) {
    return { check, state: 'fail', says: `${limited}: too few for ${formatCount(volumes)} volumes`, remedy }
  }
  const says = `${limited}; a full disk and ${formatCount(connections)} connections need ${formatCount(needed)}`
  return limit < needed ? { check, state: 'warn', says, remedy } : { check, state: 'ok', says }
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

// The checks of the disk: space, inodes and syncs. Each measures, and a pure function judges the result.
import fs from 'node:fs'
import type { Finding } from '@backpack/command-line'
import { formatBytes, formatCount, privateFileMode, spaceOf } from '@backpack/system'
import { reserveOf } from '../../engine/disk/space-guard.js'
import type { DirectorySurvey } from './survey-directory.js'
import { statfs } from 'node:fs/promises'
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'

const littleRatio = 0.1

/** The volume, its index log, and a seal after a failure. */
const filesPerVolume = 3
/** Locks and large uploads are files, too. */
const otherFiles = 100

const syncs = 15
const measuredMsMax = 2_000
const writtenBytes = 4096
/** Flash needs longer than this to write anything, and a spinning disk much longer. */
const diskMsMin = 0.2
const slowMs = 50
const memoryTypes = new Set([0x0102_1994, 0x8584_58f6])

export interface Reserve {
  readonly reserveBytes: number | undefined
  readonly volumeBytesMax: number
}

/** Whether the disk has room for photos above the reserve that a store keeps free. */
export async function checkSpace({ nearest }: DirectorySurvey, reserve: Reserve): Promise<Finding> {
  const { freeBytes, totalBytes } = await spaceOf(nearest)
  return judgeSpace({ freeBytes, totalBytes, reserveBytes: reserveOf(totalBytes, reserve) })
}

/** Pure. */
export function judgeSpace(disk: { freeBytes: number; totalBytes: number; reserveBytes: number }): Finding {
  const { freeBytes, totalBytes, reserveBytes } = disk
  const availableBytes = freeBytes - reserveBytes
  const figures = `${formatBytes(freeBytes)} of ${formatBytes(totalBytes)} are free, and the store reserves ${formatBytes(reserveBytes)}`
  const check = 'space'
  if (reserveBytes >= totalBytes) {
    const remedy = 'Use a larger disk, or lower --reserve-bytes'
    return {
      check,
      state: 'fail',
      code: 'DISK_TOO_SMALL',
      says: `${figures}: the disk is too small to accept uploads`,
      remedy,
    }
  }
  if (availableBytes <= 0) {
    const remedy = 'Free some space, or move to a larger disk'
    return { check, state: 'fail', says: `${figures}: it rejects uploads`, remedy }
  }
  if (availableBytes < littleRatio * totalBytes) {
    const remedy = 'Plan to free some space, or to move to a larger disk'
    return { check, state: 'warn', says: `${figures}: ${formatBytes(availableBytes)} are left`, remedy }
  }
  return { check, state: 'ok', says: figures }
}

/** Whether the file system can make the files of all volumes that fit on the disk. */
export async function checkInodes({ nearest }: DirectorySurvey, volumeBytesMax: number): Promise<Finding> {
  const { files, ffree } = await statfs(nearest)
  const { freeBytes } = await spaceOf(nearest)
  return judgeInodes({ total: files, free: ffree, moreVolumes: Math.ceil(freeBytes / volumeBytesMax) })
}

/** Pure. */
export function judgeInodes(disk: { total: number; free: number; moreVolumes: number }): Finding {
  const { total, free, moreVolumes } = disk
  const check = 'inodes'
  if (total === 0)
    return { check, state: 'ok', says: 'This file system has no limit for the number of files' }
  const says = `${formatCount(free)} of ${formatCount(total)} are free`
  const needed = moreVolumes * filesPerVolume + otherFiles
  if (free >= needed) return { check, state: 'ok', says }
  return {
    check,
    state: free < otherFiles ? 'fail' : 'warn',
    says: `${says}, and a full disk needs ${formatCount(needed)} more`,
    remedy: 'Remove other small files from this disk, or recreate its file system with more inodes',
  }
}

/** Whether a sync can have reached the disk, judged by how long it takes. */
export async function checkSync({ nearest }: DirectorySurvey): Promise<Finding> {
  const { type } = await statfs(nearest)
  if (memoryTypes.has(type)) {
    return {
      check: 'sync',
      state: 'fail',
      says: `${nearest} is in memory: a restart of the machine loses all photos`,
      remedy: 'Use a directory on a disk',
    }
  }
  return judgeSync(measureSync(nearest))
}

/** Pure. */
export function judgeSync(tookMs: number): Finding {
  const took = `A sync takes ${tookMs < 10 ? tookMs.toFixed(2) : Math.round(tookMs)} ms`
  if (tookMs < diskMsMin) {
    return {
      check: 'sync',
      state: 'warn',
      says: `${took}. That is faster than a disk can write, so the data is in a cache`,
      remedy:
        'If the disk or its controller keeps that cache through a power failure (with a battery or capacitors), this is safe. ' +
        'Otherwise a power failure loses acknowledged photos: turn the write cache off, including on the host of a virtual machine',
    }
  }
  if (tookMs > slowMs) {
    return {
      check: 'sync',
      state: 'warn',
      says: `${took}, and every upload waits for one`,
      remedy: 'Check what else writes to this disk, or use a faster one',
    }
  }
  return { check: 'sync', state: 'ok', says: `${took}, which is plausible for a write to disk` }
}

/**
 * Returns the median. The file has a name while it is measured, because some file systems do not write a file without one. Stores
 * ignore names that begin with a dot.
 */
function measureSync(directory: string): number {
  const path = join(directory, `.backpack-doctor-${randomBytes(6).toString('hex')}`)
  const fd = fs.openSync(path, 'wx', privateFileMode)
  try {
    const took: number[] = []
    const startedAtMs = performance.now()
    while (took.length < syncs && performance.now() - startedAtMs < measuredMsMax) {
      fs.writeSync(fd, randomBytes(writtenBytes))
      const beganAtMs = performance.now()
      // Not in the thread pool: its overhead would be greater than a sync that does nothing.
      fs.fdatasyncSync(fd)
      took.push(performance.now() - beganAtMs)
    }
    return took.sort((one, other) => one - other)[took.length >> 1] ?? 0
  } finally {
    fs.closeSync(fd)
    fs.rmSync(path, { force: true })
  }
}

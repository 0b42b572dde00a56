// Whether a sync can have reached the disk, judged by how long it takes.
import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import { statfs } from 'node:fs/promises'
import { join } from 'node:path'
import { privateFileMode } from '@backpack/system'
import type { Finding } from './finding.js'
import type { Place } from './survey-directory.js'

const syncs = 15
const measuredMsMax = 2_000
const writtenBytes = 4096
/** Flash needs longer than this to write anything, and a spinning disk much longer. */
const diskMsMin = 0.2
const slowMs = 50
const memoryTypes = new Set([0x0102_1994, 0x8584_58f6])

export async function checkSync({ nearest }: Place): Promise<Finding> {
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
        'If the disk or its controller keeps that cache through a power cut (with a battery or capacitors), all is well. ' +
        'Otherwise a power cut loses acknowledged photos: turn the write cache off, also that of the host of a virtual machine',
    }
  }
  if (tookMs > slowMs) {
    return {
      check: 'sync',
      state: 'warn',
      says: `${took}, and every upload waits for one`,
      remedy: 'Look for what else writes to this disk, or use a faster one',
    }
  }
  return { check: 'sync', state: 'ok', says: `${took}, as long as a disk may need to write` }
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

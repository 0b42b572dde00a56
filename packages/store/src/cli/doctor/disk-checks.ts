// Whether the disk has room for photos above the reserve that a store keeps free.
import { formatBytes } from '@backpack/command-line'
import { spaceOf } from '@backpack/system'
import { reserveOf } from '../../engine/disk/space-guard.js'
import type { Finding } from './finding.js'
import type { Place } from './survey-directory.js'

const littleRatio = 0.1

export interface Reserve {
  readonly reserveBytes: number | undefined
  readonly volumeBytesMax: number
}

export async function checkSpace({ nearest }: Place, reserve: Reserve): Promise<Finding> {
  const { freeBytes, totalBytes } = await spaceOf(nearest)
  return judgeSpace({ freeBytes, totalBytes, reserveBytes: reserveOf(totalBytes, reserve) })
}

/** Pure. */
export function judgeSpace(disk: { freeBytes: number; totalBytes: number; reserveBytes: number }): Finding {
  const { freeBytes, totalBytes, reserveBytes } = disk
  const availableBytes = freeBytes - reserveBytes
  const figures = `${formatBytes(freeBytes)} of ${formatBytes(totalBytes)} are free, and the store keeps ${formatBytes(reserveBytes)} of them free`
  const check = 'space'
  if (reserveBytes >= totalBytes) {
    const remedy = 'Use a larger disk, or lower --reserve-bytes'
    return { check, state: 'fail', says: `${figures}: it takes no photo on a disk so small`, remedy }
  }
  if (availableBytes <= 0) {
    const remedy = 'Free some space, or move to a larger disk'
    return { check, state: 'fail', says: `${figures}: it takes no more photos`, remedy }
  }
  if (availableBytes < littleRatio * totalBytes) {
    const remedy = 'Plan to free some space, or to move to a larger disk'
    return { check, state: 'warn', says: `${figures}: ${formatBytes(availableBytes)} are left`, remedy }
  }
  return { check, state: 'ok', says: figures }
}

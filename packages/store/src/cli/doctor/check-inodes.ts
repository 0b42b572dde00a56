// Whether the file system can make the files of all volumes that fit on the disk.
import { formatCount } from '@backpack/command-line'
import { spaceOf } from '@backpack/system'
import { statfs } from 'node:fs/promises'
import type { Finding } from './finding.js'
import type { Place } from './survey-directory.js'

/** The volume, its index log, and a seal after a failure. */
const filesPerVolume = 3
/** Locks and large uploads are files, too. */
const otherFiles = 100

export async function checkInodes({ nearest }: Place, volumeBytesMax: number): Promise<Finding> {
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
    remedy: 'Remove other small files from this disk, or make its file system anew with more inodes',
  }
}

// A killed process keeps its file locks while one of its threads waits for a disk. It runs no more code, so another process may take over
// its indexes on the other disks. Only Linux tells who holds a lock: see proc(5).
import { readFileSync } from 'node:fs'
import fs from 'node:fs/promises'

/** In a mask of pending signals. */
const killBit = 1n << 8n

/** False if that is unknown. */
export function isKilled(pid: number | undefined): boolean {
  try {
    const status = readFileSync(`/proc/${pid}/status`, 'latin1')
    const masks = [...status.matchAll(/^(?:Sig|Shd)Pnd:\s+(\w+)/gm)]
    return /^State:\s+Z/m.test(status) || masks.some(([, mask]) => (BigInt(`0x${mask}`) & killBit) !== 0n)
  } catch {
    return false
  }
}

/** Removes the file if a killed process has locked it. LevelDB then creates a new one. Throws the errors of the disk. */
export async function removeStaleLock(path: string): Promise<void> {
  const { dev, ino } = await fs.stat(path, { bigint: true })
  const device = [(dev >> 8n) & 0xfffn, (dev & 0xffn) | ((dev >> 12n) & 0xf_ff00n)]
    .map((number) => number.toString(16).padStart(2, '0'))
    .join(':')
  const locks = await fs.readFile('/proc/locks', 'latin1').catch(() => '')
  const onInode = [...locks.matchAll(new RegExp(`WRITE +(\\d+) (\\w+:\\w+):${ino} `, 'g'))]
  const onDevice = onInode.filter((lock) => lock[2] === device)
  // Btrfs lists its locks under another device than its files.
  const holders = (onDevice.length > 0 ? onDevice : onInode).map(([, pid]) => Number(pid))
  const others = onDevice.length > 0 ? holders : holders.filter((pid) => pid !== process.pid)
  if (others.length > 0 && others.every(isKilled)) await fs.rm(path, { force: true })
}

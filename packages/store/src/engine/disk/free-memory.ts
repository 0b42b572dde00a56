// How much memory there is, and how much of it is left for the page cache.
import os from 'node:os'

/** In a container with a limit, only the memory remaining under the limit counts. */
export function freeMemoryBytes(): number {
  // Without a limit this is 0, or more than the machine has.
  const limitBytes = process.constrainedMemory()
  const usedBytes = process.memoryUsage.rss()
  return leftBytes({ freeBytes: os.freemem(), limitBytes, usedBytes })
}

/** Pure. */
export function leftBytes(memory: { freeBytes: number; limitBytes: number; usedBytes: number }): number {
  const { freeBytes, limitBytes, usedBytes } = memory
  return limitBytes > 0 ? Math.min(freeBytes, Math.max(0, limitBytes - usedBytes)) : freeBytes
}

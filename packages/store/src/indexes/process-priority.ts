// A large index takes minutes to verify and hours to build. On a machine with few cores, that work must not delay the reads of photos.
import { readdirSync } from 'node:fs'
import { constants, getPriority, setPriority } from 'node:os'
import type { KnownVolume } from './index-folder.js'

const logBytesMin = 64 * 1024 * 1024
const priority = constants.priority.PRIORITY_BELOW_NORMAL

/** Lowers the CPU priority of this process if the volumes have large logs. Only root could raise it again. Never throws. */
export function lowerPriorityFor(volumes: readonly Pick<KnownVolume, 'logBytes'>[]): void {
  if (volumes.reduce((sum, { logBytes }) => sum + logBytes, 0) < logBytesMin) return
  try {
    if (getPriority() >= priority) return
    // On Linux, each thread has its own priority, which new threads inherit.
    for (const id of process.platform === 'linux' ? readdirSync('/proc/self/task') : [0])
      setPriority(Number(id), priority)
  } catch {
    // A sandbox may forbid it. The index works all the same.
  }
}

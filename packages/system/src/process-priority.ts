// On a machine with few cores, long work in another process, such as the build of an index, must not delay the reads of photos.
import { readdirSync } from 'node:fs'
import { constants, getPriority, setPriority } from 'node:os'

const priority = constants.priority.PRIORITY_BELOW_NORMAL

/** Lowers the CPU priority of this process, and returns whether it has changed. Only root could raise it again. Never throws. */
export function lowerPriority(): boolean {
  let hasChanged = false
  try {
    if (getPriority() >= priority) return false
    // On Linux, each thread has its own priority, which new threads inherit.
    for (const id of process.platform === 'linux' ? readdirSync('/proc/self/task') : [0]) {
      setPriority(Number(id), priority)
      hasChanged = true
    }
  } catch {
    // A sandbox may forbid it. The work gets done all the same.
  }
  return hasChanged
}

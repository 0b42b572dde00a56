// The file descriptors of this process: how many it may have, how many are open, and whether any are free.
import { isShortage, shortageError } from '@backpack/protocol'
import { spawnSync } from 'node:child_process'
import { closeSync, fstatSync, openSync, readdirSync, readFileSync } from 'node:fs'
import { devNull } from 'node:os'

/** Enough to load a module with its imports, or to start a worker process. */
const spareDescriptors = 24
/** Enough for a request. More would compete with the heap until it is collected. */
const spareBytes = 2 * 1024 * 1024

/** macOS accepts any `ulimit -n`, but also enforces a limit of its own. */
const limitScript = 'ulimit -n; /usr/sbin/sysctl -n kern.maxfilesperproc'
const limitScriptMsMax = 2_000

/**
 * Node raises the soft limit to the hard one at startup. Infinity on Windows, where sockets are not descriptors. Undefined if it cannot
 * be read now. Without /proc this starts a shell, so keep the result.
 */
export function descriptorLimit(platform = process.platform): number | undefined {
  if (platform === 'win32') return Number.POSITIVE_INFINITY
  try {
    if (platform === 'linux')
      return lowestOf(/^Max open files +(\S+)/m.exec(readFileSync('/proc/self/limits', 'latin1'))?.[1])
  } catch (error) {
    if (isShortage(error)) return undefined
  }
  const { stdout, error } = spawnSync('/bin/sh', ['-c', limitScript], {
    encoding: 'latin1',
    timeout: limitScriptMsMax,
  })
  return isShortage(error) ? undefined : lowestOf(stdout)
}

function lowestOf(text: string | null | undefined): number {
  return Math.min(...(text?.match(/^\d+$/gm) ?? []).map(Number))
}

/** Four fifths of the number at which listeners refuse clients. They keep half of the limit free, or 2,048 if that is less. */
export function descriptorsToWarnAt(limit: number): number {
  return 0.8 * Math.max(limit / 2, limit - 2_048)
}

/** Before Linux 6.2, it takes about a microsecond for each. Infinity if none is free to count them, and 0 if the system does not list them. */
export function countDescriptors(): number {
  try {
    if (process.platform !== 'linux') return readdirSync('/dev/fd').length
    // Since Linux 6.2, the size of the folder is the count. It is opened so that a shortage is noticed.
    const folder = openSync('/proc/self/fd', 'r')
    try {
      return fstatSync(folder).size || readdirSync('/proc/self/fd').length
    } finally {
      closeSync(folder)
    }
  } catch (error) {
    return isShortage(error) ? Number.POSITIVE_INFINITY : 0
  }
}

/** Tries to get a few descriptors and some memory. Returns OUT_OF_RESOURCES if that fails. */
export function findShortage(): Error | undefined {
  const opened: number[] = []
  try {
    while (opened.length < spareDescriptors) opened.push(openSync(devNull, 'r'))
    Buffer.allocUnsafeSlow(spareBytes)
    return undefined
  } catch (error) {
    return shortageError(error)
  } finally {
    for (const descriptor of opened) closeSync(descriptor)
  }
}

// The page cache: its size, dropping it, and whether a run lost some of it.
import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** `Cached` may shrink by this much without making a run void: temporary files ended, nothing was evicted. */
const shrinkBytesMax = 8 * 1024 * 1024

/** How many device reads per request other programs may cause while ours are all from memory. */
const hotDeviceReadsMax = 0.01

/** One field of /proc/meminfo, in bytes. */
export function readMemInfo(field) {
  const match = new RegExp(`^${field}:\\s+(\\d+) kB`, 'm').exec(readFileSync('/proc/meminfo', 'latin1'))
  if (match === null) throw new Error(`/proc/meminfo has no ${field}`)
  return Number(match[1]) * 1024
}

/** The memory of a process. Of pages that it shares with others, only its part counts. */
export function readPssBytes(pid) {
  return Number(/^Pss:\s+(\d+) kB/m.exec(readFileSync(`/proc/${pid}/smaps_rollup`, 'latin1'))[1]) * 1024
}

/** How many bytes of files the kernel caches, and how many of them are locked. */
export function readPageCache() {
  return { cachedBytes: readMemInfo('Cached'), lockedBytes: readMemInfo('Mlocked') }
}

/**
 * The reason why a hot run is void, or undefined. After an eviction the run was not hot. When its files are locked, pages of
 * other programs may go. Then only unlocked pages count.
 */
export function evictionReason(before, after, { locked, deviceReads = 0 }) {
  const field = locked ? 'lockedBytes' : 'cachedBytes'
  const lostBytes = before[field] - after[field]
  if (lostBytes > shrinkBytesMax) {
    return `${locked ? 'Mlocked' : 'Cached'} shrank by ${Math.round(lostBytes / 2 ** 20)} MiB during the run`
  }
  if (deviceReads > hotDeviceReadsMax)
    return `${deviceReads.toFixed(3)} device reads per request in a hot run`
  return undefined
}

/** Writes all dirty pages of the machine to disk. */
export function syncDisks() {
  execFileSync('sync')
}

/**
 * Drops the kernel's caches. As root it drops everything (`inodes`: also inodes and folder entries). Otherwise it drops the pages
 * of each file in `folders` (`dd iflag=nocache`). Says which it was.
 */
export function dropCaches(folders, { inodes = true } = {}) {
  syncDisks()
  if (process.getuid() === 0) {
    try {
      const what = inodes ? '3' : '1'
      writeFileSync('/proc/sys/vm/drop_caches', what)
      return `drop_caches ${what}`
    } catch {
      // A container may not allow this. Then it goes file by file.
    }
  }
  for (const folder of folders) dropFolder(folder)
  return 'posix_fadvise per file; inodes and folder entries stay in memory'
}

function dropFolder(folder) {
  for (const entry of readdirSync(folder, { withFileTypes: true, recursive: true })) {
    const path = join(entry.parentPath ?? entry.path, entry.name)
    if (!entry.isFile() || statSync(path).size === 0) continue
    execFileSync('dd', [`if=${path}`, 'iflag=nocache', 'count=0', 'status=none'])
  }
}

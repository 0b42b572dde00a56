// The page cache: its size, dropping it, and whether a run lost some of it.
import { execFileSync, spawnSync } from 'node:child_process'
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** `Cached` may shrink by this much without making a run void: temporary files ended, nothing was evicted. */
const shrinkBytesMax = 8 * 1024 * 1024

/** How many device reads per request other programs may cause while ours are all from memory. */
const hotDeviceReadsMax = 0.01

/** One field of a file in /proc, in bytes. @param {string} file @param {string} field */
export function readProcBytes(file, field) {
  const match = new RegExp(`^${field}:\\s+(\\d+) kB`, 'm').exec(readFileSync(`/proc/${file}`, 'latin1'))
  if (match === null) throw new Error(`/proc/${file} has no ${field}`)
  return Number(match[1]) * 1024
}

/** How many bytes of files the kernel caches, and how many of them are locked. */
export function readPageCache() {
  return { cachedBytes: readProcBytes('meminfo', 'Cached'), lockedBytes: readProcBytes('meminfo', 'Mlocked') }
}

/**
 * The reason why a hot run is void, or undefined. After an eviction the run was not hot. When its files are locked, pages of
 * other programs may go. Then only unlocked pages count.
 * @param {ReturnType<typeof readPageCache>} before @param {typeof before} after @param {boolean} locked
 */
export function evictionReason(before, after, locked, deviceReads = 0) {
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
 * of each file in `folders` (with vmtouch, or much more slowly with dd). Says which it was.
 * @param {string[]} folders
 */
export function dropCaches(folders, { inodes = true } = {}) {
  syncDisks()
  if (process.getuid?.() === 0) {
    try {
      const what = inodes ? '3' : '1'
      writeFileSync('/proc/sys/vm/drop_caches', what)
      return `drop_caches ${what}`
    } catch {
      // A container may not allow this. Then it goes file by file.
    }
  }
  const isDone = spawnSync('vmtouch', ['-e', '-q', '-m', '64G', ...folders]).status === 0
  for (const path of isDone ? [] : folders.flatMap((folder) => listFiles(folder)))
    if (statSync(path).size > 0) execFileSync('dd', [`if=${path}`, 'iflag=nocache', 'count=0', 'status=none'])
  return 'posix_fadvise per file; inodes and folder entries stay in memory'
}

/** All regular files below a folder whose names match. @param {string} folder */
export function listFiles(folder, pattern = /./) {
  return readdirSync(folder, { withFileTypes: true, recursive: true })
    .filter((entry) => entry.isFile() && pattern.test(entry.name))
    .map((entry) => join(entry.parentPath, entry.name))
}

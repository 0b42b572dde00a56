// The cores and the memory that this process may use.
import { readFileSync } from 'node:fs'
import { availableParallelism, totalmem } from 'node:os'
import { dirname, join } from 'node:path'

/** For cgroup v2 and v1. `held` matches the lines of memory.stat that the kernel cannot reclaim, unlike the page cache. */
const memoryControllers = [
  {
    membership: /^0::(.*)$/m,
    mount: 'sys/fs/cgroup',
    // Above memory.high, which is MemoryHigh in systemd, the kernel nearly stops the processes.
    limitFiles: ['memory.max', 'memory.high'],
    held: /^(?:anon|shmem|sock|kernel_stack|pagetables|slab_unreclaimable) (\d+)$/gm,
  },
  {
    membership: /^\d+:(?:\w+,)*memory(?:,\w+)*:(.*)$/m,
    mount: 'sys/fs/cgroup/memory',
    limitFiles: ['memory.limit_in_bytes'],
    held: /^total_(?:rss|shmem) (\d+)$/gm,
  },
]

/** The cores of its affinity mask, or fewer if its cgroup or a parent of it has a CPU quota. `root` is for tests. */
export function usableCores(root = '/'): number {
  const read = (path: string) => readIfPresent(join(root, path))
  const groups = read('proc/self/cgroup')
  const unified = ancestorsOf(/^0::(.*)$/m.exec(groups)?.[1]).map((path) =>
    read(`sys/fs/cgroup${path}/cpu.max`).split(' '),
  )
  const older = ancestorsOf(/^\d+:(?:\w+,)*cpu(?:,\w+)*:(.*)$/m.exec(groups)?.[1]).map((path) =>
    ['quota', 'period'].map((name) => read(`sys/fs/cgroup/cpu${path}/cpu.cfs_${name}_us`)),
  )
  // No quota is `max` in cgroup v2, and -1 in v1.
  const quotas = [...unified, ...older]
    .map(([quota, period]) => Number(quota) / Number(period))
    .filter((cores) => cores > 0)
  return Math.max(1, Math.floor(Math.min(availableParallelism(), ...quotas)))
}

/** The memory of the machine, or less if its cgroup or a parent of it has a limit. */
export function usableMemoryBytes(root = '/'): number {
  const limits = limitedGroups(root).map(({ limitBytes }) => limitBytes)
  return Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY, ...limits)
}

/** How much more memory the machine has, or less under the limit of a cgroup. Infinity if neither is known. Swap does not count. */
export function spareMemoryBytes(root = '/'): number {
  return Math.min(spareUnderLimitBytes(root), spareOf(machineMemory(root)))
}

/** How much more all processes of its cgroup may allocate together. Infinity without a limit. */
export function spareUnderLimitBytes(root = '/'): number {
  return Math.min(...memoryGroups(root).map(spareOf))
}

function spareOf(use: MemoryUse | undefined): number {
  return use === undefined ? Number.POSITIVE_INFINITY : Math.max(0, use.limitBytes - use.usedBytes)
}

/** The CPU time that all threads of a process have used outside the kernel. Undefined unless Linux reports it. */
export function userCpuMs(pid: number | undefined): number | undefined {
  const stat = readIfPresent(`/proc/${pid}/stat`)
  // Field 14 of proc(5), in hundredths of a second. The name before it may contain spaces.
  const ticks = stat.slice(stat.lastIndexOf(')') + 2).split(' ')[11]
  return ticks === undefined ? undefined : Number(ticks) * 10
}

export interface MemoryUse {
  /** Without the caches that the kernel can drop. */
  readonly usedBytes: number
  readonly limitBytes: number
}

/** One entry for each cgroup that limits the process. */
export function memoryGroups(root = '/', pid?: number): MemoryUse[] {
  return limitedGroups(root, pid).map(({ folder, limitBytes, held }) => {
    const lines = [...readIfPresent(join(folder, 'memory.stat')).matchAll(held)]
    return { limitBytes, usedBytes: lines.reduce((sum, [, bytes]) => sum + Number(bytes), 0) }
  })
}

/** What all programs use. Undefined unless Linux reports it. */
export function machineMemory(root = '/'): MemoryUse | undefined {
  const memory = readIfPresent(join(root, 'proc/meminfo'))
  const zfs = readIfPresent(join(root, 'proc/spl/kstat/zfs/arcstats'))
  const find = (pattern: RegExp, text: string) => Number(pattern.exec(text)?.[1])
  const limitBytes = 1024 * find(/^MemTotal: +(\d+)/m, memory)
  // ZFS has a cache of its own, which Linux does not count as available.
  const cacheBytes = Math.max(0, find(/^size +\d+ +(\d+)/m, zfs) - find(/^c_min +\d+ +(\d+)/m, zfs)) || 0
  const usedBytes = Math.max(0, limitBytes - 1024 * find(/^MemAvailable: +(\d+)/m, memory) - cacheBytes)
  return Number.isNaN(usedBytes) ? undefined : { usedBytes, limitBytes }
}

function limitedGroups(root: string, pid?: number) {
  const groups = readIfPresent(join(root, `proc/${pid ?? 'self'}/cgroup`))
  return memoryControllers.flatMap(({ membership, mount, limitFiles, held }) =>
    ancestorsOf(membership.exec(groups)?.[1]).flatMap((path) => {
      const folder = join(root, mount, path)
      // No limit is `max` in cgroup v2, and nearly 2^63 in v1.
      const limits = limitFiles.map((name) => Number(readIfPresent(join(folder, name))))
      const limitBytes = Math.min(...limits.filter((bytes) => bytes > 0))
      return Number.isSafeInteger(limitBytes) ? { folder, limitBytes, held } : []
    }),
  )
}

function readIfPresent(path: string): string {
  try {
    return readFileSync(path, 'latin1')
  } catch {
    return ''
  }
}

function ancestorsOf(path = '/'): string[] {
  return dirname(path) === path ? [path] : [path, ...ancestorsOf(dirname(path))]
}

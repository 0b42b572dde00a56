// The cores and the memory that this process may use.
import { readFileSync } from 'node:fs'
import { availableParallelism, totalmem } from 'node:os'
import { dirname, join } from 'node:path'

/** The cores of its affinity mask, or fewer if its cgroup or a parent of it has a CPU quota. `root` is for tests. */
export function usableCores(root = '/'): number {
  const read = (path: string) => {
    try {
      return readFileSync(join(root, path), 'latin1')
    } catch {
      return ''
    }
  }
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

export function usableMemoryBytes(): number {
  return Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY)
}

function ancestorsOf(path = '/'): string[] {
  return dirname(path) === path ? [path] : [path, ...ancestorsOf(dirname(path))]
}

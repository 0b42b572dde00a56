import type { ParkedTask } from '@backpack/cluster-model'

/** How many of these copies each node waits for, by its id. */
export function countByTarget(parked: readonly ParkedTask[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>()
  for (const { task } of parked) {
    if (task.op === 'copy') counts.set(task.to, (counts.get(task.to) ?? 0) + 1)
  }
  return counts
}

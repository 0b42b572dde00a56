// Groups the copies with the same source and target, so that they can be batched. Pure.
import type { Task } from '@backpack/cluster-model'

/** The maximum size of a group, so that several can be in flight. */
const groupMax = 1_000

export interface TaskGroups {
  /** Copies with the same target and the same first source, in the given order. */
  readonly groups: Task[][]
  readonly others: Task[]
}

export function groupTasks(tasks: Iterable<Task>): TaskGroups {
  const routes = new Map<string, Task[]>()
  const others: Task[] = []
  let last: { source: string; to: string; group: Task[] } | undefined
  for (const task of tasks) {
    const { op, to } = task
    const [source] = task.from
    if (op !== 'copy' || source === undefined) {
      others.push(task)
      continue
    }
    // Most tasks have the same source and target as the previous one.
    if (last?.source !== source || last.to !== to) {
      const route = `${source} ${to}`
      const group = routes.get(route) ?? []
      routes.set(route, group)
      last = { source, to, group }
    }
    last.group.push(task)
  }
  const groups: Task[][] = []
  for (const group of routes.values())
    for (let at = 0; at < group.length; at += groupMax) groups.push(group.slice(at, at + groupMax))
  return { groups, others }
}

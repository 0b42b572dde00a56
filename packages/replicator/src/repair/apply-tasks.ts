// Runs the tasks that a comparison found, a limited number at once, and counts the results.
import type { Task } from '@backpack/cluster-model'
import { messageOf } from '@backpack/protocol'
import pMap from 'p-map'

/** The maximum size of a group, so that several can be in flight. */
const groupMax = 1_000

/** Makes one copy or delete. 'failed': the node still lacks it. */
export type CopyTask = (task: Task, signal: AbortSignal) => Promise<'done' | 'failed'>

/**
 * Makes copies with the same target and the same first source. Returns the tasks that are not done. It may report progress earlier,
 * by calling `onCopied` with the number of additional tasks done.
 */
export type CopyBatch = (
  tasks: readonly Task[],
  signal: AbortSignal,
  onCopied: (count: number) => void,
) => Promise<readonly Task[]>

/** How many batches are copied concurrently. While one is read, another one is stored. */
const groupsAtOnce = 3

export interface TaskApplierOptions {
  readonly copyTask: CopyTask
  /** Default: everything is copied one by one. */
  readonly copyBatch?: CopyBatch | undefined
  readonly tasksAtOnce: number
  readonly failuresMax: number
  readonly signal: AbortSignal
  /** Called with a node that has too many failures. */
  readonly leaveOut: (nodeId: string, reason: string) => void
}

interface TaskGroups {
  /** Copies with the same target and the same first source, in the given order. */
  readonly groups: Task[][]
  readonly others: Task[]
}

export class TaskApplier {
  readonly #options: TaskApplierOptions
  /** By node: the failures since its last success. */
  readonly #failures = new Map<string, number>()
  readonly counts = { copied: 0, deleted: 0, failed: 0 }

  constructor(options: TaskApplierOptions) {
    this.#options = options
  }

  /** Resolves when all tasks are done. After the signal aborts, it only waits for those in flight. */
  async run(tasks: Iterable<Task>): Promise<void> {
    const { copyBatch } = this.#options
    await this.#runEach(copyBatch === undefined ? tasks : await this.#runBatched(tasks, copyBatch))
  }

  /** Returns the tasks that must be done one by one. */
  async #runBatched(tasks: Iterable<Task>, copyBatch: CopyBatch): Promise<readonly Task[]> {
    const { signal } = this.#options
    const { groups, others: left } = groupTasks(tasks)
    const copyGroup = async (group: readonly Task[]) => {
      if (signal.aborted) return
      let reported = 0
      const notDone = await copyBatch(group, signal, (count) => {
        reported += count
        this.counts.copied += count
      })
      this.counts.copied += group.length - notDone.length - reported
      for (const task of notDone) left.push(task)
    }
    await pMap(groups, copyGroup, { concurrency: groupsAtOnce })
    return left
  }

  async #runEach(tasks: Iterable<Task>): Promise<void> {
    const { signal, tasksAtOnce } = this.#options
    // Given the signal, pMap() would reject at once instead of waiting for the tasks in flight.
    const runOne = (task: Task) => (signal.aborted ? undefined : this.#carryOut(task))
    await pMap(tasks, runOne, { concurrency: Math.max(1, Math.floor(tasksAtOnce)) })
  }

  async #carryOut(task: Task): Promise<void> {
    const { failuresMax, leaveOut } = this.#options
    const failures = this.#failures.get(task.to) ?? 0
    if (failures >= failuresMax) {
      this.counts.failed++
      return
    }
    const failure = await this.#tryTask(task)
    if (failure === undefined) {
      this.#failures.delete(task.to)
      if (task.op === 'copy') this.counts.copied++
      else this.counts.deleted++
      return
    }
    if (this.#options.signal.aborted) return
    this.counts.failed++
    const total = (this.#failures.get(task.to) ?? 0) + 1
    this.#failures.set(task.to, total)
    if (total === failuresMax)
      leaveOut(task.to, `${failuresMax} copies to it failed in a row; the last: ${failure}`)
  }

  /** Undefined when the task is done, else the reason. */
  async #tryTask(task: Task): Promise<string | undefined> {
    try {
      const outcome = await this.#options.copyTask(task, this.#options.signal)
      return outcome === 'done'
        ? undefined
        : `${task.path} was not ${task.op === 'copy' ? 'copied' : 'deleted'}`
    } catch (error) {
      return messageOf(error)
    }
  }
}

/** Groups the copies with the same source and target, so that they can be batched. Pure. */
function groupTasks(tasks: Iterable<Task>): TaskGroups {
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

// Runs the tasks that a comparison found, a limited number at once, and counts the results.
import type { Task } from '@backpack/cluster-model'
import { messageOf } from '@backpack/protocol'
import { ThreadSlices } from '@backpack/system'
import pMap from 'p-map'

/** Makes one copy or delete. 'failed': the node still lacks it. */
export type CopyTask = (task: Task, signal: AbortSignal) => Promise<'done' | 'failed'>

/**
 * Runs tasks with the same operation, target and first source, in their order. Returns those that are not done. Whenever some are done,
 * it calls `onDone` with their number.
 */
export type CopyBatch = (
  tasks: readonly Task[],
  signal: AbortSignal,
  onDone: (count: number) => void,
) => Promise<readonly Task[]>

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

export class TaskApplier {
  readonly #options: TaskApplierOptions
  /** By node: the failures since its last success. */
  readonly #failures = new Map<string, number>()
  readonly counts = { copied: 0, deleted: 0, failed: 0 }

  constructor(options: TaskApplierOptions) {
    this.#options = options
  }

  /**
   * Resolves when all tasks are done. After the signal aborts, it only waits for those in flight. A source reads sequentially if its tasks
   * are in the order of its volumes, also from one call to the next.
   */
  async run(tasks: Iterable<Task>): Promise<void> {
    const { copyBatch } = this.#options
    await this.#runEach(copyBatch === undefined ? tasks : await this.#runBatched(tasks, copyBatch))
  }

  /** Returns the tasks that must be done one by one. */
  async #runBatched(tasks: Iterable<Task>, copyBatch: CopyBatch): Promise<readonly Task[]> {
    const { signal } = this.#options
    const left: Task[] = []
    // Targets take turns, because two readers would make the head of the source's disk jump.
    const runInTurn = async (ofSource: readonly Task[]) => {
      const counted = ofSource[0]?.op === 'copy' ? 'copied' : 'deleted'
      const onDone = (count: number) => void (this.counts[counted] += count)
      for (const group of groupsOf(ofSource, ({ to }) => to))
        for (const task of await copyBatch(group, signal, onDone)) left.push(task)
    }
    const results = await Promise.allSettled(
      groupsOf(tasks, ({ op, from }) => `${op} ${from[0]}`).map(runInTurn),
    )
    for (const result of results) if (result.status === 'rejected') throw result.reason
    return left
  }

  async #runEach(tasks: Iterable<Task>): Promise<void> {
    const { signal, tasksAtOnce } = this.#options
    const slices = new ThreadSlices()
    // If each task paused by itself, later tasks would overtake it.
    async function* inSlices() {
      for (const task of tasks) {
        if (slices.isOver && !signal.aborted) await slices.next()
        yield task
      }
    }
    // Given the signal, pMap() would reject at once instead of waiting for the tasks in flight.
    const runOne = (task: Task) => (signal.aborted ? undefined : this.#carryOut(task))
    await pMap(inSlices(), runOne, { concurrency: Math.max(1, Math.floor(tasksAtOnce)) })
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

/** Each group keeps the given order. */
function groupsOf(tasks: Iterable<Task>, keyOf: (task: Task) => string): Task[][] {
  const groups = new Map<string, Task[]>()
  for (const task of tasks) {
    const key = keyOf(task)
    const group = groups.get(key)
    if (group === undefined) groups.set(key, [task])
    else group.push(task)
  }
  return [...groups.values()]
}

// The queue as the coordinator uses it. Remembers for a while that the queue is unreachable, and caches its figures.
import type { QueueFigures, ReplicationQueue, Task } from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'
import type { CoordinatorLimits } from '../limits.js'
import { TaskBatches } from './task-batches.js'

export type TaskSink = Pick<ReplicationQueue, 'push'> & Partial<Pick<ReplicationQueue, 'figures'>>

interface QueueLinkOptions {
  readonly limits: CoordinatorLimits
  readonly log: DaemonLog
  /** See ReadLeases.expiryFor(). */
  readonly leases?: { expiryFor(tasks: readonly Task[]): Promise<void> }
  /** See CurrentCopies.recordMissed(). */
  readonly currentCopies?: { recordMissed(tasks: readonly Task[]): Promise<void> }
  /** Receives new tasks in place of the queue. */
  readonly taskSink?: TaskSink | undefined
}

export class QueueLink {
  readonly queue: ReplicationQueue
  readonly #limits: CoordinatorLimits
  readonly #log: DaemonLog
  readonly #leases: QueueLinkOptions['leases']
  readonly #currentCopies: QueueLinkOptions['currentCopies']
  readonly #batches: TaskBatches<Task>
  readonly #taskSink: TaskSink | undefined
  #unreachableUntilMs = 0
  #figures: QueueFigures | undefined
  #figuresAtMs = Number.NEGATIVE_INFINITY
  #pendingQuery: Promise<QueueFigures | undefined> | undefined
  #loggedUnreachable = false

  constructor(queue: ReplicationQueue, { limits, log, leases, currentCopies, taskSink }: QueueLinkOptions) {
    this.queue = queue
    this.#taskSink = taskSink
    this.#batches = new TaskBatches(taskSink ?? queue, limits.pushesPerBatchMax)
    this.#limits = limits
    this.#log = log
    this.#leases = leases
    this.#currentCopies = currentCopies
  }

  /** Whether the queue accepted nothing a moment ago. An upload should then go where all nodes are up. */
  get isUnreachable(): boolean {
    return performance.now() < this.#unreachableUntilMs
  }

  /** The last known figures, however old. */
  get lastFigures(): QueueFigures | undefined {
    return this.#figures
  }

  /**
   * Returns false if no server of the queue accepted the tasks. Throws any other error of push(). Every write that misses a node
   * passes here before it is acknowledged, so this also waits for the read leases that could hide it.
   */
  async push(tasks: readonly Task[]): Promise<boolean> {
    try {
      await Promise.all([this.#batches.push(tasks), this.#leases?.expiryFor(tasks)])
      this.#unreachableUntilMs = 0
      return true
    } catch (error) {
      if (codeOf(error) !== 'QUEUE_AWAY') throw error
      if (!this.isUnreachable)
        this.#log.warn({ err: error }, 'no queue server accepts tasks; copies are written directly')
      this.#unreachableUntilMs = performance.now() + this.#limits.queueAwayMs
      return false
    }
  }

  /** Like push(), for the nodes that one write has missed. They no longer count as current afterwards. Also throws NODES_AWAY. */
  async pushMissed(tasks: readonly Task[]): Promise<boolean> {
    if (!(await this.push(tasks))) return false
    await this.#currentCopies?.recordMissed(tasks)
    return true
  }

  /** At most queueFiguresMs old. Undefined if no server responds. Never throws. */
  async figures(): Promise<QueueFigures | undefined> {
    if (performance.now() - this.#figuresAtMs < this.#limits.queueFiguresMs) return this.#figures
    this.#pendingQuery ??= this.#query().finally(() => {
      this.#pendingQuery = undefined
    })
    return this.#pendingQuery
  }

  /** Uncached figures, for the coordinator itself. Undefined if no server responds. Never throws. */
  async queryFigures(): Promise<QueueFigures | undefined> {
    try {
      return await (this.#taskSink?.figures?.() ?? this.queue.figures())
    } catch {
      return undefined
    }
  }

  async #query(): Promise<QueueFigures | undefined> {
    try {
      const figures = await this.queue.figures()
      this.#figures = figures
      this.#figuresAtMs = performance.now()
      this.#loggedUnreachable = false
      return figures
    } catch (error) {
      // The console polls every 2 s.
      if (!this.#loggedUnreachable) this.#log.warn({ err: error }, 'the queue statistics are unavailable')
      this.#loggedUnreachable = true
      return undefined
    }
  }
}

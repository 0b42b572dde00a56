// Queues jobs for the child processes, in bounded queues. An original is read only when its job starts, so queued jobs use no memory.
import { ClusterError } from '@backpack/protocol'
import { Worker } from './worker.js'
import type { ImageLimits } from '../../../core/index.js'

export interface Priority {
  /** Whether a client waits for the result. After a change, call hurry(). */
  isUrgent: boolean
  /**
   * The same for all variants of a photo. Their cost is not known in advance, so they leave one process and some queue slots to other
   * photos.
   */
  readonly photoId?: string
}

interface Waiting {
  readonly priority: Priority
  readonly begin: (worker: Worker) => void
  readonly refuse: () => void
  timer?: NodeJS.Timeout
}

const backgroundWaitingMax = 1_000

export class WorkerPool {
  readonly #limits: ImageLimits
  readonly #all: readonly Worker[]
  readonly #free: Worker[]
  #waiting: Waiting[] = []
  readonly #working = new Set<Priority>()
  #inBackground = 0
  #closed = false

  constructor(limits: ImageLimits) {
    this.#limits = limits
    this.#all = Array.from({ length: limits.workers }, () => new Worker())
    this.#free = [...this.#all]
  }

  get waiting(): number {
    return this.#waiting.length
  }

  /** Throws COORDINATOR_BUSY, and what `work` throws. */
  run<Result>(priority: Priority, work: (worker: Worker) => Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      const refuse = () =>
        reject(new ClusterError('COORDINATOR_BUSY', 'Too many images are waiting to be resized: try again'))
      const alike = this.#waiting
        .map((other) => other.priority)
        .filter((other) => other.isUrgent === priority.isUrgent)
      const places = priority.isUrgent ? this.#limits.waitingMax : backgroundWaitingMax
      if (this.#closed || alike.length >= places || countOfPhoto(priority, alike) >= places / 2)
        return refuse()
      this.#waiting.push({ priority, refuse, begin: (worker) => resolve(this.#lend(worker, priority, work)) })
      this.hurry()
    })
  }

  /** Starts the jobs that can start. Background jobs get at most half of the processes, and only if no urgent job is queued. */
  hurry(): void {
    while (this.#free.length > 0) {
      const mayIdle = this.#inBackground < Math.max(1, Math.floor(this.#all.length / 2))
      const urgent = this.#waiting.filter(({ priority }) => priority.isUrgent)
      const next = (urgent.length === 0 && mayIdle ? this.#waiting : urgent).find(({ priority }) =>
        this.#mayBegin(priority),
      )
      if (next === undefined) break
      this.#take(next).begin(this.#free.pop() as Worker)
    }
    for (const waiting of this.#waiting)
      if (waiting.priority.isUrgent)
        waiting.timer ??= setTimeout(() => this.#take(waiting).refuse(), this.#limits.waitMs)
  }

  /** Idempotent. */
  close(): void {
    this.#closed = true
    for (const waiting of this.#waiting) this.#take(waiting).refuse()
    for (const worker of this.#all) worker.stop()
  }

  /** Background jobs for a photo do not delay a variant that a client is waiting for. */
  #mayBegin(priority: Priority): boolean {
    const others = [...this.#working].filter((other) => other.isUrgent || !priority.isUrgent)
    return countOfPhoto(priority, others) < Math.max(1, this.#all.length - 1)
  }

  #take(waiting: Waiting): Waiting {
    clearTimeout(waiting.timer)
    this.#waiting = this.#waiting.filter((other) => other !== waiting)
    return waiting
  }

  async #lend<Result>(
    worker: Worker,
    priority: Priority,
    work: (worker: Worker) => Promise<Result>,
  ): Promise<Result> {
    const { isUrgent } = priority
    if (!isUrgent) this.#inBackground++
    this.#working.add(priority)
    try {
      return await work(worker)
    } finally {
      if (!isUrgent) this.#inBackground--
      this.#working.delete(priority)
      if (this.#closed) worker.stop()
      this.#free.push(worker)
      this.hurry()
    }
  }
}

function countOfPhoto({ photoId }: Priority, others: readonly Priority[]): number {
  return photoId === undefined ? 0 : others.filter((other) => other.photoId === photoId).length
}

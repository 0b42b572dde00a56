// Lets work wait for a child process, in queues with a bound. An original is read only when its turn has come, so what waits costs no memory.
import { ClusterError } from '@backpack/protocol'
import type { ImageLimits } from '../../image-options.js'
import { Worker } from './worker.js'

export interface Turn {
  /** Whether somebody waits for the result. After a change, call hurry(). */
  isUrgent: boolean
}

interface Waiting {
  readonly turn: Turn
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
  run<Result>(turn: Turn, work: (worker: Worker) => Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      const refuse = () =>
        reject(new ClusterError('COORDINATOR_BUSY', 'Too many pictures wait to be made: try again'))
      const alike = this.#waiting.filter((other) => other.turn.isUrgent === turn.isUrgent).length
      if (this.#closed || alike >= (turn.isUrgent ? this.#limits.waitingMax : backgroundWaitingMax))
        return refuse()
      this.#waiting.push({ turn, refuse, begin: (worker) => resolve(this.#lend(worker, turn, work)) })
      this.hurry()
    })
  }

  /** Begins what can begin. Work in the background gets at most half of the processes, and only if nobody waits. */
  hurry(): void {
    while (this.#free.length > 0) {
      const mayIdle = this.#inBackground < Math.max(1, Math.floor(this.#all.length / 2))
      const next = this.#waiting.find(({ turn }) => turn.isUrgent) ?? (mayIdle ? this.#waiting[0] : undefined)
      if (next === undefined) break
      this.#take(next).begin(this.#free.pop() as Worker)
    }
    for (const waiting of this.#waiting)
      if (waiting.turn.isUrgent)
        waiting.timer ??= setTimeout(() => this.#take(waiting).refuse(), this.#limits.waitMs)
  }

  /** Idempotent. */
  close(): void {
    this.#closed = true
    for (const waiting of this.#waiting) this.#take(waiting).refuse()
    for (const worker of this.#all) worker.stop()
  }

  #take(waiting: Waiting): Waiting {
    clearTimeout(waiting.timer)
    this.#waiting = this.#waiting.filter((other) => other !== waiting)
    return waiting
  }

  async #lend<Result>(
    worker: Worker,
    { isUrgent }: Turn,
    work: (worker: Worker) => Promise<Result>,
  ): Promise<Result> {
    if (!isUrgent) this.#inBackground++
    try {
      return await work(worker)
    } finally {
      if (!isUrgent) this.#inBackground--
      if (this.#closed) worker.stop()
      this.#free.push(worker)
      this.hurry()
    }
  }
}

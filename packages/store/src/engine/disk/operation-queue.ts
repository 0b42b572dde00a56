// Runs a bounded number of disk operations at a time, and the others in the order of their arrival.
import { StoreError } from '../../errors.js'

/** The weight of the newest operation in the average. */
const newestWeight = 1 / 32
/** A longer gap between two operations is a stall or a pause of the process, and says nothing about the usual speed. */
const gapMsMax = 1_000

export interface OperationQueueOptions {
  readonly slots: () => number
  /** Called when an operation begins as one of `running`. Returns the tick of the caller's timer from which it is overdue. */
  readonly dueTick?: (running: number) => number
}

/** Whether nobody waits for the result of an operation any more. */
export type AbandonmentCheck = (() => boolean) | undefined

interface WaitingOperation {
  readonly start: () => void
  readonly reject: (error: Error) => void
  readonly isUrgent: boolean
  readonly isAbandoned: AbandonmentCheck
}

export class OperationQueue {
  readonly #options: OperationQueueOptions
  readonly #running = new Set<{ readonly dueTick: number }>()
  readonly #waiting: WaitingOperation[] = []
  /** When an operation last ended, or the first one began, on the clock of performance.now(). */
  #progressAtMs = 0
  /** The average time from the end of one operation to that of the next, while any is in flight. */
  operationMs = 0

  constructor(options: OperationQueueOptions) {
    this.#options = options
  }

  /** The operations that are in flight or wait. */
  get size(): number {
    return this.#running.size + this.waiting
  }

  get waiting(): number {
    return this.#waiting.length
  }

  get hasFreeSlot(): boolean {
    return this.#running.size < this.#options.slots() && this.waiting === 0
  }

  /** How long operations have been in flight without one ending. */
  get stalledMs(): number {
    return this.#running.size === 0 ? 0 : performance.now() - this.#progressAtMs
  }

  isOverdue(tick: number): boolean {
    for (const { dueTick } of this.#running) if (tick >= dueTick) return true
    return false
  }

  /** With `isUrgent`, the operation waits only for other urgent ones. */
  run<Result>(
    operation: () => Promise<Result>,
    { isUrgent = false, isAbandoned }: { isUrgent?: boolean; isAbandoned?: AbandonmentCheck } = {},
  ): Promise<Result> {
    if (this.hasFreeSlot) return this.#start(operation)
    return new Promise((resolve, reject) => {
      const waiting = { start: () => resolve(this.#start(operation)), reject, isUrgent, isAbandoned }
      const at = isUrgent ? this.#waiting.findIndex((other) => !other.isUrgent) : -1
      if (at >= 0) this.#waiting.splice(at, 0, waiting)
      else this.#waiting.push(waiting)
    })
  }

  /** The abandoned operations that have not begun reject with ABORTED. */
  dropAbandoned(): void {
    for (const waiting of this.#waiting.splice(0)) {
      if (waiting.isAbandoned?.() === true)
        waiting.reject(new StoreError('ABORTED', 'The client disconnected'))
      else this.#waiting.push(waiting)
    }
  }

  async #start<Result>(operation: () => Promise<Result>): Promise<Result> {
    const running = this.#running
    if (running.size === 0) this.#progressAtMs = performance.now()
    const entry = { dueTick: this.#options.dueTick?.(running.size + 1) ?? Number.POSITIVE_INFINITY }
    running.add(entry)
    try {
      return await operation()
    } finally {
      running.delete(entry)
      const nowMs = performance.now()
      this.operationMs += (Math.min(nowMs - this.#progressAtMs, gapMsMax) - this.operationMs) * newestWeight
      this.#progressAtMs = nowMs
      while (this.waiting > 0 && running.size < this.#options.slots()) this.#waiting.shift()?.start()
    }
  }
}

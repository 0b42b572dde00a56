// Lets a test decide when one kind of deadline passes, while all other timers stay real. vi.useFakeTimers() does not work with real
// clients: undici keeps one timer for the whole process, and a fake one would stay there for later test files.
import { setImmediate as nextTurn } from 'node:timers/promises'
import { onTestFinished, vi } from 'vitest'
import { until } from './until.js'

/** Give this to the code under test as its timeout. No real test lasts so long, and no other timer has this length. */
export const deadlineMs = 3_600_007

/** Controls timers of `deadlineMs`, and adds its time to performance.now(), until the test ends. */
export class DeadlineClock {
  readonly #pending = new Map<unknown, { readonly work: () => void; dueMs: number }>()
  #nowMs = 0

  constructor() {
    const { setTimeout: start, clearTimeout: clear } = globalThis
    const realNow = performance.now.bind(performance)
    const startHere = (work: (...args: unknown[]) => void, ms?: number, ...args: unknown[]) => {
      const timer = start(work, ms, ...args)
      if (ms !== deadlineMs) return timer
      const deadline = { work: () => work(...args), dueMs: this.#nowMs + ms }
      this.#pending.set(timer, deadline)
      timer.refresh = () => {
        deadline.dueMs = this.#nowMs + ms
        return timer
      }
      return timer.unref()
    }
    const spies = [
      vi.spyOn(globalThis, 'setTimeout').mockImplementation(startHere as typeof setTimeout),
      vi.spyOn(globalThis, 'clearTimeout').mockImplementation((timer) => {
        this.#pending.delete(timer)
        clear(timer)
      }),
      vi.spyOn(performance, 'now').mockImplementation(() => realNow() + this.#nowMs),
    ]
    onTestFinished(() => {
      for (const spy of spies) spy.mockRestore()
    })
  }

  /** How many deadlines are running. */
  get pending(): number {
    return this.#pending.size
  }

  /** Fires the timers that become due at once, and resolves after the event loop has handled what they started. */
  async advance(ms: number): Promise<void> {
    this.#nowMs += ms
    for (const [timer, { work, dueMs }] of this.#pending) {
      if (dueMs > this.#nowMs) continue
      clearTimeout(timer as NodeJS.Timeout)
      work()
    }
    await nextTurn()
    await nextTurn()
  }

  /** Fires deadlines until `work` settles, and settles with its result. */
  async expire<Result>(work: Promise<Result>): Promise<Result> {
    let isSettled = false
    const settle = () => (isSettled = true)
    void work.then(settle, settle)
    await until(async () => {
      if (!isSettled) await this.advance(deadlineMs)
      return isSettled
    }, 'a deadline ends the work')
    return work
  }
}

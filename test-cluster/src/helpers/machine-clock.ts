// Gives daemons that share the test's process different system clocks. Timers and performance.now() are not affected.
import { AsyncResource, createHook, executionAsyncId } from 'node:async_hooks'
import { onTestFinished } from 'vitest'

export class MachineClock {
  /** How far Date.now() is ahead on this machine. Assigning it makes the clock jump. */
  aheadMs: number
  /** The asynchronous resources of this machine. AsyncLocalStorage does not reach the connections that a server accepts. */
  readonly #ids = new Set<number>()

  constructor(aheadMs = 0) {
    this.aheadMs = aheadMs
    const ids = this.#ids
    const hook = createHook({
      init(id, type, triggerId) {
        if (ids.has(executionAsyncId()) || (type === 'TCPWRAP' && ids.has(triggerId))) ids.add(id)
      },
    }).enable()
    const { now } = Date
    Date.now = () => now() + (ids.has(executionAsyncId()) ? this.aheadMs : 0)
    onTestFinished(() => {
      Date.now = now
      hook.disable()
    })
  }

  /** The servers and timers that `work` starts see this clock too. */
  run<Result>(work: () => Result): Result {
    const resource = new AsyncResource('MachineClock')
    this.#ids.add(resource.asyncId())
    return resource.runInAsyncScope(work)
  }
}

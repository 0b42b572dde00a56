// The bundler puts these in place of the globals of the same names: the clocks, the timers and chance of the current process.
import { type Phase, scheduler, type SimulatedEvent } from '../runtime/scheduler.js'
import { randomUUID } from './crypto.js'

/** Far from midnight, when the stores change their sums. */
const epochMs = Date.UTC(2027, 0, 1, 12)
/** An iteration of the event loop takes time, so that a loop of immediates lets the clock advance. */
const iterationMs = 0.01

type Callback = (...args: unknown[]) => void

class Timer {
  readonly #process = scheduler.current
  readonly #start: () => SimulatedEvent
  #event: SimulatedEvent | undefined

  constructor(phase: Phase, delayMs: number, work: () => void, isRepeated = false) {
    const run = () => {
      if (isRepeated) this.refresh()
      work()
    }
    this.#start = () => scheduler.add(this.#process, phase, delayMs, run)
    this.#event = this.#start()
  }

  /** Like Node, it does not revive a timer that was cleared. */
  refresh(): this {
    if (this.#event === undefined) return this
    scheduler.cancel(this.#event)
    this.#event = this.#start()
    return this
  }

  clear(): void {
    if (this.#event !== undefined) scheduler.cancel(this.#event)
    this.#event = undefined
  }

  ref(): this {
    return this
  }

  unref(): this {
    return this
  }
}

function delayOf(delayMs = 1): number {
  return delayMs >= 1 && delayMs < 2 ** 31 ? Math.trunc(delayMs) : 1
}

export function setTimeout(work: Callback, delayMs?: number, ...args: unknown[]): Timer {
  return new Timer('timer', delayOf(delayMs), () => work(...args))
}

export function setInterval(work: Callback, delayMs?: number, ...args: unknown[]): Timer {
  return new Timer('timer', delayOf(delayMs), () => work(...args), true)
}

export function setImmediate(work: Callback, ...args: unknown[]): Timer {
  return new Timer('immediate', iterationMs, () => work(...args))
}

function clear(timer: Timer | undefined): void {
  timer?.clear()
}

/** Modules may read a clock while they load, before any seed plays. */
export const performance = {
  now: () => (scheduler === undefined ? 0 : scheduler.nowMs - scheduler.current.startedAtMs),
  get timeOrigin() {
    return epochMs + scheduler.current.startedAtMs
  },
  eventLoopUtilization: () => ({ active: 0, idle: 0, utilization: 0 }),
}

function timeoutSignal(delayMs: number): AbortSignal {
  const controller = new AbortController()
  setTimeout(() => controller.abort(new DOMException('The operation has timed out', 'TimeoutError')), delayMs)
  return controller.signal
}

const now = () => epochMs + Math.floor(scheduler?.nowMs ?? 0)
const random = () => scheduler.current.random.next()
const uptime = () => performance.now() / 1_000
const cpuUsage = () => ({ user: 0, system: 0 })
/** The host name tells the processes apart. */
const pid = 1

export {
  clear as clearImmediate,
  clear as clearInterval,
  clear as clearTimeout,
  cpuUsage as 'process.cpuUsage',
  now as 'Date.now',
  pid as 'process.pid',
  random as 'Math.random',
  randomUUID as 'crypto.randomUUID',
  timeoutSignal as 'AbortSignal.timeout',
  uptime as 'process.uptime',
}

// Limits the bytes per second of background work, with a token bucket.
import { noteProgress } from './progress-deadline.js'
import { sleep } from './waiting.js'

/** Shorter waits are made up for later, because a timer is not that precise. */
const waitMsMin = 5
const secondMs = 1_000

interface ThrottleClock {
  nowMs(): number
  sleep(ms: number, signal: AbortSignal | undefined): Promise<void>
}

export interface ThrottleOptions {
  /** How much idle time may be made up for in a burst. Default: none. */
  readonly burstMs?: number
  /** Concurrent callers draw this much at a time, in turn, so that a large amount does not hold up small ones. */
  readonly chunkBytes?: number
  readonly clock?: ThrottleClock
}

const systemClock: ThrottleClock = {
  nowMs: () => performance.now(),
  sleep: (ms, signal) => sleep(ms, { signal }),
}

export class Throttle {
  readonly #bytesPerSecond: number | undefined
  readonly #options: Required<ThrottleOptions>
  /** When everything taken so far is within the limit. */
  #paidUntilMs: number

  /** Undefined: no limit. */
  constructor(bytesPerSecond: number | undefined, options: ThrottleOptions = {}) {
    this.#bytesPerSecond = bytesPerSecond
    this.#options = { burstMs: 0, chunkBytes: Number.POSITIVE_INFINITY, clock: systemClock, ...options }
    this.#paidUntilMs = this.#options.clock.nowMs()
  }

  /** Waits as long as this many bytes may take, and notes them as progress. If there is a limit, it throws the reason of the signal. */
  async take(bytes: number, signal?: AbortSignal): Promise<void> {
    noteProgress(signal)
    if (this.#bytesPerSecond === undefined) return
    signal?.throwIfAborted()
    const { burstMs, chunkBytes, clock } = this.#options
    for (let left = bytes; left > 0; left -= chunkBytes) {
      const nowMs = clock.nowMs()
      const costMs = (Math.min(left, chunkBytes) / this.#bytesPerSecond) * secondMs
      this.#paidUntilMs = Math.max(this.#paidUntilMs, nowMs - burstMs) + costMs
      if (this.#paidUntilMs - nowMs > waitMsMin) await clock.sleep(this.#paidUntilMs - nowMs, signal)
    }
  }
}

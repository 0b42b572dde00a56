import { setTimeout as delay } from 'node:timers/promises'

const pauseMsMin = 100
const pauseMsMax = 5_000

/** The pauses between the attempts of one operation. They grow, and are random so that concurrent operations spread out. */
export class Backoff {
  readonly #waitMs: number
  readonly #signal: AbortSignal | undefined
  #untilMs: number | undefined
  #pauseMs = pauseMsMin

  /** `waitMs` counts from the first failure. */
  constructor(waitMs: number, signal: AbortSignal | undefined) {
    this.#waitMs = waitMs
    this.#signal = signal
  }

  /** Waits for the next attempt. Returns false at once if the time is up. `askedMs` is a Retry-After. Rejects if the signal aborts. */
  async pause(askedMs = 0): Promise<boolean> {
    this.#untilMs ??= performance.now() + this.#waitMs
    const leftMs = this.#untilMs - performance.now()
    if (leftMs <= 0) return false
    const pauseMs = Math.max(askedMs, (this.#pauseMs * (1 + Math.random())) / 2)
    this.#pauseMs = Math.min(2 * this.#pauseMs, pauseMsMax)
    await delay(Math.min(pauseMs, leftMs), undefined, { signal: this.#signal })
    return true
  }
}

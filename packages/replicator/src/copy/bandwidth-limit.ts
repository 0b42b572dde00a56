// Throttles the blob bytes copied per second, with a token bucket. All copies draw from it in small chunks, in turn, so that a
// large blob does not hold up the small ones.
import { setTimeout as sleep } from 'node:timers/promises'

const chunkBytes = 64 * 1024
/** After an idle period, this much time's worth of bytes may be sent in a burst. */
const burstMs = 100
const secondMs = 1_000

export interface LimitClock {
  nowMs(): number
  sleep(ms: number, signal: AbortSignal | undefined): Promise<void>
}

const systemClock: LimitClock = {
  nowMs: () => performance.now(),
  sleep: (ms, signal) => sleep(ms, undefined, signal === undefined ? {} : { signal }),
}

export class BandwidthLimit {
  readonly #bytesPerSecond: number | undefined
  readonly #clock: LimitClock
  /** When everything taken so far will have been sent. */
  #paidUntilMs = 0

  /** Undefined: no limit. */
  constructor(bytesPerSecond: number | undefined, clock = systemClock) {
    this.#bytesPerSecond = bytesPerSecond
    this.#clock = clock
  }

  /** Resolves when this many bytes may be sent. Rejects when aborted. */
  async take(bytes: number, signal?: AbortSignal): Promise<void> {
    if (this.#bytesPerSecond === undefined) return
    for (let left = bytes; left > 0; left -= chunkBytes) {
      const waitMs = this.#pay(Math.min(left, chunkBytes), this.#bytesPerSecond)
      if (waitMs > 0) await this.#clock.sleep(waitMs, signal)
    }
  }

  #pay(bytes: number, bytesPerSecond: number): number {
    const nowMs = this.#clock.nowMs()
    const paidUntilMs = Math.max(this.#paidUntilMs, nowMs - burstMs)
    this.#paidUntilMs = paidUntilMs + (bytes / bytesPerSecond) * secondMs
    return this.#paidUntilMs - nowMs
  }
}

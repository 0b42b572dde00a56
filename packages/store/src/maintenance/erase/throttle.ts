// Throttles writes, to leave most of the disk's bandwidth to others.
import { setTimeout as delay } from 'node:timers/promises'

export class Pace {
  readonly #bytesPerSecondMax: number
  readonly #signal: AbortSignal
  #freeAtMs = 0

  constructor(bytesPerSecondMax: number, signal: AbortSignal) {
    this.#bytesPerSecondMax = bytesPerSecondMax
    this.#signal = signal
  }

  /** Waits as long as this many bytes may take. Throws the reason of the signal. */
  async wrote(bytes: number): Promise<void> {
    const nowMs = performance.now()
    this.#freeAtMs = Math.max(nowMs, this.#freeAtMs) + (bytes / this.#bytesPerSecondMax) * 1000
    const waitMs = this.#freeAtMs - nowMs
    // Shorter waits are made up for later.
    if (waitMs > 5) await delay(waitMs, undefined, { signal: this.#signal }).catch(() => undefined)
    this.#signal.throwIfAborted()
  }
}

// Reports several steps as one change, once no more of them come, so that a half-written file is not read.

export interface SettleTimes {
  /** How long to wait after the last step. */
  readonly quietMs: number
  /** How long to wait after the first step at most, in case the steps never end. */
  readonly mostMs: number
}

export class SettledChange {
  readonly #onSettled: () => void
  readonly #times: SettleTimes
  #firstAtMs: number | undefined
  #timer: NodeJS.Timeout | undefined

  constructor(onSettled: () => void, times: SettleTimes) {
    this.#onSettled = onSettled
    this.#times = times
  }

  note(): void {
    const { quietMs, mostMs } = this.#times
    const nowMs = performance.now()
    this.#firstAtMs ??= nowMs
    const waitMs = Math.max(0, Math.min(quietMs, this.#firstAtMs + mostMs - nowMs))
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => {
      this.#firstAtMs = undefined
      this.#onSettled()
    }, waitMs).unref()
  }

  /** Changes that are not reported yet are forgotten. */
  close(): void {
    clearTimeout(this.#timer)
  }
}

// A time of day that follows the monotonic clock. It shows when the system clock has jumped, so that nothing is deleted early.

/** Smaller differences are no jump. */
const differenceMsMax = 5_000
/** A jump may be a correction, or the end of a suspension. If nobody undoes it within this time, it is accepted. */
const acceptAfterMs = 24 * 3_600_000

/** The time of day at which performance.now() was 0, by the system clock. It changes only if that clock jumps. */
export function systemOriginMs(): number {
  return Date.now() - performance.now()
}

export class SteadyClock {
  #originMs = systemOriginMs()
  #isSet = false
  /** `atMs` is on the clock of performance.now(). */
  #jump: { readonly originMs: number; readonly atMs: number } | undefined

  /** How far the system clock is ahead of this one. Below 0 if it is behind, and 0 if they agree. */
  get aheadMs(): number {
    const jump = this.#jump
    const originMs = systemOriginMs()
    if (Math.abs(originMs - this.#originMs) <= differenceMsMax) {
      this.#jump = undefined
      return 0
    }
    if (!this.#isSet && jump !== undefined && performance.now() - jump.atMs >= acceptAfterMs) {
      this.#originMs = jump.originMs
      this.#jump = undefined
      return this.aheadMs
    }
    this.#jump ??= { originMs, atMs: performance.now() }
    return Math.round(originMs - this.#originMs)
  }

  /** Sets the time, in ms since 1970, from a source that is trusted more than the system clock. No jump is accepted after that. */
  set(nowMs: number): void {
    this.#originMs = nowMs - performance.now()
    this.#isSet = true
  }
}

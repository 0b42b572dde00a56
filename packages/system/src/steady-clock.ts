// A time of day that follows the monotonic clock. It shows when the system clock has jumped, so that nothing is deleted early.
import os from 'node:os'

/** Smaller differences are no jump. */
const differenceMsMax = 5_000
/** Some systems report their uptime in whole seconds. */
const uptimePrecisionMs = 2_000
/** A jump may be a correction. If nobody undoes it within this time, it is accepted. */
const acceptAfterMs = 24 * 3_600_000

/** The time of day at which performance.now() was 0, by the system clock. It changes only if that clock jumps. */
export function systemOriginMs(): number {
  return Date.now() - performance.now()
}

/** The uptime at which performance.now() was 0. It grows while the machine is suspended. NaN if the system withholds its uptime. */
function uptimeOriginMs(): number {
  try {
    return os.uptime() * 1_000 - performance.now()
  } catch {
    return Number.NaN
  }
}

export class SteadyClock {
  #originMs = systemOriginMs()
  #isSet = false
  #uptimeOriginMs = uptimeOriginMs()
  /** systemOriginMs() at the last check for a suspension. */
  #checkedOriginMs = this.#originMs
  /** On the clock of performance.now(). */
  #jumpedAtMs: number | undefined

  /** How far the system clock is ahead of this one. Below 0 if it is behind, and 0 if they agree. */
  get aheadMs(): number {
    const originMs = systemOriginMs()
    this.#addSuspension(originMs)
    if (!this.#isSet && performance.now() - (this.#jumpedAtMs ?? Number.POSITIVE_INFINITY) >= acceptAfterMs)
      this.#originMs = originMs
    if (Math.abs(originMs - this.#originMs) <= differenceMsMax) {
      this.#jumpedAtMs = undefined
      return 0
    }
    this.#jumpedAtMs ??= performance.now()
    return Math.round(originMs - this.#originMs)
  }

  /** Sets the time, in ms since 1970, from a source that is trusted more than the system clock. No jump is accepted after that. */
  set(nowMs: number): void {
    this.#originMs = nowMs - performance.now()
    this.#uptimeOriginMs = uptimeOriginMs()
    this.#isSet = true
  }

  /** The monotonic clock stops during a suspension. Reading the uptime is slow, so it is read only after the system clock has moved. */
  #addSuspension(originMs: number): void {
    if (Math.abs(originMs - this.#checkedOriginMs) <= uptimePrecisionMs) return
    this.#checkedOriginMs = originMs
    const suspendedMs = uptimeOriginMs() - this.#uptimeOriginMs
    if (suspendedMs > uptimePrecisionMs) {
      this.#originMs += suspendedMs
      this.#uptimeOriginMs += suspendedMs
    }
  }
}

/** A smaller step of the wall clock may be rounding, or a delay between reading the two clocks. */
const stepMsMin = 1_000

/** The time that performance.now() has missed while the machine was suspended. Every forward step of the wall clock counts as that. */
export class SuspendedTime {
  #originMs = systemOriginMs()
  #totalMs = 0

  /** Since this object was made. It never decreases. */
  get totalMs(): number {
    const originMs = systemOriginMs()
    if (originMs - this.#originMs >= stepMsMin) this.#totalMs += originMs - this.#originMs
    this.#originMs = originMs
    return this.#totalMs
  }
}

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

/** The time since the machine has booted, including suspensions. NaN if the system withholds it. */
export function uptimeMs(): number {
  try {
    return os.uptime() * 1_000
  } catch {
    return Number.NaN
  }
}

/** The uptime at which performance.now() was 0. It grows while the machine is suspended. */
function uptimeOriginMs(): number {
  return uptimeMs() - performance.now()
}

/** The time that really passes: that of performance.now(), and the suspensions of the machine, during which that clock stops. */
export class ElapsedTime {
  #uptimeOriginMs = uptimeOriginMs()
  /** systemOriginMs() at the last check for a suspension. */
  #checkedOriginMs = systemOriginMs()
  #suspendedMs = 0

  /** Reading the uptime is slow, so it is read only after the system clock has moved. */
  get nowMs(): number {
    const originMs = systemOriginMs()
    if (Math.abs(originMs - this.#checkedOriginMs) > uptimePrecisionMs) {
      this.#checkedOriginMs = originMs
      const suspendedMs = uptimeOriginMs() - this.#uptimeOriginMs
      if (suspendedMs > uptimePrecisionMs) {
        this.#suspendedMs += suspendedMs
        this.#uptimeOriginMs += suspendedMs
      }
    }
    return performance.now() + this.#suspendedMs
  }
}

export class SteadyClock {
  #elapsed = new ElapsedTime()
  #originMs = systemOriginMs()
  #isSet = false
  /** On the clock of performance.now(). */
  #jumpedAtMs: number | undefined

  /** How far the system clock is ahead of this one. Below 0 if it is behind, and 0 if they agree. */
  get aheadMs(): number {
    const originMs = Date.now() - this.#elapsed.nowMs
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
    this.#elapsed = new ElapsedTime()
    this.#originMs = nowMs - performance.now()
    this.#isSet = true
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

// While versions lead the clock, a change has a later time in its version than the one at which its user has made it. People give and
// read the times of the clock, and the history has those of versions. Pure. See docs/design/clocks.md#versions.

interface VersionLead {
  /** The last lead that was recorded: versions had the time `versionMs` when the clock showed `atMs`. */
  readonly lead: { readonly versionMs: number; readonly atMs: number } | undefined
  /** Versions follow only a lead up to this. */
  readonly leadMsMax: number
  readonly latestMs: number
}

/** A smaller lead can come from the ordinary differences between clocks. */
const setbackMsMin = 5_000

export class VersionTimes {
  /** No version has a later time, unless it is absurd. */
  readonly latestMs: number
  /** Versions have led the clock from `#sinceMs` until they met it at `#untilMs`. */
  readonly #sinceMs: number
  readonly #untilMs: number

  constructor({ lead = { versionMs: 0, atMs: 0 }, leadMsMax, latestMs }: VersionLead) {
    this.latestMs = latestMs
    this.#untilMs = 2 * lead.versionMs - lead.atMs
    this.#sinceMs = Math.max(lead.atMs, this.#untilMs - 2 * leadMsMax)
  }

  /** The time in the versions that were made when the clock showed `clockMs`. */
  versionMsAt(clockMs: number): number {
    const isLeading = clockMs >= this.#sinceMs && clockMs < this.#untilMs
    return isLeading ? Math.ceil((clockMs + this.#untilMs) / 2) : clockMs
  }

  /** The time to which the clock was set back, if that affects `clockMs`. The clock may then have shown `clockMs` twice. */
  setbackBefore(clockMs: number): number | undefined {
    return this.versionMsAt(clockMs) - clockMs < setbackMsMin ? undefined : this.#sinceMs
  }

  /** The first time of the clock at which versions had this time. */
  clockMsOf(versionMs: number): number {
    const clockMs = 2 * versionMs - this.#untilMs - 1
    return clockMs >= this.#sinceMs - 1 && versionMs < this.#untilMs
      ? Math.max(clockMs, this.#sinceMs)
      : versionMs
  }
}

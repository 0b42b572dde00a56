// Measures the speed of long work from samples of a counter, and for how long that counter has stood still.

/** A longer gap between two samples is a pause of this process, and says nothing about the work. */
const gapMsMax = 120_000
const samplesPerWindow = 20

interface Sample {
  readonly observedMs: number
  readonly moved: number
}

export class ProgressMeter {
  readonly #windowMs: number
  /** The oldest first. */
  readonly #samples: Sample[] = []
  /** `atMs` is on the clock of performance.now(). */
  #last: { readonly done: number; readonly total: number; readonly atMs: number } | undefined
  #moved = 0
  #observedMs = 0
  #stalledMs = 0

  /** The speed is the average of about the last `windowMs`. */
  constructor(windowMs = 600_000) {
    this.#windowMs = windowMs
  }

  /** The time from the first to the latest sample. */
  get observedMs(): number {
    return this.#observedMs
  }

  /** For how long neither figure has changed. */
  get stalledMs(): number {
    return this.#stalledMs
  }

  /** What is done in a millisecond. */
  get speed(): number {
    const { moved = 0, observedMs = 0 } = this.#samples[0] ?? {}
    return this.#moved === moved ? 0 : (this.#moved - moved) / (this.#observedMs - observedMs)
  }

  /** The expected time until the end. Undefined while the work does not move. */
  get remainingMs(): number | undefined {
    if (this.#last === undefined || this.speed === 0) return undefined
    return Math.round(Math.max(0, this.#last.total - this.#last.done) / this.speed)
  }

  /** Call it at least once a minute. `done` may fall, for example when the work begins again. */
  note(done: number, total: number): void {
    const now = { done, total, atMs: performance.now() }
    const last = this.#last ?? now
    this.#last = now
    const gapMs = Math.min(now.atMs - last.atMs, gapMsMax)
    this.#observedMs += gapMs
    this.#stalledMs = done === last.done && total === last.total ? this.#stalledMs + gapMs : 0
    this.#moved += Math.max(0, done - last.done)
    const sampledMs = this.#samples.at(-1)?.observedMs ?? Number.NEGATIVE_INFINITY
    if (this.#observedMs - sampledMs < this.#windowMs / samplesPerWindow) return
    this.#samples.push({ observedMs: this.#observedMs, moved: this.#moved })
    if (this.#samples.length > samplesPerWindow) this.#samples.shift()
  }
}

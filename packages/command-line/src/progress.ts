// A progress bar with an estimate on standard error, for work that turns out to take long.
import type { BarOptions, ProgressBar } from './progress-bar.js'

/** Work that ends sooner than this shows no bar. */
const showAfterMs = 2_000
const redrawMs = 200

export interface ProgressOptions extends BarOptions {
  /** Undefined while the total is unknown. Then only the count is shown, without bar and estimate. */
  readonly total?: number | undefined
  /** False with --json and --quiet. */
  readonly enabled: boolean
}

/**
 * Appears after 2 s. On a terminal it is a bar that is redrawn, elsewhere it prints a line every 5 s. The code that creates it
 * must call stop(), also after a failure, or declare it with `using`.
 */
export class Progress implements Disposable {
  readonly #options: ProgressOptions
  #total: number | undefined
  #value = 0
  #bar: ProgressBar | undefined
  #timer: NodeJS.Timeout | undefined

  constructor(options: ProgressOptions) {
    this.#options = options
    this.#total = options.total
    if (options.enabled) this.#timer = setTimeout(() => void this.#show(), showAfterMs).unref()
  }

  /** Adds `by` to the work that is done. This is cheap, so it may be called for every small step. */
  advance(by = 1): void {
    this.#value += by
  }

  setTotal(total: number): void {
    this.#total = total
  }

  /** Draws the bar for the last time and ends it. It may be called again. */
  stop(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    this.#redraw()
    this.#bar?.stop()
    this.#bar = undefined
  }

  [Symbol.dispose](): void {
    this.stop()
  }

  async #show(): Promise<void> {
    const { ProgressBar } = await import('./progress-bar.js')
    // The work may have ended while the module was loaded.
    if (this.#timer === undefined) return
    this.#bar = new ProgressBar(this.#options)
    this.#bar.start(this.#total ?? 0, this.#value)
    this.#timer = setInterval(() => this.#redraw(), redrawMs).unref()
  }

  #redraw(): void {
    this.#bar?.update(this.#total ? Math.max(this.#total, this.#value) : 0, this.#value)
  }
}

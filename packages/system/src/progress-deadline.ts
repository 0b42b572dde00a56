// A deadline for work whose duration grows with the data: it passes only if the work stands still.

/** The time is counted in ticks of a timer. So a pause of the process counts as one tick, and a jump of the clock as nothing. */
const ticksMax = 10

/** It does not keep the process alive. Whoever creates it must call stop(), or declare it with `using`. */
export class ProgressDeadline implements Disposable {
  readonly #controller = new AbortController()
  readonly #timer: NodeJS.Timeout
  #ticks = 0
  #counter: number | undefined

  /** It passes up to a tenth later than `stalledMsMax`. `onOver` is called then, and at each tick until the work moves again. */
  constructor(stalledMsMax: number, onOver?: () => void) {
    const tick = () => {
      this.#ticks++
      if (!this.isOver) return
      this.#controller.abort(new DOMException(`No progress for ${stalledMsMax / 1_000} s`, 'TimeoutError'))
      onOver?.()
    }
    this.#timer = setInterval(tick, Math.min(stalledMsMax / ticksMax, 2 ** 31 - 1)).unref()
  }

  /** False again after further progress. */
  get isOver(): boolean {
    return this.#ticks > ticksMax
  }

  /** Aborts with a TimeoutError when the deadline first passes. */
  get signal(): AbortSignal {
    return this.#controller.signal
  }

  /** Restarts the deadline. With a counter, it does so only if that has changed. This is cheap enough for every small step. */
  note(counter?: number): void {
    if (counter === undefined || counter !== this.#counter) this.#ticks = 0
    this.#counter = counter ?? this.#counter
  }

  /** Idempotent. */
  stop(): void {
    clearInterval(this.#timer)
  }

  [Symbol.dispose](): void {
    this.stop()
  }
}

// A deadline for work whose duration grows with the data: it passes only if the work stands still.
import { sourcesOf } from './any-signal.js'

/** The time is counted in ticks of a timer. So a pause of the process counts as one tick, and a jump of the clock as nothing. */
const ticksMax = 10
const boundedNoteMs = 10_000

const deadlinesBySignal = new WeakMap<AbortSignal, ProgressDeadline>()

/** It does not keep the process alive. Whoever creates it must call stop(), or declare it with `using`. */
export class ProgressDeadline implements Disposable {
  readonly #controller = new AbortController()
  readonly #timer: NodeJS.Timeout
  #ticks = 0
  #counter: number | undefined

  /** It passes up to a tenth later than `stalledMsMax`. `onOver` is called each time that it passes. */
  constructor(stalledMsMax: number, onOver?: () => void) {
    const tick = () => {
      if (this.#ticks++ !== ticksMax) return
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

  /** From now on, noteProgress() with this signal restarts the deadline. */
  follow(signal: AbortSignal): this {
    deadlinesBySignal.set(signal, this)
    return this
  }

  /** Idempotent. */
  stop(): void {
    clearInterval(this.#timer)
  }

  [Symbol.dispose](): void {
    this.stop()
  }
}

/**
 * Reports a step of the work that this signal can abort. Long work passes its signal down anyway, so its innermost loop reaches the
 * deadline in this way, also through anySignal(). It does nothing if no deadline follows the signal.
 */
export function noteProgress(signal: AbortSignal | undefined): void {
  if (signal === undefined) return
  deadlinesBySignal.get(signal)?.note()
  for (const source of sourcesOf(signal)) noteProgress(source)
}

/** Counts the whole wait as progress. It is only for a long step that has a deadline or an alarm of its own. */
export async function countAsProgress<Result>(signal: AbortSignal, step: Promise<Result>): Promise<Result> {
  const timer = setInterval(noteProgress, boundedNoteMs, signal).unref()
  try {
    return await step
  } finally {
    clearInterval(timer)
  }
}

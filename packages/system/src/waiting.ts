// Every way to wait: for a time, for a promise, for a condition, and between attempts. Durations use the monotonic clock.
import { setTimeout as delay } from 'node:timers/promises'

export interface SleepOptions {
  readonly signal?: AbortSignal | undefined
  /** False: the wait does not keep the process running. Default: true. */
  readonly ref?: boolean | undefined
}

export interface PollOptions {
  readonly everyMs: number
  /** Default: no limit. */
  readonly withinMs?: number | undefined
  readonly signal?: AbortSignal | undefined
}

export interface BackoffLimits {
  readonly firstMs: number
  readonly mostMs: number
}

export interface BackoffOptions extends Partial<BackoffLimits> {
  /** Counts from the first pause. */
  readonly withinMs: number
  readonly signal?: AbortSignal | undefined
}

/** Rejects with the reason of the signal. */
export async function sleep(waitMs: number, options: SleepOptions = {}): Promise<void> {
  if (!(await sleepUnlessAborted(waitMs, options))) options.signal?.throwIfAborted()
}

/** Returns false as soon as the signal aborts. Never rejects. */
export function sleepUnlessAborted(waitMs: number, { signal, ref = true }: SleepOptions): Promise<boolean> {
  return delay(waitMs, true, { signal, ref }).catch(() => false)
}

/** Undefined if the promise does not settle in time. Its work goes on, and a later failure is ignored. */
export async function within<Result>(waitMs: number, promise: Promise<Result>): Promise<Result | undefined> {
  let timer: NodeJS.Timeout | undefined
  const timeout = new Promise<undefined>((resolve) => {
    timer = setTimeout(resolve, waitMs, undefined)
  })
  try {
    return await Promise.race([promise, timeout])
  } finally {
    clearTimeout(timer)
  }
}

/**
 * Calls `isDone` until it returns true, and returns false if the time is up first. The last call is after the deadline, so that a pause
 * of this process does not look like a timeout. Rejects with the errors of `isDone`, and with the reason of the signal.
 */
export async function pollUntil(
  isDone: () => boolean | Promise<boolean>,
  { everyMs, withinMs = Infinity, signal }: PollOptions,
): Promise<boolean> {
  const deadlineMs = performance.now() + withinMs
  for (;;) {
    const isLast = performance.now() >= deadlineMs
    if (await isDone()) return true
    if (isLast) return false
    await sleep(everyMs, { signal })
  }
}

/**
 * The pause after `failures` earlier failures. It doubles up to `mostMs`. With `random`, which is from 0 to 1, the result is in the upper
 * half of that, so that operations which failed together do not return together.
 */
export function backoffMs(failures: number, { firstMs, mostMs }: BackoffLimits, random = 1): number {
  const wholeMs = Math.min(mostMs, firstMs * 2 ** failures)
  return Math.round(wholeMs * (0.5 + random / 2))
}

/** The growing, random pauses between the attempts of one operation: by default from 100 ms to 5 s. */
export class Backoff {
  readonly #options: BackoffOptions
  #deadlineMs: number | undefined
  #failures = 0

  constructor(options: BackoffOptions) {
    this.#options = options
  }

  /** Waits for the next attempt, and at least `askedMs`. Returns false at once if the time is up. Rejects like sleep(). */
  async pause(askedMs = 0): Promise<boolean> {
    const { withinMs, firstMs = 100, mostMs = 5_000, signal } = this.#options
    this.#deadlineMs ??= performance.now() + withinMs
    const leftMs = this.#deadlineMs - performance.now()
    if (leftMs <= 0) return false
    const pauseMs = Math.max(askedMs, backoffMs(this.#failures++, { firstMs, mostMs }, Math.random()))
    await sleep(Math.min(pauseMs, leftMs), { signal })
    return true
  }
}

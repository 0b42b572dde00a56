// Remembers the variants that could not be generated or stored. Repeated requests must not keep the child processes busy.
import { ClusterError, codeOf, detailOf } from '@backpack/protocol'
import { LRUCache } from 'lru-cache'

/** How long a failed variant is not retried. */
const retryDelaysMs: Readonly<Record<string, number>> = {
  IMAGE_UNSUPPORTED: 600_000,
  IMAGE_TOO_LARGE: 600_000,
  IMAGE_FAILED: 5_000,
}
/** A variant that has used its whole time limit will do so again. */
const tooSlowDelayMs = 86_400_000
/** After a time limit that proves nothing, the delay doubles up to this. */
const overloadedDelayMsMax = 600_000
const backgroundDelayMs = 600_000
const failuresMax = 10_000

interface Failure {
  /** Undefined: it was generated, but no node stored it. */
  readonly error: unknown
  /** On the clock of performance.now(). */
  readonly atMs: number
  readonly delayMs: number
}

export class FailedVariants {
  readonly #failures = new LRUCache<string, Failure>({ max: failuresMax })

  /** Throws the error of a recent attempt. */
  check(id: string): void {
    const failure = this.#failures.get(id)
    if (failure !== undefined && performance.now() - failure.atMs < failure.delayMs) throw failure.error
  }

  /** Whether it is too early for an attempt in the background. */
  isRecent(id: string): boolean {
    const failure = this.#failures.get(id)
    return (
      failure !== undefined && performance.now() - failure.atMs < Math.max(backgroundDelayMs, failure.delayMs)
    )
  }

  noteUnstored(id: string): void {
    this.#failures.set(id, { error: undefined, atMs: performance.now(), delayMs: 0 })
  }

  /** Ignores errors that say nothing about the variant, such as a full queue. */
  noteError(id: string, error: unknown): void {
    let delayMs = retryDelaysMs[codeOf(error) ?? '']
    if (delayMs === undefined) return
    const lasting = tooSlowError(error)
    if (lasting !== undefined) delayMs = tooSlowDelayMs
    else if (detailOf(error, 'isOverloaded') === true)
      delayMs = Math.min(Math.max(delayMs, 2 * (this.#failures.get(id)?.delayMs ?? 0)), overloadedDelayMsMax)
    this.#failures.set(id, { error: lasting ?? error, atMs: performance.now(), delayMs })
  }
}

/** The lasting refusal of an image that has exceeded the time limit by itself. Undefined for any other error. */
export function tooSlowError(error: unknown): ClusterError | undefined {
  if (detailOf(error, 'isTooSlow') !== true) return undefined
  return new ClusterError(
    'IMAGE_TOO_LARGE',
    'This image takes longer than the time limit: simplify it, request a smaller variant, or raise limits.workMs in the image configuration',
    { isTooSlow: true },
  )
}

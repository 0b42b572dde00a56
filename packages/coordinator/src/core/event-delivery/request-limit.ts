// Finds how many requests a receiver can take at once. One that gets too many works on requests that were abandoned, and never catches up. Pure.
import { webhookMsMax } from '@backpack/store-client'

const firstLimit = 4
const limitMax = 24
const retriesMax = 16
/** Less than half of the deadline, because the limit is rounded up. */
const responseMsGoal = 0.4 * webhookMsMax
/** After an overload, it takes nine accepted events to try one more request. The steps then grow to 1. */
const carefulStep = 0.05
const stepFactor = 1.2

export class RequestLimit {
  #limit = firstLimit
  #step = 1

  /** An event that always hangs must not take the place of new ones, so first attempts do not wait for retries. */
  allows(
    isRetry: boolean,
    { inFlight, retries }: { readonly inFlight: number; readonly retries: number },
  ): boolean {
    const limit = Math.floor(this.#limit)
    if (inFlight >= limitMax) return false
    return isRetry ? retries === 0 || (inFlight < limit && retries < retriesMax) : inFlight - retries < limit
  }

  /** `position` is the number of requests in flight when this one began, with itself. A single worker would have handled them all in that time. */
  noteAccepted({ position, tookMs }: { readonly position: number; readonly tookMs: number }): void {
    this.#limit = Math.min(
      this.#limit + this.#step,
      Math.ceil((position * responseMsGoal) / tookMs),
      limitMax,
    )
    this.#step = Math.min(1, this.#step * stepFactor)
  }

  noteOverload(): void {
    this.#limit = Math.max(1, this.#limit / 2)
    this.#step = carefulStep
  }
}

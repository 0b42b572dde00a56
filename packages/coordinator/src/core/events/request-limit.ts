// Finds how many requests a receiver can take at once. One that gets too many works on requests that were abandoned, and never catches up. Pure.
import { webhookMsMax } from '@backpack/store-client'

const firstLimit = 2
const limitMax = 24
/** Less than half of the deadline, because the limit is rounded up. */
const responseMsGoal = 0.4 * webhookMsMax
/** After an overload, it takes ten accepted events to try one more request. */
const carefulStep = 0.1

export class RequestLimit {
  #limit = firstLimit
  #step = 1

  get count(): number {
    return Math.floor(this.#limit)
  }

  /** `position` is the number of requests in flight when this one began, with itself. A single worker would have handled them all in that time. */
  noteAccepted({ position, tookMs }: { readonly position: number; readonly tookMs: number }): void {
    this.#limit = Math.min(
      this.#limit + this.#step,
      Math.ceil((position * responseMsGoal) / tookMs),
      limitMax,
    )
  }

  noteOverload(): void {
    this.#limit = Math.max(1, this.#limit / 2)
    this.#step = carefulStep
  }
}

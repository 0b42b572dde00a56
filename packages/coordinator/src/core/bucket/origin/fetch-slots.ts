// Bounds how many fetches an origin gets at once, and how many wait for their turn.
import { ClusterError } from '@backpack/protocol'
import { originAway } from './store-fetched.js'

const activeMax = 16
const waitingMax = 512

export class FetchSlots {
  #active = 0
  readonly #waiting: (() => void)[] = []

  /** Resolves with the function that gives the slot back. Throws ORIGIN_AWAY if too many are waiting. */
  async take(): Promise<() => void> {
    if (this.#active < activeMax) this.#active++
    else if (this.#waiting.length < waitingMax)
      await new Promise<void>((resolve) => this.#waiting.push(resolve))
    else throw originAway(new ClusterError('COORDINATOR_BUSY', 'Too many fetches are waiting for it'))
    return () => {
      const next = this.#waiting.shift()
      if (next === undefined) this.#active--
      else next()
    }
  }
}

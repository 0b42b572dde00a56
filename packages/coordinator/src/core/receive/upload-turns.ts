// Limits how many received uploads are sent to stores at a time. The others wait instead of being refused, because a proxy may bring
// thousands at once, and a store has memory for only so many.
import { FairShares } from '@backpack/http-server'
import { ClusterError } from '@backpack/protocol'
import type { CoordinatorLimits } from '../limits.js'

export class UploadTurns {
  readonly #storing: FairShares
  /** By client, each in order of arrival. The client to be served next comes first. `uploadsMax` bounds them. */
  readonly #waiting = new Map<string, Set<() => void>>()

  constructor({ storingMax, spareRatio }: Pick<CoordinatorLimits, 'storingMax' | 'spareRatio'>) {
    this.#storing = new FairShares({ max: storingMax, spareRatio })
  }

  /** Calls `store` in the client's turn. Rejects with COORDINATOR_BUSY if that has not come by `deadlineMs`, as in performance.now(). */
  async run<Stored>(client: string, deadlineMs: number, store: () => Promise<Stored>): Promise<Stored> {
    if (this.#waiting.has(client) || !this.#storing.take(client)) await this.#wait(client, deadlineMs)
    try {
      return await store()
    } finally {
      this.#storing.give(client)
      this.#wakeNext()
    }
  }

  #wait(client: string, deadlineMs: number): Promise<void> {
    const own = this.#waiting.get(client) ?? new Set()
    this.#waiting.set(client, own)
    return new Promise((resolve, reject) => {
      const leave = () => {
        clearTimeout(timer)
        own.delete(wake)
        if (own.size === 0) this.#waiting.delete(client)
      }
      const wake = () => {
        leave()
        resolve()
      }
      const timer = setTimeout(() => {
        leave()
        reject(new ClusterError('COORDINATOR_BUSY', 'The stores cannot keep up with the uploads: try again'))
      }, deadlineMs - performance.now())
      own.add(wake)
    })
  }

  #wakeNext(): void {
    for (const [client, own] of this.#waiting) {
      if (!this.#storing.take(client)) continue
      this.#waiting.delete(client)
      this.#waiting.set(client, own)
      const [wake] = own
      wake?.()
      return
    }
  }
}

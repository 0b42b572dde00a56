// Bounds the requests of this process that wait for a variant. Each occupies a connection, also if it shares its job with others, and
// enough connections must stay free for stored photos.
import { FairShares } from '@backpack/http-server'
import type { Priority, Waiter } from '@backpack/images'
import { ClusterError } from '@backpack/protocol'
import type { Core } from '../../core/index.js'

/** A share of the connections of the process. */
const connectionRatio = 1 / 2
/** The places that remain for other clients when one client has all it can get, as a fraction of those. */
const spareRatio = 1 / 4

/** The job that generates a variant. */
export interface AwaitedJob {
  readonly priority: Priority
  hasBegun: boolean
}

export class WaitingRequests {
  readonly #core: Core
  readonly #places = new FairShares({ max: 0, spareRatio })
  readonly #releases = new Set<() => void>()

  constructor(core: Core) {
    this.#core = core
  }

  /** Adds the waiter to the job, and returns what `join` does. Throws COORDINATOR_BUSY if there is no place, or after release(). */
  async wait<Result>(
    job: AwaitedJob,
    { client, isGone }: Waiter,
    join: () => Promise<Result>,
  ): Promise<Result> {
    this.#places.resize({ max: this.#placesMax, spareRatio })
    if (!this.#places.take(client))
      throw new ClusterError('COORDINATOR_BUSY', 'Too many requests are waiting for images: try again', {
        isOverloaded: true,
      })
    let isReleased = false
    let release = (): void => undefined
    job.priority.waiters.push({ client, isGone: () => isReleased || isGone?.() === true })
    try {
      return await new Promise<Result>((resolve, reject) => {
        release = () => {
          if (job.hasBegun) return
          isReleased = true
          reject(new ClusterError('COORDINATOR_BUSY', 'The server is stopping: try again'))
        }
        this.#releases.add(release)
        join().then(resolve, reject)
      })
    } finally {
      this.#releases.delete(release)
      this.#places.give(client)
    }
  }

  /** Fails the requests whose variants have not begun, so that a stop does not wait for them. */
  release(): void {
    for (const release of this.#releases) release()
  }

  /** The limit on open files can lower the number of connections at any time. */
  get #placesMax(): number {
    const { limits, served } = this.#core
    const connections = Math.min(
      limits.connectionsMax,
      ...[...served.listeners].map((each) => each.connectionsMax),
    )
    const total = Math.min(limits.imageRequestsWaitingMax, connections * connectionRatio)
    return Math.max(1, Math.floor(total / (1 + spareRatio)))
  }
}

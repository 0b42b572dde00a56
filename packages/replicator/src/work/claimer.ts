// Claims tasks from the queue. Logs once when the queue becomes unreachable, and once when it recovers.
import type { Claim, ClaimOptions, ReplicationQueue } from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import { backoffMs, type DaemonLog } from '@backpack/system'
import type { ReplicatorLimits } from '../limits.js'

/** The poll interval grows from one second to five in about a minute. */
const restGrowth = 1.1

export interface RoomOptions {
  readonly concurrency: number
  /** The targets of the tasks in flight. */
  readonly inFlight: readonly string[]
  readonly unreachable: readonly string[]
}

export interface Room {
  /** 0: claim nothing before a task ends. */
  readonly limit: number
  readonly exceptTo: readonly string[]
}

export class Claimer {
  readonly #queue: Pick<ReplicationQueue, 'claim'>
  readonly #limits: ReplicatorLimits
  readonly #log: DaemonLog
  #pollMs: number
  /** How many claims in a row have failed. */
  #failures = 0

  constructor(
    queue: Pick<ReplicationQueue, 'claim'>,
    { limits, log }: { limits: ReplicatorLimits; log: DaemonLog },
  ) {
    this.#queue = queue
    this.#limits = limits
    this.#log = log
    this.#pollMs = limits.pollMsMin
  }

  /** Whether the queue responded to the last claim. */
  get queueAnswers(): boolean {
    return this.#failures === 0
  }

  #longer(): number {
    const { pollMsMax, pollMsAtRest } = this.#limits
    return this.#pollMs < pollMsMax
      ? Math.min(pollMsMax, this.#pollMs * 2)
      : Math.min(pollMsAtRest, this.#pollMs * restGrowth)
  }

  /** Never rejects. `waitMs` is the wait before the next claim, unless a task ends sooner. */
  async claim(options: ClaimOptions): Promise<{ claims: readonly Claim[]; waitMs: number }> {
    const { pollMsMin, queueAwayMsMin, queueAwayMsMax } = this.#limits
    try {
      const claims = await this.#queue.claim(options)
      if (this.#failures > 0) this.#log.info({}, 'the queue is reachable again')
      this.#failures = 0
      this.#pollMs = claims.length > 0 ? pollMsMin : this.#longer()
      return { claims, waitMs: claims.length === options.limit ? 0 : this.#pollMs }
    } catch (error) {
      if (this.#failures === 0) {
        const message =
          codeOf(error) === 'QUEUE_AWAY'
            ? 'the queue is unreachable'
            : 'tasks could not be claimed from the queue'
        this.#log.warn({ err: error }, message)
      }
      const waitMs = backoffMs(this.#failures++, { firstMs: queueAwayMsMin, mostMs: queueAwayMsMax })
      return { claims: [], waitMs }
    }
  }
}

/** Half of the slots, rounded up. */
export function perTargetMax(concurrency: number): number {
  return Math.ceil(concurrency / 2)
}

/**
 * Decides how many tasks to claim, and for which targets. No target may take all slots, however slow it is. Pure. All claimed tasks
 * may be for one target. So the limit is what the busiest open target may still take.
 */
export function roomFor({ concurrency, inFlight, unreachable }: RoomOptions): Room {
  const most = perTargetMax(concurrency)
  const counts = new Map<string, number>()
  for (const to of inFlight) counts.set(to, (counts.get(to) ?? 0) + 1)
  const busy = [...counts].filter(([, count]) => count >= most).map(([to]) => to)
  const open = [...counts].filter(([to]) => !busy.includes(to) && !unreachable.includes(to))
  const busiest = Math.max(0, ...open.map(([, count]) => count))
  const free = Math.max(0, concurrency - inFlight.length)
  return { limit: Math.min(free, most - busiest), exceptTo: [...new Set([...unreachable, ...busy])] }
}

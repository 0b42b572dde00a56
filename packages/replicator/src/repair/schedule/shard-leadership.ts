// One shard in the repair loop: whether this process leads it, and when its next repair is due.
import type { HeldNode, RepairState, ServerNode } from '@backpack/cluster-model'
import { backoffMs } from '@backpack/system'
import type { ShardEpochs } from '../../epochs/shard-epochs.js'
import type { ExitedCoordinators } from './exited-coordinators.js'
import { ShardAbsence } from './shard-absence.js'

export interface ShardTimes {
  readonly repairEveryMs: number
  readonly retryMsMin: number
  readonly retryMsMax: number
}

/** Rounds vary by this much, so that those of many shards and clusters do not coincide. */
const jitter = 0.1
/** A round that is dated further in the future shows a wrong clock, so nobody knows how long ago it was. */
const aheadMsMax = 60_000

export class ShardLeadership {
  running: Promise<void> | undefined
  /** Whether take() was called since this process leads the shard. */
  isTaken = false
  /** Whether the last repair ended with an error of the cluster. */
  hasFailed = false
  /** Why the last regular comparison released no further tombstones. */
  tombstonesStay: string | undefined
  /** Older versions were compared with the other shards of their buckets, in ms since 1970. */
  comparedAcrossMs = 0
  /** The nodes that the last comparison with those shards could not reach. */
  awaited: readonly ServerNode[] = []
  readonly absence = new ShardAbsence()
  readonly #closing = new AbortController()
  readonly #leadership: HeldNode
  readonly #times: ShardTimes
  /** The epoch history and current state of its nodes. */
  readonly epochs: ShardEpochs
  readonly coordinators: ExitedCoordinators
  /** On the clock of performance.now(). */
  #dueAtMs: number
  /** Undefined until the first follow(). */
  #nodeIds: string | undefined
  #retryAtMs = 0
  /** How many repairs in a row have failed. */
  #failures = 0
  /** Whether retryNow() was called since the last repair began. */
  #skipsWait = false

  constructor(
    leadership: HeldNode,
    epochs: ShardEpochs,
    coordinators: ExitedCoordinators,
    times: ShardTimes,
  ) {
    this.coordinators = coordinators
    this.epochs = epochs
    this.#leadership = leadership
    this.#times = times
    this.#dueAtMs = performance.now() + Math.random() * times.repairEveryMs
  }

  /** Aborts when the running repair must end. */
  get signal(): AbortSignal {
    return this.#closing.signal
  }

  held(): boolean {
    return this.#leadership.held()
  }

  /** Call this when this process begins to lead the shard. It resumes where the previous leader stopped. */
  take(state: RepairState | undefined): void {
    this.isTaken = true
    if (state === undefined) return
    const { phase, dryRun, last } = state
    if (phase !== 'done' && !dryRun) this.#dueAtMs = performance.now()
    else if (last?.equal === true && last.node === undefined)
      this.#repeatFrom(this.coordinators.roundAtMs ?? last.endedAtMs)
  }

  /** When the shard has other nodes than before, it is compared soon: a new node has none of its blobs. */
  follow(nodeIds: readonly string[]): void {
    const ids = [...nodeIds].sort().join(',')
    if (this.#nodeIds !== undefined && this.#nodeIds !== ids) this.#dueAtMs = performance.now()
    this.#nodeIds = ids
  }

  isDue(): boolean {
    return performance.now() >= this.#dueAtMs
  }

  /** Whether the wait after an incomplete repair is over. */
  mayRetry(): boolean {
    return performance.now() >= this.#retryAtMs
  }

  /** The running repair may have begun too early to succeed. In that case, too, the next repair does not wait. */
  retryNow(): void {
    this.#skipsWait = true
    this.#retryAtMs = 0
  }

  noteNodeBack(): void {
    this.#failures = 0
    this.retryNow()
  }

  /** Call this before each repair. */
  begin(): void {
    this.hasFailed = false
    this.#skipsWait = false
  }

  /** Call this when the whole shard was compared and repaired. */
  done(): void {
    this.#failures = 0
    this.#retryAtMs = 0
    this.#repeatFrom(Date.now())
  }

  /** `atMs` is when the last round ended, in ms since 1970. */
  #repeatFrom(atMs: number): void {
    this.coordinators.roundAtMs = atMs
    const agoMs = Date.now() - atMs
    const waitMs = this.#times.repairEveryMs * (1 - jitter + 2 * jitter * Math.random())
    this.#dueAtMs = performance.now() + (agoMs < -aheadMsMax ? 0 : waitMs - Math.max(0, agoMs))
  }

  retryLater(): void {
    const { repairEveryMs, retryMsMin, retryMsMax } = this.#times
    const retryMs = backoffMs(this.#failures++, { firstMs: retryMsMin, mostMs: retryMsMax })
    this.#retryAtMs = this.#skipsWait ? 0 : performance.now() + retryMs
    this.#dueAtMs = performance.now() + Math.min(retryMs, repairEveryMs)
  }

  /** Aborts the running repair and lets another replicator lead. `last` is called before that. */
  async close(last?: () => Promise<void>): Promise<void> {
    this.#closing.abort(new Error('The shard is not repaired here any more'))
    await Promise.all([this.running, this.epochs.close()])
    await last?.()
    await this.#leadership.release()
  }
}

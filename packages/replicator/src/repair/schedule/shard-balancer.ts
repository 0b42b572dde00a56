// Spreads the shards over the replicators. A free shard goes to the one that leads the fewest, because it is the quickest to take it.
// A replicator that leads more than its share occasionally gives up a shard, between repairs.
import type { ClusterWatch } from '@backpack/cluster-model'

/** Longer than it takes to notice that a shard is free. */
const leaveMsEach = 400
const leaveMsMax = 5_000
/** If nobody takes a shard, the others cannot repair. They are tried again after this time at the latest. */
const tryAgainMsMax = 60 * 60 * 1_000

export class ShardBalancer {
  readonly #watch: Pick<ClusterWatch, 'snapshot'>
  readonly #everyMs: number
  #waitMs: number
  #nextAtMs: number
  #given: string | undefined
  #replicatorsBefore = 0

  constructor(watch: Pick<ClusterWatch, 'snapshot'>, everyMs: number) {
    this.#watch = watch
    this.#everyMs = everyMs
    this.#waitMs = everyMs
    this.#nextAtMs = performance.now() + everyMs
  }

  /** How long to leave a free shard to others, when this replicator leads `ledCount` shards. */
  leaveToOthersMs(ledCount: number): number {
    return this.#replicators() > 1 ? Math.min(leaveMsMax, leaveMsEach * ledCount) : 0
  }

  /** The shard that another replicator should lead. `idle` are those of the led shards that are not being repaired. */
  toGive(led: readonly string[], idle: readonly string[]): string | undefined {
    const replicators = this.#replicators()
    if (replicators !== this.#replicatorsBefore) {
      this.#replicatorsBefore = replicators
      this.#given = undefined
      this.#nextAtMs = performance.now() + this.#everyMs
    }
    const share = Math.ceil(this.#watch.snapshot.shards.size / Math.max(1, replicators))
    if (led.length <= share || performance.now() < this.#nextAtMs) return undefined
    const isBack = this.#given !== undefined && led.includes(this.#given)
    this.#waitMs = isBack ? Math.min(this.#waitMs * 2, tryAgainMsMax) : this.#everyMs
    this.#nextAtMs = performance.now() + this.#waitMs
    this.#given = idle.at(-1)
    return this.#given
  }

  #replicators(): number {
    return this.#watch.snapshot.daemons.filter(({ kind }) => kind === 'replicator').length
  }
}

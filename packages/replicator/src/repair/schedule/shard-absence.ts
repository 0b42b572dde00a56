// Remembers that all nodes of a shard were unreachable. Coordinators record a missed change in the tree, but not
// one that exits while ZooKeeper is unreachable. So such a shard is repaired when it returns, with or without a record.

/** Covers the time until the absence was noticed, and clocks that are behind. */
const marginMs = 10 * 60_000
/** For each ms of a repair, the stores get this many ms without one, even if a coordinator keeps missing the shard. */
const restPerMs = 4
const pauseMsMin = 1_000
const pauseMsMax = 60_000

export class ShardAbsence {
  /** In ms since 1970. */
  #sinceMs = Number.POSITIVE_INFINITY
  #count = 0
  /** On the clock of performance.now(). */
  #restUntilMs = 0

  /** Whether the shard was unreachable since its last complete repair began. */
  get isUnsettled(): boolean {
    return Number.isFinite(this.#sinceMs)
  }

  /** How long the next repair must wait. */
  get pauseMs(): number {
    return Math.max(0, this.#restUntilMs - performance.now())
  }

  note(): void {
    this.#sinceMs = Math.min(this.#sinceMs, Date.now() - marginMs)
    this.#count++
  }

  /** Call it before a comparison, and `settle` if that was complete. `sinceMs` is Infinity if there was no absence. */
  begin(): { readonly sinceMs: number; readonly settle: () => void } {
    const count = this.#count
    const settle = () => {
      if (count === this.#count) this.#sinceMs = Number.POSITIVE_INFINITY
    }
    return { sinceMs: this.#sinceMs, settle }
  }

  restAfter(repairMs: number): void {
    this.#restUntilMs = performance.now() + Math.min(pauseMsMax, Math.max(pauseMsMin, repairMs * restPerMs))
  }
}

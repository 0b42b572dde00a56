// Small uploads that begin at nearly the same time go to the same shard. Its stores take them in one request with one sync, which costs
// much less than one by one. Each such group draws its shard anew, so over time the shards get the same shares.

export interface DrawLimits {
  readonly sameShardMs: number
  readonly sameShardUploadsMax: number
}

const turnsMax = 16

export class SharedDraw {
  readonly #limits: DrawLimits
  #shardId = ''
  #untilMs = Number.NEGATIVE_INFINITY
  #left = 0

  constructor(limits: DrawLimits) {
    this.#limits = limits
  }

  /** The shard of the current group, for one more upload. Undefined if a new one must be drawn. */
  take(): string | undefined {
    if (this.#left === 0 || performance.now() >= this.#untilMs) return undefined
    this.#left--
    return this.#shardId
  }

  /** Begins a group, with one upload in it. The more `shardCount` shards take turns, the longer it lasts, or their batches would shrink. */
  note(shardId: string, shardCount = 1): void {
    this.#shardId = shardId
    this.#untilMs =
      performance.now() + this.#limits.sameShardMs * Math.min(turnsMax, Math.max(1, 2 * (shardCount - 2)))
    this.#left = this.#limits.sameShardUploadsMax - 1
  }
}

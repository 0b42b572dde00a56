// Remembers the recent image requests that the owner should know of, although they raise no alarm: those that were refused for lack of
// CPU, and those whose picture exceeds the time limit.
import { detailOf } from '@backpack/protocol'

interface SlowPicture {
  readonly shard: string
  /** As on the stores. */
  readonly name: string
}

/** What a worker reports to its parent. */
export interface ImageProblemCounts {
  readonly refused: number
  readonly slow: readonly SlowPicture[]
}

const refusalsKeptMs = 3_600_000
const slowKeptMs = 24 * 3_600_000
export const slowMax = 5

/** Times are on the clock of performance.now(). */
export class ImageProblems {
  /** The count begins again after `refusalsKeptMs` without a refusal. */
  #refusals = { count: 0, lastAtMs: 0 }
  /** The latest last. */
  #slow: (SlowPicture & { readonly atMs: number })[] = []

  noteError(thrown: unknown): void {
    if (detailOf(thrown, 'isOverloaded') === true) this.add({ refused: 1, slow: [] })
  }

  noteSlow(picture: SlowPicture): void {
    this.add({ refused: 0, slow: [picture] })
  }

  /** For a worker. Returns the counts, and begins again at zero. */
  take(): ImageProblemCounts {
    const counts = { refused: this.#refusals.count, slow: this.#slow }
    this.#refusals = { count: 0, lastAtMs: 0 }
    this.#slow = []
    return counts
  }

  add({ refused, slow }: ImageProblemCounts, nowMs = performance.now()): void {
    if (refused > 0) this.#refusals = { count: this.#refusedAt(nowMs) + refused, lastAtMs: nowMs }
    for (const { shard, name } of slow) {
      const others = this.#slow.filter((each) => each.name !== name || each.shard !== shard)
      this.#slow = [...others, { shard, name, atMs: nowMs }].slice(-slowMax)
    }
  }

  recent(nowMs = performance.now()): ImageProblemCounts & { readonly refusedAgoMs: number } {
    return {
      refused: this.#refusedAt(nowMs),
      refusedAgoMs: nowMs - this.#refusals.lastAtMs,
      slow: this.#slow.filter(({ atMs }) => nowMs - atMs < slowKeptMs),
    }
  }

  #refusedAt(nowMs: number): number {
    return nowMs - this.#refusals.lastAtMs < refusalsKeptMs ? this.#refusals.count : 0
  }
}

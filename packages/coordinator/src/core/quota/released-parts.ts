// The stores count the parts of aborted uploads and deleted objects until they are removed, some minutes later. A quota does not.
import type { NamedBucket } from '@backpack/cluster-model'
import { within } from '@backpack/system'
import { LRUCache } from 'lru-cache'
import type { SizeEstimate } from './size-estimates.js'

/** An upload waits no longer for a search. */
const waitMs = 2_000
/** A search that takes longer is followed by a pause of this many times the excess. */
const restFactor = 4
const validMs = 60_000

/** See sumReleasedParts(). It needs the whole core, so it is passed in. */
export type SumReleased = (bucketName: string) => Promise<number>

interface Search {
  /** Of the estimate that the search has followed. */
  readonly partBytes: number
  readonly startedAtMs: number
  readonly releasedBytes: number
  readonly restsUntilMs: number
}

export class ReleasedParts {
  readonly #sum: SumReleased
  /** Both are by namespace. */
  readonly #last = new LRUCache<string, Search>({ max: 10_000, ttl: validMs })
  readonly #running = new Map<string, Promise<unknown>>()

  constructor(sum: SumReleased) {
    this.#sum = sum
  }

  /** What `estimate` counts too much, by the last search. Parts that have vanished since are taken to be the released ones. */
  bytesIn({ namespace }: NamedBucket, { partBytes }: SizeEstimate): number {
    const last = this.#last.get(namespace)
    if (last === undefined) return 0
    return Math.max(0, last.releasedBytes - Math.max(0, last.partBytes - partBytes))
  }

  /** Searches, unless a search has begun after `sinceMs`, on the clock of performance.now(). Never rejects: after a failure, all parts count. */
  async refresh(
    { name, namespace }: NamedBucket,
    { partBytes }: SizeEstimate,
    sinceMs: number,
  ): Promise<void> {
    if (partBytes === 0) return
    const isFresh = () => (this.#last.get(namespace)?.startedAtMs ?? -1) >= sinceMs
    if (!isFresh()) await this.#running.get(namespace)
    const startedAtMs = performance.now()
    if (isFresh() || startedAtMs < (this.#last.get(namespace)?.restsUntilMs ?? 0)) return
    const search = async () => {
      const releasedBytes = Math.min(partBytes, await this.#sum(name).catch(() => 0))
      const restsUntilMs =
        performance.now() + restFactor * Math.max(0, performance.now() - startedAtMs - waitMs)
      this.#last.set(namespace, { partBytes, releasedBytes, startedAtMs, restsUntilMs })
      this.#running.delete(namespace)
    }
    if (!this.#running.has(namespace)) this.#running.set(namespace, within(waitMs, search()))
    await this.#running.get(namespace)
  }
}

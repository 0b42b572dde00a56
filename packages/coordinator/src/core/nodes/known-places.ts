// Caches for some time which shard had a photo of a bucket, so that a read need not query all of them.
import type { CoordinatorLimits } from '../limits.js'

export interface KnownPlace {
  readonly shardId: string
  readonly version: string
  /** On the clock of performance.now(). */
  readonly seenAtMs: number
}

type PlaceLimits = Pick<CoordinatorLimits, 'knownPlacesMax' | 'knownPlaceMs'>

export class KnownPlaces {
  readonly #limits: PlaceLimits
  // The older half is dropped at once: repeatedly removing the first entry of a Map gets ever slower.
  #newer = new Map<string, KnownPlace>()
  #older = new Map<string, KnownPlace>()

  constructor(limits: PlaceLimits) {
    this.#limits = limits
  }

  get(name: string): KnownPlace | undefined {
    const place = this.#newer.get(name) ?? this.#older.get(name)
    return place && performance.now() - place.seenAtMs < this.#limits.knownPlaceMs ? place : undefined
  }

  /** Also for a tombstone: then no read accepts an older photo. */
  note(name: string, shardId: string, version: string): void {
    if ((this.get(name)?.version ?? '') > version) return
    if (this.#newer.size >= this.#limits.knownPlacesMax / 2)
      [this.#older, this.#newer] = [this.#newer, new Map<string, KnownPlace>()]
    this.#newer.set(name, { shardId, version, seenAtMs: performance.now() })
  }
}

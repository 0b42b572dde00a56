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

// Caches the part lists of recently read photos, because clients download a large photo in many ranges. A list never changes.

/** About 20 MB, and ten photos with the most parts. */
const weightMax = 101_000
/** What a list costs in memory besides its parts, counted in parts. */
const listWeight = 4

export interface PlacedPart {
  readonly id: string
  readonly shardId: string
  /** Of its first byte in the photo. */
  readonly offset: number
  readonly sizeBytes: number
}

export class PartListCache {
  /** The least recently used comes first. */
  readonly #lists = new Map<string, readonly PlacedPart[]>()
  #weight = 0

  /** By the name that the list has in the stores. */
  get(name: string): readonly PlacedPart[] | undefined {
    const list = this.#lists.get(name)
    if (list === undefined) return undefined
    this.#lists.delete(name)
    this.#lists.set(name, list)
    return list
  }

  set(name: string, list: readonly PlacedPart[]): void {
    if (this.#lists.has(name)) return
    this.#lists.set(name, list)
    this.#weight += list.length + listWeight
    for (const [oldest, { length }] of this.#lists) {
      if (this.#weight <= weightMax) return
      this.#lists.delete(oldest)
      this.#weight -= length + listWeight
    }
  }
}

// What reads of buckets cache: the shard of a photo, and the part list of a multipart photo.
import type { NamedBucket } from '@backpack/cluster-model'
import { LRUCache } from 'lru-cache'
import type { CoordinatorLimits } from './limits.js'

export interface KnownPlace {
  readonly shardId: string
  readonly version: string
  /** On the clock of performance.now(). */
  readonly seenAtMs: number
}

export interface PlacedPart {
  readonly id: string
  readonly shardId: string
  /** The position of its first byte in the photo. */
  readonly offset: number
  readonly sizeBytes: number
  /** For S3, in Base64. */
  readonly checksum?: { readonly algorithm: string; readonly value: string } | undefined
}

/** By the name that the list has in the stores. */
export type PartListCache = LRUCache<string, readonly PlacedPart[]>

/** About 30 MB, and ten photos with the most parts. */
const weightMax = 101_000
/** What a list costs in memory besides its parts, counted in parts. */
const listWeight = 4

/** Clients download a large photo in many ranges. A list never changes. */
export function makePartListCache(): PartListCache {
  return new LRUCache({ maxSize: weightMax, sizeCalculation: ({ length }) => length + listWeight })
}

/** Caches for some time which shard had a photo of a bucket, so that a read can fetch it while it queries the others. */
export class KnownPlaces {
  /** How the last long page of a listing was spread over the shards. It only sizes the next requests; see page-limits.ts. */
  readonly pageShares = new WeakMap<NamedBucket, ReadonlyMap<string, number> | undefined>()
  readonly #places: LRUCache<string, KnownPlace>
  readonly #ageMsMax: number

  constructor({ knownPlacesMax, knownPlaceMs }: Pick<CoordinatorLimits, 'knownPlacesMax' | 'knownPlaceMs'>) {
    // With `max` all slots would be allocated at the start, and a `ttl` of 0 would mean forever.
    this.#places = new LRUCache({ maxSize: Math.max(1, knownPlacesMax), sizeCalculation: () => 1 })
    this.#ageMsMax = knownPlaceMs
  }

  get(name: string): KnownPlace | undefined {
    const place = this.#places.get(name)
    return place && performance.now() - place.seenAtMs < this.#ageMsMax ? place : undefined
  }

  /** Also for a tombstone: then no read accepts an older photo. */
  note(name: string, shardId: string, version: string): void {
    if ((this.get(name)?.version ?? '') > version) return
    this.#places.set(name, { shardId, version, seenAtMs: performance.now() })
  }
}

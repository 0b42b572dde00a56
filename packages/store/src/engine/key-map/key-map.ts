// The interface of the key map, which knows where the newest needle of each name is. If a map is lost, it is rebuilt from the
// index logs.
import type { IndexCursor, IndexRecord } from '../volume/index-format.js'
import type { NeedleRank } from '../volume/blob-version.js'
import type { NeedleLocation, Place } from '../volume/needle-location.js'
import type { SomePlaces } from '../volume/volume-set.js'

/** A needle that became the newest of its name. The map must now point to it. */
export interface Publication {
  readonly name: Buffer
  readonly entry: NeedleLocation
  readonly version: bigint
  /** What find() returned for this name, if the needle there really has this name. Undefined if the name was unknown. */
  readonly replaces: NeedleLocation | undefined
  /** For read leases and the sizes of buckets; key maps need none of these. */
  readonly dataLength?: number
  readonly expirySeconds?: number
  readonly replaced?: ReplacedNeedle | undefined
}

export interface ReplacedNeedle {
  readonly rank: NeedleRank
  readonly dataLength: number
  readonly expirySeconds: number
}

/** A position in a volume. Everything before it has been published. */
export interface VolumePosition {
  readonly volumeId: number
  readonly endBytes: number
}

/** A range of bytes in one volume. */
export interface VolumeRange {
  readonly volumeId: number
  readonly fromBytes: number
  readonly toBytes: number
}

/** The name of a needle, and its rank. */
export interface RankedName extends NeedleRank {
  readonly name: Buffer
  /** One of needleKinds. */
  readonly kind: number
}

/** Every needle of the store. A map is filled from this, and may read it more than once. */
export interface LocationSource {
  /** Whether the needle at this location is known to be damaged. */
  isDamaged(place: Place): boolean
  /** At least as many as forEach() visits. */
  readonly recordCount: number
  /**
   * Calls `visit` for every record except damage, in order of volume and offset. The cursor is valid only during the call. With
   * `places`, it skips most other records.
   */
  forEach(visit: (cursor: IndexCursor) => void, places?: SomePlaces): Promise<void>
  /**
   * Yields the records of the needles in the range in order, without damage. They come in pages, so that the reader can pause.
   */
  pages(range: VolumeRange, recordsMax: number): AsyncGenerator<readonly IndexRecord[], void, undefined>
  /** Returns how far each volume is committed. */
  ends(): ReadonlyMap<number, number>
  /**
   * Returns the needle that the volume has at an entry, or undefined if there is no valid needle header. Rejects if the read
   * fails.
   */
  needleAt(entry: NeedleLocation): Promise<RankedName | undefined>
  /**
   * Returns the needle that the index log has at an entry. It reads the whole log, so it is only for needles with a damaged
   * header.
   */
  recordAt(entry: NeedleLocation): Promise<RankedName | undefined>
}

export interface KeyMapStats {
  readonly kind: 'table' | 'redis'
  /** The number of names, including tombstones; -1 if the map cannot tell cheaply. */
  readonly names: number
  /** The number of deleted names among them; -1 if the map cannot tell cheaply. */
  readonly tombstones: number
  /** The memory that the map itself takes in this process. */
  readonly memoryBytes: number
}

/**
 * The store makes sure that only one caller at a time looks up or publishes a name. Both implementations pass
 * test/engine/key-map/key-map-contract.ts.
 */
export interface KeyMap {
  /** False if find() may return the needle of another name. If that happens, the name is unknown. */
  readonly exact: boolean
  /** Makes the map equal to the source. Nothing else may be called before this is done. */
  load(source: LocationSource): Promise<void>
  /** Returns where the newest needle of a name is, or undefined if there is none. Throws KEY_MAP_AWAY. */
  find(name: Buffer): NeedleLocation | undefined | Promise<NeedleLocation | undefined>
  /** Like find() for the records at these places of the cursor, but faster. */
  findRecords?(cursor: IndexCursor, places: readonly number[]): (NeedleLocation | undefined)[]
  /**
   * Points names to their new needles and moves the position of the map. For each volume, the calls come in order. Throws
   * KEY_MAP_AWAY.
   */
  publish(publications: readonly Publication[], position: VolumePosition): void | Promise<void>
  /** Moves the position past needles that are not the newest of their names. Throws KEY_MAP_AWAY. */
  pass?(old: readonly Publication[], position: VolumePosition): Promise<void>
  /** Notes that the bytes of the needle of this name are in the page cache, so that they are read without the thread pool. */
  markRecent?(bytes: Buffer, start: number, end: number, entry: NeedleLocation): void
  /** Throws KEY_MAP_AWAY if find() works and publish() would not. So nothing is written that could not be published. */
  requireWritable?(): void
  /** The volume is gone, and no name points to it. Throws KEY_MAP_AWAY. */
  forgetVolume?(volumeId: number): Promise<void>
  /**
   * Forgets a name if its newest needle is still this one, which is gone. Sometimes a map keeps it until the next load. Throws
   * KEY_MAP_AWAY.
   */
  forget?(name: Buffer, entry: NeedleLocation): void | Promise<void>
  /** Whether find() would work now. */
  ready(): boolean
  stats(): KeyMapStats
  close(): Promise<void>
}

// The embedded key map: an open-addressing table of 12-byte slots. It takes at most 18 bytes per name.
//
// The hash of a name gives a segment (8 bits) and a fingerprint (32 bits). The table does not store names. If a second name has
// the same segment and fingerprint, it goes into an overflow map of whole names. The contested flag of the slot says that there
// is such a name.
import type { KeyMap, KeyMapStats, LocationSource, Publication } from './key-map.js'
import type { NameHash } from './name-hash.js'
import { type LoadPlan, type OverflowEntry, TableLoad } from './table-load.js'
import {
  entryAt,
  flagContested,
  flagRecent,
  freeSlot,
  isTombstone,
  markSlot,
  prefetch,
  type Segment,
  segmentShift,
  slotOf,
  isSlotAt,
  type TableEntry,
  TableSegments,
  toEntry,
  toPlace,
  toWhere,
} from './table-segments.js'
import type { IndexCursor } from '../volume/index-format.js'
import type { NeedleLocation, Place } from '../volume/needle-location.js'

export interface TableContents {
  readonly segments: (Segment | undefined)[]
  readonly overflow: Map<string, OverflowEntry>
  readonly names: number
  readonly tombstones: number
}

export class TableKeyMap implements KeyMap {
  readonly exact = false
  readonly #hash: NameHash
  #segments = new TableSegments()
  #overflow = new Map<string, OverflowEntry>()
  #names = 0
  #tombstones = 0
  #epoch = 0

  constructor(hash: NameHash) {
    this.#hash = hash
  }

  find(name: Buffer): TableEntry | undefined {
    return this.findBytes(name, 0, name.length)
  }

  /** Like find(), for a name inside a larger buffer. */
  findBytes(bytes: Buffer, start: number, end: number): TableEntry | undefined {
    this.#hash.hash(bytes, start, end)
    const segment = this.#segments.get(this.#hash.high >>> segmentShift)
    if (segment === undefined) return undefined
    const { words } = segment
    const at = slotOf(segment, this.#hash.low)
    const where = words[at + 2] as number
    if (where === 0) return undefined
    const place = words[at + 1] as number
    if ((place & flagContested) !== 0) {
      const other = this.#overflow.get(bytes.toString('latin1', start, end))
      if (other !== undefined) return toEntry(other.place, other.where, false)
    }
    return toEntry(place, where, (place & flagRecent) !== 0 && segment.epoch === this.#epoch)
  }

  findRecords(cursor: IndexCursor, places: readonly number[]): (TableEntry | undefined)[] {
    const { bytes, view } = cursor
    const fingerprints: number[] = []
    const segments = places.map((place) => {
      cursor.at = place
      this.#hash.hash(bytes, cursor.nameStart, cursor.nameEnd, view)
      fingerprints.push(this.#hash.low)
      return this.#segments.get(this.#hash.high >>> segmentShift)
    })
    const homes = new Uint32Array(segments.length)
    for (let record = 0; record < segments.length; record++) {
      const segment = segments[record]
      if (segment !== undefined) homes[record] = prefetch(segment, fingerprints[record] as number)
    }
    return segments.map((segment, record) => {
      if (segment === undefined || homes[record] === 0) return undefined
      const { words } = segment
      const at = slotOf(segment, fingerprints[record] as number)
      if (words[at + 2] === 0) return undefined
      if (((words[at + 1] as number) & flagContested) === 0) return entryAt(words, at)
      cursor.at = places[record] as number
      return this.findBytes(bytes, cursor.nameStart, cursor.nameEnd)
    })
  }

  publish(publications: readonly Publication[]): void {
    for (const { name, entry, replaces } of publications) this.#set(name, entry, replaces)
  }

  #set(name: Buffer, entry: NeedleLocation, replaces: NeedleLocation | undefined): void {
    const place = toPlace(entry)
    const where = toWhere(entry)
    const other = this.#overflow.size === 0 ? undefined : this.#overflow.get(name.toString('latin1'))
    if (other !== undefined) {
      this.#countTombstone(place, other.place)
      other.place = place
      other.where = where
      return
    }
    this.#hash.hash(name, 0, name.length)
    const segment = this.#segments.withRoom(this.#hash.high >>> segmentShift, 1)
    const { words } = segment
    const at = slotOf(segment, this.#hash.low)
    const taken = (words[at + 2] as number) !== 0
    if (taken && !(replaces !== undefined && isSlotAt(words, at, replaces))) {
      words[at + 1] = (words[at + 1] as number) | flagContested
      this.#overflow.set(name.toString('latin1'), { place, where })
      this.#names++
      this.#countTombstone(place, 0)
      return
    }
    this.#countTombstone(place, taken ? (words[at + 1] as number) : 0)
    words[at + 1] = place | ((words[at + 1] as number) & flagContested)
    words[at + 2] = where
    if (taken) return
    words[at] = this.#hash.low
    segment.used++
    this.#names++
  }

  forget(name: Buffer, place: Place): void {
    this.#hash.hash(name, 0, name.length)
    const segment = this.#segments.get(this.#hash.high >>> segmentShift)
    if (segment === undefined) return
    const at = slotOf(segment, this.#hash.low)
    const slot = segment.words[at + 1] as number
    // A contested slot leads to other names.
    if (!isSlotAt(segment.words, at, place) || (slot & flagContested) !== 0) return
    this.#countTombstone(0, slot)
    this.#names--
    freeSlot(segment, at)
  }

  #countTombstone(place: number, replacedPlace: number): void {
    if (isTombstone(place)) this.#tombstones++
    if (isTombstone(replacedPlace)) this.#tombstones--
  }

  /** Notes that the bytes of the blob were just read. The next forgetRecent() forgets this. */
  markRecent(bytes: Buffer, start: number, end: number, entry: NeedleLocation): void {
    this.#hash.hash(bytes, start, end)
    const segment = this.#segments.get(this.#hash.high >>> segmentShift)
    if (segment === undefined) return
    const at = slotOf(segment, this.#hash.low)
    if (isSlotAt(segment.words, at, entry)) markSlot(segment, at, this.#epoch)
  }

  /**
   * Forgets which blobs were read recently. This costs nothing now: each segment clears its flags when it is marked the next
   * time.
   */
  forgetRecent(): void {
    this.#epoch++
  }

  async load(source: LocationSource): Promise<void> {
    const { recordCount } = source
    const load = this.beginLoad({ recordsMax: recordCount, expectedRecords: () => recordCount })
    await source.forEach((cursor) => load.gather(cursor))
    await this.finishLoad(load, source)
  }

  /** Instead of load(), for a caller that reads the records anyway. It passes each to gather(), and then calls finishLoad(). */
  beginLoad(plan: LoadPlan): TableLoad {
    return new TableLoad(this.#hash, this.#segments, plan)
  }

  async finishLoad(load: TableLoad, source: LocationSource): Promise<void> {
    await load.finish(source)
    const { overflow, names, tombstones } = load
    this.adopt({ segments: this.#segments.all, overflow, names, tombstones })
  }

  get contents(): TableContents {
    return {
      segments: this.#segments.all,
      overflow: this.#overflow,
      names: this.#names,
      tombstones: this.#tombstones,
    }
  }

  /** Instead of load(). The contents must be of a table with the same hash. */
  adopt({ segments, overflow, names, tombstones }: TableContents): void {
    this.#segments = new TableSegments(segments)
    this.#overflow = overflow
    this.#names = names
    this.#tombstones = tombstones
  }

  ready(): boolean {
    return true
  }

  stats(): KeyMapStats {
    return {
      kind: 'table',
      names: this.#names,
      tombstones: this.#tombstones,
      memoryBytes: this.#segments.memoryBytes(),
    }
  }

  close(): Promise<void> {
    this.#segments.clear()
    this.#overflow.clear()
    return Promise.resolve()
  }
}

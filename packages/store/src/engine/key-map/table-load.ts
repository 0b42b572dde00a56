// Fills the table from the index logs. The first pass takes each fingerprint once. If a fingerprint comes again, it is an
// overwrite or, rarely, another name. A second pass collects the names of these fingerprints and decides by rank.
import type { IndexCursor } from '../volume/index-format.js'
import type { LocationSource } from './key-map.js'
import type { NameHash } from './name-hash.js'
import { type PlacedNeedle, replacesNeedle } from './newest-needle.js'
import {
  entryAt,
  flagContested,
  isTombstone,
  segmentCount,
  segmentShift,
  slotOf,
  type TableSegments,
  toPlace,
  toWhere,
} from './table-segments.js'
import type { Place } from '../volume/needle-location.js'
import type { SomePlaces } from '../volume/volume-set.js'

/** This many records are collected for a segment, and then placed together. One by one, each would miss the CPU caches. */
const batchRecordsMax = 4_096
/** About this many names are compared in one pass over the logs. A store with many overwrites needs several passes. */
const competingMax = 2 ** 20

/** Above this, it is faster to visit all records than to search for a location in each range of a volume. */
const searchedMax = 1_000
/** A store with many overwrites has more. Then all names are hashed again, which takes no memory. */
const placesMax = 2 ** 17

export interface OverflowEntry {
  place: number
  where: number
}

interface Winner extends OverflowEntry {
  readonly needle: PlacedNeedle
}

export class TableLoad {
  readonly #hash: NameHash
  readonly #segments: TableSegments
  readonly #source: LocationSource
  /** How many records can be buffered for one segment. */
  readonly #room: number
  /** The buffered records, segment by segment. Three words for each, as in a slot of the table. */
  readonly #words: Uint32Array
  /** The number of buffered records for each segment. */
  readonly #batchCounts = new Uint16Array(segmentCount)
  /** For each segment, the fingerprints that came more than once. */
  readonly #contested = Array.from({ length: segmentCount }, () => new Set<number>())
  readonly #contestedPlaces = new ContestedPlaces()
  /** Names whose fingerprint was taken by another name. */
  readonly overflow = new Map<string, OverflowEntry>()
  /** The number of names found, including the overflow. */
  names = 0
  /** The number of deleted names among them. */
  tombstones = 0

  constructor(hash: NameHash, segments: TableSegments, source: LocationSource) {
    this.#hash = hash
    this.#segments = segments
    this.#source = source
    this.#room = Math.min(batchRecordsMax, Math.ceil((source.recordCount + 1) / segmentCount))
    this.#words = new Uint32Array(segmentCount * this.#room * 3)
  }

  async run(): Promise<void> {
    const source = this.#source
    this.#segments.expect(source.recordCount)
    await source.forEach((cursor) => this.#gather(cursor))
    for (const [index, count] of this.#batchCounts.entries()) if (count > 0) this.#place(index)
    this.#segments.endExpecting()
    for (let from = 0; from < segmentCount; ) {
      const to = this.#competingUntil(from)
      const winners = new Map<string, Winner>()
      if (this.#contested.slice(from, to).some((contested) => contested.size > 0)) {
        const compete = (cursor: IndexCursor) => this.#compete(cursor, { from, to }, winners)
        await source.forEach(compete, this.#contestedPlaces)
      }
      this.#placeWinners(winners)
      from = to
    }
  }

  /**
   * Returns the end of the segments, from `from` on, whose contested names are compared together. This is at least one segment.
   */
  #competingUntil(from: number): number {
    let to = from
    for (let names = 0; to < segmentCount; to++) {
      names += this.#contested[to]?.size ?? 0
      if (names > competingMax && to > from) break
    }
    return to
  }

  #gather(cursor: IndexCursor): void {
    const { nameStart } = cursor
    this.#hash.hash(cursor.bytes, nameStart, cursor.nameEnd)
    const index = this.#hash.high >>> segmentShift
    const count = (this.#batchCounts[index] as number)++
    const at = (index * this.#room + count) * 3
    this.#words[at] = this.#hash.low
    this.#words[at + 1] = toPlace(cursor)
    this.#words[at + 2] = toWhere(cursor)
    if (count + 1 === this.#room) this.#place(index)
  }

  /** Places the buffered records of a segment, in the order in which they arrived. */
  #place(index: number): void {
    const count = this.#batchCounts[index] as number
    this.#batchCounts[index] = 0
    const segment = this.#segments.withRoom(index, count)
    const { words } = segment
    const first = index * this.#room
    for (let record = first; record < first + count; record++) {
      const fingerprint = this.#words[record * 3] as number
      const at = slotOf(segment, fingerprint)
      if ((words[at + 2] as number) !== 0) {
        this.#contested[index]?.add(fingerprint)
        this.#contestedPlaces.add(entryAt(words, at))
        this.#contestedPlaces.add(entryAt(this.#words, record * 3))
        continue
      }
      words[at] = fingerprint
      words[at + 1] = this.#words[record * 3 + 1] as number
      words[at + 2] = this.#words[record * 3 + 2] as number
      segment.used++
      this.names++
      if (isTombstone(words[at + 1] as number)) this.tombstones++
    }
  }

  #compete(
    cursor: IndexCursor,
    { from, to }: { from: number; to: number },
    winners: Map<string, Winner>,
  ): void {
    if (!this.#contestedPlaces.mayHave(cursor)) return
    const { bytes, nameStart, nameEnd } = cursor
    this.#hash.hash(bytes, nameStart, nameEnd)
    const index = this.#hash.high >>> segmentShift
    if (index < from || index >= to || this.#contested[index]?.has(this.#hash.low) !== true) return
    const record = cursor.record()
    const name = record.name.toString('latin1')
    const present = winners.get(name)
    const { lengthBytes } = record
    const { volumeId } = cursor
    const needle = { ...record, volumeId }
    if (present !== undefined && !replacesNeedle(this.#source, needle, present.needle)) return
    winners.set(name, {
      needle,
      place: toPlace(record),
      where: toWhere({ volumeId, lengthBytes }),
    })
  }

  #placeWinners(winners: Map<string, Winner>): void {
    for (const [key, { place, where }] of winners) {
      const name = Buffer.from(key, 'latin1')
      this.#hash.hash(name, 0, name.length)
      const index = this.#hash.high >>> segmentShift
      const segment = this.#segments.withRoom(index, 0)
      const { words } = segment
      const at = slotOf(segment, this.#hash.low)
      if (isTombstone(place)) this.tombstones++
      if (this.#contested[index]?.delete(this.#hash.low) === true) {
        if (isTombstone(words[at + 1] as number)) this.tombstones--
        words[at + 1] = place
        words[at + 2] = where
      } else {
        words[at + 1] = (words[at + 1] as number) | flagContested
        this.overflow.set(key, { place, where })
        this.names++
      }
    }
  }
}

/**
 * The locations of needles whose names share a fingerprint. With this, a second pass over the index logs need not hash each name
 * again.
 */
class ContestedPlaces implements SomePlaces {
  readonly #offsetsByVolume = new Map<number, Set<number>>()
  #count = 0

  add({ volumeId, offsetBytes }: Place): void {
    if (this.#count > placesMax) return
    const offsets = this.#offsetsByVolume.get(volumeId)
    if (offsets === undefined) this.#offsetsByVolume.set(volumeId, new Set([offsetBytes]))
    else offsets.add(offsetBytes)
    if (++this.#count > placesMax) this.#offsetsByVolume.clear()
  }

  /** False only if no other needle has the fingerprint of the one at this location. */
  mayHave(place: Place): boolean {
    if (this.#count > placesMax) return true
    return this.#offsetsByVolume.get(place.volumeId)?.has(place.offsetBytes) === true
  }

  mayBeIn(volumeId: number, fromBytes: number, toBytes: number): boolean {
    if (this.#count > searchedMax) return true
    const offsets = [...(this.#offsetsByVolume.get(volumeId) ?? [])]
    return offsets.some((offset) => offset >= fromBytes && offset < toBytes)
  }
}

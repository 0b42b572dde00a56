// Fills the table from the index logs. The first pass takes each fingerprint once. If a fingerprint comes again, it is an
// overwrite or, rarely, another name. A second pass compares the needles of these fingerprints and decides by rank.
import { randomBytes } from 'node:crypto'
import type { IndexCursor } from '../volume/index-format.js'
import type { LocationSource } from './key-map.js'
import { hashKeyBytes, NameHash } from './name-hash.js'
import { type PlacedNeedle, replacesNeedle } from './newest-needle.js'
import {
  entryAt,
  flagContested,
  isTombstone,
  segmentCount,
  segmentShift,
  slotOf,
  type Segment,
  type TableEntry,
  TableSegments,
  toPlace,
  toWhere,
  wordsPerSlot,
} from './table-segments.js'
import type { Place } from '../volume/needle-location.js'
import type { SomePlaces } from '../volume/volume-set.js'

/** This many records are collected for a segment, and then placed together. One by one, each would miss the CPU caches. */
const batchRecordsMax = 4_096
/**
 * One pass over the logs compares the needles of this many names, or of this share of all records. So a store with many overwrites needs
 * several passes, but at most about eight, however large it is.
 */
const competing = { namesMin: 2 ** 20, share: 1 / 16 }
/** For the name that has a contested slot: a second hash of it, and the version and checksums of its newest needle so far. */
const leader = { hashHigh: 0, hashLow: 1, versionHigh: 2, versionLow: 3, data: 4, details: 5, words: 6 }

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

/** One pass over the logs for some segments. */
interface Pass {
  /** By segment, and there by the slot of the fingerprint among the contested ones. Undefined for segments of other passes. */
  readonly leaders: (Uint32Array | undefined)[]
  /** The newest needles of names whose fingerprint belongs to another name. */
  readonly winners: Map<string, Winner>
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
  /** The fingerprints that came more than once, as a set outside the heap. The second word of a slot is 1 once it has a leader. */
  readonly #contested = new TableSegments()
  /** Tells names with one fingerprint apart. With 64 bits and a secret key, it fails for one pair of them in 2^64. */
  readonly #secondHash = new NameHash(randomBytes(hashKeyBytes))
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

  /** Tests lower `namesMin` to get several passes. */
  async run(namesMin = competing.namesMin): Promise<void> {
    const source = this.#source
    this.#segments.expect(source.recordCount)
    await source.forEach((cursor) => this.#gather(cursor))
    for (const [index, count] of this.#batchCounts.entries()) if (count > 0) this.#place(index)
    this.#segments.endExpecting()
    const namesMax = Math.max(namesMin, source.recordCount * competing.share)
    for (let from = 0; from < segmentCount; ) {
      const to = this.#competingUntil(from, namesMax)
      const leaders = Array.from({ length: segmentCount }, (_, index) => {
        const contested = index >= from && index < to ? this.#contested.get(index) : undefined
        return contested && new Uint32Array(contested.slots * leader.words)
      })
      const pass: Pass = { leaders, winners: new Map() }
      if (leaders.some((words) => words !== undefined))
        await source.forEach((cursor) => this.#compete(cursor, pass), this.#contestedPlaces)
      this.#placeWinners(pass.winners)
      from = to
    }
  }

  /**
   * Returns the end of the segments, from `from` on, whose contested names are compared together. This is at least one segment.
   */
  #competingUntil(from: number, namesMax: number): number {
    let to = from
    for (let names = 0; to < segmentCount; to++) {
      names += this.#contested.get(to)?.used ?? 0
      if (names > namesMax && to > from) break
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
        this.#contest(index, fingerprint)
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

  #contest(index: number, fingerprint: number): void {
    const contested = this.#contested.withRoom(index, 1)
    const at = slotOf(contested, fingerprint)
    if (contested.words[at + 2] !== 0) return
    contested.words[at] = fingerprint
    contested.words[at + 2] = 1
    contested.used++
  }

  /** The first name of a contested fingerprint keeps its slot. */
  #compete(cursor: IndexCursor, { leaders, winners }: Pass): void {
    if (!this.#contestedPlaces.mayHave(cursor)) return
    const { bytes, nameStart, nameEnd } = cursor
    this.#hash.hash(bytes, nameStart, nameEnd)
    const index = this.#hash.high >>> segmentShift
    const ranks = leaders[index]
    if (ranks === undefined) return
    const contested = this.#contested.get(index) as Segment
    const contestedAt = slotOf(contested, this.#hash.low)
    if (contested.words[contestedAt + 2] === 0) return
    const second = this.#secondHash
    second.hash(bytes, nameStart, nameEnd)
    const at = (contestedAt / wordsPerSlot) * leader.words
    const hasLeader = contested.words[contestedAt + 1] !== 0
    if (
      hasLeader &&
      (ranks[at + leader.hashHigh] !== second.high || ranks[at + leader.hashLow] !== second.low)
    )
      return this.#competeByName(cursor, winners)
    const segment = this.#segments.get(index) as Segment
    const { words } = segment
    const slotAt = slotOf(segment, this.#hash.low)
    if (hasLeader && !this.#beats(cursor, ranks, at, entryAt(words, slotAt))) return
    contested.words[contestedAt + 1] = 1
    ranks[at + leader.hashHigh] = second.high
    ranks[at + leader.hashLow] = second.low
    ranks[at + leader.versionHigh] = cursor.versionHigh
    ranks[at + leader.versionLow] = cursor.versionLow
    ranks[at + leader.data] = cursor.dataChecksum
    ranks[at + leader.details] = cursor.detailsChecksum
    this.tombstones += Number(cursor.tombstone) - Number(isTombstone(words[slotAt + 1] as number))
    words[slotAt + 1] = toPlace(cursor)
    words[slotAt + 2] = toWhere(cursor)
  }

  /** Whether the needle under the cursor replaces the leader whose words begin at `at`. */
  #beats(cursor: IndexCursor, ranks: Uint32Array, at: number, present: TableEntry): boolean {
    const order =
      cursor.versionHigh - (ranks[at + leader.versionHigh] as number) ||
      cursor.versionLow - (ranks[at + leader.versionLow] as number)
    if (order !== 0) return order > 0
    // The versions are equal, as after an interrupted compaction.
    const { volumeId, offsetBytes, tombstone, dataChecksum, detailsChecksum } = cursor
    const needle = { volumeId, offsetBytes, tombstone, version: 0n, dataChecksum, detailsChecksum }
    return replacesNeedle(this.#source, needle, {
      volumeId: present.volumeId,
      offsetBytes: present.offsetBytes,
      tombstone: present.tombstone,
      version: 0n,
      dataChecksum: ranks[at + leader.data] as number,
      detailsChecksum: ranks[at + leader.details] as number,
    })
  }

  #competeByName(cursor: IndexCursor, winners: Map<string, Winner>): void {
    const needle = { ...cursor.record(), volumeId: cursor.volumeId }
    const name = needle.name.toString('latin1')
    const present = winners.get(name)
    if (present !== undefined && !replacesNeedle(this.#source, needle, present.needle)) return
    winners.set(name, { needle, place: toPlace(needle), where: toWhere(needle) })
  }

  #placeWinners(winners: Map<string, Winner>): void {
    for (const [key, { place, where }] of winners) {
      const name = Buffer.from(key, 'latin1')
      this.#hash.hash(name, 0, name.length)
      const segment = this.#segments.get(this.#hash.high >>> segmentShift) as Segment
      const at = slotOf(segment, this.#hash.low)
      segment.words[at + 1] = (segment.words[at + 1] as number) | flagContested
      this.overflow.set(key, { place, where })
      if (isTombstone(place)) this.tombstones++
      this.names++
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

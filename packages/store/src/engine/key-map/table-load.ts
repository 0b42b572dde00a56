// Fills the table from the index logs. The first pass takes each fingerprint once. If a fingerprint comes again, it is an
// overwrite or, rarely, another name. A second pass compares the needles of these fingerprints and decides by rank.
import { randomBytes } from 'node:crypto'
import type { IndexCursor } from '../volume/index-format.js'
import { ContestedPlaces } from './contested-places.js'
import type { LocationSource } from './key-map.js'
import { hashKeyBytes, NameHash } from './name-hash.js'
import { type PlacedNeedle, replacesNeedle } from './newest-needle.js'
import {
  entryAt,
  flagContested,
  isTombstone,
  prefetch,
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

/** This many records are collected for a segment, and then placed together. One by one, each would miss the CPU caches. */
const batchRecordsMax = 4_096
/**
 * One pass over the logs compares the needles of this many names, or of this share of all records. So a store with many overwrites needs
 * several passes, but at most about eight, however large it is.
 */
const competing = { namesMin: 2 ** 20, share: 1 / 16 }
/** For the name that has a contested slot: a second hash of it, and the fields of its newest needle so far. */
const leader = {
  hashHigh: 0,
  hashLow: 1,
  versionHigh: 2,
  versionLow: 3,
  data: 4,
  details: 5,
  length: 6,
  expiry: 7,
  dataLength: 8,
  words: 9,
}

export type LoadedNeedle = Readonly<
  Pick<
    IndexCursor,
    'volumeId' | 'lengthBytes' | 'dataLength' | 'tombstone' | 'versionHigh' | 'versionLow' | 'expirySeconds'
  >
>

/** Wrong numbers cost only time and memory. */
export interface LoadPlan {
  readonly recordsMax: number
  /** How many records there are in all, as far as that can be told by now. */
  readonly expectedRecords: () => number
  /** Gets each needle once that is not the newest of its name. `name` stands at a record with that name. */
  readonly onReplaced?: (needle: LoadedNeedle, name: IndexCursor) => void
}

export interface OverflowEntry {
  place: number
  where: number
}

type Leader = LoadedNeedle & Omit<PlacedNeedle, 'version'>

interface Winner extends OverflowEntry {
  readonly needle: PlacedNeedle & LoadedNeedle
}

/** One pass over the logs for some segments. */
interface Pass {
  readonly source: LocationSource
  /** By segment, and there by the slot of the fingerprint among the contested ones. Undefined for segments of other passes. */
  readonly leaders: (Uint32Array | undefined)[]
  /** The newest needles of names whose fingerprint belongs to another name. */
  readonly winners: Map<string, Winner>
}

export class TableLoad {
  readonly #hash: NameHash
  readonly #segments: TableSegments
  readonly #plan: LoadPlan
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
  /** See prefetch(). */
  prefetched = 0

  constructor(hash: NameHash, segments: TableSegments, plan: LoadPlan) {
    this.#hash = hash
    this.#segments = segments
    this.#plan = plan
    this.#room = Math.min(batchRecordsMax, Math.ceil((plan.recordsMax + 1) / segmentCount))
    this.#words = new Uint32Array(segmentCount * this.#room * 3)
  }

  /** Call it when gather() has got every record of the source. Tests lower `namesMin` to get several passes. */
  async finish(source: LocationSource, namesMin = competing.namesMin): Promise<void> {
    this.#segments.expect(source.recordCount)
    for (const [index, count] of this.#batchCounts.entries()) if (count > 0) this.#place(index)
    this.#segments.endExpecting()
    this.#contestedPlaces.sort()
    const namesMax = Math.max(namesMin, source.recordCount * competing.share)
    for (let from = 0; from < segmentCount;) {
      const to = this.#competingUntil(from, namesMax)
      const leaders = this.#leadersFor(from, to)
      const pass: Pass = { source, leaders, winners: new Map() }
      if (leaders.some((words) => words !== undefined))
        await source.forEach((cursor) => this.#compete(cursor, pass), this.#contestedPlaces)
      this.#placeWinners(pass.winners)
      from = to
    }
  }

  /** They share one allocation. The process returns a large one to the system, but would keep the memory of many small ones. */
  #leadersFor(from: number, to: number): Pass['leaders'] {
    const lengths = Array.from({ length: segmentCount }, (_, index) =>
      index >= from && index < to ? (this.#contested.get(index)?.slots ?? 0) * leader.words : 0,
    )
    const words = new Uint32Array(lengths.reduce((sum, length) => sum + length, 0))
    let end = 0
    return lengths.map((length) => (length === 0 ? undefined : words.subarray(end, (end += length))))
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

  /** The first pass. */
  gather(cursor: IndexCursor): void {
    const { nameStart } = cursor
    this.#hash.hash(cursor.bytes, nameStart, cursor.nameEnd, cursor.view)
    const index = this.#hash.high >>> segmentShift
    const count = (this.#batchCounts[index] as number)++
    const at = (index * this.#room + count) * 3
    this.#words[at] = this.#hash.low
    this.#words[at + 1] = toPlace(cursor)
    this.#words[at + 2] = toWhere(cursor)
    if (count + 1 < this.#room) return
    this.#segments.expect(this.#plan.expectedRecords())
    this.#place(index)
  }

  /** Places the buffered records of a segment, in the order in which they arrived. */
  #place(index: number): void {
    const count = this.#batchCounts[index] as number
    this.#batchCounts[index] = 0
    const segment = this.#segments.withRoom(index, count)
    const { words } = segment
    const first = index * this.#room
    this.prefetched = prefetchAll(segment, this.#words.subarray(first * 3, (first + count) * 3))
    for (let record = first; record < first + count; record++) {
      const fingerprint = this.#words[record * 3] as number
      const at = slotOf(segment, fingerprint)
      if ((words[at + 2] as number) !== 0) {
        if (this.#contest(index, fingerprint)) this.#contestedPlaces.add(entryAt(words, at))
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

  /** Returns false if the fingerprint was contested before. */
  #contest(index: number, fingerprint: number): boolean {
    const contested = this.#contested.withRoom(index, 1)
    const at = slotOf(contested, fingerprint)
    if (contested.words[at + 2] !== 0) return false
    contested.words[at] = fingerprint
    contested.words[at + 2] = 1
    contested.used++
    return true
  }

  /** The first name of a contested fingerprint keeps its slot. */
  #compete(cursor: IndexCursor, pass: Pass): void {
    const { volumeId, offsetBytes } = cursor
    if (!this.#contestedPlaces.mayBeIn(volumeId, offsetBytes, offsetBytes + 1)) return
    const { bytes, nameStart, nameEnd, view } = cursor
    this.#hash.hash(bytes, nameStart, nameEnd, view)
    const index = this.#hash.high >>> segmentShift
    const ranks = pass.leaders[index]
    if (ranks === undefined) return
    const contested = this.#contested.get(index) as Segment
    const contestedAt = slotOf(contested, this.#hash.low)
    if (contested.words[contestedAt + 2] === 0) return
    const second = this.#secondHash
    second.hash(bytes, nameStart, nameEnd, view)
    const at = (contestedAt / wordsPerSlot) * leader.words
    const hasLeader = contested.words[contestedAt + 1] !== 0
    if (
      hasLeader &&
      (ranks[at + leader.hashHigh] !== second.high || ranks[at + leader.hashLow] !== second.low)
    )
      return this.#competeByName(cursor, pass)
    const segment = this.#segments.get(index) as Segment
    const { words } = segment
    const slotAt = slotOf(segment, this.#hash.low)
    if (hasLeader) {
      const present = leaderAt(ranks, at, entryAt(words, slotAt))
      const isNewer = beats(pass.source, cursor, present)
      this.#plan.onReplaced?.(isNewer ? present : cursor, cursor)
      if (!isNewer) return
    }
    contested.words[contestedAt + 1] = 1
    ranks[at + leader.hashHigh] = second.high
    ranks[at + leader.hashLow] = second.low
    ranks[at + leader.versionHigh] = cursor.versionHigh
    ranks[at + leader.versionLow] = cursor.versionLow
    ranks[at + leader.data] = cursor.dataChecksum
    ranks[at + leader.details] = cursor.detailsChecksum
    ranks[at + leader.length] = cursor.lengthBytes
    ranks[at + leader.expiry] = cursor.expirySeconds
    ranks[at + leader.dataLength] = cursor.dataLength
    this.tombstones += Number(cursor.tombstone) - Number(isTombstone(words[slotAt + 1] as number))
    words[slotAt + 1] = toPlace(cursor)
    words[slotAt + 2] = toWhere(cursor)
  }

  #competeByName(cursor: IndexCursor, { source, winners }: Pass): void {
    const { volumeId, versionHigh, versionLow } = cursor
    const needle = { ...cursor.record(), volumeId, versionHigh, versionLow }
    const name = needle.name.toString('latin1')
    const present = winners.get(name)?.needle
    const isNewer = present === undefined || replacesNeedle(source, needle, present)
    if (present !== undefined) this.#plan.onReplaced?.(isNewer ? present : cursor, cursor)
    if (isNewer) winners.set(name, { needle, place: toPlace(needle), where: toWhere(needle) })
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

function prefetchAll(segment: Segment, records: Uint32Array): number {
  let bits = 0
  for (let at = 0; at < records.length; at += 3) bits ^= prefetch(segment, records[at] as number)
  return bits
}

/** The needle whose words begin at `at`, and to which the entry points. */
function leaderAt(ranks: Uint32Array, at: number, { volumeId, offsetBytes, tombstone }: TableEntry): Leader {
  return {
    volumeId,
    offsetBytes,
    tombstone,
    versionHigh: ranks[at + leader.versionHigh] as number,
    versionLow: ranks[at + leader.versionLow] as number,
    dataChecksum: ranks[at + leader.data] as number,
    detailsChecksum: ranks[at + leader.details] as number,
    lengthBytes: ranks[at + leader.length] as number,
    dataLength: ranks[at + leader.dataLength] as number,
    expirySeconds: ranks[at + leader.expiry] as number,
  }
}

/** Whether the needle under the cursor replaces the leader. */
function beats(source: LocationSource, cursor: IndexCursor, present: Leader): boolean {
  const order = cursor.versionHigh - present.versionHigh || cursor.versionLow - present.versionLow
  if (order !== 0) return order > 0
  // The versions are equal, as after an interrupted compaction.
  const { volumeId, offsetBytes, tombstone, dataChecksum, detailsChecksum } = cursor
  const needle = { volumeId, offsetBytes, tombstone, version: 0n, dataChecksum, detailsChecksum }
  return replacesNeedle(source, needle, { ...present, version: 0n })
}

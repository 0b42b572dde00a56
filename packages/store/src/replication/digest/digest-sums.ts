// Counts the needles of each bucket and adds up their hashes. The 64-bit hash of a needle covers its version, checksum and name.
// The sum does not depend on the order in which a store wrote its needles.
//
// The hash is HalfSipHash. Two CRCs would say no more than one, because they are linear: the second follows from the first and
// the length. SHA-1 of the crypto module takes ten times as long. The key is fixed and public, because all stores must get the
// same sums.
import { storedNameBytesMax } from '@backpack/protocol'
import { type IndexCursor, viewOf } from '../../engine/volume/index-format.js'
import { NameHash } from '../../engine/key-map/name-hash.js'
import { formatBucket, nameGroupCount, slotOf, slotsPerHour, toBucket } from './bucket.js'

/** The live needles or the tombstones of one bucket. */
export interface DigestSum {
  readonly count: number
  /** Sixteen hex digits. Equal needles give the same sum on every store. */
  readonly sum: string
}

export interface DigestBucket {
  /** `<hour since 1970>-<slot>`. */
  readonly bucket: string
  readonly live: DigestSum
  readonly tombstones: DigestSum
}

/** All buckets together. */
export interface DigestTotal {
  readonly buckets: number
  readonly live: DigestSum
  readonly tombstones: DigestSum
}

const sumKey = Buffer.from('BPDIGEST', 'latin1')
const versionAt = 0
const checksumAt = 8
const nameAt = 12
/**
 * A zero byte and the checksum, only for needles that have metadata. A name in a bucket may end in the same five bytes. But such a needle
 * hashes like the other only if it also has the same version and the same data checksum.
 */
const metadataBytes = 5
/** A slot has the count, the high sum and the low sum of its live needles, then the same fields of its tombstones. */
const fieldsPerSum = 3
const fieldsPerSlot = 2 * fieldsPerSum
const fieldsPerRow = slotsPerHour * fieldsPerSlot
const noSum: DigestSum = { count: 0, sum: '0'.repeat(16) }

export class DigestSums {
  /** By the hour since 1970. */
  readonly #hours = new Rows()
  /** The same needles by their name groups, which are numbered like buckets. */
  readonly #nameGroups = new Rows()
  readonly #hash = new NameHash(sumKey)
  readonly #hashed = Buffer.alloc(nameAt + storedNameBytesMax + metadataBytes)
  readonly #view = viewOf(this.#hashed)

  constructor() {
    // Then the number of a group gives the place of its fields, without a lookup.
    for (let row = 0; row < nameGroupCount / slotsPerHour; row++) this.#nameGroups.startOf(row)
  }

  /** `deleted`: the needle is a tombstone, or a blob that has expired. Both count alike. */
  add(
    cursor: IndexCursor,
    { hour, nameHash, deleted }: { hour: number; nameHash: number; deleted: boolean },
  ): void {
    const { view: source, nameStart, nameEnd, detailsChecksum } = cursor
    const view = this.#view
    view.setUint32(versionAt, cursor.versionLow, true)
    view.setUint32(versionAt + 4, cursor.versionHigh, true)
    view.setUint32(checksumAt, deleted ? 0 : cursor.dataChecksum, true)
    let end = nameAt
    let from = nameStart
    // For so few bytes, a loop is faster than Buffer.copy().
    for (; from + 4 <= nameEnd; from += 4, end += 4) view.setInt32(end, source.getInt32(from, true), true)
    while (from < nameEnd) view.setUint8(end++, source.getUint8(from++))
    if (detailsChecksum !== 0 && !deleted) {
      view.setUint8(end, 0)
      view.setUint32(end + 1, detailsChecksum, true)
      end += metadataBytes
    }
    this.#hash.hash(this.#hashed, 0, end, view)
    const inSlot = deleted ? fieldsPerSum : 0
    this.#addHash(this.#hours, this.#hours.startOf(hour) + slotOf(nameHash) * fieldsPerSlot + inSlot)
    this.#addHash(this.#nameGroups, (nameHash & (nameGroupCount - 1)) * fieldsPerSlot + inSlot)
  }

  #addHash({ fields }: Rows, at: number): void {
    // The additions wrap at 32 bits, because a Uint32Array keeps only the lowest 32 bits of a number.
    fields[at] = (fields[at] as number) + 1
    fields[at + 1] = (fields[at + 1] as number) + this.#hash.high
    fields[at + 2] = (fields[at + 2] as number) + this.#hash.low
  }

  /** Yields every bucket or name group that has a needle, in order of hour and slot. */
  *buckets(by?: 'name'): Generator<DigestBucket, void, undefined> {
    const rows = by === 'name' ? this.#nameGroups : this.#hours
    for (const hour of rows.numbers()) {
      for (let slot = 0; slot < slotsPerHour; slot++) {
        const at = rows.startOf(hour) + slot * fieldsPerSlot
        const live = sumAt(rows.fields, at)
        const tombstones = sumAt(rows.fields, at + fieldsPerSum)
        if (live.count + tombstones.count === 0) continue
        yield { bucket: formatBucket(toBucket(hour, slot)), live, tombstones }
      }
    }
  }

  total(): DigestTotal {
    const hours = this.#hours.fields
    let buckets = 0
    for (let at = 0; at < hours.length; at += fieldsPerSlot)
      if (hours[at] !== 0 || hours[at + fieldsPerSum] !== 0) buckets++
    const groups = this.#nameGroups.fields
    const sums = new Uint32Array(fieldsPerSlot)
    for (let at = 0; at < groups.length; at++)
      sums[at % fieldsPerSlot] = (sums[at % fieldsPerSlot] as number) + (groups[at] as number)
    return { buckets, live: sumAt(sums, 0), tombstones: sumAt(sums, fieldsPerSum) }
  }
}

/** Numbered rows of 16 slots, which take 384 bytes each. They share one array, because each array lengthens the garbage collector's pauses. */
class Rows {
  /** startOf() may replace it. The fields after the last row are 0. */
  fields = new Uint32Array(fieldsPerRow)
  readonly #starts = new Map<number, number>()

  /** Returns the index of the row's first field. Adds the row if it is new. */
  startOf(row: number): number {
    const known = this.#starts.get(row)
    if (known !== undefined) return known
    const start = this.#starts.size * fieldsPerRow
    if (start === this.fields.length) {
      const larger = new Uint32Array(2 * start)
      larger.set(this.fields)
      this.fields = larger
    }
    this.#starts.set(row, start)
    return start
  }

  /** In ascending order. */
  numbers(): Float64Array {
    return Float64Array.from(this.#starts.keys()).sort()
  }
}

function sumAt(fields: Uint32Array, at: number): DigestSum {
  const [count = 0, high = 0, low = 0] = fields.subarray(at, at + fieldsPerSum)
  return count === 0 ? noSum : { count, sum: hex(high) + hex(low) }
}

function hex(value: number): string {
  return value.toString(16).padStart(8, '0')
}

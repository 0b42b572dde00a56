// Counts the needles of each bucket and adds up their hashes. The 64-bit hash of a needle covers its version, checksum and name.
// The sum does not depend on the order in which a store wrote its needles.
//
// The hash is HalfSipHash. Two CRCs would say no more than one, because they are linear: the second follows from the first and
// the length. SHA-1 of the crypto module takes ten times as long. The key is fixed and public, because all stores must get the
// same sums.
import { storedNameBytesMax } from '@backpack/protocol'
import type { IndexCursor } from '../../engine/volume/index-format.js'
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
const noSum: DigestSum = { count: 0, sum: '0'.repeat(16) }

export class DigestSums {
  /** The fields of each hour since 1970. An hour takes 384 bytes. */
  readonly #hours = new Map<number, Uint32Array>()
  /** The same needles by their name groups, which are numbered like buckets. */
  readonly #nameGroups = new Map<number, Uint32Array>()
  readonly #hash = new NameHash(sumKey)
  readonly #hashed = Buffer.alloc(nameAt + storedNameBytesMax + metadataBytes)

  /** `deleted`: the needle is a tombstone, or a blob that has expired. Both count alike. */
  add(
    cursor: IndexCursor,
    { hour, nameHash, deleted }: { hour: number; nameHash: number; deleted: boolean },
  ): void {
    const { bytes, nameStart, nameEnd } = cursor
    const hashed = this.#hashed
    hashed.writeUInt32LE(cursor.versionLow, versionAt)
    hashed.writeUInt32LE(cursor.versionHigh, versionAt + 4)
    hashed.writeUInt32LE(deleted ? 0 : cursor.dataChecksum, checksumAt)
    let end = nameAt
    // For so few bytes, a loop is faster than Buffer.copy().
    for (let at = nameStart; at < nameEnd; at++) hashed[end++] = bytes[at] as number
    const { detailsChecksum } = cursor
    if (detailsChecksum !== 0 && !deleted) {
      hashed.writeUInt8(0, end)
      end = hashed.writeUInt32LE(detailsChecksum, end + 1)
    }
    this.#hash.hash(hashed, 0, end)
    const at = slotOf(nameHash) * fieldsPerSlot + (deleted ? fieldsPerSum : 0)
    this.#addHash(fieldsOf(this.#hours, hour), at)
    this.#addHash(fieldsOf(this.#nameGroups, (nameHash & (nameGroupCount - 1)) >>> 4), at)
  }

  #addHash(fields: Uint32Array, at: number): void {
    // The additions wrap at 32 bits, because a Uint32Array keeps only the lowest 32 bits of a number.
    fields[at] = (fields[at] as number) + 1
    fields[at + 1] = (fields[at + 1] as number) + this.#hash.high
    fields[at + 2] = (fields[at + 2] as number) + this.#hash.low
  }

  /** Yields every bucket or name group that has a needle, in order of hour and slot. */
  *buckets(by?: 'name'): Generator<DigestBucket, void, undefined> {
    const rows = by === 'name' ? this.#nameGroups : this.#hours
    const hours = Float64Array.from(rows.keys()).sort()
    for (const hour of hours) {
      const fields = fieldsOf(rows, hour)
      for (let slot = 0; slot < slotsPerHour; slot++) {
        const at = slot * fieldsPerSlot
        const live = sumAt(fields, at)
        const tombstones = sumAt(fields, at + fieldsPerSum)
        if (live.count + tombstones.count === 0) continue
        yield { bucket: formatBucket(toBucket(hour, slot)), live, tombstones }
      }
    }
  }

  total(): DigestTotal {
    const fields = new Uint32Array(fieldsPerSlot)
    let buckets = 0
    for (const slots of this.#hours.values()) {
      for (let at = 0; at < slots.length; at += fieldsPerSlot) {
        if ((slots[at] as number) + (slots[at + fieldsPerSum] as number) > 0) buckets++
        for (let field = 0; field < fieldsPerSlot; field++)
          fields[field] = (fields[field] as number) + (slots[at + field] as number)
      }
    }
    return { buckets, live: sumAt(fields, 0), tombstones: sumAt(fields, fieldsPerSum) }
  }
}

function fieldsOf(rows: Map<number, Uint32Array>, row: number): Uint32Array {
  let fields = rows.get(row)
  if (fields === undefined) {
    fields = new Uint32Array(slotsPerHour * fieldsPerSlot)
    rows.set(row, fields)
  }
  return fields
}

function sumAt(fields: Uint32Array, at: number): DigestSum {
  const [count = 0, high = 0, low = 0] = fields.subarray(at, at + fieldsPerSum)
  return count === 0 ? noSum : { count, sum: hex(high) + hex(low) }
}

function hex(value: number): string {
  return value.toString(16).padStart(8, '0')
}

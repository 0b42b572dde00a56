// Finds the buckets in which the nodes of a shard differ. The digest of the first node is held in memory (384 bytes per hour that has
// blobs). Those of the others are compared with it one after the other, so that nobody waits for a slow node.
import { ThreadSlices } from '@backpack/system'
import { type BucketDigest, type BucketNumber, slotsPerHour } from './digest-lines.js'

/** The count, and the high and low half of the sum, for live blobs and then for tombstones. */
const fieldsPerSlot = 6

export interface ComparedBucket {
  readonly bucket: BucketNumber
  /** The most names that any node has in the bucket, including tombstones. */
  readonly names: number
  readonly differs: boolean
}

export class DigestComparison {
  /** The digest of the first node, by hour. */
  readonly #hours = new Map<number, Uint32Array>()
  /** By hour: the most names in each slot that differs, and otherwise 0. */
  readonly #differing = new Map<number, number[]>()
  /** The buckets that the current node has: one bit per slot, by hour. */
  readonly #seen = new Map<number, number>()

  /** Stores a bucket of the first node. */
  keep(digest: BucketDigest): void {
    const fields = fieldsOf(digest)
    const { hour, slot } = placeOf(digest.bucket)
    let slots = this.#hours.get(hour)
    if (slots === undefined) {
      slots = new Uint32Array(slotsPerHour * fieldsPerSlot)
      this.#hours.set(hour, slots)
    }
    slots.set(fields, slot * fieldsPerSlot)
  }

  /** Call this before the buckets of another node. */
  begin(): void {
    this.#seen.clear()
  }

  compare(digest: BucketDigest): void {
    const { hour, slot } = placeOf(digest.bucket)
    this.#seen.set(hour, (this.#seen.get(hour) ?? 0) | (1 << slot))
    const stored = this.#hours.get(hour)?.subarray(slot * fieldsPerSlot, (slot + 1) * fieldsPerSlot)
    const fields = fieldsOf(digest)
    if (stored !== undefined && fields.every((field, at) => field === stored[at])) return
    this.#note(digest.bucket, digest.live.count + digest.tombstones.count)
  }

  /** Call this after the last bucket of that node. Buckets that were not received are missing on it. */
  async end(): Promise<void> {
    const slices = new ThreadSlices()
    for (const [hour, slots] of this.#hours) {
      if (slices.isOver) await slices.next()
      const seen = this.#seen.get(hour) ?? 0
      for (let slot = 0; slot < slotsPerHour; slot++) {
        if (namesIn(slots, slot) > 0 && (seen & (1 << slot)) === 0) this.#note(hour * slotsPerHour + slot, 0)
      }
    }
  }

  /** All buckets that any node has, by hour and slot. */
  *buckets(): Generator<ComparedBucket, void, undefined> {
    const hours = new Set(this.#hours.keys())
    for (const hour of this.#differing.keys()) hours.add(hour)
    for (const hour of Float64Array.from(hours).sort()) {
      for (let slot = 0; slot < slotsPerHour; slot++) {
        const bucket = hour * slotsPerHour + slot
        const differing = this.#differing.get(hour)?.[slot] ?? 0
        const names = differing > 0 ? differing : this.#storedNames(bucket)
        if (names > 0) yield { bucket, names, differs: differing > 0 }
      }
    }
  }

  #note(bucket: BucketNumber, names: number): void {
    const { hour, slot } = placeOf(bucket)
    let slots = this.#differing.get(hour)
    if (slots === undefined) this.#differing.set(hour, (slots = Array<number>(slotsPerHour).fill(0)))
    slots[slot] = Math.max(names, slots[slot] as number, this.#storedNames(bucket))
  }

  #storedNames(bucket: BucketNumber): number {
    const { hour, slot } = placeOf(bucket)
    const slots = this.#hours.get(hour)
    return slots === undefined ? 0 : namesIn(slots, slot)
  }
}

function placeOf(bucket: BucketNumber): { hour: number; slot: number } {
  return { hour: Math.floor(bucket / slotsPerHour), slot: bucket % slotsPerHour }
}

function namesIn(slots: Uint32Array, slot: number): number {
  const at = slot * fieldsPerSlot
  return (slots[at] as number) + (slots[at + 3] as number)
}

function fieldsOf({ live, tombstones }: BucketDigest): number[] {
  return [live, tombstones].flatMap(({ count, sum }) => [
    count >>> 0,
    Number.parseInt(sum.slice(0, 8), 16),
    Number.parseInt(sum.slice(8), 16),
  ])
}

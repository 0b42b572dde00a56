// Plans what is listed at once: neighbouring buckets, or a part of a very large one, with a limited number of names. So a listing
// takes little memory, however much differs. Pure.
import type { ComparedBucket } from './compare-digests.js'
import { type BucketNumber, type BucketDigest, slotsPerHour } from './digest-lines.js'

export interface Slice {
  /** The first and last bucket, both included. Buckets between them are listed even if they do not differ. */
  readonly from: BucketNumber
  readonly to: BucketNumber
  readonly part: number
  readonly parts: number
  /** An estimate. */
  readonly names: number
}

/** A store lists a bucket in at most this many parts. */
const partsMax = 65_536

export interface MissingHour extends Slice {
  /** The nodes that have the hour, all with the same content. */
  readonly holders: readonly string[]
}

interface HourOfNode {
  names: number
  /** Of the digests of its buckets. */
  sum: bigint
}

/** By hour and slot. The slices cover all buckets that differ, from `firstBucket` on, and as few others as possible. */
export function* planSlices(
  buckets: Iterable<ComparedBucket>,
  namesMax: number,
  firstBucket: BucketNumber = 0,
): Generator<Slice, void, undefined> {
  let open: { from: BucketNumber; to: BucketNumber; names: number } | undefined
  let between = 0
  for (const { bucket, names, differs } of buckets) {
    if (bucket < firstBucket) continue
    if (!differs) {
      between += names
      continue
    }
    if (open !== undefined && open.names + between + names <= namesMax) {
      open = { from: open.from, to: bucket, names: open.names + between + names }
    } else {
      if (open !== undefined) yield* slicesOf(open, namesMax)
      open = { from: bucket, to: bucket, names }
    }
    between = 0
  }
  if (open !== undefined) yield* slicesOf(open, namesMax)
}

function* slicesOf(
  { from, to, names }: { from: BucketNumber; to: BucketNumber; names: number },
  namesMax: number,
): Generator<Slice, void, undefined> {
  const parts = Math.min(partsMax, Math.ceil(names / namesMax))
  for (let part = 0; part < parts; part++) yield { from, to, part, parts, names: names / parts }
}

/**
 * Finds hours with very many names that some nodes lack entirely, as after an import and a lost disk. Slices would divide such an
 * hour by the hashes of the names, so each would cause scattered reads in all its volumes. But there is nothing to compare: one
 * listing can be copied as it arrives. Pure.
 */
export class MissingHours {
  /** By node and hour. */
  readonly #nodes = new Map<string, Map<number, HourOfNode>>()

  add(nodeId: string, { bucket, live, tombstones }: BucketDigest): void {
    const hours = this.#nodes.get(nodeId) ?? new Map<number, HourOfNode>()
    this.#nodes.set(nodeId, hours)
    const hour = Math.floor(bucket / slotsPerHour)
    const seen = hours.get(hour) ?? { names: 0, sum: 0n }
    hours.set(hour, seen)
    seen.names += live.count + tombstones.count
    seen.sum += BigInt(`0x${live.sum}${tombstones.sum}`)
  }

  /** The hours with more than `namesMax` names. The digests of these nodes must have been added completely. */
  find(nodeIds: readonly string[], namesMax: number): MissingHour[] {
    const found = new Map<number, MissingHour>()
    for (const nodeId of nodeIds) {
      for (const [hour, { names, sum }] of this.#nodes.get(nodeId) ?? []) {
        if (names <= namesMax) continue
        const sumOf = (id: string) => this.#nodes.get(id)?.get(hour)?.sum
        const holders = nodeIds.filter((id) => sumOf(id) !== undefined)
        if (holders.length === nodeIds.length || holders.some((id) => sumOf(id) !== sum)) continue
        const from = hour * slotsPerHour
        found.set(hour, { from, to: from + slotsPerHour - 1, part: 0, parts: 1, names, holders })
      }
    }
    return [...found.values()]
  }
}

/** The buckets, with those in these hours marked as not differing. */
export function* withoutHours(
  buckets: Iterable<ComparedBucket>,
  hours: readonly MissingHour[],
): Generator<ComparedBucket, void, undefined> {
  const starts = new Set(hours.map(({ from }) => from))
  for (const each of buckets)
    yield starts.has(each.bucket - (each.bucket % slotsPerHour)) ? { ...each, differs: false } : each
}

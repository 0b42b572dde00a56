// Plans what is listed at once: neighbouring buckets, or a part of a very large one, with a limited number of names. So a listing
// takes little memory, however much differs. Pure.
import type { ComparedBucket } from './compare-digests.js'
import type { BucketNumber } from './digest-lines.js'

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

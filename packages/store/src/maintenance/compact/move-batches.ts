// The needles that compaction moves at the same time.
import { turnBytes } from '../../engine/disk/disk-share.js'

/** This many needles are moved at once, so that they share syncs, unless they are too large for one turn. */
const movesAtOnce = 32
/** Of tiny needles and tombstones, more are moved at once, up to this size together. */
const tinyMovesBytesMax = 256 * 1024

export function batchesOf<Needle extends { readonly lengthBytes: number }>(
  needles: readonly Needle[],
): Needle[][] {
  const batches: Needle[][] = []
  let bytes = 0
  for (const needle of needles) {
    const batch = batches.at(-1)
    bytes += needle.lengthBytes
    if (
      batch !== undefined &&
      bytes <= (batch.length < movesAtOnce ? turnBytes.maintenance : tinyMovesBytesMax)
    )
      batch.push(needle)
    else {
      batches.push([needle])
      bytes = needle.lengthBytes
    }
  }
  return batches
}

/** Like Promise.all(), but nothing is still in flight when it throws. */
export async function allSettled<T>(promises: readonly Promise<T>[]): Promise<T[]> {
  await Promise.allSettled(promises)
  return Promise.all(promises)
}

// Decides how fast the scrub may read, so that a pass takes its allotted time and nobody else waits for the disk. Pure.

/** The maximum read rate, regardless of the configured days per pass. */
const bytesPerSecondMax = 32 * 1024 * 1024
/** What a read costs at least. Many small blobs cost time rather than bytes. */
const readCostBytes = 16 * 1024
/** After this cost, the scrub yields to other work. */
const sliceCostBytes = 1024 * 1024

/** What was read since the last pause. */
export interface Slice {
  readonly startedAtMs: number
  readBytes: number
  costBytes: number
}

export function newSlice(startedAtMs: number): Slice {
  return { startedAtMs, readBytes: 0, costBytes: 0 }
}

/** Returns whether it is time for a pause. */
export function addRead(slice: Slice, bytes: number): boolean {
  slice.readBytes += bytes
  slice.costBytes += Math.max(bytes, readCostBytes)
  return slice.costBytes >= sliceCostBytes
}

/** Returns how long to wait before the next slice. `left` is what remains of the pass now. */
export function pauseMs(slice: Slice, nowMs: number, left: { bytes: number; ms: number }): number {
  const { startedAtMs, readBytes, costBytes } = slice
  const tookMs = nowMs - startedAtMs
  const evenlyMs = (readBytes / Math.max(1, readBytes + left.bytes)) * (left.ms + tookMs)
  return Math.max(evenlyMs, (costBytes / bytesPerSecondMax) * 1000) - tookMs
}

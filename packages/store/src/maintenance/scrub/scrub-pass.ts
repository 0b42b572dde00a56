// The progress of the scrub, and how fast it may read so that a pass takes its allotted time. The
// progress is persisted across restarts. The file is optional: without it, a new pass begins.
import * as z from 'zod'
import { StateFile } from '../../engine/disk/state-file.js'
import type { ResolvedOptions } from '../../engine/options.js'
import { superblockBytes } from '../../engine/volume/superblock.js'
import type { Volume } from '../../engine/volume/volume.js'

/** The limit of a late pass. It is more than a spinning disk delivers, and leaves most of the main thread to clients. */
const bytesPerSecondMax = 256 * 1024 * 1024
/** What a read costs at least. Many small blobs cost time rather than bytes. */
const readCostBytes = 16 * 1024
/** After this cost, the scrub yields to other work. */
const sliceCostBytes = 1024 * 1024

/** One pass over all volumes, in order of their ids. */
export interface ScrubPass {
  /** ms since 1970 */
  readonly startedAtMs: number
  /** When the pass before this one ended. Undefined if there was none. */
  readonly lastEndedAtMs?: number | undefined
  /** Everything before this position was read. */
  volumeId: number
  offsetBytes: number
  readBytes: number
  damagedNeedles: number
}

const passSchema = z.object({
  startedAtMs: z.number(),
  lastEndedAtMs: z.number().optional(),
  volumeId: z.int().min(0),
  offsetBytes: z.int().min(0),
  readBytes: z.number().min(0),
  damagedNeedles: z.number().min(0),
}) satisfies z.ZodType<ScrubPass>

/** What was read since the last pause. */
export interface Slice {
  readonly startedAtMs: number
  readBytes: number
  costBytes: number
}

export function newPass(lastEndedAtMs?: number): ScrubPass {
  const position = { volumeId: 0, offsetBytes: superblockBytes }
  return { startedAtMs: Date.now(), lastEndedAtMs, ...position, readBytes: 0, damagedNeedles: 0 }
}

/** Returns how many bytes of a volume the pass has not passed yet. */
export function leftIn({ id, file, usedBytes }: Volume, { volumeId, offsetBytes }: ScrubPass): number {
  if (id !== volumeId) return id > volumeId ? usedBytes : 0
  return Math.max(0, file.committedBytes - offsetBytes)
}

export function passFile(options: ResolvedOptions): StateFile<ScrubPass> {
  return new StateFile(options, 'scrub.json', passSchema)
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

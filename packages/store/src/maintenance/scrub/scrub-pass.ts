// The progress of the scrub, persisted across restarts. The file is optional: without it, a new pass begins.
import * as z from 'zod'
import { StateFile } from '../../engine/disk/state-file.js'
import type { ResolvedOptions } from '../../engine/options.js'
import { superblockBytes } from '../../engine/volume/superblock.js'
import type { Volume } from '../../engine/volume/volume.js'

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

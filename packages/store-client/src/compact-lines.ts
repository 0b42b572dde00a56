// The request body of `POST /-/compact`, and the lines of its response.
import * as z from 'zod'

export const compactTarget = '/-/compact'

export const compactRequest = z.strictObject({
  garbageRatioMin: z.number().min(0).max(1).optional(),
  dryRun: z.boolean().optional(),
  bytesPerSecondMax: z.int().min(1).optional(),
})

export type CompactRequest = z.output<typeof compactRequest>

/** Further fields are passed on. */
const volume = z.looseObject({
  volumeId: z.number(),
  usedBytes: z.number(),
  liveBytes: z.number(),
  keptBytes: z.number(),
  dueBytes: z.number(),
  liveNeedles: z.number(),
  tombstones: z.number(),
  outcome: z.enum(['removed', 'planned', 'damaged', 'no-room']),
  movedNeedles: z.number(),
  movedBytes: z.number(),
  damagedNeedles: z.number(),
  lackingBytes: z.number(),
})

const progress = z.object({ volumeId: z.number(), movedBytes: z.number(), totalBytes: z.number() })

const result = z.looseObject({
  volumes: z.array(volume),
  regainedBytes: z.number(),
  sizesBytes: z.number().optional(),
})

/** These are CompactedVolume, CompactProgress and CompactResult of @backpack/store, which describes their fields. */
export type ReportedVolume = z.output<z.ZodObject<typeof volume.shape>>
export type ReportedProgress = z.output<typeof progress>
export interface ReportedCompaction {
  readonly volumes: readonly ReportedVolume[]
  readonly regainedBytes: number
  readonly sizesBytes?: number | undefined
}

/** The last line has a `result`, or `error` and `code` if the compaction ended early. There may be empty lines. */
export type CompactLine =
  | { readonly progress: ReportedProgress }
  | { readonly volume: ReportedVolume }
  | { readonly result: ReportedCompaction }
  | { readonly error: string; readonly code: string }

export const compactLine: z.ZodType<CompactLine> = z.union([
  z.object({ progress }),
  z.object({ volume }),
  z.object({ result }),
  z.object({ error: z.string(), code: z.string() }),
])

import * as z from 'zod'

/** The last compaction that moved or removed anything, even if it was interrupted. */
export interface LastCompaction {
  /** ms since 1970 */
  readonly endedAtMs: number
  readonly movedBytes: number
  readonly regainedBytes: number
  readonly removedVolumes: number
}

export const lastCompactionSchema = z.object({
  endedAtMs: z.number(),
  movedBytes: z.number(),
  regainedBytes: z.number(),
  removedVolumes: z.number(),
}) satisfies z.ZodType<LastCompaction>

// The children of /mass-deletions. See docs/design/formats/alerts.md.
import * as z from 'zod'

const timeMs = z.int().min(0).max(8.64e15)

export const massDeletionSchema = z.object({
  format: z.literal(1),
  /** The name of the bucket, which may have been removed. */
  bucket: z.string(),
  /** Changes until this time were dismissed or undone. */
  settledUntilMs: timeMs.optional(),
  /** The owner has turned the alarm off for this bucket. */
  isIgnored: z.boolean().optional(),
  /** Set while the alarm lasts. */
  found: z
    .object({
      /** The last moment before it, on the clock and as versions have it. */
      toMs: timeMs,
      versionMs: timeMs,
      /** How many objects existed then, and how many of them a rewind would bring back. */
      objects: z.int().min(0),
      lost: z.int().min(0),
      /** Set if both figures come from a sample of the names. */
      isEstimate: z.boolean().optional(),
    })
    .optional(),
})

export type MassDeletion = z.output<typeof massDeletionSchema>

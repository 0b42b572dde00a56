// The children of /mass-deletions. The leader writes a record only if its version is unchanged since it began to read the history, so it
// never undoes a dismissal.
import * as z from 'zod'

const timeMs = z.int().min(0).max(8.64e15)

export const massDeletionSchema = z.object({
  /** Format 1 has no threshold. */
  format: z.literal([1, 2]),
  /** The name of the bucket, which may have been removed. */
  bucket: z.string(),
  /** Changes until this time were dismissed or undone. A time in the future is ignored. */
  settledUntilMs: timeMs.optional(),
  /** The owner has turned the alarm off for this bucket. */
  isIgnored: z.boolean().optional(),
  /** The alarm begins at a greater loss. */
  threshold: z
    .union([z.strictObject({ ratio: z.number().gt(0).lt(1) }), z.strictObject({ objects: z.int().min(1) })])
    .optional(),
  /** Changes at the end of each rewind, so that the bucket is judged again at once. */
  rewoundAtMs: timeMs.optional(),
  /** The latest moves of the console, the oldest first. Each has replaced the start `from` of some names by `to`. */
  moves: z.array(z.object({ from: z.string(), to: z.string(), atMs: timeMs })).optional(),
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
      /** The keys that have deleted or overwritten most. Null stands for requests without a key. */
      keys: z.array(z.object({ key: z.string().nullable(), objects: z.int().min(0) })).optional(),
    })
    .optional(),
})

export type MassDeletion = z.output<typeof massDeletionSchema>

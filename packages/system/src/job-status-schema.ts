import * as z from 'zod'

/** Reads the status that another daemon reports. */
export const jobStatusSchema = z.object({
  name: z.string(),
  running: z.boolean(),
  failing: z.boolean(),
  failingForMs: z.number().optional(),
  lastRunAtMs: z.number().optional(),
  nextRunAtMs: z.number().optional(),
  lastError: z.object({ atMs: z.number(), code: z.string().optional(), message: z.string() }).optional(),
})

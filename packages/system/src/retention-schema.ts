// Validates the retention setting. The cluster configuration, the store API and a store's directory all have it in this form.
import { isNamespace, type Retention } from '@backpack/protocol'
import * as z from 'zod'

const namespace = z.string().refine(isNamespace, 'must be a namespace')
const timeMs = z.int().min(0).max(8.64e15)

/** Strict, because a version that ignored a field might drop what it should keep. */
export const retentionSchema: z.ZodType<Retention> = z.strictObject({
  format: z.literal([1, 2, 3]),
  origin: z.string().regex(/^[0-9a-f]{16}$/, 'must be 16 hex digits'),
  revision: z.int().min(1).max(8.64e15),
  keepDeletedMs: z.int().min(1).optional(),
  yields: z.boolean(),
  eraseAfterMs: z.int().min(1).optional(),
  erasureMs: z.int().min(1).optional(),
  emptied: z.record(namespace, timeMs),
  prunedMs: timeMs.optional(),
  thresholds: z
    .record(namespace, z.strictObject({ percent: z.int().min(1).max(100), sinceMs: timeMs }))
    .optional(),
})

// Reads the alarms that another process has reported or recorded.
import * as z from 'zod'
import { alarmCodes, severities } from './alarm.js'

export const alarmSchema = z.object({
  code: z.enum(alarmCodes),
  severity: z.enum(severities),
  shard: z.string().optional(),
  node: z.string().optional(),
  bucket: z.string().optional(),
  machine: z.string().optional(),
  job: z.string().optional(),
  isStalled: z.boolean().optional(),
  target: z.string().optional(),
  rewindToMs: z.number().optional(),
  sinceMs: z.number().optional(),
  message: z.string(),
  remedy: z.string(),
})

/** Leaves out the alarms of a later release that this one does not know. */
export const alarmsSchema = z
  .array(z.unknown())
  .transform((alarms) => alarms.flatMap((alarm) => alarmSchema.safeParse(alarm).data ?? []))

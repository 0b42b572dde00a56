// The options of `backpack start` for its nightly backup.
import { parseArguments, pathArgument, rateArgument, usageError } from '@backpack/command-line'
import { resolve } from 'node:path'
import * as z from 'zod'
import { keepArgument } from './keep-policy.js'
import { targetShape, withTarget } from './open-target.js'
import type { BackupSchedule } from './schedule.js'

/** The text is passed on to `backpack backup`. */
const textOf = (schema: z.ZodType<unknown, string>) =>
  z.string().superRefine((text, context) => {
    for (const { message } of schema.safeParse(text).error?.issues ?? []) context.addIssue(message)
  })

const schema = z.object({
  backupTo: pathArgument.optional(),
  backupAt: z
    .string()
    .regex(/^(?:[01]?\d|2[0-3]):[0-5]\d$/, 'must be a time of day such as 03:15')
    .optional(),
  backupKeep: textOf(keepArgument).optional(),
  backupRate: textOf(rateArgument).optional(),
  ...targetShape,
})

/** Checks the key and the credentials, but not the target itself: the server must start while that is unreachable. */
export async function scheduleOf(
  given: unknown,
  directory: string,
  signal: AbortSignal,
): Promise<BackupSchedule | undefined> {
  const { backupTo, ...args } = parseArguments(schema, given)
  if (backupTo === undefined) {
    if (Object.values(args).every((value) => value === undefined)) return undefined
    throw usageError(
      'backup-at, backup-keep, backup-rate, backup-key-file, s3-endpoint, s3-region: only with --backup-to',
    )
  }
  const { id, isOffSite } = await withTarget(backupTo, { ...args, signal }, (target) =>
    Promise.resolve(target),
  )
  const [hour = 0, minute = 0] = (args.backupAt ?? '03:15').split(':').map(Number)
  const options = Object.entries({
    keep: args.backupKeep,
    rate: args.backupRate ?? '50mb',
    'backup-key-file': args.backupKeyFile,
    's3-endpoint': args.s3Endpoint,
    's3-region': args.s3Region,
  }).flatMap(([name, value]) => (value === undefined ? [] : `--${name}=${value}`))
  const places = [resolve(directory), isOffSite ? backupTo : id]
  const command = [
    process.argv[1] as string,
    'backup',
    ...places,
    '--quiet',
    '--wait=10m',
    ...options,
  ] as const
  return { target: id, at: { hour, minute }, command }
}

// Checks the options that daemons share, for their stores, uploads and images, and gives the library options that they stand for.
import { isNetwork, isS3Domain, networkRule, s3DomainRule } from '@backpack/protocol'
import * as z from 'zod'
import {
  sizeArgument,
  wholeNumberArgument,
  durationArgument,
  keepingArgument,
  pathArgument,
} from './arguments.js'
import { usageError } from './cli-error.js'
import { s3DomainVariable } from './shared-options.js'

const blobBytesMax = 2 ** 30

export const storeArguments = {
  durability: z.enum(['sync', 'os'], 'must be sync or os'),
  reserveBytes: sizeArgument.optional(),
  sizesBytesMax: sizeArgument.optional(),
  compactGarbage: wholeNumberArgument({ min: 0, max: 100 }),
  compactGrace: durationArgument,
  keepDeleted: keepingArgument.optional(),
  eraseAfter: durationArgument.optional(),
  scrubDays: wholeNumberArgument({ min: 0, max: 3650 }),
  batchBlobsMax: wholeNumberArgument({ min: 1, max: 4096 }).optional(),
  blobBytesMax: sizeArgument
    .refine((sizeBytes) => sizeBytes >= 1 && sizeBytes <= blobBytesMax, 'must be from 1 to 1gb')
    .optional(),
}

/** The minimum window over which the rate is measured. */
const windowMsMin = 300_000

/** The limits of a daemon for connections and uploads. */
export const uploadArguments = {
  connectionsMax: wholeNumberArgument({ min: 1, max: 1_000_000 }).optional(),
  uploadSilence: durationArgument.refine((ms) => ms > 0, 'must be more than 0').optional(),
  uploadRate: sizeArgument.optional(),
}

/** The options of daemons that accept uploads, for image processing. */
export const imageArguments = {
  presets: z
    .string()
    .transform((text) => text.split(',').map((preset) => preset.trim()))
    .optional(),
  imagesConfig: pathArgument.optional(),
}

/** Without the option, the environment variable counts. */
export const s3DomainArgument = z
  .union([z.string(), z.array(z.string())])
  .optional()
  .transform((given) => [given ?? (process.env[s3DomainVariable] || [])].flat())
  .transform((texts) => texts.flatMap((text) => text.split(',')).map((domain) => domain.trim()))
  .refine((domains) => domains.every(isS3Domain), `must be ${s3DomainRule}, also in ${s3DomainVariable}`)

export const trustedProxyArgument = z
  .union([z.string(), z.array(z.string())])
  .optional()
  .transform((given) => [given ?? []].flat().flatMap((text) => text.split(',').map((each) => each.trim())))
  .refine((networks) => networks.every(isNetwork), `must be ${networkRule}`)

export type StoreSettings = ReturnType<typeof storeSettingsOf>

export interface UploadLimits {
  connectionsMax?: number
  bodySilenceMs?: number
  bodyWindowMs?: number
  bodyBytesPerSecondMin?: number
}

/** Throws CliError if the options contradict each other. */
export function storeSettingsOf(given: z.output<z.ZodObject<typeof storeArguments>>) {
  // 0 switches each of these off.
  const maintenance = {
    compactGarbageRatio: given.compactGarbage / 100 || undefined,
    keepDeletedMs: given.keepDeleted || undefined,
    eraseAfterMs: given.eraseAfter || undefined,
    scrubDays: given.scrubDays || undefined,
  }
  if ((maintenance.keepDeletedMs ?? 0) >= (maintenance.eraseAfterMs ?? Number.POSITIVE_INFINITY)) {
    throw usageError('erase-after: must be longer than --keep-deleted: erased blobs cannot be restored')
  }
  const { durability, reserveBytes, sizesBytesMax, compactGrace, batchBlobsMax, blobBytesMax } = given
  return {
    durability,
    reserveBytes,
    sizesBytesMax,
    batchBlobsMax,
    blobBytesMax,
    compactGraceMs: compactGrace,
    ...maintenance,
  }
}

/** Returns only the limits that were specified. */
export function uploadLimitsOf({
  connectionsMax,
  uploadSilence: silenceMs,
  uploadRate: bytesPerSecond,
}: {
  readonly connectionsMax?: number | undefined
  readonly uploadSilence?: number | undefined
  readonly uploadRate?: number | undefined
}): UploadLimits {
  return {
    ...(connectionsMax !== undefined && { connectionsMax }),
    // In a shorter window a permitted idle period would count as a rate that is too low.
    ...(silenceMs !== undefined && {
      bodySilenceMs: silenceMs,
      bodyWindowMs: Math.max(windowMsMin, 2 * silenceMs),
    }),
    ...(bytesPerSecond !== undefined && { bodyBytesPerSecondMin: bytesPerSecond }),
  }
}

/** The option `images` of a coordinator. Undefined if neither option was given. */
export function imageOptionsOf({ presets, imagesConfig }: z.output<z.ZodObject<typeof imageArguments>>) {
  return (presets ?? imagesConfig) === undefined ? undefined : { presets, configFile: imagesConfig }
}

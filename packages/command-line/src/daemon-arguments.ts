// Checks the options of every command that runs a store, and gives the options of Store.open() that they stand for.
import * as z from 'zod'
import { sizeArgument, wholeNumberArgument } from './arguments.js'
import { usageError } from './cli-error.js'
import { durationArgument } from './duration-argument.js'

const blobBytesMax = 2 ** 30

export const storeArguments = {
  durability: z.enum(['sync', 'os'], 'must be sync or os'),
  reserveBytes: sizeArgument.optional(),
  sizesBytesMax: sizeArgument.optional(),
  compactGarbage: wholeNumberArgument({ min: 0, max: 100 }),
  compactGrace: durationArgument,
  keepDeleted: durationArgument.optional(),
  eraseAfter: durationArgument.optional(),
  scrubDays: wholeNumberArgument({ min: 0, max: 3650 }),
  batchBlobsMax: wholeNumberArgument({ min: 1, max: 4096 }).optional(),
  blobBytesMax: sizeArgument
    .refine((sizeBytes) => sizeBytes >= 1 && sizeBytes <= blobBytesMax, 'must be from 1 to 1gb')
    .optional(),
}

export type StoreSettings = ReturnType<typeof storeSettingsOf>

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
    throw usageError('erase-after: must be longer than --keep-deleted: erased blobs cannot be brought back')
  }
  const { durability, reserveBytes, sizesBytesMax, compactGrace, batchBlobsMax, blobBytesMax } = given
  return {
    ...{ durability, reserveBytes, sizesBytesMax, batchBlobsMax, blobBytesMax },
    compactGraceMs: compactGrace,
    ...maintenance,
  }
}

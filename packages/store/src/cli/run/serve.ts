import {
  durationArgument,
  listenPortArgument,
  logLevelArgument,
  parseArguments,
  pathArgument,
  readClusterSecret,
  readSecretFile,
  sizeArgument,
  uploadArguments,
  usageError,
  wholeNumberArgument,
} from '@backpack/command-line'
import { isReachable } from '@backpack/protocol'
import * as z from 'zod'
import { isErasable } from '../../options.js'
import { blobBytesMax } from '../../volume/needle-format.js'
import { keyMapArguments, keyMapOf } from '../key-map-arguments.js'

const schema = z.object({
  directory: pathArgument,
  host: z.string().min(1, 'must be an address or host name'),
  port: listenPortArgument,
  durability: z.enum(['sync', 'os'], 'must be sync or os'),
  reserveBytes: sizeArgument.optional(),
  sizesBytesMax: sizeArgument.optional(),
  compactGarbage: wholeNumberArgument({ min: 0, max: 100 }),
  compactGrace: durationArgument,
  keepDeleted: durationArgument.optional(),
  eraseAfter: durationArgument.optional(),
  standalone: z.boolean(),
  scrubDays: wholeNumberArgument({ min: 0, max: 3650 }),
  nameIndex: z.boolean().optional(),
  batchBlobsMax: wholeNumberArgument({ min: 1, max: 4096 }).optional(),
  blobBytesMax: sizeArgument
    .refine((sizeBytes) => sizeBytes >= 1 && sizeBytes <= blobBytesMax, 'must be from 1 to 1gb')
    .optional(),
  clusterSecretFile: pathArgument.optional(),
  redirectTokenFile: pathArgument.optional(),
  refuseUnsignedReads: z.boolean(),
  ...uploadArguments,
  logLevel: logLevelArgument,
  ...keyMapArguments,
})

export async function runServe(given: unknown, signal: AbortSignal): Promise<number | void> {
  const { clusterSecretFile, redirectTokenFile, ...checked } = parseArguments(schema, given)
  // The store gets the key map in place of the options for Redis.
  const {
    redis,
    redisPrefix,
    redisUser,
    redisPasswordFile,
    redisTls,
    redisCaFile,
    compactGarbage,
    compactGrace: compactGraceMs,
    keepDeleted,
    eraseAfter,
    scrubDays,
    ...options
  } = checked
  const upkeep = {
    compactGraceMs,
    // 0 switches each of them off.
    compactGarbageRatio: compactGarbage === 0 ? undefined : compactGarbage / 100,
    keepDeletedMs: keepDeleted || undefined,
    eraseAfterMs: eraseAfter || undefined,
    scrubDays: scrubDays || undefined,
  }
  if (!isErasable(upkeep)) {
    throw usageError('erase-after: must be longer than --keep-deleted: erased blobs cannot be brought back')
  }
  const access = {
    clusterSecret: await readClusterSecret(clusterSecretFile),
    redirectToken: await readSecretFile(redirectTokenFile, 'redirect token'),
  }
  if (
    options.refuseUnsignedReads &&
    access.clusterSecret === undefined &&
    access.redirectToken === undefined
  ) {
    throw usageError(
      'refuse-unsigned-reads: needs --cluster-secret-file or --redirect-token-file: else nobody could read',
    )
  }
  if (access.redirectToken !== undefined && access.clusterSecret === undefined && isReachable(options.host)) {
    throw usageError(
      'redirect-token-file: needs --cluster-secret-file: else the clients that are sent here could overwrite and delete every blob',
    )
  }
  // fastify and pino take a while to load; no other command needs them.
  const { serveStore } = await import('../serve-store.js')
  const keyMap = await keyMapOf(checked)
  return serveStore({ ...options, ...access, ...upkeep, clusterSecretFile, keyMap }, signal)
}

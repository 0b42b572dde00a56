import {
  listenPortArgument,
  logLevelArgument,
  parseArguments,
  pathArgument,
  readClusterSecret,
  readSecretFile,
  storeArguments,
  storeSettingsOf,
  uploadArguments,
  usageError,
} from '@backpack/command-line'
import { isReachable } from '@backpack/protocol'
import * as z from 'zod'
import { keyMapArguments, keyMapOf } from '../key-map-arguments.js'

const schema = z.object({
  directory: pathArgument,
  host: z.string().min(1, 'must be an address or host name'),
  port: listenPortArgument,
  ...storeArguments,
  standalone: z.boolean(),
  nameIndex: z.boolean().optional(),
  clusterSecretFile: pathArgument.optional(),
  redirectTokenFile: pathArgument.optional(),
  refuseUnsignedReads: z.boolean(),
  allowUnsigned: z.boolean(),
  ...uploadArguments,
  logLevel: logLevelArgument,
  ...keyMapArguments,
})

export async function runServe(given: unknown, signal: AbortSignal): Promise<number | void> {
  const options = parseArguments(schema, given)
  const { clusterSecretFile, redirectTokenFile, standalone, nameIndex } = options
  const settings = storeSettingsOf(options)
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
      'refuse-unsigned-reads: needs --cluster-secret-file or --redirect-token-file, or no client could read',
    )
  }
  if (access.redirectToken !== undefined && access.clusterSecret === undefined && isReachable(options.host)) {
    throw usageError(
      'redirect-token-file: needs --cluster-secret-file, or redirected clients could overwrite and delete every blob',
    )
  }
  if (access.clusterSecret === undefined && isReachable(options.host) && !options.allowUnsigned) {
    throw usageError(
      `host: without a cluster secret, anybody who can reach ${options.host} could read, overwrite and delete every photo. ` +
        'Give --cluster-secret-file, or --allow-unsigned for a store that is meant to be open',
    )
  }
  // fastify and pino take a while to load; no other command needs them.
  const { serveStore } = await import('../serve-store.js')
  const keyMap = await keyMapOf(options)
  return serveStore(
    { ...options, ...access, clusterSecretFile, store: { ...settings, standalone, nameIndex, keyMap } },
    signal,
  )
}

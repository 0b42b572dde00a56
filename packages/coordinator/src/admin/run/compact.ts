import { readCluster } from '@backpack/cluster-model'
import {
  CliError,
  exitCodes,
  parseArguments,
  pathArgument,
  printJson,
  printNote,
} from '@backpack/command-line'
import { compactArguments } from '@backpack/transfer'
import * as z from 'zod'
import { clusterSecretOf, clusterShape, withCluster } from '../cluster-options.js'
import { compactStores } from '../compact-stores.js'
import { openIfStopped } from '../stopped-server.js'

const schema = z.object({ ...compactArguments, clusterSecretFile: pathArgument.optional(), ...clusterShape })

export async function runCompact(given: unknown, signal: AbortSignal): Promise<number | void> {
  const args = parseArguments(schema, given)
  const secret = await clusterSecretOf(args)
  const server = await openIfStopped(args, { signal })
  try {
    const { servers } = await withCluster(args, readCluster)
    if (servers.size === 0) throw new CliError('The cluster has no stores.')
    const settings = { ...args, secret, isRunning: server === undefined }
    const stores = await compactStores(servers.values(), settings, signal)
    const regainedBytes = stores.reduce((sum, store) => sum + (store.regainedBytes ?? 0), 0)
    if (args.json) printJson({ stores, regainedBytes, interrupted: signal.aborted })
    else if (args.minGarbage > 1 && stores.every(({ ok, volumes }) => ok && volumes?.length === 0))
      printNote('Objects in the trash do not count. To reclaim smaller amounts, add --min-garbage 1.')
    if (signal.aborted) return
    return stores.every(({ ok }) => ok) ? exitCodes.done : exitCodes.failed
  } finally {
    await server?.close()
  }
}

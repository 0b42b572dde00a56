// Compacts the stores of a server or cluster, one after another, so that the other copies of a shard stay fast.
import { type ClusterSnapshot, nameOfStore, treePaths } from '@backpack/cluster-model'
import {
  CliError,
  exitCodes,
  parseArguments,
  printJson,
  printLine,
  printNote,
  showName,
} from '@backpack/command-line'
import { messageOf, type Secret } from '@backpack/protocol'
import { HttpNodeClient } from '@backpack/store-client'
import { anySignal } from '@backpack/system'
import {
  type CompactionOptions,
  type CompactionReport,
  type CompactionSettings,
  compactAndReport,
  compactArguments,
  connectionErrors,
  errorResponseText,
  printCompaction,
  requestCompaction,
} from '@backpack/transfer'
import * as z from 'zod'
import { clusterSecretOf, clusterShape } from '../cluster-options.js'
import { readConfiguration, type Server, withServer } from '../with-server.js'

const proofMsMax = 30_000

const schema = z.object({ ...compactArguments, ...clusterShape })

export interface StoreCompaction extends Partial<CompactionReport> {
  readonly id: string
  readonly url: string
  /** Only for a store that `backpack start` runs. */
  readonly directory: string | undefined
  /** False if the store failed, found damage or lacked the space to compact a volume. */
  readonly ok: boolean
  readonly error?: string
}

export async function runCompact(given: unknown, signal: AbortSignal): Promise<number | void> {
  const args = parseArguments(schema, given)
  const secret = await clusterSecretOf(args)
  const compact = async (server: Server) => {
    await requireKnownTrash(server)
    const isRunning = (await server.openIfStopped()) === undefined
    // Opening the stores may have changed their ports.
    const snapshot = await readConfiguration(args)
    const { servers } = snapshot
    if (servers.size === 0) throw new CliError('The cluster has no stores.')
    const settings = { ...args, secret, isRunning }
    const stores = await compactStores(snapshot, settings, signal)
    const regainedBytes = stores.reduce((sum, store) => sum + (store.regainedBytes ?? 0), 0)
    if (args.json) printJson({ stores, regainedBytes, interrupted: signal.aborted })
    else if (args.minGarbage > 1 && stores.every(({ ok, volumes }) => ok && volumes?.length === 0))
      printNote('Objects in the trash do not count. To reclaim smaller amounts, add --min-garbage 1.')
    if (signal.aborted) return
    return stores.every(({ ok }) => ok) ? exitCodes.done : exitCodes.failed
  }
  return withServer(args, compact, { signal })
}

/** A configuration that is not migrated may lack the period of the trash, which was then only an option of each start. */
async function requireKnownTrash(server: Server): Promise<void> {
  const directory = await server.stoppedDirectory()
  const records = await Promise.all(
    [treePaths.format, treePaths.retention].map((path) => server.tree.get(path)),
  )
  if (directory !== undefined && records.every((record) => record === undefined))
    throw new CliError(`It is unknown for how long ${directory} keeps deleted photos.`, {
      advice: 'Start it once with its usual options, and then repeat this command.',
    })
}

/** Prints the result of each store unless `json` is set. A store that fails does not stop the others, but the signal does. */
async function compactStores(
  snapshot: ClusterSnapshot,
  { secret, ...settings }: CompactionSettings & { readonly secret: Secret | undefined },
  signal: AbortSignal,
): Promise<StoreCompaction[]> {
  const results: StoreCompaction[] = []
  const errorOf = (status: number, text: string) => new Error(errorResponseText(status, text))
  await using client = new HttpNodeClient({ clusterSecret: secret })
  for (const node of snapshot.servers.values()) {
    const { id, url, localDirectory: directory } = node
    if (signal.aborted) break
    const name = nameOfStore(snapshot, 'Store', id)
    if (!settings.json) printLine(showName(snapshot.setup === 'daemons' ? `${name} (${url})` : name))
    let report: CompactionReport | undefined
    const onReport = (latest: CompactionReport) => {
      report = latest
      if (!settings.json) printCompaction(latest, settings)
    }
    const compact = (options: CompactionOptions) =>
      requestCompaction({ url: new URL(url), secret, errorOf }, options)
    try {
      // requestCompaction() trusts its address, but another program may have the port of a missing store. This client demands a proof.
      await client.getJson(node, '/-/stats', anySignal([signal, AbortSignal.timeout(proofMsMax)]))
      const ok = await compactAndReport(compact, { ...settings, onReport }, signal)
      results.push({ id, url, directory, ok, ...report })
    } catch (thrown) {
      const isUnreachable = connectionErrors.has((thrown as NodeJS.ErrnoException).code ?? '')
      const error = `${isUnreachable ? 'The store is unreachable: ' : ''}${messageOf(thrown)}`
      if (!settings.json) printNote(showName(`${name} was not compacted. ${error}`))
      results.push({ id, url, directory, ok: false, ...report, error })
    }
  }
  return results
}

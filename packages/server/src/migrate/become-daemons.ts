// `backpack migrate` without --advertise: hands a server over to separate daemons, and prints the commands that start them.
import { readCluster } from '@backpack/cluster-model'
import { printJson, printLine, printNote } from '@backpack/command-line'
import { showAddress } from '@backpack/protocol'
import { countOf, parseJson, replacePrivateFile } from '@backpack/system'
import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import * as z from 'zod'
import { dataFiles, readDirectorySecret } from '../directory/data-directory.js'
import { refuse } from '../takeover/operator-messages.js'
import { addressWarnings, nextCommands, placeStores } from './plan-migration.js'
import { type MigrateOptions, redisOptionsOf } from './migrate-options.js'
import { type Move, moveServer, retireModelCopies, type Source } from './move-server.js'

/** The content of migrated.json. */
const recordSchema = z.object({
  format: z.literal(1),
  /** The options that say where the server has moved. */
  destination: z.object({
    zookeeper: z.string(),
    root: z.string(),
    redis: z.array(z.string()),
    queueKey: z.string(),
    stores: z.array(z.string()),
  }),
  queue: z.object({ tasks: z.int(), parked: z.int(), repairs: z.int() }),
})

export async function becomeDaemons(
  source: Source,
  options: MigrateOptions,
  { closers, signal }: Pick<Move, 'closers' | 'signal'>,
): Promise<void> {
  const { directory, zookeeper, root, redis, queueKey, dryRun } = options
  const snapshot = await readCluster(source.tree)
  const stores = placeStores(snapshot, directory, options.store)
  const hasSecret = (await readDirectorySecret(directory)) !== undefined
  const warnings = addressWarnings(stores, snapshot, hasSecret)
  const { total: tasks, parked, needsRepair } = await source.queue.figures()
  const record: z.output<typeof recordSchema> = {
    format: 1,
    destination: {
      zookeeper,
      root,
      redis: redis.map(showAddress),
      queueKey,
      stores: stores.map((store) => `${store.id}=${showAddress(store)}`),
    },
    queue: { tasks, parked, repairs: Object.keys(needsRepair).length },
  }
  const recordFile = join(directory, dataFiles.migrated)
  if (existsSync(recordFile)) await requireSameDestination(recordFile, record.destination)
  else {
    const commit = () => replacePrivateFile(recordFile, `${JSON.stringify(record)}\n`)
    warnings.push(...(await moveServer(source, options, { stores, commit, closers, signal })))
  }
  if (!dryRun) warnings.push(...(await retireModelCopies(source.tree, directory)))
  const secretFile = hasSecret ? resolve(directory, dataFiles.clusterSecret) : undefined
  const commands = nextCommands({
    stores,
    zookeeper,
    root,
    secretFile,
    redisOptions: redisOptionsOf(options),
    requiresKeys: snapshot.requiresKeys,
  })
  if (options.json)
    return printJson({ ...record.destination, ...record.queue, commands, warnings, isDryRun: dryRun })
  for (const warning of warnings) printNote(`Warning: ${warning}.`)
  printLine(
    `${dryRun ? 'Would move' : 'Moved'} the cluster configuration to ${zookeeper}${root}, and ${countOf(tasks, 'task')}, ${countOf(parked, 'parked task')} and ${countOf(record.queue.repairs, 'repair mark')} to Redis.`,
  )
  printLine(
    `${dryRun ? 'Afterwards,' : 'Now'} run these instead of \`backpack start\`. Replicas keep running as they are.`,
  )
  for (const command of commands) printLine(`  ${command}`)
  printLine(
    'Give --combined the address that `backpack start` had. Its TLS and image options go to the coordinator, its store options to `backpack serve`.',
  )
}

async function requireSameDestination(file: string, destination: object): Promise<void> {
  const text = await readFile(file, 'utf8')
  // If the record cannot be read, the destination is not known to be the same.
  const before = recordSchema.safeParse(parseJson(text)).data?.destination
  if (JSON.stringify(before) !== JSON.stringify(destination))
    refuse(
      `This server has moved already, with the other options that ${file} records`,
      'Change the cluster with backpack-cluster.',
    )
}

// `backpack migrate`: moves the model and the queue of a stopped server to ZooKeeper and Redis. The server stays usable until
// migrated.json is written, or for a member cluster.json, and everything before that can be repeated.
import {
  addressListSchema,
  changeBackupRecords,
  closeAll,
  type Closer,
  type ClusterTree,
  copyAuditLog,
  copyQueue,
  copyRecordCodec,
  FileTree,
  inspectRedis,
  loadModel,
  LocalQueue,
  machineRecordCodec,
  markIncomplete,
  type ModelNodes,
  openTree,
  readBackupRecords,
  readCluster,
  readCopyRecord,
  readIncomplete,
  readModelNodes,
  RedisQueue,
  restoreModel,
  saveModel,
  shardCopiesOf,
  treePaths,
  writeMemberFile,
  writeNode,
} from '@backpack/cluster-model'
import {
  actAsOwner,
  clusterError,
  countOf,
  listenPortArgument,
  parseArguments,
  pathArgument,
  printJson,
  printLine,
  printNote,
  readRedisAccess,
  redisAccessArguments,
  usageError,
} from '@backpack/command-line'
import { describeLag } from '@backpack/coordinator/core'
import { codeOf, detailOf, messageOf, showAddress } from '@backpack/protocol'
import { parseJson, replacePrivateFile } from '@backpack/system'
import { ModelCopyClient, writeModelCopy } from '@backpack/store-client'
import { randomUUID } from 'node:crypto'
import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import * as z from 'zod'
import { dataFiles, readDirectorySecret, readMember, readStoreIdentity } from '../directory/data-directory.js'
import { refuse } from '../takeover/operator-messages.js'
import {
  addressWarnings,
  memberCommands,
  migratedNodes,
  type MovedStore,
  nextCommands,
  placeOnMember,
  placeStores,
} from './plan-migration.js'
import { refuseReplacedServer } from '../takeover/refuse-replaced.js'
import { buildModelCopy, epochRecordPathOf, readIdentity } from '../takeover/server-identity.js'
import { keepMemberRedis } from '../directory/member-redis.js'
import { checkAdvertised, checkNames } from '../member/check-addresses.js'
import { fingerprintsOfMachine } from '../member/check-member.js'
import { advertiseArgument, defaultFirstPort } from '../member/member-options.js'
import {
  parseStartOptions,
  readStartOptions,
  startCommandOf,
  startOptionsPathOf,
} from '../options/start-options.js'

/** Names the server whose migration has begun. While it exists, a repeated command may replace what the first one wrote. */
const migrationPath = '/migration'
const redisTimeoutMs = 10_000

const schema = z.object({
  directory: pathArgument,
  zookeeper: z.string({ error: 'is needed, such as one:2181,two:2181,three:2181' }).min(1, 'needs a value'),
  root: z.string().min(1, 'needs a value'),
  redis: z.string({ error: 'is needed, such as one:6379,two:6379' }).pipe(addressListSchema),
  queueKey: z.string().min(1, 'needs a value').max(256),
  store: z.preprocess((given) => [given ?? []].flat(), z.array(z.string())),
  advertise: advertiseArgument.optional(),
  storePort: listenPortArgument.optional(),
  ...redisAccessArguments,
  dryRun: z.boolean(),
  json: z.boolean(),
})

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

type Options = z.output<typeof schema>

interface Source {
  readonly tree: ClusterTree
  readonly queue: LocalQueue
}

export async function runMigrate(given: unknown, signal: AbortSignal): Promise<void> {
  const options = parseArguments(schema, given)
  const { directory, zookeeper, root, redis, queueKey, dryRun } = options
  const closers: Closer[] = []
  const { advertise } = options
  if (advertise === undefined ? options.storePort !== undefined : options.store.length > 0)
    throw usageError(
      'Give --advertise, perhaps with --store-port, for `backpack start`, or --store for separate daemons.',
    )
  try {
    if (readMember(directory) !== undefined) return reportMember(options)
    const source = await openSource(directory, closers)
    if (advertise !== undefined)
      return await becomeMember(source, { ...options, advertise }, { closers, signal })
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
      warnings.push(...(await warnOfOutdated(source.tree)))
      const commit = () => replacePrivateFile(recordFile, `${JSON.stringify(record)}\n`)
      warnings.push(...(await move(source, options, { stores, commit, closers, signal })))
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
  } catch (error) {
    throw clusterError(error)
  } finally {
    await closeAll(closers)
  }
}

async function warnOfOutdated(tree: ClusterTree): Promise<string[]> {
  const [model, record] = [await readCluster(tree), await readCopyRecord(tree)]
  return [...model.shards.values()].flatMap((shard) =>
    (shardCopiesOf(record, shard)?.behind ?? []).map(
      (node) =>
        `${describeLag(model, record, { shard, node })}. Separate daemons may serve from it, so start all stores and wait for \`backpack-cluster repair --watch\` before you send requests`,
    ),
  )
}

interface Move {
  readonly stores: readonly MovedStore[]
  /** The write after which the server is no longer usable. */
  readonly commit: (target: ClusterTree) => Promise<void>
  readonly closers: Closer[]
  readonly signal: AbortSignal
}

/** Returns warnings. */
async function move(
  source: Source,
  options: Options,
  { stores, commit, closers, signal }: Move,
): Promise<string[]> {
  const { root, redis, queueKey, dryRun } = options
  for (const { path, storeUuid } of stores) {
    const found = await readStoreIdentity(path)
    if (found === undefined || found.uuid !== (storeUuid ?? found.uuid))
      refuse(
        `${path} does not contain its store`,
        'Mount the disk, or remove it with `backpack disk remove`.',
      )
  }
  const nodes = migratedNodes(await readModelNodes(source.tree), { stores, queueKey, redis })
  loadModel(nodes)
  const mark = [...(await readCluster(source.tree)).servers.values()].map(({ storeUuid }) => storeUuid).join()
  const warnings: string[] = []
  const target = await openTarget(options, { mark, closers, warnings })
  signal.throwIfAborted()
  if (dryRun) return warnings
  await writeNode(target.tree, migrationPath, Buffer.from(mark))
  await copyModel(source.tree, target.tree, nodes)
  await copyQueue(source.queue, target.queue, signal)
  if ([...(await readCluster(source.tree)).buckets.values()].some(({ events }) => events !== undefined)) {
    await using from = await source.queue.openEvents()
    await using to = await target.queue.openEvents()
    await copyQueue(from, to, signal)
  }
  signal.throwIfAborted()
  await commit(target.tree)
  await target.tree.remove(migrationPath).catch((error: unknown) => {
    warnings.push(
      `the znode ${root}${migrationPath} is no longer needed, but was not removed: ${messageOf(error)}`,
    )
  })
  return warnings
}

/** The cluster keeps the id of the server, so the targets of its backups stay in use. */
async function becomeMember(
  source: Source,
  options: Options & { readonly advertise: string },
  { closers, signal }: Pick<Move, 'closers' | 'signal'>,
): Promise<void> {
  const { directory, zookeeper, root, redis, dryRun } = options
  const secret = await readDirectorySecret(directory)
  const cluster = (await readIdentity(source.tree))?.history[0]
  if (existsSync(join(directory, dataFiles.migrated)))
    refuse('This server has moved already, to separate daemons', 'Change the cluster with backpack-cluster.')
  if (secret === undefined || cluster === undefined)
    refuse(`${directory} has no cluster secret yet`, 'Run `backpack start` on it once, and stop it.')
  const machine = {
    id: randomUUID(),
    host: options.advertise,
    firstPort: options.storePort || defaultFirstPort,
  }
  const snapshot = await readCluster(source.tree)
  const stores = placeOnMember(snapshot, directory, { cluster, machine })
  await checkNames(options)
  await checkAdvertised(machine)
  const startOptions = await readStartOptions(source.tree)
  const warnings: string[] = []
  const commit = async (target: ClusterTree) => {
    const record = {
      format: 1,
      secrets: fingerprintsOfMachine(secret),
      options: {},
      keepsCopies: true,
    } as const
    await writeNode(target, `${treePaths.machines}/${machine.id}`, machineRecordCodec.encode(record))
    if (startOptions !== undefined)
      await writeNode(target, startOptionsPathOf({ machine }), Buffer.from(startOptions))
    // An interrupted command has recorded them for a machine with another id.
    await writeNode(target, treePaths.backups, Buffer.alloc(0))
    const backups = await readBackupRecords(source.tree)
    await changeBackupRecords(target, () => backups, machine)
    await copyAuditLog(source.tree, target)
    // Without it, an outdated disk would serve until its first comparison.
    await writeNode(
      target,
      treePaths.currentCopies,
      copyRecordCodec.encode(await readCopyRecord(source.tree)),
    )
    warnings.push(...(await retireModelCopies(source.tree, directory)))
    await saveModel(source.tree, join(directory, dataFiles.formerModel))
    const access = await keepMemberRedis(directory, await readRedisAccess(options))
    await writeMemberFile(join(directory, dataFiles.model), {
      cluster,
      machine,
      zookeeper,
      root,
      redis: access,
    })
  }
  const { total: tasks, parked } = await source.queue.figures()
  warnings.push(...(await move(source, options, { stores, commit, closers, signal })))
  const last = parseStartOptions(startOptions)
  const without = (names: RegExp) =>
    startCommandOf(
      directory,
      last && { ...last, options: last.options.filter(({ name }) => !names.test(name)) },
    )
  const [start, otherStart] = [
    without(/^store-port$/),
    without(/^(?:store-port|backup-|s3-endpoint|s3-region)/),
  ]
  const commands = memberCommands(snapshot, {
    start,
    otherStart,
    machine,
    zookeeper,
    root,
    redis,
    redisOptions: redisOptionsOf(options),
  })
  if (options.json) return printJson({ zookeeper, root, tasks, parked, commands, warnings, isDryRun: dryRun })
  for (const warning of warnings) printNote(`Warning: ${warning}.`)
  printLine(
    `${dryRun ? 'Would move' : 'Moved'} the cluster configuration to ${zookeeper}${root}, and ${countOf(tasks + parked, 'task')} to Redis.`,
  )
  printLine(`${dryRun ? 'Afterwards,' : 'Now'} start this machine, without --replica:\n  ${commands[0]}`)
  if (commands.length > 1)
    printLine('Then stop `backpack serve` on each other machine, and start it with the same key:')
  for (const command of commands.slice(1)) printLine(`  ${command}`)
}

/** A command that is repeated after it has succeeded. */
function reportMember({ directory, zookeeper, root, advertise, dryRun, json }: Options): void {
  const member = readMember(directory)
  if (member?.zookeeper !== zookeeper || member.root !== root || member.machine.host !== advertise)
    refuse(
      `${directory} already belongs to the cluster at ${member?.zookeeper}${member?.root}`,
      'Start it with `backpack start`.',
    )
  if (json) printJson({ zookeeper, root, commands: [], warnings: [], isDryRun: dryRun })
  else printLine(`${directory} has moved already. Start it with --advertise, --zookeeper and --redis.`)
}

/** The lock of the queue keeps the server from starting meanwhile. */
async function openSource(directory: string, closers: Closer[]): Promise<Source> {
  const path = join(directory, dataFiles.model)
  if (existsSync(join(directory, dataFiles.backup)))
    refuse(`${directory} is a backup`, 'Restore it first: backpack restore --help')
  if (!existsSync(path))
    refuse(`${directory} is not the data directory of a server`, 'Give the directory of `backpack start`.')
  actAsOwner(directory)
  const queue = await LocalQueue.open({ directory: join(directory, dataFiles.queue) }).catch(
    (error: unknown) => {
      if (codeOf(error) !== 'QUEUE_LOCKED') throw error
      refuse(
        `${directory} is in use by process ${String(detailOf(error, 'pid'))}`,
        'Stop and disable the server first.',
      )
    },
  )
  closers.push(() => queue.close())
  const tree = await FileTree.open({ path })
  closers.push(() => tree.close())
  await refuseReplacedServer(tree, { directory })
  return { tree, queue }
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

/** Connects to ZooKeeper and Redis, and checks that no other cluster uses them. */
async function openTarget(
  options: Options,
  { mark, closers, warnings }: { mark: string; closers: Closer[]; warnings: string[] },
) {
  const { zookeeper, root, redis, queueKey } = options
  const access = await readRedisAccess(options)
  for (const server of redis) {
    const found = await inspectRedis(server, access)
    if ('problem' in found)
      refuse(
        `Redis at ${showAddress(server)} cannot be used: ${found.problem}`,
        'Is it running, and is --redis right?',
      )
    if (found.settings.length > 0)
      warnings.push(`Redis at ${showAddress(server)} can lose tasks. Set ${found.settings.join(', ')}`)
  }
  const queue = RedisQueue.open({ key: queueKey, servers: redis, access, commandTimeoutMs: redisTimeoutMs })
  closers.push(() => queue.close())
  const { total, parked, needsRepair, servers, serversUp, serversTaking = serversUp } = await queue.figures()
  if (serversTaking < servers)
    refuse('A Redis server rejects writes', 'It may be full, unable to save, or a replica.')
  const tree = await openTree({ zookeeper, root })
  closers.push(() => tree.close())
  const place = `${zookeeper}${root}`
  if (((await tree.children(treePaths.daemons)) ?? []).length > 0)
    refuse(`Daemons are running in the cluster at ${place}`, 'Stop them, or choose another --root.')
  const begun = (await tree.get(migrationPath))?.data.toString()
  if (begun === mark) return { tree, queue }
  const present = await readCluster(tree).catch((error: unknown) => {
    if (codeOf(error) !== 'MODEL_MISSING') throw error
  })
  if (begun !== undefined || (present !== undefined && present.servers.size + present.shards.size > 0))
    refuse(`There is another cluster at ${place}`, 'Choose another --root.')
  if (total + parked + Object.keys(needsRepair).length > 0)
    refuse(`The queue ${queueKey} in Redis has the tasks of another cluster`, 'Choose another --queue-key.')
  return { tree, queue }
}

async function copyModel(source: ClusterTree, target: ClusterTree, nodes: ModelNodes): Promise<void> {
  // What an interrupted command wrote is outdated if the server has run since. The map of shards goes first, and is written last.
  for (const path of Object.keys(await readModelNodes(target)).reverse()) await target.remove(path)
  await restoreModel(target, nodes)
  // Without it, a node that is still being filled would be forgotten, and all nodes would count as new.
  for (const path of ((await source.children(treePaths.lineage)) ?? []).map(epochRecordPathOf)) {
    const node = await source.get(path)
    if (node !== undefined) await writeNode(target, path, node.data)
  }
  for (const shardId of await readIncomplete(source)) await markIncomplete(target, shardId, 0)
}

/** Nothing updates the stores' copies from now on, so they are replaced by one that `backpack takeover` refuses. Returns warnings. */
async function retireModelCopies(tree: ClusterTree, directory: string): Promise<string[]> {
  const secret = await readDirectorySecret(directory)
  if (secret === undefined) return []
  const copy = await buildModelCopy(tree, secret, { isMigrated: true })
  await using client = new ModelCopyClient(secret)
  const servers = [...(await readCluster(tree)).servers.values()]
  const results = servers.map(async ({ id, url, storeUuid, localDirectory }) => {
    try {
      if (localDirectory !== undefined) await writeModelCopy(resolve(directory, localDirectory), copy)
      else if (storeUuid !== undefined) {
        await client.version({ id, url, storeUuid })
        await client.send({ id, url, storeUuid }, copy)
      }
      return []
    } catch (error) {
      return [
        `store ${id} still has the old buckets and keys, and would allow a takeover. Repeat this command, or remove its model.json (${messageOf(error)})`,
      ]
    }
  })
  return (await Promise.all(results)).flat()
}

function redisOptionsOf({ redisUser, redisPasswordFile, redisTls, redisCaFile }: Options): string[] {
  return [
    ...(redisUser === undefined ? [] : ['--redis-user', redisUser]),
    ...(redisPasswordFile === undefined ? [] : ['--redis-password-file', resolve(redisPasswordFile)]),
    ...(redisCaFile === undefined ? [] : ['--redis-ca-file', resolve(redisCaFile)]),
    ...(redisTls === true ? ['--redis-tls'] : []),
  ]
}

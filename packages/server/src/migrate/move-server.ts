// The steps that both migrations share: they copy a server's model to ZooKeeper and its queue to Redis.
import {
  type Closer,
  type ClusterTree,
  copyQueue,
  inspectRedis,
  loadModel,
  type LocalQueue,
  migrateConfiguration,
  migrateRecords,
  type ModelNodes,
  openTree,
  raiseCopyRecord,
  readCluster,
  readModelNodes,
  RedisQueue,
  restoreModel,
  treePaths,
  writeNode,
} from '@backpack/cluster-model'
import { readRedisAccess } from '@backpack/command-line'
import { codeOf, messageOf, showAddress } from '@backpack/protocol'
import { ModelCopyClient, writeModelCopy } from '@backpack/store-client'
import { resolve } from 'node:path'
import { readDirectorySecret, readStoreIdentity } from '../directory/data-directory.js'
import { refuse } from '../takeover/operator-messages.js'
import { migratedNodes, type MovedStore } from './plan-migration.js'
import { buildModelCopy } from '../takeover/server-identity.js'
import type { MigrateOptions } from './migrate-options.js'

const migrationPath = treePaths.migration
const redisTimeoutMs = 10_000

export interface Source {
  readonly tree: ClusterTree
  readonly queue: LocalQueue
}

export interface Move {
  readonly stores: readonly MovedStore[]
  /** The write after which the server is no longer usable. */
  readonly commit: (target: ClusterTree) => Promise<void>
  readonly closers: Closer[]
  readonly signal: AbortSignal
}

/** Returns warnings. */
export async function moveServer(
  source: Source,
  options: MigrateOptions,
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
  await migrateConfiguration(source.tree)
  await target.tree.access?.restrict()
  await writeNode(target.tree, migrationPath, Buffer.from(mark))
  await copyModel(target.tree, nodes)
  await migrateRecords({
    source: source.tree,
    target: target.tree,
    isMember: options.advertise !== undefined,
  })
  await raiseCopyRecord(target.tree)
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

/** Connects to ZooKeeper and Redis, and checks that no other cluster uses them. */
async function openTarget(
  options: MigrateOptions,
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
  const place = `${zookeeper}${root}`
  const clusterSecret = (await readDirectorySecret(options.directory))?.revealAll()
  const tree = await openTree({ zookeeper, root }, { clusterSecret }).catch((error: unknown) => {
    if (codeOf(error) !== 'TREE_REFUSED') throw error
    return refuse(
      `There is another cluster at ${place}, or ZooKeeper's ACLs forbid its use`,
      'Choose another --root.',
    )
  })
  closers.push(() => tree.close())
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

async function copyModel(target: ClusterTree, nodes: ModelNodes): Promise<void> {
  // What an interrupted command wrote is outdated if the server has run since. The map of shards goes first, and is written last.
  for (const path of Object.keys(await readModelNodes(target)).reverse()) await target.remove(path)
  await restoreModel(target, nodes)
}

/** Nothing updates the stores' copies from now on, so they are replaced by one that `backpack takeover` refuses. Returns warnings. */
export async function retireModelCopies(tree: ClusterTree, directory: string): Promise<string[]> {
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

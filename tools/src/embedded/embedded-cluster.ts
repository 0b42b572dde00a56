// A whole cluster in one process: two stores that make one shard, a coordinator and a replicator. The model is in a file, the
// queue in a log. The HTTP API is the same as on many machines, and there is nothing to install.
import {
  addBucket,
  addShard,
  adoptLocalStores,
  FileTree,
  initCluster,
  localHost,
  LocalQueue,
  type LocalStore,
  readCluster,
  setLocalStores,
  treePaths,
} from '@backpack/cluster-model'
import {
  type AlarmNews,
  Coordinator,
  type ImageOptions,
  type Listening,
  type ListenOptions,
} from '@backpack/coordinator'
import type { StoreSettings } from '@backpack/command-line'
import { Replicator } from '@backpack/replicator'
import { closeToOthers, privateDirectoryMode, type Secret } from '@backpack/protocol'
import { startDaemon, Store } from '@backpack/store'
import { mkdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Logger } from 'pino'
import { closeAll } from './close-all.js'

export interface EmbeddedOptions {
  /** All files are below it. It is created when missing. */
  readonly directory: string
  readonly host: string
  /** The coordinator's port. 0 picks a free one. */
  readonly port: number
  /** The port for S3. 0 picks a free one. Default: the one after `port`, or a free one if that is in use. */
  readonly s3Port?: number | undefined
  /** The same for sizes of photos, two after `port`. */
  readonly imagesPort?: number | undefined
  readonly images?: ImageOptions | undefined
  /** The first store's port. The second store takes the next one. 0 picks free ones. Stores listen only on 127.0.0.1. */
  readonly storePort: number
  /** The size of the shard in bytes. Undefined: half of the disk's free space when the shard is made. */
  readonly capacityBytes: number | undefined
  readonly store: Partial<StoreSettings>
  /** With a secret, the stores take writes only from the coordinator and the replicator. */
  readonly clusterSecret: Secret | undefined
  readonly log: Logger
  /** Called when a store cannot go on. The process should exit then. */
  readonly onFatal: (error: Error) => void
}

export interface EmbeddedCluster {
  /** Where the coordinator listens, with a slash at the end. */
  readonly url: string
  readonly s3Url: string
  readonly imagesUrl: string
  /** The buckets that had no access list at the start. */
  readonly openBuckets: readonly string[]
  readonly storeUrls: readonly string[]
  /** How many copies were still to be made when the previous process ended. */
  readonly queuedAtStart: number
  /** Calls the listener when something begins to be wrong, or is right again. */
  onAlarms(listener: (news: AlarmNews) => void): void
  /** Answers requests under way, then stops everything. Queued tasks stay queued. */
  close(): Promise<void>
}

const shardId = '1'
const storeIds = ['1', '2'] as const

/** Throws the errors of its parts, such as DIRECTORY_LOCKED and EADDRINUSE. Then nothing is left running. */
export async function startEmbedded(options: EmbeddedOptions): Promise<EmbeddedCluster> {
  const { directory, host, port, log, clusterSecret } = options
  const secret = clusterSecret === undefined ? {} : { clusterSecret: clusterSecret.reveal() }
  const closers: (() => Promise<unknown>)[] = []
  try {
    await mkdir(directory, { recursive: true, mode: privateDirectoryMode })
    const spoolDirectory = join(directory, 'spool')
    for (const own of [directory, spoolDirectory]) await closeToOthers(own)
    const tree = await FileTree.open({ path: join(directory, 'cluster.json') })
    closers.push(() => tree.close())
    await initCluster(tree, { queueKey: 'backpack-queue', queueServers: [] })
    const isNew = (await readCluster(tree)).shards.size === 0
    const stores: LocalStore[] = []
    let capacityBytes = options.capacityBytes
    for (const local of await localStores(tree, options, isNew)) {
      const store = await openStore(options, local)
      closers.push(() => store.close())
      const daemon = await startDaemon({ store, host: localHost, port: local.port, log, ...secret })
      closers.push(() => daemon.drain())
      stores.push({ ...local, port: daemon.port, storeUuid: store.uuid })
      const { availableBytes, usedBytes } = await store.stats()
      capacityBytes ??= Math.floor(availableBytes / storeIds.length) + usedBytes
    }
    await setLocalStores(tree, stores)
    if (isNew) {
      const shard = { id: shardId, nodes: storeIds, capacityBytes: capacityBytes ?? 0, writable: true }
      await addShard(tree, { ...shard, ifExists: 'refuse' })
    }
    await addFirstBucket(tree)
    const queue = await LocalQueue.open({ directory: join(directory, 'queue') })
    closers.push(() => queue.close())
    const { total: queuedAtStart } = await queue.figures()
    const coordinator = await Coordinator.open({
      cluster: tree,
      queue,
      spoolDirectory,
      images: options.images,
      log,
      ...secret,
    })
    closers.push(() => coordinator.close())
    const replicator = await Replicator.open({ cluster: tree, queue, log, ...secret })
    closers.push(() => replicator.close())
    const listening = await coordinator.listen({ host, port })
    closers.push(() => listening.drain())
    const s3 = await listenBeside(options, { wanted: options.s3Port, after: 1 }, (at) =>
      coordinator.listenS3(at),
    )
    closers.push(() => s3.drain())
    const images = await listenBeside(options, { wanted: options.imagesPort, after: 2 }, (at) =>
      coordinator.listenImages(at),
    )
    closers.push(() => images.drain())
    const buckets = [...coordinator.snapshot.buckets.values()]
    return {
      url: listening.url,
      s3Url: s3.url,
      imagesUrl: images.url,
      openBuckets: buckets.filter(({ access }) => access === 'open').map(({ name }) => name),
      storeUrls: coordinator.snapshot.shards.get(shardId)?.nodes.map(({ url }) => `${url}/`) ?? [],
      queuedAtStart,
      onAlarms: (listener) => void coordinator.onAlarms(listener),
      close: () => closeAll(closers),
    }
  } catch (error) {
    await closeAll(closers).catch((err: unknown) => log.error({ err }, 'could not be closed'))
    throw error
  }
}

/** Opens the `wanted` port, or else the one that is so many after the coordinator's. */
async function listenBeside(
  { host, port }: EmbeddedOptions,
  { wanted, after }: { wanted: number | undefined; after: number },
  listen: (address: ListenOptions) => Promise<Listening>,
): Promise<Listening> {
  try {
    return await listen({ host, port: wanted ?? (port === 0 ? 0 : port + after) })
  } catch (error) {
    // A port that nobody has asked for must not keep the cluster from starting.
    if (wanted !== undefined) throw error
    return listen({ host, port: 0 })
  }
}

/** Only a cluster that has never had a bucket gets it, and none with access lists: everybody could write to its disks. */
async function addFirstBucket(tree: FileTree): Promise<void> {
  const { shards, adminAccess } = await readCluster(tree)
  const isOpen = adminAccess === 'open' && [...shards.values()].every(({ access }) => access === 'open')
  if (isOpen && (await tree.get(treePaths.bucketsMap)) === undefined)
    await addBucket(tree, { name: 'photos' })
}

function openStore({ directory, store, log, onFatal }: EmbeddedOptions, local: LocalStore): Promise<Store> {
  const path = join(directory, local.directory)
  return Store.open({ path, ...store, log: log.child({ store: local.id }), onFatal })
}

/** Without those that an operator has replaced or removed. */
async function localStores(
  tree: FileTree,
  { directory, storePort }: EmbeddedOptions,
  isNew: boolean,
): Promise<LocalStore[]> {
  const candidates = await Promise.all(
    storeIds.map(async (id, index) => ({
      id,
      directory: `store-${id}`,
      port: storePort === 0 ? 0 : storePort + index,
      storeUuid: await readStoreUuid(join(directory, `store-${id}`)),
    })),
  )
  await adoptLocalStores(tree, candidates)
  const { servers } = await readCluster(tree)
  return candidates.filter(({ id }) => isNew || servers.get(id)?.localDirectory !== undefined)
}

async function readStoreUuid(path: string): Promise<string | undefined> {
  try {
    return (JSON.parse(await readFile(join(path, 'store.json'), 'utf8')) as { uuid?: string }).uuid
  } catch {
    return undefined
  }
}

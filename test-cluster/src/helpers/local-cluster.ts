// Builds a cluster in this process: real stores, a model and a queue. All of it is gone when the test ends.
// The packages are imported by path, because they depend on this one, and tests must run their sources.
import { createHash, randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { onTestFinished } from 'vitest'
import * as model from '../../../packages/cluster-model/src/index.js'
import { pathOfName, Secret } from '../../../packages/protocol/src/index.js'
import { Replicator, type ReplicatorOptions } from '../../../packages/replicator/src/index.js'
import { HttpNodeClient } from '../../../packages/store-client/src/index.js'
import type { RedisProcess } from '../servers/redis-process.js'
import type { ZooKeeperEnsemble } from '../servers/zookeeper-ensemble.js'
import { type RunningCommand, startCommand } from './run-command.js'
import { StoreNode, type StoreNodeOptions } from './store-node.js'
import { temporaryDirectory } from './temporary-directory.js'
import { until } from './until.js'
import { FaultProxy } from './fault-proxy.js'

/** For timeouts that are not under test: a busy machine must not reach them. */
const patientMs = 30_000

/** `store` and `daemon` apply to every store. */
export interface LocalClusterOptions extends Omit<StoreNodeOptions, 'id'> {
  /** Node ids by shard id. Default: shard 1 with the nodes 1 and 2. */
  readonly shards?: Readonly<Record<string, readonly string[]>>
  /** Ids of servers that are in no shard. */
  readonly spare?: readonly string[]
  readonly capacityBytes?: number
  /** URLs by node id. No store is started for these. */
  readonly otherNodes?: Readonly<Record<string, string>>
  /** For these nodes, the model has the address of a WeatherProxy. */
  readonly proxied?: readonly string[]
  /** For the test's own client. Stores and replicators have their own option. */
  readonly clusterSecret?: string
  /** Holds the model, below a new root. Default: a file. */
  readonly zooKeeper?: ZooKeeperEnsemble
  /** Hold the queue, under a new key. Default: a local queue. */
  readonly redis?: readonly RedisProcess[]
  /** By default, a failed task is due again after 20 ms. */
  readonly queueLimits?: Parameters<typeof model.LocalQueue.open>[0]['limits']
}

export class LocalCluster {
  /** The model is in `treeFile`, or with ZooKeeper below `root`. */
  readonly treeFile = join(temporaryDirectory(), 'tree.json')
  readonly queueKey = `queue-${randomUUID()}`
  readonly root = `/${this.queueKey}`
  readonly stores = new Map<string, StoreNode>()
  readonly proxies = new Map<string, FaultProxy>()
  readonly nodes: HttpNodeClient
  tree!: model.ClusterTree
  queue!: model.ReplicationQueue
  readonly #options: LocalClusterOptions

  private constructor(options: LocalClusterOptions) {
    const { clusterSecret } = options
    this.#options = options
    this.nodes = new HttpNodeClient(clusterSecret ? { clusterSecret: new Secret(clusterSecret) } : {})
    onTestFinished(() => this.nodes.close())
  }

  static async start(options: LocalClusterOptions = {}): Promise<LocalCluster> {
    const { shards = { '1': ['1', '2'] }, spare = [], capacityBytes = 2 ** 30, zooKeeper } = options
    const cluster = new LocalCluster(options)
    const { root, treeFile: file, queueKey } = cluster
    const tree = await model.openTree(zooKeeper ? { zookeeper: zooKeeper.connectString, root } : { file }, {
      clusterSecret: options.clusterSecret,
    })
    onTestFinished(() => tree.close())
    cluster.tree = tree
    cluster.queue = await cluster.#openQueue()
    await model.initCluster(tree, { queueKey, queueServers: cluster.#queueServers(), skipsRetention: true })
    for (const id of [...Object.values(shards).flat(), ...spare]) {
      const url = options.otherNodes?.[id] ?? (await cluster.#startStore(id))
      await model.addServer(tree, { id, url, ifExists: 'refuse' })
    }
    for (const [id, nodes] of Object.entries(shards)) {
      await model.addShard(tree, { id, nodes: [...nodes], capacityBytes, ifExists: 'refuse' })
      await model.setShardWritable(tree, { id, writable: true })
    }
    return cluster
  }

  store(id: string): StoreNode {
    return required(this.stores.get(id), `store ${id}`)
  }

  proxy(id: string): FaultProxy {
    return required(this.proxies.get(id), `proxy for ${id}`)
  }

  /** Starts a replicator, by default without repairs. With Redis, it has its own connections. */
  async replicate(options: Partial<ReplicatorOptions> = {}): Promise<Replicator> {
    const queue = this.#options.redis ? await this.#openQueue() : this.queue
    const limits = { compareMs: patientMs, probeMs: patientMs, ...options.limits }
    const defaults = { cluster: this.tree, queue, repairEveryMs: 0 }
    const replicator = await Replicator.open({ ...defaults, ...options, limits })
    onTestFinished(() => replicator.close())
    return replicator
  }

  /** Starts `backpack-replicator` as a process. That needs ZooKeeper and Redis. */
  async startDaemon(...args: readonly string[]): Promise<RunningCommand> {
    const { connectString } = required(this.#options.zooKeeper, 'ZooKeeper')
    const daemon = startCommand('backpack-replicator', [connectString, this.root, ...args])
    await daemon.printed(/Replicator started!\n/)
    return daemon
  }

  /** Stores a blob on one node only. Returns its version. */
  async put(id: string, name: string, data: Buffer, more: { contentType?: string; version?: string } = {}) {
    const checksum = crc32(data).toString(16).padStart(8, '0')
    const options = { sizeBytes: data.length, contentType: undefined, checksum, ...more }
    const put = await this.nodes.put(this.store(id), pathOfName(name), data, options)
    if (put.outcome !== 'stored') throw new Error(`${name} was not stored at ${id}`)
    return put.version
  }

  /** Stores a blob on node 1 and queues its copies. Returns its version. */
  async upload(
    name: string,
    data: Buffer,
    { to = ['2'], ...more }: { to?: string[]; version?: string } = {},
  ) {
    const version = await this.put('1', name, data, more)
    await this.queue.push(to.map((each) => this.copyTask(name, { to: each, version })))
    return version
  }

  copyTask(name: string, task: Partial<model.Task> = {}): model.Task {
    const { shard = '1', version, from = ['1'], to = '2' } = task
    return { op: 'copy', shard, path: pathOfName(name), version, from, to }
  }

  /** Undefined for 404, 'deleted' for 410. */
  async read(id: string, name: string) {
    const got = await this.nodes.get(this.store(id), pathOfName(name))
    if (got.outcome === 'missing') return undefined
    if (got.outcome === 'deleted') return 'deleted'
    const { etag, version, contentType } = got.blob
    const bytes = Buffer.concat(await got.body.toArray())
    return { etag, version, contentType, sizeBytes: bytes.length, hash: hashOf(bytes) }
  }

  /** The size of a store's volumes, which grows with every needle. */
  async usedBytes(id: string): Promise<number> {
    const { volumes } = await this.store(id).store.stats()
    return volumes.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
  }

  /** Resolves when all queue servers respond and hold only parked tasks. The limit applies while the queue does not shrink. */
  async drained(limitMs?: number): Promise<void> {
    for (let left = Infinity; left > 0;) {
      const before = left
      const isShorter = async () => {
        const { total, serversUp, servers } = await this.queue.figures()
        left = total
        return serversUp === servers && left < before
      }
      await until(isShorter, `the queue has fewer than ${before} tasks`, limitMs)
    }
  }

  /** Returns the URL for the model. */
  async #startStore(id: string): Promise<string> {
    const node = await StoreNode.start({ ...this.#options, id })
    this.stores.set(id, node)
    if (this.#options.proxied?.includes(id)) this.proxies.set(id, await FaultProxy.start(() => node.port))
    return `http://127.0.0.1:${(this.proxies.get(id) ?? node).port}`
  }

  async #openQueue(): Promise<model.ReplicationQueue> {
    const { redis, queueLimits } = this.#options
    const limits = { backoffFirstMs: 20, ...queueLimits }
    const timeouts = { commandTimeoutMs: patientMs, silentMs: 200 }
    const queue = redis
      ? model.RedisQueue.open({ key: this.queueKey, servers: this.#queueServers(), limits, ...timeouts })
      : await model.LocalQueue.open({ directory: join(this.treeFile, '../queue'), limits })
    onTestFinished(() => queue.close())
    return queue
  }

  #queueServers() {
    return (this.#options.redis ?? []).map(({ port }) => ({ host: '127.0.0.1', port }))
  }
}

/** A version of that age, for blobs that must be older than others whatever the clock's resolution. */
export function versionOf(ageMs: number): string {
  return ((BigInt(Date.now() - ageMs) << 16n) | 1n).toString(16).padStart(16, '0')
}

/** Whole buffers are slow to compare, and slower to print. */
export function hashOf(bytes: Buffer): string {
  return createHash('sha256').update(bytes).digest('hex')
}

function required<Value>(value: Value | undefined, what: string): Value {
  if (value === undefined) throw new Error(`There is no ${what}`)
  return value
}

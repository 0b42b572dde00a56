// A whole cluster on this machine, made of real processes: ZooKeeper, Redis, stores, coordinators, replicators. The commands of
// 2013 describe it. This process itself never talks to ZooKeeper.
import type { RedisProcess } from '../servers/redis-process.js'
import { allSettled } from './all-settled.js'
import { ClusterClient, type HttpResponse, type HttpRequest, pathOf } from './cluster-client.js'
import { ClusterCommands } from './cluster-commands.js'
import { layOut, range, serverOf } from './cluster-layout.js'
import type { ClusterMember, LosingMember } from './cluster-member.js'
import { type ResolvedOptions, resolveOptions, type TestClusterOptions } from './cluster-options.js'
import { ClusterProcesses, found } from './cluster-processes.js'
import type { CoordinatorStats, Uploaded } from './coordinator-responses.js'
import type { Daemon } from './daemon.js'
import type { Gateway } from './gateway.js'
import { pollUntil } from './poll-until.js'
import type { ServerGroup } from './server-group.js'

/** These limits only guard against hangs. They are long, because a busy machine is slow. */
const copiedMs = 120_000
const noticedMs = 60_000

export class TestCluster implements AsyncDisposable {
  /** The cluster's root in ZooKeeper. */
  readonly root = '/backpack'
  readonly queueKey = 'backpack-queue'
  readonly #options: ResolvedOptions
  readonly #processes: ClusterProcesses
  readonly #commands: ClusterCommands
  readonly #client = new ClusterClient()
  readonly #shards = new Map<string, readonly number[]>()

  private constructor(options: ResolvedOptions) {
    this.#options = options
    this.#processes = new ClusterProcesses(options)
    this.#commands = new ClusterCommands(() => this.zookeeperServers, this.root, options)
  }

  /**
   * Resolves when every coordinator knows every shard. When it rejects, nothing is left. Throws TypeError for invalid options.
   */
  static async start(options: TestClusterOptions = {}): Promise<TestCluster> {
    const resolved = resolveOptions(options)
    const { signal } = resolved
    signal?.throwIfAborted()
    const cluster = new TestCluster(resolved)
    const abort = () => void cluster.#stop()
    signal?.addEventListener('abort', abort)
    try {
      await cluster.#startAll()
      signal?.throwIfAborted()
      return cluster
    } catch (error) {
      await cluster.close()
      signal?.throwIfAborted()
      throw error
    } finally {
      signal?.removeEventListener('abort', abort)
    }
  }

  /** `host:port,host:port`, as all commands take it. */
  get zookeeperServers(): string {
    return this.#processes.ensemble.connectString
  }

  /** `host:port,host:port`. */
  get redisServers(): string {
    return range(this.#processes.redises.size)
      .map((id) => this.redis(id).address)
      .join(',')
  }

  /** In order, beginning with server 1. */
  get servers(): readonly ServerGroup[] {
    return this.#processes.servers
  }

  /** Every process. */
  get members(): readonly ClusterMember[] {
    return this.servers.flatMap(({ members }) => members)
  }

  get stores(): ReadonlyMap<number, Daemon> {
    return this.#processes.stores
  }

  get coordinators(): ReadonlyMap<number, Daemon> {
    return this.#processes.coordinators
  }

  /** By the number of their coordinator. Empty unless they were requested. */
  get gateways(): ReadonlyMap<number, Gateway> {
    return this.#processes.gateways
  }

  get s3Urls(): ReadonlyMap<number, string> {
    return this.#processes.s3Urls
  }

  /** Ids of the stores of each shard that this object has made. */
  get shards(): ReadonlyMap<string, readonly number[]> {
    return this.#shards
  }

  /** The current ZooKeeper leader. Undefined if there is none. */
  zookeeperLeader(): Promise<number | undefined> {
    return this.#processes.ensemble.leader()
  }

  server(id: number): ServerGroup {
    return found(this.servers[id - 1], `server ${id}`)
  }

  store(id: number): Daemon {
    return found(this.#processes.stores.get(id), `store ${id}`)
  }

  coordinator(id: number): Daemon {
    return found(this.#processes.coordinators.get(id), `coordinator ${id}`)
  }

  /** The gateway of coordinator `id`. */
  gateway(id: number): Gateway {
    return found(this.#processes.gateways.get(id), `gateway ${id}`)
  }

  replicator(id: number): Daemon {
    return found(this.#processes.replicators.get(id), `replicator ${id}`)
  }

  redis(id: number): RedisProcess {
    return found(this.#processes.redises.get(id), `Redis ${id}`)
  }

  zookeeper(id: number): LosingMember {
    return found(this.#processes.zookeepers.get(id), `ZooKeeper ${id}`)
  }

  nodesOf(shardId: string): readonly number[] {
    return found(this.#shards.get(shardId), `shard ${shardId}`)
  }

  /** Uploads through a coordinator (default: the first). Rejects with its response unless that is 200. */
  async put(
    name: string,
    body: Buffer | string,
    { through = 1, headers = {} }: { through?: number; headers?: Readonly<Record<string, string>> } = {},
  ): Promise<Uploaded> {
    const httpRequest = { method: 'PUT', path: pathOf(name), body, headers } as const
    const response = await this.request(this.coordinator(through), httpRequest)
    if (response.status !== 200)
      throw new Error(`PUT ${name}: ${response.status} ${response.body.toString()}`)
    const { shard_id: shardId } = JSON.parse(response.body.toString()) as { shard_id: string }
    const { 'x-backpack-version': version = '', etag = '', 'x-backpack-copies': copies } = response.headers
    return { shardId, version: String(version), etag: String(etag), copies: Number(copies) }
  }

  /** A store's response for this name. */
  getFrom(storeId: number, name: string): Promise<HttpResponse> {
    return this.request(this.store(storeId), { path: pathOf(name) })
  }

  /** The response of a coordinator (default: the first) to `/<shard>:<name>`. */
  read(shardId: string, name: string, { through = 1 }: { through?: number } = {}): Promise<HttpResponse> {
    return this.request(this.coordinator(through), { path: `/${shardId}:${pathOf(name).slice(1)}` })
  }

  /** Sends any request, with its path exactly as given. Rejects when there is no response. */
  request({ url }: { readonly url: string }, httpRequest: HttpRequest): Promise<HttpResponse> {
    return this.#client.request(url, httpRequest)
  }

  /** Resolves when every store of the shard has the blob with the same ETag. Rejects after `limitMs`. */
  async untilCopied(shardId: string, name: string, limitMs = copiedMs): Promise<void> {
    const copied = async () => {
      const httpRequest = { method: 'HEAD', path: pathOf(name) } as const
      const responses = await Promise.all(
        this.nodesOf(shardId).map((id) => this.request(this.store(id), httpRequest)),
      )
      const etags = new Set(responses.map(({ headers }) => headers['etag']))
      return etags.size === 1 && responses.every(({ status }) => status === 200)
    }
    await pollUntil(copied, `${name} is on each node of shard ${shardId}`, limitMs)
  }

  /** The `/stats` of a coordinator. */
  async statsOf(coordinatorId: number): Promise<CoordinatorStats> {
    const { status, body } = await this.request(this.coordinator(coordinatorId), { path: '/stats' })
    if (status !== 200) throw new Error(`GET /stats: ${status} ${body.toString()}`)
    return JSON.parse(body.toString()) as CoordinatorStats
  }

  /** How many tasks are left, according to the first coordinator that runs. */
  async queueLength(): Promise<number> {
    const [id] = [...this.coordinators].find(([, { running }]) => running) ?? []
    return (await this.statsOf(found(id, 'running coordinator'))).queue_length
  }

  /**
   * Runs a command of 2013, such as ('backpack-coordinator-add-shard', '1', '1,4', '100gb'). ZooKeeper and root are added in
   * front. Returns its output, or rejects with it when the command fails.
   */
  command(name: string, ...args: readonly string[]): Promise<string> {
    return this.#commands.of2013(name, ...args)
  }

  /** As command(), for `backpack-cluster`, such as ('status', '--json'). */
  admin(...args: readonly string[]): Promise<string> {
    return this.#commands.admin(...args)
  }

  /** Starts another store on a server and returns its id. The cluster does not know it yet. */
  async addStore(serverId: number): Promise<number> {
    const id = this.#processes.stores.size + 1
    await this.#processes.startStore(id, serverId)
    return id
  }

  /** Starts another coordinator on a server and returns its id. */
  async addCoordinator(serverId: number): Promise<number> {
    const id = this.#processes.coordinators.size + 1
    await this.#processes.startCoordinator(id, serverId, this.root)
    return id
  }

  addImageServer(): Promise<Daemon> {
    return this.#processes.startImageServer(this.root)
  }

  /** Starts another replicator on a server and returns its id. */
  async addReplicator(serverId: number): Promise<number> {
    const id = this.#processes.replicators.size + 1
    await this.#processes.startReplicator(id, serverId, this.root)
    return id
  }

  /** Adds a store on each server, and a writable shard of them. Resolves when every running coordinator knows it. */
  async addServerAndShard(): Promise<{ readonly shardId: string; readonly stores: readonly number[] }> {
    const stores: number[] = []
    for (const { id } of this.servers) stores.push(await this.addStore(id))
    for (const id of stores) await this.#commands.addServer(id, this.store(id).url)
    const shardId = String(this.#shards.size + 1)
    await this.#commands.addShard(shardId, stores)
    this.#shards.set(shardId, stores)
    await this.#commands.enableShard(shardId)
    await this.#untilShardsKnown()
    return { shardId, stores }
  }

  /** Leaves no process and no file. Idempotent. */
  async close(): Promise<void> {
    await this.#stop()
    await this.#client.close()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }

  async #stop(): Promise<void> {
    await allSettled([this.#commands.close(), this.#processes.close()])
  }

  async #startAll(): Promise<void> {
    const { servers, shards, coordinators, onStep } = this.#options
    const layout = layOut(this.#options)
    onStep('ZooKeeper, Redis and stores')
    await this.#processes.startBase(layout.storesOfServers)
    for (const [id, nodes] of Object.entries(layout.shards)) this.#shards.set(id, nodes)
    if (shards === 'none') return
    onStep('backpack-coordinator-init')
    await this.#commands.init(this.queueKey, this.redisServers)
    onStep('coordinators')
    const starts = range(coordinators).map((id) =>
      this.#processes.startCoordinator(id, serverOf(id, servers), this.root),
    )
    // Coordinators follow the model at once. Replicators would notice a new shard only after some seconds.
    const described = this.#commands.describe(this.stores, this.#shards)
    await allSettled([...starts, described.then(() => this.#startReplicators())])
    await this.#untilShardsKnown()
  }

  async #startReplicators(): Promise<void> {
    const { servers, replicators, onStep } = this.#options
    onStep('replicators')
    await allSettled(
      range(replicators).map((id) => this.#processes.startReplicator(id, serverOf(id, servers), this.root)),
    )
  }

  async #untilShardsKnown(): Promise<void> {
    const writable = this.#options.shards === 'enabled' ? this.#shards.size : 0
    for (const [id, { running, name }] of this.coordinators) {
      if (!running) continue
      const known = async () => {
        const stats = await this.statsOf(id)
        return stats.total_shards === this.#shards.size && stats.writable_shards >= writable
      }
      await pollUntil(known, `${name} knows every shard`, noticedMs)
    }
  }
}

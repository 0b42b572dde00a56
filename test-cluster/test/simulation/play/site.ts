// The processes of a simulated site. Coordinators and replicators are the real ones, and the others are models.
import * as model from '../../../../packages/cluster-model/src/index.js'
import { Coordinator } from '../../../../packages/coordinator/src/coordinator.js'
import { codeOf, formatVersion, leaseTarget } from '../../../../packages/protocol/src/index.js'
import { Replicator } from '../../../../packages/replicator/src/replicator.js'
import { type DaemonLog, sleep } from '../../../../packages/system/src/index.js'
import { randomUUID } from 'node:crypto'
import type { Replica } from '../../consistency/checker/history.js'
import { connectToQueue, serveQueue } from '../models/queue-model.js'
import type { StoreRequest } from '../models/store-messages.js'
import { StoreFiles, StoreModel } from '../models/store-model.js'
import { respond } from '../models/store-routes.js'
import { ZooKeeperModel } from '../models/zookeeper-model.js'
import { network } from '../runtime/network.js'
import { scheduler, SimulatedProcess } from '../runtime/scheduler.js'
import { type Plan, type SiteEvent, storeName, type Timing } from './plan.js'

export interface SentReplica extends Replica {
  /** The name of the process that has sent it to the store. */
  readonly sender: string
}

/** A time in which a node was recorded as current. */
export interface CurrentPeriod {
  readonly node: number
  readonly fromMs: number
  toMs: number
}

export const bucketName = 'photos'
const cluster = { zookeeper: '127.0.0.1:2181', root: '/backpack' }
/** A daemon that cannot start is started again after this time, as by systemd. */
const restartMs = 1_000
const eventMsMax = { arrival: 1_000, write: 1_000, comparison: 2_000, listing: 1_000 }

export class Site {
  readonly plan: Plan
  readonly zooKeeper = new ZooKeeperModel()
  /** By the name of the process. */
  readonly files = new Map<string, StoreFiles>()
  /** Those that are open, by name. */
  readonly coordinators = new Map<string, Coordinator>()
  readonly replicas: SentReplica[] = []
  /** Each time that a node was recorded as outdated, and by whom. */
  readonly outdated: { readonly node: string; readonly by: string; readonly atMs: number }[] = []
  readonly currentPeriods: CurrentPeriod[] = []
  /** Each is called once. */
  readonly #onNext: Record<SiteEvent, (() => void)[]> = {
    arrival: [],
    write: [],
    comparison: [],
    listing: [],
  }
  readonly #processes = new Map<string, SimulatedProcess>()
  #copies = model.emptyCopyRecord

  private constructor(plan: Plan) {
    this.plan = plan
    for (const node of plan.shards.flat()) this.files.set(storeName(node), new StoreFiles())
  }

  static async start(plan: Plan): Promise<Site> {
    const site = new Site(plan)
    for (const name of ['zookeeper', 'queue', ...site.files.keys()]) site.startProcess(name)
    await site.#configure()
    for (const name of [...plan.coordinators, ...plan.replicators]) site.startProcess(name)
    return site
  }

  get copies(): model.CopyRecord {
    return this.#copies
  }

  /** Stops the coordinators and replicators for this time. An upgrade from a version without the record of current copies does so too. */
  async rest(forMs: number, { isUpgrade }: { readonly isUpgrade: boolean }): Promise<void> {
    const daemons = [...this.plan.coordinators, ...this.plan.replicators]
    for (const name of daemons) this.kill(name)
    await sleep(forMs)
    if (isUpgrade) {
      await using tree = await model.openTree(cluster)
      await tree.remove(model.treePaths.currentCopies)
    }
    for (const name of daemons) this.startProcess(name)
  }

  /** Resolves when a fault or a request is due. It does not wait long for an event. */
  async until({ atMs, after }: Timing): Promise<void> {
    await sleep(atMs)
    if (after === undefined) return
    const { promise, resolve } = Promise.withResolvers<void>()
    const begin = () => scheduler.outside.run(resolve, after.ms)
    this.#onNext[after.event].push(begin)
    setTimeout(begin, eventMsMax[after.event])
    await promise
  }

  /** The last one of this name, which may be dead. */
  process(name: string): SimulatedProcess {
    return this.#processes.get(name) as SimulatedProcess
  }

  startProcess(name: string): void {
    const process = new SimulatedProcess(name)
    this.#processes.set(name, process)
    process.run(() => {
      scheduler.note('starts')
      void this.#main(process).catch((error: unknown) => {
        if (codeOf(error) !== 'TREE_AWAY') throw error
        process.kill()
        scheduler.outside.run(() => this.process(name) === process && this.startProcess(name), restartMs)
      })
    })
  }

  /** It stays down until startProcess(). */
  kill(name: string): void {
    this.process(name).kill()
    // A restart that is due finds another process, and does nothing.
    const dead = new SimulatedProcess(name)
    dead.kill()
    this.#processes.set(name, dead)
  }

  async #main(process: SimulatedProcess): Promise<void> {
    const { name } = process
    if (name === 'zookeeper') return this.#serveZooKeeper()
    if (name === 'queue') return serveQueue()
    if (name.startsWith('store')) return this.#serveStore(process)
    const options = { cluster, queue: connectToQueue(), log }
    if (name.startsWith('replicator')) return void (await Replicator.open(options))
    process.onKill.add(() => this.coordinators.delete(name))
    const coordinator = await Coordinator.open({ ...options, limits: this.plan.limits, spoolDirectory: '/' })
    // A listener does this. The replicators repair a shard when a coordinator has exited.
    await model.registerDaemon(coordinator.tree, { kind: 'coordinator', packageVersion: 'unknown' })
    this.coordinators.set(name, coordinator)
  }

  #serveZooKeeper(): void {
    network.listen((end) => {
      const peer = { name: end.peerName, send: (frame: Buffer) => end.send(frame), close: () => end.close() }
      const client = this.zooKeeper.accept(peer)
      end.onMessage = (bytes) => client.receive(bytes as Buffer)
      end.onClose = () => client.closed()
    })
    this.zooKeeper.onChange = ({ peer, path, data }) => {
      if (path !== cluster.root + model.treePaths.currentCopies)
        return scheduler.note(`${peer} ${data === undefined ? 'removes' : 'writes'} ${path}`)
      const record =
        data === undefined ? model.emptyCopyRecord : (JSON.parse(data.toString()) as model.CopyRecord)
      const states = Object.entries(record.stores).map(([node, { state, joining }]) => {
        if (state === 'outdated' && this.#copies.stores[node]?.state === 'current')
          this.outdated.push({ node, by: peer, atMs: scheduler.nowMs })
        return `${node} ${state}${joining === undefined ? '' : ' and joining'}`
      })
      scheduler.note(`${peer} records ${states.join(', ')}`)
      this.#copies = record
      this.#notePeriods()
    }
  }

  #announce(event: SiteEvent): void {
    for (const work of this.#onNext[event].splice(0)) work()
  }

  #notePeriods(): void {
    for (const node of this.plan.shards.flat()) {
      const open = this.currentPeriods.find((each) => each.node === node && each.toMs === Infinity)
      const isCurrent = this.#copies.stores[node]?.state === 'current'
      if (isCurrent && open === undefined)
        this.currentPeriods.push({ node, fromMs: scheduler.nowMs, toMs: Infinity })
      if (!isCurrent && open !== undefined) open.toMs = scheduler.nowMs
    }
  }

  /** Whether the node is not current, although it has the same versions as its siblings. */
  #mayJoin(node: number): boolean {
    if (this.#copies.stores[node]?.state === 'current') return false
    const versionsOn = (each: number) =>
      [...(this.files.get(storeName(each))?.needles.values() ?? [])].reduce(
        (sum, { version }) => sum + version,
        0n,
      )
    return new Set(this.plan.shards.find((nodes) => nodes.includes(node))?.map(versionsOn)).size === 1
  }

  #serveStore(process: SimulatedProcess): void {
    const node = Number(process.name.slice('store'.length))
    const store = new StoreModel(this.files.get(process.name) as StoreFiles, {
      cacheMs: this.plan.cacheMs,
      onStored: (name, { version, data }, sender) => {
        const [key, value] = [name.slice(name.lastIndexOf('/') + 1), data?.toString() ?? null]
        const period = { fromMs: scheduler.nowMs, toMs: Infinity }
        this.replicas.push({ key, node, version: formatVersion(version), value, sender, ...period })
        scheduler.note(`stores ${key} = ${value} as ${formatVersion(version)} from ${sender}`)
        this.#announce('write')
      },
    })
    process.onKill.add(() => store.crash(() => process.random.chance(0.5)))
    network.listen((end) => {
      end.onMessage = (message) => {
        const request = message as StoreRequest
        if (request.method === 'PUT' || request.method === 'DELETE') this.#announce('arrival')
        void respond(store, request, end.peerName).then((response) => {
          scheduler.note(`${response.status} to ${end.peerName} for ${request.method} ${request.path}`)
          end.send(response)
          const isComparison = end.peerName.startsWith('replicator') && request.path.startsWith(leaseTarget)
          if (isComparison && this.#mayJoin(node)) this.#announce('comparison')
          if (request.path.startsWith('/-/digest/')) this.#announce('listing')
        })
      }
    })
  }

  async #configure(): Promise<void> {
    const { shards, setup } = this.plan
    await new Promise((resolve) => setTimeout(resolve, 1))
    await using tree = await model.openTree(cluster)
    await model.initCluster(tree, { queueKey: 'queue', queueServers: [] })
    const [clusterId, ...machineIds] = Array.from({ length: 4 }, () => randomUUID())
    const servers = shards.flat().map((node) => {
      const machine = { cluster: clusterId, id: machineIds[(node % 10) - 1], directory: storeName(node) }
      return [
        node,
        { host: storeName(node), port: 10_001, ...(setup === 'machines' && { machine }) },
      ] as const
    })
    const shardEntries = shards.map((nodes, at) => [at + 1, { nodes: nodes.map(String) }] as const)
    await tree.set(model.treePaths.serversMap, Buffer.from(JSON.stringify(Object.fromEntries(servers))), 0)
    for (const [id, { nodes }] of shardEntries) {
      await model.addShard(tree, { id: String(id), nodes, capacityBytes: 2 ** 30, ifExists: 'refuse' })
      await model.setShardWritable(tree, { id: String(id), writable: true })
    }
    await model.addBucket(tree, { name: bucketName })
  }
}

function noteLog(fields: unknown, message?: string): void {
  const { err } = fields as { err?: unknown }
  scheduler.note(`logs "${message ?? String(fields)}"${err instanceof Error ? `: ${err.message}` : ''}`)
}

const log: DaemonLog = { info: noteLog, warn: noteLog, error: noteLog }

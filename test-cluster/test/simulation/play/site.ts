// The processes of a simulated site. Coordinators and replicators are the real ones, and the others are models.
import * as model from '../../../../packages/cluster-model/src/index.js'
import { Coordinator } from '../../../../packages/coordinator/src/coordinator.js'
import { codeOf, formatVersion } from '../../../../packages/protocol/src/index.js'
import { Replicator } from '../../../../packages/replicator/src/replicator.js'
import type { DaemonLog } from '../../../../packages/system/src/index.js'
import { randomUUID } from 'node:crypto'
import type { Replica } from '../../consistency/checker/history.js'
import { connectToQueue, serveQueue } from '../models/queue-model.js'
import type { StoreRequest } from '../models/store-messages.js'
import { StoreFiles, StoreModel } from '../models/store-model.js'
import { respond } from '../models/store-routes.js'
import { ZooKeeperModel } from '../models/zookeeper-model.js'
import { network } from '../runtime/network.js'
import { scheduler, SimulatedProcess } from '../runtime/scheduler.js'
import { type Plan, storeName } from './plan.js'

export interface SentReplica extends Replica {
  /** The name of the process that has sent it to the store. */
  readonly sender: string
}

export const bucketName = 'photos'
const cluster = { zookeeper: '127.0.0.1:2181', root: '/backpack' }
/** A daemon that cannot start is started again after this time, as by systemd. */
const restartMs = 1_000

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
  /** Each is called once, when the next needle is stored. */
  readonly afterNextWrite: (() => void)[] = []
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
      if (path !== cluster.root + model.treePaths.currentCopies || data === undefined)
        return scheduler.note(`${peer} ${data === undefined ? 'removes' : 'writes'} ${path}`)
      const record = JSON.parse(data.toString()) as model.CopyRecord
      const states = Object.entries(record.stores).map(([node, { state, joining }]) => {
        if (state === 'outdated' && this.#copies.stores[node]?.state === 'current')
          this.outdated.push({ node, by: peer, atMs: scheduler.nowMs })
        return `${node} ${state}${joining === undefined ? '' : ' and joining'}`
      })
      scheduler.note(`${peer} records ${states.join(', ')}`)
      this.#copies = record
    }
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
        for (const work of this.afterNextWrite.splice(0)) work()
      },
    })
    process.onKill.add(() => store.crash(() => process.random.chance(0.5)))
    network.listen((end) => {
      end.onMessage = (message) => {
        const request = message as StoreRequest
        void respond(store, request, end.peerName).then((response) => {
          scheduler.note(`${response.status} to ${end.peerName} for ${request.method} ${request.path}`)
          end.send(response)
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

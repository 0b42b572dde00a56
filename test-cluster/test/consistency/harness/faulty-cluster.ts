// A cluster of three shards and two coordinators whose clocks, links and disks a test controls.
import { mkdirSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { openQueue, openTree, readCluster } from '../../../../packages/cluster-model/src/index.js'
import { range } from '../../../src/cluster/cluster-layout.js'
import { found } from '../../../src/cluster/cluster-processes.js'
import type { Daemon } from '../../../src/cluster/daemon.js'
import { pollUntil } from '../../../src/cluster/poll-until.js'
import { TestCluster } from '../../../src/cluster/test-cluster.js'
import { type Partition, PartitionProxy } from '../../../src/helpers/partition-proxy.js'
import { temporaryDirectory } from '../../../src/helpers/temporary-directory.js'
import { untilSettled } from '../../../src/helpers/until-settled.js'
import { VolumeWatch } from './volume-watch.js'

export const coordinatorIds = [1, 2]
export const sessionTimeoutMs = 1_000

/** Short, so that brief faults outlast them, and the sweep of parts runs during the test. */
export const limits = {
  furtherCopiesMs: 150,
  lateNodeTriedEveryMs: 1_000,
  readRepairAfterMs: 500,
  probeFailedEveryMs: 100,
  givenUpCopyRetryMs: 100,
  knownPlaceMs: 1_500,
  nodeRecoveryMs: 1_500,
  nameLockMs: 500,
  partBytesMin: 8,
  partUploadMs: 4_000,
  partsGraceMs: 4_000,
  partsSweepEveryMs: 500,
}

/** The links of one coordinator. */
export interface Links {
  readonly stores: ReadonlyMap<number, PartitionProxy>
  readonly zookeeper: PartitionProxy
}

export class FaultyCluster implements AsyncDisposable {
  readonly cluster: TestCluster
  readonly volumes: VolumeWatch
  /** Each begins with shard 1. */
  readonly buckets: readonly string[]
  /** For files that outlast a fault. */
  readonly directory: string
  readonly #links = new Map<number, Links>()
  /** By the name of the daemon. */
  readonly #settings = new Map<string, object>()
  readonly #startedAtMs = performance.now()

  private constructor(cluster: TestCluster, directory: string, bucketCount: number) {
    this.cluster = cluster
    this.directory = directory
    this.buckets = range(bucketCount).map((number) => `bucket-${number}`)
    this.volumes = new VolumeWatch(new Map([...cluster.stores].map(([id, store]) => [id, store.directory])))
  }

  /** `workspace` has other builds of the daemons. */
  static async start(bucketCount: number, workspace?: string): Promise<FaultyCluster> {
    const directory = temporaryDirectory()
    const folder = join(directory, 'settings')
    mkdirSync(folder)
    for (const name of [...range(6).map((id) => `store ${id}`), 'replicator 1'])
      writeSettings(directory, name, { clockOffsetMs: 0 })
    const preload = pathToFileURL(join(import.meta.dirname, 'daemon-preload.mjs')).href
    const logDirectory = process.env['BACKPACK_TEST_LOGS']
    const cluster = await TestCluster.start({
      ...{ coordinators: 0, replicators: 0, redises: 1, s3: true },
      storeArguments: ['--reserve-bytes', '0', '--name-index'],
      env: { NODE_OPTIONS: `--import=${preload}`, BACKPACK_TEST_SETTINGS: folder },
      ...(workspace === undefined ? {} : { workspace }),
      ...(logDirectory === undefined ? {} : { logDirectory }),
    })
    const faulty = new FaultyCluster(cluster, directory, bucketCount)
    await faulty.#startDaemons().catch(async (error: unknown) => {
      await faulty[Symbol.asyncDispose]()
      throw error
    })
    return faulty
  }

  /** The configuration before any bucket has grown. */
  get firstModelPath(): string {
    return join(this.directory, 'first-model.json')
  }

  /** The time of the history. Every needle that exists now is recorded with this time at the latest. */
  observe(): number {
    const nowMs = performance.now() - this.#startedAtMs
    this.volumes.scan(nowMs)
    return nowMs
  }

  linksOf(coordinator: number): Links {
    return found(this.#links.get(coordinator), `coordinator ${coordinator}`)
  }

  s3Url(coordinator: number): string {
    return found(this.cluster.s3Urls.get(coordinator), `coordinator ${coordinator}`)
  }

  /** Resolves when the replicator has a session, and has compared the nodes of this shard. */
  async untilCompared(shardId: string): Promise<void> {
    await using tree = await this.#openTree()
    const isRegistered = async () =>
      (await readCluster(tree)).daemons.some(({ kind }) => kind === 'replicator')
    await pollUntil(isRegistered, 'the replicator has a session')
    await untilSettled({ tree }, this.cluster.nodesOf(shardId).map(String))
  }

  /** The tasks that a killed replicator had claimed stay in the queue for 30 s. */
  async untilQueueIsEmpty(): Promise<void> {
    await using tree = await this.#openTree()
    await using queue = openQueue({ snapshot: await readCluster(tree), onChange: () => () => {} })
    await untilSettled({ tree, queue })
  }

  #openTree() {
    const { zookeeperServers: zookeeper, root } = this.cluster
    return openTree({ zookeeper, root }, { sessionTimeoutMs: 10_000 })
  }

  exited(): string[] {
    return this.cluster.members.flatMap(({ name, running }) => (running ? [] : name))
  }

  /** The offset also applies after a restart. */
  setClock({ name }: Daemon, clockOffsetMs: number): void {
    this.#change(name, { clockOffsetMs })
  }

  /** See daemon-preload.mjs. */
  setDisk(node: number, disk: 'uncached' | 'slow' | 'hangs' | undefined): void {
    this.#change(this.cluster.store(node).name, { disk })
  }

  #change(name: string, change: object): void {
    const settings = { clockOffsetMs: 0, ...this.#settings.get(name), ...change }
    this.#settings.set(name, settings)
    writeSettings(this.directory, name, settings)
  }

  /** Moves the directory of a killed store to `to`, and `from` into its place. Without `from`, the store is empty. */
  swapDisk(node: number, { to, from }: { to: string; from?: string }): void {
    const { directory } = this.cluster.store(node)
    this.volumes.forget(node, this.observe())
    renameSync(directory, to)
    if (from === undefined) mkdirSync(directory)
    else renameSync(from, directory)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { stores, zookeeper } of this.#links.values())
      for (const proxy of [...stores.values(), zookeeper]) proxy.close()
    this.volumes.close()
    await this.cluster.close()
  }

  async #startDaemons(): Promise<void> {
    const { cluster } = this
    const replicator = cluster.addReplicator(1)
    for (const id of coordinatorIds) {
      const zookeeper = await PartitionProxy.start(portOf(cluster.zookeeperServers))
      const stores = new Map<number, PartitionProxy>()
      this.#links.set(id, { stores, zookeeper })
      const proxyPorts: Record<string, number> = {}
      for (const [node, { port }] of cluster.stores) {
        const proxy = await PartitionProxy.start(port)
        stores.set(node, proxy)
        proxyPorts[port] = portOf(proxy.address)
      }
      const settings = {
        clockOffsetMs: 0,
        proxyPorts,
        zookeeper: zookeeper.address,
        sessionTimeoutMs,
        limits,
      }
      this.#settings.set(`coordinator ${id}`, settings)
      writeSettings(this.directory, `coordinator ${id}`, settings)
      await cluster.addCoordinator(id)
    }
    await replicator
    for (const bucket of this.buckets) await cluster.admin('bucket', 'add', bucket, '--shards', '1')
    await cluster.admin('model', 'save', this.firstModelPath)
    for (const id of coordinatorIds) {
      const list = () => cluster.request({ url: this.s3Url(id) }, { path: `/${this.buckets.at(-1)}` })
      await pollUntil(async () => (await list()).status === 200, `coordinator ${id} lists the buckets`)
    }
  }
}

export async function cutDuring(
  proxies: readonly PartitionProxy[],
  partition: Partition,
  work: () => Promise<unknown>,
): Promise<void> {
  for (const proxy of proxies) proxy.set(partition)
  await work()
  for (const proxy of proxies) proxy.set('none')
}

/** The file is named after an argument of the daemon. It is replaced in one step, because the daemon watches it. */
function writeSettings(directory: string, daemon: string, settings: object): void {
  const argument = daemon.startsWith('replicator') ? 'backpack-replicator.cjs' : daemon.replace(' ', '-')
  writeFileSync(join(directory, 'new-settings'), JSON.stringify(settings))
  renameSync(join(directory, 'new-settings'), join(directory, 'settings', `${argument}.json`))
}

function portOf(address: string): number {
  return Number(address.split(':').at(-1))
}

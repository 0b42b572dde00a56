// Injects faults and logs them. Each fault claims what it harms, so that faults can overlap without undoing each other.
import { cpSync, mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import type { Daemon } from '../../../src/cluster/daemon.js'
import { pollUntil } from '../../../src/cluster/poll-until.js'
import type { PartitionProxy } from '../../../src/helpers/partition-proxy.js'
import type { SeededRandom } from '../../../src/helpers/seeded-random.js'
import { passed } from '../../helpers/at-once.js'
import type { Fault } from '../checker/history.js'
import { coordinatorIds, type FaultyCluster, limits, sessionTimeoutMs } from './faulty-cluster.js'
import { keysOf, type Workload } from './workload.js'

/** How often each kind is drawn. Those that start a process or wait for a session to end are rare. */
export const faultWeights = {
  'pause a store': 18,
  'cut a link to a store': 22,
  'cut off a shard': 5,
  'pause a coordinator': 8,
  'pause the replicator': 6,
  'pause a machine': 4,
  'cut a link to ZooKeeper': 4,
  'shift a clock': 12,
  'drain a shard': 6,
  'pause a conditional write': 4,
  'add a shard': 1.5,
  'kill a store': 3,
  'kill a coordinator': 1.5,
  'kill the replicator': 1,
  'wipe a store': 0.7,
  'restore a store': 0.5,
  'empty and restore a shard': 0.5,
  'restore an old configuration': 0.5,
}

export type FaultKind = keyof typeof faultWeights

export interface PlannedFault {
  /** The names of what no other fault may touch meanwhile. */
  readonly claims: readonly string[]
  /** Resolves when the fault is healed. */
  readonly run: () => Promise<unknown>
}

const clockOffsetsMs = [300, 3_000, 600_000, 2 * 86_400_000]
/** ZooKeeper ends a session at its next tick. */
const sessionEndMs = sessionTimeoutMs + 600
/** A shard that joins a bucket is written after 3 s. */
const joinedMs = 3_300
/** Long enough for a sweep of parts. */
const sweptMs = 1_500
const patientMs = 10_000

export class Nemesis {
  readonly log: Fault[] = []
  readonly #faulty: FaultyCluster
  readonly #workload: Workload
  readonly #random: SeededRandom
  /** Each bucket gets two shards, and then the clients go on to the next one. */
  #shardsAdded = 0

  constructor(faulty: FaultyCluster, workload: Workload, random: SeededRandom) {
    this.#faulty = faulty
    this.#workload = workload
    this.#random = random
  }

  /** The one that clients use now. */
  get bucket(): string {
    const { buckets } = this.#faulty
    return buckets[Math.floor(Math.max(0, this.#shardsAdded - 1) / 2)] ?? buckets.at(-1) ?? ''
  }

  /** Makes all random choices at once, so that they depend only on the seed. */
  plan(kind: FaultKind): PlannedFault {
    const { cluster } = this.#faulty
    const random = this.#random
    // Shard 1 is in every bucket.
    const shardId = random.pick(['1', '1', '2', '3'])
    const nodes = cluster.nodesOf(shardId)
    const [node, id] = [random.pick(nodes), random.pick(coordinatorIds)]
    const [store, coordinator, replicator] = [
      cluster.store(node),
      cluster.coordinator(id),
      cluster.replicator(1),
    ]
    const links = this.#faulty.linksOf(id)
    const lastsMs = random.chance(0.1) ? sessionEndMs : random.between(30, 400)
    const partition = random.pick(['both ways', 'requests lost', 'answers lost', 'refused'] as const)
    const wait = () => passed(lastsMs)
    const cut = (targets: readonly number[]): PlannedFault => {
      const label = `coordinator ${id} to store ${targets.join(', ')}: ${partition}`
      const proxies = targets.flatMap((each) => links.stores.get(each) ?? [])
      const run = () =>
        this.#logged({ label, nodes: targets, coordinator: id }, () => cutDuring(proxies, partition, wait))
      return { claims: targets.map((each) => `link ${id} ${each}`), run }
    }
    switch (kind) {
      case 'pause a store':
        return { claims: [store.name], run: () => this.#pause(store, wait) }
      case 'pause a coordinator':
        return { claims: [coordinator.name], run: () => this.#pause(coordinator, wait) }
      case 'pause the replicator':
        return { claims: [replicator.name], run: () => this.#pause(replicator, () => passed(3 * lastsMs)) }
      case 'pause a machine': {
        const daemons = [
          coordinator,
          ...[...cluster.stores.values()].filter((each) => cluster.server(id).members.includes(each)),
        ]
        const run = () => Promise.all(daemons.map((daemon) => this.#pause(daemon, wait)))
        return { claims: daemons.map(({ name }) => name), run }
      }
      case 'kill a store':
        return { claims: [store.name], run: () => this.#kill(store) }
      case 'kill a coordinator':
        return { claims: [coordinator.name], run: () => this.#kill(coordinator) }
      case 'kill the replicator':
        return { claims: [replicator.name], run: () => this.#kill(replicator) }
      case 'cut a link to a store':
        return cut([node])
      case 'cut off a shard':
        return cut(nodes)
      case 'cut a link to ZooKeeper': {
        const label = `coordinator ${id} to ZooKeeper: ${partition}`
        const run = () =>
          this.#logged({ label }, () => cutDuring([links.zookeeper], partition, () => passed(2 * lastsMs)))
        return { claims: [`link ${id} ZooKeeper`], run }
      }
      case 'shift a clock': {
        const daemon = random.pick([coordinator, coordinator, store, replicator])
        const offsetMs = random.pick(clockOffsetsMs) * random.pick([1, -1])
        const run = () =>
          this.#logged({ label: `the clock of ${daemon.name} is off by ${offsetMs} ms` }, async () => {
            this.#faulty.setClock(daemon, offsetMs)
            await passed(2 * lastsMs)
            this.#faulty.setClock(daemon, 0)
          })
        return { claims: [`clock of ${daemon.name}`], run }
      }
      case 'drain a shard':
        return { claims: ['model'], run: () => this.#drain(shardId, wait) }
      case 'add a shard': {
        const isPaused = random.chance(0.5)
        return {
          claims: ['model', coordinator.name, `link ${id} ZooKeeper`],
          run: () => this.#addShard(id, isPaused),
        }
      }
      case 'pause a conditional write': {
        const choices = {
          keyAt: random.between(0, 3),
          holdsWrite: random.chance(0.5),
          isLong: random.chance(0.6),
        }
        const claims = [
          'race',
          coordinator.name,
          ...[...links.stores.keys()].map((each) => `link ${id} ${each}`),
        ]
        return { claims, run: () => this.#pauseConditionalWrite(id, choices) }
      }
      case 'wipe a store':
        return { claims: [store.name], run: () => this.#replaceDisk(node, { to: this.#newPath() }) }
      case 'restore a store':
        return { claims: [store.name], run: () => this.#restoreBackup(node, wait) }
      case 'empty and restore a shard':
        return { claims: nodes.map((each) => cluster.store(each).name), run: () => this.#emptyShard(nodes) }
      case 'restore an old configuration': {
        const claims = coordinatorIds.flatMap((each) => [`coordinator ${each}`, `link ${each} ZooKeeper`])
        return { claims: ['model', ...claims], run: () => this.#restoreOldModel() }
      }
    }
  }

  async #logged(fault: Omit<Fault, 'startMs' | 'endMs'>, work: () => Promise<unknown>): Promise<void> {
    const startMs = this.#faulty.observe()
    await work()
    this.log.push({ ...fault, startMs, endMs: this.#faulty.observe() })
  }

  #nodesIn(daemon: Daemon): number[] {
    return [...this.#faulty.cluster.stores].flatMap(([id, store]) => (store === daemon ? id : []))
  }

  #pause(daemon: Daemon, meanwhile: () => Promise<unknown>): Promise<void> {
    return this.#logged({ label: `${daemon.name} is paused`, nodes: this.#nodesIn(daemon) }, async () => {
      daemon.freeze()
      await meanwhile().finally(() => daemon.thaw())
    })
  }

  #kill(daemon: Daemon, meanwhile?: () => void, what = 'is killed'): Promise<void> {
    return this.#logged({ label: `${daemon.name} ${what}`, nodes: this.#nodesIn(daemon) }, async () => {
      await daemon.kill()
      meanwhile?.()
      await daemon.restart()
    })
  }

  /** Objects that are overwritten meanwhile move to other shards. */
  #drain(shardId: string, meanwhile: () => Promise<unknown>): Promise<void> {
    const { cluster } = this.#faulty
    return this.#logged({ label: `shard ${shardId} is disabled` }, async () => {
      await cluster.admin('shard', 'disable', shardId)
      await meanwhile()
      await cluster.admin('shard', 'enable', shardId)
    })
  }

  /** One coordinator misses the change: it is paused or cut off until objects have moved to the new shard. */
  async #addShard(id: number, isPaused: boolean): Promise<void> {
    const { cluster, buckets } = this.#faulty
    if (this.#shardsAdded === 2 * buckets.length) return
    const shardId = String(2 + (this.#shardsAdded++ % 2))
    const label = `${this.bucket} gets shard ${shardId}, and coordinator ${id} cannot hear of it`
    const grow = () =>
      this.#logged({ label }, async () => {
        await cluster.admin('bucket', 'grow', this.bucket, shardId)
        await passed(joinedMs)
        await this.#drain('1', () => passed(300))
      })
    if (isPaused) await this.#pause(cluster.coordinator(id), grow)
    else await cutDuring([this.#faulty.linksOf(id).zookeeper], 'both ways', grow)
  }

  /** Stops a write between its check and its effect, while the other coordinator gets a write with the same condition. */
  async #pauseConditionalWrite(
    id: number,
    { keyAt, holdsWrite, isLong }: { keyAt: number; holdsWrite: boolean; isLong: boolean },
  ): Promise<void> {
    const workload = this.#workload
    const { bucket } = this
    const key = keysOf(bucket, 'race')[keyAt] ?? ''
    const client = { coordinator: id, bucket, timeoutMs: patientMs }
    const rival = { coordinator: 3 - id, bucket, timeoutMs: sessionTimeoutMs }
    if (keyAt % 2 === 0) await workload.delete(rival, key, 'none')
    const condition = typeof (await workload.read(rival, key)) === 'string' ? 'unchanged' : 'absent'
    const { stores } = this.#faulty.linksOf(id)
    const value = workload.nextId()
    const compete = async () => {
      const untilMs = performance.now() + (isLong ? 2 * sessionEndMs : 0)
      while (!(await workload.put(rival, key, condition)) && performance.now() < untilMs);
    }
    const what = holdsWrite ? 'the write' : 'the result of the check'
    let held: Promise<void> | undefined
    const hold = () => {
      const fault = { label: `${what} of ${value} is held`, nodes: [...stores.keys()], coordinator: id }
      const pause = () => this.#pause(this.#faulty.cluster.coordinator(id), compete)
      held ??= this.#logged(fault, () =>
        cutDuring([...stores.values()], holdsWrite ? 'requests lost' : 'answers lost', pause),
      )
    }
    for (const proxy of stores.values()) {
      let lookups = 0
      // The key is looked up once before the lock is taken, and once after.
      proxy.onRequest = (bytes) => {
        if (bytes.includes(value) || (!holdsWrite && bytes.includes(key) && ++lookups === 2)) hold()
      }
    }
    await workload.put(client, key, condition, value)
    for (const proxy of stores.values()) proxy.onRequest = undefined
    await held
    await Promise.all([workload.read(client, key), workload.read(rival, key)])
  }

  #replaceDisk(node: number, paths: { to: string; from?: string }): Promise<void> {
    const what = paths.from === undefined ? 'is wiped' : 'is restored'
    return this.#kill(this.#faulty.cluster.store(node), () => this.#faulty.swapDisk(node, paths), what)
  }

  async #restoreBackup(node: number, meanwhile: () => Promise<unknown>): Promise<void> {
    const [store, backup] = [this.#faulty.cluster.store(node), this.#newPath()]
    const filter = (path: string) => !/\/(?:lock-|names$)/.test(path)
    await this.#kill(
      store,
      () => cpSync(store.directory, backup, { recursive: true, filter }),
      'is backed up',
    )
    await meanwhile()
    await this.#replaceDisk(node, { to: this.#newPath(), from: backup })
  }

  async #emptyShard(nodes: readonly number[]): Promise<void> {
    const disks = nodes.map((node) => ({ node, path: this.#newPath() }))
    await Promise.all(disks.map(({ node, path }) => this.#replaceDisk(node, { to: path })))
    await passed(sweptMs)
    await Promise.all(
      disks.map(({ node, path }) => this.#replaceDisk(node, { to: this.#newPath(), from: path })),
    )
  }

  /** ZooKeeper loses its data, and gets the configuration in which buckets had only shard 1. Later they get their shards again. */
  async #restoreOldModel(): Promise<void> {
    const { cluster, firstModelPath, buckets } = this.#faulty
    const nodes = ['2', '3'].flatMap((shardId) => cluster.nodesOf(shardId))
    await this.#spreadObjects()
    // A sweep looks only at uploads that can no longer be open.
    const swept = passed(limits.partUploadMs + limits.partsGraceMs + sweptMs)
    await this.#logged({ label: 'an old configuration is restored', nodes }, async () => {
      await cluster.zookeeper(1).loseData()
      await cluster.zookeeper(1).restart()
      await cluster.admin('model', 'restore', firstModelPath)
      await Promise.all([passed(sessionEndMs), swept])
      for (let at = 0; at < this.#shardsAdded; at++)
        await cluster.admin('bucket', 'grow', buckets[Math.floor(at / 2)] ?? '', String(2 + (at % 2)))
      // A coordinator that shows a later change has read the restored configuration.
      await this.#drain('3', () => this.#untilDisabledIsKnown())
    })
  }

  /** Completes uploads while shard 1 is disabled, so that some objects have only their parts there. */
  async #spreadObjects(): Promise<void> {
    const client = { coordinator: 1, bucket: this.bucket, timeoutMs: patientMs }
    const keys = keysOf(client.bucket, 'spread')
    const uploads = await Promise.all(keys.map((key) => this.#workload.beginUpload(client, key)))
    await this.#drain('1', async () => {
      await this.#untilDisabledIsKnown()
      await Promise.all(uploads.flatMap((complete) => complete?.('none') ?? []))
    })
  }

  async #untilDisabledIsKnown(): Promise<void> {
    const { cluster } = this.#faulty
    for (const id of coordinatorIds) {
      const isKnown = async () => (await cluster.statsOf(id)).writable_shards < cluster.shards.size
      await pollUntil(isKnown, `coordinator ${id} knows that a shard is disabled`)
    }
  }

  #newPath(): string {
    return join(mkdtempSync(join(this.#faulty.directory, 'saved-')), 'saved')
  }
}

async function cutDuring(
  proxies: readonly PartitionProxy[],
  partition: Parameters<PartitionProxy['set']>[0],
  work: () => Promise<unknown>,
): Promise<void> {
  for (const proxy of proxies) proxy.set(partition)
  await work()
  for (const proxy of proxies) proxy.set('none')
}

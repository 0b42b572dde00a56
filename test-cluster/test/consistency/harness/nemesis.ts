// Injects faults and logs them. Each fault claims what it harms, so that faults can overlap without undoing each other.
import { cpSync, mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import type { Daemon } from '../../../src/cluster/daemon.js'
import { pollUntil } from '../../../src/cluster/poll-until.js'
import type { Partition } from '../../../src/helpers/partition-proxy.js'
import type { SeededRandom } from '../../../src/helpers/seeded-random.js'
import { passed } from '../../helpers/at-once.js'
import type { Fault } from '../checker/history.js'
import { beginUploadsInFirstShard } from './begin-uploads.js'
import { DiskFaults } from './disk-faults.js'
import type { FaultKind } from './fault-kinds.js'
import { coordinatorIds, cutDuring, type FaultyCluster, limits, sessionTimeoutMs } from './faulty-cluster.js'
import { type Client, type Condition, keysOf, type Workload } from './workload.js'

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
/** Long enough for a request to reach the socket of a paused coordinator. */
const sentMs = 5

export class Nemesis {
  readonly log: Fault[] = []
  readonly #faulty: FaultyCluster
  readonly #workload: Workload
  readonly #random: SeededRandom
  readonly #disks: DiskFaults
  /** Each bucket gets two shards, and then the clients go on to the next one. */
  #shardsAdded = 0

  constructor(faulty: FaultyCluster, workload: Workload, random: SeededRandom) {
    this.#faulty = faulty
    this.#workload = workload
    this.#random = random
    this.#disks = new DiskFaults(faulty, (label, work) => this.#logged(label, work))
  }

  /** The one that clients use now. */
  get bucket(): string {
    const { buckets } = this.#faulty
    return buckets[Math.floor(Math.max(0, this.#shardsAdded - 1) / 2)] ?? buckets.at(-1) ?? ''
  }

  /** The nodes of each shard. */
  get shards(): number[][] {
    const { cluster } = this.#faulty
    return [...cluster.shards.keys()].map((shardId) => [...cluster.nodesOf(shardId)])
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
    const cut = (targets: readonly number[]): PlannedFault => ({
      claims: targets.map((each) => `link ${id} ${each}`),
      run: () => this.#cut(id, targets, wait, partition),
    })
    // These faults set up one timeline of docs/design/protocol.md each, which other faults of the coordinators would disturb.
    const timelineClaims = [
      replicator.name,
      ...coordinatorIds.flatMap((each) => [
        `coordinator ${each}`,
        ...[...links.stores.keys(), 'ZooKeeper'].map((target) => `link ${each} ${target}`),
      ]),
    ]
    // No protocol survives the loss of the only copy of a write. So these faults wait for all copies, and have no other fault beside them.
    const lossClaims = [
      'model',
      'race',
      ...timelineClaims,
      ...this.shards.flat().flatMap((each) => [`disk ${each}`, cluster.store(each).name]),
    ]
    const diskClaims = nodes.map((each) => `disk ${each}`)
    switch (kind) {
      case 'pause a store':
        return { claims: [store.name], run: () => this.#pause(store, wait) }
      case 'empty the caches':
        return { claims: diskClaims, run: () => this.#disks.harm(nodes, undefined, wait) }
      case 'slow a disk':
        return { claims: [...diskClaims, store.name], run: this.#disks.planSlow(nodes, node, random) }
      case 'hide a write on a slow disk': {
        const claims = this.shards.flat().flatMap((each) => [`disk ${each}`, cluster.store(each).name])
        return { claims: [...timelineClaims, ...claims], run: () => this.#hideWrite(id, nodes.indexOf(node)) }
      }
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
          this.#logged(label, () => cutDuring([links.zookeeper], partition, () => passed(2 * lastsMs)))
        return { claims: [`link ${id} ZooKeeper`], run }
      }
      case 'shift a clock': {
        const daemon = random.pick([coordinator, coordinator, store, replicator])
        const offsetMs = random.pick(clockOffsetsMs) * random.pick([1, -1])
        const run = () =>
          this.#logged(`the clock of ${daemon.name} is off by ${offsetMs} ms`, async () => {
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
      case 'overwrite under a lease': {
        const nodeAt = nodes.indexOf(node)
        return { claims: timelineClaims, run: () => this.#overwriteUnderLease(id, nodeAt) }
      }
      case 'overtake a conditional write':
        return { claims: timelineClaims, run: () => this.#overtakeConditionalWrite(id) }
      case 'split the shards':
        return { claims: timelineClaims, run: () => this.#splitShards(id) }
      case 'alternate between shards':
        return { claims: ['model', ...timelineClaims], run: () => this.#alternateShards(id) }
      case 'wipe a store':
        return { claims: lossClaims, run: () => this.#loseDisk(node, { to: this.#newPath() }) }
      case 'restore a store':
        return { claims: lossClaims, run: () => this.#restoreBackup(node, wait) }
      case 'empty and restore a shard':
        return { claims: lossClaims, run: () => this.#withoutTasks(() => this.#emptyShard(nodes)) }
      case 'restore an old configuration':
        return { claims: lossClaims, run: () => this.#restoreOldModel() }
    }
  }

  async #logged(label: string, work: () => Promise<unknown>): Promise<void> {
    const startMs = this.#faulty.observe()
    await work()
    this.log.push({ label, startMs, endMs: this.#faulty.observe() })
  }

  #cut(
    coordinator: number,
    nodes: readonly number[],
    meanwhile: () => Promise<unknown>,
    partition: Partition = 'refused',
  ): Promise<void> {
    const label = `coordinator ${coordinator} to store ${nodes.join(', ')}: ${partition}`
    const proxies = nodes.flatMap((node) => this.#faulty.linksOf(coordinator).stores.get(node) ?? [])
    return this.#logged(label, () => cutDuring(proxies, partition, meanwhile))
  }

  #pause(daemon: Daemon, meanwhile: () => Promise<unknown>): Promise<void> {
    return this.#logged(`${daemon.name} is paused`, async () => {
      daemon.freeze()
      await meanwhile().finally(() => daemon.thaw())
    })
  }

  #kill(daemon: Daemon, meanwhile?: () => void, what = 'is killed'): Promise<void> {
    return this.#logged(`${daemon.name} ${what}`, async () => {
      await daemon.kill()
      meanwhile?.()
      await daemon.restart()
    })
  }

  /** Objects that are overwritten meanwhile move to other shards. */
  #drain(shardId: string, meanwhile: () => Promise<unknown>): Promise<void> {
    const { cluster } = this.#faulty
    return this.#logged(`shard ${shardId} is disabled`, async () => {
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
      this.#logged(label, async () => {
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
      const label = `${what} of ${value} is held`
      const pause = () => this.#pause(this.#faulty.cluster.coordinator(id), compete)
      held ??= this.#logged(label, () =>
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

  /** Writes the `missed` keys through this coordinator, and then pauses the replicator, so that later writes stay where they arrive. */
  async #withoutReplication(
    id: number,
    work: (timeline: { keys: string[]; writer: Client; other: Client }) => Promise<unknown>,
  ): Promise<void> {
    const writer = { coordinator: id, bucket: this.bucket, timeoutMs: patientMs }
    const keys = keysOf(writer.bucket, 'missed')
    await Promise.all(keys.map((key) => this.#workload.put(writer, key, 'none')))
    await this.#pause(this.#faulty.cluster.replicator(1), () =>
      work({ keys, writer, other: { ...writer, coordinator: 3 - id } }),
    )
  }

  /**
   * One coordinator reads a key until it holds leases. The other overwrites it, and misses one node. The next read must not rely on that
   * node alone. For every second key the reader is paused during the write, so that it resumes with expired leases.
   */
  #overwriteUnderLease(id: number, nodeAt: number): Promise<void> {
    const workload = this.#workload
    return this.#withoutReplication(id, ({ keys, writer, other }) =>
      this.#cut(id, this.#nodeOfEachShard(nodeAt), async () => {
        for (const [at, key] of keys.entries()) {
          for (let reads = 0; reads < 4; reads++) await workload.read(other, key)
          let read: Promise<unknown> | undefined
          const overwrite = async () => {
            await workload.put(writer, key, 'none')
            read = workload.read(other, key)
            await passed(sentMs)
          }
          await (at % 2 === 0
            ? overwrite()
            : this.#pause(this.#faulty.cluster.coordinator(3 - id), overwrite))
          await read
        }
      }),
    )
  }

  /** Writes reach only one node of each shard, whose disk then hangs. Reads must wait for it, although its sibling responds at once. */
  #hideWrite(id: number, nodeAt: number): Promise<void> {
    const [workload, missed] = [this.#workload, this.#nodeOfEachShard(nodeAt)]
    return this.#withoutReplication(id, async ({ keys, writer, other }) => {
      await this.#cut(id, missed, () => Promise.all(keys.map((key) => workload.put(writer, key, 'none'))))
      const read = () => Promise.all(keys.map((key) => workload.read(other, key)))
      await this.#disks.hangAllBut(this.shards, missed, read)
    })
  }

  /**
   * An unconditional write has the lower version, but arrives between the last check of a conditional write and its effect. Only the
   * fence of the stores can then reject the conditional one.
   */
  #overtakeConditionalWrite(id: number): Promise<void> {
    const workload = this.#workload
    return this.#withoutReplication(id, async ({ keys: [key = ''], writer, other }) => {
      const finishUnconditional = await this.#holdWrite(writer, key, 'none')
      const finishConditional = await this.#holdWrite(other, key, 'unchanged')
      await finishUnconditional()
      await workload.read(writer, key)
      await finishConditional()
      await workload.read(writer, key)
    })
  }

  /** Resolves when the coordinator has sent the write, which the links hold back. Returns a function that lets it finish. */
  async #holdWrite(client: Client, key: string, condition: Condition): Promise<() => Promise<unknown>> {
    const proxies = [...this.#faulty.linksOf(client.coordinator).stores.values()]
    const value = this.#workload.nextId()
    const held = new Promise<void>((resolve) => {
      const holdAll = () => {
        for (const proxy of proxies) proxy.set('requests lost')
        resolve()
      }
      for (const proxy of proxies) proxy.onRequest = (bytes) => void (bytes.includes(value) && holdAll())
    })
    const written = this.#workload.put(client, key, condition, value)
    await Promise.race([held, written])
    for (const proxy of proxies) proxy.onRequest = undefined
    return () => {
      for (const proxy of proxies) proxy.set('none')
      return written
    }
  }

  /** Each coordinator reaches another node of every shard, and both replace the same objects conditionally. Only one may succeed. */
  #splitShards(id: number): Promise<void> {
    const workload = this.#workload
    return this.#withoutReplication(id, ({ keys, writer, other }) => {
      const compete = async (key: string) => {
        await workload.put(writer, key, 'unchanged')
        await workload.read(other, key)
        await workload.put(other, key, 'unchanged')
      }
      return this.#cut(1, this.#nodeOfEachShard(0), () =>
        this.#cut(2, this.#nodeOfEachShard(1), () => Promise.all(keys.map(compete))),
      )
    })
  }

  /** A shard misses overwrites. Before it is repaired, the other coordinator reaches only that shard, and must not return its objects. */
  #alternateShards(id: number): Promise<void> {
    const workload = this.#workload
    return this.#withoutReplication(id, async ({ keys, writer, other }) => {
      const latest = this.#faulty.volumes.replicas.findLast(
        ({ key, value }) => key === keys[0] && value !== null,
      )
      const stale = this.shards.find((nodes) => nodes.some((node) => node === latest?.node)) ?? []
      const rest = this.shards.flat().filter((node) => !stale.includes(node))
      await this.#cut(id, stale, () => Promise.all(keys.map((key) => workload.put(writer, key, 'none'))))
      await this.#cut(3 - id, rest, () => Promise.all(keys.map((key) => workload.read(other, key))))
    })
  }

  #nodeOfEachShard(at: number): number[] {
    return this.shards.flatMap((nodes) => nodes[at] ?? [])
  }

  /** For a fault in which the owner takes objects away. Background work goes on, and must not delete anything for that reason. */
  #withoutClients(work: () => Promise<unknown>): Promise<void> {
    const untilCurrent = async () => {
      for (const shardId of this.#faulty.cluster.shards.keys()) await this.#faulty.untilCompared(shardId)
    }
    return this.#workload.withoutSteps(() => untilCurrent().then(work))
  }

  /**
   * For a fault that ends the record of current copies, while stores have other UUIDs than in the configuration. A queued task then
   * counts as a missed write whose source was wiped, and the shard rightly waits for the owner.
   */
  #withoutTasks(work: () => Promise<unknown>): Promise<void> {
    return this.#withoutClients(() => this.#faulty.untilQueueIsEmpty().then(work))
  }

  /** The clients go on as soon as the store has stopped. */
  async #loseDisk(node: number, paths: { to: string; from?: string }): Promise<void> {
    await this.#withoutClients(() => this.#faulty.cluster.store(node).kill())
    await this.#replaceDisk(node, paths)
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
    await this.#loseDisk(node, { to: this.#newPath(), from: backup })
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
    await this.#spreadObjects()
    // A sweep looks only at uploads that can no longer be open, and only after the replicator has compared the nodes again.
    const uploadsEnded = passed(limits.partUploadMs + limits.partsGraceMs)
    const restore = async () => {
      await cluster.zookeeper(1).loseData()
      await cluster.zookeeper(1).restart()
      await cluster.admin('model', 'restore', firstModelPath, '--yes')
      await Promise.all([passed(sessionEndMs), uploadsEnded, this.#faulty.untilCompared('1')])
      await passed(2 * sweptMs)
      for (let at = 0; at < this.#shardsAdded; at++)
        await cluster.admin('bucket', 'grow', buckets[Math.floor(at / 2)] ?? '', String(2 + (at % 2)))
      // A coordinator that shows a later change has read the restored configuration.
      await this.#drain('3', () => this.#untilDisabledIsKnown())
    }
    await this.#withoutTasks(() => this.#logged('an old configuration is restored', restore))
  }

  /** Completes uploads while shard 1 is disabled, so that some objects have only their parts there. */
  async #spreadObjects(): Promise<void> {
    const client = { coordinator: 1, bucket: this.bucket, timeoutMs: patientMs }
    const uploads = await beginUploadsInFirstShard(this.#faulty, this.#workload, client)
    await this.#drain('1', async () => {
      await this.#untilDisabledIsKnown()
      await Promise.all(uploads.map((upload) => upload.complete('none')))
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

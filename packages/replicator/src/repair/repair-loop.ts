// Repairs the shards that this process leads: each one every few hours, and at once when a node or the shard missed too much. One replicator
// of the cluster leads a shard, until it exits or leads more than its share.
import type { Jobs, PeriodicJob } from '@backpack/system'
import {
  keepNode,
  markIncomplete,
  readIncomplete,
  recordLoss,
  type ReplicationQueue,
  type ServerNode,
  type Shard,
  treePaths,
} from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import { EpochRecords } from '../epochs/epoch-records.js'
import { ShardEpochs } from '../epochs/shard-epochs.js'
import { sharesBuckets } from '../current-model.js'
import { ExitedCoordinators } from './schedule/exited-coordinators.js'
import { AdminRequests, type WaitingRepair } from './schedule/admin-requests.js'
import type { RepairLimits } from './sync-replicas.js'
import { StatePublisher, thisProcess } from './report/state-publisher.js'
import { ShardLeadership } from './schedule/shard-leadership.js'
import { RepairRunner, type RepairRunnerOptions } from './repair-runner.js'
import { ShardBalancer } from './schedule/shard-balancer.js'
import { CopyKeeper } from '../copies/copy-keeper.js'

const secondMs = 1_000

export const repairLoopLimits = {
  /** How often the loop checks for work. */
  lookEveryMs: 10 * secondMs,
  /** The regular round does not compare younger blobs, because the queue is still copying them. */
  settleMs: 5 * 60 * secondMs,
  /** The wait after an incomplete repair. It doubles each time. */
  retryMsMin: 60 * secondMs,
  retryMsMax: 60 * 60 * secondMs,
  /** How many shards are repaired at once. */
  shardsAtOnce: 4,
  /** The minimum interval between writes of progress to the tree. */
  writeStateEveryMs: 5 * secondMs,
  /** How often a replicator that leads more than its share lets another one lead a shard. */
  shareEveryMs: 15 * secondMs,
} as const

export type RepairLoopLimits = { readonly [Limit in keyof typeof repairLoopLimits]: number }

export interface RepairLoopOptions extends Omit<RepairRunnerOptions, 'queue' | 'limits'> {
  readonly jobs: Jobs
  readonly queue: Pick<ReplicationQueue, 'figures' | 'parked' | 'beginRepair' | 'endRepair'>
  /**
   * Must be above 0. Each round comes up to a tenth earlier or later. The first one comes at a random time within this period.
   */
  readonly repairEveryMs: number
  readonly limits?: Partial<RepairLoopLimits & RepairLimits>
}

interface LedShard {
  readonly shard: Shard
  readonly leadership: ShardLeadership
}

export class RepairLoop {
  readonly #options: RepairLoopOptions
  readonly #limits: RepairLoopLimits
  readonly #shards = new Map<string, ShardLeadership>()
  readonly #states: StatePublisher
  readonly #copies: CopyKeeper
  readonly #repairs: RepairRunner
  readonly #requests: AdminRequests
  readonly #balancer: ShardBalancer
  readonly #job: PeriodicJob
  readonly #stopWatching: () => void

  /** Starts at once. No error stops it before close(). */
  constructor(options: RepairLoopOptions) {
    this.#options = options
    this.#limits = { ...repairLoopLimits, ...options.limits }
    const { tree, log, watch, jobs } = options
    const { writeStateEveryMs: writeEveryMs, settleMs, shareEveryMs } = this.#limits
    this.#states = new StatePublisher({ tree, log, jobs, writeEveryMs })
    this.#copies = new CopyKeeper({
      ...options,
      epochsOf: (shardId) => this.#shards.get(shardId)?.epochs,
      onNeed: (shardId) => this.#repairSoon(shardId),
    })
    this.#repairs = new RepairRunner(options, { states: this.#states, copies: this.#copies, settleMs })
    this.#requests = new AdminRequests(tree, log, () => this.#checkSoon())
    this.#balancer = new ShardBalancer(watch, shareEveryMs)
    this.#job = jobs.start({
      name: 'repair-scheduling',
      failure: 'repairs are delayed',
      waitMs: () => this.#limits.lookEveryMs,
      run: () => this.#check(),
    })
    this.#stopWatching = tree.watchChildren(treePaths.incompleteShards, () => this.#checkSoon())
    void this.#job.runNow()
  }

  /** Shards whose nodes are being compared here now. */
  get running(): string[] {
    return [...this.#shards].flatMap(([id, { running }]) => (running === undefined ? [] : [id]))
  }

  /** By shard that this process leads: why its last regular comparison released no further tombstones. */
  get tombstonesStay(): Record<string, string> {
    const reasons: Record<string, string> = {}
    for (const [id, leadership] of this.#shards) {
      const { tombstonesStay } = leadership
      if (tombstonesStay !== undefined && leadership.held()) reasons[id] = tombstonesStay
    }
    return reasons
  }

  /** Aborts the running repairs and lets other replicators lead. Idempotent. */
  async close(): Promise<void> {
    this.#requests.close()
    this.#stopWatching()
    await Promise.all([this.#job.close(), this.#copies.close()])
    const shards = [...this.#shards.values()]
    this.#shards.clear()
    await Promise.all(shards.map((leadership) => leadership.close(() => this.#states.close())))
  }

  async #check(): Promise<void> {
    await this.#followShards()
    const needing = await this.#nodesInNeed()
    const led = await this.#led()
    // A running repair may respond to its request just after that was read. Handling it again would replace the result.
    const idle = led.filter(({ leadership }) => leadership.running === undefined)
    const requested = await this.#requests.read(new Set(idle.map(({ shard }) => shard.id)))
    const incomplete = await readIncomplete(this.#options.tree)
    const hasMissed = ({ shard, leadership }: LedShard) =>
      incomplete.has(shard.id) ||
      (leadership.absence.isUnsettled && sharesBuckets(this.#options.watch.snapshot, shard.id))
    // Requested repairs, and nodes and shards that need repair, go first. Regular rounds get the remaining slots.
    for (const { shard, leadership } of led) {
      const nodes = inNeed(shard, needing)
      const request = requested.get(shard.id)
      const isNeeded =
        nodes.length > 0 || leadership.epochs.inNeed().length > 0 || this.#copies.needsRepair(shard.id)
      if (request !== undefined && (leadership.mayRetry() || !leadership.hasFailed))
        this.#start(leadership, () => this.#handleRequest({ shard, leadership }, request, nodes))
      else if (hasMissed({ shard, leadership }) && this.#mayCatchUp(leadership))
        this.#start(leadership, () => this.#repairs.afterAbsence(shard, leadership, nodes))
      else if (isNeeded && leadership.mayRetry())
        this.#start(leadership, () => this.#repairs.inNeed(shard, leadership, nodes))
    }
    for (const { shard, leadership } of led) {
      if (leadership.isDue()) this.#start(leadership, () => this.#repairs.round(shard, leadership))
      else if (
        leadership.coordinators.isDue() &&
        leadership.epochs.canAllBeCompared() &&
        leadership.mayRetry()
      )
        this.#start(leadership, () => this.#repairs.afterCoordinators(shard, leadership))
    }
    await this.#share(led)
    for (const { leadership } of led.filter(hasMissed)) {
      if (leadership.awaited.length > 0) this.#start(leadership, () => this.#repairs.awaitNodes(leadership))
    }
  }

  /** If the shard is resting, it brings the next check forward to the end of the rest. */
  #mayCatchUp(leadership: ShardLeadership): boolean {
    if (!leadership.mayRetry() || !leadership.epochs.isAnyReachable()) return false
    const { pauseMs } = leadership.absence
    if (pauseMs > 0) this.#job.runWithin(pauseMs)
    return pauseMs === 0
  }

  /** The shards that this process leads now. */
  async #led(): Promise<LedShard[]> {
    const { shards } = this.#options.watch.snapshot
    const led: LedShard[] = []
    for (const [id, leadership] of this.#shards) {
      const shard = leadership.held() ? shards.get(id) : undefined
      await leadership.epochs.follow(shard ?? { nodes: [] })
      if (shard === undefined) leadership.isTaken = false
      else led.push({ shard, leadership })
      if (shard === undefined || leadership.isTaken) continue
      await leadership.coordinators.read()
      leadership.take(await this.#states.read(id))
    }
    for (const { leadership } of led) await leadership.coordinators.follow(this.#options.watch.snapshot)
    return led
  }

  async #handleRequest(
    { shard, leadership }: LedShard,
    request: WaitingRepair,
    needing: readonly ServerNode[],
  ): Promise<void> {
    const result = await this.#repairs.requested(shard, leadership, { ...request, needing })
    if (result !== undefined) await this.#requests.respond(request, result)
  }

  /** Lets another replicator lead a shard if this one leads more than its share. */
  async #share(led: readonly LedShard[]): Promise<void> {
    const idle = led.filter(({ leadership }) => leadership.running === undefined)
    const given = this.#balancer.toGive(
      led.map(({ shard }) => shard.id),
      idle.map(({ shard }) => shard.id),
    )
    const leadership = given === undefined ? undefined : this.#shards.get(given)
    if (given === undefined || leadership === undefined) return
    this.#shards.delete(given)
    await leadership.close(() => this.#states.leave(given))
  }

  #repairSoon(shardId: string): void {
    this.#shards.get(shardId)?.retryNow()
    this.#checkSoon()
  }

  /** After the current check, if one is running. */
  #checkSoon(): void {
    this.#job.runWithin(0)
  }

  async #followShards(): Promise<void> {
    const { tree, watch, repairEveryMs } = this.#options
    const { shards } = watch.snapshot
    const gone = [...this.#shards].filter(([id]) => !shards.has(id))
    for (const [id] of gone) this.#shards.delete(id)
    for (const id of shards.keys()) {
      if (this.#shards.has(id)) continue
      const who = Buffer.from(JSON.stringify(thisProcess))
      const leaveToOthersMs = () =>
        this.#balancer.leaveToOthersMs([...this.#shards.values()].filter((each) => each.held()).length)
      const onTakenOver = () => this.#checkSoon()
      const node = keepNode(tree, `${treePaths.repairs}/${id}`, who, { leaveToOthersMs, onTakenOver })
      // Stores that have just started delay reads until the leader's verdict.
      void node.tried().then(() => node.held() && this.#checkSoon())
      const epochs = this.#watchEpochs(id)
      const coordinators = new ExitedCoordinators(tree, id)
      this.#shards.set(
        id,
        new ShardLeadership(node, epochs, coordinators, { repairEveryMs, ...this.#limits }),
      )
    }
    for (const [id, { nodes }] of shards) this.#shards.get(id)?.follow(nodes.map((node) => node.id))
    await Promise.all(gone.map(([, leadership]) => leadership.close()))
  }

  #watchEpochs(shardId: string): ShardEpochs {
    const { tree, watch, nodes, queue, copyTask, log, jobs } = this.#options
    return new ShardEpochs(shardId, {
      nodes,
      copyTask,
      log,
      jobs,
      records: new EpochRecords(tree),
      noteLost: (nodeId, isEmptied) => {
        const { shards, setup } = watch.snapshot
        return recordLoss({ tree, queue }, { shard: shards.get(shardId), nodeId, isEmptied, setup })
      },
      shardOf: (nodeId) =>
        [...watch.snapshot.shards.values()].find((shard) => shard.nodes.some(({ id }) => id === nodeId))?.id,
      onBack: () => {
        const leadership = this.#shards.get(shardId)
        leadership?.noteNodeBack()
        if (leadership?.absence.isUnsettled && sharesBuckets(watch.snapshot, shardId)) this.#checkSoon()
      },
      onAllUnreachable: () => this.#shards.get(shardId)?.absence.note(),
      onAllUnverified: async () => {
        if (!sharesBuckets(watch.snapshot, shardId)) return
        await markIncomplete(tree, shardId, 0).catch((err: unknown) =>
          log.warn({ err, shard: shardId }, 'a restored shard was not recorded as incomplete'),
        )
      },
      onIntact: () => this.#copies.checkSoon(),
      onNeed: () => this.#repairSoon(shardId),
    })
  }

  async #nodesInNeed(): Promise<ReadonlySet<string>> {
    try {
      return new Set(Object.keys((await this.#options.queue.figures()).needsRepair))
    } catch (error) {
      if (codeOf(error) === undefined) throw error
      return new Set()
    }
  }

  /** `repair` returns false if there was nothing to do. Then the next check is not brought forward, as it would find the same. */
  #start(leadership: ShardLeadership, repair: () => Promise<boolean | void>): void {
    if (leadership.running !== undefined || this.running.length >= this.#limits.shardsAtOnce) return
    leadership.begin()
    leadership.running = repair()
      .catch((error: unknown) => {
        leadership.hasFailed = true
        leadership.retryLater()
        this.#options.log.warn({ err: error }, 'a repair ended early')
      })
      .then((isDone) => {
        leadership.running = undefined
        if (isDone !== false) this.#checkSoon()
      })
  }
}

function inNeed({ nodes }: Shard, needing: ReadonlySet<string>): ServerNode[] {
  return nodes.filter(({ id }) => needing.has(id))
}

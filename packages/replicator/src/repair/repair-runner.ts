// Compares and repairs one shard: in the regular round, when a node missed too much, or on request.
import type {
  ClusterWatch,
  RepairResult,
  ReplicationQueue,
  ServerNode,
  Shard,
  Task,
} from '@backpack/cluster-model'
import { messageOf } from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'
import type { NodeClient } from '@backpack/store-client'
import { versionMsEnd } from './compare/digest-lines.js'
import { type Compared, releaseTombstones } from './release-tombstones.js'
import { RepairProgress } from './report/progress.js'
import type { WaitingRepair } from './schedule/admin-requests.js'
import { resultOf, differenceIn, isWhole, type RepairReport } from './report/outcome.js'
import { type RepairLimits, syncReplicas } from './sync-replicas.js'
import { type StatePublisher, thisProcess } from './report/state-publisher.js'
import type { CopyTask, CopyBatch } from './apply-tasks.js'
import type { ShardLeadership } from './schedule/shard-leadership.js'
import { queryTombstones } from './shard-tombstones.js'

/** A dry run omits younger photos, because they may still be in flight. */
const inFlightMs = 10_000

export interface RepairRunnerOptions {
  readonly watch: Pick<ClusterWatch, 'snapshot'>
  readonly queue: Pick<ReplicationQueue, 'beginRepair' | 'endRepair'>
  readonly nodes: Pick<NodeClient, 'getStream' | 'getJson' | 'post' | 'delete' | 'lookUp'>
  readonly copyTask: CopyTask
  /** Default: everything is copied one by one. */
  readonly copyBatch?: CopyBatch
  readonly supportsMetadata?: (node: ServerNode) => Promise<boolean>
  /** Called before each repair. Returns the shard as it is now. Default: nothing has to be prepared. */
  readonly prepare?: (shard: Shard, signal: AbortSignal) => Promise<Shard>
  /** Nodes may drop a tombstone when they all have known it for this long. */
  readonly keepTombstonesMs: number
  readonly log: Pick<DaemonLog, 'info' | 'warn'>
  /** Called after every repair, for metrics. */
  readonly onReport?: (report: RepairReport) => void
  readonly limits?: Partial<RepairLimits>
}

interface RepairKind {
  readonly beforeMs: number
  /** Whether somebody waits for the result. */
  readonly isRequested?: boolean
  readonly onlyTo?: string | undefined
  readonly dryRun?: boolean
}

export class RepairRunner {
  readonly #options: RepairRunnerOptions
  readonly #states: StatePublisher
  readonly #settleMs: number

  constructor(
    options: RepairRunnerOptions,
    { states, settleMs }: { states: StatePublisher; settleMs: number },
  ) {
    this.#options = options
    this.#states = states
    this.#settleMs = settleMs
  }

  async round(shard: Shard, leadership: ShardLeadership): Promise<void> {
    const beforeMs = Date.now() - this.#settleMs
    let compared = await this.#repair(shard, leadership, { beforeMs })
    // Tombstones may be dropped only if a comparison finds the nodes equal. Copies alone do not prove that.
    const isRepaired = isWhole(compared.report) && compared.report.differing > 0
    if (isRepaired && compared.tombstones.obstacle === undefined)
      compared = await this.#repair(shard, leadership, { beforeMs })
    if (isWhole(compared.report)) leadership.done()
    else leadership.retryLater()
    leadership.tombstonesStay = await releaseTombstones(
      shard,
      { ...compared, beforeMs },
      { ...this.#options, leadership },
    )
  }

  /** For nodes that missed too much for the queue, and wiped, restored or replaced ones. Returns false if all are unreachable. */
  async inNeed(shard: Shard, leadership: ShardLeadership, nodes: readonly ServerNode[]): Promise<boolean> {
    const reachable = await this.#reachable(nodes, leadership.signal)
    if (reachable.length === 0 && leadership.epochs.inNeed().length === 0) return false
    await this.#complete(shard, leadership, { reachable })
    return true
  }

  /** For writes that coordinators left incomplete. The regular round stays on schedule, because only it releases tombstones. */
  afterCoordinators(shard: Shard, leadership: ShardLeadership): Promise<void> {
    return leadership.coordinators.settleBy(async () => {
      const { report } = await this.#repair(shard, leadership, { beforeMs: versionMsEnd })
      if (!isWhole(report)) leadership.retryLater()
      return isWhole(report)
    })
  }

  /** Undefined if it ended early, because this process no longer leads the shard. Another replicator must then continue. */
  async requested(
    shard: Shard,
    leadership: ShardLeadership,
    { node, dryRun, needing }: Pick<WaitingRepair, 'node' | 'dryRun'> & { needing: readonly ServerNode[] },
  ): Promise<RepairResult | undefined> {
    if (node === undefined && !dryRun) {
      const reachable = await this.#reachable(needing, leadership.signal)
      return this.#complete(shard, leadership, { reachable, isRequested: true })
    }
    const beforeMs = dryRun ? Date.now() - inFlightMs : versionMsEnd
    return (await this.#repair(shard, leadership, { beforeMs, dryRun, onlyTo: node, isRequested: true }))
      .result
  }

  /** From beginRepair() on, the queue keeps tasks for the node again. The comparison finds what the node missed before. */
  async #complete(
    shard: Shard,
    leadership: ShardLeadership,
    { reachable, isRequested = false }: { reachable: readonly ServerNode[]; isRequested?: boolean },
  ): Promise<RepairResult | undefined> {
    const { queue } = this.#options
    for (const { id } of reachable) await queue.beginRepair(id)
    const begun = leadership.epochs.begin()
    const { report, result } = await this.#repair(shard, leadership, { beforeMs: versionMsEnd, isRequested })
    if (!isWhole(report)) {
      leadership.retryLater()
      // Regular rounds wait until the nodes are complete.
      leadership.tombstonesStay = differenceIn(report)
      return result
    }
    for (const { id } of reachable) await queue.endRepair(id)
    if (await leadership.epochs.settle(begun)) leadership.done()
    else leadership.retryLater()
    return result
  }

  async #repair(
    given: Shard,
    leadership: ShardLeadership,
    { beforeMs, isRequested = false, onlyTo, dryRun = false }: RepairKind,
  ): Promise<Compared & { readonly result: RepairResult | undefined }> {
    const whole = (await this.#options.prepare?.(given, leadership.signal)) ?? given
    const leaving = whole.leaving ?? []
    const all = [...whole.nodes, ...leaving]
    const { misplaced, unreachable } = await leadership.epochs.findMisplaced(all, leadership.signal)
    const shard = { ...whole, nodes: all.filter(({ id }) => !misplaced.has(id)) }
    const targets = new Set(onlyTo === undefined ? whole.nodes.map(({ id }) => id) : [onlyTo])
    const { nodes, copyTask, copyBatch, supportsMetadata, keepTombstonesMs, limits = {} } = this.#options
    const { signal } = leadership
    const queried = await queryTombstones(shard.nodes, { nodes, keepTombstonesMs, signal })
    const obstacle = obstacleOf(leaving, misplaced) ?? queried.obstacle
    const tombstones = { ...queried, obstacle }
    const { damage } = tombstones
    const progress = new RepairProgress(targets, damage)
    const mayGoOn = () => leadership.held()
    this.#states.begin({ shardId: shard.id, progress, dryRun, mayWrite: mayGoOn })
    if (isRequested) await this.#states.writeNow(shard.id)
    const restored = {
      nodeIds: leadership.epochs.restored(),
      forget: (task: Task) => this.#forget(shard, task),
    }
    const report = await syncReplicas({
      ...{ shard, nodes, beforeMs, copyTask, copyBatch, supportsMetadata, tombstones, restored },
      ...{ unreachable, targets, dryRun, progress, signal, mayGoOn, limits },
    }).catch(async (error: unknown) => {
      await this.#states.leave(shard.id)
      throw error
    })
    const isInterrupted = leadership.signal.aborted || !leadership.held()
    const wasDamaged = [...damage.values()].some(({ count }) => count > 0)
    // Damage is also repaired outside the comparison, which then finds nothing there.
    const { damage: damageLeft } = wasDamaged
      ? await queryTombstones(shard.nodes, { nodes, keepTombstonesMs, signal })
      : queried
    const ended = { report, progress, dryRun, onlyTo, damage, damageLeft, misplaced }
    const result = isInterrupted ? undefined : resultOf(ended, thisProcess)
    if (result === undefined) await this.#states.leave(shard.id)
    else {
      this.#states.end(shard.id, result)
      if (isRequested) await this.#states.writeNow(shard.id)
    }
    if (!dryRun) this.#report(report, tombstones.outdated)
    return { report, tombstones, result }
  }

  #report(report: RepairReport, outdated: ReadonlySet<string>): void {
    const { log, onReport } = this.#options
    if (isWhole(report)) log.info({ ...report }, 'shard compared')
    else log.warn({ ...report }, 'shard partly compared')
    if (report.revived > 0) {
      log.warn(
        { shard: report.shard, stores: [...outdated], photos: report.revived },
        'photos that only these stores had were copied to the others. They may have been deleted after the backup from which the stores were restored',
      )
    }
    onReport?.(report)
  }

  /** Deletes without a source node that has the tombstone, because all have dropped it. */
  async #forget(shard: Shard, { to, path, version }: Task): Promise<'done' | 'failed'> {
    const node = shard.nodes.find(({ id }) => id === to)
    if (node === undefined) return 'failed'
    await this.#options.nodes.delete(node, path, version)
    return 'done'
  }

  /** An unreachable node is not repaired: the queue would keep its tasks again, and they would only pile up. */
  async #reachable(nodes: readonly ServerNode[], signal: AbortSignal): Promise<ServerNode[]> {
    const reachable: ServerNode[] = []
    for (const node of nodes) {
      try {
        await this.#options.nodes.getJson(node, '/-/ready', signal)
        reachable.push(node)
      } catch (error) {
        const reason = messageOf(error)
        this.#options.log.info({ nodeId: node.id, reason }, 'a node that needs a repair is unreachable')
      }
    }
    return reachable
  }
}

/** Why the others must keep tombstones: a server that gets no deletes now still has photos of the shard, or its own disk will return. */
function obstacleOf([left]: readonly ServerNode[], misplaced: ReadonlySet<string>): string | undefined {
  if (left !== undefined) return `server ${left.id} leaves the shard`
  const [id] = misplaced
  return id === undefined ? undefined : `server ${id} has the disk of another shard`
}

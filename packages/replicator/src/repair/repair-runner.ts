// Repairs one shard. Whatever its occasion, a repair first makes the nodes equal, and then compares the shard with the other shards of
// its buckets.
import {
  allNodesOf,
  claimIncomplete,
  type ClusterTree,
  type ClusterWatch,
  emptiedStoreOf,
  readLatestCopyRecord,
  type RepairResult,
  type ReplicationQueue,
  type ServerNode,
  type Shard,
  type Task,
} from '@backpack/cluster-model'
import { messageOf } from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'
import { type NodeClient, sendHistoryGap } from '@backpack/store-client'
import { compareShards, type Span } from './compare/compare-shards.js'
import { versionMsEnd } from './compare/digest-lines.js'
import { type Compared, movingBucketOf, releaseTombstones } from './release-tombstones.js'
import { RepairProgress } from './report/progress.js'
import type { WaitingRepair } from './schedule/admin-requests.js'
import { resultOf, differenceIn, isWhole, type RepairReport } from './report/outcome.js'
import { type RepairLimits, syncReplicas } from './sync-replicas.js'
import { type StatePublisher, thisProcess } from './report/state-publisher.js'
import type { CopyTask, CopyBatch } from './apply-tasks.js'
import type { ShardLeadership } from './schedule/shard-leadership.js'
import { queryTombstones } from './shard-tombstones.js'
import type { CopyKeeper } from '../copies/copy-keeper.js'
import { spreadLosses } from '../copy/spread-losses.js'
import type { BegunRepair } from '../epochs/shard-epochs.js'

/** A dry run omits younger photos, because they may still be in flight. */
const inFlightMs = 10_000

export interface RepairRunnerOptions {
  readonly tree: ClusterTree
  readonly watch: Pick<ClusterWatch, 'snapshot' | 'onChange'>
  readonly queue: Pick<ReplicationQueue, 'beginRepair' | 'endRepair'>
  readonly nodes: Pick<NodeClient, 'getStream' | 'getJson' | 'post' | 'delete' | 'lookUp' | 'peek' | 'head'>
  readonly copyTask: CopyTask
  /** Default: everything is copied one by one. */
  readonly copyBatch?: CopyBatch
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
  /** Whether the shard may have missed changes of its buckets at any time, without a record of that. */
  readonly mayHaveMissed?: boolean
  /** Called when the nodes are equal. Their recovery must not depend on other shards. */
  readonly onNodesEqual?: () => Promise<void>
  /** See SyncOptions. */
  readonly listMissed?: (() => Promise<readonly string[]>) | undefined
}

interface Repaired extends Compared {
  /** Whether all nodes and all shards of its buckets were compared, and nothing is missing. */
  readonly isComplete: boolean
  /** Undefined if it was interrupted. */
  readonly result: RepairResult | undefined
}

export class RepairRunner {
  readonly #options: RepairRunnerOptions
  readonly #states: StatePublisher
  readonly #copies: CopyKeeper
  readonly #settleMs: number

  constructor(
    options: RepairRunnerOptions,
    { states, copies, settleMs }: { states: StatePublisher; copies: CopyKeeper; settleMs: number },
  ) {
    this.#options = options
    this.#states = states
    this.#copies = copies
    this.#settleMs = settleMs
  }

  async round(shard: Shard, leadership: ShardLeadership): Promise<void> {
    const beforeMs = Date.now() - this.#settleMs
    let compared = await this.#repair(shard, leadership, { beforeMs })
    // Tombstones may be dropped only if a comparison finds the nodes equal. Copies alone do not prove that.
    const isRepaired = compared.isComplete && compared.report.lacking > 0
    if (isRepaired && compared.tombstones.obstacle === undefined)
      compared = await this.#repair(shard, leadership, { beforeMs })
    if (compared.isComplete) leadership.done()
    else leadership.retryLater()
    leadership.tombstonesStay = await releaseTombstones(shard, compared, { ...this.#options, leadership })
  }

  /** For nodes that missed too much for the queue, and wiped, restored or replaced ones. Returns false if all are unreachable. */
  async inNeed(shard: Shard, leadership: ShardLeadership, nodes: readonly ServerNode[]): Promise<boolean> {
    const reachable = await this.#reachable(nodes, leadership.signal)
    if (
      reachable.length === 0 &&
      leadership.epochs.inNeed().length === 0 &&
      !this.#copies.needsRepair(shard.id)
    )
      return false
    await this.#complete(shard, leadership, { reachable })
    return true
  }

  /** For writes that coordinators left incomplete. The regular round stays on schedule, because only it releases tombstones. */
  afterCoordinators(shard: Shard, leadership: ShardLeadership): Promise<void> {
    return leadership.coordinators.settleBy(() => this.#catchUp(shard, leadership))
  }

  /** For a shard that was unreachable, or is recorded as incomplete. */
  async afterAbsence(
    shard: Shard,
    leadership: ShardLeadership,
    needing: readonly ServerNode[],
  ): Promise<void> {
    const startedAtMs = performance.now()
    if (!(await this.inNeed(shard, leadership, needing))) await this.#catchUp(shard, leadership)
    // One that failed has a wait of its own, which ends when a node returns.
    if (leadership.mayRetry()) leadership.absence.restAfter(performance.now() - startedAtMs)
  }

  /** Returns whether a node has returned that the last repair could not reach. */
  async awaitNodes(leadership: ShardLeadership): Promise<boolean> {
    const { awaited, signal } = leadership
    const probes = awaited.map((node) => this.#options.nodes.getJson(node, '/-/ready', signal))
    const results = await Promise.allSettled(probes)
    leadership.awaited = awaited.filter((_, at) => results[at]?.status === 'rejected')
    if (leadership.awaited.length === awaited.length) return false
    leadership.noteNodeBack()
    return true
  }

  async #catchUp(shard: Shard, leadership: ShardLeadership): Promise<boolean> {
    const { isComplete } = await this.#repair(shard, leadership, { beforeMs: versionMsEnd })
    if (!isComplete) leadership.retryLater()
    return isComplete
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
    const kind = { beforeMs, dryRun, onlyTo: node, isRequested: true, mayHaveMissed: true }
    return (await this.#repair(shard, leadership, kind)).result
  }

  /** From beginRepair() on, the queue keeps tasks for the node again. The comparison finds what the node missed before. */
  async #complete(
    shard: Shard,
    leadership: ShardLeadership,
    { reachable, isRequested = false }: { reachable: readonly ServerNode[]; isRequested?: boolean },
  ): Promise<RepairResult | undefined> {
    const { queue, nodes } = this.#options
    for (const { id } of reachable) await queue.beginRepair(id)
    const begun = leadership.epochs.begin()
    const join = await this.#copies.beginRepair(shard, leadership.epochs)
    let isSettled = false
    const onNodesEqual = async () => {
      for (const node of reachable) {
        // The queue has discarded its tasks, so nobody knows which versions it has missed.
        const holders = allNodesOf(shard).flatMap(({ id }) => (id === node.id ? [] : id))
        await sendHistoryGap(nodes, node, { holders }, leadership.signal)
        await queue.endRepair(node.id)
      }
      if (await this.#mayAwaitDisk(shard, leadership, begun)) return
      // If this process died in between, the next leader would find a current node that counts as wiped, and take its entry away.
      const settlesFirst = join?.hasCurrentSource === true && leadership.epochs.hasLostNode()
      if (!settlesFirst) await join?.finish()
      isSettled = await leadership.epochs.settle(begun)
      if (settlesFirst && isSettled) await join.finish()
    }
    const mayHaveMissed = isRequested || leadership.epochs.unverified().size > 0
    const listMissed = join?.listMissed
    const kind = { beforeMs: versionMsEnd, isRequested, mayHaveMissed, onNodesEqual, listMissed }
    const { report, isComplete, result } = await this.#repair(shard, leadership, kind)
    // Regular rounds wait until the nodes are complete.
    if (!isWhole(report)) leadership.tombstonesStay = differenceIn(report)
    if (isComplete && isSettled) leadership.done()
    else leadership.retryLater()
    return result
  }

  /**
   * Whether the nodes must keep their problems although they are equal. The record of an emptied node has the epoch by which its disk is
   * recognised. And a restored node ends the wait for that disk, so it stays unverified while the loss of a sibling may be unnoticed.
   */
  async #mayAwaitDisk(
    shard: Shard,
    { epochs, signal }: ShardLeadership,
    begun: BegunRepair,
  ): Promise<boolean> {
    const { tree, watch } = this.#options
    if (watch.snapshot.setup !== 'daemons') return false
    if (epochs.hasBackup() && !(await epochs.areUnchanged(shard.nodes, begun, signal))) return true
    return emptiedStoreOf(await readLatestCopyRecord(tree), shard) !== undefined
  }

  /** A repair that throws stays unfinished in the tree. */
  async #repair(shard: Shard, leadership: ShardLeadership, kind: RepairKind): Promise<Repaired> {
    try {
      return await this.#runSteps(shard, leadership, kind)
    } catch (error) {
      await this.#states.leave(shard.id)
      throw error
    }
  }

  async #runSteps(given: Shard, leadership: ShardLeadership, kind: RepairKind): Promise<Repaired> {
    const { beforeMs, isRequested = false, onlyTo, dryRun = false } = kind
    const whole = (await this.#options.prepare?.(given, leadership.signal)) ?? given
    const all = allNodesOf(whole)
    const { misplaced, unreachable } = await leadership.epochs.findMisplaced(all, leadership.signal)
    const shard = { ...whole, nodes: all.filter(({ id }) => !misplaced.has(id)) }
    const targets = new Set(onlyTo === undefined ? whole.nodes.map(({ id }) => id) : [onlyTo])
    const { nodes, copyTask, copyBatch, keepTombstonesMs, limits = {} } = this.#options
    const { signal } = leadership
    const queried = await queryTombstones(shard.nodes, { nodes, keepTombstonesMs, signal })
    const obstacle = obstacleOf(whole.leaving ?? [], misplaced) ?? queried.obstacle
    const tombstones = { ...queried, obstacle }
    const { damage } = tombstones
    const progress = new RepairProgress(targets, damage)
    const mayGoOn = () => leadership.held()
    this.#states.begin({ shardId: shard.id, progress, dryRun, mayWrite: mayGoOn })
    if (isRequested) await this.#states.writeNow(shard.id)
    const unverified = {
      nodeIds: leadership.epochs.backups(),
      forget: (task: Task) => this.#forget(shard, task),
    }
    const synced = await syncReplicas({
      shard,
      nodes,
      beforeMs,
      copyTask,
      copyBatch,
      tombstones,
      damage,
      unverified,
      unreachable,
      targets,
      dryRun,
      progress,
      signal,
      mayGoOn,
      limits,
      listMissed: kind.listMissed,
      sendGap: (node, gap) => sendHistoryGap(nodes, node, gap, signal),
    })
    const { report, lossCounts } = dryRun
      ? { report: synced, lossCounts: undefined }
      : await this.#spreadLosses(shard, synced, { targets, signal })
    if (!dryRun) this.#report(report, tombstones.outdated)
    if (isWhole(report)) await kind.onNodesEqual?.()
    const isInterrupted = () => signal.aborted || !leadership.held()
    if (!isInterrupted()) progress.copied()
    // A move releases no tombstones. Otherwise each round would look up all its photos in the other shards again.
    const isMoving = movingBucketOf(this.#options.watch.snapshot, shard) !== undefined
    const safeBeforeMs = isMoving ? 0 : Math.max(0, Math.min(beforeMs, tombstones.clockMs) - keepTombstonesMs)
    const across = isInterrupted()
      ? { superseded: 0, problem: 'the comparison ended early' }
      : await this.#compareAcross(shard, leadership, { ...kind, ...tombstones, safeBeforeMs })
    const wasDamaged = [...damage.values()].some(({ count }) => count > 0)
    // Damage is also repaired outside the comparison, which then finds nothing there.
    const { damage: damageLeft } = wasDamaged
      ? await queryTombstones(shard.nodes, { nodes, keepTombstonesMs, signal })
      : queried
    const model = this.#options.watch.snapshot
    const ended = {
      model,
      report,
      progress,
      dryRun,
      onlyTo,
      damage,
      damageLeft,
      lossCounts,
      misplaced,
      across,
    }
    const result = isInterrupted() ? undefined : resultOf(ended, thisProcess)
    if (result === undefined) await this.#states.leave(shard.id)
    else {
      this.#states.end(shard.id, result)
      if (isRequested) await this.#states.writeNow(shard.id)
    }
    const isComplete = isWhole(report) && across.problem === undefined
    return { report, tombstones, acrossProblem: across.problem, safeBeforeMs, isComplete, result }
  }

  /** It follows the copies, which heal what a sibling has, and can find further damage. A failure makes the report incomplete. */
  async #spreadLosses(
    shard: Shard,
    synced: RepairReport,
    { targets, signal }: { targets: ReadonlySet<string>; signal: AbortSignal },
  ) {
    const sources = shard.nodes.filter(({ id }) => !synced.unreachable.some(({ nodeId }) => nodeId === id))
    const { counts, failures } = await spreadLosses(this.#options.nodes, {
      sources,
      targets: sources.filter(({ id }) => targets.has(id)),
      signal,
    })
    const unreachable = [
      ...synced.unreachable,
      ...[...failures].map(([nodeId, reason]) => ({ nodeId, reason })),
    ]
    const report: RepairReport = { ...synced, unreachable, complete: synced.complete && failures.size === 0 }
    return { report, lossCounts: counts }
  }

  async #compareAcross(
    shard: Shard,
    leadership: ShardLeadership,
    given: RepairKind & { readonly droppedBeforeMs: number; readonly safeBeforeMs: number },
  ): Promise<{ readonly superseded: number; readonly problem: string | undefined }> {
    const { droppedBeforeMs, safeBeforeMs, dryRun = false, mayHaveMissed = false } = given
    const { tree, watch, nodes, log } = this.#options
    const { absence, signal } = leadership
    const settledMs = Math.min(given.beforeMs, Date.now() - this.#settleMs)
    const begun = absence.begin()
    const claim = dryRun ? undefined : await claimIncomplete(tree, shard.id)
    const missedFromMs = Math.min(begun.sinceMs, claim?.fromMs ?? Number.POSITIVE_INFINITY)
    const hasMissed = Number.isFinite(missedFromMs)
    const beforeMs = hasMissed && !dryRun ? versionMsEnd : given.beforeMs
    // What is new since the last time, and again what may be dropped now: a shard may have been restored from a backup since.
    const spans: Span[] = [
      [droppedBeforeMs, safeBeforeMs],
      [Math.max(droppedBeforeMs, mayHaveMissed ? 0 : leadership.comparedAcrossMs), beforeMs],
    ]
    const { superseded, problem, unreachable } = await compareShards(shard, {
      nodes,
      snapshot: watch.snapshot,
      record: await readLatestCopyRecord(tree),
      spans,
      beforeMs,
      dryRun,
      signal,
      missedFromMs,
      withRetained: mayHaveMissed,
    })
    if (!dryRun) leadership.awaited = unreachable
    if (!dryRun && superseded > 0) log.info({ shard: shard.id, superseded }, 'superseded photos were deleted')
    if (problem !== undefined) {
      const reason = `it was not compared with the other shards of its buckets: ${problem}`
      if (!dryRun) log.warn({ shard: shard.id, reason }, 'shard partly compared')
      return { superseded, problem: reason }
    }
    if (!dryRun) {
      leadership.comparedAcrossMs = settledMs
      begun.settle()
      if (await claim?.release()) log.info({ shard: shard.id }, 'a shard is complete again')
    }
    return { superseded, problem }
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
        this.#options.log.info({ nodeId: node.id, reason }, 'a store that needs a repair is unreachable')
      }
    }
    return reachable
  }
}

/** Why the others must keep tombstones: a server that gets no deletes now still has photos of the shard, or its own disk will return. */
function obstacleOf([left]: readonly ServerNode[], misplaced: ReadonlySet<string>): string | undefined {
  if (left !== undefined) return `store ${left.id} leaves the shard`
  const [id] = misplaced
  return id === undefined ? undefined : `store ${id} has the disk of another shard`
}

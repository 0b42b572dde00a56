// Watches the nodes of a shard that this process leads, and notices those that were wiped, restored or replaced. See "Completeness" in
// docs/design/protocol.md. For a store that was restored from a snapshot, the steps are:
//
// 1. The store reports an epoch history that does not continue the recorded one (judge-epochs.ts in cluster-model).
// 2. The problem is recorded in the tree, where coordinators and the next leader find it. The record keeps the last healthy epoch.
// 3. The store is told that it is unverified, and stops serving its old blobs. While no sibling can serve reads, it is told that it is
//    alone instead, and serves them.
// 4. A repair makes the nodes equal. The store is told that it is verified, and only then is its new epoch recorded as healthy.
//    The owner can promote the store instead of waiting for that repair.
import {
  allNodesOf,
  type EpochProblem,
  type EpochRecord,
  hasOtherDisk,
  judgeEpochs,
  type ServerNode,
  type Shard,
  unverifiedProblem,
} from '@backpack/cluster-model'
import {
  type LineageReport,
  lineageTarget,
  type LineageVerdict,
  unverifiedVerdict,
  verifiedVerdict,
} from '@backpack/protocol'
import type { DaemonLog, Jobs, PeriodicJob } from '@backpack/system'
import { sendHistoryGap } from '@backpack/store-client'
import { healDamage, type HealerContext } from './heal-damage.js'
import type { EpochRecords } from './epoch-records.js'
import { queryNodeState, isBack, isReport, type PollResult, watchNode } from './node-watch.js'

/** The last change of a healthy node is recorded only this often, because each write stays in ZooKeeper's log permanently. */
const recordEveryMs = 10 * 60_000
/** After this time an unresponsive node counts as unreachable. An unverified node then serves reads in its place. */
const unreachableMsMax = 10_000

export interface ShardEpochsContext {
  readonly records: Pick<EpochRecords, 'read' | 'write' | 'isPromoted'>
  /** See recordLoss(). */
  readonly noteLost: (nodeId: string, isEmptied: boolean) => Promise<boolean>
  readonly nodes: HealerContext['nodes']
  /** Copies a photo to a node that has a damaged one. */
  readonly copyTask: HealerContext['copyTask']
  /** The shard of a server in the model. */
  readonly shardOf: (nodeId: string) => string | undefined
  /** Called when a node must be compared, and when any node returns before that is done. */
  readonly onNeed: () => void
  /** Called when a node responds that was unreachable or was restarted. */
  readonly onBack?: () => void
  /** Called when isIntact() has become true for a node. */
  readonly onIntact?: () => void
  /** Called repeatedly while no node responds. */
  readonly onAllUnreachable?: () => void
  /** Called when all nodes turn out to be unverified, so that none has what was written since. Must not reject. */
  readonly onAllUnverified?: () => Promise<void>
  readonly jobs: Jobs
  readonly log: Pick<DaemonLog, 'info' | 'warn'>
}

interface KnownNode {
  node: ServerNode
  readonly watch: PeriodicJob
  polled: PollResult | undefined
  respondedAtMs: number
  record: EpochRecord | undefined
  /** The last report that `record` takes into account. Undefined until `record` was read from the tree. */
  judged: LineageReport | undefined
  recordedAtMs: number
  /** False if the record in the tree may still differ. */
  isRecorded: boolean
  /** The last verdict sent to the store, and in which epoch. */
  sentVerdict: string
  /** The store's epoch and count of detected damage when the node was last healed. */
  healed: string
  /** There is more damage than the store lists. */
  hasMoreDamage: boolean
}

/** By node id: its epoch, and the damage that was known, when a repair began. */
export type BegunRepair = ReadonlyMap<string, { readonly run: string; readonly healed: string }>

export class ShardEpochs {
  readonly #shardId: string
  readonly #context: ShardEpochsContext
  readonly #known = new Map<string, KnownNode>()
  /** By node id: the nodes of the shard when that node was last seen empty, before its first comparison. */
  readonly #beganEmptyAmong = new Map<string, readonly string[]>()
  /** Node ids. A node that leaves gets no copies and serves no reads. But a join may rely on it, so its loss must be noticed. */
  #leaving: ReadonlySet<string> = new Set()

  constructor(shardId: string, context: ShardEpochsContext) {
    this.#shardId = shardId
    this.#context = context
  }

  /** Watches these nodes from now on, and no others. */
  async follow(shard: Pick<Shard, 'nodes' | 'leaving'>): Promise<void> {
    const nodes = allNodesOf(shard)
    this.#leaving = new Set(shard.leaving?.map(({ id }) => id))
    // A store with a new disk has another UUID, and accepts only requests signed for that one.
    const placeOf = ({ url, storeUuid }: ServerNode) => `${url} ${storeUuid}`
    const places = new Map(nodes.map((node) => [node.id, placeOf(node)]))
    const gone = [...this.#known].filter(([id, { node }]) => places.get(id) !== placeOf(node))
    for (const [id] of gone) this.#known.delete(id)
    for (const id of this.#beganEmptyAmong.keys()) if (!places.has(id)) this.#beganEmptyAmong.delete(id)
    for (const node of nodes) if (!this.#known.has(node.id)) this.#watch(node)
    await Promise.all(gone.map(([, { watch }]) => watch.close()))
  }

  async close(): Promise<void> {
    await this.follow({ nodes: [] })
  }

  /** The nodes that are reachable and must be compared. None if there is no other node to compare them with. */
  inNeed(): ServerNode[] {
    const all = [...this.#known.values()]
    if (all.filter(({ polled }) => isReport(polled)).length < 2) return []
    return this.#staying().flatMap(({ node, polled, record, hasMoreDamage }) => {
      const isMisplaced = record?.problem === 'misplaced'
      const isInNeed = hasMoreDamage || record?.problem !== undefined
      return isInNeed && !isMisplaced && isReport(polled) ? [node] : []
    })
  }

  /** Whether the node is reachable, and has lost nothing. A shard's only node has all that there is. */
  isIntact(nodeId: string): boolean {
    const { polled, judged, record } = this.#known.get(nodeId) ?? {}
    if (!isReport(polled) || judged?.run !== polled.run) return false
    return this.#known.size === 1 || (record?.run === polled.run && record.problem === undefined)
  }

  hasProblem(nodeId: string): boolean {
    return this.#known.get(nodeId)?.record?.problem !== undefined
  }

  /** Whether the nodes are still in the epochs of begin(), and those were judged. It queries them now. */
  async areUnchanged(
    nodes: readonly ServerNode[],
    begun: BegunRepair,
    signal: AbortSignal,
  ): Promise<boolean> {
    const isUnchanged = async (node: ServerNode) => {
      const polled = await queryNodeState({ nodes: this.#context.nodes, node }, { waitMs: 0, signal })
      const { judged, record } = this.#known.get(node.id) ?? {}
      if (!isReport(polled) || record?.problem === 'misplaced') return false
      return begun.get(node.id)?.run === polled.run && judged?.run === polled.run
    }
    return (await Promise.all(nodes.map(isUnchanged))).every(Boolean)
  }

  isAnyReachable(): boolean {
    return this.#staying().some(({ polled }) => isReport(polled))
  }

  /** Whether there are several nodes, and all of them are reachable. */
  canAllBeCompared(): boolean {
    const all = [...this.#known.values()]
    return all.length > 1 && all.every(({ polled }) => isReport(polled))
  }

  /**
   * Nodes with the disk of another shard. They must not be compared: their photos would go to the wrong shard. All are queried now,
   * because a disk may have been swapped since their last report. For the same reason those that are `unreachable` now must be excluded.
   */
  async findMisplaced(nodes: readonly ServerNode[], signal: AbortSignal) {
    const misplaced = new Set(this.#having('misplaced'))
    const unreachable = new Map<string, unknown>()
    const query = async (node: ServerNode) => {
      const onUnreachable = (error: unknown) => unreachable.set(node.id, error)
      const polled = await queryNodeState(
        { nodes: this.#context.nodes, node },
        { waitMs: 0, signal, onUnreachable },
      )
      if (isReport(polled) && polled.node !== undefined && this.#isForeign(polled.node))
        misplaced.add(node.id)
    }
    await Promise.all(nodes.filter(({ id }) => !misplaced.has(id)).map(query))
    return { misplaced, unreachable }
  }

  /** Nodes that may have photos that were deleted since their backup. */
  unverified(): ReadonlySet<string> {
    return this.#having(unverifiedProblem)
  }

  /** Those of them that run from a copy of their last healthy disk. Another disk may have photos that its siblings never had. */
  backups(): ReadonlySet<string> {
    const isBackup = (id: string) => {
      const { record, judged } = this.#known.get(id) as KnownNode
      return !hasOtherDisk(record, judged)
    }
    return new Set([...this.unverified()].filter(isBackup))
  }

  /** Whether a node is running from a copy of its last healthy disk. */
  hasBackup(): boolean {
    return [...this.#known.values()].some(
      ({ polled, judged, record }) =>
        isReport(polled) &&
        judged?.run === polled.run &&
        record?.problem === unverifiedProblem &&
        polled.earlierRuns.length > 0 &&
        !hasOtherDisk(record, polled),
    )
  }

  /** Whether a node was wiped or restored, and is not complete again yet. */
  hasLostNode(): boolean {
    return this.#having('emptied').size + this.unverified().size > 0
  }

  /** Call it before a comparison, and pass the result to settle(). */
  begin(): BegunRepair {
    const begun = new Map<string, { run: string; healed: string }>()
    for (const [id, { polled, healed }] of this.#known)
      if (isReport(polled)) begun.set(id, { run: polled.run, healed })
    return begun
  }

  /**
   * Call it when all nodes were compared and nothing is missing. Returns false if a node could not be notified.
   *
   * A comparison vouches only for the epoch in which it began. If a node was in epoch d then and is in e now, it may have been restored
   * once more after its blobs were compared. It keeps its problem, and is compared again.
   */
  async settle(begun: BegunRepair): Promise<boolean> {
    let areNotified = true
    for (const known of this.#staying()) {
      const { record, polled } = known
      const { id } = known.node
      // Damage that was found meanwhile may have come too late for the comparison.
      if (begun.get(id)?.healed === known.healed) known.hasMoreDamage = false
      if (record?.problem === undefined || record.problem === 'misplaced') continue
      if (!isReport(polled) || begun.get(id)?.run !== polled.run) continue
      if (!(await this.#markHealthy(known, polled))) areNotified = false
    }
    return areNotified
  }

  /** Returns false if the node could not be notified. */
  async #markHealthy(known: KnownNode, { run, changedAtMs, uuid }: LineageReport): Promise<boolean> {
    const about = { node: known.node.id, shard: this.#shardId, was: known.record?.problem }
    if (!(await this.#sendGap(known)) || !(await this.#sendVerdict(known, verifiedVerdict))) return false
    this.#context.log.info(about, 'a store is complete again')
    await this.#record(known, { run, changedAtMs, uuid })
    this.#context.onIntact?.()
    return true
  }

  /** A wiped or restored node has lost its entry when this epoch was judged. So a promotion that it has now is not that of an earlier disk. */
  async #acceptPromotion(known: KnownNode, report: LineageReport): Promise<void> {
    const problem = known.record?.problem
    if (known.judged !== report || problem === undefined || problem === 'misplaced') return
    // This is retried with the next report.
    const isPromoted = await this.#context.records.isPromoted(known.node.id).catch(() => false)
    if (isPromoted) await this.#markHealthy(known, report)
  }

  /**
   * Returns whether the store has recorded what it lacks. A repair copies only the newest version of each name, so a node that was wiped
   * has no history before it, and one that was added leaves that history to its siblings. A sibling that began empty beside it has none
   * to offer. So the first nodes of a shard have no gap, and neither has a server's only disk when it gets a second one.
   */
  async #sendGap({ node, record }: KnownNode): Promise<boolean> {
    const holders = [...this.#known.keys()].filter(
      (id) => id !== node.id && this.#beganEmptyAmong.get(id)?.includes(node.id) !== true,
    )
    try {
      await sendHistoryGap(this.#context.nodes, node, record?.problem === 'new' ? { holders } : 'wiped')
      return true
    } catch (err) {
      this.#context.log.info({ err, node: node.id }, 'the gap in its history could not be sent to a store')
      return false
    }
  }

  #watch(node: ServerNode): void {
    const onPoll = async (polled: PollResult) => {
      const known = this.#known.get(node.id)
      if (known?.watch !== watch) return
      const wasUnreachable = !isReport(known.polled)
      const before = needOf(known)
      const runBefore = this.isIntact(node.id) ? known.judged?.run : undefined
      if (isBack(known.polled, polled)) this.#context.onBack?.()
      known.polled = polled
      if (polled !== 'silent') known.respondedAtMs = performance.now()
      else if (this.#staying().every((each) => each.polled === 'silent')) this.#context.onAllUnreachable?.()
      if (isReport(polled)) await this.#judge(known, polled)
      await this.#sendVerdicts()
      if (isReport(polled)) await this.#acceptPromotion(known, polled)
      if (this.isIntact(node.id) && known.judged?.run !== runBefore) this.#context.onIntact?.()
      if (isReport(polled) && !this.#leaving.has(node.id)) await this.#heal(known, polled)
      if ((wasUnreachable || needOf(known) !== before) && this.inNeed().length > 0) this.#context.onNeed()
    }
    const watch: PeriodicJob = watchNode({ ...this.#context, node, onPoll })
    this.#known.set(node.id, {
      node,
      watch,
      polled: undefined,
      respondedAtMs: Number.NEGATIVE_INFINITY,
      record: undefined,
      judged: undefined,
      recordedAtMs: 0,
      isRecorded: true,
      sentVerdict: '',
      healed: '',
      hasMoreDamage: false,
    })
  }

  async #heal(known: KnownNode, { run, damagesNoted }: LineageReport): Promise<void> {
    const { node, watch, record } = known
    const found = `${run} ${damagesNoted}`
    // The photos on a disk of another shard are not those of this one.
    if (damagesNoted === 0 || known.healed === found || record?.problem === 'misplaced') return
    const siblings = [...this.#known.values()].flatMap((each) => (each === known ? [] : [each.node]))
    try {
      const left = await healDamage(this.#context, { shardId: this.#shardId, node, siblings }, watch.signal)
      known.healed = found
      known.hasMoreDamage = left > 0
    } catch (err) {
      if (!watch.signal.aborted)
        this.#context.log.info({ err, node: node.id }, 'damaged photos are not replaced yet')
    }
  }

  async #judge(known: KnownNode, report: LineageReport): Promise<void> {
    const { id } = known.node
    const judge = () => judgeEpochs(known.record, report, (nodeId) => this.#isForeign(nodeId))
    let awaitsDisk = false
    try {
      if (known.judged === undefined) known.record = await this.#context.records.read(id)
      if (known.judged?.run !== report.run && (judge() ?? 'new') !== 'new')
        awaitsDisk = await this.#context.noteLost(
          id,
          (judge() === 'emptied' || hasOtherDisk(known.record, report)) && known.record?.isReplaced !== true,
        )
    } catch {
      // Without the tree nobody leads a shard. This is retried with the next report.
      return
    }
    known.judged = report
    const { record } = known
    if (report.isEmpty && record?.run === undefined) this.#beganEmptyAmong.set(id, [...this.#known.keys()])
    // While the disks are missing, a store without epochs is no backup. It has taken plain uploads into its empty directory.
    const isStray = awaitsDisk && report.node === undefined && judge() === unverifiedProblem
    const judged = isStray ? 'emptied' : judge()
    if (judged === undefined) {
      const isDue =
        !known.isRecorded ||
        record?.uuid !== report.uuid ||
        (performance.now() - known.recordedAtMs > recordEveryMs && record?.changedAtMs !== report.changedAtMs)
      const next = { run: report.run, changedAtMs: report.changedAtMs, uuid: report.uuid }
      if (record?.run !== report.run || record.problem !== undefined || isDue) await this.#record(known, next)
      else known.record = next
      return
    }
    // The first problem detected remains the reason: a wiped node is no longer empty once its refill has begun.
    const isWorse =
      judged === 'misplaced' ||
      report.isUnverified ||
      (judged === 'emptied' && record?.problem === unverifiedProblem)
    const problem = isWorse ? judged : (record?.problem ?? judged)
    // There is nothing to compare it with until the shard has another node.
    if (problem === 'new' && this.#known.size < 2) {
      // The first member counts as complete, so that it keeps serving if the second one dies while it is being filled.
      if (known.node.machine === undefined) return
      known.record = { ...record, problem }
      await this.settle(this.begin())
      return
    }
    if (problem === record?.problem) {
      if (!known.isRecorded) await this.#record(known, record)
      return
    }
    const about = { node: id, shard: this.#shardId, problem }
    if (problem === 'new') this.#context.log.info(about, 'a store was never compared with its shard')
    else this.#context.log.warn(about, 'a store was wiped or restored')
    await this.#record(known, { ...record, problem, sinceMs: Date.now() })
    const problems = this.#staying().map((each) => each.record?.problem)
    if (problems.includes(unverifiedProblem) && !problems.includes(undefined))
      await this.#context.onAllUnverified?.()
  }

  /** A node that is in no shard any more, or in this one, may have been given another id. */
  #isForeign(nodeId: string): boolean {
    const shardId = this.#context.shardOf(nodeId)
    return shardId !== undefined && shardId !== this.#shardId
  }

  async #record(known: KnownNode, record: EpochRecord): Promise<void> {
    known.record = record
    known.recordedAtMs = performance.now()
    try {
      await this.#context.records.write(known.node.id, record)
      known.isRecorded = true
    } catch (err) {
      // The next check writes it.
      known.isRecorded = false
      this.#context.log.info({ err, node: known.node.id }, 'the epoch history of a store was not recorded')
    }
  }

  async #sendVerdicts(): Promise<void> {
    const canOthersServe = this.#staying().some(canServeReads)
    for (const known of this.#known.values()) {
      const problem = known.record?.problem
      if (problem === 'misplaced') await this.#sendVerdict(known, 'misplaced')
      else if (problem === unverifiedProblem)
        await this.#sendVerdict(known, canOthersServe ? unverifiedVerdict : 'alone')
      else if (known.judged?.awaitsVerdict === true && known.judged === known.polled)
        await this.#sendVerdict(known, 'known')
    }
  }

  /** Returns whether the store has received the verdict. */
  async #sendVerdict(known: KnownNode, verdict: LineageVerdict): Promise<boolean> {
    const { node, polled } = known
    if (!isReport(polled)) return false
    const sent = `${polled.run} ${verdict}`
    if (known.sentVerdict === sent) return true
    try {
      const query = new URLSearchParams({ node: node.id, verdict, run: polled.run })
      await this.#context.nodes.post(node, `${lineageTarget}?${query.toString()}`)
      known.sentVerdict = sent
      return true
    } catch (err) {
      this.#context.log.info({ err, node: node.id }, 'the repair state could not be sent to a store')
      return false
    }
  }

  #staying(): KnownNode[] {
    return [...this.#known.values()].filter(({ node }) => !this.#leaving.has(node.id))
  }

  #having(problem: EpochProblem): ReadonlySet<string> {
    return new Set([...this.#known].flatMap(([id, { record }]) => (record?.problem === problem ? [id] : [])))
  }
}

/** Whether this node can serve reads instead of an unverified one. A node that is only slow, or was not queried yet, also counts. */
function canServeReads({ polled, respondedAtMs, record }: KnownNode): boolean {
  if (polled === 'silent') return performance.now() - respondedAtMs < unreachableMsMax
  if (!isReport(polled)) return true
  const problem = record?.problem
  return problem === undefined || (problem === 'new' && !polled.isEmpty)
}

function needOf({ record, hasMoreDamage }: KnownNode): string {
  return `${record?.problem} ${hasMoreDamage}`
}

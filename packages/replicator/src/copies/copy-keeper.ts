// Keeps the record of current copies. It makes nodes current as soon as they provably have every acknowledged write,
// and removes entries that no longer hold. It rests while all nodes are current. See docs/design/protocol.md#becoming-current-again.
import {
  allNodesOf,
  changeCopyRecord,
  type ClusterSnapshot,
  type ClusterWatch,
  type CopyRecord,
  emptiedStoreOf,
  planRemovals,
  type QueueFigures,
  readCluster,
  readCopyRecord,
  type ReplicationQueue,
  type ServerNode,
  type Shard,
  shardCopiesOf,
  treePaths,
} from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import { type NodeClient, sendHistoryGap } from '@backpack/store-client'
import { anySignal, backoffMs, type Jobs, type PeriodicJob, within } from '@backpack/system'
import { isDeepStrictEqual } from 'node:util'
import type { ShardEpochs } from '../epochs/shard-epochs.js'
import { haveEqualSums } from './compare-sums.js'
import { beginJoins, type Join, type JoinContext, joinOf } from './join-copies.js'
import { recordReplaced } from './record-replaced.js'
import { resumeEmptied } from './resume-emptied.js'

export interface CopyKeeperContext extends JoinContext {
  readonly watch: Pick<ClusterWatch, 'snapshot' | 'onChange'>
  readonly nodes: Pick<NodeClient, 'post' | 'getJson'>
  readonly queue: Pick<ReplicationQueue, 'figures'>
  readonly jobs: Jobs
  /** It knows no node unless this process leads the shard. */
  readonly epochsOf: (shardId: string) => ShardEpochs | undefined
  /** Called when needsRepair() has become true, or a repair that was in vain can now succeed. */
  readonly onNeed: (shardId: string) => void
}

interface RepairJoin {
  /** False if the record of the shard begins with this repair. */
  readonly hasCurrentSource: boolean
  /** Call it after the comparison. Returns the names that it may have missed. If they are unknown, finish() does nothing. */
  readonly listMissed: () => Promise<readonly string[]>
  /** Call it if the repair has made all nodes equal. */
  finish(): Promise<void>
}

/** A reachable node whose sums differ. */
interface Lag {
  tasks: number
  /** When its tasks or a scan for the sums last made progress, on the clock of performance.now(). */
  sinceMs: number
  repairs: number
}

/** The scan by which a node computes its sums. */
interface Scan {
  readonly steps: number
  /** How many reports in a row have shown no further step. */
  readonly idleReports: number
}

const everyMs = 500
const stepMsMax = 4_000
const figuresMsMax = 500
/** If the queue brings a node nothing for this long, it has lost tasks, or a write has failed half-way. */
const stalledMs = { firstMs: 2_000, mostMs: 600_000 }
/** Queued tasks get longer, because they begin to move only after the next probe of the node and the next poll of the queue. */
const queuedMsMin = 5_000
/** At least a minute. A full comparison would only compete with a scan that still moves. */
const idleReportsMax = 120
/** A node that only some coordinators reach is outdated again at once, and each time writers wait for the leases. */
const rejoinMs = { firstMs: 250, mostMs: 5_000 }
/** A version is older than the record of its outage by the duration of its write. */
const writeMsMax = 60_000

export class CopyKeeper {
  readonly #context: CopyKeeperContext
  readonly #job: PeriodicJob
  readonly #stopWatching: readonly (() => void)[]
  /** By node id. */
  readonly #lags = new Map<string, Lag>()
  /** By node id. */
  readonly #scans = new Map<string, Scan>()
  /** Shard ids. */
  readonly #toRepair = new Set<string>()
  /** By node id: its last join, and how many have followed each other closely. */
  readonly #lastJoins = new Map<string, { readonly atMs: number; readonly count: number }>()
  #hasWork = false

  constructor(context: CopyKeeperContext) {
    const { tree, watch, jobs } = context
    this.#context = context
    this.#job = jobs.start({
      name: 'outdated-copies',
      failure: 'outdated copies do not become current',
      waitMs: () => (this.#hasWork ? everyMs : undefined),
      run: () => this.#run(),
    })
    let layout = layoutOf(watch.snapshot)
    this.#stopWatching = [
      tree.watchNode(treePaths.currentCopies, () => this.#job.runWithin(everyMs)),
      watch.onChange((snapshot) => {
        if (layout !== layoutOf(snapshot)) this.checkSoon()
        layout = layoutOf(snapshot)
      }),
    ]
    this.checkSoon()
  }

  /** Call it when a node has become available. */
  checkSoon(): void {
    this.#job.runWithin(0)
  }

  needsRepair(shardId: string): boolean {
    return this.#toRepair.has(shardId)
  }

  /** Call it before a repair of all versions. A failure only delays the nodes. */
  async beginRepair(shard: Shard, epochs: ShardEpochs): Promise<RepairJoin | undefined> {
    const { tree, log } = this.#context
    this.#toRepair.delete(shard.id)
    return this.#attempt(async (signal) => {
      const planned = await readCopyRecord(tree)
      const join = joinOf(planned, shard)
      if (join === undefined) return undefined
      const begun = epochs.begin()
      const finish = await beginJoins(this.#context, { joins: [join], planned, signal })
      const listReplaced = await recordReplaced(this.#context.nodes, recordersOf(join), signal)
      let isProof = true
      return {
        hasCurrentSource: shardCopiesOf(planned, shard) !== undefined,
        listMissed: async () => {
          const names = await this.#attempt(listReplaced)
          if (names?.length === 0 || (await this.#attempt((later) => this.#compare(join, later)))) return []
          isProof = names !== undefined
          if (!isProof)
            log.warn(
              { shard: shard.id, nodes: join.nodes.map(({ id }) => id) },
              'stores stay outdated until the next repair: during this one, a store failed or restarted, or too many photos were overwritten or deleted',
            )
          return names ?? []
        },
        finish: () =>
          this.#attempt(async (later) => {
            if (!isProof || !(await epochs.areUnchanged(nodesIn(join), begun, later))) return
            await this.#sendGaps(join, planned, later)
            await finish([join])
          }),
      }
    })
  }

  close(): Promise<void> {
    for (const stop of this.#stopWatching) stop()
    return this.#job.close()
  }

  async #run(): Promise<void> {
    const { tree, watch } = this.#context
    // A run that fails is repeated.
    this.#hasWork = true
    const planned = await changeCopyRecord(tree, (record) => this.#planRemovals(record))
    const joins = [...watch.snapshot.shards.values()].flatMap((shard) => this.#possibleJoins(planned, shard))
    for (const id of this.#lags.keys())
      if (!joins.some((join) => firstIdOf(join) === id)) this.#lags.delete(id)
    this.#hasWork = (await this.#awaitDisks(planned)) || joins.length > 0
    if (!this.#hasWork) this.#scans.clear()
    // A join changes the record and the configuration version, so it begins only when it is likely to succeed.
    const rested = joins.filter((join) => this.#hasRested(join))
    const likely = await this.#select(rested, (join, signal) => this.#compare(join, signal))
    for (const join of likely) this.#noteJoin(join)
    if (likely.length > 0) {
      const finish = await this.#attempt((signal) =>
        beginJoins(this.#context, { joins: likely, planned, signal }),
      )
      await finish?.(await this.#select(likely, (join, signal) => this.#prove(join, planned, signal)))
    }
    if (joins.length > 0)
      this.#noteLags(
        rested.filter((join) => !likely.includes(join)),
        await this.#figures(),
      )
  }

  /** Returns whether a shard was waiting for the disk of an emptied store. */
  async #awaitDisks(record: CopyRecord): Promise<boolean> {
    const { watch, epochsOf } = this.#context
    let isWaiting = false
    for (const shard of watch.snapshot.shards.values()) {
      const node = emptiedStoreOf(record, shard)
      const epochs = epochsOf(shard.id)
      if (node === undefined || epochs === undefined) continue
      isWaiting = true
      if (await this.#attempt((signal) => resumeEmptied(this.#context, { node, epochs, signal })))
        this.#context.onNeed(shard.id)
    }
    return isWaiting
  }

  /** The watch may not know yet of a store that the record has, so a removal rests on a new read. */
  async #planRemovals(record: CopyRecord): Promise<CopyRecord['stores']> {
    const { tree, watch } = this.#context
    if (isDeepStrictEqual(planRemovals(record, watch.snapshot), record.stores)) return record.stores
    const model = await readCluster(tree)
    return model.problems.length > 0 ? record.stores : planRemovals(record, model)
  }

  /** A wiped or restored node is left to its repair. */
  #possibleJoins(record: CopyRecord, shard: Shard): Join[] {
    const join = joinOf(record, shard)
    const epochs = this.#context.epochsOf(shard.id)
    if (join === undefined || epochs === undefined) return []
    const isIntact = ({ id }: ServerNode) => epochs.isIntact(id)
    if (shardCopiesOf(record, shard) === undefined) return join.sources.every(isIntact) ? [join] : []
    const sources = join.sources.filter(isIntact).slice(0, 1)
    return sources.length === 0
      ? []
      : join.nodes.filter(isIntact).map((node) => ({ shard, nodes: [node], sources }))
  }

  #hasRested(join: Join): boolean {
    const last = this.#lastJoins.get(firstIdOf(join))
    return last === undefined || performance.now() - last.atMs >= backoffMs(last.count, rejoinMs)
  }

  #noteJoin(join: Join): void {
    const atMs = performance.now()
    const last = this.#lastJoins.get(firstIdOf(join))
    const isClose = last !== undefined && atMs - last.atMs < 2 * rejoinMs.mostMs
    this.#lastJoins.set(firstIdOf(join), { atMs, count: isClose ? last.count + 1 : 0 })
  }

  #compare(join: Join, signal: AbortSignal): Promise<boolean> {
    const onScan = ({ id }: ServerNode, steps: number) => {
      const last = this.#scans.get(id)
      const idleReports = last?.steps === steps ? last.idleReports + 1 : 0
      this.#scans.set(id, { steps, idleReports })
      const lag = this.#lags.get(firstIdOf(join))
      if (lag !== undefined && idleReports < idleReportsMax) lag.sinceMs = performance.now()
    }
    return haveEqualSums(this.#context.nodes, nodesIn(join), { signal, onScan })
  }

  async #prove(join: Join, planned: CopyRecord, signal: AbortSignal): Promise<boolean> {
    const epochs = this.#context.epochsOf(join.shard.id)
    if (epochs === undefined || !nodesIn(join).every(({ id }) => epochs.isIntact(id))) return false
    const begun = epochs.begin()
    if (!(await this.#compare(join, signal))) return false
    await this.#sendGaps(join, planned, signal)
    return epochs.areUnchanged(nodesIn(join), begun, signal)
  }

  /**
   * A node can have the newest version of every name, and still lack earlier ones that a rewind needs. Its tasks tell it so. But those
   * that are still queued may be on a Redis server that fails together with the source.
   */
  async #sendGaps({ nodes, sources }: Join, { stores }: CopyRecord, signal: AbortSignal): Promise<void> {
    // The queue of one server is on the same disk as its record.
    if (this.#context.watch.snapshot.setup === 'server') return
    for (const node of nodes) {
      const sinceMs = stores[node.id]?.sinceMs
      if (sinceMs === undefined) continue
      const figures = await this.#figures()
      if (figures !== undefined && figures.serversUp === figures.servers && tasksFor(node, figures) === 0)
        continue
      const holders = sources.flatMap(({ id }) => (id === node.id ? [] : id))
      await sendHistoryGap(
        this.#context.nodes,
        node,
        { holders, fromMs: Math.max(0, sinceMs - writeMsMax) },
        signal,
      )
    }
  }

  #noteLags(joins: readonly Join[], figures: QueueFigures | undefined): void {
    const nowMs = performance.now()
    for (const { shard, nodes } of joins) {
      const node = nodes[0] as ServerNode
      const tasks = tasksFor(node, figures)
      const lag = this.#lags.get(node.id) ?? { tasks, sinceMs: nowMs, repairs: 0 }
      this.#lags.set(node.id, lag)
      if (tasks < lag.tasks) lag.sinceMs = nowMs
      lag.tasks = tasks
      if (nowMs - lag.sinceMs < Math.max(backoffMs(lag.repairs, stalledMs), tasks > 0 ? queuedMsMin : 0))
        continue
      lag.sinceMs = nowMs
      lag.repairs++
      this.#toRepair.add(shard.id)
      this.#context.onNeed(shard.id)
    }
  }

  /** Undefined if the queue is unreachable or slow. */
  #figures(): Promise<QueueFigures | undefined> {
    return this.#attempt(() => within(figuresMsMax, this.#context.queue.figures()))
  }

  async #select(
    joins: readonly Join[],
    holds: (join: Join, signal: AbortSignal) => Promise<boolean>,
  ): Promise<Join[]> {
    const verdicts = await Promise.all(joins.map((join) => this.#attempt((signal) => holds(join, signal))))
    return joins.filter((_, at) => verdicts[at] === true)
  }

  /** Undefined if a node or the tree fails, or takes too long. The next run tries again, and COPY_OUTDATED stays raised. */
  async #attempt<Result>(step: (signal: AbortSignal) => Promise<Result>): Promise<Result | undefined> {
    const signal = anySignal([this.#job.signal, AbortSignal.timeout(stepMsMax)])
    try {
      return await step(signal)
    } catch (error) {
      if (codeOf(error) === undefined && !signal.aborted) throw error
      return undefined
    }
  }
}

function firstIdOf({ nodes }: Join): string {
  return (nodes[0] as ServerNode).id
}

function nodesIn({ nodes, sources }: Join): ServerNode[] {
  return [...new Set([...sources, ...nodes])]
}

/** With three nodes, a comparison can leave a name to the turn of an outdated one, and a write may replace it there. */
function recordersOf({ shard, sources }: Join): readonly ServerNode[] {
  const all = allNodesOf(shard)
  if (all.length === 1) return []
  return all.length === 2 ? sources : all
}

function tasksFor({ id }: ServerNode, figures: QueueFigures | undefined): number {
  return figures?.byTarget?.[id] ?? 0
}

/** What the record depends on. The sizes of the shards change all the time. */
function layoutOf({ shards, daemons, problems }: ClusterSnapshot): string {
  const nodes = [...shards.values()].map((shard) => [shard.nodes, shard.leaving])
  return JSON.stringify([nodes, daemons.map(({ id }) => id), problems])
}

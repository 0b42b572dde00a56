// Makes the nodes of one shard equal: read all digests, list the groups that differ, and copy what a node lacks, page by page.
import type { ServerNode, Task, Shard } from '@backpack/cluster-model'
import { messageOf, msOfVersion, nameOfPath } from '@backpack/protocol'
import { ThreadSlices } from '@backpack/system'
import { queryTombstoneTime } from '../tombstone-time.js'
import { compareNames } from './compare/compare-names.js'
import { bucketAfter, type BucketNumber, versionMsEnd } from './compare/digest-lines.js'
import { type DifferencePage, findDifferences, lookUpPage } from './compare/find-differences.js'
import { mayHaveFrom } from './compare/list-needles.js'
import { type ComparedNodes, selectGroups } from './compare/select-groups.js'
import type { RepairReport } from './report/outcome.js'
import { type CopyTask, TaskApplier, type CopyBatch } from './apply-tasks.js'
import type { HistoryGap, NodeClient } from '@backpack/store-client'
import type { RepairProgress } from './report/progress.js'
import type { ShardTombstones } from './shard-tombstones.js'

/** A younger version that a node lacks is still being written, or has a task in the queue. */
const inFlightMs = 60_000
const lookUpsPerPage = 1_000

export const repairLimits = {
  /** The most names in a page of differences, which is copied before the listing continues. */
  sliceNamesMax: 80_000,
  /** The size of the lines of such a page. */
  pageBytesMax: 256 * 1024,
  /** How many needles of the groups that differ are remembered at once, in ten bytes each. More are compared in several parts. */
  fingerprintsMax: 40_000_000,
  /** How many copies run at once. */
  tasksAtOnce: 8,
  /** After this many consecutive failed copies, a node is excluded from the rest of the repair. */
  failuresMax: 20,
} as const

export type RepairLimits = { readonly [Limit in keyof typeof repairLimits]: number }

export interface SyncOptions {
  readonly shard: Pick<Shard, 'id' | 'nodes'>
  readonly nodes: Pick<NodeClient, 'getStream' | 'getJson' | 'peek' | 'head'>
  /**
   * In ms since 1970. Versions from this time until now are not compared, because they may still be in flight. Versions from a
   * clock that ran ahead are compared, except those of the current hour.
   */
  readonly beforeMs: number
  readonly copyTask: CopyTask
  readonly copyBatch?: CopyBatch | undefined
  /** Default: no node has dropped any. */
  readonly tombstones?: Pick<ShardTombstones, 'droppedBeforeMs' | 'outdated' | 'runs'> | undefined
  /** Default: no node has any. */
  readonly damage?: ShardTombstones['damage']
  /** The unverified nodes, and how to delete a photo there. Default: there are none. */
  readonly unverified?: { readonly nodeIds: ReadonlySet<string>; readonly forget: CopyTask } | undefined
  /** The errors of nodes that count as unreachable from the start, by id. */
  readonly unreachable?: ReadonlyMap<string, unknown>
  /** Only these nodes get what they lack. Default: all nodes do. */
  readonly targets?: ReadonlySet<string> | undefined
  /** Finds the differences, but copies nothing. */
  readonly dryRun?: boolean | undefined
  /** For a repair on which a join will rely. Called after the comparison, it returns names that are then looked up one by one. */
  readonly listMissed?: (() => Promise<readonly string[]>) | undefined
  /** Tells a node that it may have missed more versions than it is about to receive. */
  readonly sendGap?: (node: ServerNode, gap: HistoryGap) => Promise<void>
  /** Receives the differences that are found. */
  readonly progress?: RepairProgress | undefined
  readonly signal: AbortSignal
  /** Called before each page. False ends the repair. */
  readonly mayGoOn?: () => boolean
  readonly limits?: Partial<RepairLimits>
}

/** Never rejects because of a node. When the signal aborts, it ends early with an incomplete report. */
export async function syncReplicas(options: SyncOptions): Promise<RepairReport> {
  return new ReplicaSync(options).run()
}

class ReplicaSync {
  readonly #options: SyncOptions
  readonly #limits: RepairLimits
  readonly #tasks: TaskApplier
  readonly #unreachable = new Map<string, string>()
  /** Deletes of photos that exist only on unverified nodes. */
  readonly #forgotten = new WeakSet<Task>()
  readonly #nodes: ComparedNodes = {
    reachable: () => this.#reachable(),
    leaveOut: (node, error) => this.#leaveOut(node, error),
  }
  #isStopped = false
  #lacking = 0
  #differing = 0
  #compared = 0
  #revived = 0

  constructor(options: SyncOptions) {
    const { signal, copyBatch, unverified } = options
    const copyTask: CopyTask = (task, taskSignal) =>
      (this.#forgotten.has(task) && unverified ? unverified.forget : options.copyTask)(task, taskSignal)
    this.#options = options
    this.#limits = { ...repairLimits, ...options.limits }
    const leaveOut = (nodeId: string, reason: string) => this.#unreachable.set(nodeId, reason)
    for (const [nodeId, error] of options.unreachable ?? []) leaveOut(nodeId, messageOf(error))
    this.#tasks = new TaskApplier({ ...this.#limits, copyTask, copyBatch, signal, leaveOut })
    if (options.progress !== undefined) options.progress.counts = this.#tasks.counts
  }

  async run(): Promise<RepairReport> {
    // A digest reads all index logs, and that of a lone node could be compared with nothing.
    const complete =
      this.#reachable().length < 2
        ? !this.#stopped()
        : (await this.#repairAll()) && (await this.#repairMissed())
    return {
      shard: this.#options.shard.id,
      compared: this.#compared,
      differing: this.#differing,
      lacking: this.#lacking,
      ...this.#tasks.counts,
      revived: this.#revived,
      unreachable: [...this.#unreachable].map(([nodeId, reason]) => ({ nodeId, reason })),
      complete: complete && this.#unreachable.size === 0,
    }
  }

  /** False when the repair ended early. */
  async #repairMissed(): Promise<boolean> {
    const names = (await this.#options.listMissed?.()) ?? []
    for (let at = 0; at < names.length && !this.#stopped(); at += lookUpsPerPage)
      await this.#repairPage(
        await lookUpPage(this.#options, this.#nodes, names.slice(at, at + lookUpsPerPage)),
      )
    return !this.#stopped()
  }

  /** False when the repair ended early. */
  async #repairAll(): Promise<boolean> {
    const { beforeMs } = this.#options
    if (!(await this.#repair(beforeMs, 0))) return false
    const future = bucketAfter(Math.max(beforeMs, Date.now()))
    if (beforeMs >= versionMsEnd || !(await this.#mayHaveFrom(future))) return true
    return this.#repair(versionMsEnd, future)
  }

  /** Hardly any node has versions from the future. To find that out takes a fraction of the time of a digest. */
  async #mayHaveFrom(from: BucketNumber): Promise<boolean> {
    const results = this.#reachable().map((node) => mayHaveFrom(this.#options, node, from))
    return (await Promise.all(results)).includes(true)
  }

  /** Compares the buckets from `from` on. False when the repair ended early. */
  async #repair(beforeMs: number, from: BucketNumber): Promise<boolean> {
    const { nodes, signal, progress } = this.#options
    const query = { nodes, beforeMs, tombstonesFromMs: this.#tombstonesFromMs(), signal }
    const { compared, differing, selected } = await selectGroups(query, this.#nodes, from)
    this.#compared += compared
    this.#differing += differing
    if (selected === undefined) return !this.#stopped()
    const counts = [...selected.counts.values()]
    progress?.planned([{ names: Math.max(...counts) - Math.min(...counts) }])
    const { sliceNamesMax, pageBytesMax, fingerprintsMax } = this.#limits
    const search = {
      ...this.#nodes,
      query,
      pageNamesMax: sliceNamesMax,
      pageBytesMax,
      fingerprintsMax,
      isStopped: () => this.#stopped(),
    }
    // A node whose needles are all damaged has an empty digest, but may know newer versions than its siblings.
    const empty = new Set(
      [...selected.empty].filter((id) => (this.#options.damage?.get(id)?.count ?? 0) === 0),
    )
    for await (const page of findDifferences(search, { ...selected, empty })) await this.#repairPage(page)
    return !this.#stopped()
  }

  /** Some nodes may have dropped old tombstones, so all nodes omit them. But a new or outdated node gets those that are left. */
  #tombstonesFromMs(): number | undefined {
    const { droppedBeforeMs = 0, outdated } = this.#options.tombstones ?? {}
    return droppedBeforeMs > 0 && outdated?.size === 0 ? droppedBeforeMs : undefined
  }

  async #repairPage(page: DifferencePage): Promise<void> {
    const { shard, progress, targets, dryRun, tombstones } = this.#options
    const { listings } = page
    const found = compareNames(shard.id, listings)
    const tasks: Task[] = []
    const slices = new ThreadSlices()
    for (const task of this.#withoutRevived(found, page)) {
      if (slices.isOver) await slices.next()
      const { op, version = '', path, to } = task
      const mayHaveDropped =
        op === 'delete' &&
        msOfVersion(version) < (tombstones?.droppedBeforeMs ?? 0) &&
        listings.get(to)?.has(nameOfPath(path) ?? path) === false
      if (mayHaveDropped && tombstones?.outdated.has(to) === false) continue
      if (!mayHaveDropped) this.#lacking++
      if (targets?.has(to) !== false) tasks.push(task)
    }
    progress?.listed(page, tasks, listings)
    if (dryRun === true || !(await this.#confirmWitnesses(tasks))) return
    await this.#sendGaps(tasks)
    await this.#tasks.run(tasks)
  }

  /**
   * A photo is forgotten because a node that was not outdated lacks it. But if that node was restarted since the repair began,
   * it may have responded from an empty or restored directory. False if such a node is left out.
   */
  async #confirmWitnesses(tasks: readonly Task[]): Promise<boolean> {
    const { shard, nodes, tombstones, signal } = this.#options
    const ids = new Set(tasks.flatMap((task) => (this.#forgotten.has(task) ? task.from : [])))
    for (const node of shard.nodes.filter(({ id }) => ids.has(id))) {
      try {
        if ((await queryTombstoneTime(nodes, node, signal)).run === tombstones?.runs.get(node.id)) continue
        this.#leaveOut(node, 'it was restarted during the repair')
      } catch (error) {
        this.#leaveOut(node, error)
      }
      return false
    }
    return true
  }

  /** A difference that the queue has not removed means that tasks were lost, perhaps also for earlier versions of the name. */
  async #sendGaps(tasks: readonly Task[]): Promise<void> {
    const settledMs = Date.now() - inFlightMs
    const latestMs = new Map<string, number>()
    for (const { to, version } of tasks) {
      const versionMs = version === undefined ? 0 : msOfVersion(version)
      if (versionMs < settledMs && versionMs > (latestMs.get(to) ?? 0)) latestMs.set(to, versionMs)
    }
    const { shard, sendGap } = this.#options
    for (const node of this.#reachable()) {
      const untilMs = latestMs.get(node.id)
      if (untilMs === undefined) continue
      const holders = shard.nodes.flatMap(({ id }) => (id === node.id ? [] : id))
      await sendGap?.(node, { holders, untilMs }).catch((error: unknown) => this.#leaveOut(node, error))
    }
  }

  /** It stays true, because a listing may have been cut short, even if this process leads the shard again. */
  #stopped(): boolean {
    this.#isStopped ||= this.#options.signal.aborted || this.#options.mayGoOn?.() === false
    return this.#isStopped
  }

  /**
   * A photo that is older than the tombstones that were dropped, and that only outdated nodes have, was deleted meanwhile if these
   * nodes are unverified. Otherwise it may have been stored manually, and is copied. So is one that is only damaged on the target.
   */
  *#withoutRevived(
    tasks: Iterable<Task>,
    { isUnreadable }: DifferencePage,
  ): Generator<Task, void, undefined> {
    const { tombstones: { droppedBeforeMs = 0, outdated } = {}, unverified } = this.#options
    if (droppedBeforeMs === 0) {
      yield* tasks
      return
    }
    const deleted = new Set<string>()
    for (const task of tasks) {
      const { op, version = '', from, path } = task
      const isOld = op === 'copy' && msOfVersion(version) < droppedBeforeMs
      if (!isOld || !from.every((id) => outdated?.has(id) === true)) {
        yield task
        continue
      }
      const wasDeleted =
        outdated?.has(task.to) === false &&
        !isUnreadable(task.to, nameOfPath(path) ?? path) &&
        from.every((id) => unverified?.nodeIds.has(id) === true)
      if (!wasDeleted) {
        this.#revived++
        yield task
      } else if (!deleted.has(path)) {
        deleted.add(path)
        for (const to of from) {
          const forget: Task = { ...task, op: 'delete', from: [task.to], to }
          this.#forgotten.add(forget)
          yield forget
        }
      }
    }
  }

  #reachable(): ServerNode[] {
    return this.#options.shard.nodes.filter(({ id }) => !this.#unreachable.has(id))
  }

  #leaveOut({ id }: ServerNode, error: unknown): void {
    this.#unreachable.set(id, messageOf(error))
  }
}

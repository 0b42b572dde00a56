// Makes the nodes of one shard equal: read all digests, find the buckets that differ, list their names slice by slice, copy.
import type { ServerNode, Task, Shard } from '@backpack/cluster-model'
import { messageOf, msOfVersion } from '@backpack/protocol'
import {
  type DigestQuery,
  type ListingLimits,
  mayHaveFrom,
  readDigest,
  readListing,
  readPages,
  compareTotals,
} from './compare/query-digests.js'
import { DigestComparison } from './compare/compare-digests.js'
import { compareNames, type Listing } from './compare/compare-names.js'
import { bucketAfter, type BucketNumber, versionMsEnd } from './compare/digest-lines.js'
import {
  type MissingHour,
  MissingHours,
  withoutHours,
  planSlices,
  type Slice,
} from './compare/plan-slices.js'
import type { RepairReport } from './report/outcome.js'
import { type CopyTask, TaskApplier, type CopyBatch } from './apply-tasks.js'
import type { HistoryGap, NodeClient } from '@backpack/store-client'
import type { RepairProgress } from './report/progress.js'
import type { ShardTombstones } from './shard-tombstones.js'

/** A node may list this many times more names than expected, because copies arrive meanwhile. */
const listedTimesMax = 4
/** A younger version that a node lacks is still being written, or has a task in the queue. */
const inFlightMs = 60_000

export const repairLimits = {
  /**
   * How many names are listed at once. A store scans its index logs for each slice, and reads photos fastest when they are
   * adjacent. With three nodes that takes 50 MB for names of 50 bytes.
   */
  sliceNamesMax: 80_000,
  /** If the names of a node take more, slices get an eighth of the names. With the longest names that takes 75 MB. */
  sliceBytesMax: 8 * 1024 * 1024,
  /** For an hour that is copied while it is listed, this much of the listing is processed at once. */
  pageBytesMax: 2 * 1024 * 1024,
  /** How many copies run at once. */
  tasksAtOnce: 8,
  /** After this many consecutive failed copies, a node is excluded from the rest of the repair. */
  failuresMax: 20,
} as const

export type RepairLimits = { readonly [Limit in keyof typeof repairLimits]: number }

export interface SyncOptions {
  readonly shard: Pick<Shard, 'id' | 'nodes'>
  readonly nodes: Pick<NodeClient, 'getStream'>
  /**
   * In ms since 1970. Versions from this time until now are not compared, because they may still be in flight. Versions from a
   * clock that ran ahead are compared, except those of the current hour.
   */
  readonly beforeMs: number
  readonly copyTask: CopyTask
  readonly copyBatch?: CopyBatch | undefined
  /** False for a 1.0.0 node, which gets no blob with headers or an expiry. Default: all nodes store them. */
  readonly supportsMetadata?: ((node: ServerNode) => Promise<boolean>) | undefined
  /** Default: no node has dropped any. */
  readonly tombstones?: Pick<ShardTombstones, 'droppedBeforeMs' | 'canBeLeftOut' | 'outdated'> | undefined
  /** The unverified nodes, and how to delete a photo there. Default: there are none. */
  readonly unverified?: { readonly nodeIds: ReadonlySet<string>; readonly forget: CopyTask } | undefined
  /** The errors of nodes that count as unreachable from the start, by id. */
  readonly unreachable?: ReadonlyMap<string, unknown>
  /** Only these nodes get what they lack. Default: all nodes do. */
  readonly targets?: ReadonlySet<string> | undefined
  /** Finds the differences, but copies nothing. */
  readonly dryRun?: boolean | undefined
  /** Tells a node that it may have missed more versions than it is about to receive. */
  readonly sendGap?: (node: ServerNode, gap: HistoryGap) => Promise<void>
  /** Receives the differences that are found. */
  readonly progress?: RepairProgress | undefined
  readonly signal: AbortSignal
  /** Called before each slice. False ends the repair. */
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
  /** Of the last comparison. */
  #missingHours: readonly MissingHour[] = []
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
    const { beforeMs } = this.#options
    let complete = await this.#repair(beforeMs, 0)
    const future = bucketAfter(Math.max(beforeMs, Date.now()))
    if (complete && beforeMs < versionMsEnd && (await this.#mayHaveFrom(future))) {
      complete = await this.#repair(versionMsEnd, future)
    }
    return {
      shard: this.#options.shard.id,
      compared: this.#compared,
      differing: this.#differing,
      ...this.#tasks.counts,
      revived: this.#revived,
      unreachable: [...this.#unreachable].map(([nodeId, reason]) => ({ nodeId, reason })),
      complete: complete && this.#unreachable.size === 0,
    }
  }

  /** Hardly any node has versions from the future. To find that out takes a fraction of the time of a digest. */
  async #mayHaveFrom(from: BucketNumber): Promise<boolean> {
    const results = this.#reachable().map((node) => mayHaveFrom(this.#options, node, from))
    return (await Promise.all(results)).includes(true)
  }

  /** Compares the buckets from `from` on. False when the repair ended early. */
  async #repair(beforeMs: number, from: BucketNumber): Promise<boolean> {
    const { nodes, signal, progress } = this.#options
    const query = { nodes, beforeMs, signal }
    const comparison = await this.#compareWithoutDropped(query, from)
    if (comparison === undefined) return !this.#stopped()
    this.#compared += comparison.equalBuckets
    for (const { differs } of comparison.buckets()) {
      this.#compared++
      if (differs) this.#differing++
    }
    let { sliceNamesMax: namesMax, sliceBytesMax: bytesMax } = this.#limits
    progress?.planned([...planSlices(comparison.buckets(), namesMax)])
    const filled: MissingHour[] = []
    for (const hour of this.#missingHours) if (await this.#fill(query, hour)) filled.push(hour)
    const plan = (first = 0) => [...planSlices(withoutHours(comparison.buckets(), filled), namesMax, first)]
    let slices = plan()
    for (let slice = slices.shift(); slice !== undefined; slice = slices.shift()) {
      if (this.#stopped()) return false
      const listings = await this.#list(query, slice, { needlesMax: namesMax * listedTimesMax, bytesMax })
      if (listings === 'long') {
        namesMax = Math.ceil(namesMax / 8)
        bytesMax = Number.POSITIVE_INFINITY
        slices = plan(slice.from)
        continue
      }
      if (listings.size < 2) return false
      await this.#repairSlice(slice, listings)
    }
    return !this.#stopped()
  }

  async #repairSlice(slice: Pick<Slice, 'names'>, listings: ReadonlyMap<string, Listing>): Promise<void> {
    const { shard, progress, targets, dryRun } = this.#options
    const found = compareNames(shard.id, listings, await this.#droppersIn(listings))
    const tasks = [...this.#withoutRevived(found)].filter(
      ({ to }) => targets === undefined || targets.has(to),
    )
    progress?.listed(slice, tasks, listings)
    if (dryRun === true) return
    await this.#sendGaps(tasks)
    await this.#tasks.run(tasks)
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

  /** Copies an hour in the order of the volumes. Returns false if it did not finish: then slices do the rest. */
  async #fill(query: DigestQuery, hour: MissingHour): Promise<boolean> {
    const nodes = this.#reachable()
    const source = nodes.find(({ id }) => hour.holders.includes(id))
    if (source === undefined || this.#stopped()) return false
    const limits = { needlesMax: hour.names * listedTimesMax, bytesMax: this.#limits.pageBytesMax }
    try {
      for await (const { listing } of readPages(query, source, { ...hour, ...limits })) {
        if (this.#stopped() || this.#reachable().length < nodes.length) return false
        const listingOf = (id: string): Listing => (hour.holders.includes(id) ? listing : new Map())
        await this.#repairSlice({ names: listing.size }, new Map(nodes.map(({ id }) => [id, listingOf(id)])))
      }
      return true
    } catch {
      // A store aborts a listing that is stalled for long, as happens while large photos are copied. Other errors recur in the slices.
      return false
    }
  }

  #stopped(): boolean {
    return this.#options.signal.aborted || this.#options.mayGoOn?.() === false
  }

  /** Some nodes may have dropped old tombstones, so all nodes omit them. */
  async #compareWithoutDropped(
    query: DigestQuery,
    from: BucketNumber,
  ): Promise<DigestComparison | undefined> {
    const { droppedBeforeMs = 0, canBeLeftOut = false } = this.#options.tombstones ?? {}
    if (droppedBeforeMs === 0 || !canBeLeftOut) return this.#compare(query, from)
    const comparison = await this.#compare({ ...query, tombstonesFromMs: droppedBeforeMs }, from)
    // A photo that differs may have been deleted by such a tombstone, and one of the nodes may still have it.
    const differsThere = comparison?.differsBefore(bucketAfter(droppedBeforeMs)) === true
    return differsThere ? this.#compare(query, from) : comparison
  }

  /** Undefined when fewer than two nodes can be compared. */
  async #compare(query: DigestQuery, from: BucketNumber): Promise<DigestComparison | undefined> {
    let comparison = new DigestComparison()
    const hours = new MissingHours()
    this.#missingHours = []
    const equalBuckets = from === 0 ? await compareTotals(query, this.#reachable()) : undefined
    if (equalBuckets !== undefined) {
      comparison.equalBuckets = equalBuckets
      return comparison
    }
    let compared = 0
    for (const node of this.#reachable()) {
      try {
        if (compared > 0) comparison.begin()
        await readDigest(query, node, (digest) => {
          if (digest.bucket < from) return
          hours.add(node.id, digest)
          if (compared === 0) comparison.keep(digest)
          else comparison.compare(digest)
        })
        if (compared > 0) comparison.end()
        compared++
      } catch (error) {
        this.#leaveOut(node, error)
        if (compared === 0) comparison = new DigestComparison()
      }
    }
    const nodeIds = this.#reachable().map(({ id }) => id)
    this.#missingHours = hours.find(nodeIds, this.#limits.sliceNamesMax)
    return compared > 1 ? comparison : undefined
  }

  /** Returns 'long' if the names of a node take too much memory. */
  async #list(
    query: DigestQuery,
    slice: Slice,
    limits: ListingLimits,
  ): Promise<ReadonlyMap<string, Listing> | 'long'> {
    const listings = new Map<string, Listing>()
    let isLong = false
    const list = async (node: ServerNode) => {
      try {
        const listing = await readListing(query, node, { ...slice, ...limits })
        if (listing === 'long') isLong = true
        else listings.set(node.id, listing)
      } catch (error) {
        this.#leaveOut(node, error)
      }
    }
    await Promise.all(this.#reachable().map(list))
    return isLong ? 'long' : listings
  }

  /**
   * A photo that is older than the tombstones that were dropped, and that only outdated nodes have, was deleted meanwhile if these
   * nodes are unverified. Otherwise it may have been stored manually, and is copied.
   */
  *#withoutRevived(tasks: Iterable<Task>): Generator<Task, void, undefined> {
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
        outdated?.has(task.to) === false && from.every((id) => unverified?.nodeIds.has(id) === true)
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

  /** Queries the nodes only if any blob has metadata. An unreachable node counts as one that stores metadata. */
  async #droppersIn(listings: ReadonlyMap<string, Listing>): Promise<ReadonlySet<string>> {
    const { supportsMetadata } = this.#options
    const droppers = new Set<string>()
    if (supportsMetadata === undefined || ![...listings.values()].some(hasMetadata)) return droppers
    for (const node of this.#reachable()) {
      if (!(await supportsMetadata(node).catch(() => true))) droppers.add(node.id)
    }
    return droppers
  }

  #reachable(): ServerNode[] {
    return this.#options.shard.nodes.filter(({ id }) => !this.#unreachable.has(id))
  }

  #leaveOut({ id }: ServerNode, error: unknown): void {
    this.#unreachable.set(id, messageOf(error))
  }
}

function hasMetadata(listing: Listing): boolean {
  for (const { details } of listing.values()) if (details !== undefined) return true
  return false
}

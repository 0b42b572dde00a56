// This coordinator's copy of the record of current copies, and the two rules that keep its invariant. See
// docs/design/protocol.md#current-copies. A request that reaches every node uses only of(), which reads nothing.
//
// The copy can be old in two ways, and each has its own remedy:
//
//   A node has become current        That raises the configuration version first, and the stores reject the old one. See #recent().
//   A node has ceased to be current  Readers hold a lease on the record, and writers wait for its end. See latest() and recordHolders().
import {
  awaitedSiblingsOf,
  changeCopyRecord,
  copyLeaseMsOf,
  type CopyRecord,
  emptyCopyRecord,
  noteQueuedMisses,
  readCopyRecord,
  readIncomplete,
  readLatestCopyRecord,
  type ReplicationQueue,
  requiredStoresOf,
  type ServerNode,
  type Shard,
  type ShardCopies,
  shardCopiesOf,
  siblingsAheadOf,
  type Task,
  treePaths,
} from '@backpack/cluster-model'
import { ClusterError, codeOf, namespaceInPath } from '@backpack/protocol'
import { type PeriodicJob, sleep, SuspendedTime } from '@backpack/system'
import { isDeepStrictEqual } from 'node:util'
import type { ClusterContext } from '../cluster-context.js'
import type { ModelVersion } from './model-version.js'
import { noCurrentCopy, planOutage } from './plan-outage.js'

interface CopiesContext
  extends Pick<ClusterContext, 'tree' | 'watch' | 'nodes' | 'health' | 'limits' | 'jobs' | 'log'> {
  readonly model: Pick<ModelVersion, 'current'>
  readonly queue: Pick<ReplicationQueue, 'figures' | 'parked'>
}

/** Allows for clocks that run at different rates, and for timers that fire early. */
const validShare = 0.95
const retryMs = 1_000

export class CurrentCopies {
  readonly #context: CopiesContext
  readonly #leaseMs: number
  readonly #job: PeriodicJob
  readonly #stopWatching: readonly (() => void)[]
  readonly #openedAtMs = performance.now()
  readonly #suspended = new SuspendedTime()
  /** Reads and changes in flight, which concurrent requests share. */
  readonly #inFlight = new Map<string, Promise<void>>()
  #record = emptyCopyRecord
  #byShard = new WeakMap<Shard, { readonly copies: ShardCopies | undefined }>()
  /** The record is at least as new as this configuration version. */
  #modelVersion = Number.NEGATIVE_INFINITY
  /** When this process learnt of the record's `reducedIn`, on the clock of performance.now(). */
  #reducedAtMs = Number.NEGATIVE_INFINITY
  /** On the clock of #nowMs(). */
  #leaseUntilMs = Number.NEGATIVE_INFINITY
  /** As of the lease. */
  #incompleteShards: ReadonlySet<string> = new Set()
  #isReadDue = false
  /** The record as it was when the queue was last read. It may have begun again since. */
  #notedQueueIn: CopyRecord | undefined

  private constructor(context: CopiesContext) {
    const { tree, watch, jobs } = context
    this.#context = context
    this.#leaseMs = copyLeaseMsOf(tree)
    this.#job = jobs.start({
      name: 'current-copies',
      failure: 'the record of current copies cannot be read',
      waitMs: () => (this.#isReadDue ? retryMs : undefined),
      run: async () => {
        this.#isReadDue = true
        await this.#adopt(() => readCopyRecord(tree))
        this.#isReadDue = false
      },
    })
    this.#stopWatching = [
      tree.watchNode(treePaths.currentCopies, () => void this.#job.runNow()),
      watch.onChange(({ modelVersion = -1 }) => {
        if (modelVersion !== this.#modelVersion) void this.#job.runNow()
      }),
    ]
  }

  /** Never rejects. */
  static async open(context: CopiesContext): Promise<CurrentCopies> {
    const copies = new CurrentCopies(context)
    await copies.#job.runNow()
    return copies
  }

  get openForMs(): number {
    return performance.now() - this.#openedAtMs
  }

  /** The watched copy, which may lag. */
  get record(): CopyRecord {
    return this.#record
  }

  /** By the watched copy. Undefined if the record does not apply to the shard. */
  of(shard: Shard): ShardCopies | undefined {
    let known = this.#byShard.get(shard)
    if (known === undefined) {
      known = { copies: shardCopiesOf(this.#record, shard) }
      this.#byShard.set(shard, known)
    }
    return known.copies
  }

  /** Whether no node of the shard is current, so that even all of them together must not respond for it. */
  readonly awaitsOwner = (shard: Shard): boolean => this.of(shard)?.current.length === 0

  /** Throws NODES_AWAY. While a shard waits, a name that all its nodes lack may be on a disk that is not mounted. */
  requireNotAwaitingOwner(shard: Shard): void {
    if (this.awaitsOwner(shard)) throw noCurrentCopy(shard, this.of(shard))
  }

  /** Whether a write that misses the node must change the record. */
  isRequired(shard: Shard, { id }: ServerNode): boolean {
    const entry = this.#record.stores[id]
    if (entry?.state === 'current' || entry?.joining !== undefined) return true
    return this.of(shard) === undefined && entry?.lacksWritesOf === undefined
  }

  /** By the watched copy: whether these nodes may acknowledge a write without the others. */
  areEnough(shard: Shard, nodes: readonly ServerNode[]): boolean {
    return (
      this.of(shard)?.current.some(({ id }) => includes(nodes, id)) ??
      (nodes.length > 0 && awaitedSiblingsOf(this.#record, shard, nodes).length === 0)
    )
  }

  /** Every write that was acknowledged before the call is on the nodes that the result calls current. Throws NODES_AWAY. */
  async latest(): Promise<CopyRecord> {
    const calledAtMs = this.#nowMs()
    // A renewal that is in flight may have begun too early. The one after it has not.
    while (this.#leaseUntilMs < calledAtMs) await this.#share('lease', () => this.#renew())
    return this.#record
  }

  /** Like latest(), for the record of incomplete shards. */
  async isIncomplete({ id }: Shard): Promise<boolean> {
    await this.latest()
    return this.#incompleteShards.has(id)
  }

  /**
   * The rule for reads: whether these nodes had every acknowledged write of the shard when they responded. `before` is `record` from
   * before they were queried, because a node may have become current only since. Undefined if the record does not apply, and
   * lacksWrites() can tell instead. Throws NODES_AWAY.
   */
  async suffice(
    shard: Shard,
    responded: readonly ServerNode[],
    before: CopyRecord,
  ): Promise<boolean | undefined> {
    await this.#recent()
    const isRecordNeeded =
      this.of(shard) === undefined
        ? responded.length < shard.nodes.length
        : !this.#includeRequired(shard, responded)
    if (isRecordNeeded) await this.latest()
    if (isRecordNeeded && this.of(shard) === undefined) await this.#noteQueue()
    return this.of(shard)?.current.some(
      ({ id }) =>
        includes(responded, id) && before.stores[id]?.revision === this.#record.stores[id]?.revision,
    )
  }

  /** For a shard to which the record does not apply: whether the node has missed a write that none of `responded` may have. */
  lacksWrites(shard: Shard, node: ServerNode, responded: readonly ServerNode[], before: CopyRecord): boolean {
    const ahead = [before, this.#record].flatMap((record) => siblingsAheadOf(record, shard, node))
    return ahead.some(({ id }) => !includes(responded, id))
  }

  /**
   * The rule for writes. Call it when only these nodes of the shard have a write, before that is acknowledged. Resolves when no coordinator
   * relies on the others any more. Throws NODES_AWAY if the holders are not enough, or the record cannot be changed.
   */
  async recordHolders(shard: Shard, holders: readonly ServerNode[]): Promise<void> {
    await this.#recent()
    if (this.of(shard) !== undefined || this.areEnough(shard, holders))
      await this.recordRevealed(shard, holders)
    if (!this.areEnough(shard, holders)) throw noCurrentCopy(shard, this.of(shard))
  }

  /** The same for a version that a client is about to see. Before the first comparison, any node may have its only copy. */
  async recordRevealed(shard: Shard, holders: readonly ServerNode[]): Promise<void> {
    await this.#recent()
    const key = `change ${shard.id} ${holders
      .map(({ id }) => id)
      .sort()
      .join()}`
    // The first change may have begun before this write, and have been followed by a comparison. The second has not.
    for (let changes = 0; changes < 2 && !this.#isRecorded(shard, holders); changes++)
      await this.#share(key, () => this.#change(shard, holders))
    this.requireNotAwaitingOwner(shard)
    const remainingMs = this.#reducedAtMs + this.#leaseMs - performance.now()
    if (remainingMs > 0) await sleep(remainingMs)
  }

  /** Like recordHolders(), for the tasks of one write. */
  async recordMissed(tasks: readonly Task[]): Promise<void> {
    const [task] = tasks
    if (task === undefined || namespaceInPath(task.path) === undefined) return
    const shard = this.#context.watch.snapshot.shards.get(task.shard ?? '')
    // The sources of a task can be in another shard, so they do not tell.
    const holders = shard?.nodes.filter(({ id }) => !tasks.some(({ to }) => to === id)) ?? []
    // If all nodes have missed it, the write is in another shard, and this one is recorded as incomplete.
    if (shard !== undefined && holders.length > 0) await this.recordHolders(shard, holders)
  }

  /** Idempotent. */
  close(): Promise<void> {
    for (const stop of this.#stopWatching) stop()
    return this.#job.close()
  }

  /** Whether the record allows for a write that only these nodes have. */
  #isRecorded(shard: Shard, holders: readonly ServerNode[]): boolean {
    const isAllowedFor = (node: ServerNode) =>
      includes(holders, node.id) ||
      holders.every(({ id }) => includes(siblingsAheadOf(this.#record, shard, node), id))
    return (
      this.#includeRequired(shard, holders) &&
      (this.of(shard) !== undefined || shard.nodes.every(isAllowedFor))
    )
  }

  #includeRequired(shard: Shard, nodes: readonly ServerNode[]): boolean {
    return requiredStoresOf(this.#record, shard.id).every((id) => includes(nodes, id))
  }

  /** Afterwards the copy has every node that was current when the caller's requests were accepted. That rarely needs ZooKeeper. */
  async #recent(): Promise<void> {
    if (this.#leaseMs === 0) return void (await this.latest())
    const { tree, model } = this.#context
    const { current = -1 } = model
    for (let reads = 0; this.#modelVersion < current; reads++) {
      // This process knows the version only from the stores.
      if (reads === 2) throw unavailable('The cluster configuration has changed and cannot be read')
      await this.#share('read', () => this.#adopt(() => readCopyRecord(tree)))
    }
  }

  async #noteQueue(): Promise<void> {
    const { tree, queue, watch } = this.#context
    // One server does this at its start, because its workers have no queue.
    if (this.#notedQueueIn === this.#record || watch.snapshot.setup === 'server') return
    await this.#share('queue', () => this.#adopt(() => noteQueuedMisses(tree, queue, watch.snapshot)))
    this.#notedQueueIn = this.#record
  }

  async #renew(): Promise<void> {
    const { tree } = this.#context
    const sentAtMs = this.#nowMs()
    await this.#adopt(() => readLatestCopyRecord(tree))
    this.#incompleteShards = await readIncomplete(tree)
    this.#leaseUntilMs = sentAtMs + validShare * this.#leaseMs
  }

  async #change(shard: Shard, holders: readonly ServerNode[]): Promise<void> {
    const { tree, log } = this.#context
    const before = this.#record
    await this.#adopt(() => changeCopyRecord(tree, planOutage(this.#context, { shard, nodes: holders })))
    const { stores, revision } = this.#record
    const nodes = Object.keys(stores).filter(
      (id) => stores[id]?.state === 'outdated' && stores[id].revision > before.revision,
    )
    if (nodes.length > 0) log.warn({ nodes, revision }, 'stores are outdated until they have caught up')
  }

  async #adopt(read: () => Promise<CopyRecord>): Promise<void> {
    const { modelVersion = -1 } = this.#context.watch.snapshot
    const before = this.#record
    const record = await read()
    this.#modelVersion = Math.max(this.#modelVersion, modelVersion)
    // Concurrent reads can end in any order. Otherwise a lower revision means that the record has begun again.
    const isOvertaken = record.revision < this.#record.revision && before !== this.#record
    if (isOvertaken || isDeepStrictEqual(record, this.#record)) return
    if (record.reducedIn !== this.#record.reducedIn) this.#reducedAtMs = performance.now()
    this.#record = record
    this.#byShard = new WeakMap()
  }

  #share(key: string, work: () => Promise<void>): Promise<void> {
    let result = this.#inFlight.get(key)
    if (result === undefined) {
      result = work()
        .catch((cause: unknown) => {
          if (codeOf(cause) === undefined || codeOf(cause) === 'NODES_AWAY') throw cause
          throw unavailable(cause)
        })
        .finally(() => this.#inFlight.delete(key))
      this.#inFlight.set(key, result)
    }
    return result
  }

  /** A lease also ends while the machine is suspended. */
  #nowMs(): number {
    return performance.now() + this.#suspended.totalMs
  }
}

function includes(nodes: readonly ServerNode[], nodeId: string): boolean {
  return nodes.some(({ id }) => id === nodeId)
}

function unavailable(cause: unknown): ClusterError {
  return new ClusterError(
    'NODES_AWAY',
    'A copy is unreachable, and the record of current copies is unavailable: try again',
    { cause },
  )
}

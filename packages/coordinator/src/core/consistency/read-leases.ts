// Leases spare a read the queries to the other nodes of its bucket. See docs/design/protocol.md#leases-and-rechecks for why that is
// safe, and LeaseGrant for the messages.
//
// A lease does not say that a node is unchanged. It says that a write which the last grant did not report is either on every node of
// its shard, or not acknowledged yet. This class has both sides of that promise:
//
//   Readers   skip nodes that have confirmed a name (confirmedVersion), or that have the same checksum (areInSync).
//   Writers   that missed a node wait until the leases of the nodes that have the write have expired (expiryAt).
//
// A node also sends its report without a lease (refresh). That describes only the moment of the response, and delays no writer.
import type { ClusterWatch, ServerNode, Shard, Task } from '@backpack/cluster-model'
import { codeOf, crc32, leaseGroupCount, leaseTarget, namespaceInPath, readLeaseMs } from '@backpack/protocol'
import type { NodeClient } from '@backpack/store-client'
import { Sequence, sleep } from '@backpack/system'
import { LRUCache } from 'lru-cache'
import * as z from 'zod'
import type { CoordinatorLimits } from '../limits.js'
import type { ModelVersion } from './model-version.js'
import { copiesOf, diskReportSchema } from '../nodes/node-disks.js'
import type { NodeHealth } from '../nodes/node-health.js'
import { UnmatchedWrites } from './unmatched-writes.js'
import { withinRunningTime } from './within-running-time.js'

interface LeaseContext {
  readonly watch: ClusterWatch
  readonly nodes: Pick<NodeClient, 'post' | 'getJson'>
  readonly limits: Pick<CoordinatorLimits, 'confirmedNamesMax'>
  readonly model: Pick<ModelVersion, 'current'>
  readonly health: Pick<NodeHealth, 'disks'>
}

/** 'keep' is for the second lookup of a request, which must not make requests look frequent. */
export type LeaseUse = 'renew' | 'keep'

// All times are on the clock of performance.now().

interface Lease {
  readonly id: string
  /** Keeps the slots of its reported versions apart from those of other nodes. */
  readonly slotOffset: number
  /** Each request needs the cursor of the one before. */
  readonly requests: Sequence
  /** A refresh that has not been sent yet. */
  nextRefresh: Promise<boolean> | undefined
  cursor: number | undefined
  /** Every write on the node since then has been reported. */
  sinceMs: number
  /** When the node last reported a write. */
  changedAtMs: number
  untilMs: number
  renewAtMs: number
  usedAtMs: number
  /** By group of names, as of the last grant. Undefined if the node has reported none. */
  sums: Float64Array | undefined
  /** Where the last grant came from. A server that was replaced has left its id to another machine. */
  url: string
  /** The highest model version that the node had seen at the last grant. */
  model: number
}

interface Confirmation {
  readonly version: string
  /** Before the nodes were queried. */
  readonly atMs: number
  readonly slot: number
}

/** Allows for clocks that run at different rates, and for timers that fire early. */
const validMs = 0.95 * readLeaseMs
const renewAfterMs = 0.7 * readLeaseMs
const sameReadMs = 1
/** With fewer lookups in one term, renewals cost more than the queries that they save. */
const frequentLookupsMin = 12
/** How long a store that has refused a lease is not asked again. */
const refusedMs = 5_000
/** A read does not wait longer for a report. Without one, it reads the node. */
const refreshMsMax = 1_000
/** Names share a slot by their checksum. A write to one of them only costs the others a confirmation. */
const slotCount = 2 ** 18

const grantSchema = z.object({
  cursor: z.int(),
  changed: z.array(z.int().min(0)).optional(),
  versions: z.array(z.number()).optional(),
  groups: z
    .array(
      z
        .int()
        .min(0)
        .max(leaseGroupCount - 1),
    )
    .optional(),
  disk: diskReportSchema,
  sums: z.array(z.number()).optional(),
  model: z.int().default(0),
})
const remainderSchema = z.object({ remainingMs: z.number() })

export class ReadLeases {
  readonly #context: LeaseContext
  /** By node id. */
  readonly #leases = new Map<string, Lease>()
  /** By stored name. */
  readonly #confirmations: LRUCache<string, Confirmation>
  /** By slot: when a write was last reported. */
  readonly #changedAtMs = new Float64Array(slotCount)
  /** By slot: the lowest 48 bits of the version that a node has last reported. */
  readonly #versions = new Float64Array(slotCount)
  /** By node id: a query for the remaining time that has not been sent yet. */
  readonly #nextQueries = new Map<string, Promise<void>>()
  readonly #unmatched = new UnmatchedWrites()
  #lookups = { count: 0, sinceMs: 0 }
  #frequentUntilMs = 0

  constructor(context: LeaseContext) {
    this.#context = context
    const maxSize = Math.max(1, context.limits.confirmedNamesMax)
    this.#confirmations = new LRUCache({ maxSize, sizeCalculation: () => 1 })
  }

  /**
   * Records that the nodes agreed on a name: those of one shard had this version, and the others no live needle. Either all nodes were
   * queried, or one of each set that was in sync.
   *
   * `atMs` must be from before the first query. A write that is reported while the queries are in flight then voids the confirmation.
   */
  confirm(name: string, version: string, atMs: number): void {
    this.#confirmations.set(name, { version, atMs, slot: crc32(Buffer.from(name)) % slotCount })
  }

  /**
   * No node of `shards`, except perhaps `from`, has an acknowledged write above the returned version. Undefined if they must be
   * queried. Renews their leases in the background.
   *
   * A confirmation holds while every node has reported all its writes since then, and none of them was to this name. Suppose x is
   * confirmed at 1,000 ms. A grant at 1,070 ms that lists other names keeps it valid. One that lists x voids it. So does one without a
   * list, for example after a restart of the store, because anything may have changed before that.
   */
  confirmedVersion(name: string, shards: readonly Shard[], from: ServerNode): string | undefined {
    const confirmation = this.#confirmations.get(name)
    if (confirmation === undefined) return undefined
    const { version, atMs, slot } = confirmation
    const nowMs = performance.now()
    let holds = (this.#changedAtMs[slot] as number) < atMs
    for (const { nodes } of shards) {
      for (const node of nodes) {
        if (node === from) continue
        const lease = this.#validLease(node, nowMs, 'renew')
        if (lease === undefined || atMs <= lease.sinceMs) holds = false
      }
    }
    return holds ? version : undefined
  }

  /** Whether, in each of the shards, every node has every acknowledged write of the name that one of them has. */
  areInSync(name: string, shards: readonly Shard[], use: LeaseUse): boolean {
    const nowMs = performance.now()
    let group: number | undefined
    let agree = true
    for (const { nodes } of shards) {
      if (nodes.length === 1) continue
      group ??= crc32(Buffer.from(name)) % leaseGroupCount
      let first: number | undefined
      for (const node of nodes) {
        const sum = this.#validLease(node, nowMs, use)?.sums?.[group]
        first ??= sum
        if (sum === undefined || sum !== first) agree = false
      }
    }
    return agree
  }

  /** Counts a lookup, and returns whether there are enough of them to renew leases for them. */
  areLookupsFrequent(): boolean {
    const nowMs = performance.now()
    if (nowMs - this.#lookups.sinceMs >= readLeaseMs) this.#lookups = { count: 0, sinceMs: nowMs }
    const isFrequent = ++this.#lookups.count >= frequentLookupsMin
    if (isFrequent) this.#frequentUntilMs = nowMs + 2 * readLeaseMs
    return nowMs < this.#frequentUntilMs
  }

  /** A node that would reject this coordinator's model version must be queried, because the others may not reject it. */
  #validLease(node: ServerNode, nowMs: number, use: LeaseUse): Lease | undefined {
    const lease = use === 'renew' ? this.#use(node, nowMs) : this.#leases.get(node.id)
    if (lease?.url !== node.url || nowMs >= lease.untilMs) return undefined
    return lease.model <= (this.#context.model.current ?? lease.model) ? lease : undefined
  }

  #leaseOf(node: ServerNode): Lease {
    let lease = this.#leases.get(node.id)
    if (lease === undefined) {
      lease = {
        id: node.id,
        slotOffset: this.#leases.size,
        requests: new Sequence(),
        nextRefresh: undefined,
        cursor: undefined,
        sinceMs: 0,
        changedAtMs: 0,
        untilMs: 0,
        renewAtMs: 0,
        usedAtMs: 0,
        sums: undefined,
        url: '',
        model: 0,
      }
      this.#leases.set(node.id, lease)
    }
    return lease
  }

  #use(node: ServerNode, nowMs: number): Lease {
    const lease = this.#leaseOf(node)
    // One read can use a lease twice, and must not count as two.
    if (nowMs - lease.usedAtMs < sameReadMs) return lease
    // If reads are rare, a lease would expire unused.
    if (nowMs >= lease.renewAtMs && nowMs - lease.usedAtMs < readLeaseMs) void this.#renew(node, lease)
    lease.usedAtMs = nowMs
    return lease
  }

  /** Never rejects. Without a lease, reads query the node and notice its failure. */
  async #renew(node: ServerNode, lease: Lease): Promise<void> {
    lease.renewAtMs = Number.POSITIVE_INFINITY
    try {
      const sentAtMs = await lease.requests.run(() => this.#request(node, lease, {}))
      // The store counts the term from when it received the request. Counted from the sending, the lease ends here first, however
      // long the response was delayed.
      lease.untilMs = sentAtMs + validMs
      lease.renewAtMs = sentAtMs + renewAfterMs
    } catch (error) {
      lease.renewAtMs = performance.now() + (codeOf(error) === 'NODE_AWAY' ? readLeaseMs : refusedMs)
    }
  }

  /** Returns when the request was sent. Throws the errors of the node. */
  async #request(node: ServerNode, lease: Lease, options: { term?: '0' }): Promise<number> {
    const { nodes, health, watch } = this.#context
    const sentAtMs = performance.now()
    const query = new URLSearchParams(
      lease.cursor === undefined ? options : { after: String(lease.cursor), ...options },
    )
    const grant = grantSchema.parse(
      await nodes.post(node, query.size === 0 ? leaseTarget : `${leaseTarget}?${query}`),
    )
    const { cursor, changed } = grant
    const nowMs = performance.now()
    if (changed === undefined) lease.sinceMs = nowMs
    else if (changed.length > 0) lease.changedAtMs = nowMs
    // The lease may be from an earlier run of the store, or from another store.
    if (changed === undefined || lease.url !== node.url) lease.untilMs = 0
    for (const checksum of changed ?? []) this.#changedAtMs[checksum % slotCount] = nowMs
    for (const [at, version] of grant.versions?.entries() ?? [])
      this.#versions[((changed?.[at] ?? 0) + lease.slotOffset) % slotCount] = version
    lease.sums = sumsAfter(lease.sums, grant)
    lease.cursor = cursor
    lease.url = node.url
    lease.model = grant.model
    health.disks.note(node.id, grant.disk)
    const siblings = copiesOf(watch.snapshot, node.id).flatMap(({ id }) =>
      id === node.id ? [] : (this.#leases.get(id) ?? []),
    )
    this.#unmatched.note(lease, grant, siblings)
    return sentAtMs
  }

  /** Gets a report that the node makes after this call. Concurrent calls share it. Returns false if there is none in time. */
  async refresh(node: ServerNode): Promise<boolean> {
    const lease = this.#leaseOf(node)
    lease.nextRefresh ??= lease.requests
      .run(() => {
        lease.nextRefresh = undefined
        return this.#request(node, lease, { term: '0' })
      })
      .then(
        () => true,
        () => false,
      )
    return (await withinRunningTime(refreshMsMax, lease.nextRefresh)) === true
  }

  /** Call it every few seconds, so that the stores have their sums, and compare() knows of them, before a disk fails. */
  refreshCopies(isWanted: (nodeId: string) => boolean): void {
    const shards = [...this.#context.watch.snapshot.buckets.values()].flatMap((bucket) => bucket.shards)
    for (const { nodes } of new Set(shards))
      for (const node of nodes) if (nodes.length > 1 && isWanted(node.id)) void this.refresh(node)
  }

  /**
   * What the last reports of two siblings say about a name in a bucket. 'same': they had the same version. 'covered': the sibling has the
   * node's version or a later one.
   */
  compare(node: ServerNode, sibling: ServerNode, name: string): 'same' | 'covered' | undefined {
    const checksum = crc32(Buffer.from(name))
    const sumOf = ({ id }: ServerNode) => this.#leases.get(id)?.sums?.[checksum % leaseGroupCount]
    if (sumOf(node) !== undefined && sumOf(node) === sumOf(sibling)) return 'same'
    return this.#unmatched.isCovered(node.id, sibling.id, checksum) ? 'covered' : undefined
  }

  /** Like 'covered' for all names. Undefined unless both have reported. */
  isAllCovered(node: ServerNode, sibling: ServerNode): boolean | undefined {
    if ([node, sibling].some(({ id }) => this.#leases.get(id)?.sums === undefined)) return undefined
    return this.#unmatched.isAllCovered(node.id, sibling.id)
  }

  /** Whether the node has reported this very write. False proves nothing. */
  hasReported(node: ServerNode, name: string, version: string): boolean {
    const slot = (crc32(Buffer.from(name)) + this.#leaseOf(node).slotOffset) % slotCount
    return this.#versions[slot] === Number.parseInt(version.slice(-12), 16)
  }

  /**
   * Call it after reading a name from a node that is not the first for it. Resolves when no later read can overlook that version. A
   * lease hides only writes that are younger than its term, so this waits only if the node has reported the name that recently.
   * A listing gives no name, and waits if the node has reported any name.
   */
  async untilEstablished(node: ServerNode, name?: string): Promise<void> {
    const isReported = await this.refresh(node)
    const lease = this.#leaseOf(node)
    const changedAtMs =
      name === undefined
        ? lease.changedAtMs
        : (this.#changedAtMs[crc32(Buffer.from(name)) % slotCount] as number)
    const recentMs = Math.max(changedAtMs, lease.sinceMs)
    if (!isReported || performance.now() - recentMs < readLeaseMs) await this.expiryAt(node)
  }

  /** Like expiryAt(), for the writes to buckets that these tasks complete. */
  async expiryFor(tasks: readonly Task[]): Promise<void> {
    const ids = new Set(tasks.flatMap(({ path, from }) => (namespaceInPath(path) === undefined ? [] : from)))
    if (ids.size === 0) return
    const { servers } = this.#context.watch.snapshot
    await Promise.all([...ids].map((id) => this.expiryAt(servers.get(id))))
  }

  /**
   * Resolves when every coordinator's reads see what the node has now. That takes at most the term of a lease. Never rejects.
   *
   * Leases that the node grants from now on report the write, so only those granted before matter. The node is asked how long they
   * still last: if it responds with 37 ms, that is the wait, and if it does not respond, the wait is the whole term. Callers share a
   * query only until it is sent, because a response from before their write would miss the leases granted in between.
   */
  expiryAt(node: ServerNode | undefined): Promise<void> {
    if (node === undefined) return sleep(readLeaseMs)
    let expiry = this.#nextQueries.get(node.id)
    if (expiry === undefined) {
      expiry = new Promise((resolve) => setImmediate(() => void this.#awaitExpiry(node, resolve)))
      this.#nextQueries.set(node.id, expiry)
    }
    return expiry
  }

  async #awaitExpiry(node: ServerNode, resolve: () => void): Promise<void> {
    this.#nextQueries.delete(node.id)
    const wholeTerm = setTimeout(resolve, readLeaseMs)
    try {
      const { remainingMs } = remainderSchema.parse(await this.#context.nodes.getJson(node, leaseTarget))
      if (remainingMs > 0) await sleep(Math.min(remainingMs, readLeaseMs))
    } catch {
      return
    }
    clearTimeout(wholeTerm)
    resolve()
  }
}

function sumsAfter(
  known: Float64Array | undefined,
  { changed, sums }: z.output<typeof grantSchema>,
): Float64Array | undefined {
  if (sums === undefined) return undefined
  if (changed === undefined) return Float64Array.from(sums)
  if (known === undefined) return undefined
  for (const [at, checksum] of changed.entries()) known[checksum % leaseGroupCount] = sums[at] ?? Number.NaN
  return known
}

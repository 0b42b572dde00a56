// Counts the objects and bytes of the buckets. A check finds the buckets that may have changed. It runs when somebody asks for the
// counts, and otherwise seldom. The leading coordinator then lists those buckets in turns, one page each; the others ask it to.
import { type NamedBucket, treePaths } from '@backpack/cluster-model'
import { codeOf, entryOffsets, numberInEntry } from '@backpack/protocol'
import { type PeriodicJob, ThreadSlices, Throttle, within } from '@backpack/system'
import { createHash } from 'node:crypto'
import type { CoreContext } from '../../core-context.js'
import { listPhotoLines } from '../objects/list-names.js'
import { listedPhotoOfLine } from '../objects/photo-of.js'
import {
  type BucketUsage,
  type Count,
  loadCounts,
  requestCounts,
  saveCounts,
  usageOf,
} from './saved-usage.js'

/** What a page, and the lookup of one name, cost beyond their names, in listed names. */
const extraCost = { page: 100, lookup: 20 }
/** A bucket of more than a page is listed for at most one part in this many of the time. */
const restFactor = 5
const pageNames = 1_000
/** A request does not wait for the count of a bucket with more objects. */
const awaitedObjectsMax = 10_000
/** How long read() waits for a check that it has started. */
const waitMsMax = 250
/** How often a failure is retried, and counts that nobody has requested are saved: each write syncs a tree in a file. */
const backgroundMs = 60_000
/** Each request rewrites all counts in ZooKeeper's log. So requests are less frequent by one interval for this many buckets. */
const bucketsPerInterval = 50
/** readCheaply() lists for at most one part in this many of the time. */
const cheapRestFactor = 200

interface Pass {
  readonly bucketName: string
  readonly count: Count
  after: string
  /** The pass continues at the next check. */
  error?: unknown
}

export class UsageJob {
  readonly #context: CoreContext
  readonly #job: PeriodicJob
  readonly #throttle: Throttle
  readonly #stopWatching: () => void
  /** By namespace, like the counts. */
  readonly #passes = new Map<string, Pass>()
  #counts = new Map<string, Count>()
  /** Whether this coordinator has led since it loaded the counts. */
  #ownsCounts = false
  #isUnsaved = false
  /** The versions of the request's znode: the last one seen, and the one that preceded the last check. */
  #requested: number | undefined
  #accepted: number | undefined
  /** On the clock of performance.now(). */
  #checkAtMs: number
  #readAtMs = Number.NEGATIVE_INFINITY
  #checkedAtMs = performance.now()
  #savedAtMs = Number.NEGATIVE_INFINITY

  constructor(context: CoreContext) {
    const { limits, jobs, tree } = context
    this.#context = context
    this.#throttle = new Throttle(limits.usageListedPerSecond, { burstMs: 1_000 })
    this.#checkAtMs = performance.now() + limits.usageIdleMs
    this.#job = jobs.start({
      name: 'bucket-usage',
      failure: 'the counts of some buckets are not up to date',
      waitMs: () => this.#waitMs(),
      run: (signal) => this.#run(signal).catch((error: unknown) => this.#noteFailure(error)),
    })
    this.#stopWatching = tree.watchNode(treePaths.bucketUsageRequest, () => void this.#noteRequest())
  }

  /** See Core.usage(). */
  async read(): Promise<ReadonlyMap<string, BucketUsage>> {
    const { limits, watch } = this.#context
    const intervals = this.#context.leadership.isLeader
      ? 1
      : 1 + Math.floor(watch.snapshot.buckets.size / bucketsPerInterval)
    if (performance.now() >= this.#readAtMs + intervals * limits.usageEveryMs) {
      this.#readAtMs = performance.now()
      await within(waitMsMax, this.#checkNow())
    }
    return usageOf(watch.snapshot.buckets.values(), this.#counts)
  }

  /** Like read(), for callers that return all day. With `mayCount`, small servers are counted more often than they would be. */
  async readCheaply({ mayCount }: { readonly mayCount: boolean }): Promise<ReadonlyMap<string, BucketUsage>> {
    const { watch } = this.#context
    const pauseMs = Math.max(backgroundMs, cheapRestFactor * this.#listingMsMax())
    if (mayCount && performance.now() - this.#checkedAtMs >= pauseMs) await this.read()
    if (!this.#ownsCounts) await within(waitMsMax, this.#followSaved())
    return usageOf(watch.snapshot.buckets.values(), this.#counts)
  }

  /** Idempotent. */
  close(): Promise<void> {
    this.#stopWatching()
    return this.#job.close()
  }

  async #followSaved(): Promise<void> {
    const saved = await loadCounts(this.#context.tree).catch(() => undefined)
    if (saved !== undefined && !this.#ownsCounts) this.#counts = saved
  }

  /** How long a count of all buckets would take. Infinite if a store has not reported. */
  #listingMsMax(): number {
    const { watch, nodeStats, limits } = this.#context
    let names = watch.snapshot.buckets.size * extraCost.page
    for (const id of watch.snapshot.servers.keys())
      names += nodeStats.of(id)?.blobs ?? Number.POSITIVE_INFINITY
    return (1_000 * names) / limits.usageListedPerSecond
  }

  #checkNow(): Promise<void> {
    this.#checkAtMs = 0
    return this.#job.runNow()
  }

  async #noteRequest(): Promise<void> {
    if (!this.#context.leadership.isLeader) return
    const request = await this.#context.tree.get(treePaths.bucketUsageRequest).catch(() => undefined)
    if (request === undefined) return
    this.#requested = request.version
    await this.#checkNow()
  }

  #noteFailure(error: unknown): void {
    if (!this.#job.signal.aborted) this.#job.noteFailure(error)
    this.#checkAtMs = Math.min(this.#checkAtMs, performance.now() + backgroundMs)
  }

  #waitMs(): number {
    if (this.#activePasses().length > 0) return 0
    const saveAtMs = this.#isUnsaved ? this.#savedAtMs + backgroundMs : Number.POSITIVE_INFINITY
    return Math.max(0, Math.min(this.#checkAtMs, saveAtMs) - performance.now())
  }

  #activePasses(): [string, Pass][] {
    return [...this.#passes].filter(([, { error }]) => error === undefined)
  }

  async #run(signal: AbortSignal): Promise<void> {
    if (!this.#context.leadership.isLeader) {
      this.#passes.clear()
      this.#ownsCounts = this.#isUnsaved = false
    }
    if (performance.now() >= this.#checkAtMs) await this.#check(signal)
    for (const [namespace, pass] of this.#activePasses()) {
      await this.#countPage(namespace, pass).catch((error: unknown) => {
        if (codeOf(error) === 'BUCKET_UNKNOWN') this.#passes.delete(namespace)
        else pass.error = error
      })
      signal.throwIfAborted()
    }
    for (const { error } of this.#passes.values()) if (error !== undefined) this.#noteFailure(error)
    if (this.#ownsCounts && this.#context.leadership.isLeader) await this.#publish()
  }

  async #check(signal: AbortSignal): Promise<void> {
    const { tree, watch, nodeStats, limits } = this.#context
    this.#checkAtMs = performance.now() + limits.usageIdleMs
    this.#checkedAtMs = performance.now()
    this.#accepted = this.#requested ?? this.#accepted
    this.#requested = undefined
    if (!this.#ownsCounts) {
      this.#counts = await loadCounts(tree)
      this.#ownsCounts = this.#context.leadership.isLeader
    }
    // Idle stores are polled seldom, and a delete does not change that.
    await nodeStats.pollNow()
    const buckets = [...watch.snapshot.buckets.values()]
    const due = buckets.filter((bucket) => this.#isDue(bucket))
    if (!this.#ownsCounts) {
      if (due.length > 0) this.#counts = await requestCounts(tree, signal)
      return
    }
    const namespaces = new Set(buckets.map(({ namespace }) => namespace))
    for (const namespace of this.#counts.keys())
      if (!namespaces.has(namespace)) this.#isUnsaved = this.#counts.delete(namespace)
    for (const [namespace, pass] of this.#passes) {
      pass.error = undefined
      if (pass.after === '') this.#passes.delete(namespace)
    }
    for (const bucket of due.filter(({ namespace }) => !this.#passes.has(namespace))) {
      const count = { objects: 0, bytes: 0, countedAtMs: Date.now(), stores: this.#storesOf(bucket) }
      this.#passes.set(bucket.namespace, { bucketName: bucket.name, count, after: '' })
    }
  }

  #isDue(bucket: NamedBucket): boolean {
    const count = this.#counts.get(bucket.namespace)
    if (count === undefined) return true
    const { objects, countedAtMs, stores, expiresAtMs = Number.POSITIVE_INFINITY } = count
    const listingMs = objects > pageNames ? (1_000 * objects) / this.#context.limits.usageListedPerSecond : 0
    if (Math.abs(Date.now() - countedAtMs) < restFactor * listingMs) return false
    return stores !== this.#storesOf(bucket) || Date.now() >= expiresAtMs
  }

  /** Changes with every write to a store of the bucket. */
  #storesOf({ shards }: NamedBucket): string {
    const figures = shards.flatMap(({ nodes }) =>
      nodes.map(({ id }) => {
        const { storeUuid, usedBytes, blobs, highestVersionMs } = this.#context.nodeStats.of(id) ?? {}
        return [storeUuid, usedBytes, blobs, highestVersionMs]
      }),
    )
    return createHash('sha256').update(JSON.stringify(figures)).digest('hex').slice(0, 16)
  }

  async #countPage(namespace: string, pass: Pass): Promise<void> {
    const { bucketName, count, after } = pass
    const { signal } = this.#job
    await this.#throttle.take(extraCost.page, signal)
    const scope = { context: this.#context, bucketName, namespace }
    const slices = new ThreadSlices()
    const { lines, next } = await listPhotoLines(scope, { after, limit: pageNames }, { attributes: false })
    let cost = lines.length
    for (const line of lines) {
      if (slices.isOver) await slices.next()
      count.objects++
      count.bytes += listedPhotoOfLine('', line).sizeBytes
      const expiresAtMs = 1_000 * numberInEntry(line.entry, entryOffsets.expiry)
      if (expiresAtMs > 0) count.expiresAtMs = Math.min(count.expiresAtMs ?? expiresAtMs, expiresAtMs)
      if (line.blob !== undefined) cost += extraCost.lookup
    }
    if (next === undefined) {
      this.#passes.delete(namespace)
      this.#counts.set(namespace, count)
      this.#isUnsaved = true
    } else pass.after = next
    await this.#throttle.take(cost, signal)
  }

  /** Saves the counts if that is due. Removing the request tells its sender that they are saved. */
  async #publish(): Promise<void> {
    const { tree } = this.#context
    const isCounting = this.#activePasses().some(([, { count }]) => count.objects < awaitedObjectsMax)
    const request = isCounting ? undefined : this.#accepted
    if (request !== undefined) this.#accepted = undefined
    if (this.#isUnsaved && (request !== undefined || performance.now() >= this.#savedAtMs + backgroundMs)) {
      this.#savedAtMs = performance.now()
      await saveCounts(tree, this.#counts)
      this.#isUnsaved = false
    }
    // If that fails, its sender only waits longer.
    if (request !== undefined) await tree.remove(treePaths.bucketUsageRequest, request).catch(() => undefined)
  }
}

// The leading coordinator looks for mass deletions, and records them in the tree. The history of a bucket shows them whoever has made
// them. It is read after a start, and then whenever the stores have replaced enough blobs.
import {
  asNamedBucket,
  changeNode,
  isInFuture,
  type MassDeletion,
  massDeletionCodec,
  type NamedBucket,
  readRemovedBuckets,
  treePaths,
  WatchedFolder,
} from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import { type PeriodicJob, sleep } from '@backpack/system'
import type { BucketWriteScope } from '../bucket/objects/bucket-scope.js'
import type { CoreContext } from '../core-context.js'
import type { KeyRecorder } from '../key-activity/key-recorder.js'
import { massDeletionRule, ruleOf } from './loss-tally.js'
import { recentMoves } from './moves.js'
import { judgeLosses, type Period, readLosses } from './read-losses.js'

/** Retention can end without any change in the stores, so a recorded mass deletion is checked this often. */
const recheckMs = 600_000
/** The alarm ends when a rewind would bring back no more than this fraction of the threshold. */
const remainingRatio = 0.25
/** Within so many rounds, the other coordinators and their workers have recorded who has deleted. */
const recordingRounds = 3
/** The longest rest of a bucket that may have had a mass deletion. */
const pauseMsMax = 30_000
/** A write may reach its stores this long after the time of its version. */
const overlapMs = 10_000

/** What a reading of a bucket's history has shown. */
interface Verdict {
  readonly change: Pick<MassDeletion, 'found' | 'settledUntilMs'>
  readonly headroom: number
  /** Set if there was no mass deletion until `untilMs`, which is a time of versions. See LossVerdict.pastHeadroom. */
  readonly past?: { readonly untilMs: number; readonly headroom: number }
  /** Set if only the changes since the previous reading were read. */
  readonly isPartial?: boolean
  /** The part of its time that has cost no work. */
  readonly waitedMs?: number
}

/** The last reading of a bucket's history. Times are on the clock of performance.now(). */
interface Reading extends Verdict {
  /** See #counters(). */
  readonly counters: ReadonlyMap<string, number>
  readonly retentionRevision: number | undefined
  /** See occasionOf(). */
  readonly occasion: string
  readonly endedAtMs: number
  readonly pauseMs: number
  /** Until this time, the whole day is read only if the later changes may have made a mass deletion. */
  readonly wholeAtMs: number
}

export class MassDeletionJob {
  readonly #context: CoreContext
  readonly #records: WatchedFolder<MassDeletion>
  /** By namespace, like the records. */
  readonly #readings = new Map<string, Reading>()
  /** By namespace: since when a reading is needed, on the clock of performance.now(). It looks back a day from then. */
  readonly #dueSinceMs = new Map<string, number>()
  readonly #keys: KeyRecorder | undefined
  readonly #job: PeriodicJob

  constructor(context: CoreContext, keys: KeyRecorder | undefined) {
    this.#keys = keys
    this.#context = context
    this.#records = new WatchedFolder(context.tree, treePaths.massDeletions, massDeletionCodec)
    this.#job = context.jobs.start({
      name: 'mass-deletions',
      failure: 'the history of a bucket cannot be checked for a mass deletion',
      waitMs: () => context.limits.massDeletionEveryMs,
      run: (signal) => this.#run(signal),
    })
  }

  /** Idempotent. */
  async close(): Promise<void> {
    await this.#job.close()
    this.#records.close()
  }

  async #run(signal: AbortSignal): Promise<'idle' | undefined> {
    const { leadership, tree, watch } = this.#context
    if (!leadership.isLeader) {
      this.#dueSinceMs.clear()
      return 'idle'
    }
    const records = await this.#records.read()
    const { snapshot } = watch
    const origin = [...snapshot.buckets.values()].find((bucket) => bucket.origin !== undefined)?.origin
    if (records.size === 0 && !this.#mayHaveLoss({ shards: [...snapshot.shards.values()], origin }))
      return 'idle'
    const buckets = new Map([...snapshot.buckets.values()].map((bucket) => [bucket.namespace, bucket]))
    for (const removed of await readRemovedBuckets(tree)) {
      const isRecent = Date.now() - removed.removedAtMs < massDeletionRule.windowMs
      if (
        !buckets.has(removed.namespace) &&
        (isRecent || records.get(removed.namespace)?.found !== undefined)
      )
        buckets.set(removed.namespace, asNamedBucket(removed, snapshot))
    }
    for (const known of [this.#readings, this.#dueSinceMs])
      for (const namespace of known.keys()) if (!buckets.has(namespace)) known.delete(namespace)
    // A configuration that cannot be read lacks buckets that still exist.
    for (const namespace of snapshot.problems.length === 0 ? records.keys() : [])
      if (!buckets.has(namespace)) await tree.remove(`${treePaths.massDeletions}/${namespace}`)
    for (const bucket of buckets.values()) {
      const { namespace } = bucket
      const record = records.get(namespace)
      if (this.#readings.get(namespace)?.occasion !== occasionOf(record)) this.#readings.delete(namespace)
      if (record?.isIgnored === true) this.#dueSinceMs.delete(namespace)
      else if (!this.#dueSinceMs.has(namespace) && this.#isDue(bucket, record))
        this.#dueSinceMs.set(namespace, performance.now())
      if (!this.#dueSinceMs.has(namespace) || !this.#mayRead(bucket, record)) continue
      await this.#check(bucket, occasionOf(record), signal).catch((error: unknown) => {
        signal.throwIfAborted()
        // The bucket was removed meanwhile. The next run sees that.
        if (codeOf(error) === 'BUCKET_UNKNOWN') return
        this.#job.noteFailure(error, { bucket: bucket.name })
      })
    }
    return undefined
  }

  /** False if the shards have too few names for a large bucket. */
  #mayHaveLoss({ shards, origin }: Pick<NamedBucket, 'shards' | 'origin'>, record?: MassDeletion): boolean {
    const { objectsMin, allowedOf } = ruleOf(record?.threshold)
    // The loss of an object that is only in the origin adds a name, and replaces nothing.
    return origin === undefined ? this.#namesIn(shards) >= objectsMin : this.#namesIn(shards) > allowedOf(0)
  }

  #namesIn(shards: NamedBucket['shards']): number {
    let names = 0
    for (const { nodes } of shards) {
      const figures = nodes.flatMap(({ id }) => this.#context.nodeStats.of(id) ?? [])
      names += Math.max(0, ...figures.map((each) => each.names ?? Number.POSITIVE_INFINITY))
    }
    return names
  }

  #isDue(bucket: NamedBucket, record: MassDeletion | undefined): boolean {
    const isFound = record?.found !== undefined
    if (!isFound && !this.#mayHaveLoss(bucket, record)) return false
    const last = this.#readings.get(bucket.namespace)
    if (last === undefined) return true
    // A partial reading misses changes that have arrived late, for example by a repair.
    if (last.isPartial === true && performance.now() >= last.wholeAtMs) return true
    const isOld = performance.now() - last.endedAtMs >= recheckMs
    if (isFound && (isOld || last.retentionRevision !== this.#context.watch.snapshot.retention?.revision))
      return true
    return this.#replacedSince(bucket, last) > last.headroom
  }

  #mayRead({ shards, namespace }: NamedBucket, record: MassDeletion | undefined): boolean {
    // A shard without a reachable node has an alarm of its own.
    if (!shards.every(({ nodes }) => nodes.some(this.#context.isUp))) return false
    const { endedAtMs = 0, pauseMs = 0 } = this.#readings.get(namespace) ?? {}
    return (
      performance.now() >= endedAtMs + (record?.found === undefined ? Math.min(pauseMs, pauseMsMax) : pauseMs)
    )
  }

  /** By node id: a number that grows by at least 1 with each replaced blob or object of the origin, until the node restarts. */
  #counters({ shards, origin }: NamedBucket): Map<string, number> {
    const counters = new Map<string, number>()
    for (const { id } of shards.flatMap(({ nodes }) => nodes)) {
      const figures = this.#context.nodeStats.of(id)
      if (figures === undefined) continue
      const { usedBytes, replacedNeedles, names = usedBytes } = figures
      counters.set(id, replacedNeedles + (origin === undefined ? 0 : names))
    }
    return counters
  }

  /** The most objects that the bucket can have lost since the reading. */
  #replacedSince(bucket: NamedBucket, last: Reading): number {
    const counters = this.#counters(bucket)
    const increaseOf = (id: string) => {
      const now = counters.get(id)
      if (now === undefined) return 0
      const before = last.counters.get(id)
      return before === undefined || now < before ? Number.POSITIVE_INFINITY : now - before
    }
    return bucket.shards.reduce(
      (sum, { nodes }) => sum + Math.max(0, ...nodes.map(({ id }) => increaseOf(id))),
      0,
    )
  }

  async #check(bucket: NamedBucket, occasion: string, signal: AbortSignal): Promise<void> {
    const { tree, watch, limits } = this.#context
    const last = this.#readings.get(bucket.namespace)
    const startedAtMs = performance.now()
    const before = { counters: this.#counters(bucket), retentionRevision: watch.snapshot.retention?.revision }
    // After a failure, the next attempt comes as soon as the rest allows.
    let verdict: Verdict = { change: {}, headroom: -1 }
    try {
      const path = `${treePaths.massDeletions}/${bucket.namespace}`
      let judged = verdict
      await changeNode(tree, path, massDeletionCodec, async (record) => {
        judged = await this.#judge(bucket, record, signal)
        if (record === undefined && judged.change.found === undefined) return undefined
        // An alarm can last longer than a move is kept.
        const moves = recentMoves(record?.moves, judged.change.found?.versionMs ?? Date.now())
        return { ...record, format: 2 as const, bucket: bucket.name, moves, ...judged.change }
      })
      verdict = judged
      this.#dueSinceMs.delete(bucket.namespace)
    } finally {
      const endedAtMs = performance.now()
      const pauseMs = limits.massDeletionRestFactor * (endedAtMs - startedAtMs - (verdict.waitedMs ?? 0))
      const wholeAtMs =
        verdict.isPartial === true && last !== undefined ? last.wholeAtMs : endedAtMs + pauseMs
      this.#readings.set(bucket.namespace, { ...before, ...verdict, occasion, endedAtMs, pauseMs, wholeAtMs })
    }
  }

  async #judge(bucket: NamedBucket, record: MassDeletion | undefined, signal: AbortSignal): Promise<Verdict> {
    const context = this.#context
    const times = await context.versions.times()
    const clockMs = Date.now()
    const nowMs = times.versionMsAt(clockMs)
    const { found, settledUntilMs = 0 } = record ?? {}
    // A time in the future was recorded with a wrong clock, and must not silence the alarm until then.
    const settledMs = isInFuture(settledUntilMs, clockMs) ? 0 : times.versionMsAt(settledUntilMs)
    const overdueMs = Math.ceil(
      performance.now() - (this.#dueSinceMs.get(bucket.namespace) ?? performance.now()),
    )
    const sinceMs = found?.versionMs ?? Math.max(nowMs - overdueMs - massDeletionRule.windowMs, settledMs)
    const { name: bucketName, namespace } = bucket
    const isRemoved = context.watch.snapshot.buckets.get(bucketName)?.namespace !== namespace
    const scope = isRemoved ? { context, bucketName, removed: bucket } : { context, bucketName, namespace }
    const rule = ruleOf(record?.threshold)
    const period = { sinceMs, nowMs, rule, moves: record?.moves, names: this.#namesIn(bucket.shards), signal }
    if (found !== undefined) {
      const { tally, unchanged, isComplete } = await readLosses(scope, period, found)
      const lost = tally.lostSinceStart
      // A reading counts an object twice if that changes meanwhile, so the next one corrects the total.
      const objects = isComplete ? unchanged + tally.changedSinceStart : found.objects
      // The rewind that has undone it must not count as the next one.
      const allowed = Math.min(rule.allowedOf(found.objects), massDeletionRule.ratio * found.objects)
      if (lost <= remainingRatio * allowed)
        return { change: { found: undefined, settledUntilMs: clockMs }, headroom: 0 }
      // The counts of the keys expire after a day.
      const isRecent = clockMs - found.toMs < massDeletionRule.windowMs
      const keys = (isRecent ? await this.#keys?.deletersOf(namespace, found.toMs) : undefined) ?? found.keys
      return {
        change: { found: { ...found, objects, lost, keys, isEstimate: tally.sample > 1 || undefined } },
        headroom: 0,
      }
    }
    const partial = await judgeLaterChanges(scope, period, this.#readings.get(namespace))
    if (partial !== undefined) return partial
    const { loss, headroom, pastHeadroom, tally } = await judgeLosses(scope, period)
    if (loss === undefined) return { change: {}, headroom, past: { untilMs: nowMs, headroom: pastHeadroom } }
    const { atMs, objects, lost } = loss
    // A time of the clock stands for a time of versions that may be a little later, so this takes the one before.
    const toMs = times.clockMsOf(atMs + 1) - 1
    // The first alert must name the keys.
    const isAlone = context.watch.snapshot.daemons.filter(({ kind }) => kind === 'coordinator').length <= 1
    const waitedMs = isAlone ? 0 : recordingRounds * context.limits.sizesEveryMs
    await sleep(waitedMs, { signal })
    const keys = await this.#keys?.deletersOf(namespace, toMs)
    return {
      change: {
        found: { toMs, versionMs: atMs, objects, lost, keys, isEstimate: tally.sample > 1 || undefined },
      },
      headroom: 0,
      waitedMs,
    }
  }
}

/** If this changes, the bucket is judged anew, without a rest. */
function occasionOf(record: MassDeletion | undefined): string {
  return JSON.stringify([record?.threshold, record?.rewoundAtMs])
}

/**
 * Reads only the changes since the last reading. Returns undefined unless they rule a mass deletion out. One that has begun before that
 * reading can have grown only by the objects that existed then.
 */
async function judgeLaterChanges(
  scope: BucketWriteScope,
  period: Period,
  last: Reading | undefined,
): Promise<Verdict | undefined> {
  if (last?.past === undefined || performance.now() >= last.wholeAtMs || last.past.untilMs > period.nowMs)
    return undefined
  const later = await judgeLosses(scope, {
    ...period,
    sinceMs: Math.max(period.sinceMs, last.past.untilMs - overlapMs),
  })
  const left = last.past.headroom - later.tally.atMost(later.tally.changedSinceStart)
  if (later.loss !== undefined || left < 0) return undefined
  const past = { untilMs: period.nowMs, headroom: Math.min(left, later.pastHeadroom) }
  return { change: {}, headroom: Math.min(left, later.headroom), past, isPartial: true }
}

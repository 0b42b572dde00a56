// Decides when parts are checked: some minutes after their photo or upload is gone, and in a slow sweep. The sweep finds what was
// abandoned, has expired, or was forgotten because a coordinator stopped. It also counts the orphans, which only a command removes.
//
// The stores erase a part only some time after it was removed, so with an erasure period all of this must happen within a fraction of
// that period. A further search then goes through all uploads, and waits neither for a node that is down nor for the clock.
import type { PeriodicJob } from '@backpack/system'
import { codeOf, effectiveRetention, formatVersion, msOfVersion } from '@backpack/protocol'
import { pMapIterable } from 'p-map'
import { requireComplete } from '../../consistency/completeness.js'
import type { CoreContext, PartsOwner } from '../../core-context.js'
import type { BucketWriteContext, BucketWriteScope } from '../objects/bucket-scope.js'
import type { KnownUpload, Verdict } from './judge-upload.js'
import { removeUnusedParts, uploadIdsOf } from './remove-parts.js'
import { markCompleted } from './upload-markers.js'

type MaintenanceContext = BucketWriteContext & Pick<CoreContext, 'orphanedUploads' | 'nodeStats'>

const waitingMax = 100_000
const triesMax = 12
/** A sweep rechecks at most this many multipart photos that earlier sweeps have seen. */
const revisitedMax = 20_000
const ticksPerGrace = 5
/** Fractions of the time between the end of the retention and the erasure deadline. The stores leave three eighths of it unused. */
const erasureRatios = { grace: 1 / 16, searchEvery: 1 / 8, overdue: 5 / 16 }
const tickMsMin = 50
const searchedAtOnce = 8

interface Waiting extends KnownUpload {
  readonly bucket: string
  /** On the clock of performance.now(). */
  readonly releasedAtMs: number
  readonly tries: number
}

/** How far the sweeps of a bucket have come. */
interface Progress {
  /** The ids of the last uploads that were checked. */
  ended: string
  revisited: string
  /** Among the uploads up to `revisited`. */
  orphans: number
}

export class PartsMaintenance {
  readonly #context: MaintenanceContext
  readonly #waiting: Waiting[] = []
  /** By bucket. */
  readonly #progress = new Map<string, Progress>()
  readonly #job: PeriodicJob
  #sweptAtMs = performance.now()
  /** The search for parts that must be erased: when it last began, and when the last one began that has reached its end. */
  #searchedAtMs = Number.NEGATIVE_INFINITY
  #completeAtMs = performance.now()
  readonly #search: PeriodicJob

  constructor(context: MaintenanceContext) {
    this.#context = context
    this.#job = context.jobs.start({
      name: 'multipart-maintenance',
      failure: 'unused parts will be removed later',
      everyMs: context.limits.partsGraceMs / ticksPerGrace,
      run: () => this.#run(),
    })
    this.#search = context.jobs.start({
      name: 'part-erasure',
      failure: 'the parts of deleted objects may be erased too late',
      run: () => this.#searchAll(),
    })
  }

  /** Whether parts may outlast the erasure period of their object. Only the leader knows. */
  get isOverdue(): boolean {
    return performance.now() - this.#completeAtMs > erasureRatios.overdue * this.#erasureMs
  }

  /** Call it after each poll of the stores, which report their erasure periods. */
  noteRound(): void {
    const erasureMs = this.#erasureMs
    if (erasureMs === Infinity || !this.#context.leadership.isLeader) {
      this.#completeAtMs = performance.now()
      this.#search.noteSuccess()
    } else if (!this.#search.status.running) this.#search.runWithin(this.#searchDueInMs)
  }

  release(owner: PartsOwner): void {
    this.#enqueue({ ...owner, tries: 0 })
  }

  /** Idempotent. */
  async close(): Promise<void> {
    await Promise.all([this.#job.close(), this.#search.close()])
  }

  /** The shortest time that a store has between the end of its retention and its erasure deadline. Infinity if none erases. */
  get #erasureMs(): number {
    const { watch, nodeStats } = this.#context
    const ofStores = [...watch.snapshot.servers.keys()].map((id) => nodeStats.of(id)?.retention)
    const periods = [effectiveRetention(watch.snapshot.retention), ...ofStores]
    return Math.min(...periods.map((each) => (each?.eraseAfterMs ?? Infinity) - (each?.keepDeletedMs ?? 0)))
  }

  get #graceMs(): number {
    return Math.min(this.#context.limits.partsGraceMs, erasureRatios.grace * this.#erasureMs)
  }

  get #searchDueInMs(): number {
    const everyMs = Math.min(
      this.#context.limits.partsSweepEveryMs,
      erasureRatios.searchEvery * this.#erasureMs,
    )
    return Math.max(tickMsMin, this.#searchedAtMs + everyMs - performance.now())
  }

  #enqueue(upload: Omit<Waiting, 'releasedAtMs'>): void {
    if (this.#waiting.length >= waitingMax || upload.tries >= triesMax) return
    this.#waiting.push({ ...upload, releasedAtMs: performance.now() })
    if (this.#erasureMs !== Infinity) this.#runWhenDue()
  }

  #runWhenDue(): void {
    const [first] = this.#waiting
    if (first !== undefined)
      this.#job.runWithin(Math.max(tickMsMin, first.releasedAtMs + this.#graceMs - performance.now()))
  }

  async #searchAll(): Promise<'idle' | void> {
    const context = this.#context
    if (this.#erasureMs === Infinity || !context.leadership.isLeader) return 'idle'
    const startedAtMs = (this.#searchedAtMs = performance.now())
    let isComplete = true
    const onFailure = (err: unknown) => {
      if (codeOf(err) === 'BUCKET_UNKNOWN' || this.#search.signal.aborted) return
      isComplete = false
      this.#search.noteFailure(err)
    }
    for (const bucketName of context.watch.snapshot.buckets.keys())
      await this.#searchBucket({ context, bucketName }, onFailure).catch(onFailure)
    if (isComplete) this.#completeAtMs = startedAtMs
    this.#search.runWithin(this.#searchDueInMs)
  }

  async #searchBucket(scope: BucketWriteScope, onFailure: (error: unknown) => void): Promise<void> {
    const check = (uploadId: string) => this.#check(scope, { uploadId, isUrgent: true }).catch(onFailure)
    for await (const _done of pMapIterable(uploadIdsOf(scope, '', 'every shard'), check, {
      concurrency: searchedAtOnce,
    }))
      if (this.#search.signal.aborted) return
  }

  async #run(): Promise<'skipped' | 'idle' | void> {
    const context = this.#context
    const dueUntilMs = performance.now() - this.#graceMs
    const due = this.#waiting.findLastIndex(({ releasedAtMs }) => releasedAtMs <= dueUntilMs) + 1
    for (const upload of this.#waiting.splice(0, due)) {
      if (this.#job.signal.aborted) return
      const isDone = await this.#check({ context, bucketName: upload.bucket }, upload).then(
        (kind) => kind !== 'open',
        this.#onFailure,
      )
      if (!isDone) this.#enqueue({ ...upload, tries: upload.tries + 1 })
    }
    if (this.#erasureMs !== Infinity) this.#runWhenDue()
    const { buckets } = context.watch.snapshot
    for (const name of this.#progress.keys()) {
      if (this.#context.leadership.isLeader && buckets.has(name)) continue
      this.#progress.delete(name)
      context.orphanedUploads.delete(name)
    }
    const { isLeader } = context.leadership
    if (!isLeader && due + this.#waiting.length === 0) return 'idle'
    if (!isLeader || performance.now() - this.#sweptAtMs < context.limits.partsSweepEveryMs)
      return due === 0 ? 'skipped' : undefined
    this.#sweptAtMs = performance.now()
    for (const bucketName of buckets.keys())
      if (!this.#job.signal.aborted) await this.#sweep({ context, bucketName }).catch(this.#onFailure)
  }

  async #check(scope: BucketWriteScope, upload: KnownUpload): Promise<Verdict['kind']> {
    const { uploadId, isUrgent } = upload
    const verdict = await removeUnusedParts(scope, upload)
    const { kind, name } = verdict
    if (name === undefined) return kind
    // The grace period begins now: a version does not tell when its needle was written.
    if (kind === 'replaced' && verdict.version !== upload.replaced)
      this.#enqueue({
        bucket: scope.bucketName,
        name,
        uploadId,
        replaced: verdict.version,
        isUrgent,
        tries: 0,
      })
    // The photo was undeleted, its completion was interrupted, or 1.1.0 wrote it.
    if (kind === 'used' && !verdict.isMarked) {
      const { shard, version, blob } = verdict.photo
      await markCompleted(
        scope,
        { name, uploadId },
        { shardId: shard.id, version, expiresAtMs: blob.expiresAtMs },
      )
    }
    return kind
  }

  async #sweep(scope: BucketWriteScope): Promise<void> {
    const { bucketName } = scope
    const { partUploadMs, partsGraceMs } = this.#context.limits
    // With a wrong clock, the cursors would pass uploads that are still open.
    await requireComplete(scope, 'part cleanup')
    const endedBeforeMs = Date.now() - partUploadMs - partsGraceMs
    const ended = formatVersion(BigInt(Math.floor(endedBeforeMs - partUploadMs)) << 16n)
    const progress = this.#progress.get(bucketName) ?? { ended, revisited: '', orphans: 0 }
    this.#progress.set(bucketName, progress)
    // Returns whether it has reached the end.
    const walk = async (cursor: 'ended' | 'revisited', countMax: number) => {
      let count = 0
      for await (const uploadId of uploadIdsOf(scope, progress[cursor])) {
        if (!(msOfVersion(uploadId) < endedBeforeMs)) break
        if (this.#job.signal.aborted || count++ === countMax) return false
        // Before the work, so that one that always fails does not stop the others.
        progress[cursor] = uploadId
        const kind = await this.#check(scope, { uploadId })
        if (kind === 'orphan' && cursor === 'revisited') progress.orphans++
      }
      return true
    }
    await walk('ended', Number.POSITIVE_INFINITY)
    const isAtEnd = await walk('revisited', revisitedMax)
    if (isAtEnd || progress.orphans > (this.#context.orphanedUploads.get(bucketName) ?? 0))
      this.#reportOrphans(bucketName, progress.orphans)
    if (isAtEnd) Object.assign(progress, { revisited: '', orphans: 0 })
  }

  #reportOrphans(bucket: string, uploads: number): void {
    const { orphanedUploads, log } = this.#context
    if (uploads > (orphanedUploads.get(bucket) ?? 0))
      log.warn({ bucket, uploads }, 'multipart uploads are orphaned: see the command `bucket orphans`')
    if (uploads === 0) orphanedUploads.delete(bucket)
    else orphanedUploads.set(bucket, uploads)
  }

  /** Returns whether there is nothing more to try. */
  readonly #onFailure = (err: unknown): boolean => {
    if (codeOf(err) === 'BUCKET_UNKNOWN') return true
    this.#job.noteFailure(err)
    return false
  }
}

// Decides when parts are checked: some minutes after their photo or upload is gone, and in a slow sweep. The sweep finds what was
// abandoned, has expired, or was forgotten because a coordinator stopped. It also counts the orphans, which only a command removes.
//
// The stores erase a part only some time after it was removed, so with an erasure period all of this must happen within a fraction of
// that period. A further search then covers all uploads, and waits neither for a node that is down nor for the clock.
// A quota counts forgotten parts, so a bucket with a quota has a third search, for the uploads that are too recent for the sweep.
// upload-search.ts spares the sweep and the searches the uploads that have not changed.
import { noteProgress, type PeriodicJob } from '@backpack/system'
import { codeOf, effectiveRetention, formatVersion, msOfVersion } from '@backpack/protocol'
import { requireComplete } from '../../consistency/completeness.js'
import { bucketOf } from '../../consistency/current-bucket.js'
import type { CoreContext, PartsOwner } from '../../core-context.js'
import { type BucketWriteContext, type BucketWriteScope, folderOfUpload } from '../objects/bucket-scope.js'
import { listNames } from '../objects/list-names.js'
import { judgeUpload, type KnownUpload, type Verdict } from './judge-upload.js'
import { removeUnusedParts, uploadIdsOf } from './remove-parts.js'
import { markCompleted } from './upload-markers.js'
import { UploadSearch } from './upload-search.js'

type MaintenanceContext = BucketWriteContext & Pick<CoreContext, 'orphanedUploads' | 'nodeStats'>

/** See findChangedUploads(). The history imports this folder, so the function is passed in. */
type FindChanged = (
  scope: BucketWriteScope,
  options: { sinceMs: number; signal: AbortSignal },
  onUpload: (uploadId: string) => void,
) => Promise<boolean>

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
  /** The id of the last upload that was checked when its time had run out. */
  ended: string
  readonly search: UploadSearch
}

export class PartsMaintenance {
  readonly #context: MaintenanceContext
  readonly #waiting: Waiting[] = []
  /** By bucket. */
  readonly #progress = new Map<string, Progress>()
  /** The searches for parts that must be erased, by bucket. */
  readonly #urgent = new Map<string, UploadSearch>()
  /** The searches among recent uploads, by namespace. The time is on the clock of performance.now(). */
  #recent = new Map<string, { readonly search: UploadSearch; dueAtMs: number }>()
  #searchFailures = 0
  readonly #findChanged: FindChanged
  readonly #job: PeriodicJob
  #sweptAtMs = performance.now()
  /** The search for parts that must be erased: when it last began, and when the last one began that has reached its end. */
  #searchedAtMs = Number.NEGATIVE_INFINITY
  #completeAtMs = performance.now()
  readonly #search: PeriodicJob

  constructor(context: MaintenanceContext, findChanged: FindChanged) {
    this.#findChanged = findChanged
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
      this.#urgent.clear()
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

  /** An upload that began before this time is no longer open. */
  get #endedBeforeMs(): number {
    const { partUploadMs, partsGraceMs } = this.#context.limits
    return Date.now() - partUploadMs - partsGraceMs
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
    const failuresBefore = this.#searchFailures
    const { buckets } = context.watch.snapshot
    for (const name of this.#urgent.keys()) if (!buckets.has(name)) this.#urgent.delete(name)
    for (const bucketName of buckets.keys()) {
      if (this.#search.signal.aborted) return
      const search = this.#urgent.get(bucketName) ?? this.#newUrgentSearch({ context, bucketName })
      this.#urgent.set(bucketName, search)
      await search.runRound().catch(this.#onSearchFailure)
    }
    if (this.#searchFailures === failuresBefore) this.#completeAtMs = startedAtMs
    this.#search.runWithin(this.#searchDueInMs)
  }

  #newUrgentSearch(scope: BucketWriteScope): UploadSearch {
    const { signal } = this.#search
    return new UploadSearch({
      list: (afterId) => uploadIdsOf(scope, afterId, 'every shard'),
      findChanged: async (sinceMs, onUpload) =>
        scope.context.clock.agrees && this.#findChanged(scope, { sinceMs, signal }, onUpload),
      check: (uploadId) => this.#checkFolder(scope, { uploadId, isUrgent: true }),
      describeNodes: () => describeNodes(scope),
      onFailure: this.#onSearchFailure,
      revisitedMax: Number.POSITIVE_INFINITY,
      concurrency: searchedAtOnce,
      signal,
    })
  }

  #newSweep(scope: BucketWriteScope): UploadSearch {
    const { signal } = this.#job
    return new UploadSearch({
      list: (afterId) => this.#endedUploads(scope, afterId),
      findChanged: (sinceMs, onUpload) =>
        this.#findChanged(scope, { sinceMs, signal }, (uploadId) => {
          if (msOfVersion(uploadId) < this.#endedBeforeMs) onUpload(uploadId)
        }),
      check: (uploadId) => this.#checkFolder(scope, { uploadId }),
      describeNodes: () => describeNodes(scope),
      onFailure: this.#onFailure,
      revisitedMax,
      concurrency: 1,
      signal,
    })
  }

  #newRecentSearch(scope: BucketWriteScope): UploadSearch {
    const { signal } = this.#job
    return new UploadSearch({
      list: (afterId) =>
        uploadIdsOf(scope, afterId || formatVersion(BigInt(Math.floor(this.#endedBeforeMs)) << 16n)),
      findChanged: (sinceMs, onUpload) => this.#findChanged(scope, { sinceMs, signal }, onUpload),
      check: (uploadId) => this.#releaseIfGone(scope, uploadId),
      describeNodes: () => describeNodes(scope),
      onFailure: this.#onFailure,
      revisitedMax,
      concurrency: 1,
      signal,
    })
  }

  /** Removes nothing, because requests for a recent upload may be in flight. Undefined if the upload is left to the sweep. */
  async #releaseIfGone(scope: BucketWriteScope, uploadId: string): Promise<Verdict | undefined> {
    if (msOfVersion(uploadId) < this.#endedBeforeMs) return undefined
    const verdict = await judgeUpload(scope, { uploadId })
    const { kind, name } = verdict
    if (name === undefined) return undefined
    const replaced = kind === 'replaced' ? verdict.version : undefined
    if (kind === 'replaced' || kind === 'abandoned')
      this.#enqueue({ bucket: scope.bucketName, name, uploadId, replaced, tries: 0 })
    return verdict
  }

  async #searchRecent(): Promise<void> {
    const context = this.#context
    const before = this.#recent
    this.#recent = new Map()
    if (!context.leadership.isLeader) return
    for (const {
      name: bucketName,
      namespace,
      quotaBytes,
      shards,
    } of context.watch.snapshot.buckets.values()) {
      if (quotaBytes === undefined || this.#job.signal.aborted) continue
      const recent = before.get(namespace) ?? {
        search: this.#newRecentSearch({ context, bucketName }),
        dueAtMs: 0,
      }
      this.#recent.set(namespace, recent)
      if (performance.now() < recent.dueAtMs || !shards.every(({ nodes }) => nodes.every(context.isUp)))
        continue
      recent.dueAtMs = performance.now() + context.limits.partsSweepEveryMs
      await recent.search.runRound().catch(this.#onFailure)
    }
  }

  async #run(): Promise<'skipped' | 'idle' | void> {
    const context = this.#context
    const dueUntilMs = performance.now() - this.#graceMs
    const due = this.#waiting.findLastIndex(({ releasedAtMs }) => releasedAtMs <= dueUntilMs) + 1
    for (const upload of this.#waiting.splice(0, due)) {
      if (this.#job.signal.aborted) return
      noteProgress(this.#job.signal)
      const isDone = await this.#check({ context, bucketName: upload.bucket }, upload).then(
        ({ kind }) => kind !== 'open',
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
    await this.#searchRecent()
    const { isLeader } = context.leadership
    if (!isLeader && due + this.#waiting.length === 0) return 'idle'
    if (!isLeader || performance.now() - this.#sweptAtMs < context.limits.partsSweepEveryMs)
      return due === 0 ? 'skipped' : undefined
    this.#sweptAtMs = performance.now()
    for (const bucketName of buckets.keys())
      if (!this.#job.signal.aborted) await this.#sweep({ context, bucketName }).catch(this.#onFailure)
  }

  async #check(scope: BucketWriteScope, upload: KnownUpload): Promise<Verdict> {
    const { uploadId, isUrgent } = upload
    const verdict = await removeUnusedParts(scope, upload)
    const { kind, name } = verdict
    if (name === undefined) return verdict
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
    // The photo was undeleted, its completion was interrupted, or it is older than the markers.
    if (kind === 'used' && !verdict.hasUploadMarker) {
      const { shard, version, blob } = verdict.photo
      await markCompleted(
        scope,
        { name, uploadId },
        { shardId: shard.id, version, expiresAtMs: blob.expiresAtMs },
      )
    }
    return verdict
  }

  /** Undefined if the folder is empty, which a verdict does not tell from parts without markers. */
  async #checkFolder(scope: BucketWriteScope, upload: KnownUpload): Promise<Verdict | undefined> {
    const verdict = await this.#check(scope, upload)
    if (verdict.name !== undefined) return verdict
    const names = await listNames(
      scope,
      { prefix: folderOfUpload(scope, upload.uploadId), needs: 'every shard' },
      1,
    )
    return names.length === 0 ? undefined : verdict
  }

  async #sweep(scope: BucketWriteScope): Promise<void> {
    const { bucketName } = scope
    const { partUploadMs } = this.#context.limits
    // With a wrong clock, the cursors would pass uploads that are still open.
    await requireComplete(scope, 'part cleanup')
    const ended = formatVersion(BigInt(Math.floor(this.#endedBeforeMs - partUploadMs)) << 16n)
    const progress = this.#progress.get(bucketName) ?? { ended, search: this.#newSweep(scope) }
    this.#progress.set(bucketName, progress)
    for await (const uploadId of this.#endedUploads(scope, progress.ended)) {
      if (this.#job.signal.aborted) return
      progress.ended = uploadId
      await progress.search.check(uploadId)
    }
    await progress.search.runRound()
    this.#reportOrphans(bucketName, progress.search.orphans)
  }

  async *#endedUploads(scope: BucketWriteScope, afterId: string): AsyncGenerator<string, void, undefined> {
    const endedBeforeMs = this.#endedBeforeMs
    for await (const uploadId of uploadIdsOf(scope, afterId)) {
      if (!(msOfVersion(uploadId) < endedBeforeMs)) return
      yield uploadId
    }
  }

  #reportOrphans(bucket: string, uploads: number): void {
    const { orphanedUploads, log } = this.#context
    if (uploads > (orphanedUploads.get(bucket) ?? 0))
      log.warn({ bucket, uploads }, 'multipart uploads are orphaned: see the command `bucket orphans`')
    if (uploads === 0) orphanedUploads.delete(bucket)
    else orphanedUploads.set(bucket, uploads)
  }

  readonly #onSearchFailure = (err: unknown): void => {
    if (codeOf(err) === 'BUCKET_UNKNOWN' || this.#search.signal.aborted) return
    this.#searchFailures++
    this.#search.noteFailure(err)
  }

  /** Returns whether there is nothing more to try. */
  readonly #onFailure = (err: unknown): boolean => {
    if (codeOf(err) === 'BUCKET_UNKNOWN') return true
    this.#job.noteFailure(err)
    return false
  }
}

function describeNodes(scope: BucketWriteScope): string {
  const reachable = bucketOf(scope).shards.flatMap(({ nodes }) => nodes.filter(scope.context.isUp))
  return reachable.map(({ id }) => id).join()
}

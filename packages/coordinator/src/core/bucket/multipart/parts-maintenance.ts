// Decides when parts are checked: some minutes after their photo or upload is gone, and in a slow sweep. The sweep finds what was
// abandoned, has expired, or was forgotten because a coordinator stopped. It also counts the orphans, which only a command removes.
import type { PeriodicJob } from '@backpack/system'
import { codeOf, formatVersion, msOfVersion } from '@backpack/protocol'
import { requireComplete } from '../../consistency/completeness.js'
import type { CoreContext, PartsOwner } from '../../core-context.js'
import type { BucketWriteContext, BucketWriteScope } from '../objects/bucket-scope.js'
import type { KnownUpload, Verdict } from './judge-upload.js'
import { removeUnusedParts, uploadIdsOf } from './remove-parts.js'
import { markCompleted } from './upload-markers.js'

type MaintenanceContext = BucketWriteContext & Pick<CoreContext, 'orphanedUploads'>

const waitingMax = 100_000
const triesMax = 12
/** A sweep rechecks at most this many multipart photos that earlier sweeps have seen. */
const revisitedMax = 20_000
const ticksPerGrace = 5

interface Waiting extends KnownUpload {
  readonly bucket: string
  /** On the clock of performance.now(). */
  readonly dueAtMs: number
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

  constructor(context: MaintenanceContext) {
    this.#context = context
    this.#job = context.jobs.start({
      name: 'multipart-maintenance',
      failure: 'unused parts will be removed later',
      everyMs: context.limits.partsGraceMs / ticksPerGrace,
      run: () => this.#run(),
    })
  }

  release(owner: PartsOwner): void {
    this.#enqueue({ ...owner, tries: 0 })
  }

  /** Idempotent. */
  close(): Promise<void> {
    return this.#job.close()
  }

  #enqueue(upload: Omit<Waiting, 'dueAtMs'>): void {
    const dueAtMs = performance.now() + this.#context.limits.partsGraceMs
    if (this.#waiting.length < waitingMax && upload.tries < triesMax)
      this.#waiting.push({ ...upload, dueAtMs })
  }

  async #run(): Promise<'skipped' | void> {
    const context = this.#context
    const due = this.#waiting.findLastIndex(({ dueAtMs }) => dueAtMs <= performance.now()) + 1
    for (const upload of this.#waiting.splice(0, due)) {
      if (this.#job.signal.aborted) return
      const isDone = await this.#check({ context, bucketName: upload.bucket }, upload).then(
        (kind) => kind !== 'open',
        this.#onFailure,
      )
      if (!isDone) this.#enqueue({ ...upload, tries: upload.tries + 1 })
    }
    const { buckets } = context.watch.snapshot
    for (const name of this.#progress.keys()) {
      if (this.#context.leadership.isLeader && buckets.has(name)) continue
      this.#progress.delete(name)
      context.orphanedUploads.delete(name)
    }
    if (
      !this.#context.leadership.isLeader ||
      performance.now() - this.#sweptAtMs < context.limits.partsSweepEveryMs
    )
      return due === 0 ? 'skipped' : undefined
    this.#sweptAtMs = performance.now()
    for (const bucketName of buckets.keys())
      if (!this.#job.signal.aborted) await this.#sweep({ context, bucketName }).catch(this.#onFailure)
  }

  async #check(scope: BucketWriteScope, upload: KnownUpload): Promise<Verdict['kind']> {
    const { uploadId } = upload
    const verdict = await removeUnusedParts(scope, upload)
    const { kind, name } = verdict
    if (name === undefined) return kind
    // The grace period begins now: a version does not tell when its needle was written.
    if (kind === 'replaced' && verdict.version !== upload.replaced)
      this.release({ bucket: scope.bucketName, name, uploadId, replaced: verdict.version })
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
      log.warn({ bucket, uploads }, 'multipart uploads are orphaned: see `backpack-cluster bucket orphans`')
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

// Copies what nobody has requested from the origins, on the leading coordinator. It counts the files, copies them, and then checks in a
// further pass that the bucket has a copy or a later write of every name.
import { markOriginCopied, type NamedBucket, processActor, programFor } from '@backpack/cluster-model'
import { messageOf } from '@backpack/protocol'
import {
  anySignal,
  countAsProgress,
  noteProgress,
  type PeriodicJob,
  ThreadSlices,
  Throttle,
} from '@backpack/system'
import type { SourceEntry, SourceItem } from '@backpack/transfer'
import { setMaxListeners } from 'node:events'
import { availableParallelism } from 'node:os'
import pMap from 'p-map'
import { bucketOf } from '../../consistency/current-bucket.js'
import { isMoving } from '../../origin-reader.js'
import type { BucketWriteContext } from '../objects/bucket-scope.js'
import { batchesOf, type Comparison, EntryJudge, verdictOfError } from './entry-judge.js'
import { isUncopied, leftBehind, unreachableName, type Verdict } from './left-behind.js'
import { beginPass, countEntry, type OriginProgress, readProgress, saveProgress } from './origin-progress.js'
import { describeFailures, describeShrinkage } from './origin-report.js'
import { type Origins, settingOf } from './origins.js'
import { oversizeOf } from './store-fetched.js'

const retryMs = 5_000
/** The rest before a pass that retries the objects which have failed. */
const repeatMs = 60_000
const saveEveryMs = 2_000
/** Half of an origin's slots stay free for clients. */
const concurrency = 8
const lookupsPerSecond = 2_000
/** About what a small machine stores if the files are tiny. */
const copiesPerSecond = 500
/** The CPU time for the dimensions and the placeholder, from imports of JPEGs of 20 KB and of 2.3 MB. */
const measuring = { photoMs: 17, megabyteMs: 50 }

interface Pass extends Comparison {
  readonly bucket: NamedBucket
  readonly judge: EntryJudge
}

/** How long the copy and its verification take, if the origin and the disks keep up. */
export function expectedCopyMs(work: {
  entries: number
  count: number
  sizeBytes: number
  bytesPerSecond: number
  isMeasured: boolean
}): number {
  const { entries, count, sizeBytes, bytesPerSecond } = work
  const measuringMs = work.isMeasured
    ? count * measuring.photoMs + (sizeBytes / 1e6) * measuring.megabyteMs
    : 0
  const measuringSeconds = measuringMs / 1_000 / Math.min(availableParallelism(), concurrency)
  const passSeconds = entries / lookupsPerSecond
  return Math.ceil(
    1_000 *
      (Math.max(sizeBytes / bytesPerSecond, count / copiesPerSecond + measuringSeconds, passSeconds) +
        passSeconds),
  )
}

export class OriginJob {
  readonly #context: BucketWriteContext
  readonly #origins: Origins
  readonly #job: PeriodicJob
  readonly #stopWatching: () => void
  readonly #lookups = new Throttle(lookupsPerSecond)
  /** By namespace, on the clock of performance.now(). */
  readonly #restUntilMs = new Map<string, number>()
  #hasMore = false

  constructor(context: BucketWriteContext, origins: Origins) {
    this.#context = context
    this.#origins = origins
    this.#job = context.jobs.start({
      name: 'origins',
      failure: 'the copy from an origin has stopped, and will be continued',
      waitMs: () => (this.#hasMore ? 0 : retryMs),
      run: (signal) => this.#run(signal),
    })
    let { modelVersion } = context.watch.snapshot
    this.#stopWatching = context.watch.onChange((snapshot) => {
      if (snapshot.modelVersion === modelVersion) return
      modelVersion = snapshot.modelVersion
      this.#restUntilMs.clear()
      this.#job.runWithin(0)
    })
  }

  close(): Promise<void> {
    this.#stopWatching()
    return this.#job.close()
  }

  /** One pass of one bucket after the other. An origin that fails does not stop the others. */
  async #run(signal: AbortSignal): Promise<'idle' | undefined> {
    const { watch, leadership } = this.#context
    const buckets = [...watch.snapshot.buckets.values()]
    this.#hasMore = false
    await this.#origins.keepOnly(buckets.filter(({ origin }) => origin !== undefined))
    const due = buckets.filter(
      (bucket) => isMoving(bucket) && (this.#restUntilMs.get(bucket.namespace) ?? 0) <= performance.now(),
    )
    if (!leadership.isLeader || due.length === 0) return 'idle'
    const failures: unknown[] = []
    for (const bucket of due)
      await this.#continue(bucket, signal).catch((error: unknown) => failures.push(error))
    if (failures.length > 0 && !signal.aborted) throw failures[0]
    return undefined
  }

  /** Continues the present pass, and saves its position. */
  async #continue(bucket: NamedBucket, closed: AbortSignal): Promise<void> {
    const { tree, watch } = this.#context
    const progress = await readProgress(tree, bucket)
    const scope = { context: this.#context, bucketName: bucket.name, namespace: bucket.namespace }
    // A large file can keep the pass waiting for its rate, so a change of the origin interrupts it.
    const changed = new AbortController()
    const stopWatching = watch.onChange(({ buckets }) => {
      if (buckets.get(bucket.name)?.origin?.changedAtMs !== bucket.origin?.changedAtMs) changed.abort()
    })
    const signal = anySignal([closed, changed.signal])
    setMaxListeners(0, signal)
    try {
      // The next command removes this count from the setting.
      if (bucket.origin?.expectedFiles !== undefined) await saveProgress(tree, bucket, progress)
      progress.problem = undefined
      const origin = await this.#origins.open(bucket)
      const bytes = new Throttle(bucket.origin?.bytesPerSecond, { burstMs: 1_000 })
      const comparison = { scope, setting: settingOf(bucket), origin, signal, bytes, isBackground: true }
      const pass = { ...comparison, bucket, judge: new EntryJudge(comparison) }
      if (await this.#pass(pass, progress)) await this.#finishPass(pass, progress)
    } catch (error) {
      this.#hasMore ||= signal.aborted
      if (signal.aborted) return
      await saveProgress(tree, bucket, { ...progress, endsAtMs: undefined, problem: messageOf(error) })
      throw error
    } finally {
      stopWatching()
    }
  }

  /** Returns whether it has reached the end. */
  async #pass(pass: Pass, progress: OriginProgress): Promise<boolean> {
    const { scope, bucket } = pass
    const { tree, leadership } = this.#context
    const begun = { atMs: performance.now(), doneBytes: progress.doneBytes }
    let savedAtMs = begun.atMs
    let listed = 0
    for await (const entries of batchesOf(pass)) {
      if (!leadership.isLeader || bucketOf(scope).origin?.changedAtMs !== bucket.origin?.changedAtMs)
        return false
      noteProgress(pass.signal)
      const finished = progress.done - listed
      listed += entries.length
      const last = entries[finished - 1]
      // The copy can go on after entries have shifted, because the verification finds what it has missed.
      if (last !== undefined && last.origin !== progress.lastPath && progress.phase !== 'copying')
        return this.#restart(pass, progress)
      const batch = entries.slice(finished)
      await this.#handleBatch(pass, batch, progress)
      if (batch.length > 0) this.#job.noteSuccess()
      if (performance.now() - savedAtMs < saveEveryMs) continue
      savedAtMs = performance.now()
      const share =
        (progress.doneBytes - begun.doneBytes) / Math.max(1, progress.totalBytes - progress.doneBytes)
      progress.endsAtMs = share > 0 ? Math.round(Date.now() + (savedAtMs - begun.atMs) / share) : undefined
      await saveProgress(tree, bucket, progress)
    }
    return listed === progress.done || this.#restart(pass, progress)
  }

  /** The origin has changed since the pass was interrupted, so the saved position is wrong. */
  async #restart({ bucket, origin, signal }: Pass, progress: OriginProgress): Promise<false> {
    // If it was only unmounted, the position is still right.
    await origin.requireAvailable(signal)
    await saveProgress(this.#context.tree, bucket, beginPass(progress, progress.phase))
    this.#hasMore = true
    return false
  }

  /** Changes the progress only if the whole batch is done. */
  async #handleBatch(pass: Pass, batch: readonly SourceEntry[], progress: OriginProgress): Promise<void> {
    const isCounting = progress.phase === 'counting'
    const slices = new ThreadSlices()
    const handle = async (entry: SourceEntry): Promise<Verdict | undefined> => {
      if (slices.isOver) await slices.next()
      if (entry.kind === 'rejection') return pass.judge.judge(entry)
      // A large file may take hours, and its fetch has a deadline.
      return isCounting
        ? undefined
        : countAsProgress(pass.signal, this.#copy(pass, entry)).catch(verdictOfError)
    }
    if (!isCounting) await pass.judge.prepare(batch)
    const verdicts = await pMap(batch, handle, { concurrency })
    pass.signal.throwIfAborted()
    if (verdicts.some((verdict) => verdict?.state === 'left-behind'))
      await pass.origin.requireAvailable(pass.signal)
    for (const [at, entry] of batch.entries()) {
      countEntry(progress, entry, verdicts[at])
      progress.lastPath = entry.origin
    }
    // The copy continues at a position that may have shifted, so its count proves nothing.
    if (progress.phase !== 'copying')
      progress.entriesMax = Math.max(progress.entriesMax, progress.done - progress.hiddenCount)
  }

  async #copy({ scope, bucket, judge, signal, bytes }: Pass, item: SourceItem): Promise<Verdict> {
    await this.#lookups.take(1, signal)
    const verdict = await judge.judge(item)
    if (!isUncopied(verdict)) return verdict
    const oversize = oversizeOf(scope, item)
    if (oversize !== undefined) return leftBehind('too-large', oversize)
    // A file that the bucket refuses for its size is not read.
    if (item.sizeBytes <= (bucketOf(scope).acceptedImages?.bytesMax ?? Infinity))
      await bytes?.take(item.sizeBytes, signal)
    const outcome = await this.#origins.copy(bucket, item.name, item)
    if (outcome === 'stored') return { state: 'copied' }
    return outcome === 'missing'
      ? leftBehind('invalid-name', unreachableName)
      : leftBehind('not-accepted', outcome.refusal)
  }

  async #finishPass({ bucket, setting: origin }: Pass, progress: OriginProgress): Promise<void> {
    const { tree, watch } = this.#context
    const { name, namespace } = bucket
    const { phase, done, doneBytes, hiddenCount, failed, causes, entriesMax } = progress
    const entries = done - hiddenCount
    const move = { program: programFor(watch.snapshot), bucket: name, origin }
    const problem =
      failed.count > 0 ? describeFailures(failed) : describeShrinkage(move, { entriesMax, entries })
    const problemBefore = phase === 'verifying' ? problem : undefined
    const finished = {
      ...progress,
      total: done,
      totalBytes: doneBytes,
      causesBefore: causes,
      problemBefore,
    }
    if (phase === 'verifying' && problem === undefined) {
      await saveProgress(tree, bucket, finished)
      await markOriginCopied(tree, { name, origin, nowMs: Date.now() }, { actor: processActor('library') })
      return
    }
    if (phase === 'verifying' && watch.snapshot.buckets.get(name)?.origin?.changedAtMs === origin.changedAtMs)
      this.#restUntilMs.set(namespace, performance.now() + repeatMs)
    await saveProgress(tree, bucket, beginPass(finished, phase === 'counting' ? 'copying' : 'verifying'))
    this.#hasMore = true
  }
}

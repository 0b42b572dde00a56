// Copies what nobody has requested from the origins, on the leading coordinator. It counts the files, copies them, and then checks in a
// further pass that the bucket has a copy or a later write of every name.
import { markOriginCopied, type NamedBucket, processActor } from '@backpack/cluster-model'
import { codeOf, messageOf } from '@backpack/protocol'
import { anySignal, type PeriodicJob, Throttle } from '@backpack/system'
import type { Origin, SourceEntry, SourceItem } from '@backpack/transfer'
import { setMaxListeners } from 'node:events'
import pMap from 'p-map'
import { bucketOf } from '../../consistency/current-bucket.js'
import { findName, liveIn } from '../../consistency/find-name.js'
import { fetchedVersionOf, isMoving } from '../../origin-reader.js'
import { type BucketWriteContext, type BucketWriteScope, storedNameOf } from '../objects/bucket-scope.js'
import { addTo, beginPass, type OriginProgress, readProgress, saveProgress } from './origin-progress.js'
import type { Origins } from './origins.js'

const retryMs = 5_000
/** The rest before a pass that retries the objects which have failed. */
const repeatMs = 60_000
const saveEveryMs = 2_000
const batchEntries = 64
/** Half of an origin's slots stay free for clients. */
const concurrency = 8
const lookupsPerSecond = 2_000

interface Pass {
  readonly scope: BucketWriteScope
  readonly bucket: NamedBucket
  readonly origin: Origin
  readonly signal: AbortSignal
  readonly bytes: Throttle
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
    progress.problem = undefined
    try {
      const origin = await this.#origins.open(bucket)
      const bytes = new Throttle(bucket.origin?.bytesPerSecond, { burstMs: 1_000 })
      if (await this.#pass({ scope, bucket, origin, signal, bytes }, progress))
        await this.#finishPass(bucket, progress)
    } catch (error) {
      this.#hasMore ||= signal.aborted
      if (signal.aborted) return
      await saveProgress(tree, bucket, { ...progress, endsAtMs: undefined, problem: messageOf(error) })
      throw error
    } finally {
      stopWatching()
    }
  }

  /** Returns whether it has reached the end. Nothing writes to the origin, so a number of entries identifies a position. */
  async #pass(pass: Pass, progress: OriginProgress): Promise<boolean> {
    const { scope, bucket, origin, signal } = pass
    const { tree, leadership } = this.#context
    const begun = { atMs: performance.now(), doneBytes: progress.doneBytes }
    let savedAtMs = begun.atMs
    await origin.requireAvailable(signal)
    for await (const batch of batchesOf(origin.entries(signal), progress.done)) {
      signal.throwIfAborted()
      if (!leadership.isLeader || bucketOf(scope).origin?.changedAtMs !== bucket.origin?.changedAtMs)
        return false
      await this.#handleBatch(pass, batch, progress)
      if (batch.length > 0) this.#job.noteSuccess()
      if (performance.now() - savedAtMs < saveEveryMs) continue
      savedAtMs = performance.now()
      const share =
        (progress.doneBytes - begun.doneBytes) / Math.max(1, progress.totalBytes - progress.doneBytes)
      progress.endsAtMs = share > 0 ? Math.round(Date.now() + (savedAtMs - begun.atMs) / share) : undefined
      await saveProgress(tree, bucket, progress)
    }
    // A listing also ends when it is aborted, or when the directory is unmounted.
    signal.throwIfAborted()
    await origin.requireAvailable(signal)
    return true
  }

  /** Changes the progress only if the whole batch is done. */
  async #handleBatch(pass: Pass, batch: readonly SourceEntry[], progress: OriginProgress): Promise<void> {
    const handle = async (entry: SourceEntry): Promise<Trouble | undefined> => {
      if (entry.kind === 'rejection') return { kind: entry.outcome, reason: entry.reason }
      return progress.phase === 'counting' ? undefined : this.#copy(pass, entry)
    }
    const troubles = await pMap(batch, handle, { concurrency })
    if (troubles.some((trouble) => trouble?.kind === 'failed'))
      await pass.origin.requireAvailable(pass.signal)
    for (const [at, entry] of batch.entries()) {
      const trouble = troubles[at]
      if (trouble !== undefined) addTo(progress[trouble.kind], entry.origin, trouble.reason)
      progress.done++
      progress.doneBytes += entry.kind === 'item' ? entry.sizeBytes : 0
    }
  }

  async #copy({ scope, bucket, signal, bytes }: Pass, item: SourceItem): Promise<Trouble | undefined> {
    try {
      await this.#lookups.take(1, signal)
      const lookup = await findName(scope, storedNameOf(scope, item.name))
      const live = liveIn(lookup)
      const isFetched = bucket.origin !== undefined && live?.version === fetchedVersionOf(bucket.origin)
      if (isFetched && live.blob.sizeBytes !== item.sizeBytes)
        return {
          kind: 'failed',
          reason: 'It has changed in the origin since it was copied. Upload the right version',
        }
      if (lookup.newest !== undefined) return undefined
      await bytes.take(item.sizeBytes, signal)
      const outcome = await this.#origins.copy(bucket, item.name, item)
      if (outcome === 'stored') return undefined
      return {
        kind: 'refused',
        reason: outcome === 'missing' ? 'It is listed, but cannot be read by its name' : outcome.refusal,
      }
    } catch (error) {
      const code = codeOf(error)
      if (code === 'NAME_INVALID' || code === 'NAME_TOO_LONG')
        return { kind: 'refused', reason: messageOf(error) }
      if (code === 'ORIGIN_AWAY' || code === 'IMAGE_FAILED')
        return { kind: 'failed', reason: messageOf(error) }
      throw error
    }
  }

  async #finishPass(bucket: NamedBucket, progress: OriginProgress): Promise<void> {
    const { tree } = this.#context
    const { name, namespace, origin } = bucket
    const { of, phase, done: total, doneBytes: totalBytes, failed } = progress
    // With fewer entries than before, a part of the origin may be unmounted.
    if (phase !== 'counting' && total < progress.total)
      addTo(failed, origin?.source ?? '', `It had ${progress.total} entries, and now has ${total}`)
    if (phase === 'verifying' && failed.count === 0 && origin !== undefined) {
      await saveProgress(tree, bucket, progress)
      await markOriginCopied(tree, { name, origin, nowMs: Date.now() }, { actor: processActor('library') })
      return
    }
    const totals = phase !== 'counting' && total < progress.total ? progress : { of, total, totalBytes }
    const next = beginPass(totals, phase === 'counting' ? 'copying' : 'verifying')
    if (phase === 'verifying') {
      next.problem = `${failed.count} could not be copied, such as ${failed.examples.join('; ')}`
      this.#restUntilMs.set(namespace, performance.now() + repeatMs)
    }
    await saveProgress(tree, bucket, next)
    this.#hasMore = true
  }
}

interface Trouble {
  readonly kind: 'skipped' | 'refused' | 'failed'
  readonly reason: string
}

async function* batchesOf(
  entries: AsyncIterable<SourceEntry>,
  skipped: number,
): AsyncGenerator<SourceEntry[]> {
  let batch: SourceEntry[] = []
  let count = 0
  for await (const entry of entries) {
    if (count++ >= skipped) batch.push(entry)
    // An empty batch lets the caller stop while the finished entries are skipped.
    if (count % batchEntries !== 0) continue
    yield batch
    batch = []
  }
  yield batch
}

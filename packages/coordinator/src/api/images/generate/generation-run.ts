// Works on a generation from its saved cursor, until it ends or must wait. Several photos are rendered at once, but they are counted in the
// order of the scan, so a saved cursor never passes an unfinished photo.
import type { Variant } from '@backpack/images'
import { ClusterError, codeOf, detailOf, messageOf } from '@backpack/protocol'
import { anySignal, noteProgress, ProgressMeter, sleepUnlessAborted, ThreadSlices } from '@backpack/system'
import { once } from 'node:events'
import { Readable } from 'node:stream'
import {
  type Generation,
  type GenerationProgress,
  type Original,
  readGeneration,
  saveGeneration,
  type ScanItem,
} from '../../../core/index.js'
import { keyOf } from '../variant-key.js'
import { toStoredVariant } from '../stored-form.js'
import { CacheFull, CacheRoom, chargedBytesOf } from './cache-room.js'
import {
  chooseVariants,
  findCurrent,
  findMissing,
  type GenerationContext,
  isOtherFile,
  isTemporary,
  renderVariants,
} from './photo-variants.js'

type Outcome = 'generated' | 'present' | 'changed' | 'notImages' | { readonly failure: string }

/** Beside one photo for each image process. */
const queuedMax = 2
/** How far the scan may run ahead of a slow photo. */
const uncountedMax = 10_000
/** A larger original is read in its turn, when the pool has memory for it. Its seek costs little beside its transfer. */
const bufferedBytesMax = 8 * 1024 ** 2
const namedMax = 20
const reasonLengthMax = 300
/** For a photo with one of these errors, or whose variants no store took. */
const attemptsMax = 2
const passingCodes: ReadonlySet<string | undefined> = new Set(['IMAGE_FAILED', 'OUT_OF_RESOURCES'])
const checkMs = 1_000
/** Each save syncs the tree, so they become rarer as the generation gets older. */
const saveMs = { max: 10_000, ofAge: 1 / 10 }
/** These end the generation: only its owner can correct them. */
const lastingCodes: ReadonlySet<string | undefined> = new Set([
  'BUCKET_UNKNOWN',
  'MARK_MISSING',
  'REQUEST_INVALID',
  'SIZE_INVALID',
])

export class GenerationRun {
  readonly #context: GenerationContext
  readonly #jobSignal: AbortSignal
  readonly #generation: Generation
  readonly #progress: GenerationProgress
  /** Aborts with the first error that concerns more than one photo. */
  readonly #ended = new AbortController()
  readonly #room: CacheRoom
  readonly #meter = new ProgressMeter()
  readonly #rendering = new Set<Promise<unknown>>()
  /** Resolves when all items so far are counted, or one of them has failed. */
  #counted: Promise<void> = Promise.resolve()
  #uncounted = 0

  constructor(context: GenerationContext, generation: Generation) {
    this.#context = { ...context, signal: anySignal([context.signal, this.#ended.signal]) }
    this.#jobSignal = context.signal
    this.#generation = generation
    this.#progress = structuredClone(generation.progress)
    this.#room = new CacheRoom(context.core)
  }

  /** Throws the errors of the tree, and unexpected ones. The generation then continues in a later run. */
  async run(): Promise<void> {
    const { core, signal } = this.#context
    const saving = this.#keepSaving().catch((error: unknown) => this.#fail(error))
    // A stop or a cancellation does not wait for a slow image.
    const work = this.#scan().then(
      () => 'finished' as const,
      (error: unknown) => this.#fail(error),
    )
    const isFinished = !signal.aborted && (await Promise.race([work, once(signal, 'abort')])) === 'finished'
    const error: unknown = this.#ended.signal.reason
    this.#ended.abort()
    await saving
    const { bucket } = this.#generation
    if (error instanceof CacheFull || lastingCodes.has(codeOf(error))) {
      const reason =
        error instanceof CacheFull
          ? `It would have evicted other variants. ${error.message}`
          : messageOf(error)
      core.log.warn({ bucket, reason }, 'generating variants has stopped')
      return this.#save({ state: 'stopped', reason })
    }
    if (isFinished && error === undefined) {
      const { generated, failed } = this.#progress
      core.log.info({ bucket, generated, failed }, 'generating variants has finished')
      return this.#save({ state: 'finished' })
    }
    if (!core.status.isLeader) return
    if (error === undefined) return this.#save({})
    const reason =
      codeOf(error) === undefined
        ? 'It has failed, and will be repeated: see the log'
        : `It is waiting. ${messageOf(error)}`
    const isSaved =
      reason === this.#generation.reason && this.#progress.cursor === this.#generation.progress.cursor
    if (!isSaved || Math.abs(Date.now() - this.#generation.savedAtMs) > saveMs.max)
      await this.#save({ reason })
    // A move can take days, and a store that is down has its own alarm.
    if (!isTemporary(error)) throw error as Error
  }

  get #done(): number {
    const { generated, present, changed, notImages, failed } = this.#progress
    return generated + present + changed + notImages + failed
  }

  #save(changes: Partial<Generation>): Promise<void> {
    const state = {
      reason: undefined,
      restMs: this.#meter.remainingMs,
      progress: structuredClone(this.#progress),
    }
    return saveGeneration(this.#context.core.tree, { ...this.#generation, ...state, ...changes })
  }

  /** Ends the run if it was cancelled, or if another coordinator leads. Throws the errors of the tree. */
  async #keepSaving(): Promise<void> {
    const { core, signal } = this.#context
    const { id, startedAtMs, objects } = this.#generation
    let savedAtMs = performance.now()
    this.#meter.note(this.#done, objects)
    while (await sleepUnlessAborted(checkMs, { signal })) {
      const present = await readGeneration(core.tree)
      if (present?.id !== id || present.state !== 'running' || !core.status.isLeader)
        throw new ClusterError('COORDINATOR_BUSY', 'Another coordinator continues it')
      if (performance.now() - savedAtMs < Math.min(saveMs.max, saveMs.ofAge * (Date.now() - startedAtMs)))
        continue
      savedAtMs = performance.now()
      this.#meter.note(this.#done, objects)
      await this.#save({})
    }
  }

  async #scan(): Promise<void> {
    const { core, images, signal } = this.#context
    const { bucket: name, namespace, prefix } = this.#generation
    const bucket = core.bucket(name)
    if (core.snapshot().buckets.get(name)?.namespace !== namespace)
      throw new ClusterError('BUCKET_UNKNOWN', `Bucket ${name} was removed`)
    const slices = new ThreadSlices()
    try {
      for await (const item of bucket.scan({ prefix, cursor: this.#progress.cursor, signal })) {
        signal.throwIfAborted()
        if (item.kind === 'object') {
          const { outcome } = await this.#begin(item, bucket.storedName(item.photo.name))
          this.#count(item.cursor, item.photo.name, outcome)
        } else if (item.kind === 'lost') this.#count(item.cursor, item.name, { failure: item.reason })
        else this.#count(item.cursor, '', undefined)
        while (this.#rendering.size >= images.config.limits.workers + queuedMax)
          await Promise.race(this.#rendering)
        if (this.#uncounted >= uncountedMax) await this.#counted
        if (slices.isOver) await slices.next()
      }
    } finally {
      await this.#counted
    }
    signal.throwIfAborted()
  }

  /** Resolves when the scan may continue. */
  async #begin(
    item: ScanItem & { kind: 'object' },
    name: string,
  ): Promise<{ outcome: Outcome | Promise<Outcome> }> {
    const {
      core,
      images: { config },
    } = this.#context
    const { photo } = item
    const { buckets, shards } = core.snapshot()
    const shard = shards.get(photo.shardId)
    if (shard === undefined) return { outcome: 'changed' }
    if (isOtherFile(config, photo)) return { outcome: 'notImages' }
    let bytes: Buffer | undefined
    const original: Original = {
      shard,
      photo: { ...photo, name },
      open: async () =>
        bytes === undefined ? (await this.#findUnchanged(original))?.open() : Readable.from([bytes]),
    }
    // The bucket's watermark can change while the generation runs.
    const wanted = chooseVariants(
      config,
      this.#generation.variants,
      buckets.get(this.#generation.bucket)?.requiredMark,
    )
    const missing = await findMissing(core, original, wanted)
    if (missing.length === 0) return { outcome: 'present' }
    // After a failure, the read in its turn tries the other copies.
    if (photo.sizeBytes <= bufferedBytesMax)
      bytes = await item
        .open()
        .toArray()
        .then(
          (chunks: Buffer[]) => Buffer.concat(chunks),
          () => undefined,
        )
    const outcome = this.#generate(original, missing).catch((error: unknown) => {
      if (detailOf(error, 'damaged') !== true) throw error
      return { failure: messageOf(error) }
    })
    const rendering: Promise<unknown> = outcome
      .catch((error: unknown) => this.#fail(error))
      .finally(() => this.#rendering.delete(rendering))
    this.#rendering.add(rendering)
    return { outcome }
  }

  /** What fails after a stop or a cancellation is a consequence of that. */
  #fail(error: unknown): void {
    if (!this.#context.signal.aborted) this.#ended.abort(error)
  }

  async #generate(original: Original, missing: readonly Variant[], attempt = 1): Promise<Outcome> {
    const { core, signal } = this.#context
    const { pictures, problem } = await renderVariants(this.#context, original, missing, 'bulk')
    const stored = new Set<Variant>()
    for (const { variant, picture } of pictures) {
      signal.throwIfAborted()
      const bytes = chargedBytesOf(original.photo.name, picture.data.length)
      const store = () => core.variants.store(original, keyOf(variant), toStoredVariant(picture))
      if (
        !(await this.#room.use(
          original.shard,
          { bytes, restBytes: this.#restBytes(bytes * missing.length) },
          store,
        ))
      )
        continue
      stored.add(variant)
      this.#progress.variants++
      this.#progress.variantBytes += picture.data.length
    }
    if (problem === 'changed' || problem === 'not an image')
      return problem === 'changed' ? problem : 'notImages'
    if (problem === undefined && stored.size === pictures.length) return 'generated'
    if (problem === undefined && (await this.#findUnchanged(original)) === undefined) return 'changed'
    if (attempt < attemptsMax && (problem === undefined || passingCodes.has(codeOf(problem.error))))
      return this.#generate(
        original,
        missing.filter((variant) => !stored.has(variant)),
        attempt + 1,
      )
    return {
      failure: problem === undefined ? 'No store has accepted its variants' : messageOf(problem.error),
    }
  }

  /** An estimate of what the remaining objects need in one shard. */
  #restBytes(bytesEach: number): number {
    const { bucket, objects } = this.#generation
    const { generated, variantBytes } = this.#progress
    const shards = this.#context.core.snapshot().buckets.get(bucket)?.shards.length ?? 1
    return (
      (Math.max(0, objects - this.#done) * Math.max(bytesEach, variantBytes / Math.max(1, generated))) /
      shards
    )
  }

  async #findUnchanged({ photo }: Original): Promise<Original | undefined> {
    const current = await findCurrent(this.#context.core, photo.name)
    return current?.photo.version === photo.version ? current : undefined
  }

  #count(cursor: string, name: string, pending: Outcome | Promise<Outcome> | undefined): void {
    const { core, signal } = this.#context
    const progress = this.#progress
    const count = (outcome: Outcome | undefined) => {
      if (signal.aborted) return
      this.#uncounted--
      progress.cursor = cursor
      noteProgress(this.#jobSignal)
      if (typeof outcome === 'string') progress[outcome]++
      if (outcome === 'notImages' && progress.notImageNames.length < namedMax)
        progress.notImageNames.push(name)
      if (typeof outcome !== 'object') return
      const reason = outcome.failure.slice(0, reasonLengthMax)
      progress.failed++
      if (progress.failures.length < namedMax) progress.failures.push({ name, reason })
      core.log.info(
        { bucket: this.#generation.bucket, name, reason },
        'the variants of a photo were not generated',
      )
    }
    this.#uncounted++
    this.#counted = this.#counted.then(() => pending).then(count, (error: unknown) => this.#fail(error))
  }
}

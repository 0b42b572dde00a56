// Finds the variants whose originals are gone. It reclaims their space, and overwrites them if the store has promised that.
import { anySignal, type PeriodicJob, Throttle } from '@backpack/system'
import { NeedleWriter } from '../engine/blob/write-needles.js'
import type { CompactOptions } from '../maintenance/compact/compactor.js'
import { erasureTimes } from '../maintenance/erase/erasure-times.js'
import { StoreError } from '../errors.js'
import type { StoreContext } from '../open-context.js'
import type { IndexRecord } from '../engine/volume/index-format.js'
import { markAnew, marks, type Originals } from './originals.js'
import { variantLimits, type VariantRing, twinOf } from './variant-ring.js'
import { draftOfCopy, overwriteVariant, whileOpen } from './variant-needles.js'
import type { VariantVolume } from './variant-volume.js'

/** So that reads and writes keep most of the disk. */
const ownBytesPerSecondMax = 32 * 1024 * 1024
const firstErasureAfterMs = 1_000

export type SweeperContext = Originals & Pick<StoreContext, 'options' | 'jobs' | 'retention'>

export class VariantSweeper {
  readonly #context: SweeperContext
  readonly #ring: VariantRing
  readonly #closing = new AbortController()
  readonly #jobs: PeriodicJob[] = []
  readonly #stopFollowing: () => void
  #erasure: PeriodicJob | undefined
  #compaction: { readonly done: Promise<unknown>; readonly stop: AbortController | undefined } | undefined

  constructor(context: SweeperContext, ring: VariantRing) {
    this.#context = context
    this.#ring = ring
    const { compactGarbageRatio: garbageRatioMin, compactIntervalMs } = context.options
    if (garbageRatioMin !== undefined)
      this.#startJob(
        'variant-compaction',
        () => compactIntervalMs,
        (signal) => this.#compactAutomatically(garbageRatioMin, signal),
      )
    this.#stopFollowing = context.retention.onChange(() => this.#scheduleErasure())
    this.#scheduleErasure()
  }

  /** Returns the bytes that were reclaimed, or would be. Throws STORE_BUSY, STORE_CLOSED, KEY_MAP_AWAY and the reason of the signal. */
  async compact(options: CompactOptions): Promise<number> {
    while (this.#compaction !== undefined) {
      const { stop, done } = this.#compaction
      if (stop === undefined) throw new StoreError('STORE_BUSY', 'Another compaction is running')
      stop.abort()
      await done
    }
    return this.#start(options, undefined)
  }

  /** When it resolves, it does not touch the directory any more. */
  async close(): Promise<void> {
    this.#stopFollowing()
    this.#closing.abort(new StoreError('STORE_CLOSED', 'The store is closed'))
    await Promise.all([...this.#jobs.map((job) => job.close()), this.#compaction?.done])
  }

  /** The job exists from the first erasure period on, and rests while there is none. */
  #scheduleErasure(): void {
    const { retention } = this.#context
    if (retention.eraseAfterMs === undefined) return
    // A photo that is restored gets a new version, so its variants need not wait for that.
    const waitMs = () => {
      const { eraseAfterMs } = retention
      return eraseAfterMs === undefined ? undefined : erasureTimes({ eraseAfterMs }).everyMs
    }
    const erase = (signal: AbortSignal) => this.#forEach((volume) => this.#erase(volume, signal), signal)
    this.#erasure ??= this.#startJob('variant-erasure', waitMs, erase)
    this.#erasure.runWithin(Math.min(firstErasureAfterMs, waitMs() ?? 0))
  }

  #startJob(
    name: string,
    waitMs: () => number | undefined,
    work: (signal: AbortSignal) => Promise<void>,
  ): PeriodicJob {
    const { keyMap, jobs } = this.#context
    const job = jobs.start({
      name,
      failure: 'the search for old variants ended early, and will be retried',
      waitMs,
      run: async (signal) => (keyMap.ready() ? work(signal) : 'skipped'),
    })
    this.#jobs.push(job)
    return job
  }

  /** An automatic compaction yields to an explicitly requested one. */
  async #compactAutomatically(garbageRatioMin: number, closed: AbortSignal): Promise<void> {
    if (this.#compaction !== undefined) return
    const stop = new AbortController()
    const options = {
      garbageRatioMin,
      bytesPerSecondMax: ownBytesPerSecondMax,
      signal: anySignal([stop.signal, closed]),
    }
    await this.#start(options, stop).catch((error: unknown) => {
      if (!stop.signal.aborted) throw error
    })
  }

  #start(options: CompactOptions, stop: AbortController | undefined): Promise<number> {
    const running = this.#compact(options).finally(() => {
      this.#compaction = undefined
    })
    this.#compaction = { done: running.catch(() => undefined), stop }
    return running
  }

  async #compact(options: CompactOptions): Promise<number> {
    const { garbageRatioMin = 0.25, dryRun = false, bytesPerSecondMax = Number.POSITIVE_INFINITY } = options
    const signal = anySignal([this.#closing.signal, options.signal ?? this.#closing.signal])
    const { eraseAfterMs = Number.POSITIVE_INFINITY } = this.#context.retention
    let regainedBytes = 0
    await this.#forEach(async (variants) => {
      let deadBytes = 0
      for await (const { record } of this.#dead(variants, signal)) deadBytes += record.lengthBytes
      if (deadBytes === 0 || deadBytes < garbageRatioMin * variants.volume.usedBytes) return
      // Nothing is erased in a copy before it is complete, so it gets a quarter of the promised time at most.
      const bytesPerSecondMin = (variants.volume.usedBytes / (eraseAfterMs / 4)) * 1000
      const throttle = new Throttle(Math.max(bytesPerSecondMax, bytesPerSecondMin))
      if (!dryRun) await this.#shrink(variants, deadBytes, throttle, signal)
      regainedBytes += deadBytes
    }, signal)
    return regainedBytes
  }

  /** A volume on which the work fails is removed. That achieves the purpose of the work, too. */
  async #forEach(work: (volume: VariantVolume) => Promise<void>, signal: AbortSignal): Promise<void> {
    const ring = this.#ring
    await ring.loaded
    for (const { volume } of ring.volumes) {
      signal.throwIfAborted()
      const variants = ring.volumes.find(({ volume: { id } }) => id === volume.id || id === twinOf(volume.id))
      if (variants === undefined) continue
      try {
        await work(variants)
      } catch (err) {
        signal.throwIfAborted()
        if (err instanceof StoreError && err.code.startsWith('KEY_MAP_')) throw err
        if (await ring.drop(variants))
          this.#context.options.log.warn(
            { err, volumeId: volume.id },
            'a variant volume failed, and is removed',
          )
      }
    }
  }

  /** Brings the marks up to date, and yields the records that are no longer needed, with their numbers in the log. */
  async *#dead(
    variants: VariantVolume,
    signal: AbortSignal,
  ): AsyncGenerator<{ record: IndexRecord; at: number }> {
    for await (const { first, records } of variants.pages()) {
      const before = variants.marks.slice(first, first + records.length)
      const after = await markAnew(this.#context, { records, before }, signal)
      for (const [index, record] of records.entries()) {
        const at = first + index
        if ((variants.marks[at] as number) >= 0) {
          const latest = this.#ring.find(record)
          const isLatest =
            latest?.volume === variants.volume && latest.entry.offsetBytes === record.offsetBytes
          variants.marks[at] = isLatest ? (after[index] as number) : marks.dead
        }
        if ((variants.marks[at] as number) < 0) yield { record, at }
      }
    }
  }

  async #erase(variants: VariantVolume, signal: AbortSignal): Promise<void> {
    const { file } = variants.volume
    const throttle = new Throttle(ownBytesPerSecondMax)
    let mustSync = false
    try {
      for await (const { record, at } of this.#dead(variants, signal)) {
        if (variants.marks[at] === marks.erased) continue
        mustSync = true
        await whileOpen(file, () => overwriteVariant(file, record))
        variants.marks[at] = marks.erased
        await throttle.take(record.lengthBytes, signal)
      }
    } finally {
      if (mustSync) await whileOpen(file, () => file.file.dataSync())
    }
  }

  async #shrink(
    old: VariantVolume,
    deadBytes: number,
    throttle: Throttle,
    signal: AbortSignal,
  ): Promise<void> {
    const ring = this.#ring
    const { options } = this.#context
    const { file } = old.volume
    if (await ring.drop(old, () => old.volume.usedBytes === deadBytes)) return
    // The copy must not take the space that photos need either.
    const { freeBytes, totalBytes } = await options.files.space(options.path)
    const lackingBytes =
      variantLimits(totalBytes, options).freeBytesMin + old.diskBytes - deadBytes - freeBytes
    if (lackingBytes > 0) await ring.free(lackingBytes)
    if (!ring.volumes.includes(old)) return
    const copy = await ring.create(twinOf(file.id))
    const writer = new NeedleWriter()
    let next = 0
    const copyRest = async (copyThrottle?: Throttle) => {
      for await (const { records } of old.pages(next)) {
        for (const record of records) {
          const mark = old.marks[next++] as number
          if (mark < 0) continue
          await whileOpen(file, async () => {
            const draft = await draftOfCopy(file, record)
            if (draft !== undefined) await copy.append(writer, draft, mark)
          })
          await copyThrottle?.take(record.lengthBytes, signal)
        }
      }
    }
    let isReplaced = false
    try {
      await copyRest(throttle)
      // Variants may have arrived meanwhile. New ones wait only for the few that arrive while these are copied.
      await copyRest()
      isReplaced = await ring.replace(old, copy, copyRest)
    } finally {
      if (!isReplaced) await ring.discard(copy)
    }
  }
}

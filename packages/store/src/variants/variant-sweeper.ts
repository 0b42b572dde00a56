// Finds the variants whose originals are gone. It reclaims their space, and overwrites them if the store has promised that.
import { anySignal, noteProgress, type PeriodicJob, Throttle } from '@backpack/system'
import { NeedleWriter } from '../engine/blob/write-needles.js'
import type { CompactOptions } from '../maintenance/compact/compactor.js'
import { erasureTimes } from '../maintenance/erase/erasure-times.js'
import { StoreError } from '../errors.js'
import type { StoreContext } from '../open-context.js'
import type { DiskShare } from '../engine/disk/disk-share.js'
import { markAnew, marks, type Originals, presumedMark } from './originals.js'
import { variantLimits } from './variant-limits.js'
import { type VariantRing, twinOf } from './variant-ring.js'
import { draftOfCopy, overwriteVariant, whileOpen } from './variant-needles.js'
import type { NumberedRecord, RecordFilter, VariantVolume } from './variant-volume.js'

/** So that reads and writes keep most of the disk. */
const ownBytesPerSecondMax = 32 * 1024 * 1024
const firstErasureAfterMs = 1_000
/** A job looks at about so many variants in an hour, however large the cache is. Only a short erasure period takes more. */
const countPerRun = 2_000_000
const hourMs = 3_600_000
/** So many variants of a volume show its garbage to within a few percent. */
const sampleCount = 512
/** Under a very short erasure period, a busy moment must not cost the cache. */
const erasureMsMin = 600_000

export type SweeperContext = Originals & Pick<StoreContext, 'options' | 'jobs' | 'retention' | 'disk'>

interface Search {
  readonly signal: AbortSignal
  /** Other records are left out. */
  readonly isChosen?: RecordFilter
  readonly share?: DiskShare | undefined
  /** As in performance.now(). The search fails after this time. */
  readonly deadlineMs?: () => number
}

export class VariantSweeper {
  readonly #context: SweeperContext
  readonly #ring: VariantRing
  readonly #closing = new AbortController()
  readonly #jobs: PeriodicJob[] = []
  readonly #stopFollowing: () => void
  #erasure: PeriodicJob | undefined
  #hasErased = false
  /** Automatic compaction continues after the volume with this id. */
  #sampledId = 0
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
    if (retention.erasesWithinMs === undefined) return
    // A photo that is restored gets a new version, so its variants need not wait for that.
    const waitMs = () => {
      const { erasesWithinMs: eraseAfterMs } = retention
      if (eraseAfterMs === undefined) return undefined
      const pacedMs = (this.#ring.usage.count / countPerRun) * hourMs
      return Math.max(erasureTimes({ eraseAfterMs }).everyMs, Math.min(pacedMs, eraseAfterMs / 8))
    }
    this.#erasure ??= this.#startJob('variant-erasure', waitMs, (signal) => this.#eraseAll(signal))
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
    const running = this.#compact(options, stop !== undefined).finally(() => {
      this.#compaction = undefined
    })
    this.#compaction = { done: running.catch(() => undefined), stop }
    return running
  }

  async #compact(options: CompactOptions, isAutomatic: boolean): Promise<number> {
    const { garbageRatioMin = 0.25, dryRun = false, bytesPerSecondMax = Number.POSITIVE_INFINITY } = options
    const signal = anySignal([this.#closing.signal, options.signal ?? this.#closing.signal])
    const { erasesWithinMs: eraseAfterMs = Number.POSITIVE_INFINITY } = this.#context.retention
    let regainedBytes = 0
    const search = { signal, share: isAutomatic ? this.#context.disk.time.maintenance : undefined }
    await this.#ring.loaded
    const volumes = isAutomatic ? this.#nextVolumes() : this.#ring.volumes
    await this.#forEach(volumes, signal, async (variants) => {
      if (isAutomatic && !(await this.#mayHaveGarbage(variants, garbageRatioMin, search))) return
      const deadBytes = await this.#deadBytes(variants, search)
      if (deadBytes === 0 || deadBytes < garbageRatioMin * variants.volume.usedBytes) return
      // Nothing is erased in a copy before it is complete, so it gets a quarter of the promised time at most.
      const bytesPerSecondMin = (variants.volume.usedBytes / (eraseAfterMs / 4)) * 1000
      const throttle = new Throttle(Math.max(bytesPerSecondMax, bytesPerSecondMin))
      if (!dryRun) await this.#shrink(variants, deadBytes, throttle, signal)
      regainedBytes += deadBytes
    })
    return regainedBytes
  }

  /** The volumes for one automatic compaction. In a large cache they take turns. */
  #nextVolumes(): VariantVolume[] {
    const { volumes } = this.#ring
    const from = Math.max(
      0,
      volumes.findIndex(({ volume }) => volume.id > this.#sampledId),
    )
    const chosen: VariantVolume[] = []
    let count = 0
    for (const variants of [...volumes.slice(from), ...volumes.slice(0, from)]) {
      if (count >= countPerRun) break
      count += variants.count
      chosen.push(variants)
      this.#sampledId = variants.volume.id | 1
    }
    return chosen
  }

  /** Judges a large volume by a sample, because after a start each variant takes a lookup of its original. */
  async #mayHaveGarbage(variants: VariantVolume, ratioMin: number, search: Search): Promise<boolean> {
    const chance = sampleCount / variants.count
    if (chance >= 0.5) return true
    let sampledBytes = 0
    const isChosen: RecordFilter = (cursor) => {
      const isSampled = Math.random() < chance
      if (isSampled) sampledBytes += cursor.lengthBytes
      return isSampled
    }
    const deadBytes = await this.#deadBytes(variants, { ...search, isChosen })
    return deadBytes >= ratioMin * sampledBytes
  }

  async #deadBytes(variants: VariantVolume, search: Search): Promise<number> {
    let bytes = 0
    for await (const { record } of this.#dead(variants, search)) bytes += record.lengthBytes
    return bytes
  }

  /** A volume on which the work fails is removed. That achieves the purpose of the work, too. */
  async #forEach(
    volumes: readonly VariantVolume[],
    signal: AbortSignal,
    work: (volume: VariantVolume) => Promise<void>,
  ): Promise<void> {
    const ring = this.#ring
    for (const { volume } of volumes) {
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

  /** Brings the marks up to date, and yields the records that are no longer needed. */
  async *#dead(variants: VariantVolume, search: Search): AsyncGenerator<NumberedRecord> {
    const { signal, isChosen, share, deadlineMs } = search
    const markAt = (at: number) => variants.marks[at] as number
    // Nearly all originals are where they were. Their records are not even copied.
    const mayBeDead: RecordFilter = (cursor, at) => {
      if (isChosen?.(cursor, at) === false) return false
      if (markAt(at) >= 0 && !variants.lists(cursor)) variants.marks[at] = marks.dead
      return markAt(at) <= marks.unknown || markAt(at) !== presumedMark(this.#context.keyMap, cursor)
    }
    for await (const page of variants.pages(mayBeDead, share)) {
      noteProgress(signal)
      signal.throwIfAborted()
      if (deadlineMs !== undefined && performance.now() > deadlineMs())
        throw new Error('Its variants could not be checked within the erasure period')
      if (page.length === 0) continue
      const records = page.map(({ record }) => record)
      const after = await markAnew(
        this.#context,
        { records, before: page.map(({ at }) => markAt(at)) },
        search,
      )
      for (const [index, { record, at }] of page.entries()) {
        if (markAt(at) >= 0) variants.marks[at] = after[index] as number
        if (markAt(at) < 0) yield { record, at }
      }
    }
  }

  /**
   * The size of the cache must not delay erasure. So a pass gets a quarter of the promised time, and the volumes that it has not finished
   * by then are removed. It begins with the newest, which are worth most.
   */
  async #eraseAll(signal: AbortSignal): Promise<void> {
    const { keyMap, retention } = this.#context
    await this.#ring.loaded
    const startedAtMs = performance.now()
    const deadlineMs = () =>
      startedAtMs + Math.max(erasureMsMin, (retention.erasesWithinMs ?? Number.POSITIVE_INFINITY) / 4)
    const erase = (isChosen: RecordFilter) =>
      this.#forEach(this.#ring.volumes.toReversed(), signal, (variants) =>
        this.#erase(variants, {
          signal,
          deadlineMs,
          isChosen: (cursor, at) => variants.marks[at] !== marks.erased && isChosen(cursor, at),
        }),
      )
    // The first pass looks up the version of every original. Deleted photos need not wait for that.
    if (!this.#hasErased) await erase((cursor) => presumedMark(keyMap, cursor) === marks.dead)
    await erase(() => true)
    this.#hasErased = true
  }

  async #erase(variants: VariantVolume, search: Search): Promise<void> {
    const { file } = variants.volume
    const throttle = new Throttle(ownBytesPerSecondMax)
    let mustSync = false
    try {
      for await (const { record, at } of this.#dead(variants, search)) {
        mustSync = true
        await whileOpen(file, () => overwriteVariant(file, record))
        variants.marks[at] = marks.erased
        await throttle.take(record.lengthBytes, search.signal)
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
      for await (const page of old.pages((_, at) => at >= next)) {
        for (const { record } of page) {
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

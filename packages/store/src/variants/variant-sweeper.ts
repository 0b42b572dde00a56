// Finds the sizes whose originals are gone. It gives back their space, and overwrites them if the store has promised that.
import { setTimeout as delay } from 'node:timers/promises'
import type { BlobFinder } from '../engine/blob/blob-finder.js'
import { NeedleWriter } from '../engine/blob/write-needles.js'
import type { CompactOptions } from '../maintenance/compact/compactor.js'
import { erasureTimes } from '../maintenance/erase/erasure-times.js'
import { Pace } from '../maintenance/erase/throttle.js'
import { StoreError } from '../errors.js'
import type { StoreContext } from '../open-context.js'
import type { IndexRecord } from '../engine/volume/index-format.js'
import { markAnew, marks } from './originals.js'
import { variantLimits } from './variant-limits.js'
import { draftOfCopy, overwriteVariant, whileOpen } from './variant-needles.js'
import { type VariantRing, twinOf } from './variant-ring.js'
import type { VariantVolume } from './variant-volume.js'

/** So that reads and writes keep most of the disk. */
const ownBytesPerSecondMax = 32 * 1024 * 1024
const firstErasureAfterMs = 1_000
/** A longer timer would end at once. */
const waitMsMax = 2 ** 31 - 1

export interface SweeperContext extends Pick<StoreContext, 'options' | 'keyMap'> {
  readonly finder: BlobFinder
}

export class VariantSweeper {
  readonly #parts: SweeperContext
  readonly #ring: VariantRing
  readonly #closing = new AbortController()
  readonly #loops: Promise<void>[] = []
  #compaction: { readonly done: Promise<unknown>; readonly stop: AbortController | undefined } | undefined

  constructor(parts: SweeperContext, ring: VariantRing) {
    this.#parts = parts
    this.#ring = ring
    const { compactGarbageRatio: garbageRatioMin, compactIntervalMs, eraseAfterMs } = parts.options
    if (garbageRatioMin !== undefined)
      this.#loops.push(this.#repeat(() => this.#compactUnasked(garbageRatioMin), compactIntervalMs))
    if (eraseAfterMs !== undefined) {
      // A photo that is brought back gets a new version, so its sizes need not wait for that.
      const { everyMs } = erasureTimes({ eraseAfterMs })
      const erase = () => this.#forEach((volume) => this.#erase(volume), this.#closing.signal)
      this.#loops.push(this.#repeat(erase, everyMs, Math.min(everyMs, firstErasureAfterMs)))
    }
  }

  /** Returns the bytes that came back, or would. Throws STORE_BUSY, STORE_CLOSED, KEY_MAP_AWAY and the reason of the signal. */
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
    this.#closing.abort(new StoreError('STORE_CLOSED', 'The store is closed'))
    await Promise.all([...this.#loops, this.#compaction?.done])
  }

  async #repeat(work: () => Promise<void>, everyMs: number, firstMs = everyMs): Promise<void> {
    const { signal } = this.#closing
    const { keyMap, options } = this.#parts
    for (let waitMs = firstMs; !signal.aborted; waitMs = everyMs) {
      try {
        await delay(Math.min(waitMs, waitMsMax), undefined, { signal, ref: false })
        if (keyMap.ready()) await work()
      } catch (err) {
        if (!signal.aborted)
          options.log.warn({ err }, 'the search for old sizes ended early, and is tried again')
      }
    }
  }

  /** It gives way to a compaction that somebody asks for. */
  async #compactUnasked(garbageRatioMin: number): Promise<void> {
    if (this.#compaction !== undefined) return
    const stop = new AbortController()
    const options = { garbageRatioMin, bytesPerSecondMax: ownBytesPerSecondMax, signal: stop.signal }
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
    const signal = AbortSignal.any([this.#closing.signal, options.signal ?? this.#closing.signal])
    const { eraseAfterMs = Number.POSITIVE_INFINITY } = this.#parts.options
    let regainedBytes = 0
    await this.#forEach(async (sizes) => {
      let deadBytes = 0
      for await (const { record } of this.#dead(sizes, signal)) deadBytes += record.lengthBytes
      if (deadBytes === 0 || deadBytes < garbageRatioMin * sizes.volume.usedBytes) return
      // Nothing is erased in a copy before it is complete, so it gets a quarter of the promised time at most.
      const bytesPerSecondMin = (sizes.volume.usedBytes / (eraseAfterMs / 4)) * 1000
      const pace = new Pace(Math.max(bytesPerSecondMax, bytesPerSecondMin), signal)
      if (!dryRun) await this.#shrink(sizes, deadBytes, pace)
      regainedBytes += deadBytes
    }, signal)
    return regainedBytes
  }

  /** A volume on which the work fails is removed. That does whatever the work was for. */
  async #forEach(work: (volume: VariantVolume) => Promise<void>, signal: AbortSignal): Promise<void> {
    const ring = this.#ring
    await ring.loaded
    for (const { volume } of ring.volumes) {
      signal.throwIfAborted()
      const sizes = ring.volumes.find(({ volume: { id } }) => id === volume.id || id === twinOf(volume.id))
      if (sizes === undefined) continue
      try {
        await work(sizes)
      } catch (err) {
        signal.throwIfAborted()
        if (err instanceof StoreError && err.code.startsWith('KEY_MAP_')) throw err
        if (await ring.drop(sizes))
          this.#parts.options.log.warn(
            { err, volumeId: volume.id },
            'a volume of sizes failed, and is removed',
          )
      }
    }
  }

  /** Brings the marks up to date, and yields what nobody needs, with its number in the log. */
  async *#dead(
    sizes: VariantVolume,
    signal: AbortSignal,
  ): AsyncGenerator<{ record: IndexRecord; at: number }> {
    for await (const { first, records } of sizes.pages()) {
      const before = sizes.marks.slice(first, first + records.length)
      const after = await markAnew(this.#parts, { records, before }, signal)
      for (const [index, record] of records.entries()) {
        const at = first + index
        if ((sizes.marks[at] as number) >= 0) {
          const latest = this.#ring.find(record)
          const isLatest = latest?.volume === sizes.volume && latest.entry.offsetBytes === record.offsetBytes
          sizes.marks[at] = isLatest ? (after[index] as number) : marks.dead
        }
        if ((sizes.marks[at] as number) < 0) yield { record, at }
      }
    }
  }

  async #erase(sizes: VariantVolume): Promise<void> {
    const { signal } = this.#closing
    const { file } = sizes.volume
    const pace = new Pace(ownBytesPerSecondMax, signal)
    let mustSync = false
    try {
      for await (const { record, at } of this.#dead(sizes, signal)) {
        if (sizes.marks[at] === marks.erased) continue
        mustSync = true
        await whileOpen(file, () => overwriteVariant(file, record))
        sizes.marks[at] = marks.erased
        await pace.wrote(record.lengthBytes)
      }
    } finally {
      if (mustSync) await whileOpen(file, () => file.file.dataSync())
    }
  }

  async #shrink(old: VariantVolume, deadBytes: number, pace: Pace): Promise<void> {
    const ring = this.#ring
    const { options } = this.#parts
    const { file } = old.volume
    if (await ring.drop(old, () => old.volume.usedBytes === deadBytes)) return
    // The copy must not take what photos need either.
    const { freeBytes, totalBytes } = await options.files.space(options.path)
    const lackingBytes =
      variantLimits(totalBytes, options).freeBytesMin + old.diskBytes - deadBytes - freeBytes
    if (lackingBytes > 0) await ring.free(lackingBytes)
    if (!ring.volumes.includes(old)) return
    const copy = await ring.create(twinOf(file.id))
    const writer = new NeedleWriter()
    let next = 0
    const copyRest = async (paced?: Pace) => {
      for await (const { records } of old.pages(next)) {
        for (const record of records) {
          const mark = old.marks[next++] as number
          if (mark < 0) continue
          await whileOpen(file, async () => {
            const draft = await draftOfCopy(file, record)
            if (draft !== undefined) await copy.append(writer, draft, mark)
          })
          await paced?.wrote(record.lengthBytes)
        }
      }
    }
    let isReplaced = false
    try {
      await copyRest(pace)
      // Sizes may have come meanwhile. New ones wait only for the few that come while these are copied.
      await copyRest()
      isReplaced = await ring.replace(old, copy, copyRest)
    } finally {
      if (!isReplaced) await ring.discard(copy)
    }
  }
}

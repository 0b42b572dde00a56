// Overwrites the bytes of deleted and replaced needles in place, within the promised time.
import { noteProgress, type PeriodicJob, Throttle } from '@backpack/system'
import { isHeld } from '../compact/hold.js'
import type { MaintenanceContext } from '../maintenance-context.js'
import type { Volume } from '../../engine/volume/volume.js'
import type { ErasureRules, ErasureTimes } from './erasure-times.js'
import { VolumeErasure } from './volume-erasure.js'

const bytesPerSecondMax = 32 * 1024 * 1024
/** A store that has just started has other things to do. */
const firstPassAfterMs = 1_000

export class Eraser {
  readonly #context: MaintenanceContext
  readonly #eraseAfterMs: number
  readonly #rules: ErasureRules
  readonly #everyMs: number
  readonly #throttle = new Throttle(bytesPerSecondMax)
  readonly #erasures = new WeakMap<Volume, VolumeErasure>()
  readonly #job: PeriodicJob
  readonly #startedAtMs = performance.now()

  constructor(context: MaintenanceContext, rules: ErasureRules, eraseAfterMs: number) {
    this.#context = context
    this.#eraseAfterMs = eraseAfterMs
    this.#rules = rules
    this.#everyMs = Math.min(...[rules.ofPeriod, rules.ofRecords].map((times) => times?.everyMs ?? Infinity))
    this.#job = context.jobs.start({
      name: 'erasure',
      failure: 'erasing ended early, and will be retried',
      waitMs: () => this.#everyMs,
      run: () => this.#run(),
    })
    this.#job.runWithin(firstPassAfterMs)
  }

  /** When it resolves, it does not touch the directory any more. What is half erased is finished after the next start. */
  async close(): Promise<void> {
    await this.#job.close()
    await this.#context.deletionTimes.save(this.#context.volumes)
  }

  async #run(): Promise<'skipped' | void> {
    const { deletionTimes, volumes, keyMap, retention, clock } = this.#context
    // While the store was stopped, the periods may have grown, and erasure records may have become due. A pass that came too early would
    // postpone those by hours. The promised time leaves room to wait for one interval.
    const isAwaited = retention.isAwaited || (this.#rules.ofRecords !== undefined && clock.isAwaited)
    if (isAwaited && performance.now() - this.#startedAtMs < this.#everyMs) {
      this.#job.runWithin(firstPassAfterMs)
      return 'skipped'
    }
    const isReady = keyMap.ready()
    if (isReady) await this.#pass()
    await deletionTimes.save(volumes)
    if (!isReady) return 'skipped'
  }

  async #pass(): Promise<void> {
    const { volumes, trashHolds, options } = this.#context
    const { ofPeriod, ofRecords } = this.#rules
    for (const volume of volumes.all()) {
      try {
        const erasure = this.#erasureOf(volume)
        if (!erasure.isDue) continue
        noteProgress(this.#job.signal)
        // A backup or a rewind needs all needles to stay in place. Erasure waits for it, though not beyond the promised time.
        const isWaiting = trashHolds.isHeld || (await isHeld(options.path))
        const timesOf = (times: ErasureTimes | undefined) =>
          times && isWaiting ? { ...times, ageMs: times.heldAgeMs } : times
        const { mustMove, needles, bytes } = await erasure.run({
          ofPeriod: timesOf(ofPeriod),
          ofRecords: timesOf(ofRecords),
        })
        if (needles > 0) options.log.info({ volumeId: volume.id, needles, bytes }, 'deleted blobs erased')
        if (mustMove) await this.#move(volume)
      } catch (err) {
        if (this.#job.signal.aborted) return
        this.#job.noteFailure(err, { volumeId: volume.id })
      }
    }
  }

  #erasureOf(volume: Volume): VolumeErasure {
    let erasure = this.#erasures.get(volume)
    if (erasure === undefined) {
      const { signal } = this.#job
      const context = { ...this.#context, throttle: this.#throttle, signal, eraseAfterMs: this.#eraseAfterMs }
      erasure = new VolumeErasure(volume, context)
      this.#erasures.set(volume, erasure)
    }
    return erasure
  }

  /** Moves what is needed to another volume, and removes this one. */
  async #move({ id }: Volume): Promise<void> {
    const { compactor, options } = this.#context
    // The next pass tries again.
    if (compactor.isRunning) return compactor.hurry()
    const { volumes } = await compactor.run({
      garbageRatioMin: 0,
      isErasure: true,
      bytesPerSecondMax,
      signal: this.#job.signal,
      mayBeWorthIt: (volume) => volume.id === id,
    })
    for (const { volumeId, outcome } of volumes) {
      if (outcome === 'removed') continue
      options.log.warn({ volumeId, outcome }, 'a volume with deleted blobs cannot be removed')
    }
  }
}

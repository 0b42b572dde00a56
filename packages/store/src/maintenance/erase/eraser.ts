// Overwrites the bytes of deleted and replaced needles in place, within the promised time.
import { setTimeout as delay } from 'node:timers/promises'
import { isHeld } from '../compact/hold.js'
import type { MaintenanceContext } from '../maintenance-context.js'
import type { Volume } from '../../engine/volume/volume.js'
import { type ErasureTimes, erasureTimes } from './erasure-times.js'
import { Pace } from './throttle.js'
import { VolumeErasure } from './volume-erasure.js'

const bytesPerSecondMax = 32 * 1024 * 1024
/** A store that has just started has other things to do. */
const firstPassAfterMs = 1_000

export class Eraser {
  readonly #context: MaintenanceContext
  readonly #eraseAfterMs: number
  readonly #times: ErasureTimes
  readonly #closing = new AbortController()
  readonly #throttle = new Pace(bytesPerSecondMax, this.#closing.signal)
  readonly #erasures = new WeakMap<Volume, VolumeErasure>()
  readonly #running: Promise<void>

  constructor(context: MaintenanceContext, eraseAfterMs: number) {
    this.#context = context
    this.#eraseAfterMs = eraseAfterMs
    this.#times = erasureTimes({ ...context.options, eraseAfterMs })
    this.#running = this.#run()
  }

  /** When it resolves, it does not touch the directory any more. What is half erased is finished after the next start. */
  async close(): Promise<void> {
    this.#closing.abort()
    await this.#running
  }

  async #run(): Promise<void> {
    const { signal } = this.#closing
    const { everyMs } = this.#times
    const { deaths, volumes } = this.#context
    deaths.load()
    for (let waitMs = Math.min(everyMs, firstPassAfterMs); !signal.aborted; waitMs = everyMs) {
      await delay(waitMs, undefined, { signal, ref: false }).catch(() => undefined)
      if (!signal.aborted && this.#context.keyMap.ready()) await this.#pass()
      await deaths.save(volumes)
    }
  }

  async #pass(): Promise<void> {
    const { volumes, options } = this.#context
    const { ageMs, heldAgeMs, moveAgeMs } = this.#times
    for (const volume of volumes.all()) {
      try {
        const erasure = this.#erasureOf(volume)
        if (!erasure.isDue) continue
        const { mustMove, needles, bytes } = await erasure.run({
          // A backup needs all needles to stay in place. Erasure waits for it, though not beyond the promised time.
          ageMs: isHeld(options.path) ? heldAgeMs : ageMs,
          moveAgeMs,
        })
        if (needles > 0) options.log.info({ volumeId: volume.id, needles, bytes }, 'deleted blobs erased')
        if (mustMove) await this.#move(volume)
      } catch (err) {
        if (this.#closing.signal.aborted) return
        options.log.warn({ err, volumeId: volume.id }, 'erasing ended early, and is tried again')
      }
    }
  }

  #erasureOf(volume: Volume): VolumeErasure {
    let erasure = this.#erasures.get(volume)
    if (erasure === undefined) {
      const { signal } = this.#closing
      const context = { ...this.#context, pace: this.#throttle, signal, eraseAfterMs: this.#eraseAfterMs }
      erasure = new VolumeErasure(volume, context)
      this.#erasures.set(volume, erasure)
    }
    return erasure
  }

  /** Moves what is needed to another volume, and removes this one. */
  async #move({ id }: Volume): Promise<void> {
    const { compactor, options } = this.#context
    // The next pass tries again.
    if (compactor.isRunning) return
    const { volumes } = await compactor.run({
      garbageRatioMin: 0,
      bytesPerSecondMax,
      signal: this.#closing.signal,
      mayBeWorthIt: (volume) => volume.id === id,
    })
    for (const { volumeId, outcome } of volumes) {
      if (outcome === 'removed') continue
      options.log.warn({ volumeId, outcome }, 'a volume with deleted blobs cannot be removed')
    }
  }
}

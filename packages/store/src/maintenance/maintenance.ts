// The background maintenance of a running store: compaction, erasure and the scrub.
import { AutoCompaction } from './compact/auto-compaction.js'
import { isHeld } from './compact/hold.js'
import { measureVolume } from './compact/measure-volume.js'
import { currentContext } from './compact/volume-remover.js'
import { isShortOf } from '../engine/disk/space-guard.js'
import { Eraser } from './erase/eraser.js'
import { writeDeadline } from './erase/deadline-file.js'
import { StoreError } from '../errors.js'
import { DamageReport } from './scrub/damage-report.js'
import { Scrubber } from './scrub/scrubber.js'
import type { MaintenanceContext } from './maintenance-context.js'

export class Maintenance {
  readonly damage: DamageReport
  readonly scrubber: Scrubber | undefined
  readonly #eraser: Eraser | undefined
  readonly #compaction: AutoCompaction | undefined

  readonly #context: MaintenanceContext
  readonly #closing = new AbortController()
  #measuring: Promise<void> = Promise.resolve()
  readonly #noting: Promise<void> = Promise.resolve()

  constructor(context: MaintenanceContext) {
    this.#context = context
    this.damage = new DamageReport(context)
    const { compactor, options, jobs } = context
    const { compactGarbageRatio, compactIntervalMs, eraseAfterMs, scrubDays, readOnly, log } = options
    if (readOnly) return
    if (scrubDays !== undefined) this.scrubber = new Scrubber(context, scrubDays)
    this.#noting = writeDeadline(options.path, options).catch((err: unknown) =>
      log.warn(
        { err },
        'the erasure settings could not be saved, so `backpack erased` cannot report deadlines',
      ),
    )
    if (eraseAfterMs !== undefined) this.#eraser = new Eraser(context, eraseAfterMs)
    if (compactGarbageRatio !== undefined) {
      const isShort = () => isShortOf(context.space, options.volumeBytesMax)
      this.#compaction = new AutoCompaction({
        ...{ compactor, isShort, jobs, everyMs: compactIntervalMs, garbageRatioMin: compactGarbageRatio },
        isHeld: () => isHeld(options.path),
        volumeBytesMax: options.volumeBytesMax,
        keepDeletedMs: options.keepDeletedMs,
      })
    }
  }

  /** Measures the garbage of the volumes for which it is not known yet. It reads their index logs. */
  async measure(): Promise<void> {
    const measuring = this.#measure()
    this.#measuring = Promise.allSettled([this.#measuring, measuring]).then(() => undefined)
    await measuring
  }

  async #measure(): Promise<void> {
    const { volumes, keyMap } = this.#context
    const context = currentContext(keyMap, this.#closing.signal)
    for (const volume of volumes.all())
      if (volume.garbageBytes === undefined) await measureVolume(context, volume)
  }

  /** When it resolves, nothing of this touches the directory any more. */
  async close(): Promise<void> {
    this.#closing.abort(new StoreError('STORE_CLOSED', 'The store is closed'))
    await Promise.all([this.#compaction?.close(), this.#measuring, this.#noting, this.damage.close()])
    await Promise.all([this.scrubber?.close(), this.#eraser?.close()])
  }
}

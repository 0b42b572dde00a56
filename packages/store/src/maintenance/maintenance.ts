// The background maintenance of a running store: compaction, erasure and the scrub.
import type { PeriodicJob } from '@backpack/system'
import { startChangeIndexCheck } from './check-change-index.js'
import type { FullScanSchedule } from '../opening/clean-stop.js'
import { AutoCompaction } from './compact/auto-compaction.js'
import type { DeletedSpace } from './compact/deleted-space.js'
import { isHeld } from './compact/hold.js'
import { measureVolume } from './compact/measure-volume.js'
import { TrashSizes } from './compact/trash-sizes.js'
import { currentContext } from './compact/volume-remover.js'
import { Erasure } from './erase/erasure.js'
import { StoreError } from '../errors.js'
import { DamageReport } from './scrub/damage-report.js'
import { Scrubber } from './scrub/scrubber.js'
import type { MaintenanceContext } from './maintenance-context.js'

const ballastBytes = { min: 8 * 1024 ** 2, max: 72 * 1024 ** 2, indexRatio: 1 / 16 }

export class Maintenance {
  readonly damage: DamageReport
  readonly trashSizes: TrashSizes
  readonly scrubber: Scrubber | undefined
  readonly #indexCheck: PeriodicJob | undefined
  readonly #erasure: Erasure | undefined
  readonly #compaction: AutoCompaction | undefined

  readonly #context: MaintenanceContext
  readonly #closing = new AbortController()
  #measuring: Promise<void> = Promise.resolve()

  constructor(context: MaintenanceContext) {
    this.#context = context
    this.damage = new DamageReport(context)
    const { compactor, options, jobs } = context
    const { compactGarbageRatio, compactIntervalMs, scrubDays, readOnly } = options
    const space = {
      measureSpace: async () => {
        await context.space.refresh()
        return context.space.availableBytes
      },
      usedBytes: () =>
        context.volumes
          .all()
          .reduce((sum, { file, index }) => sum + file.committedBytes + index.sizeBytes, 0),
    }
    const onFailure = (err: unknown) => {
      if (!this.#closing.signal.aborted) options.log.warn({ err }, 'the trash could not be measured')
    }
    this.trashSizes = new TrashSizes({ ...space, compactor, retention: context.retention, onFailure })
    if (readOnly) return
    if (options.ballast) context.ballast.maintain(jobs, () => this.#ballastBytes())
    if (!options.maintenance) return
    if (scrubDays !== undefined) this.scrubber = new Scrubber(context, scrubDays)
    this.#erasure = new Erasure(context)
    this.#indexCheck = startChangeIndexCheck(context)
    if (compactGarbageRatio !== undefined) {
      this.#compaction = new AutoCompaction({
        compactor,
        jobs,
        everyMs: compactIntervalMs,
        garbageRatioMin: compactGarbageRatio,
        ...space,
        isHeld: () => isHeld(options.path),
        isTrashHeld: () => context.trashHolds.isHeld,
        isIndexBeingBuilt: () => context.changes.isBeingBuilt,
        volumeBytesMax: options.volumeBytesMax,
        retention: context.retention,
        fullScan: context.fullScan,
      })
    }
  }

  /** For the next start. */
  get fullScan(): FullScanSchedule | undefined {
    return this.#compaction?.fullScan
  }

  /** `hasHold` is the result of isHeld(). */
  deletedSpace(hasHold: boolean): DeletedSpace {
    const { compactor, trashHolds } = this.#context
    const sums = compactor.deletedSpace
    if (this.#compaction === undefined) return { ...sums, obstacle: 'disabled' }
    if (hasHold) return { ...sums, obstacle: 'held' }
    if (trashHolds.isHeld) return { ...sums, obstacle: 'rewind' }
    const { lackingBytes } = this.#compaction
    return lackingBytes === undefined ? sums : { ...sums, obstacle: 'no-room', lackingBytes }
  }

  /** When the name index opens, it writes out its log, whose size grows with the index logs. */
  #ballastBytes(): number {
    const { min, max, indexRatio } = ballastBytes
    const indexBytes = this.#context.volumes.all().reduce((sum, { index }) => sum + index.sizeBytes, 0)
    return Math.min(max, Math.max(min, 2 * indexRatio * indexBytes))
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
    await Promise.all([
      this.#compaction?.close(),
      this.#indexCheck?.close(),
      this.#measuring,
      this.damage.close(),
    ])
    await Promise.all([this.scrubber?.close(), this.#erasure?.close(), this.#context.ballast.close()])
  }
}

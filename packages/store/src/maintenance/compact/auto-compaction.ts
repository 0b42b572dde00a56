// Compacts volumes automatically when they have enough garbage. Garbage is counted as it arises, so nothing has to be measured while
// there is little. A compaction uses new volumes, and a store can create only a limited number in its lifetime, so it runs rarely.
import type { Jobs, PeriodicJob } from '@backpack/system'
import type { Volume } from '../../engine/volume/volume.js'
import type { CompactedVolume, Compactor } from './compactor.js'

/** So that reads and writes keep most of the disk. */
const bytesPerSecondMax = 32 * 1024 * 1024
/**
 * When the disk is nearly full, less garbage is worth the work, and garbage of this fraction of a full volume is compacted without
 * waiting for the interval.
 */
const garbageRatioWhenShort = 0.05
const shortageCheckMs = 60_000
/**
 * All volumes are measured again at this interval, because tombstones and retained blobs become garbage without any write. The
 * interval is shorter if deleted blobs are retained for less time.
 */
const fullScanMsMax = 24 * 3_600_000
/** A volume that could not be removed is not retried before this time. */
const retryMs = { damaged: 24 * 3_600_000, 'no-room': 600_000 } as const

export interface AutoCompactionContext {
  readonly compactor: Pick<Compactor, 'run' | 'isRunning'>
  readonly garbageRatioMin: number
  readonly everyMs: number
  readonly keepDeletedMs: number | undefined
  readonly volumeBytesMax: number
  /** Whether uploads are about to be refused. */
  readonly isShort: () => Promise<boolean>
  /** Whether emptied volumes must stay. */
  readonly isHeld: () => boolean
  readonly jobs: Jobs
}

interface Worth {
  readonly garbageRatioMin: number
  readonly garbageBytesMin: number
}

/** All its times are those of performance.now(), so it does not matter if the system clock is changed. */
export class AutoCompaction {
  readonly #context: AutoCompactionContext
  readonly #job: PeriodicJob
  readonly #notBeforeMs = new Map<number, number>()
  #dueAtMs = 0
  #fullScanAtMs = 0

  constructor(context: AutoCompactionContext) {
    this.#context = context
    this.#job = context.jobs.start({
      name: 'compaction',
      failure: 'compaction ended early, and will be retried',
      waitMs: () => Math.min(context.everyMs, shortageCheckMs),
      run: () => this.#run(),
    })
  }

  /** Close the compactor too, because this waits for the compaction that is running. */
  close(): Promise<void> {
    return this.#job.close()
  }

  async #run(): Promise<'skipped' | void> {
    const { compactor, isShort, isHeld, everyMs, volumeBytesMax } = this.#context
    const { keepDeletedMs = fullScanMsMax } = this.#context
    if (compactor.isRunning) return 'skipped'
    const short = await isShort()
    const nowMs = performance.now()
    const isDue = nowMs >= this.#dueAtMs
    // During a hold, moving needles would use up the remaining space and free none.
    if (short ? isHeld() : !isDue) return 'skipped'
    if (isDue) this.#dueAtMs = nowMs + everyMs
    const usualRatio = this.#context.garbageRatioMin
    const garbageRatioMin = short ? Math.min(garbageRatioWhenShort, usualRatio) : usualRatio
    const garbageBytesMin = isDue ? 0 : garbageRatioMin * volumeBytesMax
    const isFullScan = isDue && nowMs >= this.#fullScanAtMs
    const mayBeWorthIt = isFullScan
      ? undefined
      : (volume: Volume) => this.#mayBeWorthIt(volume, { garbageRatioMin, garbageBytesMin })
    const { volumes } = await compactor.run({ garbageRatioMin, bytesPerSecondMax, mayBeWorthIt })
    if (isFullScan) this.#fullScanAtMs = nowMs + Math.min(keepDeletedMs, fullScanMsMax)
    for (const volume of volumes) this.#note(volume)
  }

  #mayBeWorthIt(
    { id, usedBytes, garbageBytes }: Volume,
    { garbageRatioMin, garbageBytesMin }: Worth,
  ): boolean {
    if ((this.#notBeforeMs.get(id) ?? 0) > performance.now()) return false
    return (
      garbageBytes === undefined || garbageBytes >= Math.max(garbageRatioMin * usedBytes, garbageBytesMin)
    )
  }

  #note({ volumeId, outcome }: CompactedVolume): void {
    if (outcome === 'damaged' || outcome === 'no-room') {
      this.#notBeforeMs.set(volumeId, performance.now() + retryMs[outcome])
    }
  }
}

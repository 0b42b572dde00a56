// Compacts volumes by itself when they have enough garbage. Their garbage is counted as it arises, so that nothing has to be measured as
// long as there is little. A compaction takes new volumes, and a store has only so many in its life. So it does not come often.
import type { DaemonLog } from '@backpack/system'
import type { Volume } from '../../engine/volume/volume.js'
import type { CompactedVolume, Compactor } from './compactor.js'

/** So that reads and writes keep most of the disk. */
const bytesPerSecondMax = 32 * 1024 * 1024
/** When the disk is nearly full, less garbage is worth the work, and this part of a whole volume does not wait for its turn. */
const garbageRatioWhenShort = 0.05
const lookForShortageMs = 60_000
/**
 * All volumes are measured anew after so long, because tombstones and what is kept for a time become garbage without a change. It comes
 * earlier if deleted blobs are kept for less.
 */
const wholeLookMsMax = 24 * 3_600_000
/** A volume that had to stay is not tried again before this time. */
const retryMs = { damaged: 24 * 3_600_000, 'no-room': 600_000 } as const

export interface AutoCompactionContext {
  readonly compactor: Pick<Compactor, 'run' | 'isRunning' | 'isClosed'>
  readonly garbageRatioMin: number
  readonly everyMs: number
  readonly keepDeletedMs: number | undefined
  readonly volumeBytesMax: number
  /** Whether uploads are about to be refused. */
  readonly isShort: () => Promise<boolean>
  /** Whether emptied volumes must stay. */
  readonly isHeld: () => boolean
  readonly log: DaemonLog
}

interface Worth {
  readonly garbageRatioMin: number
  readonly garbageBytesMin: number
}

/** All its times are those of performance.now(), so it does not matter when somebody sets the clock. */
export class AutoCompaction {
  readonly #parts: AutoCompactionContext
  readonly #timer: NodeJS.Timeout
  readonly #notBeforeMs = new Map<number, number>()
  #dueAtMs = 0
  #wholeLookAtMs = 0

  constructor(parts: AutoCompactionContext) {
    this.#parts = parts
    this.#timer = setInterval(() => void this.#run(), Math.min(parts.everyMs, lookForShortageMs)).unref()
  }

  stop(): void {
    clearInterval(this.#timer)
  }

  async #run(): Promise<void> {
    const { compactor, isShort, isHeld, log, everyMs, volumeBytesMax } = this.#parts
    const { keepDeletedMs = wholeLookMsMax } = this.#parts
    if (compactor.isRunning) return
    try {
      const short = await isShort()
      const nowMs = performance.now()
      const isDue = nowMs >= this.#dueAtMs
      // What it moves would take the last room, and nothing would come back for it.
      if (short ? isHeld() : !isDue) return
      if (isDue) this.#dueAtMs = nowMs + everyMs
      const usualRatio = this.#parts.garbageRatioMin
      const garbageRatioMin = short ? Math.min(garbageRatioWhenShort, usualRatio) : usualRatio
      const garbageBytesMin = isDue ? 0 : garbageRatioMin * volumeBytesMax
      const isWholeLook = isDue && nowMs >= this.#wholeLookAtMs
      const mayBeWorthIt = isWholeLook
        ? undefined
        : (volume: Volume) => this.#mayBeWorthIt(volume, { garbageRatioMin, garbageBytesMin })
      const { volumes } = await compactor.run({ garbageRatioMin, bytesPerSecondMax, mayBeWorthIt })
      if (isWholeLook) this.#wholeLookAtMs = nowMs + Math.min(keepDeletedMs, wholeLookMsMax)
      for (const volume of volumes) this.#note(volume)
    } catch (err) {
      if (!compactor.isClosed) log.warn({ err }, 'compaction ended early, and is tried again')
    }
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

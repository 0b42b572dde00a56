// Compacts volumes automatically when they have enough garbage. Garbage is counted as it arises, so nothing has to be measured while
// there is little. A compaction uses new volumes, and a store can create only a limited number in its lifetime, so it runs rarely.
import type { Jobs, PeriodicJob } from '@backpack/system'
import type { Volume } from '../../engine/volume/volume.js'
import { StoreError } from '../../errors.js'
import type { CompactedVolume, Compactor } from './compactor.js'

/** So that reads and writes keep most of the disk. */
const bytesPerSecondMax = 32 * 1024 * 1024
/**
 * When the disk is nearly full, and when uploads are being refused, garbage of this fraction of a full volume is compacted without
 * waiting for the interval.
 */
const garbageRatioWhen = { short: 0.05, full: 0.01 }
const fullBytesMax = 64 * 1024 * 1024
const shortageCheckMs = 10_000
/** A store that has just started has other work. */
const firstRunMs = 60_000
/**
 * All volumes are measured again at this interval, because tombstones and retained blobs become garbage without any write. The
 * interval is shorter if deleted blobs are retained for less time.
 */
const fullScanMsMax = 24 * 3_600_000
const damagedRetryMs = 24 * 3_600_000

export interface AutoCompactionContext {
  readonly compactor: Pick<Compactor, 'run' | 'isRunning' | 'lackingBytes'>
  readonly garbageRatioMin: number
  readonly everyMs: number
  readonly keepDeletedMs: number | undefined
  readonly volumeBytesMax: number
  /** Returns the bytes that uploads may still use, which is negative inside the reserve. */
  readonly measureSpace: () => Promise<number>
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
  /** The volumes that did not fit on the disk, as they were last measured. */
  #blocked = new Map<number, CompactedVolume>()
  #dueAtMs: number
  #fullScanAtMs = 0

  constructor(context: AutoCompactionContext) {
    this.#context = context
    this.#dueAtMs = performance.now() + Math.min(context.everyMs, firstRunMs)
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

  /** The least free space that would let compaction continue. Undefined if no volume is waiting for space. */
  get lackingBytes(): number | undefined {
    const lacking = [...this.#blocked.values()].map(({ lackingBytes }) => lackingBytes)
    return lacking.length === 0 ? undefined : Math.min(...lacking)
  }

  async #run(): Promise<'skipped' | void> {
    const { compactor, measureSpace, isHeld, everyMs, volumeBytesMax } = this.#context
    const { keepDeletedMs = fullScanMsMax } = this.#context
    if (compactor.isRunning) return 'skipped'
    const availableBytes = await measureSpace()
    const isShort = availableBytes < volumeBytesMax
    const nowMs = performance.now()
    const isDue = nowMs >= this.#dueAtMs || (isShort && this.#fullScanAtMs === 0)
    // During a hold, moving needles would use up the remaining space and free none.
    if (isShort ? isHeld() : !isDue && this.#blocked.size === 0) return 'skipped'
    if (isDue) this.#dueAtMs = nowMs + everyMs
    const garbageRatioMin = Math.min(this.#context.garbageRatioMin, ratioFor(availableBytes, volumeBytesMax))
    const garbageBytesMin = isDue ? 0 : garbageRatioMin * volumeBytesMax
    const isFullScan = isDue && nowMs >= this.#fullScanAtMs
    for (const [id, blocked] of this.#blocked)
      this.#blocked.set(id, { ...blocked, lackingBytes: await compactor.lackingBytes(blocked) })
    const stillBlocked = new Map<number, CompactedVolume>()
    const mayBeWorthIt = (volume: Volume) => {
      const blocked = this.#blocked.get(volume.id)
      if (blocked === undefined) return this.#mayBeWorthIt(volume, { garbageRatioMin, garbageBytesMin })
      // Measuring reads the index log, so it waits until enough has been freed or deleted.
      const deletedBytes = Math.max(0, (volume.garbageBytes ?? 0) - blocked.dueBytes)
      if (isDue || deletedBytes >= blocked.lackingBytes) return true
      stillBlocked.set(volume.id, blocked)
      return false
    }
    const selection = isFullScan ? {} : { mayBeWorthIt }
    const { volumes } = await compactor.run({ garbageRatioMin, bytesPerSecondMax, ...selection })
    if (isFullScan) this.#fullScanAtMs = nowMs + Math.min(keepDeletedMs, fullScanMsMax)
    for (const volume of volumes) {
      const { volumeId, outcome } = volume
      if (outcome === 'damaged') this.#notBeforeMs.set(volumeId, performance.now() + damagedRetryMs)
      if (outcome === 'no-room') stillBlocked.set(volumeId, volume)
    }
    this.#blocked = stillBlocked
    if (stillBlocked.size > 0)
      throw new StoreError('DISK_FULL', 'Compaction lacks working space: free some space on the disk')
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
}

/** The less room is left, the less garbage is worth the work. */
function ratioFor(availableBytes: number, volumeBytesMax: number): number {
  if (availableBytes < Math.min(fullBytesMax, volumeBytesMax / 2)) return garbageRatioWhen.full
  return availableBytes < volumeBytesMax ? garbageRatioWhen.short : 1
}

// Compacts volumes automatically when they have enough garbage. Garbage is counted as it arises, so nothing has to be measured while
// there is little. A compaction uses new volumes, and a store can create only a limited number in its lifetime, so it runs rarely.
import type { Jobs, PeriodicJob } from '@backpack/system'
import type { Volume } from '../../engine/volume/volume.js'
import type { StoreRetention } from '../../engine/store-retention.js'
import { StoreError } from '../../errors.js'
import type { FullScanSchedule } from '../../opening/clean-stop.js'
import type { CompactedVolume, Compactor } from './compactor.js'

/**
 * When the disk is nearly full, and when uploads are being refused, garbage of this fraction of a full volume is compacted without
 * waiting for the interval.
 */
const garbageRatioWhen = { short: 0.05, full: 0.01 }
/** A disk is short of space when it has no room for a volume. It has enough with room for this many, so that it is not short again at once. */
const enoughVolumes = 1.5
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
/**
 * A trash that yields does so when less than `belowRatio` of the capacity has been available for `afterMs`. Coordinators raise
 * DISK_NEARLY_FULL at that ratio within seconds, so the alarm comes first. The trash then shrinks until `untilRatio` is available.
 */
const yielding = { belowRatio: 0.05, untilRatio: 0.08, afterMs: 60_000, retryMs: 600_000 }
/** The free space may have been measured this long ago, so before the trash last yielded. */
const spaceAgeMsMax = 2_000

export interface AutoCompactionContext {
  readonly compactor: Pick<Compactor, 'run' | 'isRunning' | 'lackingBytes'>
  readonly garbageRatioMin: number
  readonly everyMs: number
  readonly retention: Pick<StoreRetention, 'keepDeletedMs' | 'yields' | 'setting' | 'isAwaited'>
  readonly volumeBytesMax: number
  /** Returns the bytes that uploads may still use, which is negative inside the reserve. */
  readonly measureSpace: () => Promise<number>
  /** The size of all volumes and index logs. */
  readonly usedBytes: () => number
  /** Whether emptied volumes must stay. */
  readonly isHeld: () => Promise<boolean>
  readonly isTrashHeld: () => boolean
  /** Without the change index, planning takes a scan of all logs for every 131,072 replaced needles. */
  readonly isIndexBeingBuilt: () => boolean
  readonly jobs: Jobs
  /** From a clean stop. Default: the first run is a full scan. */
  readonly fullScan?: FullScanSchedule | undefined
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
  /** What the last full scan was based on. */
  #scannedSettings = ''
  /** Whether there was a full scan since the start. */
  #hasScanned = false
  /** Undefined unless the disk is nearly full. */
  #yieldAtMs: number | undefined
  /** Until then, the free space may not show that the last compaction has made enough room. */
  #restUntilMs = 0

  constructor(context: AutoCompactionContext) {
    this.#context = context
    this.#dueAtMs = performance.now() + Math.min(context.everyMs, firstRunMs)
    if (context.fullScan !== undefined) {
      this.#fullScanAtMs = performance.now() + Math.min(context.fullScan.waitMs, fullScanMsMax)
      this.#scannedSettings = context.fullScan.settings
    }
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

  /** Undefined if the next start should begin with a full scan. */
  get fullScan(): FullScanSchedule | undefined {
    const waitMs = this.#fullScanAtMs - performance.now()
    return waitMs > 0 && this.#blocked.size === 0 ? { waitMs, settings: this.#scannedSettings } : undefined
  }

  /** The least free space that would let compaction continue. Undefined if no volume is waiting for space. */
  get lackingBytes(): number | undefined {
    const lacking = [...this.#blocked.values()].map(({ lackingBytes }) => lackingBytes)
    return lacking.length === 0 ? undefined : Math.min(...lacking)
  }

  async #run(): Promise<'skipped' | void> {
    const { compactor, measureSpace, isHeld, isTrashHeld, retention, everyMs, volumeBytesMax } = this.#context
    if (performance.now() < this.#restUntilMs) return 'skipped'
    const availableBytes = await measureSpace()
    const wantedBytes = this.#wantedBytes(availableBytes)
    if (compactor.isRunning || retention.isAwaited || isTrashHeld()) return 'skipped'
    const { keepDeletedMs = fullScanMsMax, setting } = retention
    const settings = `${setting?.revision ?? 0} ${retention.keepDeletedMs ?? 0} ${this.#context.garbageRatioMin}`
    // A shorter retention or an emptied trash makes garbage without any write.
    if (this.#fullScanAtMs > 0 && settings !== this.#scannedSettings) this.#fullScanAtMs = this.#dueAtMs = 0
    const isShort = availableBytes < volumeBytesMax
    // Only a full scan finds the tombstones that may be dropped, and a restart forgets them.
    if (isShort && !this.#hasScanned) this.#fullScanAtMs = 0
    const nowMs = performance.now()
    const isDue = nowMs >= this.#dueAtMs || (isShort && this.#fullScanAtMs === 0) || wantedBytes > 0
    // During a hold, moving needles would use up the remaining space and free none.
    if (isShort || wantedBytes > 0 ? await isHeld() : !isDue && this.#blocked.size === 0) return 'skipped'
    if (!isShort && wantedBytes === 0 && this.#context.isIndexBeingBuilt()) return 'skipped'
    if (isDue) this.#dueAtMs = nowMs + everyMs
    const ratio = wantedBytes > 0 ? garbageRatioWhen.full : ratioFor(availableBytes, volumeBytesMax)
    const garbageRatioMin = Math.min(this.#context.garbageRatioMin, ratio)
    const garbageBytesMin = isDue ? 0 : garbageRatioMin * volumeBytesMax
    const isFullScan = wantedBytes > 0 || (isDue && nowMs >= this.#fullScanAtMs)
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
    const selection = isFullScan ? { wantedBytes } : { mayBeWorthIt }
    if (wantedBytes > 0) this.#yieldAtMs = nowMs + Math.min(everyMs, yielding.retryMs)
    const shortage = {
      bytes: wantedBytes > 0 ? wantedBytes : enoughVolumes * volumeBytesMax - availableBytes,
      usualRatioMin: this.#context.garbageRatioMin,
    }
    const { volumes, regainedBytes } = await compactor.run({
      garbageRatioMin,
      shortage: isShort || wantedBytes > 0 ? shortage : undefined,
      signal: this.#job.signal,
      ...selection,
    })
    if (isShort && regainedBytes >= shortage.bytes) this.#restUntilMs = performance.now() + spaceAgeMsMax
    // A hold may have cut it short.
    if (isFullScan && !isTrashHeld()) {
      this.#fullScanAtMs = nowMs + Math.min(keepDeletedMs, fullScanMsMax)
      this.#scannedSettings = settings
      this.#hasScanned = true
    }
    // Uploads may use up the reclaimed space before the next check has seen it.
    if (wantedBytes > 0 && volumes.some(({ outcome }) => outcome === 'removed')) this.#yieldAtMs = undefined
    for (const volume of volumes) {
      const { volumeId, outcome } = volume
      if (outcome === 'damaged') this.#notBeforeMs.set(volumeId, performance.now() + damagedRetryMs)
      if (outcome === 'no-room') stillBlocked.set(volumeId, volume)
    }
    this.#blocked = stillBlocked
    if (stillBlocked.size > 0)
      throw new StoreError('DISK_FULL', 'Compaction lacks working space: free some space on the disk')
  }

  /** The space that the trash must yield now, unless garbage provides it. */
  #wantedBytes(availableBytes: number): number {
    const { retention, usedBytes, everyMs } = this.#context
    const capacityBytes = usedBytes() + availableBytes
    if (!retention.yields || availableBytes >= yielding.belowRatio * capacityBytes) {
      this.#yieldAtMs = undefined
      return 0
    }
    this.#yieldAtMs ??= performance.now() + Math.max(spaceAgeMsMax, Math.min(everyMs, yielding.afterMs))
    return performance.now() < this.#yieldAtMs ? 0 : yielding.untilRatio * capacityBytes - availableBytes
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

// Counts what a store did since it was opened. The daemon shows this in /stats and in its Prometheus metrics.

import type { HistoryReport, RolledBackWrite } from '@backpack/protocol'
import { type JobStatus, type SpaceGuard, within } from '@backpack/system'
import type { LastCompaction } from './maintenance/compact/last-compaction.js'
import type { DeletedSpace } from './maintenance/compact/deleted-space.js'
import type { KeyMapStats } from './engine/key-map/key-map.js'
import type { NameIndexStats } from './names/name-index.js'
import type { StoreContext } from './open-context.js'
import type { DamagedBlobs } from './maintenance/scrub/damage-report.js'
import type { ScrubStats } from './maintenance/scrub/scrubber.js'
import type { StoreLosses } from './maintenance/store-losses.js'
import type { SizesStats } from './variants/variants.js'
import type { VolumeFormat } from './engine/volume/superblock.js'
import type { Volume } from './engine/volume/volume.js'
import type { VolumeSet } from './engine/volume/volume-set.js'
import { isHeld } from './maintenance/compact/hold.js'

const averagedOver = 1000

/** The count, the bytes and the mean duration of the last 1000 operations, as in the /stats of 2013. */
export class OperationStats {
  count = 0
  bytes = 0
  readonly #lastMs = new Float64Array(averagedOver)
  #sumMs = 0

  add(bytes: number, tookMs: number): void {
    const slot = this.count % averagedOver
    this.#sumMs += tookMs - (this.#lastMs[slot] as number)
    this.#lastMs[slot] = tookMs
    this.count++
    this.bytes += bytes
  }

  /** In milliseconds; 0 if nothing was counted yet. */
  get averageMs(): number {
    return this.count === 0 ? 0 : Math.max(0, this.#sumMs) / Math.min(this.count, averagedOver)
  }
}

export interface VolumeStats {
  readonly id: number
  /** Blobs go to volumes of format 2. Those of format 1 are only read. */
  readonly format: VolumeFormat
  readonly sizeBytes: number
  readonly indexBytes: number
  readonly sealed: boolean
  /** Whether new blobs may still be written to this volume. */
  readonly writable: boolean
  /** The size of blobs that are still there, and of tombstones. Undefined before the volume was measured, which compaction and the scrub do. */
  readonly liveBytes: number | undefined
  /** Deleted names that must be remembered. Undefined like `liveBytes`. */
  readonly tombstones: number | undefined
  /** The size of blobs that were deleted or replaced. Undefined like `liveBytes`. */
  readonly garbageBytes: number | undefined
  readonly damagedRegions: number
  readonly damagedBytes: number
}

export interface StoreStats {
  readonly storeId: number
  /** The store's name in signatures. Undefined if the store was opened for reading and has none yet. */
  readonly uuid: string | undefined
  readonly durability: 'sync' | 'os'
  readonly keyMap: KeyMapStats
  readonly volumes: readonly VolumeStats[]
  readonly usedBytes: number
  /** Bytes that may be written before the disk's reserve is reached. */
  readonly availableBytes: number
  /** What deleted and overwritten blobs occupy of `usedBytes`. */
  readonly deletedSpace: DeletedSpace
  readonly gets: { readonly count: number; readonly bytes: number; readonly averageMs: number }
  readonly puts: { readonly count: number; readonly bytes: number; readonly averageMs: number }
  readonly deletes: number
  /** How many blobs and tombstones were replaced by a newer version or a deletion since the store was opened. */
  readonly replacedNeedles: number
  /** Reads that were refused because a checksum did not match. */
  readonly damagedReads: number
  /** The number of commits. batchedBlobs / batches is how many blobs share one sync on average. */
  readonly batches: number
  readonly batchedBlobs: number
  readonly bodyMemoryBytes: number
  /** Undefined if there was none yet. */
  readonly lastCompaction: LastCompaction | undefined
  /** Tombstones with versions before this time need not be kept for other stores. 0: all are kept. */
  readonly tombstonesSafeBeforeMs: number
  /** The time in the highest version. With a key map in Redis, only versions that were written since the start count. */
  readonly highestVersionMs: number
  /** Since when the store has every version that was deleted or overwritten. */
  readonly history?: HistoryReport
  /** Undefined if the store does not scrub. */
  readonly scrub: ScrubStats | undefined
  /** Blobs that are lost or were found damaged, and have not been replaced since. */
  readonly damagedBlobs: DamagedBlobs
  /** Up to 100 incomplete writes that recovery has discarded in the last 7 days, and that were not repeated. */
  readonly rolledBack?: { readonly count: number; readonly writes: readonly RolledBackWrite[] }
  /** Whether it was opened as the only store that has its blobs. */
  readonly standalone: boolean
  /** Whether names can be listed in order. */
  readonly nameIndex: NameIndexStats
  /** Unless it is ready, the trash, undeletes and rewinds scan the index logs. */
  readonly changeIndex?: NameIndexStats
  /** Whether listings fail until somebody acts, because the name index is disabled or cannot proceed. */
  readonly refusesListings: boolean
  /** The variants that image servers have made of the blobs. They are not in `usedBytes`, and their space counts as available. */
  readonly sizes: SizesStats
  /** The background jobs, such as compaction and the scrub. */
  readonly jobs: readonly JobStatus[]
}

export interface StatsOfWriters {
  readonly all: readonly { batches: number; blobs: number }[]
  readonly compactor: { readonly last: LastCompaction | undefined }
  readonly maintenance: {
    deletedSpace(hasHold: boolean): DeletedSpace
    readonly scrubber: { readonly stats: ScrubStats } | undefined
    readonly damage: { latest(): Promise<DamagedBlobs> }
  }
  readonly names: { readonly index: { stats(): Promise<NameIndexStats> } }
  readonly changes: { readonly index: { stats(): Promise<NameIndexStats> } }
}

interface StatsOfStore {
  readonly gets: OperationStats
  readonly puts: OperationStats
  readonly deletes: number
  readonly bodies: { readonly budget: { readonly usedBytes: number } }
  readonly sizes: { stats(totalBytes: number): SizesStats }
  readonly downloads: { readonly usedBytes: number }
}

interface StatsSources {
  readonly store: StatsOfStore
  readonly space: SpaceGuard
  readonly finder: { readonly damagedReads: number }
  readonly writers: StatsOfWriters
  readonly losses: StoreLosses
}

/** The figures for which the disk may have to be read. */
interface FactsFromDisk {
  readonly damagedBlobs: DamagedBlobs
  readonly hasHold: boolean
  readonly rolledBack: readonly RolledBackWrite[]
}

/** After this time, the statistics have the facts that were read last. They must still tell that the disk hangs. */
const diskMsMax = 1_000

export class StatsCollector {
  readonly #context: StoreContext
  readonly #sources: StatsSources
  #facts: FactsFromDisk | undefined
  /** Until an overdue read has ended, no other begins, because each would take another thread. */
  #isOverdue = false

  constructor(context: StoreContext, sources: StatsSources) {
    this.#context = context
    this.#sources = sources
  }

  async collect(): Promise<StoreStats> {
    const { names, changes } = this.#sources.writers
    const [facts, nameIndex, changeIndex] = await Promise.all([
      this.#latestFacts(),
      names.index.stats(),
      changes.index.stats(),
    ])
    return { ...describeStore(this.#context, this.#sources, { ...facts, nameIndex }), changeIndex }
  }

  async #latestFacts(): Promise<FactsFromDisk> {
    if (this.#facts === undefined) return this.#readFacts()
    if (this.#isOverdue) return this.#facts
    const reading = this.#readFacts()
    if ((await within(diskMsMax, reading)) === undefined) {
      this.#isOverdue = true
      void Promise.allSettled([reading]).then(() => (this.#isOverdue = false))
    }
    return this.#facts
  }

  async #readFacts(): Promise<FactsFromDisk> {
    const { space, writers, losses } = this.#sources
    await space.refresh()
    const hasHold = await isHeld(this.#context.options.path)
    const damagedBlobs = await losses.addMarked(await writers.maintenance.damage.latest())
    this.#facts = { hasHold, damagedBlobs, rolledBack: await losses.rolledBack() }
    return this.#facts
  }
}

function describeStore(
  { options, storeId, uuid, volumes, keyMap, tombstones, history, jobs }: StoreContext,
  { store, space, finder, writers }: StatsSources,
  { damagedBlobs, rolledBack, hasHold, nameIndex }: FactsFromDisk & Pick<StoreStats, 'nameIndex'>,
): StoreStats {
  const described = volumes.all().map((volume) => describeVolume(volume, volumes))
  return {
    storeId,
    uuid,
    durability: options.durability,
    keyMap: keyMap.stats(),
    volumes: described,
    usedBytes: described.reduce((sum, { sizeBytes, indexBytes }) => sum + sizeBytes + indexBytes, 0),
    availableBytes: Math.max(0, Math.floor(space.availableBytes)),
    deletedSpace: writers.maintenance.deletedSpace(hasHold),
    gets: summarise(store.gets),
    puts: summarise(store.puts),
    deletes: store.deletes,
    replacedNeedles: volumes.replacedNeedles,
    damagedReads: finder.damagedReads,
    batches: writers.all.reduce((sum, { batches }) => sum + batches, 0),
    batchedBlobs: writers.all.reduce((sum, { blobs }) => sum + blobs, 0),
    bodyMemoryBytes: store.bodies.budget.usedBytes + store.downloads.usedBytes,
    lastCompaction: writers.compactor.last,
    tombstonesSafeBeforeMs: tombstones.safeBeforeMs,
    highestVersionMs: volumes.highestVersionMs,
    history: history.report(),
    scrub: writers.maintenance.scrubber?.stats,
    damagedBlobs,
    rolledBack: { count: rolledBack.length, writes: rolledBack },
    standalone: options.standalone,
    nameIndex,
    refusesListings:
      options.nameIndex === false || (nameIndex.state === 'behind' && nameIndex.reason !== undefined),
    sizes: store.sizes.stats(space.totalBytes),
    jobs: jobs.status(),
  }
}

function summarise({ count, bytes, averageMs }: OperationStats) {
  return { count, bytes, averageMs }
}

function describeVolume(volume: Volume, volumes: VolumeSet): VolumeStats {
  const { id, file, index, liveBytes, tombstones, garbageBytes, damagedRegions, damagedBytes } = volume
  return {
    id,
    format: file.superblock.format,
    sizeBytes: file.committedBytes,
    indexBytes: index.sizeBytes,
    sealed: file.sealed,
    writable: volumes.hasRoom(volume, 1),
    liveBytes,
    tombstones,
    garbageBytes,
    damagedRegions,
    damagedBytes,
  }
}

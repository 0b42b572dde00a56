// Everything that writes to the volumes of a store, and the order in which it is shut down.
import type { SpaceGuard } from '@backpack/system'
import type { BlobFinder } from './engine/blob/blob-finder.js'
import { BatchReads } from './batch-reads.js'
import { BatchWrites } from './engine/blob/batch-writes.js'
import { BlobWriter } from './engine/blob/blob-writer.js'
import { VolumeTails, volumeTailsMax } from './engine/blob/volume-tails.js'
import { VolumeSyncer } from './engine/blob/volume-syncer.js'
import { VolumeWriter } from './engine/blob/volume-writer.js'
import type { MemoryBudget } from './engine/blob/incoming/memory-budget.js'
import { type CompactOptions, Compactor, type CompactResult } from './maintenance/compact/compactor.js'
import { RetiredVolumes } from './maintenance/compact/retired-volumes.js'
import { TrashEmptier, type TrashReport } from './maintenance/compact/empty-trash.js'
import { isHeld } from './maintenance/compact/hold.js'
import { Trash } from './maintenance/compact/trash.js'
import { TrashHolds } from './maintenance/compact/trash-holds.js'
import type { TrashPressure } from './maintenance/compact/trash-sizes.js'
import { LivenessScan } from './maintenance/compact/liveness-scan.js'
import { VolumeRemover } from './maintenance/compact/volume-remover.js'
import { LeaseGrants } from './replication/lease-grants.js'
import { StoreChanges } from './changes/store-changes.js'
import { isShortOf } from './engine/disk/space-guard.js'
import { DeletionTimes } from './engine/volume/deletion-times.js'
import { erasureRulesOf } from './maintenance/erase/erasure-times.js'
import type { KeyMap } from './engine/key-map/key-map.js'
import { NameIndex } from './names/name-index.js'
import type { StoreContext } from './open-context.js'
import type { StoreVariants } from './variants/store-variants.js'
import { Undeleter } from './maintenance/undelete/undeleter.js'
import { Maintenance } from './maintenance/maintenance.js'
import type { MaintenanceContext } from './maintenance/maintenance-context.js'

export interface StoreWritersContext extends StoreContext {
  readonly finder: BlobFinder
  readonly space: SpaceGuard
  readonly budget: MemoryBudget
  readonly sizes: StoreVariants
  /** Counts the photos that arrive in batches. */
  readonly puts: { add(bytes: number, tookMs: number): void }
  /** Throws if the store was closed or has failed since an operation began. */
  readonly requireWritable: () => void
  readonly onFatal: (error: Error) => void
}

/** Batch writes and reads of small blobs. */
export interface StoreBatches {
  readonly writes: BatchWrites
  readonly reads: BatchReads
}

/** See TrashEmptier and TrashHolds. */
export interface StoreTrash {
  measure(namespace: string, signal: AbortSignal, garbagePercentMin?: number): Promise<TrashReport>
  reclaim(signal: AbortSignal, namespace?: string): Promise<TrashReport>
  hold(holder: string, forMs: number): Promise<boolean>
  pressure(shardBytes: number): Promise<TrashPressure>
}

export class StoreWriters {
  readonly blobs: BlobWriter
  readonly tails: VolumeTails
  readonly batches: StoreBatches
  readonly compactor: Compactor
  readonly trash: StoreTrash
  readonly undeleter: Undeleter
  readonly names: NameIndex
  readonly changes: StoreChanges
  readonly leases: LeaseGrants
  readonly all: readonly VolumeWriter[]
  readonly #log: StoreContext['options']['log']
  readonly maintenance: Maintenance
  readonly #sizes: StoreVariants
  readonly #retired: RetiredVolumes
  readonly #trashHolds: TrashHolds

  constructor(context: StoreWritersContext) {
    const { options, volumes, keyMap, tombstones, storeId, finder, space, clock, onFatal } = context
    const { files, path, durability, batchBlobsMax, flushIntervalMs, log } = options
    const { time } = context.disk
    const syncer = new VolumeSyncer({ volumes, log, onFatal })
    this.names = new NameIndex({ ...context, syncer })
    const changes = new StoreChanges({ ...context, syncer })
    this.changes = changes
    const indexes = [this.names.index, changes.index]
    const onIndexed = () => {
      for (const index of indexes) index.noteIndexed()
    }
    this.leases = new LeaseGrants({ keyMap, volumes, clock, log, sums: context.sums })
    const watched = this.leases.watch(keyMap)
    const writer = {
      volumes,
      keyMap: context.bucketSizes?.watch(watched) ?? watched,
      durability,
      batchBlobsMax,
      flushIntervalMs,
      log,
      syncer,
      onIndexed,
    }
    const small = new VolumeWriter({ ...writer, name: 'small' })
    const large = new VolumeWriter({ ...writer, name: 'large' })
    // The old location is abandoned permanently, so the new one must survive a power cut.
    const moved = new VolumeWriter({
      ...writer,
      name: 'moved',
      durability: 'sync',
      keyMap: this.leases.watchMoves(keyMap),
    })
    // Deleted blobs are never looked up.
    const unpublished: Pick<KeyMap, 'publish'> = {
      publish: (old, position) => keyMap.pass?.(old, position),
    }
    const trashed = new VolumeWriter({ ...writer, name: 'bin', durability: 'sync', keyMap: unpublished })
    const tailWriters = Array.from(
      { length: volumeTailsMax },
      () => new VolumeWriter({ ...writer, name: 'large' }),
    )
    this.tails = new VolumeTails(tailWriters, syncer)
    this.all = [small, large, ...tailWriters, moved, trashed]
    this.#log = log
    this.#sizes = context.sizes
    const blobs = new BlobWriter({ finder, small, large, space, storeId, clock, tombstones })
    this.blobs = blobs
    this.batches = {
      writes: new BatchWrites({ ...context, blobs }),
      reads: new BatchReads({ finder, keyMap, volumes }, time.refill),
    }
    const holding: MaintenanceContext['holding'] = (name, work) => blobs.holding(name, work)
    const { retention, history, requireWritable } = context
    const liveness = new LivenessScan({ volumes, tombstones, clock, retention })
    const deletionTimes = new DeletionTimes({ files, path, log })
    deletionTimes.load()
    const trashHolds = new TrashHolds({ files, path, log })
    this.#trashHolds = trashHolds
    const isAnyHeld = async () => (await isHeld(path)) || trashHolds.isHeld
    const { all: writers } = this
    const remover = new VolumeRemover({ volumes, keyMap, liveness, finder, writers, indexes })
    const emptiedMsMax = () => {
      const { ofPeriod, ofRecords } = erasureRulesOf(retention)
      return Math.min(
        ...[ofPeriod, ofRecords].map((times) => times?.emptiedMsMax ?? Number.POSITIVE_INFINITY),
      )
    }
    this.#retired = new RetiredVolumes({
      volumes,
      files,
      path,
      log,
      jobs: context.jobs,
      readOnly: options.readOnly,
      get graceMs() {
        return Math.min(options.compactGraceMs, emptiedMsMax())
      },
      get heldMsMax() {
        return emptiedMsMax()
      },
      isHeld: isAnyHeld,
      isShort: () => isShortOf(space, options.volumeBytesMax),
      remove: (volume, signal) => remover.remove(volume, signal),
    })
    this.compactor = new Compactor({
      files,
      path,
      volumes,
      keyMap,
      finder,
      remover,
      liveness,
      clock,
      indexes,
      changes,
      retention,
      history,
      trashHolds,
      deletionTimes,
      retired: this.#retired,
      trash: new Trash({ volumes, writer: trashed, finder, holding, deletionTimes }),
      writer: moved,
      writers: this.all,
      holding,
      time,
      isSpaceShort: () => space.availableBytes < options.volumeBytesMax,
      untilSummed: async () => this.leases.scan,
      evictVariants: (bytes) => context.sizes.free(bytes),
      space: () => files.space(path),
      log,
    })
    const emptier = new TrashEmptier({
      path,
      trashHolds,
      compactor: this.compactor,
      retired: this.#retired,
    })
    this.trash = {
      pressure: (shardBytes) => this.maintenance.trashSizes.report(shardBytes),
      measure: (namespace, signal, percent) => emptier.measure(namespace, signal, percent),
      reclaim: async (signal, namespace) => {
        requireWritable()
        return emptier.reclaim(signal, namespace)
      },
      hold: async (holder, forMs) => {
        requireWritable()
        return trashHolds.set(holder, forMs)
      },
    }
    this.undeleter = new Undeleter({ ...context, changes, blobs })
    this.maintenance = new Maintenance({
      ...context,
      changes,
      compactor: this.compactor,
      holding,
      deletionTimes,
      trashHolds,
      deleteVersion: (name, version) => blobs.deleteVersion(name, version),
    })
  }

  /** First the volumes of blobs, then those of their variants. */
  async compact(options: CompactOptions): Promise<CompactResult> {
    const result = await this.compactor.run(options)
    const sizesBytes = await this.#sizes.compact(options)
    return sizesBytes === 0 ? result : { ...result, sizesBytes }
  }

  /** Waits for operations in flight, and writes the index logs. A failure is logged. */
  async close(): Promise<void> {
    await Promise.all([
      this.leases.close(),
      this.maintenance.close(),
      this.compactor.close(),
      this.#trashHolds.close(),
      this.changes.stopQueries(),
      this.#sizes.close(),
      // A compaction may be waiting for a removal, which can take minutes.
      this.#retired.close(),
    ])
    await this.blobs.idle()
    await this.tails.close()
    const note = (err: unknown) => this.#log.error({ err }, 'closed unfinished')
    await Promise.all(this.all.map((writer) => writer.close().catch(note)))
    await Promise.all([this.names.close(), this.changes.index.close()])
  }
}

// Reclaims the space of deleted and overwritten blobs: the needles that are still needed move to another volume, and the old one is
// removed. Reads and writes continue. One volume is moved at a time, so the disk needs room for the surviving needles of one.
import { anySignal, ThreadSlices, Throttle } from '@backpack/system'
import { StateFile, type StateFileContext } from '../../engine/disk/state-file.js'
import type { VolumeWriter } from '../../engine/blob/volume-writer.js'
import { currentNeedles, indexedNeedles, standsAt } from '../../engine/index-scan/current-needles.js'
import type { HistoryBounds } from '../../replication/history-bounds.js'
import { StoreError } from '../../errors.js'
import type { KeyMap } from '../../engine/key-map/key-map.js'
import type { StoreRetention } from '../../engine/store-retention.js'
import type { DeletionTimes } from '../../engine/volume/deletion-times.js'
import type { IndexRecord } from '../../engine/volume/index-format.js'
import type { Place } from '../../engine/volume/needle-location.js'
import type { Volume } from '../../engine/volume/volume.js'
import type { VolumeSet } from '../../engine/volume/volume-set.js'
import type { StoreChanges } from '../../changes/store-changes.js'
import { chooseSmallVolumes, chooseVolumes } from './choose-volumes.js'
import { spareBytesOf } from '../../engine/disk/space-guard.js'
import { type DeletedSpace, sumDeletedSpace } from './deleted-space.js'
import { type LastCompaction, lastCompactionSchema } from './last-compaction.js'
import { type VolumeUse, garbageOf, isWorthMoving } from './measure-volume.js'
import { allSettled, batchesOf } from './move-batches.js'
import { type MoveEnd, moveNeedle, type NeedleMover } from './move-needle.js'
import type { RetiredVolumes } from './retired-volumes.js'
import { ReplacementTimes } from './replacement-times.js'
import type { Trash } from './trash.js'
import type { TrashHolds } from './trash-holds.js'
import { dueUntilMs, type TrashPreview, TrashRules } from './trash-rules.js'
import type { LivenessScan } from './liveness-scan.js'
import { currentContext, type VolumeRemover } from './volume-remover.js'
import type { DiskShare } from '../../engine/disk/disk-share.js'
import type { DiskTime } from '../../engine/disk/disk-time.js'

/** A compaction that takes no turns moves this much while clients wait, unless it was given a rate. That leaves them half of the disk. */
export const urgentBytesPerSecond = 32 * 1024 * 1024
/** A large index is slower than compaction, and refuses queries if it is far behind. So it catches up after this many moves. */
const movesAheadOfIndexesMax = 4_096
const yieldReportedMs = 24 * 3_600_000

export interface CompactOptions {
  /** Moves volumes of which at least this fraction is garbage. Default: 0.25. */
  readonly garbageRatioMin?: number | undefined
  /** Only reports what would be moved. */
  readonly dryRun?: boolean | undefined
  /** Bytes that are moved in a second. Default: as fast as possible. */
  readonly bytesPerSecondMax?: number | undefined
  readonly signal?: AbortSignal | undefined
  readonly onProgress?: ((progress: CompactProgress) => void) | undefined
  /** Called when a volume is done, so that an interrupted compaction can report what it did. */
  readonly onVolume?: ((volume: CompactedVolume) => void) | undefined
}

export interface CompactProgress {
  readonly volumeId: number
  readonly movedBytes: number
  /** The size of all volumes that are going to be moved. */
  readonly totalBytes: number
}

export interface CompactedVolume extends VolumeUse {
  /**
   * - `removed`: nothing in it is needed. Its files are removed after the grace period. Its `damagedNeedles` have moved as they are.
   * - `planned`: in a dry run. `lackingBytes` says whether there is room now.
   * - `damaged`: some needles or their headers cannot be read, so the volume stays. The others were moved.
   * - `no-room`: nothing was moved, as the disk lacks `lackingBytes` for it.
   */
  readonly outcome: 'removed' | 'planned' | 'damaged' | 'no-room'
  readonly movedNeedles: number
  readonly movedBytes: number
  readonly damagedNeedles: number
  readonly lackingBytes: number
}

export interface CompactResult {
  readonly volumes: readonly CompactedVolume[]
  readonly regainedBytes: number
  /** The additional space reclaimed from the variants of such blobs, or that would be in a dry run. Missing if it is zero. */
  readonly sizesBytes?: number | undefined
}

export interface CompactorContext extends Omit<NeedleMover, 'writer'>, StateFileContext {
  readonly volumes: VolumeSet
  readonly keyMap: KeyMap
  readonly changes: StoreChanges
  /** It must sync each needle before it is acknowledged, whatever the store does with new blobs. */
  readonly writer: VolumeWriter
  /** All writers that may be appending to a volume. */
  readonly writers: readonly VolumeWriter[]
  readonly remover: VolumeRemover
  readonly retired: RetiredVolumes
  readonly liveness: LivenessScan
  readonly trash: Trash
  readonly trashHolds: Pick<TrashHolds, 'isHeld'>
  readonly retention: StoreRetention
  readonly deletionTimes: DeletionTimes
  readonly history: Pick<HistoryBounds, 'noteDropped'>
  readonly indexes: readonly { catchUp(): Promise<void> }[]
  readonly time: Pick<DiskTime, 'maintenance' | 'areClientsWaiting'>
  readonly isSpaceShort: () => boolean
  /** Waits while a scan computes the sums. A move would end the scan, and without its sums every read costs a sibling's disk a read too. */
  readonly untilSummed: () => Promise<unknown>
  readonly evictVariants: (bytes: number) => Promise<void>
  readonly space: () => Promise<{ freeBytes: number; totalBytes: number }>
}

/** Measuring a volume reads its index log. Without a selection, the change index selects, and the tombstones that may be dropped are found. */
interface Selection {
  readonly mayBeWorthIt?: ((volume: Volume) => boolean) | undefined
  /** If the garbage is less than this, a trash that yields makes up the difference. */
  readonly wantedBytes?: number | undefined
  /** For a disk that lacks `bytes`. Once they are regained, a volume is moved only if it has the usual fraction of garbage. */
  readonly shortage?: { readonly bytes: number; readonly usualRatioMin: number } | undefined
  /** An erasure deadline outranks a hold on the trash. */
  readonly isErasure?: boolean | undefined
}

/** What the steps of one compaction share. */
interface Run {
  readonly rules: TrashRules
  readonly signal: AbortSignal
  /** Reports the progress, and waits for the throttle. */
  readonly onMoved: (volumeId: number, bytes: number) => Promise<void>
  readonly isHeld: () => boolean
  readonly mayYield: boolean
}

export class Compactor {
  readonly #context: CompactorContext
  #running: Promise<CompactResult> | undefined
  readonly #closing = new AbortController()
  /** So that statistics can show the last compaction after a restart, without reading a volume. */
  readonly #file: StateFile<LastCompaction>
  #last: LastCompaction | undefined
  readonly #slices = new ThreadSlices()
  #isUrgent = false
  /** Set until the running compaction has regained its `wantedBytes`. */
  #needsRoom = false
  /** `atMs` is on the clock of performance.now(). */
  #yielded = { untilMs: 0, atMs: Number.NEGATIVE_INFINITY }
  readonly #isDamaged = (id: number) => (this.#context.volumes.get(id)?.damagedRegions ?? 0) > 0

  constructor(context: CompactorContext) {
    this.#context = context
    this.#file = new StateFile(context, 'compaction.json', lastCompactionSchema)
    this.#last = this.#file.read()
  }

  get last(): LastCompaction | undefined {
    return this.#last
  }

  /** Throws STORE_BUSY if another compaction is running or the trash is held, the reason of the signal, and the errors of put(). */
  async run(options: CompactOptions & Selection): Promise<CompactResult> {
    if (this.#running !== undefined) throw new StoreError('STORE_BUSY', 'Another compaction is running')
    if (this.#context.trashHolds.isHeld && options.dryRun !== true && options.isErasure !== true)
      throw new StoreError('STORE_BUSY', 'A rewind holds the trash. Compact when it has finished')
    this.#running = this.#run(options)
    try {
      return await this.#running
    } finally {
      this.#running = undefined
    }
  }

  /** A dry run that returns every volume with garbage. Unlike run(), it works during another compaction. */
  async preview(preview: TrashPreview, given: AbortSignal): Promise<VolumeUse[]> {
    const rules = new TrashRules(this.#context, new ReplacementTimes(this.#context), preview)
    const signal = anySignal([this.#closing.signal, given])
    return this.#plan(rules, { garbageRatioMin: 0, dryRun: true, signal })
  }

  /** The bytes that the trash retains, by namespace. It works during a compaction, like preview(). */
  async measureTrash(): Promise<ReadonlyMap<string, number>> {
    const { signal } = this.#closing
    const rules = new TrashRules(this.#context, new ReplacementTimes(this.#context))
    const bytes = (rules.bytesByNamespace = new Map())
    await this.#plan(rules, { garbageRatioMin: Infinity, dryRun: true, signal }, this.#share(signal))
    return bytes
  }

  /** Whether run() would move such a volume. */
  wouldMove(use: VolumeUse, garbageRatioMin: number): boolean {
    return isWorthMoving(use, { garbageRatioMin, isDamaged: this.#isDamaged })
  }

  get deletedSpace(): DeletedSpace {
    const { volumes, retired, retention } = this.#context
    const { untilMs, atMs } = this.#yielded
    return {
      ...sumDeletedSpace(volumes.all(), (volume) => retired.has(volume)),
      ...(retention.yields && { yields: true }),
      ...(performance.now() - atMs < yieldReportedMs && { yieldedUntilMs: untilMs }),
    }
  }

  get isRunning(): boolean {
    return this.#running !== undefined
  }

  /** The running compaction no longer yields to clients, because other work waits for its end. */
  hurry(): void {
    this.#isUrgent = true
  }

  /** How much more free space the disk needs now to compact such a volume. */
  async lackingBytes({ liveBytes, keptBytes }: VolumeUse): Promise<number> {
    const movingBytes = liveBytes + keptBytes
    if (movingBytes === 0) return 0
    const { freeBytes, totalBytes } = await this.#context.space()
    return Math.max(0, movingBytes + spareBytesOf(totalBytes) - freeBytes)
  }

  /**
   * A running compaction ends with STORE_CLOSED. What it has moved stays moved. When this resolves, it does not touch the directory any
   * more.
   */
  async close(): Promise<void> {
    this.#closing.abort(new StoreError('STORE_CLOSED', 'The store is closed'))
    await this.#running?.catch(() => undefined)
  }

  get #yieldsToClients(): boolean {
    return !this.#isUrgent && !this.#needsRoom && !this.#context.isSpaceShort()
  }

  /** The running compaction takes turns as long as it yields. */
  #share(signal: AbortSignal | undefined): DiskShare {
    return {
      run: (work) => (this.#yieldsToClients ? this.#context.time.maintenance.run(work, signal) : work()),
    }
  }

  async #inTurn<Result>(moves: () => Promise<Result>[], signal: AbortSignal): Promise<Result[]> {
    if (this.#slices.isOver) await this.#slices.next()
    return this.#share(signal).run(async () => {
      // A scan may have begun during the wait for the turn.
      if (this.#yieldsToClients) await this.#context.untilSummed()
      return allSettled(moves())
    })
  }

  /** The space that becomes free when the grace periods end. */
  get #retiredBytes(): number {
    const { volumes, retired } = this.#context
    return volumes.all().reduce((sum, each) => sum + (retired.has(each) ? each.usedBytes : 0), 0)
  }

  async #run(given: CompactOptions & Selection): Promise<CompactResult> {
    const signals = given.signal === undefined ? [] : [given.signal]
    const options = { ...given, signal: anySignal([this.#closing.signal, ...signals]) }
    const { dryRun = false, isErasure = false, wantedBytes = 0, shortage, signal } = options
    const { volumes: all, trashHolds, time, untilSummed } = this.#context
    this.#isUrgent = isErasure
    this.#needsRoom = wantedBytes > 0
    const retiredBytes = this.#retiredBytes
    const rules = new TrashRules(this.#context, new ReplacementTimes(this.#context))
    const plan = await this.#plan(rules, options, this.#share(signal))
    const totalBytes = plan.reduce((sum, { liveBytes, keptBytes }) => sum + liveBytes + keptBytes, 0)
    // The limit applies to the average since the start.
    const throttle = new Throttle(options.bytesPerSecondMax, { burstMs: Number.POSITIVE_INFINITY })
    const urgentThrottle = new Throttle(urgentBytesPerSecond, { burstMs: 1_000 })
    const figures = { movedBytes: 0, regainedBytes: 0, removedVolumes: 0 }
    const onMoved: Run['onMoved'] = async (volumeId, bytes) => {
      figures.movedBytes += bytes
      options.onProgress?.({ volumeId, movedBytes: figures.movedBytes, totalBytes })
      await throttle.take(bytes, signal)
      if (this.#yieldsToClients) await untilSummed()
      else if (options.bytesPerSecondMax === undefined && time.areClientsWaiting)
        await urgentThrottle.take(bytes, signal)
    }
    const run = {
      rules,
      signal,
      onMoved,
      isHeld: () => trashHolds.isHeld && !isErasure,
      mayYield: wantedBytes > 0,
    }
    const volumes: CompactedVolume[] = []
    try {
      for (const use of plan) {
        const volume = all.get(use.volumeId)
        if (volume === undefined) continue
        if (shortage !== undefined && retiredBytes + figures.regainedBytes >= shortage.bytes) {
          this.#needsRoom = false
          if (!this.wouldMove(use, shortage.usualRatioMin)) continue
        }
        const done = dryRun
          ? { ...unmoved(use, 'planned'), lackingBytes: await this.lackingBytes(use) }
          : await this.#compact(volume, use, run)
        if (done === undefined) continue
        volumes.push(done)
        if (done.outcome === 'removed') {
          figures.removedVolumes++
          figures.regainedBytes += garbageOf(done)
        }
        options.onVolume?.(done)
      }
    } finally {
      if (figures.movedBytes > 0 || figures.removedVolumes > 0) {
        this.#last = { endedAtMs: Date.now(), ...figures }
        await this.#file.tryWrite(
          this.#last,
          'the statistics of this compaction could not be saved, and will be lost on restart',
        )
      }
    }
    return { volumes, regainedBytes: figures.regainedBytes }
  }

  async #plan(
    rules: TrashRules,
    {
      garbageRatioMin = 0.25,
      dryRun,
      isErasure,
      mayBeWorthIt,
      wantedBytes = 0,
      signal,
    }: CompactOptions & Selection,
    share?: DiskShare,
  ): Promise<VolumeUse[]> {
    const { volumes, retired, liveness, keyMap, changes, retention, deletionTimes } = this.#context
    const context = { ...currentContext(keyMap, signal), share }
    if (dryRun !== true && mayBeWorthIt === undefined) await liveness.run(context)
    const selected = volumes
      .all()
      .filter((volume) => !retired.has(volume) && mayBeWorthIt?.(volume) !== false)
    const choosing = { ...context, changes, retention, needs: liveness, trash: rules }
    const plan = await chooseVolumes(choosing, {
      volumes: selected,
      // Only the logs can show that nothing is left of an emptied trash.
      measuresAll: mayBeWorthIt !== undefined || rules.preview?.assumesEmptied === false,
      garbageRatioMin,
      isDamaged: this.#isDamaged,
      wantedBytes: wantedBytes - this.#retiredBytes,
    })
    if (dryRun === true) return plan
    // An erasure overrides a hold on the trash, so it moves only what it must.
    if (plan.length > 0 && isErasure !== true && wantedBytes === 0 && !this.#context.isSpaceShort())
      plan.push(...(await chooseSmallVolumes(choosing, volumes, plan)))
    await rules.times.scan(
      context,
      plan.flatMap(({ volumeId }) => volumes.get(volumeId) ?? []),
    )
    await deletionTimes.save(volumes)
    return plan
  }

  /** Returns undefined if the volume has to wait: for a body that is arriving there, or for a hold on the trash to end. */
  async #compact(volume: Volume, use: VolumeUse, run: Run): Promise<CompactedVolume | undefined> {
    const { writers, remover, retired, history, trash, log } = this.#context
    const { signal, isHeld } = run
    if (isHeld()) return undefined
    if ((await this.lackingBytes(use)) > 0) await retired.makeRoom()
    await this.#context.evictVariants(await this.lackingBytes(use))
    const lackingBytes = await this.lackingBytes(use)
    if (lackingBytes > 0) return { ...unmoved(use, 'no-room'), lackingBytes }
    // Retire it even if it has to wait: with back-to-back large uploads, its tail would never be free.
    volume.file.retired = true
    if (volume.file.isTaken && !volume.file.sealed) return undefined
    for (const writer of writers) await writer.leave(volume)
    if (this.#yieldsToClients) await this.#context.untilSummed()
    const moved = await this.#moveAll(volume, run)
    const { trashedBytes, dueAtMs, lostAtMs, proofs } = await this.#moveToTrash(volume, run)
    const result = { ...use, ...moved, movedBytes: moved.movedBytes + trashedBytes, lackingBytes: 0 }
    if (!(await remover.isEmptied(volume, signal))) {
      log.warn({ volumeId: volume.id }, 'a volume has damage, and is not removed')
      return { ...result, outcome: 'damaged' }
    }
    signal.throwIfAborted()
    if (isHeld()) return undefined
    // First the bound, then the removal: after a kill in between, the store only claims less history than it has.
    const droppedAtMs = Math.max(dueAtMs, lostAtMs)
    if (droppedAtMs > 0) await history.noteDropped(droppedAtMs)
    // These tombstones stand for blobs that were not deleted, so they too must follow the bound.
    for (const some of batchesOf(proofs)) {
      await allSettled(some.map((record) => trash.add(volume.id, { ...record, tombstone: true })))
      signal.throwIfAborted()
    }
    if (run.mayYield && dueAtMs > dueUntilMs(this.#context)) {
      this.#yielded = { untilMs: Math.max(this.#yielded.untilMs, dueAtMs), atMs: performance.now() }
      const deletedUntil = new Date(dueAtMs).toISOString()
      log.warn(
        { volumeId: volume.id, deletedUntil },
        'the disk is nearly full, so the oldest trash is dropped',
      )
    }
    await retired.add(volume)
    log[moved.damagedNeedles > 0 ? 'warn' : 'info']({ ...moved, volumeId: volume.id }, 'volume compacted')
    return { ...result, outcome: 'removed' }
  }

  async #moveAll(volume: Volume, { rules, onMoved, signal }: Run) {
    const counts: Record<MoveEnd, number> = { moved: 0, replaced: 0, 'moved-damaged': 0, stuck: 0 }
    let movedBytes = 0
    let movesAhead = 0
    const { keyMap, liveness, indexes } = this.#context
    const context = currentContext(keyMap, signal)
    for await (const { cursor, places } of currentNeedles(context, volume, liveness.isNeeded)) {
      const needles = places.map((place) => {
        cursor.at = place
        const { offsetBytes, lengthBytes, nameStart, nameEnd } = cursor
        return { offsetBytes, lengthBytes, name: Buffer.from(cursor.bytes.subarray(nameStart, nameEnd)) }
      })
      for (const some of batchesOf(needles)) {
        const outcomes = await this.#inTurn(
          () => some.map(({ name, ...place }) => this.#move(name, { volumeId: volume.id, ...place })),
          signal,
        )
        for (const outcome of outcomes) counts[outcome]++
        let bytes = 0
        for (const [at, { offsetBytes, lengthBytes }] of some.entries()) {
          if (outcomes[at]?.startsWith('moved') !== true) continue
          bytes += lengthBytes
          rules.times.noteMoved({ volumeId: volume.id, offsetBytes })
        }
        movedBytes += bytes
        await onMoved(volume.id, bytes)
        movesAhead += some.length
        if (movesAhead >= movesAheadOfIndexesMax) {
          movesAhead = 0
          await Promise.all(indexes.map((index) => index.catchUp()))
        }
        signal.throwIfAborted()
      }
    }
    return { movedNeedles: counts.moved, damagedNeedles: counts['moved-damaged'] + counts.stuck, movedBytes }
  }

  /**
   * Returns the bytes that moved, and when the last needle that stays behind was replaced: because it is due, or cannot be read.
   * `proofs` are the needles that stay behind and must leave a tombstone. See TrashRules.provesEmptied().
   */
  async #moveToTrash(volume: Volume, { rules, onMoved, signal }: Run) {
    const { keyMap, trash, clock } = this.#context
    const result = { trashedBytes: 0, dueAtMs: 0, lostAtMs: 0 }
    /** By offset. */
    const proofs = new Map<number, IndexRecord>()
    const replacedAtMs = ({ offsetBytes }: Pick<Place, 'offsetBytes'>) => {
      const atMs = rules.times.of({ volumeId: volume.id, offsetBytes })
      return Number.isFinite(atMs) ? atMs : clock.latestMs
    }
    const add = async (records: readonly IndexRecord[]) => {
      const sizes = await this.#inTurn(() => records.map((record) => trash.add(volume.id, record)), signal)
      let bytes = 0
      for (const [at, size] of sizes.entries()) {
        const record = records[at] as IndexRecord
        if (size === 'lost') result.lostAtMs = Math.max(result.lostAtMs, replacedAtMs(record))
        else {
          bytes += size
          proofs.delete(record.offsetBytes)
        }
      }
      result.trashedBytes += bytes
      await onMoved(volume.id, bytes)
      signal.throwIfAborted()
    }
    const context = currentContext(keyMap, signal)
    for await (const { cursor, places, present } of indexedNeedles(context, volume, () => true)) {
      const records: IndexRecord[] = []
      for (const [at, place] of places.entries()) {
        cursor.at = place
        const entry = present[at]
        if (entry !== undefined && standsAt(cursor, entry)) {
          // It was not moved, so it is a tombstone that nobody needs, or the volume stays.
          result.dueAtMs = Math.max(result.dueAtMs, cursor.versionMs)
          continue
        }
        const fate = rules.fateOf(cursor, entry)
        if (rules.provesEmptied(cursor, fate)) proofs.set(cursor.offsetBytes, cursor.record())
        if (fate === 'retained') records.push(cursor.record())
        else if (fate === 'due') result.dueAtMs = Math.max(result.dueAtMs, replacedAtMs(cursor))
      }
      for (const some of batchesOf(records)) await add(some)
    }
    return { ...result, proofs: [...proofs.values()] }
  }

  #move(name: Buffer, place: Place): Promise<MoveEnd> {
    return moveNeedle(this.#context, name, place)
  }
}

function unmoved(use: VolumeUse, outcome: CompactedVolume['outcome']): CompactedVolume {
  return { ...use, outcome, movedNeedles: 0, movedBytes: 0, damagedNeedles: 0, lackingBytes: 0 }
}

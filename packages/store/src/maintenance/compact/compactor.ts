// Reclaims the space of deleted and overwritten blobs: the needles that are still needed move to another volume, and the old one is
// removed. Reads and writes continue. One volume is moved at a time, so the disk needs room for the surviving needles of one.
import { anySignal, Throttle } from '@backpack/system'
import * as z from 'zod'
import { StateFile, type StateFileContext } from '../../engine/disk/state-file.js'
import type { VolumeWriter } from '../../engine/blob/volume-writer.js'
import { currentNeedles, replacedNeedles } from '../../replication/digest/current-needles.js'
import { StoreError } from '../../errors.js'
import type { KeyMap } from '../../engine/key-map/key-map.js'
import type { IndexRecord } from '../../engine/volume/index-format.js'
import type { Place } from '../../engine/volume/needle-location.js'
import type { Volume } from '../../engine/volume/volume.js'
import type { VolumeSet } from '../../engine/volume/volume-set.js'
import { type DeletedSpace, sumDeletedSpace } from './deleted-space.js'
import { measureVolume, type VolumeUse, garbageOf, planCompaction } from './measure-volume.js'
import { type MoveEnd, moveNeedle, type NeedleMover } from './move-needle.js'
import type { RetiredVolumes } from './retired-volumes.js'
import type { Trash } from './trash.js'
import type { LivenessScan } from './liveness-scan.js'
import { currentContext, type VolumeRemover } from './volume-remover.js'

/** This many needles are moved at once, so that they share syncs. */
const movesAtOnce = 32
/** Of tiny needles and tombstones, more are moved at once, up to this size together. */
const tinyMovesBytesMax = 256 * 1024
/** A large name index is slower than compaction, and refuses listings if it is far behind. So it catches up after this many moves. */
const movesAheadOfNamesMax = 4_096
/** Room for index logs and for what others write meanwhile. It fits in the reserve of a disk of any size, beside a whole volume. */
const spare = { bytesMax: 64 * 1024 * 1024, diskRatio: 0.01 }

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
  /** Of all volumes that are going to be moved. */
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

/** The last compaction that moved or removed anything, even if it was interrupted. */
export interface LastCompaction {
  /** ms since 1970 */
  readonly endedAtMs: number
  readonly movedBytes: number
  readonly regainedBytes: number
  readonly removedVolumes: number
}

const figuresSchema = z.object({
  endedAtMs: z.number(),
  movedBytes: z.number(),
  regainedBytes: z.number(),
  removedVolumes: z.number(),
}) satisfies z.ZodType<LastCompaction>

export interface CompactorContext extends Omit<NeedleMover, 'writer'>, StateFileContext {
  readonly volumes: VolumeSet
  readonly keyMap: KeyMap
  /** It must sync each needle before it is acknowledged, whatever the store does with new blobs. */
  readonly writer: VolumeWriter
  /** All writers that may be appending to a volume. */
  readonly writers: readonly VolumeWriter[]
  readonly remover: VolumeRemover
  readonly retired: RetiredVolumes
  readonly liveness: LivenessScan
  readonly trash: Trash
  readonly names: { catchUp(): Promise<void> }
  readonly evictVariants: (bytes: number) => Promise<void>
  readonly space: () => Promise<{ freeBytes: number; totalBytes: number }>
}

/** Measuring a volume reads its index log. Without a selection, all are measured, and the tombstones that may be dropped are found. */
interface Selection {
  readonly mayBeWorthIt?: ((volume: Volume) => boolean) | undefined
}

/** Reports the progress, and waits for the throttle. */
type OnMoved = (volumeId: number, bytes: number) => Promise<void>

export class Compactor {
  readonly #context: CompactorContext
  #running: Promise<CompactResult> | undefined
  readonly #closing = new AbortController()
  /** So that statistics can show the last compaction after a restart, without reading a volume. */
  readonly #file: StateFile<LastCompaction>
  #last: LastCompaction | undefined

  constructor(context: CompactorContext) {
    this.#context = context
    this.#file = new StateFile(context, 'compaction.json', figuresSchema)
    this.#last = this.#file.read()
  }

  get last(): LastCompaction | undefined {
    return this.#last
  }

  /** Throws STORE_BUSY if another compaction is running, the reason of the signal, and the errors of put(). */
  async run(options: CompactOptions & Selection): Promise<CompactResult> {
    if (this.#running !== undefined) throw new StoreError('STORE_BUSY', 'Another compaction is running')
    this.#running = this.#run(options)
    try {
      return await this.#running
    } finally {
      this.#running = undefined
    }
  }

  get deletedSpace(): DeletedSpace {
    const { volumes, trash } = this.#context
    return sumDeletedSpace(volumes.all(), (volume) => trash.keeps(volume))
  }

  get isRunning(): boolean {
    return this.#running !== undefined
  }

  /** How much more free space the disk needs now to compact such a volume. */
  async lackingBytes({ liveBytes, keptBytes }: VolumeUse): Promise<number> {
    const movingBytes = liveBytes + keptBytes
    if (movingBytes === 0) return 0
    const { freeBytes, totalBytes } = await this.#context.space()
    const spareBytes = Math.min(spare.bytesMax, Math.ceil(spare.diskRatio * totalBytes))
    return Math.max(0, movingBytes + spareBytes - freeBytes)
  }

  /**
   * A running compaction ends with STORE_CLOSED. What it has moved stays moved. When this resolves, it does not touch the directory any
   * more.
   */
  async close(): Promise<void> {
    this.#closing.abort(new StoreError('STORE_CLOSED', 'The store is closed'))
    await this.#running?.catch(() => undefined)
  }

  async #run({
    garbageRatioMin = 0.25,
    dryRun = false,
    mayBeWorthIt,
    ...given
  }: CompactOptions & Selection): Promise<CompactResult> {
    const signals = given.signal === undefined ? [] : [given.signal]
    const options = { ...given, signal: anySignal([this.#closing.signal, ...signals]) }
    const uses: VolumeUse[] = []
    const { volumes: all, retired, liveness, trash, keyMap } = this.#context
    const context = currentContext(keyMap, options.signal)
    if (!dryRun && mayBeWorthIt === undefined) await liveness.run(context)
    for (const volume of all.all()) {
      if (retired.has(volume) || trash.keeps(volume) || mayBeWorthIt?.(volume) === false) continue
      uses.push(await measureVolume(context, volume, liveness))
    }
    const plan = planCompaction(uses, {
      garbageRatioMin,
      isDamaged: (id) => (all.get(id)?.damagedRegions ?? 0) > 0,
    })
    const totalBytes = plan.reduce((sum, { liveBytes, keptBytes }) => sum + liveBytes + keptBytes, 0)
    // The limit applies to the average since the start.
    const throttle = new Throttle(options.bytesPerSecondMax, { burstMs: Number.POSITIVE_INFINITY })
    const figures = { movedBytes: 0, regainedBytes: 0, removedVolumes: 0 }
    const onMoved: OnMoved = (volumeId, bytes) => {
      figures.movedBytes += bytes
      options.onProgress?.({ volumeId, movedBytes: figures.movedBytes, totalBytes })
      return throttle.take(bytes, options.signal)
    }
    const volumes: CompactedVolume[] = []
    try {
      for (const use of plan) {
        const volume = all.get(use.volumeId)
        if (volume === undefined) continue
        const done = dryRun
          ? { ...unmoved(use, 'planned'), lackingBytes: await this.lackingBytes(use) }
          : await this.#compact(volume, use, onMoved, options.signal)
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

  /** Returns undefined if the volume has to wait: for a body that is arriving there, or for the clock to be corrected. */
  async #compact(
    volume: Volume,
    use: VolumeUse,
    onMoved: OnMoved,
    signal: AbortSignal,
  ): Promise<CompactedVolume | undefined> {
    const { writers, remover, retired, clock, log } = this.#context
    // The trash would be dated too early, and be removed too soon.
    if (use.keptBytes > 0 && clock.isBehind) return undefined
    if ((await this.lackingBytes(use)) > 0) await retired.makeRoom()
    await this.#context.evictVariants(await this.lackingBytes(use))
    const lackingBytes = await this.lackingBytes(use)
    if (lackingBytes > 0) return { ...unmoved(use, 'no-room'), lackingBytes }
    // Retire it even if it has to wait: with back-to-back large uploads, its tail would never be free.
    volume.file.retired = true
    if (volume.file.isTaken && !volume.file.sealed) return undefined
    for (const writer of writers) await writer.leave(volume)
    const moved = await this.#moveAll(volume, onMoved, signal)
    const trashedBytes = await this.#moveToTrash(volume, onMoved, signal)
    const result = { ...use, ...moved, movedBytes: moved.movedBytes + trashedBytes, lackingBytes: 0 }
    if (!(await remover.isEmptied(volume, signal))) {
      log.warn({ volumeId: volume.id }, 'a volume has damage, and is not removed')
      return { ...result, outcome: 'damaged' }
    }
    signal.throwIfAborted()
    await retired.add(volume)
    log[moved.damagedNeedles > 0 ? 'warn' : 'info']({ ...moved, volumeId: volume.id }, 'volume compacted')
    return { ...result, outcome: 'removed' }
  }

  async #moveAll(volume: Volume, onMoved: OnMoved, signal: AbortSignal) {
    const counts: Record<MoveEnd, number> = { moved: 0, replaced: 0, 'moved-damaged': 0, stuck: 0 }
    let movedBytes = 0
    let movesAhead = 0
    const { keyMap, liveness, names } = this.#context
    const context = currentContext(keyMap, signal)
    for await (const { cursor, places } of currentNeedles(context, volume, liveness.isNeeded)) {
      const needles = places.map((place) => {
        cursor.at = place
        liveness.noteMove(cursor)
        const { offsetBytes, lengthBytes, nameStart, nameEnd } = cursor
        return { offsetBytes, lengthBytes, name: Buffer.from(cursor.bytes.subarray(nameStart, nameEnd)) }
      })
      for (const some of batchesOf(needles)) {
        const outcomes = await allSettled(
          some.map(({ name, ...place }) => this.#move(name, { volumeId: volume.id, ...place })),
        )
        for (const outcome of outcomes) counts[outcome]++
        const bytes = some.reduce(
          (sum, { lengthBytes }, index) => sum + (outcomes[index]?.startsWith('moved') ? lengthBytes : 0),
          0,
        )
        movedBytes += bytes
        await onMoved(volume.id, bytes)
        movesAhead += some.length
        if (movesAhead >= movesAheadOfNamesMax) {
          movesAhead = 0
          await names.catchUp()
        }
        signal.throwIfAborted()
      }
    }
    return { movedNeedles: counts.moved, damagedNeedles: counts['moved-damaged'] + counts.stuck, movedBytes }
  }

  /** Returns the bytes that moved. */
  async #moveToTrash(volume: Volume, onMoved: OnMoved, signal: AbortSignal): Promise<number> {
    const { keyMap, liveness, trash } = this.#context
    let movedBytes = 0
    const add = async (records: readonly IndexRecord[]) => {
      trash.closeOldVolumes()
      const sizes = await allSettled(records.map((record) => trash.add(volume.id, record)))
      const bytes = sizes.reduce((sum, size) => sum + size, 0)
      movedBytes += bytes
      await onMoved(volume.id, bytes)
      signal.throwIfAborted()
    }
    for await (const { cursor, places, present } of replacedNeedles(currentContext(keyMap, signal), volume)) {
      const records: IndexRecord[] = []
      for (const [at, place] of places.entries()) {
        cursor.at = place
        if (liveness.isRetained(cursor, present[at])) records.push(cursor.record())
      }
      for (const some of batchesOf(records)) await add(some)
    }
    return movedBytes
  }

  #move(name: Buffer, place: Place): Promise<MoveEnd> {
    return moveNeedle(this.#context, name, place)
  }
}

function batchesOf<Needle extends { readonly lengthBytes: number }>(needles: readonly Needle[]): Needle[][] {
  const batches: Needle[][] = []
  let bytes = 0
  for (const needle of needles) {
    const batch = batches.at(-1)
    bytes += needle.lengthBytes
    if (batch !== undefined && (batch.length < movesAtOnce || bytes <= tinyMovesBytesMax)) batch.push(needle)
    else {
      batches.push([needle])
      bytes = needle.lengthBytes
    }
  }
  return batches
}

function unmoved(use: VolumeUse, outcome: CompactedVolume['outcome']): CompactedVolume {
  return { ...use, outcome, movedNeedles: 0, movedBytes: 0, damagedNeedles: 0, lackingBytes: 0 }
}

/** Like Promise.all(), but nothing is still in flight when it throws. */
async function allSettled<T>(promises: readonly Promise<T>[]): Promise<T[]> {
  await Promise.allSettled(promises)
  return Promise.all(promises)
}

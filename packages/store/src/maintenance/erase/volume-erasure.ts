// Finds the needles of one volume that must be erased, and overwrites them. It remembers what it has done, so that it reads the index
// log again only when there is something to do.
import type { Throttle } from '@backpack/system'
import { ThreadSlices } from '@backpack/system'
import { join } from 'node:path'
import type { PresentNeedle, BlobFinder } from '../../engine/blob/blob-finder.js'
import { indexedNeedles, standsAt } from '../../engine/index-scan/current-needles.js'
import type { MaintenanceContext } from '../maintenance-context.js'
import type { StoreClock } from '../../engine/store-clock.js'
import { compareRank, versionMs } from '../../engine/volume/blob-version.js'
import { type IndexCursor, type IndexRecord, isErased } from '../../engine/volume/index-format.js'
import { damagedLogError } from '../../engine/volume/index-log-reader.js'
import { needleKinds } from '../../engine/volume/needle-format.js'
import type { Volume } from '../../engine/volume/volume.js'
import { indexFileName } from '../../engine/volume/volume-file.js'
import { erasuresOf, possibleErasuresOf } from './erasure-records.js'
import { deletedAtMs, type ErasureRules, type ErasureTimes } from './erasure-times.js'
import { NeedleOverwriter } from './needle-overwriter.js'
import { isSamePlace } from '../../engine/volume/needle-location.js'
import { holdsPresentBlob } from '../../engine/blob/present-in-damage.js'
import { readFully } from '../../engine/disk/whole-io.js'
import { isOnlyZeros } from '../../engine/volume/old-bytes.js'

/** The headers of this many needles are read at once. */
const atOnce = 32
/** This many needles share their syncs. */
const batchMax = 65_536
/** A needle is counted as replaced before the key map says so. With Redis, there is some time in between. */
const publishedWithinMs = 60_000
/** The disk writes whole pages. */
const pageBytes = 4096
/** The bound of the history rises in steps of this length, because each step is a synced write. */
const boundStepMs = 3_600_000
/** A new erasure record may cover needles in any volume, so each is searched in one of this many passes. */
const passesPerSearch = 3

export interface ErasureContext extends MaintenanceContext {
  readonly throttle: Throttle
  readonly signal: AbortSignal
  readonly eraseAfterMs: number
}

export interface ErasureResult {
  readonly needles: number
  readonly bytes: number
  /** Something must be erased, and cannot be overwritten here. */
  readonly mustMove: boolean
}

export class VolumeErasure {
  readonly #volume: Volume
  readonly #context: ErasureContext
  readonly #overwriter: NeedleOverwriter
  #scannedAtMs = Number.NEGATIVE_INFINITY
  #scannedBytes = 0
  /** When there is something to do again even if nothing is replaced until then, as in performance.now(). */
  #dueAtMs = Number.NEGATIVE_INFINITY
  /** The offsets of needles that are erased, though the index log does not say so yet. */
  readonly #done = new Set<number>()
  /** By offset: when garbage that is dated in the future was first seen, as in performance.now(). */
  readonly #seenAtMs = new Map<number, number>()
  /** By offset: when a needle was first seen to have an erasure record, as in performance.now(). */
  readonly #coveredAtMs = new Map<number, number>()
  #doneBytes = 0
  #recordAtMs = Number.POSITIVE_INFINITY
  #isCut = false

  constructor(volume: Volume, context: ErasureContext) {
    this.#volume = volume
    this.#context = context
    const { files, log } = context.options
    const { directory } = context.volumes
    this.#overwriter = new NeedleOverwriter(volume, { ...context, files, directory, log })
  }

  get isDue(): boolean {
    const { file, replacedAtMs } = this.#volume
    const { exact } = this.#context.keyMap
    return (
      this.#dueAtMs <= performance.now() ||
      (file.sealed && !this.#isCut) ||
      // There may be new blobs with an expiry, and blobs that compaction has moved to the trash.
      file.committedBytes > this.#scannedBytes ||
      replacedAtMs >= this.#scannedAtMs - (exact ? publishedWithinMs : 0)
    )
  }

  /**
   * Erases what has been garbage for `ageMs`, or requests a move when it has been for `moveAgeMs`. Throws the errors of the key map
   * and the disk, and the reason of the signal.
   */
  async run({ ofPeriod, ofRecords }: ErasureRules): Promise<ErasureResult> {
    const { file } = this.#volume
    if (!file.acquire()) return { needles: 0, bytes: 0, mustMove: false }
    this.#scannedAtMs = performance.now()
    this.#scannedBytes = file.committedBytes
    this.#dueAtMs = Number.NEGATIVE_INFINITY
    const ageOf = (times: ErasureTimes | undefined) =>
      this.#overwriter.isPossible ? times?.ageMs : times?.moveAgeMs
    const round = new Round(ageOf(ofPeriod), ageOf(ofRecords), this.#context)
    if (ofRecords !== undefined) round.wait(Date.now() + (passesPerSearch - 0.5) * ofRecords.everyMs)
    try {
      await this.#eraseAll(round)
      if (this.#overwriter.isWritable) await this.#eraseDamage(round)
      await this.#cutRefused()
      await this.#record()
    } finally {
      file.release()
    }
    if (this.#volume.index.isDamaged) throw damagedLogError(this.#volume.id)
    const waitMs = Math.min(round.dueAtMs, this.#recordAtMs) - Date.now()
    if (!round.mustMove) this.#dueAtMs = performance.now() + waitMs
    return round
  }

  async #eraseAll(round: Round): Promise<void> {
    const { keyMap, finder, volumes, signal, deletionTimes } = this.#context
    const throwIfStopped = () => signal.throwIfAborted()
    const context = { keyMap, damaged: volumes.damaged, throwIfStopped, acceptsDamagedLog: true }
    const slices = new ThreadSlices()
    let begun: IndexRecord[] = []
    for await (const { cursor, places, present } of indexedNeedles(context, this.#volume, (at) =>
      this.#mayHold(at),
    )) {
      const found = places.flatMap((place, at) => {
        cursor.at = place
        const entry = present[at]
        const isCurrent = entry !== undefined && standsAt(cursor, entry)
        if (isCurrent) deletionTimes.forget(cursor)
        const mayBeCovered = () =>
          !isCurrent &&
          round.recordAgeMs !== undefined &&
          possibleErasuresOf(finder, cursor.bytes.toString('utf8', cursor.nameStart, cursor.nameEnd)).length >
            0
        return round.isCandidate(cursor, { isCurrent, deletedAtMs: deletionTimes.get(cursor) }) ||
          mayBeCovered()
          ? [cursor.record()]
          : []
      })
      for (let at = 0; at < found.length && !round.mustMove; at += atOnce) {
        if (slices.isOver) await slices.next()
        const some = found.slice(at, at + atOnce)
        const results = await Promise.allSettled(some.map((needle) => this.#begin(needle, round)))
        begun.push(
          ...some.filter((_, index) => results[index]?.status === 'fulfilled' && results[index].value),
        )
        for (const result of results) if (result.status === 'rejected') throw result.reason
        await this.#context.throttle.take(some.length * pageBytes, this.#context.signal)
      }
      if (round.mustMove) break
      if (begun.length >= batchMax) {
        await this.#finish(begun, round)
        begun = []
      }
    }
    await this.#finish(begun, round)
  }

  async #eraseDamage(round: Round): Promise<void> {
    const { finder, options } = this.#context
    const damagedBytes = await new DamageEraser(this.#volume, finder, this.#overwriter).run()
    const volumeId = this.#volume.id
    if (damagedBytes === 0) return
    options.log.warn(
      { volumeId, damagedBytes },
      'damaged data is not erased, because it may belong to a live blob',
    )
    round.wait(Date.now())
  }

  /** What was written after the end of a sealed volume was refused, and is never read. */
  async #cutRefused(): Promise<void> {
    const { file, sealed, committedBytes, syncedBytes } = this.#volume.file
    if (!sealed) return
    const endBytes = Math.max(committedBytes, syncedBytes)
    // A write may still be in flight when this cuts. So the next pass looks again.
    this.#isCut = (await file.size()) <= endBytes
    if (this.#isCut) return
    await file.truncate(endBytes)
    await file.dataSync()
  }

  /** Whether a record may have something to erase. */
  #mayHold(cursor: IndexCursor): boolean {
    const isDone = isErased(cursor) && cursor.dataLength === 0
    return !cursor.tombstone && !isDone && !this.#done.has(cursor.offsetBytes)
  }

  /** Returns whether the needle is an erased one now. */
  async #begin(needle: IndexRecord, round: Round): Promise<boolean> {
    const { finder, volumes, holding, deleteVersion, clock } = this.#context
    const { name, offsetBytes, version } = needle
    const place = { volumeId: this.#volume.id, offsetBytes }
    if (clock.hasCertainlyExpired(needle.expirySeconds)) {
      const present = await finder.present(name)
      // Its tombstone keeps older blobs from reappearing.
      if (present !== undefined && isSamePlace(present.entry, place)) await deleteVersion(name, version)
    }
    return holding(name.toString('utf8'), async () => {
      const present = await finder.present(name)
      if (!isErased(needle)) {
        if (present === undefined || !isReplacedBy(needle, present)) return false
        // A power cut would bring the older one back.
        const syncedBytes = volumes.get(present.entry.volumeId)?.file.syncedBytes ?? 0
        if (present.entry.offsetBytes >= syncedBytes) return round.wait(Date.now())
        if (!(await this.#isRecordDue(needle, round)) && !(await this.#isPeriodOver(needle, present, round)))
          return false
        for (const times of [this.#seenAtMs, this.#coveredAtMs]) times.delete(offsetBytes)
      }
      if (!this.#overwriter.isPossible) return round.move()
      await this.#overwriter.begin(needle)
      return true
    })
  }

  /** The time since it was first seen counts too, because a clock may have been ahead, and a repeated erasure replaces the record. */
  async #isRecordDue({ name, version, offsetBytes }: IndexRecord, round: Round): Promise<boolean> {
    const { finder, clock } = this.#context
    const ageMs = round.recordAgeMs
    if (ageMs === undefined) return false
    const record = (await erasuresOf(finder, name.toString('utf8'))).find((each) => each > version)
    if (record === undefined) return false
    const seenForMs = performance.now() - this.#coveredAtMs.getOrInsert(offsetBytes, performance.now())
    const leftMs = ageMs - Math.max(seenForMs, clock.passedMs - versionMs(record))
    return leftMs <= 0 || round.wait(Date.now() + leftMs)
  }

  /** If so, the history of the store begins later from now on. An erasure record leaves the history of other names complete. */
  async #isPeriodOver(needle: IndexRecord, present: PresentNeedle, round: Round): Promise<boolean> {
    const { deletionTimes, clock, history } = this.#context
    const { offsetBytes, version } = needle
    if (!round.hasPeriod) return false
    const place = { volumeId: this.#volume.id, offsetBytes }
    const sinceMs = deletionTimes.note(place, deletedAtMs(needle, present.rank, clock.latestMs))
    const datedMs = deletedAtMs(needle, present.rank, Number.POSITIVE_INFINITY)
    const seenAtMs =
      this.#seenAtMs.get(offsetBytes) ?? (sinceMs > clock.passedMs ? performance.now() : undefined)
    if (seenAtMs !== undefined) this.#seenAtMs.set(offsetBytes, seenAtMs)
    if (!round.isOld(sinceMs) && !round.isReallyOld([sinceMs, datedMs], seenAtMs)) return false
    // The history loses nothing if the tombstone of an expired blob has its version.
    if (present.rank.version !== version) await history.noteDropped(round.boundFor(sinceMs))
    return true
  }

  async #finish(needles: readonly IndexRecord[], round: Round): Promise<void> {
    if (needles.length === 0) return
    // A writer may have sealed the volume meanwhile.
    if (!this.#overwriter.isPossible) {
      round.move()
      return
    }
    await this.#overwriter.finish(needles)
    for (const { offsetBytes, lengthBytes } of needles) {
      this.#done.add(offsetBytes)
      this.#context.deletionTimes.forget({ volumeId: this.#volume.id, offsetBytes })
      this.#doneBytes += lengthBytes
      round.count(lengthBytes)
    }
    this.#recordAtMs = Math.min(this.#recordAtMs, Date.now() + this.#context.eraseAfterMs)
  }

  /** Notes in the index log what is done, when that writes no more than the erasing did, or after some time. */
  async #record(): Promise<void> {
    const { index, id } = this.#volume
    if (this.#done.size === 0) return
    if (this.#doneBytes < index.sizeBytes && this.#recordAtMs > Date.now()) return
    const { files, directory } = this.#context.volumes
    const change = (cursor: IndexCursor) =>
      this.#done.has(cursor.offsetBytes) ? erasedRecord(cursor.record()) : undefined
    this.#context.volumes.rewrittenAtMs = performance.now()
    if (!(await index.rewrite(files, join(directory, indexFileName(id)), change))) return
    this.#done.clear()
    this.#doneBytes = 0
    this.#recordAtMs = Number.POSITIVE_INFINITY
  }
}

/** What one run finds in its volume. */
class Round implements ErasureResult {
  readonly hasPeriod: boolean
  /** Undefined unless the store looks for erasure records. */
  readonly recordAgeMs: number | undefined
  readonly #ageMs: number
  readonly #clock: StoreClock
  /** What had been garbage for long enough when the round began. */
  readonly #oldUntilMs: number
  /** Set while the clock is not trusted, or has jumped so recently that it may have dated garbage that is still there. */
  readonly #jumpedWithinMs: number | undefined
  needles = 0
  bytes = 0
  mustMove = false
  dueAtMs = Number.POSITIVE_INFINITY

  constructor(
    periodAgeMs: number | undefined,
    recordAgeMs: number | undefined,
    { clock, eraseAfterMs }: Pick<ErasureContext, 'clock' | 'eraseAfterMs'>,
  ) {
    const ageMs = periodAgeMs ?? Number.POSITIVE_INFINITY
    this.hasPeriod = periodAgeMs !== undefined
    this.recordAgeMs = recordAgeMs
    this.#clock = clock
    const isDoubtful = Date.now() > clock.passedMs || clock.history.hasJumpedWithin(2 * eraseAfterMs)
    this.#jumpedWithinMs = isDoubtful ? 2 * eraseAfterMs : undefined
    this.#oldUntilMs = clock.passedMs - ageMs
    this.#ageMs = ageMs
  }

  /** `deletedAtMs` is its deletion time, if known. */
  isCandidate(
    cursor: IndexCursor,
    { isCurrent, deletedAtMs }: { isCurrent: boolean; deletedAtMs: number | undefined },
  ): boolean {
    const { expirySeconds, versionMs } = cursor
    if (isCurrent && expirySeconds === 0) return false
    if (!this.hasPeriod) return isErased(cursor)
    if (this.#clock.hasCertainlyExpired(expirySeconds) || isErased(cursor)) return true
    if (isCurrent) return this.wait(expirySeconds * 1000)
    if (this.#jumpedWithinMs !== undefined) return true
    if (deletedAtMs !== undefined && deletedAtMs <= Date.now()) return this.isOld(deletedAtMs)
    // It cannot have been replaced before it was stored.
    return versionMs > Date.now() || this.isOld(versionMs)
  }

  /** Whether something that has been garbage since then must be erased now. */
  isOld(sinceMs: number): boolean {
    const dueAtMs = sinceMs + this.#ageMs
    return dueAtMs <= this.#clock.passedMs || this.wait(dueAtMs)
  }

  /** Like isOld(), by the time that has really passed since `seenAtMs`, or since the clock showed one of these times. */
  isReallyOld(timesMs: readonly number[], seenAtMs: number | undefined): boolean {
    const seenForMs = seenAtMs === undefined ? undefined : performance.now() - seenAtMs
    if (
      seenForMs !== undefined &&
      (seenForMs >= this.#ageMs || this.wait(Date.now() - seenForMs + this.#ageMs))
    )
      return true
    if (this.#jumpedWithinMs === undefined) return false
    const period = { fromAgoMs: this.#jumpedWithinMs, untilAgoMs: this.#ageMs }
    return timesMs.some((timeMs) => this.#clock.history.hasShown(timeMs, period)) || this.wait(Date.now())
  }

  /** A bound for the history that covers a needle that has been garbage since then, and its neighbours in time. */
  boundFor(sinceMs: number): number {
    return Math.max(sinceMs, Math.min(Math.ceil(sinceMs / boundStepMs) * boundStepMs, this.#oldUntilMs))
  }

  wait(untilMs: number): false {
    this.dueAtMs = Math.min(this.dueAtMs, untilMs)
    return false
  }

  move(): false {
    this.mustMove = true
    return false
  }

  count(lengthBytes: number): void {
    this.needles++
    this.bytes += lengthBytes
  }
}

/** Whether the present needle would win against this one whenever the key map is filled again. */
function isReplacedBy(needle: IndexRecord, { rank }: PresentNeedle): boolean {
  return compareRank(rank, needle) > 0
}

function erasedRecord(record: IndexRecord): IndexRecord {
  const nothing = {
    dataLength: 0,
    dataChecksum: 0,
    contentTypeLength: 0,
    expirySeconds: 0,
    detailsChecksum: 0,
  }
  return { ...record, ...nothing, kind: needleKinds.erased }
}

/** Overwrites damaged regions of a volume. Nobody can read them, but they may have bytes of blobs that must be erased. */
class DamageEraser {
  readonly #volume: Volume
  readonly #finder: BlobFinder
  readonly #overwriter: NeedleOverwriter

  constructor(volume: Volume, finder: BlobFinder, overwriter: NeedleOverwriter) {
    this.#volume = volume
    this.#finder = finder
    this.#overwriter = overwriter
  }

  /** Returns how many bytes it had to leave, because they may be the only copy of a current blob. */
  async run(): Promise<number> {
    const { index } = this.#volume
    if (this.#volume.damagedRegions === 0) return 0
    let leftBytes = 0
    for await (const region of index.records(({ damage }) => damage)) {
      const range = { offsetBytes: region.offsetBytes, endBytes: region.offsetBytes + region.lengthBytes }
      if (await isOnlyZeros(range, (position, lengthBytes) => this.#read(position, lengthBytes))) continue
      if (await holdsPresentBlob(this.#volume.file, this.#finder, region)) leftBytes += region.lengthBytes
      else await this.#overwriter.clear(region)
    }
    if (leftBytes > 0) return leftBytes
    // Damage that is all zeros needs no attention any more, and compaction may remove the volume.
    this.#volume.damagedRegions = 0
    this.#volume.damagedBytes = 0
    return 0
  }

  async #read(position: number, lengthBytes: number): Promise<Buffer> {
    const buffer = Buffer.alloc(lengthBytes)
    return buffer.subarray(0, await readFully(this.#volume.file.file, buffer, position))
  }
}

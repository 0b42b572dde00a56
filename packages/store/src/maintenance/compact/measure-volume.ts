// Finds out how much of a volume is still needed, and from that which volumes are worth moving.
import { type CurrentNeedlesContext, indexedNeedles } from '../../engine/index-scan/current-needles.js'
import { hasExpired, tombstoneBytesMax } from '../../engine/volume/blob-metadata.js'
import { isSamePlace, type NeedleLocation } from '../../engine/volume/needle-location.js'
import type { Volume } from '../../engine/volume/volume.js'
import type { JudgedNeedle } from './replacement-times.js'
import type { TrashRules } from './trash-rules.js'

export interface VolumeUse {
  readonly volumeId: number
  /** All needles of the volume. */
  readonly usedBytes: number
  /** The newest needles of their names, with the tombstones. */
  readonly liveBytes: number
  /** Deleted and overwritten blobs that may still be restored. */
  readonly keptBytes: number
  /** The bytes that count towards compaction: all garbage. */
  readonly dueBytes: number
  readonly liveNeedles: number
  readonly tombstones: number
  /** The part of the garbage that is in a trash that was emptied. Missing if it is zero. */
  readonly emptiedBytes?: number | undefined
  /** @internal The volume is moved for its `emptiedBytes` only if at least this fraction of it is due. Missing if it is zero. */
  readonly emptiedRatioMin?: number | undefined
  /** @internal Only in a preview: the part of `emptiedBytes` that is in the namespace of the preview. Missing if it is zero. */
  readonly previewedBytes?: number | undefined
}

export interface Needs {
  /** Whether the newest needle of a name is needed. */
  readonly isNeeded: (cursor: JudgedNeedle) => boolean
  /** Whether a blob with this expiry is replaced by a tombstone when it moves. */
  hasExpired(expirySeconds: number): boolean
}

const allCurrent: Needs = { isNeeded: () => true, hasExpired }

export interface PlanOptions {
  /** A volume is moved if at least this fraction of it is due, or if it reaches the threshold of an emptied trash in it. */
  readonly garbageRatioMin: number
  /** Such a volume is always moved. While it is there, all tombstones stay, because it may hide what they deleted. */
  readonly isDamaged: (volumeId: number) => boolean
}

export interface MeasureOptions {
  /** Default: every current needle is needed. */
  readonly needs?: Needs
  /** Without it, every replaced needle is garbage. */
  readonly trash?: TrashRules
  readonly onRetained?: ((needle: JudgedNeedle) => void) | undefined
}

/** Reads the index log, some records at a time. Throws the errors of the key map. */
export async function measureVolume(
  context: CurrentNeedlesContext,
  volume: Volume,
  options: MeasureOptions = {},
): Promise<VolumeUse> {
  const tally = new VolumeTally(context, volume, options)
  for await (const { cursor, places, present } of indexedNeedles(context, volume, () => true)) {
    for (const [at, place] of places.entries()) {
      cursor.at = place
      tally.add(cursor, present[at])
    }
  }
  return tally.finish()
}

/** Adds up the needles of one volume. */
export class VolumeTally {
  readonly #context: CurrentNeedlesContext
  readonly #volume: Volume
  readonly #options: MeasureOptions
  /** The needles that are appended meanwhile are not added, so a later size would count them as garbage. */
  readonly #atStart: Pick<Volume, 'usedBytes' | 'replacedBytes'>
  readonly #sums = { liveBytes: 0, keptBytes: 0, liveNeedles: 0, tombstones: 0 }
  readonly #emptied = { emptiedBytes: 0, emptiedRatioMin: 1, previewedBytes: 0 }
  #addedBytes = 0

  constructor(context: CurrentNeedlesContext, volume: Volume, options: MeasureOptions) {
    this.#context = context
    this.#volume = volume
    this.#options = options
    this.#atStart = { usedBytes: volume.usedBytes, replacedBytes: volume.replacedBytes }
  }

  /** `present` is the entry of the needle's name in the key map. */
  add(needle: JudgedNeedle, present: NeedleLocation | undefined): void {
    const { needs = allCurrent, trash, onRetained } = this.#options
    const sums = this.#sums
    const neededBytes = needs.hasExpired(needle.expirySeconds) ? tombstoneBytesMax : needle.lengthBytes
    this.#addedBytes += needle.lengthBytes
    if (isSamePlace(needle, present)) {
      if (!needs.isNeeded(needle) || this.#context.damaged.has(needle)) return
      sums.liveBytes += neededBytes
      sums.liveNeedles++
      if (needle.tombstone) sums.tombstones++
    } else if (trash !== undefined) {
      const fate = trash.fateOf(needle, present)
      if (fate === 'retained') onRetained?.(needle)
      if (fate === 'retained' || (needle.tombstone && trash.provesEmptied(needle, fate)))
        sums.keptBytes += neededBytes
      // A tombstone is not worth moving a volume for.
      else if (fate === 'emptied' && !needle.tombstone) {
        const emptied = this.#emptied
        emptied.emptiedBytes += needle.lengthBytes
        emptied.emptiedRatioMin = Math.min(emptied.emptiedRatioMin, trash.garbageRatioFor(needle))
        if (trash.isPreviewed(needle)) emptied.previewedBytes += needle.lengthBytes
      }
    }
  }

  /** Counts the bytes of all needles that were not added as live. `liveNeedles` does not include those needles. */
  addRestAsLive(): void {
    this.#sums.liveBytes += this.#atStart.usedBytes - this.#volume.damagedBytes - this.#addedBytes
  }

  /** Also updates the statistics of the volume. */
  finish(): VolumeUse {
    const volume = this.#volume
    const { usedBytes, replacedBytes } = this.#atStart
    const { liveBytes, keptBytes, liveNeedles, tombstones } = this.#sums
    const { emptiedBytes, emptiedRatioMin, previewedBytes } = this.#emptied
    const dueBytes = Math.max(0, usedBytes - liveBytes - keptBytes)
    if (this.#options.trash?.preview?.assumesEmptied !== true) {
      // What was replaced meanwhile may have been counted as live.
      volume.tombstones = tombstones
      volume.retainedBytes = Math.max(0, usedBytes - liveBytes - dueBytes)
      volume.garbageBytes = dueBytes + volume.replacedBytes - replacedBytes
    }
    const use = { volumeId: volume.id, usedBytes, liveBytes, keptBytes, dueBytes, liveNeedles, tombstones }
    if (emptiedBytes === 0) return use
    return {
      ...use,
      emptiedBytes,
      ...(emptiedRatioMin > 0 && { emptiedRatioMin }),
      ...(previewedBytes > 0 && { previewedBytes }),
    }
  }
}

/** The space that is reclaimed. */
export function garbageOf({ usedBytes, liveBytes, keptBytes }: VolumeUse): number {
  return usedBytes - liveBytes - keptBytes
}

/** The volume that reclaims the most for each byte that has to be moved comes first. */
export function planCompaction(uses: readonly VolumeUse[], options: PlanOptions): VolumeUse[] {
  return uses
    .filter((use) => isWorthMoving(use, options))
    .sort((one, other) => costOf(one) - costOf(other) || one.volumeId - other.volumeId)
}

export function isWorthMoving(
  { dueBytes, usedBytes, volumeId, emptiedBytes = 0, emptiedRatioMin = 0 }: VolumeUse,
  { garbageRatioMin, isDamaged }: PlanOptions,
): boolean {
  if (emptiedBytes > 0 && dueBytes >= emptiedRatioMin * usedBytes) return true
  return dueBytes > 0 && (isDamaged(volumeId) || dueBytes >= garbageRatioMin * usedBytes)
}

/** Bytes to move for each byte that is regained. */
function costOf(use: VolumeUse): number {
  return (use.liveBytes + use.keptBytes) / Math.max(1, garbageOf(use))
}

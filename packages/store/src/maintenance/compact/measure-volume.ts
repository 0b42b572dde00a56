// Finds out how much of a volume is still needed, and from that which volumes are worth moving.
import {
  type CurrentNeedlesContext,
  indexedNeedles,
  standsAt,
} from '../../engine/index-scan/current-needles.js'
import { hasExpired } from '../../engine/volume/blob-metadata.js'
import type { IndexCursor } from '../../engine/volume/index-format.js'
import type { Volume } from '../../engine/volume/volume.js'
import type { TrashRules } from './trash-rules.js'

/** Of an expired blob, compaction keeps only a tombstone. */
const tombstoneBytesMax = 64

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
  /** The volume is moved for its `emptiedBytes` only if at least this fraction of it is due. Missing if it is zero. */
  readonly emptiedRatioMin?: number | undefined
  /** Only in a preview: the part of `emptiedBytes` that is in the namespace of the preview. Missing if it is zero. */
  readonly previewedBytes?: number | undefined
}

export interface Needs {
  /** Whether the newest needle of a name is needed. */
  readonly isNeeded: (cursor: IndexCursor) => boolean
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

/** Reads the index log, some records at a time. Without `trash`, every replaced needle is garbage. Throws the errors of the key map. */
export async function measureVolume(
  context: CurrentNeedlesContext,
  volume: Volume,
  needs: Needs = allCurrent,
  trash?: TrashRules,
): Promise<VolumeUse> {
  let liveBytes = 0
  let keptBytes = 0
  let emptiedBytes = 0
  let emptiedRatioMin = 1
  let previewedBytes = 0
  let liveNeedles = 0
  let tombstones = 0
  // The scan does not see needles that are appended meanwhile, so a later size would count them as garbage.
  const { usedBytes, replacedBytes } = volume
  for await (const { cursor, places, present } of indexedNeedles(context, volume, () => true)) {
    for (const [at, place] of places.entries()) {
      cursor.at = place
      const entry = present[at]
      const neededBytes = needs.hasExpired(cursor.expirySeconds) ? tombstoneBytesMax : cursor.lengthBytes
      if (entry !== undefined && standsAt(cursor, entry)) {
        if (!needs.isNeeded(cursor) || context.damaged.has(entry)) continue
        liveBytes += neededBytes
        liveNeedles++
        if (cursor.tombstone) tombstones++
      } else if (trash !== undefined) {
        const fate = trash.fateOf(cursor, entry)
        if (fate === 'retained' || (cursor.tombstone && trash.provesEmptied(cursor, fate)))
          keptBytes += neededBytes
        // A tombstone is not worth moving a volume for.
        else if (fate === 'emptied' && !cursor.tombstone) {
          emptiedBytes += cursor.lengthBytes
          emptiedRatioMin = Math.min(emptiedRatioMin, trash.garbageRatioFor(cursor))
          if (trash.isPreviewed(cursor)) previewedBytes += cursor.lengthBytes
        }
      }
    }
  }
  const dueBytes = Math.max(0, usedBytes - liveBytes - keptBytes)
  if (trash?.preview?.assumesEmptied !== true) {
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

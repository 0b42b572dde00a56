// Decides which volumes are worth moving, and in which order. Pure.
import type { VolumeUse } from './measure-volume.js'

export interface PlanOptions {
  /** A volume is moved if at least this fraction of it is due. */
  readonly garbageRatioMin: number
  /** Such a volume is always moved. While it is there, all tombstones stay, because it may hide what they deleted. */
  readonly isDamaged: (volumeId: number) => boolean
}

/** The space that is reclaimed. */
export function garbageOf({ usedBytes, liveBytes, keptBytes }: VolumeUse): number {
  return usedBytes - liveBytes - keptBytes
}

/** The volume that reclaims the most for each byte that has to be moved comes first. */
export function planCompaction(
  uses: readonly VolumeUse[],
  { garbageRatioMin, isDamaged }: PlanOptions,
): VolumeUse[] {
  return uses
    .filter(
      ({ dueBytes, usedBytes, volumeId }) =>
        dueBytes > 0 && (isDamaged(volumeId) || dueBytes >= garbageRatioMin * usedBytes),
    )
    .sort((one, other) => costOf(one) - costOf(other) || one.volumeId - other.volumeId)
}

/** Bytes to move for each byte that is regained. */
function costOf(use: VolumeUse): number {
  return (use.liveBytes + use.keptBytes) / Math.max(1, garbageOf(use))
}

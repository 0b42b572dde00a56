// Decides which segments of a volume that has changed must be compared with the source. Pure.
import { type LoggedErasures, superblockBytes } from '@backpack/store/internal'
import type { Segment, VolumeBackup } from './segment-files.js'
import type { VolumeSnapshot } from './snapshot-volumes.js'

/**
 * A store only appends to a volume, and logs what it erases in it. Returns undefined if all segments must be compared, because the log
 * is incomplete, or does not explain why the file has changed. `old` has its segments, also in a split backup.
 */
export function findChangedSegments(
  { id, sizeBytes = 0, inode }: VolumeSnapshot,
  { segments, compared }: VolumeBackup,
  erasures: Pick<LoggedErasures, 'since'>,
): Set<Segment> | undefined {
  if (compared?.mark === undefined || compared.inode !== inode) return undefined
  const ranges = erasures.since(compared.mark, id)
  if (ranges === undefined || segments.some(({ damagedBytes }) => damagedBytes > 0)) return undefined
  // The last segment shows whether the volume was reverted to an earlier state, and has grown again.
  const changed = new Set(segments.slice(-1))
  let endBytes = superblockBytes
  for (const segment of segments) {
    const startBytes = endBytes
    endBytes += segment.sizeBytes
    if (
      ranges.some(
        ({ offsetBytes, lengthBytes }) => offsetBytes < endBytes && offsetBytes + lengthBytes > startBytes,
      )
    )
      changed.add(segment)
  }
  return sizeBytes > endBytes || (sizeBytes === endBytes && ranges.length > 0) ? changed : undefined
}

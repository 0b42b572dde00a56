import { decodeSuperblock, superblockBytes } from '@backpack/store/internal'
import {
  type ReadSegment,
  type Segment,
  type SegmentFiles,
  sizeOf,
  type VolumeBackup,
} from './segment-files.js'
import { inspectSegment, type SegmentNeedle } from './source-volume.js'

/** Reads a segment of a backup, and returns its intact needles. What cannot be read counts as damaged. */
export async function needlesInSegment(
  segments: SegmentFiles,
  volume: Pick<VolumeBackup, 'superblock' | 'segments'>,
  at: number,
  { listsDamaged = false } = {},
): Promise<SegmentNeedle[]> {
  const segment = volume.segments[at] as Segment
  const superblock = decodeSuperblock(Buffer.from(volume.superblock, 'hex'))
  if (superblock === undefined) return []
  const fromBytes = superblockBytes + sizeOf(volume.segments.slice(0, at))
  const read: ReadSegment = async (buffer, position) => {
    const lengthBytes = Math.max(0, Math.min(buffer.length, segment.sizeBytes - position))
    let doneBytes = 0
    try {
      for await (const chunk of segments.readSlice(segment, position, lengthBytes))
        doneBytes += chunk.copy(buffer, doneBytes)
    } catch (error) {
      if (!segments.files.isUnreadable(error)) throw error
    }
    buffer.fill(0, doneBytes)
    return lengthBytes
  }
  const place = { path: segments.nameOf(segment.sha256), superblock }
  return (
    await inspectSegment(place, { read, fromBytes, endBytes: fromBytes + segment.sizeBytes, listsDamaged })
  ).needles
}

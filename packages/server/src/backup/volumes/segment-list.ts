// The files that list the segments of one volume in a split backup. docs/design/formats/backup.md is the specification.
import { gunzipSync, gzipSync } from 'node:zlib'
import * as z from 'zod'
import {
  type IndexFile,
  type Segment,
  type SegmentFile,
  type SegmentFiles,
  type SegmentList,
  sizeOf,
  type VolumeBackup,
} from './segment-files.js'

export const segmentsSchema = z
  .array(
    z.object({
      sizeBytes: z.int().min(1),
      sha256: z.string().regex(/^[0-9a-f]{64}$/),
      needlesChecksum: z.int().min(0),
      damagedBytes: z.int().min(0),
    }),
  )
  .readonly()

const listSchema = z.object({ segments: segmentsSchema })

export async function writeSegmentList(
  files: SegmentFiles,
  segments: readonly Segment[],
  indexes: readonly IndexFile[],
): Promise<SegmentList> {
  // The same segments must give the same file, so that writing it again repairs it.
  const rows = segments.map(({ sizeBytes, sha256, needlesChecksum, damagedBytes }) => ({
    sizeBytes,
    sha256,
    needlesChecksum,
    damagedBytes,
  }))
  const write = (copy: number) => files.addBytes(gzipSync(JSON.stringify({ copy, segments: rows })))
  return {
    files: [await write(1), await write(2)],
    sizeBytes: sizeOf(segments),
    damagedBytes: segments.reduce((sum, { damagedBytes }) => sum + damagedBytes, 0),
    indexes,
  }
}

/** Undefined if both copies of the list are damaged or missing. */
export async function segmentsIn(
  files: SegmentFiles,
  { segments, list }: VolumeBackup,
): Promise<readonly Segment[] | undefined> {
  if (list === undefined) return segments
  for (const file of list.files) {
    const chunks: Buffer[] = []
    if (await files.read(file, (chunk) => Promise.resolve(void chunks.push(chunk))))
      return listSchema.parse(JSON.parse(gunzipSync(Buffer.concat(chunks)).toString())).segments
  }
  return undefined
}

/** The files of the volume that its manifest names. */
export function namedFilesOf({ segments, list }: VolumeBackup): readonly SegmentFile[] {
  return list === undefined ? segments : [...list.files, ...list.indexes]
}

/** The same for volumes with the same segments. Undefined without a list. */
export function listIdOf({ list }: VolumeBackup): string | undefined {
  return list?.files[0].sha256
}

/** The volumes with a list, each once. */
export function withDistinctLists(volumes: readonly VolumeBackup[]): VolumeBackup[] {
  const listed = volumes.filter(({ list }) => list !== undefined)
  return [...new Map(listed.map((volume) => [listIdOf(volume), volume])).values()]
}

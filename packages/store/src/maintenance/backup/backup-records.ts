// What the manifest of a backup records about a store. docs/formats/backup.md is the specification.

/** A range of a volume that begins and ends at a needle boundary. The first one follows the superblock, and there are no gaps. */
export interface Segment {
  readonly sizeBytes: number
  /** Of its bytes, in hex. Also the name of its file. */
  readonly sha256: string
  /** CRC-32 of the versions and lengths of its needles. Erasure does not change it. */
  readonly needlesChecksum: number
  /** Bytes that were already damaged in the source. */
  readonly damagedBytes: number
}

export interface VolumeBackup {
  readonly id: number
  /** In hex. */
  readonly superblock: string
  /** The source file is unchanged while it has this stamp. Undefined: it must be compared. */
  readonly stamp?: string | undefined
  readonly segments: readonly Segment[]
}

export function segmentBytesOf({ segments }: VolumeBackup): number {
  return segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
}

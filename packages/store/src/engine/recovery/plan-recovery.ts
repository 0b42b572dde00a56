// Decides what to do with a volume and its index log. Pure: it reads and changes nothing.
import { superblockBytes } from '../volume/superblock.js'

export interface FoundVolume {
  readonly volumeBytes: number
  /** From the seal of a failed volume. Nothing after this byte was ever acknowledged. */
  readonly sealedAtBytes: number | undefined
  /** The size of the index log on disk; undefined if it is missing. */
  readonly indexBytes: number | undefined
  readonly indexValidBytes: number
  readonly indexCoversToBytes: number
  /** Whether the header of the log has the id and the salt of this volume. */
  readonly indexBelongs: boolean
}

export interface RecoveryPlan {
  /** Only this many bytes of the volume are looked at. */
  readonly limitBytes: number
  /** 'keep' the log, 'cut' off its incomplete end, or 'rewrite' it from the volume. See LossRecorder for what it drops. */
  readonly index: 'keep' | 'cut' | 'rewrite'
  /** From here on, the volume is read for needles that the log does not list. */
  readonly scanFromBytes: number
}

export function planRecovery(found: FoundVolume): RecoveryPlan {
  const { volumeBytes, sealedAtBytes, indexBytes, indexValidBytes, indexCoversToBytes, indexBelongs } = found
  const limitBytes = Math.min(volumeBytes, sealedAtBytes ?? Number.POSITIVE_INFINITY)
  const usable =
    indexBytes !== undefined && indexBelongs && indexCoversToBytes <= Math.max(limitBytes, superblockBytes)
  if (!usable) return { limitBytes, index: 'rewrite', scanFromBytes: superblockBytes }
  return {
    limitBytes,
    index: indexBytes > indexValidBytes ? 'cut' : 'keep',
    scanFromBytes: Math.max(indexCoversToBytes, superblockBytes),
  }
}

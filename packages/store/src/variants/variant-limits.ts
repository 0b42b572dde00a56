// Decides how much of a disk the variants get. Pure.
import { reserveOf } from '../engine/disk/space-guard.js'
import type { ResolvedOptions } from '../engine/options.js'

const gibibyte = 1024 ** 3
/** When the variants reach their limit, one part in this many is evicted. */
const volumesPerRing = 32

export interface VariantLimits {
  readonly bytesMax: number
  readonly volumeBytesMax: number
  /** Compaction makes volumes smaller, so there can be more than it takes to reach the limit. Each has two open files. */
  readonly volumesMax: number
  /** Variants are evicted when less than this is free. */
  readonly freeBytesMin: number
}

export function variantLimits(
  totalBytes: number,
  options: Pick<ResolvedOptions, 'sizesBytesMax' | 'reserveBytes' | 'volumeBytesMax'>,
): VariantLimits {
  const bytesMax = options.sizesBytesMax ?? Math.floor(Math.min(0.05 * totalBytes, 32 * gibibyte))
  const volumeBytesMax = Math.max(1, Math.min(bytesMax / volumesPerRing, 3 * gibibyte))
  return {
    bytesMax,
    volumeBytesMax,
    volumesMax: 4 * Math.ceil(bytesMax / volumeBytesMax),
    // The store checks the disk once a second. The margin above the reserve is for the photos that arrive in between.
    freeBytesMin: reserveOf(totalBytes, options) + Math.min(0.02 * totalBytes, gibibyte),
  }
}

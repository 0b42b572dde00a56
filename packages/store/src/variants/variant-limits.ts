// Decides how much disk space and memory the variants get.
import { usableMemoryBytes } from '@backpack/system'
import { reserveOf } from '../engine/disk/space-guard.js'
import type { ResolvedOptions } from '../engine/options.js'

const gibibyte = 1024 ** 3
const diskRatio = 0.05
const memoryRatio = 0.05
/** What a variant takes in the table, the marks and the filter of its volume, just after all three have grown. */
const memoryBytesEach = 28
/** When the variants reach their limit, one part in this many is evicted. */
export const volumesPerRing = 32

export interface VariantLimits {
  readonly bytesMax: number
  readonly volumeBytesMax: number
  /** Compaction makes volumes smaller, so there can be more than it takes to reach the limit. Each has two open files. */
  readonly volumesMax: number
  /** Variants are evicted when less than this is free. */
  readonly freeBytesMin: number
}

/** Pure. `totalBytes` is the size of the disk. */
export function variantLimits(
  totalBytes: number,
  options: Pick<ResolvedOptions, 'sizesBytesMax' | 'reserveBytes' | 'volumeBytesMax'>,
): VariantLimits {
  const bytesMax = options.sizesBytesMax ?? Math.floor(diskRatio * totalBytes)
  const volumeBytesMax = Math.max(1, Math.min(bytesMax / volumesPerRing, 3 * gibibyte))
  return {
    bytesMax,
    volumeBytesMax,
    volumesMax: Math.ceil(bytesMax / volumeBytesMax) + 3 * volumesPerRing,
    // The store checks the disk once a second. The margin above the reserve is for the photos that arrive in between.
    freeBytesMin: reserveOf(totalBytes, options) + Math.min(0.02 * totalBytes, gibibyte),
  }
}

/** The memory that the variants of all stores of a process may take together, unless `sizesBytesMax` is set. It is outside the heap. */
export function variantMemoryBytesMax(memoryBytes: number = usableMemoryBytes()): number {
  return Math.floor(memoryRatio * memoryBytes)
}

const shares = new Set<MemoryShare>()

/** The stores of this process that have a MemoryShare, or will take one with their first variant. */
export const memorySharers = new Set<object>()

/** How many variants fit into each store when all of them have some. */
export function lastingCountMax(): number {
  return Math.floor(variantMemoryBytesMax() / Math.max(1, memorySharers.size) / memoryBytesEach)
}

/** One store's equal part of variantMemoryBytesMax(). It shrinks when another store of the process gets its first variant. */
export class MemoryShare {
  readonly #totalBytes = variantMemoryBytesMax()

  constructor() {
    shares.add(this)
  }

  /** How many variants fit. */
  get countMax(): number {
    return Math.floor(this.#totalBytes / shares.size / memoryBytesEach)
  }

  release(): void {
    shares.delete(this)
  }
}

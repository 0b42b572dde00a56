// Decides how much disk space and memory the variants get.
import { usableMemoryBytes } from '@backpack/system'

const memoryRatio = 0.05

/** The memory that the variants of all stores of a process may take together, unless `sizesBytesMax` is set. It is outside the heap. */
export function variantMemoryBytesMax(memoryBytes: number = usableMemoryBytes()): number {
  return Math.floor(memoryRatio * memoryBytes)
}

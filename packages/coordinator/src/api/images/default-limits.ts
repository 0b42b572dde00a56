import { usableCores, usableMemoryBytes } from '@backpack/system'
import { type ImageLimits, imageLimits } from '../../core/index.js'

/** What an image process needs for thumbnails of ordinary photos. Together they get about a quarter of the memory. */
const processBytes = 128 * 1024 ** 2
const memoryRatio = 1 / 4

export function defaultImageLimits({
  cores = usableCores(),
  memoryBytes = usableMemoryBytes(),
} = {}): ImageLimits {
  return {
    ...imageLimits,
    workers: Math.max(1, Math.min(cores, Math.round((memoryBytes * memoryRatio) / processBytes))),
    memoryBytesMax: Math.min(imageLimits.memoryBytesMax, memoryBytes),
  }
}

/** What the image processes need together for ordinary photos, with the default limits. Larger jobs use whatever is spare. */
export function imageMemoryBytes(memoryBytes: number = usableMemoryBytes()): number {
  return defaultImageLimits({ memoryBytes }).workers * processBytes
}

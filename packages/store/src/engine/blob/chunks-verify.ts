import { StoreError } from '../../errors.js'
import { readChunk } from '../volume/needle-reader.js'
import type { FoundNeedle } from './blob-finder.js'

/**
 * Whether every chunk of a large blob matches its checksum. `onChunk` may be slow, and the volume can be closed or removed meanwhile.
 * In that case this throws STORE_CLOSED.
 */
export async function chunksVerify(
  { volume, entry, needle }: FoundNeedle,
  onChunk?: (bytes: number) => Promise<void>,
): Promise<boolean> {
  const end = needle.header.dataLength - 1
  for (let start = 0; start <= end; ) {
    if (!volume.file.acquire()) throw new StoreError('STORE_CLOSED', 'The store is closed')
    let chunk: Buffer | 'data'
    try {
      chunk = await readChunk(volume.file, { entry, needle, range: { start, end } })
    } finally {
      volume.file.release()
    }
    if (chunk === 'data') return false
    start += chunk.length
    await onChunk?.(chunk.length)
  }
  return true
}

// Reuses the buffers of large reads. Allocating one per read would cost as much as reading and sending the data.
import { chunkBytes, wholeChecksumBytesMax } from '../volume/needle-format.js'

/** For the response head and the needle's prefix. */
const roomBytes = 48 * 1024

/** A buffer is for one chunk, or for all data of a blob that has no chunks. At most `freeMax` of each kind are pooled. */
const kinds = [
  { bytes: roomBytes + chunkBytes, freeMax: 32 },
  { bytes: roomBytes + wholeChecksumBytesMax, freeMax: 4 },
].map((kind) => ({ ...kind, free: [] as Buffer[] }))

/** Returns a buffer with room for `dataBytes`, which are one chunk or a blob without chunks, and for what comes before them. */
export function takeReadBuffer(dataBytes: number): Buffer {
  const kind = kinds.find(({ bytes }) => dataBytes + roomBytes <= bytes)
  if (kind === undefined) throw new RangeError(`${dataBytes} bytes are never read at once`)
  return kind.free.pop() ?? Buffer.allocUnsafeSlow(kind.bytes)
}

/** The buffer must not be read or written afterwards, not even by the kernel. */
export function giveBackReadBuffer(buffer: Buffer): void {
  const kind = kinds.find(({ bytes }) => bytes === buffer.length)
  if (kind !== undefined && kind.free.length < kind.freeMax) kind.free.push(buffer)
}

// Verifies many small blocks of an index log with one call of the native CRC-32, which is several times as fast as a checksum for each.
//
// Any bytes that are followed by their own CRC-32 and then by `restartWord` have the checksum 0, as no bytes have. The checksum of a block
// leaves out its first eight bytes. With those two words in their place, a series of valid blocks has the checksum of its last block.
import { crc32 } from '@backpack/protocol'
import { blockHeaderBytes, blockMagic } from './index-format.js'

const restartWord = 0x4c9d_d581

/**
 * Returns the end of the whole blocks between `start` and `endBytes`, or `start` if any of them is damaged. It changes the bytes, and
 * restores them before it returns.
 */
export function verifyBlocks(view: DataView, start: number, endBytes: number): number {
  let end = start
  let checksum = 0
  while (end + blockHeaderBytes <= endBytes && view.getInt32(end, true) === blockMagic) {
    const payloadBytes = view.getUint32(end + 8, true)
    if (payloadBytes > endBytes - end - blockHeaderBytes) break
    view.setInt32(end, checksum, true)
    checksum = view.getInt32(end + 4, true)
    view.setInt32(end + 4, restartWord, true)
    end += blockHeaderBytes + payloadBytes
  }
  if (end === start) return start
  const isValid = crc32(new Uint8Array(view.buffer, view.byteOffset + start, end - start)) === checksum >>> 0
  for (let at = start, next; at < end; at = next) {
    next = at + blockHeaderBytes + view.getInt32(at + 8, true)
    view.setInt32(at, blockMagic, true)
    view.setInt32(at + 4, next < end ? view.getInt32(next, true) : checksum, true)
  }
  return isValid ? end : start
}

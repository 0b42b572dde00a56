// The CRC-32 of a range of bytes. For a name or a small index block, a call of native code costs more than the checksum itself. So short
// ranges are computed here, eight bytes at a time ("slicing by 8").
import { crc32 } from '@backpack/protocol'

const shortBytesMax = 512
const table = crcTable(0xedb8_8320)

export function rangeCrc32(view: DataView, start: number, end: number): number {
  if (end - start > shortBytesMax)
    return crc32(new Uint8Array(view.buffer, view.byteOffset + start, end - start))
  return rangeCrc(table, view, start, end) >>> 0
}

/** `remainders` is from crcTable(). The result is signed. */
export function rangeCrc(remainders: Int32Array, view: DataView, start: number, end: number): number {
  let crc = -1
  let at = start | 0
  for (; at + 8 <= end; at += 8) {
    const low = crc ^ view.getInt32(at, true)
    const high = view.getInt32(at + 4, true)
    crc =
      (remainders[0x700 + (low & 0xff)] as number) ^
      (remainders[0x600 + ((low >>> 8) & 0xff)] as number) ^
      (remainders[0x500 + ((low >>> 16) & 0xff)] as number) ^
      (remainders[0x400 + (low >>> 24)] as number) ^
      (remainders[0x300 + (high & 0xff)] as number) ^
      (remainders[0x200 + ((high >>> 8) & 0xff)] as number) ^
      (remainders[0x100 + ((high >>> 16) & 0xff)] as number) ^
      (remainders[high >>> 24] as number)
  }
  for (; at < end; at++) crc = (remainders[(crc ^ view.getUint8(at)) & 0xff] as number) ^ (crc >>> 8)
  return ~crc
}

/** Entry `256 * n + byte` is the remainder of that byte followed by `n` zero bytes. */
export function crcTable(polynomial: number): Int32Array {
  const remainders = new Int32Array(8 * 256)
  for (let at = 0; at < remainders.length; at++) {
    let crc = at < 256 ? at : (remainders[at - 256] as number)
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ ((crc & 1) === 0 ? 0 : polynomial)
    remainders[at] = crc
  }
  return remainders
}

// A needle whose bytes had to be erased. It takes the place of a needle of format 2.
//
//  0 u32 magic            8 u64 version           27 u8 flags: kind 1     32 u32 needle length / 8
//  4 u32 header checksum  24 u16 name length      28 u8 format version    40 name
//
// All other bytes are zeros. Of the header, only the version, the two lengths and the name matter. They are those of the original
// needle, so the first 8 bytes alone mark it as erased. That write cannot be torn: a needle begins at a multiple of 8. Until
// the rest is overwritten, there may be old bytes in the place of zeros.
import { storedNameBytesMax } from '@backpack/protocol'
import { crc32 } from 'node:zlib'
import {
  headerVersion,
  kindShift,
  needleAlignBytes,
  type NeedleFault,
  needleFormatVersion,
  type NeedleHeader,
  needleHeaderBytes,
  needleKinds,
  needleMagic,
  type NeedlePlace,
  placeSeed,
  readNeedleHeader,
} from './needle-format.js'

const erasedMagic = 0x454e_4f47 // "GONE"
/** Writing this many bytes of the prefix marks a needle as erased. */
export const erasingBytes = 8

export interface ErasedFields {
  readonly version: bigint
  readonly name: Uint8Array
  /** The length of the whole needle. */
  readonly lengthBytes: number
}

/** Returns the header and the name. */
export function encodeErasedPrefix(
  { version, name, lengthBytes }: ErasedFields,
  { seed, offsetBytes }: NeedlePlace,
): Buffer {
  const prefix = Buffer.alloc(needleHeaderBytes + name.length)
  prefix.writeUInt32LE(erasedMagic, 0)
  prefix.writeBigUInt64LE(version, 8)
  prefix.writeUInt16LE(name.length, 24)
  prefix.writeUInt8(needleKinds.erased << kindShift, 27)
  prefix.writeUInt16LE(needleFormatVersion, 28)
  prefix.writeUInt32LE(lengthBytes / needleAlignBytes, 32)
  prefix.set(name, needleHeaderBytes)
  prefix.writeUInt32LE(crc32(prefix.subarray(8), placeSeed(seed, offsetBytes)), 4)
  return prefix
}

export function isErasedMagic(bytes: Buffer, at = 0): boolean {
  return bytes.length - at >= 4 && bytes.readUInt32LE(at) === erasedMagic
}

/** Whether a needle may begin here. */
export function isAnyMagic(bytes: Buffer, at: number): boolean {
  return bytes.readUInt32LE(at) === needleMagic || isErasedMagic(bytes, at)
}

/** Like readNeedleHeader(), also for needles that were erased. They have the kind `erased`, no data, and the length that they had. */
export function readAnyHeader(bytes: Buffer, at: number, place: NeedlePlace): NeedleHeader | NeedleFault {
  if (!isErasedMagic(bytes, at)) return readNeedleHeader(bytes, at, place)
  if (bytes.length - at < needleHeaderBytes) return 'truncated'
  const nameLength = bytes.readUInt16LE(at + 24)
  const prefixBytes = needleHeaderBytes + nameLength
  const lengthBytes = bytes.readUInt32LE(at + 32) * needleAlignBytes
  if (nameLength === 0 || nameLength > storedNameBytesMax || lengthBytes < prefixBytes) return 'length'
  if (bytes.length - at < prefixBytes) return 'truncated'
  const versionLow = bytes.readUInt32LE(at + 8)
  const versionHigh = bytes.readUInt32LE(at + 12)
  const name = bytes.subarray(at + needleHeaderBytes, at + prefixBytes)
  const version = headerVersion({ versionHigh, versionLow })
  const expected = encodeErasedPrefix({ version, name, lengthBytes }, place)
  if (expected.readUInt32LE(4) !== bytes.readUInt32LE(at + 4)) return 'checksum'
  return {
    versionLow,
    versionHigh,
    nameLength,
    prefixBytes,
    lengthBytes,
    nameAt: needleHeaderBytes,
    dataLength: 0,
    dataChecksum: 0,
    contentTypeLength: 0,
    metadataLength: 0,
    expirySeconds: 0,
    tombstone: false,
    kind: needleKinds.erased,
  }
}

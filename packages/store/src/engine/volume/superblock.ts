// The first 64 bytes of a volume. No I/O here.
//
//  0 "BPVOLUM1"   8 u32 format version   12 u32 volume id   16 salt (16 bytes)   32 u64 created at, ms
// 40 u32 store id   44 u8 writer   45 zeros   60 u32 CRC-32 of bytes 0..59
import { crc32 } from 'node:zlib'
import { StoreError } from '../../errors.js'

export const superblockBytes = 64
export const saltBytes = 16
const magic = 'BPVOLUM1'
/** New volumes have format 2. Those of format 1 are read, and never written to. */
export type VolumeFormat = 1 | 2
const newestFormat = 2
const writerNames = [undefined, 'small', 'large', 'moved', 'bin'] as const

/**
 * A store has one writer for small blobs, three for large ones (two of them take bodies while they arrive), one for what compaction
 * moves, and one for the trash. Each fills its own volumes.
 */
export type WriterName = 'small' | 'large' | 'moved' | 'bin'

export interface Superblock {
  readonly format: VolumeFormat
  readonly volumeId: number
  readonly salt: Buffer
  readonly createdAtMs: number
  readonly storeId: number
  /** Undefined if the volume was made before a writer needed it, and in format 1. */
  readonly writer?: WriterName | undefined
}

export function encodeSuperblock({
  format,
  volumeId,
  salt,
  createdAtMs,
  storeId,
  writer,
}: Superblock): Buffer {
  const bytes = Buffer.alloc(superblockBytes)
  bytes.write(magic, 0, 'latin1')
  bytes.writeUInt32LE(format, 8)
  bytes.writeUInt32LE(volumeId, 12)
  bytes.set(salt, 16)
  bytes.writeBigUInt64LE(BigInt(createdAtMs), 32)
  bytes.writeUInt32LE(storeId, 40)
  bytes.writeUInt8(writerNames.indexOf(writer), 44)
  bytes.writeUInt32LE(crc32(bytes.subarray(0, 60)), 60)
  return bytes
}

/**
 * Returns undefined if the magic or the checksum is wrong. Throws FORMAT_UNKNOWN for a version that this package does not know.
 */
export function decodeSuperblock(bytes: Buffer): Superblock | undefined {
  if (bytes.length < superblockBytes || bytes.toString('latin1', 0, 8) !== magic) return undefined
  if (crc32(bytes.subarray(0, 60)) !== bytes.readUInt32LE(60)) return undefined
  const format = bytes.readUInt32LE(8)
  if (format !== 1 && format !== newestFormat) {
    throw new StoreError(
      'FORMAT_UNKNOWN',
      `A volume has format version ${format}, this package supports 1 and ${newestFormat}: install a newer release`,
    )
  }
  return {
    format,
    volumeId: bytes.readUInt32LE(12),
    salt: Buffer.from(bytes.subarray(16, 16 + saltBytes)),
    createdAtMs: Number(bytes.readBigUInt64LE(32)),
    storeId: bytes.readUInt32LE(40),
    writer: writerNames[bytes.readUInt8(44)],
  }
}

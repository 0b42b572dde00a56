// The bytes of an index log. No I/O here; docs/design/formats/index.md shows a worked example.
//
// Header (40 bytes): "BPINDEX2", then bytes 8..39 hold u32 volume id, u32 store id, salt (16 bytes),
//   u32 zero, u32 CRC-32 of bytes 0..35. It repeats the volume's superblock and can stand in for it.
// Block: u32 magic, u32 CRC-32 of everything after it, u32 payload bytes, u32 records, u64 volume offset up to which
//   the log is complete once this block is read; then the records.
// Record: u64 version, u32 offset / 8, u32 data length, u32 data checksum, u16 name length, u8 content type length, u8 flags,
//   u32 needle length / 8, u32 expiry in seconds since 1970 (0: none), u32 metadata checksum (0: none), name. Packed, no padding.
// The log of a volume of format 1 begins with "BPINDEX1". Its records have nothing between the flags and the name, and the data
//   length of a damaged part is its length / 8.
import { namespaceInName, crc32 } from '@backpack/protocol'
import { channel } from 'node:diagnostics_channel'
import { kindShift, needleAlignBytes, needleKinds, needleLength1 } from './needle-format.js'
import { rangeCrc32 } from './range-crc32.js'
import type { Superblock, VolumeFormat } from './superblock.js'

export const indexHeaderBytes = 40
export const blockHeaderBytes = 24
const recordBytes1 = 24
const recordBytes2 = 36
export const recordBytesMin = recordBytes1
const magics = { 1: 'BPINDEX1', 2: 'BPINDEX2' } as const
export const blockMagic = 0x4b42_5049 // "IPBK"
const flagTombstone = 1
const flagDamage = 2
/** Gets the number of records of each visit, for the growth test. */
const visits = channel('backpack:index-records')

/** What the index says about one needle, or about one damaged part of a volume. The name of a damaged part is empty. */
export interface IndexRecord {
  readonly offsetBytes: number
  readonly lengthBytes: number
  readonly version: bigint
  readonly tombstone: boolean
  readonly damage: boolean
  /** See indexedKind(). */
  readonly kind: number
  readonly dataLength: number
  readonly dataChecksum: number
  readonly contentTypeLength: number
  /** Seconds since 1970; 0 if the blob does not expire. */
  readonly expirySeconds: number
  /** See detailsChecksum(). */
  readonly detailsChecksum: number
  readonly name: Buffer
}

/** Whether only a newer release can serve the needle. This one writes zero bytes only in the names of buckets. */
export function needsNewerRelease(record: IndexRecord): boolean {
  const { kind, name } = record
  const hasZeroByte = name.includes(0) && namespaceInName(name.toString('utf8')) === undefined
  return !isErased(record) && kind !== needleKinds.lost && (kind !== needleKinds.blob || hasZeroByte)
}

/** Whether the needle was erased. It ranks below any other. Its data length is 0, or the amount that is still to be overwritten. */
export function isErased({ kind }: { readonly kind: number }): boolean {
  return kind === needleKinds.erased
}

export function encodeIndexHeader({ format, volumeId, storeId, salt }: Superblock): Buffer {
  const bytes = Buffer.alloc(indexHeaderBytes)
  bytes.write(magics[format], 0, 'latin1')
  bytes.writeUInt32LE(volumeId, 8)
  bytes.writeUInt32LE(storeId, 12)
  bytes.set(salt, 16)
  bytes.writeUInt32LE(crc32(bytes.subarray(0, 36)), 36)
  return bytes
}

/** Returns undefined if these bytes are not an index header. */
export function decodeIndexHeader(bytes: Buffer): Superblock | undefined {
  if (bytes.length < indexHeaderBytes) return undefined
  const magic = bytes.toString('latin1', 0, 8)
  const format = magic === magics[1] ? 1 : magic === magics[2] ? 2 : undefined
  if (format === undefined) return undefined
  if (crc32(bytes.subarray(0, 36)) !== bytes.readUInt32LE(36)) return undefined
  return {
    format,
    volumeId: bytes.readUInt32LE(8),
    storeId: bytes.readUInt32LE(12),
    salt: Buffer.from(bytes.subarray(16, 32)),
    createdAtMs: 0,
  }
}

export function encodeRecord(record: IndexRecord, format: VolumeFormat): Buffer {
  const headerBytes = format === 1 ? recordBytes1 : recordBytes2
  const bytes = Buffer.allocUnsafe(headerBytes + record.name.length)
  bytes.writeBigUInt64LE(record.version, 0)
  bytes.writeUInt32LE(record.offsetBytes / needleAlignBytes, 8)
  const units = record.lengthBytes / needleAlignBytes
  bytes.writeUInt32LE(record.damage && format === 1 ? units : record.dataLength, 12)
  bytes.writeUInt32LE(record.dataChecksum, 16)
  bytes.writeUInt16LE(record.name.length, 20)
  bytes.writeUInt8(record.contentTypeLength, 22)
  bytes.writeUInt8(
    (record.tombstone ? flagTombstone : 0) | (record.damage ? flagDamage : 0) | (record.kind << kindShift),
    23,
  )
  if (format === 2) {
    bytes.writeUInt32LE(units, 24)
    bytes.writeUInt32LE(record.expirySeconds, 28)
    bytes.writeUInt32LE(record.detailsChecksum, 32)
  }
  bytes.set(record.name, headerBytes)
  return bytes
}

/** Returns a block of encoded records. With this block, the log is complete up to the volume offset `coversToBytes`. */
export function encodeBlock(records: readonly Buffer[], coversToBytes: number): Buffer {
  const payloadBytes = records.reduce((sum, record) => sum + record.length, 0)
  const block = Buffer.concat([Buffer.alloc(blockHeaderBytes), ...records], blockHeaderBytes + payloadBytes)
  block.writeUInt32LE(blockMagic, 0)
  block.writeUInt32LE(payloadBytes, 8)
  block.writeUInt32LE(records.length, 12)
  block.writeBigUInt64LE(BigInt(coversToBytes), 16)
  block.writeUInt32LE(crc32(block.subarray(8)), 4)
  return block
}

export interface IndexBlock {
  /** Where the records begin and end in the given bytes. */
  readonly start: number
  readonly end: number
  readonly records: number
  readonly coversToBytes: number
}

/**
 * Returns where the block at `at` ends and the volume offset that it covers, without looking at its records. Undefined if there is no
 * block.
 */
export function readBlockHeader(
  view: DataView,
  at: number,
  endBytes: number,
): IndexBlock | 'incomplete' | undefined {
  const start = at + blockHeaderBytes
  if (start > endBytes) return 'incomplete'
  if (view.getUint32(at, true) !== blockMagic) return undefined
  return {
    start,
    end: start + view.getUint32(at + 8, true),
    records: view.getUint32(at + 12, true),
    coversToBytes: view.getUint32(at + 20, true) * 2 ** 32 + view.getUint32(at + 16, true),
  }
}

/** Whether the checksum of a block is right. The view must have all of the block. */
export function blockVerifies(view: DataView, { start, end }: IndexBlock): boolean {
  const at = start - blockHeaderBytes
  return rangeCrc32(view, at + 8, end) === view.getUint32(at + 4, true)
}

/** Returns the block at `at`, 'incomplete' if it would reach past the bytes, or undefined if it is not a valid block. */
export function readBlock(bytes: Buffer, at: number): IndexBlock | 'incomplete' | undefined {
  const view = viewOf(bytes)
  const block = readBlockHeader(view, at, bytes.length)
  if (typeof block !== 'object') return block
  if (block.end > bytes.length) return 'incomplete'
  return blockVerifies(view, block) ? block : undefined
}

export function viewOf(bytes: Buffer): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
}

/**
 * Makes a cursor pass over the bytes from the block header at `start` to the record at `end`. No record has such a length of its name.
 * Gaps exist only in memory.
 */
export function markGap(view: DataView, start: number, end: number): void {
  view.setInt32(start, end - start, true)
  view.setInt32(start + 20, -1, true)
}

/** Records one after another, perhaps with gaps, and where the first one begins. */
export interface IndexPiece {
  readonly format: VolumeFormat
  readonly bytes: Buffer
  readonly start: number
  readonly count: number
}

/**
 * A view that moves over the records of a block. It allocates nothing until record() is called, because an open may read five
 * million records.
 */
export class IndexCursor {
  bytes: Buffer = Buffer.alloc(0)
  at = 0
  volumeId = 0
  #headerBytes = recordBytes2
  /** A view of the same bytes. It reads numbers several times as fast as a Buffer. */
  #view: DataView = new DataView(this.bytes.buffer)

  /** Moves over the records of a piece and calls `visit` for each. Returns where the last one ends. */
  visitAll({ format, bytes, start, count }: IndexPiece, visit: (cursor: IndexCursor) => void): number {
    visits.publish(count)
    this.bytes = bytes
    const view = (this.#view = viewOf(bytes))
    const headerBytes = (this.#headerBytes = format === 1 ? recordBytes1 : recordBytes2)
    let next = start
    for (let record = 0; record < count; record++) {
      if (view.getInt32(next + 20, true) === -1) next += view.getInt32(next, true)
      this.at = next
      next += headerBytes + view.getUint16(next + 20, true)
      visit(this)
    }
    return next
  }

  /** @internal */
  get view(): DataView {
    return this.#view
  }

  get nameStart(): number {
    return this.at + this.#headerBytes
  }

  get nameEnd(): number {
    return this.at + this.#headerBytes + this.#view.getUint16(this.at + 20, true)
  }

  /** @internal The CRC-32 of the name. */
  get nameChecksum(): number {
    return rangeCrc32(this.#view, this.nameStart, this.nameEnd)
  }

  get offsetBytes(): number {
    return this.#view.getUint32(this.at + 8, true) * needleAlignBytes
  }

  get tombstone(): boolean {
    return (this.#view.getUint8(this.at + 23) & flagTombstone) !== 0
  }

  get damage(): boolean {
    return (this.#view.getUint8(this.at + 23) & flagDamage) !== 0
  }

  get kind(): number {
    return this.#view.getUint8(this.at + 23) >>> kindShift
  }

  get lengthBytes(): number {
    if (this.#headerBytes === recordBytes2) return this.#view.getUint32(this.at + 24, true) * needleAlignBytes
    return this.#lengthBytes1
  }

  get #lengthBytes1(): number {
    if (this.damage) return this.dataLength * needleAlignBytes
    return needleLength1({
      nameLength: this.#view.getUint16(this.at + 20, true),
      contentTypeLength: this.#contentTypeLength,
      dataLength: this.dataLength,
    })
  }

  /** The time part of the version, ms since 1970. */
  get versionMs(): number {
    return this.#view.getUint32(this.at + 4, true) * 0x1_0000 + this.#view.getUint16(this.at + 2, true)
  }

  /** The upper 32 bits of the version. */
  get versionHigh(): number {
    return this.#view.getUint32(this.at + 4, true)
  }

  get versionLow(): number {
    return this.#view.getUint32(this.at, true)
  }

  /** The version as formatVersion() writes it. */
  get versionHex(): string {
    return this.versionHigh.toString(16).padStart(8, '0') + this.versionLow.toString(16).padStart(8, '0')
  }

  /** For damage in format 1, the length of the damaged part. */
  get dataLength(): number {
    return this.#view.getUint32(this.at + 12, true)
  }

  get #contentTypeLength(): number {
    return this.#view.getUint8(this.at + 22)
  }

  get dataChecksum(): number {
    return this.#view.getUint32(this.at + 16, true)
  }

  /** Seconds since 1970; 0 if the blob does not expire. */
  get expirySeconds(): number {
    return this.#headerBytes === recordBytes2 ? this.#view.getUint32(this.at + 28, true) : 0
  }

  get detailsChecksum(): number {
    return this.#headerBytes === recordBytes2 ? this.#view.getUint32(this.at + 32, true) : 0
  }

  record(): IndexRecord {
    return {
      offsetBytes: this.offsetBytes,
      lengthBytes: this.lengthBytes,
      version: this.bytes.readBigUInt64LE(this.at),
      tombstone: this.tombstone,
      damage: this.damage,
      kind: this.kind,
      dataLength: this.damage ? 0 : this.dataLength,
      dataChecksum: this.dataChecksum,
      contentTypeLength: this.#contentTypeLength,
      expirySeconds: this.expirySeconds,
      detailsChecksum: this.detailsChecksum,
      name: Buffer.from(this.bytes.subarray(this.nameStart, this.nameEnd)),
    }
  }
}

/** Returns the records of a piece for which `wanted` returns true. */
export function recordsOf(
  piece: IndexPiece,
  wanted: (cursor: IndexCursor) => boolean = () => true,
): IndexRecord[] {
  const records: IndexRecord[] = []
  new IndexCursor().visitAll(piece, (cursor) => {
    if (wanted(cursor)) records.push(cursor.record())
  })
  return records
}

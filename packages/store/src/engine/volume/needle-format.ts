// The bytes of a needle: a blob's record in a volume. No I/O here; docs/design/formats/volume.md shows a worked example.
//
//  0 u32 magic            16 u32 data length       26 u8 content type length   30 u16 metadata length
//  4 u32 header checksum  20 u32 data checksum     27 u8 flags                 32 u32 needle length / 8
//  8 u64 version          24 u16 name length       28 u8 format version, 0     36 u32 expiry, seconds since 1970; 0: none
// 40 name, content type, metadata, chunk checksums (u32 each, chunked only), data, zeros up to a multiple of 8
//
// Volumes of format 1 have needles of format 1: the name begins at 32, and there is no metadata, no length and no expiry.
//
// The header checksum is a CRC-32 over the volume's salt, the needle's own offset and everything from byte 8 up to
// the data, so that needle bytes inside an uploaded file are never taken for a needle.
import { storedNameBytesMax } from '@backpack/protocol'
import { crc32 } from 'node:zlib'

export const needleAlignBytes = 8
export const needleHeaderBytes = 40
const needleHeaderBytes1 = 32
export const needleMagic = 0x4c44_454e // "NEDL"
export const needleFormatVersion = 2
export const blobBytesMax = 2 ** 30
export const contentTypeBytesMax = 255
export const metadataBytesMax = 2 ** 14
/** Data larger than this has a checksum per chunk, so that ranges of it can be verified. */
export const wholeChecksumBytesMax = 2 ** 20
export const chunkBytes = 256 * 1024
/** The most bytes that can come before the data of a needle. */
export const needlePrefixBytesMax =
  needleHeaderBytes +
  storedNameBytesMax +
  contentTypeBytesMax +
  metadataBytesMax +
  (blobBytesMax / chunkBytes) * 4

const exclamationMark = 0x21
const flagTombstone = 1
const flagChunked = 2
/** The upper six bits of the flags hold the kind. */
export const kindShift = 2

/**
 * What the data of a needle is. This release serves only blobs. It keeps unknown kinds for the release that wrote them.
 */
export const needleKinds = {
  blob: 0,
  /** Zeros in place of data that had to be erased. See erased-needle.ts. */
  erased: 1,
  /** The versions of other needles, which together form a blob. */
  parts: 2,
  /** Derived from another blob, whose version is in the metadata. */
  derived: 3,
  /** No data: the blob of this version is lost. See loss-markers.ts. */
  lost: 4,
  /** Only in index records: a needle with metadata that every reader must understand. */
  marked: 63,
} as const

export interface NeedleFields {
  readonly name: Uint8Array
  readonly contentType: Uint8Array
  /** See blob-metadata.ts. */
  readonly metadata: Uint8Array
  /** The expiry in seconds since 1970; 0 if there is none. */
  readonly expirySeconds: number
  readonly version: bigint
  readonly tombstone: boolean
  /** One of needleKinds. */
  readonly kind: number
  readonly dataLength: number
  /** CRC-32 of all data. */
  readonly dataChecksum: number
  /** One CRC-32 for each chunk if dataLength > wholeChecksumBytesMax, otherwise empty. */
  readonly chunkChecksums: readonly number[]
}

/** A header read from disk. The version is split in two because a BigInt costs too much on every GET. */
export interface NeedleHeader {
  readonly versionHigh: number
  readonly versionLow: number
  readonly dataLength: number
  readonly dataChecksum: number
  readonly nameLength: number
  readonly contentTypeLength: number
  readonly tombstone: boolean
  /** One of needleKinds, or unknown. */
  readonly kind: number
  readonly metadataLength: number
  readonly expirySeconds: number
  /** Where the name begins, from the needle's start. The content type and the metadata follow it. */
  readonly nameAt: number
  /** Bytes from the needle's start to its data. */
  readonly prefixBytes: number
  /** The whole needle, with the padding. */
  readonly lengthBytes: number
}

/** The offset of a needle, and the checksum seed of its volume. */
export interface NeedlePlace {
  readonly seed: number
  readonly offsetBytes: number
}

/** Why some bytes are not a needle. */
export type NeedleFault = 'magic' | 'format' | 'length' | 'truncated' | 'checksum'

/** Returns the CRC-32 state with which every header checksum of a volume starts. */
export function volumeSeed(salt: Uint8Array): number {
  return crc32(salt)
}

export function chunkCount(dataLength: number): number {
  return dataLength > wholeChecksumBytesMax ? Math.ceil(dataLength / chunkBytes) : 0
}

function alignNeedle(lengthBytes: number): number {
  return (lengthBytes + needleAlignBytes - 1) & ~(needleAlignBytes - 1)
}

export type NeedleSizes = Pick<NeedleFields, 'name' | 'contentType' | 'metadata' | 'dataLength'>

/** Returns how many bytes a new needle takes in its volume, including the padding. */
export function needleLength({ name, contentType, metadata, dataLength }: NeedleSizes): number {
  const texts = name.length + contentType.length + metadata.length
  return alignNeedle(needleHeaderBytes + texts + chunkCount(dataLength) * 4 + dataLength)
}

/** The same for a needle of format 1. Its index record does not store the length. */
export function needleLength1(sizes: {
  nameLength: number
  contentTypeLength: number
  dataLength: number
}): number {
  const { nameLength, contentTypeLength, dataLength } = sizes
  return alignNeedle(
    needleHeaderBytes1 + nameLength + contentTypeLength + chunkCount(dataLength) * 4 + dataLength,
  )
}

/** Returns how many zero bytes follow a needle whose prefix and data take `lengthBytes`. */
export function paddingLength(lengthBytes: number): number {
  return alignNeedle(lengthBytes) - lengthBytes
}

/** Returns how many bytes come before the data of a new needle. */
export function prefixLength({ name, contentType, metadata, chunkChecksums }: NeedleFields): number {
  return needleHeaderBytes + name.length + contentType.length + metadata.length + chunkChecksums.length * 4
}

/** With `spareBytes`, the header declares the needle that much longer. */
type NewPlace = NeedlePlace & { readonly spareBytes?: number }

/** Encodes everything that comes before the data of a needle. It is valid only at `offsetBytes` of the volume with this seed. */
export function encodeNeedlePrefix(fields: NeedleFields, place: NewPlace): Buffer {
  const prefix = Buffer.allocUnsafe(prefixLength(fields))
  writeNeedlePrefix(prefix, fields, { ...place, at: 0 })
  return prefix
}

/** Like encodeNeedlePrefix(), for a prefix that begins at `at` in a larger buffer. Returns where it ends. */
export function writeNeedlePrefix(
  bytes: Buffer,
  fields: NeedleFields,
  { seed, offsetBytes, at, spareBytes = 0 }: NewPlace & { readonly at: number },
): number {
  const { name, contentType, metadata, chunkChecksums } = fields
  const end = at + prefixLength(fields)
  bytes.writeBigUInt64LE(fields.version, at + 8)
  bytes.writeUInt32LE(fields.dataLength, at + 16)
  bytes.writeUInt32LE(fields.dataChecksum, at + 20)
  bytes.writeUInt16LE(name.length, at + 24)
  bytes[at + 26] = contentType.length
  bytes[at + 27] =
    (fields.tombstone ? flagTombstone : 0) |
    (chunkChecksums.length > 0 ? flagChunked : 0) |
    (fields.kind << kindShift)
  bytes.writeUInt16LE(needleFormatVersion, at + 28)
  bytes.writeUInt16LE(metadata.length, at + 30)
  const lengthBytes = alignNeedle(end - at + fields.dataLength) + spareBytes
  bytes.writeUInt32LE(lengthBytes / needleAlignBytes, at + 32)
  bytes.writeUInt32LE(fields.expirySeconds, at + 36)
  const typeAt = at + needleHeaderBytes + name.length
  const metadataAt = typeAt + contentType.length
  bytes.set(name, typeAt - name.length)
  if (contentType.length > 0) bytes.set(contentType, typeAt)
  if (metadata.length > 0) bytes.set(metadata, metadataAt)
  let next = metadataAt + metadata.length
  for (const checksum of chunkChecksums) next = bytes.writeUInt32LE(checksum, next)
  // The offset temporarily occupies the magic and checksum fields, so that one call checksums everything.
  bytes.writeUInt32LE(offsetBytes, at)
  bytes.writeUInt32LE(0, at + 4)
  const checksum = crc32(bytes.subarray(at, end), seed)
  bytes.writeUInt32LE(needleMagic, at)
  bytes.writeUInt32LE(checksum, at + 4)
  return end
}

/** Reads and verifies the prefix of a needle at `at` in `bytes`. `offsetBytes` is the offset of this needle in its volume. */
export function readNeedleHeader(
  bytes: Buffer,
  at: number,
  { seed, offsetBytes }: NeedlePlace,
): NeedleHeader | NeedleFault {
  if (bytes.length - at < needleHeaderBytes1) return 'truncated'
  if (bytes.readUInt32LE(at) !== needleMagic) return 'magic'
  const format = bytes.readUInt16LE(at + 28)
  if (format !== 1 && format !== needleFormatVersion) return 'format'
  const nameAt = format === 1 ? needleHeaderBytes1 : needleHeaderBytes
  const metadataLength = bytes.readUInt16LE(at + 30)
  const dataLength = bytes.readUInt32LE(at + 16)
  const nameLength = bytes.readUInt16LE(at + 24)
  const contentTypeLength = bytes.readUInt8(at + 26)
  const flags = bytes.readUInt8(at + 27)
  if (dataLength > blobBytesMax || nameLength === 0 || nameLength > storedNameBytesMax) return 'length'
  if (format === 1 && (flags >>> kindShift !== 0 || metadataLength > 0)) return 'format'
  const chunks = chunkCount(dataLength)
  if (chunks > 0 !== ((flags & flagChunked) !== 0)) return 'length'
  const prefixBytes = nameAt + nameLength + contentTypeLength + metadataLength + chunks * 4
  if (bytes.length - at < prefixBytes) return 'truncated'
  const leastBytes = alignNeedle(prefixBytes + dataLength)
  const lengthBytes = format === 1 ? leastBytes : bytes.readUInt32LE(at + 32) * needleAlignBytes
  if (lengthBytes < leastBytes) return 'length'
  const checksum = crc32(bytes.subarray(at + 8, at + prefixBytes), placeSeed(seed, offsetBytes))
  if (checksum !== bytes.readUInt32LE(at + 4)) return 'checksum'
  return {
    versionLow: bytes.readUInt32LE(at + 8),
    versionHigh: bytes.readUInt32LE(at + 12),
    dataLength,
    dataChecksum: bytes.readUInt32LE(at + 20),
    nameLength,
    contentTypeLength,
    tombstone: (flags & flagTombstone) !== 0,
    kind: flags >>> kindShift,
    metadataLength,
    expirySeconds: format === 1 ? 0 : bytes.readUInt32LE(at + 36),
    nameAt,
    prefixBytes,
    lengthBytes,
  }
}

export function headerVersion(header: { versionHigh: number; versionLow: number }): bigint {
  return (BigInt(header.versionHigh) << 32n) | BigInt(header.versionLow)
}

/** Returns the checksum of chunk `chunk` from a verified prefix that starts at `at` in `bytes`. */
export function chunkChecksum(bytes: Buffer, at: number, header: NeedleHeader, chunk: number): number {
  return bytes.readUInt32LE(at + header.prefixBytes - (chunkCount(header.dataLength) - chunk) * 4)
}

/** The checksum of the metadata, which a needle of format 1 lacks. 0 if there is none, and for a loss marker, which must outrank no copy. */
export function detailsChecksum(metadata: Uint8Array, expirySeconds: number, kind?: number): number {
  if (metadata.length === 0 && (expirySeconds === 0 || kind === needleKinds.lost)) return 0
  const expiry = Buffer.alloc(4)
  expiry.writeUInt32LE(expirySeconds)
  return crc32(metadata, crc32(expiry)) || 1
}

/** The metadata in a verified prefix that starts at `at` in `bytes`. */
export function metadataIn(bytes: Buffer, at: number, header: NeedleHeader): Buffer {
  const start = at + header.nameAt + header.nameLength + header.contentTypeLength
  return bytes.subarray(start, start + header.metadataLength)
}

/**
 * Returns the kind that an index record stores for a needle. A newer release may write other kinds, and metadata lines that every
 * reader must understand. Those begin with `!` and come first. The index does not store metadata, so it records `marked` in that case.
 */
export function indexedKind(bytes: Buffer, at: number, header: NeedleHeader): number {
  const metadataAt = at + header.nameAt + header.nameLength + header.contentTypeLength
  const marked = header.metadataLength > 0 && bytes[metadataAt] === exclamationMark
  return marked ? needleKinds.marked : header.kind
}

/** Like indexedKind(), for a needle that is going to be written. */
export function indexedKindOf({ metadata, kind }: Pick<NeedleFields, 'metadata' | 'kind'>): number {
  return metadata[0] === exclamationMark ? needleKinds.marked : kind
}

/** Whether this release can serve the data of a needle as a blob. */
export function isServable(bytes: Buffer, at: number, header: NeedleHeader): boolean {
  return indexedKind(bytes, at, header) === needleKinds.blob
}

const placeBytes = Buffer.alloc(8)

/** The CRC-32 state with which the header checksum of the needle at this offset starts. */
export function placeSeed(seed: number, offsetBytes: number): number {
  placeBytes.writeUInt32LE(offsetBytes, 0)
  return crc32(placeBytes, seed)
}

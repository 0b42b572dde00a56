// Reads needles and verifies them. No byte leaves the store before its checksum was compared.
import { crc32, storedNameBytesMax } from '@backpack/protocol'
import { readAt, readFully } from '../disk/whole-io.js'
import { readAnyHeader } from './erased-needle.js'
import { sizeClassOf, sizeOfClass } from './size-class.js'
import {
  chunkBytes,
  chunkChecksum,
  chunkCount,
  contentTypeBytesMax,
  metadataBytesMax,
  detailsChecksum,
  metadataIn,
  headerVersion,
  type NeedleFault,
  type NeedleHeader,
  needleHeaderBytes,
  needlePrefixBytesMax,
  wholeChecksumBytesMax,
} from './needle-format.js'
import type { VolumeFile } from './volume-file.js'
import type { NeedleLocation } from './needle-location.js'

/** Few needles have a longer prefix. */
export const prefixGuessBytes = 1536
const wholePrefixBytesMax = needleHeaderBytes + storedNameBytesMax + contentTypeBytesMax + metadataBytesMax
/** A key map may round lengths up to their size class. The longest needle without chunks must still be within this limit. */
const wholeReadBytesMax = sizeOfClass(sizeClassOf(wholeChecksumBytesMax + wholePrefixBytesMax))

/** A verified header and the bytes that were read: the prefix, and all data if `dataVerified` is set. */
export interface NeedleRead {
  readonly header: NeedleHeader
  readonly bytes: Buffer
  readonly dataVerified: boolean
}

export type ReadFault = NeedleFault | 'name' | 'data' | 'past-end'

/** Whether a needle of this length is read, verified and held as a whole. */
export function isReadWhole(lengthBytes: number): boolean {
  return lengthBytes <= wholeReadBytesMax
}

/**
 * Reads the needle of `name` at `entry`. With `withData`, the data of blobs up to 1 MiB is read in the same system call and
 * verified. Returns 'name' if the needle there has another name. If `name` is undefined, any needle is accepted.
 */
export async function readNeedle(
  volume: VolumeFile,
  entry: NeedleLocation,
  { name, withData, read }: { name: Buffer | undefined; withData: boolean } & Pick<ChunkOrder, 'read'>,
): Promise<NeedleRead | ReadFault> {
  if (entry.offsetBytes >= volume.committedBytes) return 'past-end'
  const whole = withData && isReadWhole(entry.lengthBytes)
  const firstBytes = whole ? entry.lengthBytes : Math.min(entry.lengthBytes, prefixGuessBytes)
  let bytes = await readAt(volume.file, entry.offsetBytes, firstBytes, read)
  let header = readAnyHeader(bytes, 0, { seed: volume.seed, offsetBytes: entry.offsetBytes })
  if (header === 'truncated') {
    bytes = await readAt(volume.file, entry.offsetBytes, Math.min(entry.lengthBytes, needlePrefixBytesMax))
    header = readAnyHeader(bytes, 0, { seed: volume.seed, offsetBytes: entry.offsetBytes })
  }
  if (typeof header === 'string') return header
  if (name !== undefined && !isNameOf(bytes, 0, header, name)) return 'name'
  if (!whole) return { header, bytes, dataVerified: header.dataLength === 0 }
  return dataMatches(bytes, 0, header) ? { header, bytes, dataVerified: true } : 'data'
}

export function isNameOf(bytes: Buffer, at: number, header: NeedleHeader, name: Buffer): boolean {
  const start = at + header.nameAt
  return header.nameLength === name.length && name.compare(bytes, start, start + header.nameLength) === 0
}

/** Whether all data after a verified prefix at `at` is there and has the checksum of the header. */
export function dataMatches(bytes: Buffer, at: number, header: NeedleHeader): boolean {
  const start = at + header.prefixBytes
  const data = bytes.subarray(start, start + header.dataLength)
  return data.length === header.dataLength && crc32(data) === header.dataChecksum
}

export function contentTypeOf({ bytes, header }: NeedleRead): string {
  const start = header.nameAt + header.nameLength
  return bytes.toString('latin1', start, start + header.contentTypeLength)
}

export function nameOf({ bytes, header }: NeedleRead): Buffer {
  return bytes.subarray(header.nameAt, header.nameAt + header.nameLength)
}

export function rankOf({ bytes, header }: NeedleRead) {
  return {
    version: headerVersion(header),
    tombstone: header.tombstone,
    dataChecksum: header.dataChecksum,
    detailsChecksum: detailsChecksum(metadataIn(bytes, 0, header), header.expirySeconds, header.kind),
  }
}

/** First and last byte wanted, both included. */
export interface ByteRange {
  readonly start: number
  readonly end: number
}

export interface ChunkOrder {
  readonly entry: NeedleLocation
  readonly needle: NeedleRead
  readonly range: ByteRange
  /** A buffer for the whole chunk. Without it, a new one is allocated. */
  readonly into?: Buffer | undefined
  /** Fills a buffer from a position in the file, in place of readFully(). */
  readonly read?: typeof readFully | undefined
}

/**
 * Reads the bytes of a range up to the end of the chunk in which it begins. The whole chunk is verified. Returns 'data' if it is
 * damaged.
 */
export async function readChunk(
  volume: VolumeFile,
  { entry, needle, range, into, read: fill = readFully }: ChunkOrder,
): Promise<Buffer | 'data'> {
  const { header, bytes } = needle
  const { start, lengthBytes } = chunkAt(header, range.start)
  const buffer = into?.subarray(0, lengthBytes) ?? Buffer.allocUnsafe(lengthBytes)
  const read = await fill(volume.file, buffer, entry.offsetBytes + header.prefixBytes + start)
  const chunked = chunkCount(header.dataLength) > 0
  const checksum = chunked ? chunkChecksum(bytes, 0, header, start / chunkBytes) : header.dataChecksum
  if (read < lengthBytes || crc32(buffer) !== checksum) return 'data'
  return buffer.subarray(range.start - start, Math.min(lengthBytes, range.end + 1 - start))
}

/** Reads exactly a range, for a caller that knows its checksum. Returns 'data' if it is damaged. */
export async function readKnown(
  volume: VolumeFile,
  { entry, needle, range }: { entry: NeedleLocation; needle: NeedleRead; range: ByteRange },
  checksum: number,
): Promise<Buffer | 'data'> {
  const buffer = Buffer.allocUnsafe(range.end - range.start + 1)
  const position = entry.offsetBytes + needle.header.prefixBytes + range.start
  const read = await readFully(volume.file, buffer, position)
  return read === buffer.length && crc32(buffer) === checksum ? buffer : 'data'
}

/** The part of the data that is read and verified to get the byte at `position`. */
export function chunkAt(
  { dataLength }: NeedleHeader,
  position: number,
): { start: number; lengthBytes: number } {
  if (chunkCount(dataLength) === 0) return { start: 0, lengthBytes: dataLength }
  const start = position - (position % chunkBytes)
  return { start, lengthBytes: Math.min(chunkBytes, dataLength - start) }
}

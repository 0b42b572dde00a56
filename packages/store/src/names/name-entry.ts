// The keys and values of the name index. No I/O here; docs/design/formats/names.md describes them.
import { entryOffsets, numberInEntry, unknownAttributes, versionInEntry } from '@backpack/protocol'
import { crc32 } from 'node:zlib'
import type { NeedleRank } from '../engine/volume/blob-version.js'
import { type IndexRecord, needsNewerRelease } from '../engine/volume/index-format.js'
import { isLossMarker } from '../engine/volume/loss-markers.js'
import { IndexDamaged } from '../indexes/checkpoints.js'

/** If this number changes, every store rebuilds its index. */
export const namesFormat = 4
const checksumDigits = 8
const hexDigits = Buffer.from('0123456789abcdef')

/** The first byte of a key says what the entry is. Checkpoints has further keys. */
export const keySpaces = {
  /** A listed entry that had expired, out of the way of listings. It still shadows older needles. */
  expired: 0x45,
  /** An entry that shadows older needles of a name: a tombstone, or a needle that only a newer release can serve. */
  hidden: 0x48,
  /** A photo that listings show. */
  listed: 0x4c,
} as const

export interface NameEntry extends NeedleRank {
  /** 0 for a hidden entry, like the expiry. */
  readonly dataLength: number
  /** Seconds since 1970; 0 if the blob does not expire. */
  readonly expirySeconds: number
  /** For a hidden entry, the last volume that has the needle. The entry is removed with that volume. 0 for a listed entry. */
  readonly volumeId: number
  /** See listed-attributes.ts. Empty if there are none. */
  attributes: string
}

export function isListed({ volumeId }: NameEntry): boolean {
  return volumeId === 0
}

export function keyOf(space: number, name: Buffer): Buffer {
  const key = Buffer.allocUnsafe(1 + name.length)
  key[0] = space
  key.set(name, 1)
  return key
}

/** Entries are text, because LevelDB returns a string in half the time of a buffer, and listings pass it on as it is. */
export function encodeEntry(key: Buffer, entry: NameEntry): Buffer {
  const { version, attributes } = entry
  const end = entryOffsets.attributes + (attributes === '' ? 0 : Buffer.byteLength(attributes))
  const bytes = Buffer.allocUnsafe(end + checksumDigits)
  writeHex(bytes, Number(version >> 32n), 0)
  writeHex(bytes, Number(version & 0xffff_ffffn), 8)
  writeHex(bytes, entry.dataChecksum, entryOffsets.checksum)
  writeHex(bytes, entry.detailsChecksum, entryOffsets.details)
  writeHex(bytes, isListed(entry) ? entry.dataLength : entry.volumeId, entryOffsets.size)
  writeHex(bytes, isListed(entry) ? entry.expirySeconds : Number(entry.tombstone), entryOffsets.expiry)
  if (attributes !== '') bytes.write(attributes, entryOffsets.attributes)
  writeHex(bytes, checksumOf(key, bytes.subarray(0, end)), end)
  return bytes
}

function writeHex(bytes: Buffer, value: number, offset: number): void {
  for (let at = 0; at < 8; at++) bytes[offset + at] = hexDigits[(value >>> (28 - 4 * at)) & 15] as number
}

/** Throws IndexDamaged. */
export function decodeEntry(key: Buffer, bytes: Buffer): NameEntry {
  const text = verifiedEntry(key, bytes.toString())
  const isPhoto = key[0] !== keySpaces.hidden
  const first = numberInEntry(text, entryOffsets.size)
  const second = numberInEntry(text, entryOffsets.expiry)
  return {
    version: BigInt(`0x${versionInEntry(text)}`),
    tombstone: !isPhoto && second === 1,
    dataChecksum: numberInEntry(text, entryOffsets.checksum),
    detailsChecksum: numberInEntry(text, entryOffsets.details),
    dataLength: isPhoto ? first : 0,
    expirySeconds: isPhoto ? second : 0,
    volumeId: isPhoto ? 0 : first,
    attributes: text.slice(entryOffsets.attributes),
  }
}

/** Returns the value without its checksum. Throws IndexDamaged. */
export function verifiedEntry(key: Buffer | string, value: string): string {
  const entry = value.slice(0, -checksumDigits)
  const checksum = typeof key === 'string' ? crc32(key + entry) : crc32(entry, crc32(key))
  if (checksum !== numberInEntry(value, entry.length)) throw new IndexDamaged('The name index is damaged')
  return entry
}

function checksumOf(key: Buffer, value: Buffer): number {
  return crc32(value, crc32(key))
}

/** What a record of the volume's index log says about its name. That excludes attributes. */
export function entryOf(record: IndexRecord, volumeId: number): NameEntry {
  const { version, tombstone, dataChecksum, detailsChecksum, dataLength, expirySeconds } = record
  const isHidden = tombstone || needsNewerRelease(record)
  return {
    version,
    tombstone,
    dataChecksum,
    detailsChecksum,
    dataLength: isHidden ? 0 : dataLength,
    expirySeconds: isHidden ? 0 : expirySeconds,
    volumeId: isHidden ? volumeId : 0,
    attributes: isLossMarker(record) ? unknownAttributes : '',
  }
}

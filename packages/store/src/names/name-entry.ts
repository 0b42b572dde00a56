// The keys and values of the name index. No I/O here; docs/design/formats/names.md describes them.
import { crc32 } from 'node:zlib'
import type { NeedleRank } from '../engine/volume/blob-version.js'
import { type IndexRecord, needsNewerRelease } from '../engine/volume/index-format.js'

/** If this number changes, every store rebuilds its index. */
export const namesFormat = 3
const entryBytes = 24
const checksumBytes = 4

/** The first byte of a key says what the entry is. */
export const keySpaces = {
  /** A listed entry that had expired, out of the way of listings. It still shadows older needles. */
  expired: 0x45,
  /** An entry that shadows older needles of a name: a tombstone, or a needle that only a newer release can serve. */
  hidden: 0x48,
  /** A photo that listings show. */
  listed: 0x4c,
  /** How far the index log of a volume was read. */
  mark: 0x4d,
  state: 0x53,
  /** The numbers of the first and the last write. Any other number shows that a write was lost. */
  write: 0x57,
} as const

export interface NameEntry extends NeedleRank {
  /** 0 for a hidden entry, like the expiry. */
  readonly dataLength: number
  /** Seconds since 1970; 0 if the blob does not expire. */
  readonly expirySeconds: number
  /** For a hidden entry, the last volume that has the needle. The entry is removed with that volume. 0 for a listed entry. */
  readonly volumeId: number
  /** See listed-attributes.ts. Empty if there are none. */
  readonly attributes: string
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

export function encodeEntry(key: Buffer, entry: NameEntry): Buffer {
  const end = entryBytes + entry.attributes.length
  const bytes = Buffer.allocUnsafe(end + checksumBytes)
  bytes.writeBigUInt64BE(entry.version, 0)
  bytes.writeUInt32BE(entry.dataChecksum, 8)
  bytes.writeUInt32BE(entry.detailsChecksum, 12)
  bytes.writeUInt32BE(isListed(entry) ? entry.dataLength : entry.volumeId, 16)
  bytes.writeUInt32BE(isListed(entry) ? entry.expirySeconds : Number(entry.tombstone), 20)
  if (end > entryBytes) bytes.write(entry.attributes, entryBytes, 'latin1')
  bytes.writeUInt32BE(checksumOf(key, bytes.subarray(0, end)), end)
  return bytes
}

/** Throws NameIndexDamaged. */
export function decodeEntry(key: Buffer, bytes: Buffer): NameEntry {
  requireSound(key, bytes)
  const isPhoto = key[0] !== keySpaces.hidden
  const [first, second] = [bytes.readUInt32BE(16), bytes.readUInt32BE(20)]
  return {
    version: bytes.readBigUInt64BE(0),
    tombstone: !isPhoto && second === 1,
    dataChecksum: bytes.readUInt32BE(8),
    detailsChecksum: bytes.readUInt32BE(12),
    dataLength: isPhoto ? first : 0,
    expirySeconds: isPhoto ? second : 0,
    volumeId: isPhoto ? 0 : first,
    attributes: attributesIn(bytes),
  }
}

/** Like decodeEntry(), as a listing needs it: without bigints it takes half the time. */
export function listedFields(key: string, bytes: Buffer) {
  requireSound(key, bytes)
  const hex = bytes.toString('hex', 0, 12)
  return {
    versionHex: hex.slice(0, 16),
    checksumHex: hex.slice(16),
    versionMs: bytes.readUIntBE(0, 6),
    dataChecksum: bytes.readUInt32BE(8),
    dataLength: bytes.readUInt32BE(16),
    expirySeconds: bytes.readUInt32BE(20),
    attributes: attributesIn(bytes),
  }
}

function attributesIn(bytes: Buffer): string {
  const end = bytes.length - checksumBytes
  return end === entryBytes ? '' : bytes.toString('latin1', entryBytes, end)
}

export function encodeJson(key: Buffer, value: object): Buffer {
  const bytes = Buffer.from(`${JSON.stringify(value)}    `)
  const end = bytes.length - checksumBytes
  bytes.writeUInt32BE(checksumOf(key, bytes.subarray(0, end)), end)
  return bytes
}

/** Throws NameIndexDamaged. */
export function decodeJson(key: Buffer, bytes: Buffer): unknown {
  requireSound(key, bytes)
  return JSON.parse(bytes.toString('utf8', 0, bytes.length - checksumBytes))
}

/** LevelDB does not verify what it reads. */
export class NameIndexDamaged extends Error {
  override readonly name = 'NameIndexDamaged'
}

function requireSound(key: Buffer | string, bytes: Buffer): void {
  const end = bytes.length - checksumBytes
  if (end < 0 || checksumOf(key, bytes.subarray(0, end)) !== bytes.readUInt32BE(end))
    throw new NameIndexDamaged('The name index is damaged')
}

function checksumOf(key: Buffer | string, value: Buffer): number {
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
    attributes: '',
  }
}

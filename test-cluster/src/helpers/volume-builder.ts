// Writes volumes and index logs directly, with the encoders of the store, because uploads would take hours and cannot be dated back.
import { hash, randomBytes } from 'node:crypto'
import { appendFileSync, readdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import {
  encodeBlock,
  encodeIndexHeader,
  encodeRecord,
} from '../../../packages/store/src/engine/volume/index-format.js'
import {
  detailsChecksum,
  needleLength,
  volumeSeed,
  writeNeedlePrefix,
} from '../../../packages/store/src/engine/volume/needle-format.js'
import {
  encodeSuperblock,
  saltBytes,
  superblockBytes,
} from '../../../packages/store/src/engine/volume/superblock.js'
import { indexFileName, volumeFileName } from '../../../packages/store/src/engine/volume/volume-file.js'

export interface Needle {
  readonly name: string
  readonly atMs: number
  /** A tombstone has none. */
  readonly content?: ReturnType<typeof contentOf> | undefined
}

const dayMs = 86_400_000
const pendingBytesMax = 4 * 2 ** 20
const noContent = contentOf(Buffer.alloc(0))

export function contentOf(data: Buffer, type = '', attributes: Record<string, string> = {}) {
  const lines = Object.entries(attributes).map(([name, value]) => `x-amz-meta-backpack-${name}: ${value}\r\n`)
  const metadata = Buffer.from(lines.join(''))
  return {
    data,
    metadata,
    type: Buffer.from(type),
    checksum: crc32(data),
    details: detailsChecksum(metadata, 0),
  }
}

export function etagOf(data: Buffer): string {
  return `${crc32(data).toString(16).padStart(8, '0')} ${hash('md5', data)}`
}

export function versionOf(atMs: number): bigint {
  return BigInt(atMs) << 16n
}

/** Writes the next volume of a store, with its index log. */
export class VolumeBuilder {
  readonly #paths: { readonly volume: string; readonly index: string }
  readonly #seed: number
  readonly #blockRecords: number
  readonly #needles: Buffer[] = []
  readonly #records: Buffer[] = []
  readonly #blocks: Buffer[] = []
  #endBytes = superblockBytes
  #writtenBytes = 0

  constructor(disk: string, blockRecords: number) {
    const folder = join(disk, 'volumes')
    const { storeId } = JSON.parse(readFileSync(join(disk, 'store.json'), 'utf8')) as { storeId: number }
    const volumeId = readdirSync(folder).filter((name) => name.endsWith('.volume')).length + 1
    this.#paths = {
      volume: join(folder, volumeFileName(volumeId)),
      index: join(folder, indexFileName(volumeId)),
    }
    // A volume that is older than its file counts as restored from a backup.
    for (const path of Object.values(this.#paths)) writeFileSync(path, '', { flag: 'wx', mode: 0o600 })
    const salt = randomBytes(saltBytes)
    const superblock = {
      format: 2,
      volumeId,
      storeId,
      salt,
      createdAtMs: Date.now(),
      writer: 'small',
    } as const
    this.#needles.push(encodeSuperblock(superblock))
    this.#blocks.push(encodeIndexHeader(superblock))
    this.#seed = volumeSeed(salt)
    this.#blockRecords = blockRecords
  }

  add({ name, atMs, content = noContent }: Needle): void {
    // One object has the fields of both the needle and its record, because spreads would double the time.
    const fields = {
      name: Buffer.from(name),
      version: versionOf(atMs),
      tombstone: content === noContent,
      damage: false,
      kind: 0,
      expirySeconds: 0,
      contentType: content.type,
      contentTypeLength: content.type.length,
      metadata: content.metadata,
      detailsChecksum: content.details,
      dataLength: content.data.length,
      dataChecksum: content.checksum,
      chunkChecksums: [],
      offsetBytes: this.#endBytes,
      lengthBytes: 0,
    }
    fields.lengthBytes = needleLength(fields)
    const bytes = Buffer.allocUnsafe(fields.lengthBytes).fill(0)
    bytes.set(
      content.data,
      writeNeedlePrefix(bytes, fields, { seed: this.#seed, offsetBytes: this.#endBytes, at: 0 }),
    )
    this.#needles.push(bytes)
    this.#endBytes += bytes.length
    if (this.#records.push(encodeRecord(fields, 2)) === this.#blockRecords) this.#endBlock()
    if (this.#endBytes - this.#writtenBytes > pendingBytesMax) this.#write()
  }

  close(): void {
    if (this.#records.length > 0) this.#endBlock()
    this.#write()
    const changedAt = new Date(Date.now() - dayMs)
    for (const path of Object.values(this.#paths)) utimesSync(path, changedAt, changedAt)
  }

  #endBlock(): void {
    this.#blocks.push(encodeBlock(this.#records.splice(0), this.#endBytes))
  }

  #write(): void {
    appendFileSync(this.#paths.volume, Buffer.concat(this.#needles.splice(0)))
    appendFileSync(this.#paths.index, Buffer.concat(this.#blocks.splice(0)))
    this.#writtenBytes = this.#endBytes
  }
}

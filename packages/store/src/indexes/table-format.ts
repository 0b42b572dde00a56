// Verifies the checksums in a table file of LevelDB (its doc/table_format.md). LevelDB writes them, but classic-level cannot make it
// verify them. No I/O here.
import { viewOf } from '../engine/volume/index-format.js'
import { crcTable, rangeCrc } from '../engine/volume/range-crc32.js'

const footerBytes = 48
const magic = Buffer.from('57fb808b247547db', 'hex')
/** A block is followed by its type of compression and its checksum. */
const trailerBytes = 5
const snappyType = 1

const crc32cTable = crcTable(0x82f6_3b78)

/** False for a file that was not written to its end. */
export function hasFooter(table: Buffer): boolean {
  return table.length >= footerBytes && table.subarray(-magic.length).equals(magic)
}

export function isSoundTable(table: Buffer): boolean {
  if (!hasFooter(table)) return false
  try {
    const footer = new Reader(table.subarray(-footerBytes))
    const metaindex = footer.handle()
    const index = footer.handle()
    // These two blocks have the locations of all others: the filter and the data.
    for (const list of [metaindex, index]) {
      if (!isSoundBlock(table, list)) return false
      const stored = table.subarray(list.start, list.end)
      const block = table[list.end] === snappyType ? uncompress(stored) : stored
      if (!handlesIn(block).every((handle) => isSoundBlock(table, handle))) return false
    }
    return true
  } catch (error) {
    // The footer has no checksum, and may point outside the file.
    if (error instanceof RangeError) return false
    throw error
  }
}

interface BlockHandle {
  readonly start: number
  readonly end: number
}

function isSoundBlock(table: Buffer, { start, end }: BlockHandle): boolean {
  if (end + trailerBytes > table.length) return false
  const crc = rangeCrc(crc32cTable, viewOf(table), start, end + 1)
  const masked = ((crc >>> 15) | (crc << 17)) + 0xa282_ead8
  return masked >>> 0 === table.readUInt32LE(end + 1)
}

function handlesIn(block: Buffer): BlockHandle[] {
  const restarts = block.readUInt32LE(block.length - 4)
  const reader = new Reader(block.subarray(0, block.length - 4 * (restarts + 1)))
  const handles: BlockHandle[] = []
  while (!reader.isAtEnd) {
    const [, keyBytes, valueBytes] = [reader.varint(), reader.varint(), reader.varint()]
    reader.take(keyBytes)
    handles.push(new Reader(reader.take(valueBytes)).handle())
  }
  return handles
}

/** Snappy's format: literals, and copies of earlier output. The input has passed its checksum. */
function uncompress(block: Buffer): Buffer {
  const reader = new Reader(block)
  const output = Buffer.alloc(reader.varint())
  for (let at = 0; !reader.isAtEnd;) {
    const tag = reader.uint(1)
    const kind = tag & 3
    const size = tag >>> 2
    if (kind === 0) {
      at += reader.take(1 + (size < 60 ? size : reader.uint(size - 59))).copy(output, at)
      continue
    }
    const distance = kind === 1 ? ((size >>> 3) << 8) + reader.uint(1) : reader.uint(kind === 2 ? 2 : 4)
    const end = at + (kind === 1 ? 4 + (size & 7) : 1 + size)
    for (; at < end; at++) output[at] = output[at - distance] as number
  }
  return output
}

/** Throws RangeError for a number beyond the end. */
class Reader {
  readonly #bytes: Buffer
  #at = 0

  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#bytes.length
  }

  take(length: number): Buffer {
    this.#at += length
    return this.#bytes.subarray(this.#at - length, this.#at)
  }

  uint(length: number): number {
    this.#at += length
    return this.#bytes.readUIntLE(this.#at - length, length)
  }

  varint(): number {
    for (let [value, factor] = [0, 1]; ; factor *= 128) {
      const byte = this.uint(1)
      value += (byte & 127) * factor
      if (byte < 128) return value
    }
  }

  handle(): BlockHandle {
    const start = this.varint()
    return { start, end: start + this.varint() }
  }
}

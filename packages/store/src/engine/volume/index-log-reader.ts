// Reads an index log from its beginning, regardless of who writes to it.
import type { DiskFile } from '../disk/disk-files.js'
import { readAt, readFully } from '../disk/whole-io.js'
import {
  blockHeaderBytes,
  decodeIndexHeader,
  type IndexBlock,
  indexHeaderBytes,
  type IndexPiece,
  readBlock,
  readBlockHeader,
  type IndexRecord,
  recordsOf,
} from './index-format.js'
import { type Superblock, superblockBytes } from './superblock.js'

const blockBytesMax = 8 * 1024 * 1024
const readWindowBytes = 4 * 1024 * 1024

const searchBytesMax = 64 * 1024 * 1024
const blockMagic = Buffer.from('IPBK', 'latin1')

/** Whether anything in this part of the volume is wanted. */
export type WantedRange = (fromBytes: number, toBytes: number) => boolean

export interface IndexSurvey {
  /** From the header of the log; undefined if the header is damaged. */
  readonly superblock: Superblock | undefined
  /** The volume offset up to which the log is complete. */
  readonly coversToBytes: number
  /** The offset in the log of its last valid block. Undefined if it has none. */
  readonly lastBlockAtBytes?: number | undefined
  /** Bytes after the last valid block. */
  readonly tornBytes: number
  /** Whether valid blocks come after invalid bytes. */
  readonly brokenInside: boolean
}

/** Reads a log block by block. It stops at the first byte that is not valid. */
export class IndexLogReader {
  readonly #file: DiskFile
  #window: Buffer
  #bytes: Buffer = Buffer.alloc(0)
  #at = 0
  #nextBytes = indexHeaderBytes
  readonly superblock: Superblock | undefined
  validBytes: number
  coversToBytes: number
  /** How many were read so far. */
  records = 0

  private constructor(
    file: DiskFile,
    superblock: Superblock | undefined,
    { coversFromBytes, windowBytes }: { coversFromBytes: number; windowBytes: number },
  ) {
    this.#file = file
    this.#window = Buffer.allocUnsafe(windowBytes)
    this.superblock = superblock
    this.validBytes = superblock === undefined ? 0 : indexHeaderBytes
    this.coversToBytes = coversFromBytes
  }

  /** `fromBytes` is where a block begins. */
  static async open(
    file: DiskFile,
    coversFromBytes = 0,
    fromBytes = indexHeaderBytes,
  ): Promise<IndexLogReader> {
    const superblock = decodeIndexHeader(await readAt(file, 0, indexHeaderBytes))
    const leftBytes = (await file.size()) - (fromBytes === indexHeaderBytes ? 0 : fromBytes)
    const windowBytes = Math.min(readWindowBytes, Math.max(blockHeaderBytes, leftBytes))
    const reader = new IndexLogReader(file, superblock, { coversFromBytes, windowBytes })
    if (superblock !== undefined) reader.validBytes = fromBytes
    reader.#nextBytes = fromBytes
    return reader
  }

  /** Returns the records of the next block, or undefined at the end of the valid part. They may be used until the next call. */
  async next(): Promise<IndexPiece | undefined> {
    if (this.superblock === undefined) return undefined
    const block = await this.#complete(readBlock)
    if (block === undefined) return undefined
    this.#pass(block)
    return { format: this.superblock.format, bytes: this.#bytes, start: block.start, count: block.records }
  }

  /** Skips blocks as long as they have only needles for which `isWanted` returns false. They are not verified. */
  async skip(isWanted: WantedRange): Promise<void> {
    if (this.superblock === undefined) return
    while (true) {
      const header = await this.#complete(readBlockHeader)
      if (header === undefined || isWanted(this.coversToBytes, header.coversToBytes)) return
      this.#pass(header)
      const beyondBytes = this.#at - this.#bytes.length
      if (beyondBytes <= 0) continue
      this.#nextBytes += beyondBytes
      this.#bytes = this.#bytes.subarray(0, 0)
      this.#at = 0
    }
  }

  #pass({ end, coversToBytes, records }: Pick<IndexBlock, 'end' | 'coversToBytes' | 'records'>): void {
    this.validBytes += end - this.#at
    this.#at = end
    this.coversToBytes = coversToBytes
    this.records += records
  }

  async #complete<Block>(
    read: (bytes: Buffer, at: number) => Block | 'incomplete' | undefined,
  ): Promise<Block | undefined> {
    let block = read(this.#bytes, this.#at)
    while (block === 'incomplete') {
      if (!(await this.#readMore())) return undefined
      block = read(this.#bytes, this.#at)
    }
    return block
  }

  /** Moves the window to the block that is being read. Returns false if no more of it can be read. */
  async #readMore(): Promise<boolean> {
    const left = this.#bytes.length - this.#at
    if (left === this.#window.length) {
      if (left > blockBytesMax) return false
      this.#window = Buffer.allocUnsafe(this.#window.length * 2)
    }
    const filled = await readFully(this.#file, this.#window, this.#nextBytes - left)
    if (filled <= left) return false
    this.#nextBytes += filled - left
    this.#bytes = this.#window.subarray(0, filled)
    this.#at = 0
    return true
  }
}

/**
 * Reads the whole log once, perhaps while a store is appending to it. Only the bytes that existed at the start are examined: they
 * are whole blocks, or the beginning of one. Otherwise newer blocks could look like blocks after damage.
 *
 * Given the `lastBlockAtBytes` of an earlier survey, it skips the blocks before that offset, unless no block begins there any more.
 */
export async function surveyIndex(file: DiskFile, fromBytes?: number): Promise<IndexSurvey> {
  const endBytes = await file.size()
  const reader = await IndexLogReader.open(file, superblockBytes, fromBytes)
  let lastBlockAtBytes: number | undefined
  for (let atBytes = reader.validBytes; (await reader.next()) !== undefined; atBytes = reader.validBytes)
    lastBlockAtBytes = atBytes
  if (lastBlockAtBytes === undefined && fromBytes !== undefined) return surveyIndex(file)
  const { superblock, validBytes, coversToBytes } = reader
  const tornBytes = Math.max(0, endBytes - validBytes)
  const rest = await readAt(file, validBytes, Math.min(tornBytes, searchBytesMax))
  return { superblock, coversToBytes, lastBlockAtBytes, tornBytes, brokenInside: holdsBlock(rest) }
}

function holdsBlock(bytes: Buffer): boolean {
  for (let at = bytes.indexOf(blockMagic); at !== -1; at = bytes.indexOf(blockMagic, at + 1)) {
    if (typeof readBlock(bytes, at) === 'object') return true
  }
  return false
}

/** Yields the records in order of offset, up to `endBytes` of the volume. Later records were written after the survey. */
export async function* readRecords(
  file: DiskFile,
  endBytes: number,
): AsyncGenerator<IndexRecord, void, undefined> {
  const reader = await IndexLogReader.open(file, superblockBytes)
  for (let piece = await reader.next(); piece !== undefined; piece = await reader.next()) {
    yield* recordsOf(piece, ({ offsetBytes }) => offsetBytes < endBytes)
    if (reader.coversToBytes > endBytes) return
  }
}

// Reads an index log from its beginning, regardless of who writes to it.
import { StoreError } from '../../errors.js'
import type { DiskFile } from '../disk/disk-files.js'
import { readAt, readFully } from '../disk/whole-io.js'
import {
  blockHeaderBytes,
  blockVerifies,
  decodeIndexHeader,
  type IndexBlock,
  IndexCursor,
  indexHeaderBytes,
  type IndexPiece,
  markGap,
  readBlock,
  readBlockHeader,
  type IndexRecord,
  recordsOf,
  viewOf,
} from './index-format.js'
import { type Superblock, superblockBytes, type VolumeFormat } from './superblock.js'
import { verifyBlocks } from './verify-blocks.js'

const blockBytesMax = 8 * 1024 * 1024
export const readWindowBytes = 4 * 1024 * 1024
/** The largest block that a store writes fits. */
const sharedWindowBytes = 1280 * 1024
const joinedRecordsMin = 1_000
/** So much is verified together. It stays in the CPU's cache until its records are visited. */
const verifiedBytesMax = 128 * 1024

const searchBytesMax = 64 * 1024 * 1024
const blockMagic = Buffer.from('IPBK', 'latin1')

/** Whether anything in this part of the volume is wanted. */
export type WantedRange = (fromBytes: number, toBytes: number) => boolean

export interface BlockSelection {
  /** Only blocks that begin before this offset of the log are read. */
  readonly endBytes?: number | undefined
  /** No further block is added to this many records. */
  readonly recordsMin?: number | undefined
  /** Other blocks are verified and left out. */
  readonly isWanted?: WantedRange | undefined
}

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

/** Memory for readers that follow each other. With a new buffer for each log, garbage collection takes a quarter of a pass. */
export function sharedWindow(): Buffer {
  return Buffer.allocUnsafe(sharedWindowBytes)
}

export function damagedLogError(volumeId: number): StoreError {
  const message = `The index log of volume ${volumeId} is damaged. The next start of the store rebuilds it`
  return new StoreError('READ_FAILED', message)
}

/**
 * Reads a log block by block. It stops at the first byte that is not valid, so a caller that knows the length of the log must compare
 * `validBytes` with it. Skipped blocks are verified too, because a damaged length or offset in a header could skip wanted records.
 */
export class IndexLogReader {
  readonly #file: DiskFile
  #window: Buffer
  #view: DataView
  /** How much of the window was read. */
  #filledBytes = 0
  /** Where `validBytes` is in the window. */
  #at = 0
  /** The blocks of the window before this offset are valid. */
  #verifiedTo = 0
  readonly superblock: Superblock | undefined
  validBytes: number
  coversToBytes: number
  /** How many were read so far. */
  records = 0
  /** The offset in the log of the last block so far. */
  lastBlockAtBytes: number | undefined

  private constructor(
    file: DiskFile,
    superblock: Superblock | undefined,
    { coversFromBytes, window }: { coversFromBytes: number; window: Buffer },
  ) {
    this.#file = file
    this.#window = window
    this.#view = viewOf(this.#window)
    this.superblock = superblock
    this.validBytes = superblock === undefined ? 0 : indexHeaderBytes
    this.coversToBytes = coversFromBytes
  }

  /** `fromBytes` is where a block begins. `shared` is from sharedWindow(). */
  static async open(
    file: DiskFile,
    coversFromBytes = 0,
    fromBytes = indexHeaderBytes,
    shared?: Buffer,
  ): Promise<IndexLogReader> {
    const superblock = decodeIndexHeader(await readAt(file, 0, indexHeaderBytes))
    const leftBytes = (await file.size()) - fromBytes
    const windowBytes = Math.min(readWindowBytes, Math.max(blockHeaderBytes, leftBytes))
    const window = shared?.subarray(0, windowBytes) ?? Buffer.allocUnsafe(windowBytes)
    const reader = new IndexLogReader(file, superblock, { coversFromBytes, window })
    if (superblock !== undefined) reader.validBytes = fromBytes
    return reader
  }

  /** Returns the records of the next block, or undefined at the end of the valid part. They may be used until the next call. */
  next(): Promise<IndexPiece | undefined> {
    return this.nextBlocks({ recordsMin: 1 })
  }

  /** Like next(), but joins the records of small blocks. A store that has grown slowly has one record in each block. */
  async nextBlocks(selection: BlockSelection = {}): Promise<IndexPiece | undefined> {
    if (this.superblock === undefined) return undefined
    while (true) {
      const piece = this.#join(this.superblock, selection)
      if (piece !== 'incomplete') return piece
      if (!(await this.#readMore())) return undefined
    }
  }

  /** Skips blocks as long as they have only needles for which `isWanted` returns false. */
  async skip(isWanted: WantedRange): Promise<void> {
    if (this.superblock === undefined) return
    while (true) {
      const block = this.#validBlock()
      if (block === 'incomplete' && (await this.#readMore())) continue
      if (typeof block !== 'object' || isWanted(this.coversToBytes, block.coversToBytes)) return
      this.#pass(block)
    }
  }

  /** Takes blocks from the window, and marks the gaps between their records there. */
  #join(
    { format }: Superblock,
    { endBytes = Number.POSITIVE_INFINITY, recordsMin = joinedRecordsMin, isWanted }: BlockSelection,
  ): IndexPiece | 'incomplete' | undefined {
    const bytes = this.#window
    let start = 0
    let end = 0
    let count = 0
    let isIncomplete = false
    while (this.validBytes < endBytes) {
      const block = this.#validBlock()
      if (typeof block !== 'object') {
        isIncomplete = block === 'incomplete'
        break
      }
      if (isWanted?.(this.coversToBytes, block.coversToBytes) === false) {
        this.#pass(block)
        continue
      }
      if (start === 0) start = block.start
      else markGap(this.#view, end, block.start)
      end = block.end
      count += block.records
      this.#pass(block)
      if (count >= recordsMin || block.records === 0) break
    }
    if (start > 0) return { format, bytes: bytes.subarray(0, end), start, count }
    return isIncomplete ? 'incomplete' : undefined
  }

  /** Returns the next block, 'incomplete' if the window lacks some of it, or undefined if it is not valid. */
  #validBlock(): IndexBlock | 'incomplete' | undefined {
    const block = readBlockHeader(this.#view, this.#at, this.#filledBytes)
    if (typeof block !== 'object' || block.end <= this.#verifiedTo) return block
    if (block.end > this.#filledBytes) return 'incomplete'
    const endBytes = Math.min(this.#filledBytes, this.#at + verifiedBytesMax)
    this.#verifiedTo = verifyBlocks(this.#view, this.#at, endBytes)
    return this.#verifiedTo > this.#at || blockVerifies(this.#view, block) ? block : undefined
  }

  #pass({ end, coversToBytes, records }: IndexBlock): void {
    this.lastBlockAtBytes = this.validBytes
    this.validBytes += end - this.#at
    this.#at = end
    this.coversToBytes = coversToBytes
    this.records += records
  }

  /** Moves the window to the block that is being read. Returns false if no more of it can be read. */
  async #readMore(): Promise<boolean> {
    const left = this.#window.subarray(this.#at, this.#filledBytes)
    if (left.length === this.#window.length) {
      if (left.length > blockBytesMax) return false
      this.#window = Buffer.allocUnsafe(this.#window.length * 2)
      this.#view = viewOf(this.#window)
    }
    this.#filledBytes = left.copy(this.#window)
    this.#at = this.#verifiedTo = 0
    const readBytes = await readFully(
      this.#file,
      this.#window.subarray(left.length),
      this.validBytes + left.length,
    )
    this.#filledBytes += readBytes
    return readBytes > 0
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
  while ((await reader.nextBlocks()) !== undefined);
  const { superblock, validBytes, coversToBytes, lastBlockAtBytes } = reader
  if (lastBlockAtBytes === undefined && fromBytes !== undefined) return surveyIndex(file)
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
  for (let piece = await reader.nextBlocks(); piece !== undefined; piece = await reader.nextBlocks()) {
    yield* recordsOf(piece, ({ offsetBytes }) => offsetBytes < endBytes)
    if (reader.coversToBytes > endBytes) return
  }
}

/** Yields the records of every valid block between `fromBytes` and `sizeBytes` of a log, even after a damaged block or header. */
export async function* salvageRecords(
  file: DiskFile,
  format: VolumeFormat,
  sizeBytes: number,
  fromBytes = 0,
): AsyncGenerator<IndexRecord, void, undefined> {
  for (let start = fromBytes; start < sizeBytes;) {
    // A block that begins in the window also ends in these bytes.
    const bytes = await readAt(file, start, Math.min(readWindowBytes + sharedWindowBytes, sizeBytes - start))
    let next = 0
    for (
      let at = bytes.indexOf(blockMagic);
      at !== -1 && at < readWindowBytes;
      at = bytes.indexOf(blockMagic, next)
    ) {
      next = at + 1
      const block = readBlock(bytes, at)
      if (typeof block !== 'object') continue
      const piece = { format, bytes: bytes.subarray(0, block.end), start: block.start, count: block.records }
      if (hasFormat(piece)) yield* recordsOf(piece)
      next = block.end
    }
    start += Math.max(next, readWindowBytes)
  }
}

/** Without a header, the format of a log is a guess. In the right one, the records fill their block exactly. */
function hasFormat(piece: IndexPiece): boolean {
  try {
    return new IndexCursor().visitAll(piece, () => undefined) === piece.bytes.length
  } catch (error) {
    if (error instanceof RangeError) return false
    throw error
  }
}

// Reads an index log for the checker: first its state, then its records one by one.
import type { DiskFile } from '../disk/disk-files.js'
import { readFully } from '../disk/whole-io.js'
import { type IndexRecord, readBlock, recordsOf } from './index-format.js'
import { IndexLogReader } from './index-log-reader.js'
import { type Superblock, superblockBytes } from './superblock.js'

const searchBytesMax = 64 * 1024 * 1024
const blockMagic = Buffer.from('IPBK', 'latin1')

export interface IndexSurvey {
  /** From the header of the log; undefined if the header is damaged. */
  readonly superblock: Superblock | undefined
  /** The volume offset up to which the log is complete. */
  readonly coversToBytes: number
  /** Bytes after the last valid block. */
  readonly tornBytes: number
  /** Whether valid blocks come after invalid bytes. */
  readonly brokenInside: boolean
}

/**
 * Reads the whole log once, perhaps while a store is appending to it. Only the bytes that existed at the start are examined: they
 * are whole blocks, or the beginning of one. Otherwise newer blocks could look like blocks after damage.
 */
export async function surveyIndex(file: DiskFile): Promise<IndexSurvey> {
  const endBytes = await file.size()
  const reader = await IndexLogReader.open(file, superblockBytes)
  while ((await reader.next()) !== undefined);
  const { superblock, validBytes, coversToBytes } = reader
  const tornBytes = Math.max(0, endBytes - validBytes)
  const rest = Buffer.alloc(Math.min(tornBytes, searchBytesMax))
  const read = await readFully(file, rest, validBytes)
  return { superblock, coversToBytes, tornBytes, brokenInside: holdsBlock(rest.subarray(0, read)) }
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

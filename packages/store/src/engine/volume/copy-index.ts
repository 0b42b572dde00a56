// Copies an index log and changes some of its records on the way.
import type { DiskFile } from '../disk/disk-files.js'
import { readFully, writeFully } from '../disk/whole-io.js'
import {
  encodeBlock,
  encodeRecord,
  IndexCursor,
  indexHeaderBytes,
  type IndexPiece,
  type IndexRecord,
} from './index-format.js'
import { IndexLogReader } from './index-log-reader.js'

/** Returns a replacement record with the same name, for records that change. */
export type RecordChange = (cursor: IndexCursor) => IndexRecord | undefined

/** Returns the encoded records of a piece. */
export function changedRecords(piece: IndexPiece, change: RecordChange): Buffer[] {
  const records: Buffer[] = []
  new IndexCursor().visitAll(piece, (cursor) => {
    const { bytes, at, nameEnd } = cursor
    const changed = change(cursor)
    records.push(changed === undefined ? bytes.subarray(at, nameEnd) : encodeRecord(changed, piece.format))
  })
  return records
}

/** The copy has the same length, as every record keeps its name. Returns how many bytes of the log are valid and were copied. */
export async function copyIndex(from: DiskFile, to: DiskFile, change: RecordChange): Promise<number> {
  const header = Buffer.alloc(indexHeaderBytes)
  await readFully(from, header, 0)
  await writeFully(to, [header], 0)
  const reader = await IndexLogReader.open(from)
  let { validBytes } = reader
  for (let piece = await reader.next(); piece !== undefined; piece = await reader.next()) {
    await writeFully(to, [encodeBlock(changedRecords(piece, change), reader.coversToBytes)], validBytes)
    validBytes = reader.validBytes
  }
  return validBytes
}

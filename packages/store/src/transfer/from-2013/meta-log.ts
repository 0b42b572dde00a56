// Reads the index log of a 2013 data file, `data_N.meta`. The functions are pure.
//
// Record: u8 name length, name, u32 offset, u32 length, little-endian. The 2013 store counted the name length in characters and
// cut it to one byte. If a name has characters beyond ASCII, its record has the right length, but the end of the name is missing.
// If a name has more than 255 characters, everything after its first bytes looks like other records.
import { isUtf8 } from 'node:buffer'

const textBytesMin = 0x20
const recordTailBytes = 8
/** Names longer than this could not be imported, so the search for the end of a name stops here. */
const nameLengthMax = 16 * 1024
const lengthByteStep = 256
const junkBytesMax = 3

export interface MetaRecord {
  /** The raw request target after its slash. */
  readonly name: Buffer
  readonly offsetBytes: number
  readonly lengthBytes: number
  /** True if the name has characters beyond ASCII. Then its end is lost. */
  readonly nameCut: boolean
}

/** Bytes of the log that no record could be made of. */
interface MetaGap {
  readonly fromByte: number
  readonly toByte: number
}

export interface MetaLogContents {
  /** The oldest record comes first. */
  readonly records: readonly MetaRecord[]
  readonly gaps: readonly MetaGap[]
}

/** `dataBytes` is the size of the data file. Every blob must be inside it. */
export function parseMetaLog(bytes: Buffer, dataBytes: number): MetaLogContents {
  const records: MetaRecord[] = []
  const gaps: MetaGap[] = []
  let gapFrom: number | undefined
  let at = 0
  while (at < bytes.length) {
    const found = findRecord(bytes, at, { dataBytes, certain: gapFrom !== undefined })
    if (found === undefined) {
      gapFrom ??= at
      at++
      continue
    }
    if (gapFrom !== undefined) gaps.push({ fromByte: gapFrom, toByte: at })
    gapFrom = undefined
    records.push(found.record)
    at = found.end
  }
  if (gapFrom !== undefined) gaps.push({ fromByte: gapFrom, toByte: bytes.length })
  return { records, gaps }
}

interface FoundRecord {
  readonly record: MetaRecord
  readonly end: number
}

/**
 * Returns the record at `at`. The length of its name is the one that is written there, or that plus a multiple of 256.
 *
 * There may be several candidates. The best one is followed directly by another record or by the end of the log, and its offset
 * and length do not look like text, as they do inside a long name. Next comes one that is only followed like that, and last one
 * that only does not look like text. If the bytes before `at` are not a record, only the best kind counts, and its name must be
 * complete.
 */
function findRecord(
  bytes: Buffer,
  at: number,
  { dataBytes, certain }: { dataBytes: number; certain: boolean },
): FoundRecord | undefined {
  let likely: FoundRecord | undefined
  let last: FoundRecord | undefined
  for (const found of candidates(bytes, at, dataBytes)) {
    const { record, end } = found
    const numbers = !isText(bytes, end - recordTailBytes, end)
    const followed = end === bytes.length || candidates(bytes, end, dataBytes).next().done !== true
    if (numbers && followed && !(certain && record.nameCut)) return found
    if (followed) likely ??= found
    // An incomplete record or garbage may come directly after a good record.
    if (numbers) last ??= found
  }
  return certain ? undefined : (likely ?? last)
}

/** Yields every record that is possible at `at`, with the shortest name first. */
function* candidates(bytes: Buffer, at: number, dataBytes: number): Generator<FoundRecord, void, undefined> {
  for (let nameLength = bytes.readUInt8(at); nameLength <= nameLengthMax; nameLength += lengthByteStep) {
    const nameEnd = at + 1 + nameLength
    const end = nameEnd + recordTailBytes
    if (end > bytes.length) return
    const name = bytes.subarray(at + 1, nameEnd)
    const nameCut = !isText(name, 0, name.length)
    if (nameCut && !isCutName(name)) continue
    const offsetBytes = bytes.readUInt32LE(nameEnd)
    const lengthBytes = bytes.readUInt32LE(nameEnd + 4)
    if (nameLength === 0 || lengthBytes === 0 || offsetBytes + lengthBytes > dataBytes) continue
    yield { record: { name, offsetBytes, lengthBytes, nameCut }, end }
  }
}

/**
 * Whether the name is UTF-8 text except for its end. The 2013 store wrote only whole characters, so up to three bytes at the end
 * may be old content of its buffer.
 */
function isCutName(name: Buffer): boolean {
  for (let end = name.length; end >= Math.max(1, name.length - junkBytesMax); end--) {
    const text = name.subarray(0, end)
    if (isUtf8(text) && text.every((byte) => byte > 0x7f || isTextByte(byte))) return true
  }
  return false
}

function isText(bytes: Buffer, from: number, to: number): boolean {
  for (let at = from; at < to; at++) if (!isTextByte(bytes[at] as number)) return false
  return true
}

function isTextByte(byte: number): boolean {
  return byte >= textBytesMin && byte < 0x7f
}

// The attributes of objects and parts that listings show: the ETag for S3, and an imported date. Index logs have no metadata, so they
// are read from the needle, once. The values are kept as they are: coordinators interpret them.
import { attributeHeaders, pendingAttributes, unknownAttributes } from '@backpack/protocol'
import type { DiskFile } from '../engine/disk/disk-files.js'
import { readAt } from '../engine/disk/whole-io.js'
import { versionMs } from '../engine/volume/blob-version.js'
import type { IndexRecord } from '../engine/volume/index-format.js'
import {
  chunkCount,
  detailsChecksum,
  metadataBytesMax,
  needleHeaderBytes,
} from '../engine/volume/needle-format.js'

const valueLengthMax = 128
/** No line of an attribute is shorter. */
const lineBytesMin = attributeHeaders.etag.length
/** The names of objects and of parts. */
const withAttributes = /^-\/[bp]\//
const prefixBytes = 4
const lineStarts = { etag: `\n${attributeHeaders.etag}: `, modified: `\n${attributeHeaders.modifiedAtMs}: ` }
/** Needles that begin at most a page apart need no page from the disk that separate reads would skip. */
const neighbourBytes = { apart: 4096, together: 32 * 1024 }
/** A needle that is this young is still in the page cache. */
const cachedMs = 10_000

/** False for most needles that have none, so that these are never read. */
export function mayHaveAttributes(record: IndexRecord): boolean {
  return (
    record.detailsChecksum !== 0 &&
    metadataPlaceOf(record).paddedBytes >= lineBytesMin &&
    withAttributes.test(record.name.toString('latin1', 0, prefixBytes))
  )
}

export function isUnread(attributes: string): boolean {
  return attributes === pendingAttributes || attributes === unknownAttributes
}

/** Splits records into runs whose metadata is read with one call. Only tiny objects are that close. */
export function inNeighbours(records: readonly IndexRecord[]): IndexRecord[][] {
  const runs: IndexRecord[][] = []
  let run: IndexRecord[] = []
  for (const record of records) {
    const gapBytes = record.offsetBytes - (run.at(-1)?.offsetBytes ?? Number.POSITIVE_INFINITY)
    const spanBytes = record.offsetBytes - (run[0]?.offsetBytes ?? 0)
    if (gapBytes > 0 && gapBytes <= neighbourBytes.apart && spanBytes <= neighbourBytes.together)
      run.push(record)
    else runs.push((run = [record]))
  }
  return runs
}

/** Returns them in the form of an entry, for a run of inNeighbours(). A needle may be damaged, or erased by now. Never rejects. */
export async function readAttributes(volume: DiskFile, records: readonly IndexRecord[]): Promise<string[]> {
  const { startBytes, lengthBytes } = spanOf(records)
  return attributesOfRun(await readAt(volume, startBytes, lengthBytes).catch(() => Buffer.alloc(0)), records)
}

/** Like readAttributes(), but blocks the thread. Returns undefined unless the needles were written a moment ago, and could be read. */
export function readCachedAttributes(
  volume: DiskFile,
  records: readonly IndexRecord[],
): string[] | undefined {
  if (records.some(({ version }) => Math.abs(Date.now() - versionMs(version)) > cachedMs)) return undefined
  const { startBytes, lengthBytes } = spanOf(records)
  const bytes = Buffer.allocUnsafe(lengthBytes)
  try {
    return volume.readSync(bytes, startBytes) === lengthBytes ? attributesOfRun(bytes, records) : undefined
  } catch {
    return undefined
  }
}

function spanOf(records: readonly IndexRecord[]): { startBytes: number; lengthBytes: number } {
  const startBytes = metadataPlaceOf(records[0] as IndexRecord).offsetBytes
  const last = metadataPlaceOf(records.at(-1) as IndexRecord)
  return { startBytes, lengthBytes: last.offsetBytes + last.paddedBytes - startBytes }
}

function attributesOfRun(bytes: Buffer, records: readonly IndexRecord[]): string[] {
  const startBytes = metadataPlaceOf(records[0] as IndexRecord).offsetBytes
  return records.map((record) => {
    const { offsetBytes, paddedBytes } = metadataPlaceOf(record)
    const at = offsetBytes - startBytes
    return attributesIn(bytes.subarray(at, at + paddedBytes), record)
  })
}

function attributesIn(bytes: Buffer, record: IndexRecord): string {
  // The record gives the length of the metadata only up to the needle's padding, but it has its checksum.
  for (let end = bytes.length; end > Math.max(0, bytes.length - 8); end--) {
    if (bytes[end - 1] !== 0x0a) continue
    if (detailsChecksum(bytes.subarray(0, end), record.expirySeconds) !== record.detailsChecksum) continue
    const lines = `\n${bytes.toString('latin1', 0, end)}`
    const etag = valueIn(lines, lineStarts.etag)
    const modified = valueIn(lines, lineStarts.modified)
    return etag === '' && modified === '' ? '' : `${etag}\n${modified}`
  }
  return unknownAttributes
}

/** Empty if the line is missing or too long. */
function valueIn(lines: string, lineStart: string): string {
  const at = lines.indexOf(lineStart)
  const value = at === -1 ? '' : lines.slice(at + lineStart.length, lines.indexOf('\r', at))
  return value.length > valueLengthMax ? '' : value
}

/** The field of a line of a listing, with its comma. A line lacks it if the attributes are unknown, as in earlier versions. */
export function attributesField(name: string, attributes: string): string {
  if (isUnread(attributes) || !withAttributes.test(name)) return ''
  const [etag, modified] = attributes.split('\n')
  return `,"attributes":${JSON.stringify({ etag: etag || undefined, modified: modified || undefined })}`
}

function metadataPlaceOf({ offsetBytes, lengthBytes, name, contentTypeLength, dataLength }: IndexRecord) {
  const beforeBytes = needleHeaderBytes + name.length + contentTypeLength
  return {
    offsetBytes: offsetBytes + beforeBytes,
    paddedBytes: Math.min(
      metadataBytesMax,
      lengthBytes - beforeBytes - 4 * chunkCount(dataLength) - dataLength,
    ),
  }
}

// The attributes of objects and parts that listings show: the ETag for S3, and an imported date. Index logs have no metadata, so they
// are read from the needle, once, when its record is indexed. The values are kept as they are: coordinators interpret them.
import { attributeHeaders, headersInLines, unknownAttributes } from '@backpack/protocol'
import type { DiskFile } from '../engine/disk/disk-files.js'
import { readAt } from '../engine/disk/whole-io.js'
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

/** False for most needles that have none, so that these are never read. */
export function mayHaveAttributes(record: IndexRecord): boolean {
  return (
    record.detailsChecksum !== 0 &&
    metadataPlaceOf(record).paddedBytes >= lineBytesMin &&
    withAttributes.test(record.name.toString('latin1', 0, prefixBytes))
  )
}

/** Returns them in the form of an entry. The needle may be damaged, or erased by now. Never rejects. */
export async function readAttributes(volume: DiskFile, record: IndexRecord): Promise<string> {
  const { offsetBytes, paddedBytes } = metadataPlaceOf(record)
  const wantedBytes = Math.min(paddedBytes, metadataBytesMax)
  const bytes = await readAt(volume, offsetBytes, wantedBytes).catch(() => Buffer.alloc(0))
  // The record gives the length of the metadata only up to the needle's padding, but it has its checksum.
  for (let end = bytes.length; end > Math.max(0, bytes.length - 8); end--) {
    const lines = bytes.subarray(0, end)
    if (lines.at(-1) !== 0x0a || detailsChecksum(lines, record.expirySeconds) !== record.detailsChecksum)
      continue
    const headers = headersInLines(lines) ?? {}
    const values = [attributeHeaders.etag, attributeHeaders.modifiedAtMs].map((name) => headers[name] ?? '')
    return values
      .map((value) => (value.length > valueLengthMax ? '' : value))
      .join('\n')
      .replace(/^\n$/, '')
  }
  return unknownAttributes
}

/** The field of a line of a listing, with its comma. A line lacks it if the attributes are unknown, as in earlier versions. */
export function attributesField(name: string, attributes: string): string {
  if (attributes === unknownAttributes || !withAttributes.test(name)) return ''
  const [etag, modified] = attributes.split('\n')
  return `,"attributes":${JSON.stringify({ etag: etag || undefined, modified: modified || undefined })}`
}

function metadataPlaceOf({ offsetBytes, lengthBytes, name, contentTypeLength, dataLength }: IndexRecord) {
  const beforeBytes = needleHeaderBytes + name.length + contentTypeLength
  return {
    offsetBytes: offsetBytes + beforeBytes,
    paddedBytes: lengthBytes - beforeBytes - 4 * chunkCount(dataLength) - dataLength,
  }
}

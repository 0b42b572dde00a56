// Makes the record of a photo for a batch. Whatever is unusual goes as a PUT, so that it gets the same answers as ever.
import {
  type BatchRecord,
  type BlobMetadata,
  crc32,
  headerLines,
  headersToStore,
  nameOfPath,
  versionPattern,
} from '@backpack/protocol'
import type { PutNodeOptions } from './node-client.js'

/** With larger ones, a request of their own hardly costs anything. */
export const batchedBytesMax = 256 * 1024

/** No name of a store's own, and no character that a request target cannot have. */
const pathPattern = /^\/(?!-\/(?![bup]\/)|stats)[!"$-~]{1,3072}$/
const typePattern = /^[ -~]{0,255}$/
const checksumPattern = /^[0-9a-f]{8}$/
const nothing = Buffer.alloc(0)

/** Undefined if the photo must go alone. */
export function recordOf(
  path: string,
  body: Buffer,
  { contentType = '', version, checksum, details }: PutNodeOptions,
): BatchRecord | undefined {
  const isPlain = pathPattern.test(path) && typePattern.test(contentType)
  const isKnown = version === undefined || (versionPattern.test(version) && version !== '0000000000000000')
  if (!isPlain || !isKnown || (checksum !== undefined && !checksumPattern.test(checksum))) return undefined
  const name = path.includes('%') ? nameOfPath(path) : path.slice(1)
  const encoded = details === undefined ? noMetadata : encodeMetadata(details)
  if (name === undefined || encoded === undefined) return undefined
  return {
    name,
    version: version === undefined ? 0n : BigInt(`0x${version}`),
    contentType: contentType.trim(),
    data: body,
    checksum: checksum === undefined ? crc32(body) : Number.parseInt(checksum, 16),
    endSeconds: encoded.endSeconds,
    details: encoded.lines,
  }
}

interface EncodedDetails {
  readonly lines: Buffer
  readonly endSeconds: number
}

const noMetadata: EncodedDetails = { lines: nothing, endSeconds: 0 }

function encodeMetadata({ headers, expiresAtMs = 0 }: BlobMetadata): EncodedDetails | undefined {
  try {
    const kept = headers === undefined ? undefined : headersToStore(headers)
    return {
      lines: kept === undefined ? nothing : headerLines(kept),
      // A date of HTTP has whole seconds.
      endSeconds: Math.floor(expiresAtMs / 1000),
    }
  } catch {
    return undefined
  }
}

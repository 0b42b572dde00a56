// Builds the batch record of a photo. Anything unusual is sent as a PUT, so that it gets the same responses as always.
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

/** For larger photos, the overhead of a separate request is negligible. */
export const batchedBytesMax = 256 * 1024

/** Excludes a store's reserved names, and characters that are invalid in a request target. */
const pathPattern = /^\/(?!-\/(?![bup]\/)|stats)[!"$-~]{1,3072}$/
const typePattern = /^[ -~]{0,255}$/
const checksumPattern = /^[0-9a-f]{8}$/
const nothing = Buffer.alloc(0)

/** Undefined if the photo must be sent in a separate request. */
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

interface EncodedMetadata {
  readonly lines: Buffer
  readonly endSeconds: number
}

const noMetadata: EncodedMetadata = { lines: nothing, endSeconds: 0 }

function encodeMetadata({ headers, expiresAtMs = 0 }: BlobMetadata): EncodedMetadata | undefined {
  try {
    const stored = headers === undefined ? undefined : headersToStore(headers)
    return {
      lines: stored === undefined ? nothing : headerLines(stored),
      // An HTTP date has a resolution of one second.
      endSeconds: Math.floor(expiresAtMs / 1000),
    }
  } catch {
    return undefined
  }
}

// Reads a photo's properties from response headers, as far as stores and S3 report them in the same way.
import { parseEtag, parseHttpDate } from '@backpack/protocol'
import type { NodeResponse } from '@backpack/store-client'
import type { WholeFacts } from './listed-source.js'

export function factsOfResponse(name: string, { headers }: NodeResponse): WholeFacts {
  const etag = headers['etag']?.toString()
  return {
    name,
    etag,
    sizeBytes: Number(headers['content-length']),
    checksum: checksumIn(etag),
    contentType: headers['content-type']?.toString(),
    modifiedAtMs: parseHttpDate(String(headers['last-modified'])),
  }
}

/** Undefined if the ETag is not from Backpack. */
export function checksumIn(etag: string | undefined): number | undefined {
  const tag = parseEtag(etag)
  return tag && Number.parseInt(tag.checksum, 16)
}

/** Undefined unless the ETag has the form of an MD5. Those of Backpack and of multipart uploads have a hyphen. */
export function md5In(etag: string | undefined): string | undefined {
  return /^(?:W\/)?"?([0-9a-f]{32})"?$/i.exec(etag ?? '')?.[1]?.toLowerCase()
}

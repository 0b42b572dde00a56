// Turns the result of a PUT into its response.
//
// The fast path and direct calls respond themselves in only two cases: the blob was created, or the store failed. In all others nothing
// was written, so they pass the request on to the route. It repeats the PUT, and sends the complete response: a 409 with the stored
// version, for example, or a 204 for a needle that was already there.
import { formatChecksum, headerLines, metadataHeader } from '@backpack/protocol'
import { formatEtag } from '../engine/blob/blob-info.js'
import type { Stored } from '../engine/blob/blob-writer.js'
import type { PutOptions } from '../engine/blob/put-rules.js'
import { detailsChecksum } from '../engine/volume/needle-format.js'
import { type ErrorResponse, errorResponseOf } from './response-codes.js'

/** The headers of a 201 response, by their names in lower case. */
export type CreatedHeaders = Record<string, string> & { etag: string; 'x-backpack-version': string }

export const metadataName = metadataHeader.toLowerCase()

/** 204 means that exactly this needle was already stored, as when a copy is sent twice. */
export function statusOfPut({ created }: Stored): 201 | 204 {
  return created ? 201 : 204
}

/** For a PUT outside the routes, which has no expiry. Undefined if the route must respond. */
export function createdHeadersOf(
  { created, version, checksum }: Stored,
  put: PutOptions,
): CreatedHeaders | undefined {
  if (!created) return undefined
  const etag = formatEtag(version, checksum)
  const headers: CreatedHeaders = { etag, 'x-backpack-version': etag.slice(1, 17) }
  if (put.headers !== undefined)
    headers[metadataName] = formatChecksum(detailsChecksum(headerLines(put.headers), 0))
  return headers
}

/** For a write outside the routes. Undefined if the route must respond. A write that the store failed at must not be repeated there. */
export function storeFailureOf(error: Error): ErrorResponse | undefined {
  const response = errorResponseOf(error)
  return response.status < 500 ? undefined : response
}

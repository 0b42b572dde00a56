// The headers of a blob's response, the same in both paths.
import {
  accelExpiresHeader,
  accelExpiresOf,
  metadataHeader,
  documentPolicyFor,
  documentPolicyHeader,
  expiresAtHeader,
  ownCacheControlHeader,
  ownControlOf,
  photoCacheControl,
  uncached,
} from '@backpack/protocol'
import type { BlobInfo } from '../engine/blob/blob-info.js'

export const defaultContentType = 'application/octet-stream'
const datesMax = 4096

/**
 * The headers of every response about a blob that exists. `personal`: the response is private to its client. They must come before
 * Content-Length: after it, node:http garbles a Content-Disposition that is not ASCII.
 */
export function blobHeaders(info: BlobInfo, personal: boolean): Record<string, string> {
  const contentType = info.contentType ?? defaultContentType
  const policy = documentPolicyFor(contentType)
  const cacheControl = personal ? uncached : cacheControlOf(info)
  return {
    'Content-Type': contentType,
    ETag: info.etag,
    'Last-Modified': new Date(info.modifiedAtMs).toUTCString(),
    'Accept-Ranges': 'bytes',
    'X-Content-Type-Options': 'nosniff',
    ...(policy === undefined ? {} : { [documentPolicyHeader]: policy }),
    ...(info.detailsChecksum === undefined ? {} : ownHeaders(info)),
    ...(cacheControl === undefined ? {} : { 'Cache-Control': cacheControl }),
    ...(info.expiresAtMs === undefined ? {} : { [accelExpiresHeader]: accelExpiresOf(cacheControl ?? '') }),
  }
}

/** For a 304: what a cache already has need not be repeated (RFC 9110, 15.4.5). */
export function unchangedHeaders(info: BlobInfo, personal: boolean): Record<string, string> {
  const headers = blobHeaders(info, personal)
  delete headers['Content-Type']
  for (const name in info.headers) if (name !== 'expires') delete headers[name]
  return headers
}

/** Undefined: the blob's own Expires says how long it may be cached. */
function cacheControlOf({ headers, expiresAtMs }: BlobInfo): string | undefined {
  return ownControlOf(
    { own: headers?.['cache-control'], ownExpires: headers?.['expires'], expiresAtMs },
    photoCacheControl,
  )
}

/** What is different for a blob that has headers of its own or an expiry. */
function ownHeaders(info: BlobInfo): Record<string, string> {
  const { 'cache-control': own, ...others } = info.headers ?? {}
  return {
    ...others,
    ...metadataHeaders(info),
    ...(own === undefined ? {} : { [ownCacheControlHeader]: own }),
  }
}

/** These headers show a client that the store has stored all the metadata. Empty for most blobs. */
export function metadataHeaders({ detailsChecksum, expiresAtMs }: BlobInfo): Record<string, string> {
  if (detailsChecksum === undefined) return {}
  const expiry = expiresAtMs === undefined ? {} : { [expiresAtHeader]: new Date(expiresAtMs).toUTCString() }
  return { [metadataHeader]: detailsChecksum, ...expiry }
}

/** Formats dates (RFC 9110, 5.6.7). It caches a few thousand seconds, because many blobs are uploaded close together. */
export class DateFormatter {
  readonly #texts = new Map<number, string>()

  format(timeMs: number): string {
    const second = Math.floor(timeMs / 1000)
    const present = this.#texts.get(second)
    if (present !== undefined) return present
    if (this.#texts.size >= datesMax) this.#texts.clear()
    const text = new Date(second * 1000).toUTCString()
    this.#texts.set(second, text)
    return text
  }
}

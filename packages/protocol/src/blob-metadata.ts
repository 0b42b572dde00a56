// The metadata of a blob: its stored headers and its expiry. Clients and daemons send it with an upload.
import type { IncomingHttpHeaders } from 'node:http'
import { ClusterError } from './errors.js'
import { parseHttpDate } from './http-date.js'
import { type BlobHeaders, headersToStore, isStoredHeader } from './stored-headers.js'
import { trimHeaderValue } from './trim-header-value.js'

/** Only in a PUT: `30s`, `10m`, `24h` or `7d`. The first daemon that receives the upload converts it to an absolute time. */
export const expireAfterHeader = 'X-Backpack-Expire-After'
/** An HTTP date, in a PUT and in every response about a blob that expires. */
export const expiresAtHeader = 'X-Backpack-Expires-At'
/** In a store's responses: the checksum of the metadata. Missing if there is none, and in the responses of earlier releases. */
export const metadataHeader = 'X-Backpack-Details'

export interface BlobMetadata {
  readonly headers: BlobHeaders | undefined
  /** In whole seconds. Undefined if the blob does not expire. */
  readonly expiresAtMs: number | undefined
}

/** No blob can expire later. */
export const endSecondsMax = 2 ** 32 - 1

const expiryHeaders: ReadonlySet<string> = new Set([
  expireAfterHeader.toLowerCase(),
  expiresAtHeader.toLowerCase(),
])
const unitSeconds: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400 }

/**
 * Reads the headers of a PUT. Undefined if they have no metadata to store, as in most uploads. A copy may arrive after the expiry of
 * its blob: it still replaces what was there before. Throws HEADERS_INVALID.
 */
export function metadataOfUpload(
  headers: IncomingHttpHeaders,
  { isCopy = false, nowMs = Date.now() }: { isCopy?: boolean; nowMs?: number } = {},
): BlobMetadata | undefined {
  let found: Record<string, string> | undefined
  for (const name in headers) if (isStoredHeader(name)) (found ??= {})[name] = String(headers[name])
  const after = headers['x-backpack-expire-after']
  const at = headers['x-backpack-expires-at']
  if (found === undefined && after === undefined && at === undefined) return undefined
  // fetch() adds both to a conditional request. They are about the request, and Pragma is never about anything else.
  if (!isCopy && found?.['cache-control'] === 'no-cache' && headers.pragma === 'no-cache') {
    delete found['cache-control']
  }
  const stored = found === undefined ? undefined : headersToStore(found)
  const expiresAtMs = expiryOf({ after, at }, nowMs)
  if (expiresAtMs !== undefined && expiresAtMs <= nowMs && !isCopy) {
    throw invalid(`The time in ${after === undefined ? expiresAtHeader : expireAfterHeader} has passed`)
  }
  return stored === undefined && expiresAtMs === undefined ? undefined : { headers: stored, expiresAtMs }
}

/** The same for the options of a library call. Throws HEADERS_INVALID. */
export function metadataOfOptions({
  headers,
  expiresAtMs,
}: {
  readonly headers?: BlobHeaders | undefined
  readonly expiresAtMs?: number | undefined
}): BlobMetadata | undefined {
  const stored = headers === undefined ? undefined : headersToStore(headers)
  if (expiresAtMs === undefined) return stored === undefined ? undefined : { headers: stored, expiresAtMs }
  const at = new Date(Math.ceil(expiresAtMs / 1000) * 1000).toUTCString()
  return { headers: stored, expiresAtMs: metadataOfUpload({ 'x-backpack-expires-at': at })?.expiresAtMs }
}

function expiryOf(
  { after, at }: { after: string | string[] | undefined; at: string | string[] | undefined },
  nowMs: number,
): number | undefined {
  if (after !== undefined && at !== undefined)
    throw invalid(`An upload has ${expireAfterHeader} or ${expiresAtHeader}, not both`)
  if (after === undefined && at === undefined) return undefined
  const expiryMs = after === undefined ? parseHttpDate(String(at), nowMs) : nowMs + durationMs(String(after))
  if (expiryMs === undefined || Number.isNaN(expiryMs)) {
    throw invalid(
      after === undefined
        ? `${expiresAtHeader} is a date as in HTTP: Sun, 06 Nov 2044 08:49:37 GMT`
        : `${expireAfterHeader} is a number and a unit: 30s, 10m, 24h or 7d`,
    )
  }
  const seconds = Math.ceil(expiryMs / 1000)
  if (seconds > endSecondsMax) throw invalid('A blob can end at a time until the year 2106')
  return seconds * 1000
}

function durationMs(text: string): number {
  const [, count, unit = ''] = /^[ \t]*([1-9]\d{0,11})([smhd])[ \t]*$/.exec(text) ?? []
  return Number(count) * (unitSeconds[unit] ?? Number.NaN) * 1000
}

/** The headers with which a daemon forwards the metadata to a store or another daemon. */
export function headersOfMetadata(metadata: BlobMetadata | undefined): Readonly<Record<string, string>> {
  if (metadata?.expiresAtMs === undefined) return metadata?.headers ?? {}
  return { ...metadata.headers, [expiresAtHeader]: new Date(metadata.expiresAtMs).toUTCString() }
}

/**
 * What the signature of a PUT covers of these headers: each one that carries metadata, as it is sent. Undefined if
 * there is none.
 */
export function metadataToSign(headers: Readonly<Record<string, unknown>>): string | undefined {
  let lines: string[] | undefined
  for (const given in headers) {
    const name = given.toLowerCase()
    if (!isStoredHeader(name) && !expiryHeaders.has(name)) continue
    lines ??= []
    lines.push(`${name}:${trimHeaderValue(String(headers[given]))}`)
  }
  return lines?.sort().join('\n')
}

function invalid(message: string): ClusterError {
  return new ClusterError('HEADERS_INVALID', message)
}

// The metadata of a blob: its stored headers and its expiry. Clients and daemons send it with an upload, and every response
// about the blob returns the stored headers.
import type { IncomingHttpHeaders } from 'node:http'
import { ClusterError } from '../errors.js'
import { attributeHeaders, isAttributeHeader } from './attribute-headers.js'
import { parseHttpDate, trimHeaderValue } from './header-values.js'

/** Only in a PUT: `30s`, `10m`, `24h` or `7d`. The first daemon that receives the upload converts it to an absolute time. */
export const expireAfterHeader = 'X-Backpack-Expire-After'
/** An HTTP date, in a PUT and in every response about a blob that expires. */
export const expiresAtHeader = 'X-Backpack-Expires-At'
/** In a store's responses: the checksum of the metadata. Missing if there is none. */
export const metadataHeader = 'X-Backpack-Details'

export interface BlobMetadata {
  readonly headers: BlobHeaders | undefined
  /** In whole seconds. Undefined if the blob does not expire. */
  readonly expiresAtMs: number | undefined
}

/** No blob can expire later. */
export const expirySecondsMax = 2 ** 32 - 1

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
    throw invalid(`An upload may have ${expireAfterHeader} or ${expiresAtHeader}, not both`)
  if (after === undefined && at === undefined) return undefined
  const expiryMs = after === undefined ? parseHttpDate(String(at), nowMs) : nowMs + durationMs(String(after))
  if (expiryMs === undefined || Number.isNaN(expiryMs)) {
    throw invalid(
      after === undefined
        ? `${expiresAtHeader} must be an HTTP date, such as Sun, 06 Nov 2044 08:49:37 GMT`
        : `${expireAfterHeader} must be a number and a unit: 30s, 10m, 24h or 7d`,
    )
  }
  const seconds = Math.ceil(expiryMs / 1000)
  if (seconds > expirySecondsMax) throw invalid('The expiry time must not be later than the year 2106')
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

/** By lower-case name, such as `cache-control`. */
export type BlobHeaders = Readonly<Record<string, string>>

const stored = ['cache-control', 'content-disposition', 'content-encoding', 'content-language', 'expires']
const names: ReadonlySet<string> = new Set(stored)
const ownPrefix = 'x-amz-meta-'
const ownBytesMax = 8 * 1024
const valueBytesMax = 2 * 1024
/** The responses of a store have at most 16 KiB of headers, and a server accepts at most 100. Some are left for other headers. */
const allBytesMax = 12 * 1024
const countMax = 64
/** The attributes of an object have room of their own, except that its tags share `allBytesMax`. */
const attributeBytesMax = 384

const namePattern = /^[\w!#$%&'*+.^`|~-]+$/
const valuePattern = /^[\t\u0020-\u007e\u0080-\u00ff]*$/

/** Whether this header of an upload is stored with the photo. `name` is in lower case. */
export function isStoredHeader(name: string): boolean {
  return names.has(name) || name.startsWith(ownPrefix)
}

/**
 * Returns the headers as every store keeps them, so that all copies are the same: names in lower case, and without those that have
 * no effect. Undefined if none are left. Throws HEADERS_INVALID.
 */
export function headersToStore(headers: BlobHeaders): BlobHeaders | undefined {
  const result: Record<string, string> = {}
  let count = 0
  let allBytes = 0
  let ownBytes = 0
  let attributeBytes = 0
  let tagBytes = 0
  for (const given in headers) {
    const name = given.toLowerCase()
    if (!isStoredHeader(name) || !namePattern.test(name)) {
      throw invalid(
        `A blob cannot store the header ${JSON.stringify(given)}. The supported headers are ${stored.join(', ')} and ${ownPrefix}…`,
      )
    }
    const text: unknown = headers[given]
    if (text === undefined) continue
    if (typeof text !== 'string') throw invalid(`The value of ${name} is not a string`)
    const value = checkedValue(name, trimHeaderValue(text))
    if (value === '' && !name.startsWith(ownPrefix)) continue
    if (Object.hasOwn(result, name)) throw invalid(`The header ${name} is given twice`)
    result[name] = value
    const sizeBytes = name.length + value.length
    if (name === attributeHeaders.tags) tagBytes = sizeBytes
    else if (isAttributeHeader(name) && attributeBytes + sizeBytes <= attributeBytesMax)
      attributeBytes += sizeBytes
    else {
      count++
      allBytes += sizeBytes
      if (name.startsWith(ownPrefix)) ownBytes += sizeBytes
    }
  }
  if (ownBytes > ownBytesMax) throw tooLarge(`The ${ownPrefix}… headers exceed ${ownBytesMax} bytes in total`)
  if (count > countMax || allBytes > allBytesMax)
    throw tooLarge(`A blob can store at most ${countMax} headers and ${allBytesMax} bytes of headers`)
  if (allBytes + tagBytes > allBytesMax)
    throw tooLarge(`The tags and the metadata together exceed ${allBytesMax} bytes: shorten one of them`)
  return count + attributeBytes + tagBytes === 0 ? undefined : result
}

/** The form in which a store keeps them: `name: value`, CR and LF for each, sorted. Takes what headersToStore() returns. */
export function headerLines(stored: BlobHeaders): Buffer {
  const lines = Object.entries(stored).map(([name, value]) => `${name}: ${value}\r\n`)
  return Buffer.from(lines.sort().join(''), 'latin1')
}

/** Reads what headerLines() returns. Undefined if there are none. */
export function headersInLines(lines: Buffer): BlobHeaders | undefined {
  if (lines.length === 0) return undefined
  const headers: Record<string, string> = {}
  for (const line of lines.toString('latin1').split('\r\n')) {
    const colon = line.indexOf(': ')
    if (colon > 0) headers[line.slice(0, colon)] = line.slice(colon + 2)
  }
  return headers
}

function checkedValue(name: string, value: string): string {
  if (!valuePattern.test(value))
    throw invalid(`The value of ${name} contains characters that are not allowed in a header`)
  if (!name.startsWith(ownPrefix) && value.length > valueBytesMax)
    throw invalid(`The value of ${name} has more than ${valueBytesMax} bytes`)
  return name === 'content-encoding' && value !== '' ? appliedCodings(value) : value
}

/** `identity` means that nothing was done to the data, and does not belong in a response (RFC 9110, 8.4). */
function appliedCodings(value: string): string {
  const codings = value.split(',').map(trimHeaderValue)
  const applied = codings.filter((coding) => coding !== '' && coding.toLowerCase() !== 'identity')
  if (!applied.every((coding) => namePattern.test(coding)))
    throw invalid('Content-Encoding must be a list of names, such as gzip')
  return applied.length === codings.length ? value : applied.join(', ')
}

function tooLarge(message: string): ClusterError {
  return new ClusterError('HEADERS_INVALID', message, { tooLarge: true })
}

function invalid(message: string): ClusterError {
  return new ClusterError('HEADERS_INVALID', message)
}

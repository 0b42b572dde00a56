// Writes the head of a response directly before the data of the blob, over the needle's own prefix. So head and data leave in one
// write without being copied together. Heads with the same content type differ only in a few fields of fixed width. So a head is
// copied from a template and patched, because building a string costs several times as much.
import {
  documentPolicyFor,
  documentPolicyHeader,
  formatChecksum,
  headersInLines,
  metadataHeader,
  ownCacheControlHeader,
  photoCacheControl,
  uncached,
} from '@backpack/protocol'
import { STATUS_CODES } from 'node:http'
import { detailsChecksum, type NeedleHeader } from '../../engine/volume/needle-format.js'
import { type CreatedHeaders, metadataName } from '../put-result.js'
import type { ErrorResponse } from '../response-codes.js'
import { DateFormatter, defaultContentType } from '../response-head.js'

/**
 * Room for a head before a needle: fixed text, and a Cache-Control of hotMetadataBytesMax that is there twice. Content type and
 * metadata reuse the space that they occupy in the needle.
 */
export const headRoomBytes = 1024
/** Clients choose the content types, so only this many are cached. */
const templatesMax = 256
const letterX = 0x78
const etagHolder = '0000000000000000-00000000'
const dateHolder = 'Thu, 01 Jan 1970 00:00:00 GMT'
const etagText = Buffer.from(`"${etagHolder}"`, 'latin1')
const hexDigits = Buffer.from('0123456789abcdef', 'latin1')

/** A needle to respond with. It is in `bytes`, headRoomBytes after their beginning, and may end after its first chunk. */
export interface FastPathNeedle {
  readonly bytes: Buffer
  readonly header: NeedleHeader
}

interface Template {
  readonly bytes: Buffer
  /** Where the lines of `x-amz-meta-…` can be inserted. */
  readonly metadataAt: number
  readonly etagAt: number
  readonly modifiedAt: number
  readonly dateAt: number
  dateSecond: number
  /** The same head for direct calls, once one has needed it. */
  headers?: readonly (readonly [string, string])[]
}

export class FastPathResponse {
  readonly #dates = new DateFormatter()
  readonly #keepAliveSeconds: number
  readonly #personal: boolean
  readonly #templates = new Map<string, Template>()
  readonly #default: Template
  /** The content type and the metadata of the previous blob. */
  #latest: { readonly texts: Buffer; readonly typeLength: number; readonly template: Template }

  /** `personal`: the responses about blobs are private to their clients. */
  constructor(keepAliveMs: number, { personal = false } = {}) {
    this.#personal = personal
    this.#keepAliveSeconds = Math.floor(keepAliveMs / 1000)
    this.#default = this.#makeTemplate(defaultContentType)
    this.#latest = { texts: Buffer.alloc(0), typeLength: 0, template: this.#default }
  }

  /**
   * Writes the head so that it ends where the data begins. Returns where the head begins. The needle is in `bytes` at `at`, with
   * at least headRoomBytes before it.
   */
  writeHead(bytes: Buffer, at: number, header: NeedleHeader): number {
    const { versionHigh, versionLow, dataChecksum } = header
    const own = insertedMetadata(bytes, at, header)
    const inserted = own && linesOf(own)
    const template = this.#templateFor(bytes, at, header, own === undefined)
    const length = `${header.dataLength}\r\n\r\n`
    const start = at + header.prefixBytes - length.length - template.bytes.length
    bytes.set(this.#dated(template).bytes, start)
    const etag = start + template.etagAt
    writeHex(bytes, etag, versionHigh)
    writeHex(bytes, etag + 8, versionLow)
    writeHex(bytes, etag + 17, dataChecksum)
    const modifiedAtMs = versionHigh * 65536 + (versionLow >>> 16)
    bytes.write(this.#dates.format(modifiedAtMs), start + template.modifiedAt, 'latin1')
    bytes.write(length, start + template.bytes.length, 'latin1')
    if (inserted === undefined) return start
    const first = start - inserted.length
    bytes.copyWithin(first, start, start + template.metadataAt)
    bytes.write(inserted, first + template.metadataAt, 'latin1')
    return first
  }

  /** The headers that writeHead() would write, by their names in lower case. */
  headersOf(bytes: Buffer, at: number, header: NeedleHeader): Record<string, string> {
    const own = insertedMetadata(bytes, at, header)
    const template = this.#templateFor(bytes, at, header, own === undefined)
    const { versionHigh, versionLow, dataChecksum } = header
    writeHex(etagText, 1, versionHigh)
    writeHex(etagText, 9, versionLow)
    writeHex(etagText, 18, dataChecksum)
    const headers: Record<string, string> = (own && headersInLines(own)) ?? {}
    if (own !== undefined) headers[metadataName] = formatChecksum(detailsChecksum(own, 0))
    // Field by field: V8 makes slow objects of spreads.
    for (const [name, value] of (template.headers ??= Object.entries(headersIn(template.bytes))))
      headers[name] = value
    headers['etag'] = etagText.toString('latin1')
    headers['last-modified'] = this.#dates.format(versionHigh * 65536 + (versionLow >>> 16))
    headers['content-length'] = String(header.dataLength)
    return headers
  }

  /** The response to a PUT that was stored. */
  created(headers: CreatedHeaders): Buffer {
    const { etag, 'x-backpack-version': version, [metadataName]: metadataChecksum } = headers
    const details = metadataChecksum === undefined ? '' : `\r\n${metadataHeader}: ${metadataChecksum}`
    const text =
      `HTTP/1.1 201 Created\r\nETag: ${etag}\r\nX-Backpack-Version: ${version}${details}\r\nContent-Length: 0\r\nDate: ${this.#dates.format(Date.now())}` +
      `\r\nConnection: keep-alive\r\nKeep-Alive: timeout=${this.#keepAliveSeconds}\r\n\r\n`
    return Buffer.from(text, 'latin1')
  }

  /** The head of a response that is a batch, or a page of names. */
  batchHead(bodyBytes: number, type = 'application/octet-stream'): Buffer {
    const text =
      `HTTP/1.1 200 OK\r\nContent-Type: ${type}\r\nContent-Length: ${bodyBytes}` +
      `\r\nDate: ${this.#dates.format(Date.now())}\r\nConnection: keep-alive\r\nKeep-Alive: timeout=${this.#keepAliveSeconds}\r\n\r\n`
    return Buffer.from(text, 'latin1')
  }

  /** The response to a PUT that failed. With `closes`, the connection ends after it. */
  refused(
    { status, code, error, retryAfterSeconds }: ErrorResponse,
    closes = false,
    cacheControl?: string,
  ): Buffer {
    const body = JSON.stringify({ error, code })
    const caching = cacheControl === undefined ? '' : `Cache-Control: ${cacheControl}\r\n`
    const retry = retryAfterSeconds === undefined ? '' : `Retry-After: ${retryAfterSeconds}\r\n`
    const text =
      `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n${retry}${caching}Content-Type: application/json; charset=utf-8` +
      `\r\nContent-Length: ${Buffer.byteLength(body)}\r\nDate: ${this.#dates.format(Date.now())}` +
      `\r\nConnection: ${closes ? 'close' : `keep-alive\r\nKeep-Alive: timeout=${this.#keepAliveSeconds}`}\r\n\r\n${body}`
    return Buffer.from(text, 'utf8')
  }

  /** Most blobs have the same type and metadata as the one before, and comparing is faster than making a string. */
  #templateFor(bytes: Buffer, at: number, header: NeedleHeader, withMetadata: boolean): Template {
    const { contentTypeLength } = header
    const start = at + header.nameAt + header.nameLength
    const length = contentTypeLength + (withMetadata ? header.metadataLength : 0)
    if (length === 0) return this.#default
    const { texts, typeLength, template: latest } = this.#latest
    if (length === texts.length && typeLength === contentTypeLength && startsWith(bytes, start, texts))
      return latest
    const text = bytes.toString('latin1', start, start + length)
    const key = `${contentTypeLength} ${text}`
    const known = this.#templates.get(key)
    const template =
      known ?? this.#makeTemplate(text.slice(0, contentTypeLength), text.slice(contentTypeLength))
    if (known === undefined) {
      if (this.#templates.size >= templatesMax) this.#templates.clear()
      this.#templates.set(key, template)
    }
    this.#latest = { texts: Buffer.from(text, 'latin1'), typeLength: contentTypeLength, template }
    return template
  }

  #dated(template: Template): Template {
    const second = Math.floor(Date.now() / 1000)
    if (second !== template.dateSecond) {
      template.dateSecond = second
      template.bytes.write(new Date(second * 1000).toUTCString(), template.dateAt, 'latin1')
    }
    return template
  }

  #makeTemplate(type: string, metadata = ''): Template {
    const contentType = type === '' ? defaultContentType : type
    const policy = documentPolicyFor(contentType)
    const [, own] = /^cache-control: (.*)\r$/m.exec(metadata) ?? []
    // Caches prefer a max-age to the blob's own Expires.
    const usual =
      own !== undefined || /^expires: /m.test(metadata) ? '' : `\r\nCache-Control: ${photoCacheControl}`
    const lines = metadata === '' ? '' : linesOf(Buffer.from(metadata, 'latin1'))
    const first =
      `HTTP/1.1 200 OK\r\nContent-Type: ${contentType}\r\nAccept-Ranges: bytes\r\nX-Content-Type-Options: nosniff` +
      (own === undefined ? '' : `\r\n${ownCacheControlHeader}: ${own}`) +
      (this.#personal ? `\r\nCache-Control: ${uncached}` : usual)
    const text =
      first +
      (this.#personal ? lines.replace(/\r\ncache-control: [^\r]*/, '') : lines) +
      (policy === undefined ? '' : `\r\n${documentPolicyHeader}: ${policy}`) +
      `\r\nConnection: keep-alive\r\nKeep-Alive: timeout=${this.#keepAliveSeconds}\r\nETag: "${etagHolder}"` +
      `\r\nDate: ${dateHolder}\r\nLast-Modified: ${dateHolder}\r\nContent-Length: `
    const template = {
      bytes: Buffer.from(text, 'latin1'),
      metadataAt: first.length,
      etagAt: text.lastIndexOf(etagHolder),
      modifiedAt: text.lastIndexOf(dateHolder),
      dateAt: text.lastIndexOf(dateHolder, text.lastIndexOf(dateHolder) - 1),
      dateSecond: 0,
    }
    return template
  }
}

/** Without the headers that concern only a connection. */
function headersIn(head: Buffer): Record<string, string> {
  const [, ...lines] = head.toString('latin1').split('\r\n')
  const pairs = lines.map((line) => {
    const colon = line.indexOf(':')
    return [line.slice(0, colon).toLowerCase(), line.slice(colon + 2)] as const
  })
  return Object.fromEntries(pairs.filter(([name]) => !['connection', 'keep-alive', 'date'].includes(name)))
}

/**
 * The blob's metadata if all of it is `x-amz-meta-…`, which sorts last and affects no other header. It is left out of the template,
 * because with an MD5 each blob would need its own.
 */
function insertedMetadata(bytes: Buffer, at: number, header: NeedleHeader): Buffer | undefined {
  const start = at + header.nameAt + header.nameLength + header.contentTypeLength
  if (header.metadataLength === 0 || bytes[start] !== letterX) return undefined
  return bytes.subarray(start, start + header.metadataLength)
}

function linesOf(metadata: Buffer): string {
  return `\r\n${metadata.toString('latin1')}${metadataHeader}: ${formatChecksum(detailsChecksum(metadata, 0))}`
}

function startsWith(bytes: Buffer, start: number, text: Buffer): boolean {
  for (let at = 0; at < text.length; at++) if (bytes[start + at] !== text[at]) return false
  return true
}

/** Writes eight hex digits. Number.toString(16) uses floating point and costs as much as the rest of the head. */
function writeHex(bytes: Buffer, at: number, value: number): void {
  for (let digit = 0; digit < 8; digit++) {
    bytes[at + digit] = hexDigits[(value >>> (28 - 4 * digit)) & 15] as number
  }
}

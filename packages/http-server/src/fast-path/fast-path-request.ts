// Decides whether the bytes from a socket are a GET, HEAD or PUT of a blob that a fast path may serve. Its headers must not change
// the response.
import { isUtf8 } from 'node:buffer'
import { isPresignedTarget } from '../requests/s3-request.js'
import { FastPathHead, type HeaderLine } from './fast-path-head.js'

const space = 0x20
const percent = 0x25
const headBytesMax = 4096
/** Requests with more headers than this go to node:http. */
const headersMax = 64
const hostValue = /^[\w.:[\]-]*$/
const lengthValue = /^[1-9]\d{0,7}$/
const bodyHeaders = new Set(['content-length', 'content-type'])

/** `connection` is accepted only with the value keep-alive. The headers in `bodyHeaders` are accepted only with a body. */
const harmless = new Set([
  'accept',
  'accept-encoding',
  'accept-language',
  'cache-control',
  'cookie',
  'dnt',
  'forwarded',
  'origin',
  'pragma',
  'priority',
  'referer',
  'user-agent',
  'via',
  'x-forwarded-for',
  'x-forwarded-host',
  'x-forwarded-port',
  'x-forwarded-proto',
  'x-real-ip',
  'x-request-id',
])

/** With a body, node:http decides whether a page of this origin may write, and the blob keeps its Cache-Control. */
const withoutBodyOnly = new Set(['cache-control', 'origin'])

/** The headers that only one daemon knows. Their names are in lower case. */
export interface OwnHeaders<Own> {
  /** Those that are accepted with a body. */
  readonly withBody: ReadonlySet<string>
  /** Those that are accepted without a body. */
  readonly withoutBody?: ReadonlySet<string>
  /** Receives those that were accepted. Returns undefined if node:http must validate them. */
  readonly read: (values: ReadonlyMap<string, string>) => Own | undefined
}

export interface FastPathHeaders<Own> {
  /** 0 without a body. */
  readonly bodyBytes: number
  /** As the client sent it; '' if it sent none. */
  readonly contentType: string
  readonly own: Own
}

export type FastPathMethod = 'GET' | 'HEAD' | 'PUT'

export class FastPathRequest<Own> {
  method: FastPathMethod = 'GET'
  /** The buffer that contains the decoded name. */
  name: Buffer = Buffer.alloc(0)
  nameStart = 0
  nameEnd = 0
  /** Where the body begins. */
  bodyStart = 0
  bodyBytes = 0
  /** How much of the body is not in the chunk. */
  missingBytes = 0
  /** The content type of a PUT as the client sent it; '' if it sent none. */
  contentType = ''
  /** The values of the daemon's own headers. Undefined before the first request. */
  own: Own | undefined
  readonly #decoded = Buffer.allocUnsafe(headBytesMax)
  readonly #head: FastPathHead<FastPathHeaders<Own>>

  constructor(ownHeaders: OwnHeaders<Own>) {
    this.#head = new FastPathHead({
      headBytesMax,
      accept: (lines, isPut) => acceptHeaders(lines, isPut, ownHeaders),
    })
  }

  /** Returns true if `chunk` is such a request. Then the fields above are set. */
  parse(chunk: Buffer): boolean {
    const head = this.#head
    if (!head.readRequestLine(chunk) || head.method === 'POST' || head.method === 'DELETE') return false
    const headers = this.#readName(chunk) ? head.readHeaders(chunk) : undefined
    if (headers === undefined) return false
    this.method = head.method
    this.bodyStart = head.bodyStart
    this.bodyBytes = headers.bodyBytes
    this.missingBytes = head.missingBytes
    this.contentType = headers.contentType
    this.own = headers.own
    return true
  }

  /** Returns the target of the request in `chunk` as it was sent. */
  targetText(chunk: Buffer): string {
    return this.#head.targetText(chunk)
  }

  /** Returns the name as text, or undefined if it is not UTF-8. */
  nameText(): string | undefined {
    const { name, nameStart, nameEnd } = this
    if (name === this.#decoded && !isUtf8(name.subarray(nameStart, nameEnd))) return undefined
    return name.toString('utf8', nameStart, nameEnd)
  }

  /** Returns false if the target is not for the fast path. */
  #readName(chunk: Buffer): boolean {
    const { targetStart, targetEnd, hasQuery, isEscaped } = this.#head
    if (targetEnd === targetStart + 1 || (hasQuery && isPresignedTarget(this.targetText(chunk)))) return false
    if (isEscaped) return this.#decode(chunk, targetStart + 1, targetEnd) && !this.#isReserved()
    this.name = chunk
    this.nameStart = targetStart + 1
    this.nameEnd = targetEnd
    return !this.#isReserved()
  }

  #decode(chunk: Buffer, start: number, end: number): boolean {
    let length = 0
    for (let at = start; at < end; at++) {
      let byte = chunk[at] as number
      if (byte === percent) {
        const high = hexValue(chunk[at + 1])
        const low = hexValue(chunk[at + 2])
        if (high < 0 || low < 0 || at + 2 >= end) return false
        byte = high * 16 + low
        if (byte < space || byte === 0x7f) return false
        at += 2
      }
      this.#decoded[length++] = byte
    }
    this.name = this.#decoded
    this.nameStart = 0
    this.nameEnd = length
    return true
  }

  /** node:http handles `stats…` and `-/…`, whether they were percent-encoded or not, except for the photos of buckets. */
  #isReserved(): boolean {
    const { name, nameStart, nameEnd } = this
    if (name[nameStart] === 0x2d && name[nameStart + 1] === 0x2f)
      return name.toString('latin1', nameStart, nameStart + 4) !== '-/b/'
    return nameEnd - nameStart >= 5 && name.toString('latin1', nameStart, nameStart + 5) === 'stats'
  }
}

function hexValue(byte: number | undefined): number {
  if (byte === undefined) return -1
  if (byte >= 0x30 && byte <= 0x39) return byte - 0x30
  const letter = byte | 0x20
  return letter >= 0x61 && letter <= 0x66 ? letter - 0x61 + 10 : -1
}

/** A parser for the heads of requests that must announce a body. */
export function headWithBody<Own>(own: OwnHeaders<Own>): FastPathHead<FastPathHeaders<Own>> {
  return new FastPathHead({ headBytesMax, accept: (lines) => acceptHeaders(lines, true, own) })
}

/** A parser for the heads of requests that must not announce one. */
export function headWithoutBody<Own>(own: OwnHeaders<Own>): FastPathHead<FastPathHeaders<Own>> {
  return new FastPathHead({ headBytesMax, accept: (lines) => acceptHeaders(lines, false, own) })
}

/** Undefined if the fast path does not accept one of the lines. A body must be announced if, and only if, `withBody` is set. */
function acceptHeaders<Own>(
  lines: readonly HeaderLine[],
  withBody: boolean,
  own: OwnHeaders<Own>,
): FastPathHeaders<Own> | undefined {
  if (lines.length > headersMax) return undefined
  const body = new Map<string, string>()
  let hosts = 0
  for (const [name, value] of lines) {
    if (name === 'host') {
      if (++hosts > 1 || !hostValue.test(value)) return undefined
    } else if (name === 'connection') {
      if (value.toLowerCase() !== 'keep-alive') return undefined
    } else if (bodyHeaders.has(name) || (withBody && own.withBody.has(name))) {
      if (!withBody || body.has(name)) return undefined
      body.set(name, value)
    } else if (!withBody && own.withoutBody?.has(name) === true) {
      if (body.has(name)) return undefined
      body.set(name, value)
    } else if (!harmless.has(name) || (withBody && withoutBodyOnly.has(name))) {
      return undefined
    }
  }
  if (hosts !== 1) return undefined
  const length = body.get('content-length') ?? ''
  if (withBody && !lengthValue.test(length)) return undefined
  // For a form upload, the response from node:http explains how to send a file.
  const contentType = body.get('content-type') ?? ''
  if (contentType.toLowerCase().startsWith('multipart/')) return undefined
  const read = own.read(body)
  return read === undefined ? undefined : { bodyBytes: withBody ? Number(length) : 0, contentType, own: read }
}

// Decides whether the bytes from a socket are a request that a fast path may serve. It must be a GET, HEAD or PUT of a blob. It must
// be complete in one chunk, except for the body, and its headers must not change the response. If in doubt, the fast path declines the
// request.
import { isUtf8 } from 'node:buffer'
import { isPresignedTarget } from '../s3-request.js'
import { type FastPathHeaders, type OwnHeaders, readFastPathHeaders } from './fast-path-headers.js'

const space = 0x20
const percent = 0x25
const questionMark = 0x3f
const headBytesMax = 4096
const headEnd = Buffer.from('\r\n\r\n')
const versionEnd = Buffer.from(' HTTP/1.1\r\n')
/** The first four bytes of a request as a little-endian number, and where its target begins. */
const methods = {
  GET: { word: 0x2054_4547, targetStart: 4 },
  HEAD: { word: 0x4441_4548, targetStart: 5 },
  PUT: { word: 0x2054_5550, targetStart: 4 },
} as const

export type FastPathMethod = keyof typeof methods

/** Headers that were accepted before. Most clients send the same headers every time. */
interface KnownHeaders<Own> extends FastPathHeaders<Own> {
  readonly bytes: Buffer
}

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
  #targetStart = 0
  #targetEnd = 0
  readonly #decoded = Buffer.allocUnsafe(headBytesMax)
  readonly #ownHeaders: OwnHeaders<Own>
  #known: KnownHeaders<Own> | undefined
  #knownWithBody: KnownHeaders<Own> | undefined

  constructor(ownHeaders: OwnHeaders<Own>) {
    this.#ownHeaders = ownHeaders
  }

  /** Returns true if `chunk` is such a request. Then the fields above are set. */
  parse(chunk: Buffer): boolean {
    const method = methodOf(chunk)
    if (method === undefined) return false
    this.method = method
    const { targetStart } = methods[method]
    const targetEnd = this.#readTarget(chunk, targetStart)
    if (targetEnd === undefined) return false
    this.#targetStart = targetStart
    this.#targetEnd = targetEnd
    const start = targetEnd + versionEnd.length
    if (start > chunk.length || chunk.compare(versionEnd, 0, versionEnd.length, targetEnd, start) !== 0) {
      return false
    }
    const headers = this.#readHeaders(chunk, start)
    if (headers === undefined) return false
    this.bodyStart = start + headers.bytes.length
    this.bodyBytes = headers.bodyBytes
    this.missingBytes = this.bodyStart + this.bodyBytes - chunk.length
    if (this.missingBytes < 0) return false
    this.contentType = headers.contentType
    this.own = headers.own
    return true
  }

  /** Returns the target of the request in `chunk` as it was sent. */
  targetText(chunk: Buffer): string {
    return chunk.toString('latin1', this.#targetStart, this.#targetEnd)
  }

  #readHeaders(chunk: Buffer, start: number): KnownHeaders<Own> | undefined {
    const withBody = this.method === 'PUT'
    const known = withBody ? this.#knownWithBody : this.#known
    if (known !== undefined && matchesAt(chunk, start, known.bytes)) return known
    const linesEnd = chunk.subarray(0, headBytesMax).indexOf(headEnd, start) + 2
    if (linesEnd < start) return undefined
    const read = readFastPathHeaders(chunk, { start, end: linesEnd, withBody }, this.#ownHeaders)
    if (read === undefined) return undefined
    const headers = { ...read, bytes: Buffer.from(chunk.subarray(start, linesEnd + 2)) }
    if (withBody) this.#knownWithBody = headers
    else this.#known = headers
    return headers
  }

  /** Returns the name as text, or undefined if it is not UTF-8. */
  nameText(): string | undefined {
    const { name, nameStart, nameEnd } = this
    if (name === this.#decoded && !isUtf8(name.subarray(nameStart, nameEnd))) return undefined
    return name.toString('utf8', nameStart, nameEnd)
  }

  /** Returns the position after the target, or undefined if the target is not for the fast path. */
  #readTarget(chunk: Buffer, start: number): number | undefined {
    if (chunk[start] !== 0x2f) return undefined
    const limit = Math.min(chunk.length, headBytesMax)
    let at = start + 1
    let escaped = false
    let hasQuery = false
    for (; at < limit; at++) {
      const byte = chunk[at] as number
      if (byte <= space || byte >= 0x7f || byte === 0x23) break
      if (byte === percent) escaped = true
      else if (byte === questionMark) hasQuery = true
    }
    if (chunk[at] !== space || at === start + 1) return undefined
    if (hasQuery && isPresignedTarget(chunk.toString('latin1', start, at))) return undefined
    if (escaped) return this.#decode(chunk, start + 1, at) && !this.#isReserved() ? at : undefined
    this.name = chunk
    this.nameStart = start + 1
    this.nameEnd = at
    return this.#isReserved() ? undefined : at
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

function matchesAt(chunk: Buffer, start: number, bytes: Buffer): boolean {
  const end = start + bytes.length
  return end <= chunk.length && chunk.compare(bytes, 0, bytes.length, start, end) === 0
}

function methodOf(chunk: Buffer): FastPathMethod | undefined {
  if (chunk.length < 18) return undefined
  const word = chunk.readUInt32LE(0)
  if (word === methods.GET.word) return 'GET'
  if (word === methods.PUT.word) return 'PUT'
  return word === methods.HEAD.word && chunk[4] === space ? 'HEAD' : undefined
}

function hexValue(byte: number | undefined): number {
  if (byte === undefined) return -1
  if (byte >= 0x30 && byte <= 0x39) return byte - 0x30
  const letter = byte | 0x20
  return letter >= 0x61 && letter <= 0x66 ? letter - 0x61 + 10 : -1
}

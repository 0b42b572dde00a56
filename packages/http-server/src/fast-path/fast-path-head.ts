// Parses the head of a request for every fast path. It must be complete in one chunk, and nothing but its body may follow it. If in
// doubt, the request is left to node:http. Each API decides which targets and headers it accepts.
import { trimHeaderValue } from '@backpack/protocol'

/** The name is in lower case. Each character of the value is a byte. */
export type HeaderLine = readonly [name: string, value: string]

export interface HeadRules<Headers> {
  readonly headBytesMax: number
  /** Whether a tab or a byte beyond ASCII in a header leaves the request to node:http. Default: false. */
  readonly isAsciiOnly?: boolean
  /** Returns undefined if node:http must handle the request. The result is reused for requests with the same lines. */
  readonly accept: (lines: readonly HeaderLine[], isPut: boolean) => Headers | undefined
}

/** Headers that were accepted before. Most clients send the same headers every time. */
interface KnownHeaders<Headers> {
  /** Begins with their lines and the empty line, which have `length` bytes. */
  readonly bytes: Buffer
  length: number
  headers: Headers | undefined
}

const space = 0x20
const headEnd = Buffer.from('\r\n\r\n')
const versionEnd = Buffer.from(' HTTP/1.1\r\n')
const linesPattern = /^(?:[\w-]+:[\t -~\x80-\xff]*\r\n)+$/
const asciiLinesPattern = /^(?:[\w-]+:[ -~]*\r\n)+$/

/** For a chunked body, `bodyBytes` is an upper bound. */
export class FastPathHead<Headers extends { readonly bodyBytes: number }> {
  method: NonNullable<ReturnType<typeof methodOf>> = 'GET'
  targetStart = 0
  targetEnd = 0
  /** Whether the target has a `%`. */
  isEscaped = false
  hasQuery = false
  bodyStart = 0
  /** How much of the body is not in the chunk. */
  missingBytes = 0
  readonly #rules: HeadRules<Headers>
  readonly #known: KnownHeaders<Headers>
  readonly #knownOfPut: KnownHeaders<Headers>

  constructor(rules: HeadRules<Headers>) {
    this.#rules = rules
    this.#known = { bytes: Buffer.alloc(rules.headBytesMax), length: 0, headers: undefined }
    this.#knownOfPut = { bytes: Buffer.alloc(rules.headBytesMax), length: 0, headers: undefined }
  }

  /** Returns true if `chunk` begins with an ordinary request line. Then the fields for the method and the target are set. */
  readRequestLine(chunk: Buffer): boolean {
    const method = methodOf(chunk)
    if (method === undefined) return false
    const start = method.length + 1
    if (chunk[start - 1] !== space || chunk[start] !== 0x2f) return false
    const limit = Math.min(chunk.length, this.#rules.headBytesMax)
    let at = start + 1
    this.isEscaped = false
    this.hasQuery = false
    for (; at < limit; at++) {
      const byte = chunk[at] as number
      if (byte <= space || byte >= 0x7f || byte === 0x23) break
      if (byte === 0x25) this.isEscaped = true
      else if (byte === 0x3f) this.hasQuery = true
    }
    this.method = method
    this.targetStart = start
    this.targetEnd = at
    return matchesAt(chunk, at, versionEnd, versionEnd.length)
  }

  /** Call it after readRequestLine(). If it returns the headers, the fields for the body are set. */
  readHeaders(chunk: Buffer): Headers | undefined {
    const start = this.targetEnd + versionEnd.length
    const known = this.method === 'PUT' ? this.#knownOfPut : this.#known
    const isKnown = known.headers !== undefined && matchesAt(chunk, start, known.bytes, known.length)
    const headers = isKnown ? known.headers : this.#readNew(chunk, start, known)
    if (headers === undefined) return undefined
    this.bodyStart = start + known.length
    this.missingBytes = this.bodyStart + headers.bodyBytes - chunk.length
    return this.missingBytes < 0 || this.bodyStart > this.#rules.headBytesMax ? undefined : headers
  }

  /** Returns the target of the request in `chunk` as it was sent. */
  targetText(chunk: Buffer): string {
    return chunk.toString('latin1', this.targetStart, this.targetEnd)
  }

  /** Headers that are accepted replace the `known` ones. */
  #readNew(chunk: Buffer, start: number, known: KnownHeaders<Headers>): Headers | undefined {
    const { headBytesMax, isAsciiOnly, accept } = this.#rules
    const end = chunk.indexOf(headEnd, start) + headEnd.length
    if (end < start || end > headBytesMax) return undefined
    const lines = readHeaderLines(chunk, start, end - 2, isAsciiOnly)
    const headers = lines && accept(lines, this.method === 'PUT')
    if (headers === undefined) return undefined
    known.length = chunk.copy(known.bytes, 0, start, end)
    known.headers = headers
    return headers
  }
}

/** Reads the lines in `bytes[start..end)`, each with its line end. Undefined if one is malformed or unusual. */
function readHeaderLines(
  bytes: Buffer,
  start: number,
  end: number,
  isAsciiOnly = false,
): HeaderLine[] | undefined {
  const text = bytes.toString('latin1', start, end)
  if (!(isAsciiOnly ? asciiLinesPattern : linesPattern).test(text)) return undefined
  const lines: HeaderLine[] = []
  for (let at = 0; at < text.length;) {
    const colon = text.indexOf(':', at)
    const lineEnd = text.indexOf('\r', colon)
    lines.push([text.slice(at, colon).toLowerCase(), trimHeaderValue(text.slice(colon + 1, lineEnd))])
    at = lineEnd + 2
  }
  return lines
}

function matchesAt(chunk: Buffer, start: number, bytes: Buffer, length: number): boolean {
  const end = start + length
  return end <= chunk.length && chunk.compare(bytes, 0, length, start, end) === 0
}

/** Compares the first four bytes as a little-endian number. */
function methodOf(chunk: Buffer) {
  if (chunk.length < 18) return undefined
  const word = chunk.readUInt32LE(0)
  if (word === 0x2054_4547) return 'GET'
  if (word === 0x2054_5550) return 'PUT'
  if (word === 0x4441_4548) return 'HEAD'
  if (word === 0x5453_4f50) return 'POST'
  return chunk.toString('latin1', 0, 6) === 'DELETE' ? 'DELETE' : undefined
}

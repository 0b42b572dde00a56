// Removes the `aws-chunked` framing from a body, however its bytes are split on arrival:
//
//   size in hex [;chunk-signature=…] CRLF  data CRLF     any number of times
//   0 [;chunk-signature=…] CRLF  [name:value CRLF …]  CRLF
//
// Data is passed on before its signature is checked, so no chunk waits in memory. Nothing may be stored unless end() returns.
import { createHash, type Hash } from 'node:crypto'
import type { SignatureChain } from '../../auth/sigv4.js'
import { ApiError } from '../../common/api-error.js'

const lineBytesMax = 256
const trailerLinesMax = 16
/**
 * Each chunk costs a signature. S3 requires 8 KiB per chunk; here the first chunks are exempt, and the rest must average
 * `chunkBytesMin`.
 */
const freeChunks = 4_096
const chunkBytesMin = 16
const headPattern = /^([0-9a-fA-F]{1,12})(?:;chunk-signature=([0-9a-f]{64}))?\r\n$/
const trailerSignature = 'x-amz-trailer-signature'

export interface Framing {
  /** The size of the data alone. Undefined if the client does not declare it. */
  readonly sizeBytes: number | undefined
  /** Undefined if the chunks are not signed, or the token is not known. */
  readonly chain: SignatureChain | undefined
}

/** Both methods throw ApiError. */
export class ChunkDecoder {
  readonly #framing: Framing
  readonly #trailers = new Map<string, string>()
  #expected: 'head' | 'end of data' | 'trailer' = 'head'
  #line = ''
  #missingBytes = 0
  #dataBytes = 0
  #chunks = 0
  #trailerLines = 0
  #hash: Hash | undefined
  #signature = ''

  constructor(framing: Framing) {
    this.#framing = framing
  }

  /** Moves the data in these bytes to the start of `into`, which may begin before them in the same memory. Returns the data. */
  decode(bytes: Buffer, into = bytes): Buffer {
    let end = 0
    for (let at = 0; at < bytes.length;) {
      if (this.#missingBytes === 0) {
        at = this.#readLine(bytes, at)
        continue
      }
      const data = bytes.subarray(at, at + this.#missingBytes)
      this.#hash?.update(data)
      this.#missingBytes -= data.length
      at += data.length
      end += data.copy(into, end)
    }
    return into.subarray(0, end)
  }

  /** Returns the trailers by lower-case name. */
  end(): ReadonlyMap<string, string> {
    const { sizeBytes = this.#dataBytes, chain } = this.#framing
    if (this.#expected !== 'trailer' || this.#line !== '')
      throw incomplete('it ends before its last chunk does')
    if (this.#dataBytes < sizeBytes)
      throw incomplete('it has less data than x-amz-decoded-content-length declares')
    const trailers = this.#trailers
    if (trailers.size === 0) return trailers
    const signature = trailers.get(trailerSignature) ?? ''
    trailers.delete(trailerSignature)
    chain?.checkTrailer([...trailers].map(([name, value]) => `${name}:${value}\n`).join(''), signature)
    return trailers
  }

  /** Returns the offset after the bytes that it has read. */
  #readLine(bytes: Buffer, start: number): number {
    const lineFeed = bytes.indexOf(0x0a, start)
    const end = lineFeed < 0 ? bytes.length : lineFeed + 1
    if (this.#line.length + end - start > lineBytesMax) throw incomplete('a line is too long')
    const line = this.#line + bytes.toString('latin1', start, end)
    this.#line = lineFeed < 0 ? line : ''
    if (lineFeed < 0) return end
    if (this.#expected === 'head') this.#beginChunk(line)
    else if (this.#expected === 'trailer') this.#addTrailer(line.trim())
    else if (line === '\r\n') this.#endChunk('head')
    else throw incomplete('a chunk differs from its declared size')
    return end
  }

  #beginChunk(line: string): void {
    const { sizeBytes = Number.POSITIVE_INFINITY, chain } = this.#framing
    const [, size, signature = ''] = headPattern.exec(line) ?? []
    if (size === undefined) throw incomplete('a chunk does not begin with its size')
    this.#missingBytes = Number.parseInt(size, 16)
    this.#dataBytes += this.#missingBytes
    if (this.#dataBytes > sizeBytes)
      throw incomplete('it has more data than x-amz-decoded-content-length declares')
    if (++this.#chunks > freeChunks + this.#dataBytes / chunkBytesMin)
      throw new ApiError('InvalidChunkSizeError', 'The chunks are too small: send at least 8 KiB in each')
    this.#signature = signature
    this.#hash = chain && createHash('sha256')
    if (this.#missingBytes === 0) this.#endChunk('trailer')
    else this.#expected = 'end of data'
  }

  #endChunk(next: 'head' | 'trailer'): void {
    this.#framing.chain?.checkChunk(this.#hash?.digest('hex') ?? '', this.#signature)
    this.#expected = next
  }

  /** Clients differ in the line ends and empty lines between trailers. */
  #addTrailer(line: string): void {
    if (++this.#trailerLines > trailerLinesMax) throw malformedTrailer()
    if (line === '') return
    const colon = line.indexOf(':')
    const name = line.slice(0, colon).toLowerCase()
    if (colon < 1 || this.#trailers.has(name)) throw malformedTrailer()
    this.#trailers.set(name, line.slice(colon + 1).trim())
  }
}

function incomplete(why: string): ApiError {
  return new ApiError('IncompleteBody', `The body is not valid aws-chunked: ${why}`)
}

export function malformedTrailer(): ApiError {
  return new ApiError(
    'MalformedTrailerError',
    'The trailer is malformed, or not the one that x-amz-trailer names',
  )
}

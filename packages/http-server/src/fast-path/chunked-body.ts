// Finds the end of a body with the chunked transfer coding while it arrives, and changes nothing until then. It accepts only the plain form
// that SDKs send. Extensions, trailers and errors are left to node:http.

const lineEnd = Buffer.from('\r\n')
const sizeDigitsMax = 8
/** Each chunk takes memory until the body is whole. */
const chunksMax = 16_384
const sizePattern = /^[0-9a-f]{1,8}$/i

export class ChunkedBody {
  /** `whole` only if the bytes end exactly with the body. */
  state: 'partial' | 'whole' | 'unusual' = 'partial'
  readonly #start: number
  /** Where the next chunk begins. */
  #at: number
  /** The start and the size of the data of each chunk. */
  readonly #chunks: (readonly [number, number])[] = []

  /** `start` is where the body begins in the request. */
  constructor(start: number) {
    this.#start = this.#at = start
  }

  /** `received` is the request so far. */
  scan(received: Buffer): void {
    while (this.state === 'partial' && this.#scanChunk(received));
  }

  /** Removes the coding from a whole body, in place, and returns its data. */
  decode(request: Buffer): Buffer {
    const [[first] = [this.#start]] = this.#chunks
    let end = first
    for (const [start, size] of this.#chunks) {
      if (start !== end) request.copyWithin(end, start, start + size)
      end += size
    }
    return request.subarray(first, end)
  }

  /** Returns whether the chunk is complete. */
  #scanChunk(received: Buffer): boolean {
    const line = received.subarray(this.#at, this.#at + sizeDigitsMax + lineEnd.length)
    const digits = line.indexOf(lineEnd)
    if (digits < 0 && line.length < sizeDigitsMax + lineEnd.length) return false
    const text = line.toString('latin1', 0, Math.max(digits, 0))
    if (!sizePattern.test(text) || this.#chunks.length >= chunksMax) return this.#refuse()
    const size = Number.parseInt(text, 16)
    const start = this.#at + digits + lineEnd.length
    const end = start + size + lineEnd.length
    if (received.length < end) return false
    if (received.compare(lineEnd, 0, lineEnd.length, start + size, end) !== 0) return this.#refuse()
    this.#at = end
    if (size > 0) this.#chunks.push([start, size])
    else this.state = received.length === end ? 'whole' : 'unusual'
    return true
  }

  #refuse(): false {
    this.state = 'unusual'
    return false
  }
}

// The body of a request to a node. It distinguishes which side has stalled: the node that does not accept the next chunk, or the source
// that does not deliver it. The source has its own deadlines.
import { Readable } from 'node:stream'
import { BodyMac, macTagBytes, type Secret, ClusterError } from '@backpack/protocol'
import type { ResendableBody } from '../node-client.js'
import type { TransportBody } from '../transports/transport.js'

/** Larger bodies are sent in chunks of this size, to see whether the node accepts them. */
const chunkBytes = 256 * 1024
const nothing = Buffer.alloc(0)

/** Bytes that follow a stream, and are known only at its end. */
export interface Trailer {
  readonly sizeBytes: number
  readonly bytes: () => Buffer
}

export class SentBody implements TransportBody {
  readonly sizeBytes: number
  readonly pieces: readonly Buffer[] | undefined
  /** The error of the source. The request then fails with it. */
  failure: unknown
  readonly #open: () => Readable
  readonly #trailer: Trailer | undefined
  #source: Readable | undefined
  #macOfStream: string | undefined
  #trailingMac: BodyMac | undefined
  #destroyed = false

  /** The size and the trailer are only for a stream. */
  constructor(body: ResendableBody | readonly Buffer[], sizeBytes = 0, trailer?: Trailer) {
    const pieces =
      typeof body === 'function' ? undefined : Buffer.isBuffer(body) ? chunksOf(body) : body.flatMap(chunksOf)
    this.pieces = pieces
    this.#trailer = trailer
    this.sizeBytes =
      pieces === undefined
        ? sizeBytes + (trailer?.sizeBytes ?? 0)
        : pieces.reduce((sum, { length }) => sum + length, 0)
    this.#open = typeof body === 'function' ? body : () => Readable.from(pieces ?? [])
  }

  /** For a stream, readMac() must have resolved. */
  mac(secret: Secret): string | undefined {
    if (this.pieces === undefined) return this.#macOfStream
    const mac = new BodyMac(secret)
    for (const chunk of this.pieces) mac.add(chunk)
    return mac.finish()
  }

  /** Opens and reads a stream one more time, before it is sent. */
  async readMac(secret: Secret): Promise<void> {
    const mac = new BodyMac(secret)
    for await (const chunk of this.#read()) mac.add(chunk)
    this.#macOfStream = mac.finish()
  }

  /** For a stream that cannot be read beforehand: its MAC trails it. Returns the values that the signature must cover. */
  appendMac(secret: Secret): { nonce: string; sizeBytes: number } {
    this.#trailingMac = new BodyMac(secret)
    return { nonce: this.#trailingMac.nonce, sizeBytes: this.sizeBytes + macTagBytes }
  }

  outgoing(onProgress: (isWaiting: boolean) => void): Buffer | AsyncIterable<Buffer> {
    const { pieces } = this
    return pieces !== undefined && pieces.length < 2 ? (pieces[0] ?? nothing) : this.#chunksFor(onProgress)
  }

  /** Destroys the source. Called when the request is over, successful or not. */
  destroy(): void {
    this.#destroyed = true
    this.#source?.destroy()
  }

  async *#chunksFor(onProgress: (isWaiting: boolean) => void): AsyncGenerator<Buffer, void, undefined> {
    if (this.#destroyed) return
    onProgress(false)
    try {
      for await (const chunk of exactBody(this.#read(), this.sizeBytes - (this.#trailer?.sizeBytes ?? 0))) {
        this.#trailingMac?.add(chunk)
        onProgress(true)
        yield chunk
        onProgress(false)
      }
    } catch (error) {
      this.failure = error
      throw error
    }
    onProgress(true)
    if (this.#trailer !== undefined) {
      const trailer = this.#trailer.bytes()
      this.#trailingMac?.add(trailer)
      yield trailer
    }
    if (this.#trailingMac !== undefined)
      yield Buffer.from(this.#trailingMac.finish().slice(-macTagBytes), 'latin1')
  }

  #read(): AsyncIterable<Buffer> {
    this.#source = this.#open()
    return this.#source
  }
}

function chunksOf(bytes: Buffer): Buffer[] {
  if (bytes.length <= chunkBytes) return bytes.length === 0 ? [] : [bytes]
  const count = Math.ceil(bytes.length / chunkBytes)
  return Array.from({ length: count }, (_, at) => bytes.subarray(at * chunkBytes, (at + 1) * chunkBytes))
}

/**
 * Yields the bytes of a body, if there are exactly as many as were announced. Otherwise it throws COPY_DAMAGED. The last chunk is
 * withheld until the source has ended, so the receiver never gets a body that looks complete but is not.
 */
export async function* exactBody(
  source: AsyncIterable<Buffer>,
  sizeBytes: number,
): AsyncGenerator<Buffer, void, undefined> {
  let seenBytes = 0
  let last: Buffer | undefined
  for await (const chunk of source) {
    seenBytes += chunk.length
    if (seenBytes > sizeBytes) throw wrongLength(`more than ${sizeBytes}`)
    if (seenBytes < sizeBytes) yield chunk
    else if (chunk.length > 0) last = chunk
  }
  if (seenBytes < sizeBytes) throw wrongLength(`${seenBytes} instead of ${sizeBytes}`)
  if (last !== undefined) yield last
}

function wrongLength(bytes: string): ClusterError {
  return new ClusterError('COPY_DAMAGED', `The body to send has ${bytes} bytes`)
}

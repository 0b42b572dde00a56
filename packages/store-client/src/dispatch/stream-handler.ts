// Receives a response from a plain connection for a caller that wants its body as a stream.
import { ReusedBuffers } from '@backpack/protocol'
import { Readable } from 'node:stream'
import type { ResponseHead } from '../transports/response-head.js'
import type { ResponseChunk, ResponseHandler, NodeConnection } from '../transports/socket-connection.js'

/** A larger body is passed on as it arrives. A stream buffers about as much anyway. */
const wholeBytesMax = 128 * 1024
const memory = new ReusedBuffers({ freeBytesMax: 2 * 1024 * 1024, freeMax: 16 })

/** A body that is already in memory. Calling moveTo() saves the cost of the stream, which then need not be ended. */
export class WholeBody extends Readable {
  readonly #bytes: Buffer

  constructor(bytes: Buffer) {
    super()
    this.#bytes = bytes
  }

  get length(): number {
    return this.#bytes.length
  }

  /** Call it once, instead of reading. */
  moveTo(target: Buffer, at: number): void {
    target.set(this.#bytes, at)
    memory.giveBack(this.#bytes)
  }

  /** The same for a caller that keeps the bytes. The underlying memory must not expose other photos to it. */
  copyOut(): Buffer {
    const own = Buffer.allocUnsafeSlow(this.length)
    this.moveTo(own, 0)
    return own
  }

  override _read(): void {
    this.push(this.copyOut())
    this.push(null)
  }
}

export interface OpenedResponse extends Pick<ResponseHead, 'status' | 'headers'> {
  readonly body: Readable
}

export interface OpenerContext {
  /** Undefined: only a full HTTP client can parse the response. */
  readonly resolve: (response: OpenedResponse | undefined) => void
  readonly reject: (error: Error) => void
  readonly errorOf: (cause: Error | undefined) => Error
}

export class ResponseOpener implements ResponseHandler {
  readonly #context: OpenerContext
  #whole: OpenedResponse | undefined
  #stream: Readable | undefined

  constructor(context: OpenerContext) {
    this.#context = context
  }

  onHead({ status, headers, sizeBytes }: ResponseHead, connection: NodeConnection): Buffer | undefined {
    if (sizeBytes <= wholeBytesMax) {
      const bytes = memory.take(sizeBytes)
      this.#whole = { status, headers, body: new WholeBody(bytes) }
      return bytes
    }
    // After the last byte the connection belongs to other requests.
    const body = new Readable({
      highWaterMark: wholeBytesMax,
      read: () => {
        if (connection.isFor(this)) connection.goOn()
      },
      destroy: (error, done) => {
        if (connection.isFor(this)) connection.fail(new Error('Nobody reads the rest'))
        done(error)
      },
    })
    // It can fail before its reader listens.
    this.#stream = body.on('error', () => undefined)
    this.#context.resolve({ status, headers, body })
    return undefined
  }

  onPart(chunk: ResponseChunk): boolean {
    return this.#stream?.push(Buffer.from(chunk.memory.subarray(chunk.start, chunk.end))) ?? true
  }

  onEnd(): void {
    if (this.#stream === undefined) this.#context.resolve(this.#whole)
    else this.#stream.push(null)
  }

  onFailure(cause: Error | undefined): void {
    const { resolve, reject, errorOf } = this.#context
    if (this.#stream !== undefined) this.#stream.destroy(errorOf(cause))
    else if (cause === undefined) resolve(undefined)
    else reject(errorOf(cause))
  }
}

// Takes an answer from a plain connection for somebody who wants its body as a stream.
import { ReusedBuffers } from '@backpack/protocol'
import { Readable } from 'node:stream'
import type { ResponseHead } from './response-head.js'
import type { ResponseChunk, ResponseHandler, NodeConnection } from './node-connection.js'

/** A larger body is passed on as it comes. About as much waits in a stream anyway. */
const wholeBytesMax = 128 * 1024
const memory = new ReusedBuffers({ freeBytesMax: 2 * 1024 * 1024, freeMax: 16 })

/** A body that is in memory already. Whoever calls moveTo() saves the cost of the stream, and need not end it. */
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

  /** The same for a caller that keeps the bytes. It must not find other photos in the memory around them. */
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
  /** Undefined: only a whole HTTP client understands the answer. */
  readonly resolve: (answer: OpenedResponse | undefined) => void
  readonly reject: (error: Error) => void
  readonly errorOf: (cause: Error | undefined) => Error
}

export class ResponseOpener implements ResponseHandler {
  readonly #parts: OpenerContext
  #whole: OpenedResponse | undefined
  #stream: Readable | undefined

  constructor(parts: OpenerContext) {
    this.#parts = parts
  }

  onHead({ status, headers, sizeBytes }: ResponseHead, line: NodeConnection): Buffer | undefined {
    if (sizeBytes <= wholeBytesMax) {
      const bytes = memory.take(sizeBytes)
      this.#whole = { status, headers, body: new WholeBody(bytes) }
      return bytes
    }
    // After the last byte the line belongs to others.
    const body = new Readable({
      highWaterMark: wholeBytesMax,
      read: () => {
        if (line.isFor(this)) line.goOn()
      },
      destroy: (error, done) => {
        if (line.isFor(this)) line.fail(new Error('Nobody reads the rest'))
        done(error)
      },
    })
    // It can fail before its reader listens.
    this.#stream = body.on('error', () => undefined)
    this.#parts.resolve({ status, headers, body })
    return undefined
  }

  onPart(part: ResponseChunk): boolean {
    return this.#stream?.push(Buffer.from(part.memory.subarray(part.start, part.end))) ?? true
  }

  onEnd(): void {
    if (this.#stream === undefined) this.#parts.resolve(this.#whole)
    else this.#stream.push(null)
  }

  onFailure(cause: Error | undefined): void {
    const { resolve, reject, errorOf } = this.#parts
    if (this.#stream !== undefined) this.#stream.destroy(errorOf(cause))
    else if (cause === undefined) resolve(undefined)
    else reject(errorOf(cause))
  }
}

// The handlers for callers that want the body of a response as a stream, or all of it in memory.
import { ReusedBuffers } from '@backpack/system'
import { Readable } from 'node:stream'
import type { NodeResponse, ResponseHeaders } from '../node-client.js'
import {
  bodyBuffers,
  ownBytesOf,
  type RequestController,
  type ResponseChunk,
  type ResponseHandler,
  type ResponseHead,
} from '../transports/transport.js'
import { StreamedBody } from './streamed-body.js'

const readAheadBytes = 64 * 1024
/** A larger body is passed on as it arrives. */
export const wholeBodyBytesMax = 256 * 1024
export const batchBuffers = new ReusedBuffers()
/** For the head of the response that passes a whole body on. */
const headRoomBytes = 1024
const noHeaders = {}
const noop = (): void => undefined
const nothing = Buffer.alloc(0)

export interface WholeResponse {
  readonly status: number
  readonly headers: ResponseHeaders
  readonly body: Buffer
  /** Call it when the body is no longer needed. */
  release(): void
}

interface Settle<Response> {
  resolve(response: Response): void
  reject(error: unknown): void
}

/** Resolves with the head. If it `buffersSmall`, it resolves after a small body instead, which is then a WholeBody. */
export class StreamHandler implements ResponseHandler {
  readonly #settle: Settle<NodeResponse>
  readonly #buffersSmall: boolean
  #whole: NodeResponse | undefined
  #stream: StreamedBody | undefined
  #resume = noop
  #hasEnded = false

  constructor(settle: Settle<NodeResponse>, buffersSmall = false) {
    this.#settle = settle
    this.#buffersSmall = buffersSmall
  }

  onHead(
    { status, headers, bodyBytes, body: offered }: ResponseHead,
    controller: RequestController,
  ): Buffer | undefined {
    if (this.#buffersSmall && bodyBytes !== undefined && bodyBytes <= wholeBodyBytesMax) {
      const bytes = offered ?? bodyBuffers.take(headRoomBytes + bodyBytes).subarray(headRoomBytes)
      this.#whole = { status, headers, body: new WholeBody(bytes) }
      return bytes
    }
    const body = new StreamedBody({
      highWaterMark: this.#buffersSmall ? 2 * readAheadBytes : readAheadBytes,
      onClose: (error) => {
        if (!this.#hasEnded) controller.abort(error ?? new Error('The response was not read to its end'))
      },
    })
    this.#stream = body
    this.#resume = () => controller.resume()
    this.#settle.resolve({ status, headers, body })
    return undefined
  }

  onData({ memory, start, end, isReused }: ResponseChunk): boolean {
    return this.#stream?.add(memory.subarray(start, end), this.#resume, isReused) ?? true
  }

  onEnd(): void {
    this.#hasEnded = true
    if (this.#whole === undefined) this.#stream?.push(null)
    else this.#settle.resolve(this.#whole)
  }

  onError(error: unknown): void {
    if (this.#stream === undefined) this.#settle.reject(error)
    else this.#stream.destroy(error instanceof Error ? error : new Error(String(error), { cause: error }))
  }
}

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
    bodyBuffers.giveBack(this.#bytes)
  }

  /** Like moveTo(), but returns the head and the body in the body's own memory. Undefined if that has no room. Give it to `bodyBuffers` afterwards. */
  takeWithHead(head: string): Buffer | undefined {
    const { buffer, byteOffset, length } = this.#bytes
    if (byteOffset < head.length) return undefined
    const bytes = Buffer.from(buffer, byteOffset - head.length, head.length + length)
    bytes.write(head, 'latin1')
    return bytes
  }

  /** Like moveTo(), for a caller that keeps the bytes. The underlying memory must not expose other photos to it. */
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

/**
 * Reads the body into a reused buffer: allocating memory for every chunk costs more than everything else that happens to the bytes. A
 * body of more than `bytesMax` is truncated.
 */
export class WholeHandler implements ResponseHandler, WholeResponse {
  status = 0
  headers: ResponseHeaders = noHeaders
  body: Buffer = nothing
  readonly #settle: Settle<WholeResponse>
  readonly #bytesMax: number
  #controller: RequestController | undefined
  #reused: Buffer | undefined
  /** The chunks of a body whose size is unknown or too large. */
  #chunks: Buffer[] | undefined
  #receivedBytes = 0

  constructor(settle: Settle<WholeResponse>, bytesMax: number) {
    this.#settle = settle
    this.#bytesMax = bytesMax
  }

  onHead({ status, headers, bodyBytes }: ResponseHead, controller: RequestController): Buffer | undefined {
    this.status = status
    this.headers = headers
    this.#controller = controller
    if (bodyBytes === undefined || bodyBytes > this.#bytesMax) this.#chunks = []
    else if (bodyBytes > 0) this.body = this.#reused = batchBuffers.take(bodyBytes)
    return this.#reused
  }

  onData(chunk: ResponseChunk): boolean {
    this.#chunks?.push(ownBytesOf(chunk))
    this.#receivedBytes += chunk.end - chunk.start
    if (this.#receivedBytes <= this.#bytesMax) return true
    this.onEnd()
    this.#controller?.abort(new Error('The response is too long'))
    return true
  }

  onEnd(): void {
    if (this.#chunks !== undefined)
      this.body = Buffer.concat(this.#chunks, Math.min(this.#receivedBytes, this.#bytesMax))
    this.#settle.resolve(this)
  }

  onError(error: unknown): void {
    this.release()
    this.#settle.reject(error)
  }

  release(): void {
    if (this.#reused !== undefined) batchBuffers.giveBack(this.#reused)
    this.#reused = undefined
  }
}

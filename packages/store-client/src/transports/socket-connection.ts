// A connection to a store for simple requests, one at a time. All data is read into the same buffer, or directly into its
// destination, so that a response costs little more than its system calls.
import { connect, type Socket } from 'node:net'
import { type ResponseHead, endOfHead, readResponseHead } from './response-head.js'
import type { KnownHead } from '../forward/known-heads.js'

/** This many bytes may be written in front of a response chunk, without copying the chunk. */
export const headRoomBytes = 4096
const readBytes = 64 * 1024
/** Per read of a body that has its own buffer. More would keep the other connections waiting. */
const ownReadBytes = 512 * 1024

/** A chunk of a response. It is in `memory`, with at least headRoomBytes before it. */
export interface ResponseChunk {
  readonly memory: Buffer
  readonly start: number
  readonly end: number
}

export interface ResponseHandler {
  /** `chunk` begins with the head of a response. If the handler recognizes the head, onHead() is not called. */
  onKnownHead?(chunk: ResponseChunk): Pick<KnownHead, 'headBytes' | 'sizeBytes'> | undefined
  /** May return a buffer of the size of the body. The body is then read into it, and onPart() is not called. */
  onHead(head: ResponseHead, connection: NodeConnection): Buffer | undefined
  /** Returns false if the buffer is still in use. goOn() must then be called later. */
  onPart(chunk: ResponseChunk, connection: NodeConnection): boolean
  onEnd(): void
  /** Undefined: only a full HTTP client can parse the response. Nothing reads the request any more. */
  onFailure(cause: Error | undefined): void
}

export interface PlainRequest {
  readonly request: string
  readonly isHead: boolean
  readonly taker: ResponseHandler
  /** Each chunk is sent when the store has accepted the previous one. */
  readonly body: readonly Buffer[] | undefined
}

export interface NodeConnectionContext {
  readonly host: string
  readonly port: number
  /** The connection is ready for another request. */
  readonly onFree: (connection: NodeConnection) => void
  /** The connection broke. `unanswered`: the store closed it without sending a byte of the response, though it worked before. */
  readonly onClose: (connection: NodeConnection, unanswered: PlainRequest | undefined) => void
}

export class NodeConnection {
  /** Since when the connection has been waiting for the store, or idle. */
  sinceMs = performance.now()
  readonly #context: NodeConnectionContext
  readonly #socket: Socket
  readonly #memory = Buffer.allocUnsafeSlow(headRoomBytes + readBytes)
  #request: PlainRequest | undefined
  #isConnected = false
  /** Whether the store has responded on this connection before. */
  #isProven = false
  #isSending = false
  #hasBegun = false
  /** Undefined before the end of the head. */
  #missingBytes: number | undefined
  /** The handler's buffer for the body. */
  #body: Buffer | undefined
  #closes = false
  /** The read buffer is still in use. */
  #isHeld = false
  /** The beginning of a head that spans several reads. */
  #headStart: Buffer | undefined

  constructor(context: NodeConnectionContext) {
    this.#context = context
    const { host, port } = context
    this.#socket = connect({
      ...{ host, port, noDelay: true },
      onread: { buffer: () => this.#nextMemory(), callback: (count) => this.#onBytes(count) },
    })
    this.#socket.on('connect', () => {
      this.#isConnected = true
      this.sinceMs = performance.now()
    })
    this.#socket.on('end', () => this.#socket.destroy())
    this.#socket.on('error', (error) => this.#break(error, true))
    this.#socket.on('close', () => this.#break(new Error('The store has closed the connection'), true))
  }

  /** Whether the connection is waiting for the store. */
  get isWaiting(): boolean {
    return this.#request !== undefined && !this.#isHeld
  }

  get isFree(): boolean {
    return this.#request === undefined
  }

  get isConnected(): boolean {
    return this.#isConnected
  }

  isFor(handler: ResponseHandler): boolean {
    return this.#request?.taker === handler
  }

  send(request: PlainRequest): void {
    this.#request = request
    this.#hasBegun = false
    this.#missingBytes = undefined
    this.sinceMs = performance.now()
    const socket = this.#socket
    socket.ref()
    if (request.body !== undefined) socket.cork()
    socket.write(request.request, 'latin1')
    if (request.body === undefined) return
    this.#sendChunk(request, request.body, 0)
    socket.uncork()
  }

  #sendChunk(request: PlainRequest, body: readonly Buffer[], at: number): void {
    const chunk = body[at]
    this.#isSending = chunk !== undefined
    if (chunk === undefined) return
    this.#socket.write(chunk, (error) => {
      if (error || this.#request !== request) return
      this.sinceMs = performance.now()
      this.#sendChunk(request, body, at + 1)
    })
  }

  /** Call it when the buffer of a chunk is free again. */
  goOn(): void {
    if (!this.#isHeld) return
    this.#isHeld = false
    this.sinceMs = performance.now()
    this.#socket.resume()
    if (this.#missingBytes === 0) this.#end()
  }

  /** Closes the connection, and fails the request on it. */
  fail(cause: Error | undefined): void {
    this.#break(cause, false)
  }

  #break(cause: Error | undefined, byStore: boolean): void {
    const request = this.#request
    this.#request = undefined
    this.#body = undefined
    this.#socket.destroy()
    const isStale = request !== undefined && byStore && this.#isProven && !this.#hasBegun
    this.#context.onClose(this, isStale ? request : undefined)
    if (!isStale) request?.taker.onFailure(cause)
  }

  #nextMemory(): Buffer {
    const body = this.#body
    if (body === undefined) return this.#memory.subarray(headRoomBytes)
    const at = body.length - (this.#missingBytes ?? 0)
    return body.subarray(at, at + ownReadBytes)
  }

  /** Returns false if nothing more may be read now. */
  #onBytes(count: number): boolean {
    const request = this.#request
    if (request === undefined) {
      this.fail(new Error('The store sent something that nobody asked for'))
      return false
    }
    this.sinceMs = performance.now()
    this.#hasBegun = true
    const isInPlace = this.#body !== undefined
    const end = headRoomBytes + count
    const start = this.#missingBytes === undefined ? this.#readHead(request, end) : headRoomBytes
    if (start === undefined) return this.#request !== undefined
    const missingBytes = (this.#missingBytes ?? 0) - (end - start)
    if (missingBytes < 0) {
      this.fail(new Error('The store sent more than it had announced'))
      return false
    }
    this.#missingBytes = missingBytes
    if (this.#body !== undefined && !isInPlace) this.#memory.copy(this.#body, 0, start, end)
    const isFree =
      end === start ||
      this.#body !== undefined ||
      request.taker.onPart({ memory: this.#memory, start, end }, this)
    // The handler may have aborted the request.
    if (this.#request !== request) return false
    this.#isHeld = !isFree
    if (isFree && missingBytes === 0) this.#end()
    return isFree
  }

  /** Returns where the body begins. Undefined if the head is incomplete or unusual. */
  #readHead(request: PlainRequest, end: number): number | undefined {
    const start = headRoomBytes
    const known =
      request.isHead || this.#headStart !== undefined
        ? undefined
        : request.taker.onKnownHead?.({ memory: this.#memory, start, end })
    if (known !== undefined) {
      this.#closes = false
      this.#missingBytes = known.sizeBytes
      return start + known.headBytes
    }
    const received = this.#memory.subarray(headRoomBytes, end)
    const before = this.#headStart
    const bytes = before === undefined ? received : Buffer.concat([before, received])
    const headBytes = endOfHead(bytes)
    if (headBytes === undefined) {
      this.#headStart = Buffer.from(bytes)
      return undefined
    }
    this.#headStart = undefined
    const head = headBytes < 0 ? undefined : readResponseHead(bytes.subarray(0, headBytes))
    if (head === undefined) {
      this.fail(undefined)
      return undefined
    }
    this.#closes = head.closes
    this.#missingBytes = request.isHead ? 0 : head.sizeBytes
    this.#body = request.taker.onHead(head, this)
    return this.#request === request ? headRoomBytes + headBytes - (before?.length ?? 0) : undefined
  }

  #end(): void {
    const request = this.#request
    this.#request = undefined
    this.#body = undefined
    this.#isProven = true
    this.sinceMs = performance.now()
    // The store may refuse a request before it has read all of it.
    if (this.#closes || this.#isSending) this.#socket.destroy()
    else {
      this.#socket.unref()
      this.#context.onFree(this)
    }
    request?.taker.onEnd()
  }
}

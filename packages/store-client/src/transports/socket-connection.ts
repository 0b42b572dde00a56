// A connection to a store for simple requests, one at a time. All data is read into the same buffer, or directly into its
// destination, so that a response costs little more than its system calls.
import { connect, type Socket } from 'node:net'
import { type PeerProof, PeerUnchecked } from './peer-proof.js'
import { endOfHead, readResponseHead } from './response-head.js'
import type { RequestController, TransportHandler, TransportRequest } from './transport.js'

/** This many bytes may be written in front of a response chunk, without copying the chunk. */
const headRoomBytes = 4096
const readBytes = 64 * 1024
/** Per read of a large body, into the handler's buffer or a lent one. More would keep the other connections waiting. */
const largeReadBytes = 512 * 1024
/** A body up to this size is sent as part of the head's text. That costs less than a second write. */
const joinedBytesMax = 4096

/** Slow clients may hold all of these buffers. Further responses then use that of their connection. */
const lentMax = 32
const freeToLend: Buffer[] = []
let lentCount = 0

export class SocketRequest implements RequestController {
  readonly head: string
  readonly isHead: boolean
  readonly hasBody: boolean
  /** Each chunk is sent when the store has accepted the previous one. */
  readonly body: readonly Buffer[] | undefined
  readonly handler: TransportHandler
  /** Undefined once the request is over: the connection then belongs to others. */
  connection: SocketConnection | undefined

  constructor(head: string, { method, body }: TransportRequest, handler: TransportHandler) {
    const pieces = body?.pieces
    const small =
      pieces?.length === 1 && (pieces[0] as Buffer).length <= joinedBytesMax ? pieces[0] : undefined
    this.head = small === undefined ? head : head + small.toString('latin1')
    this.isHead = method === 'HEAD'
    this.body = small === undefined ? pieces : undefined
    this.hasBody = body !== undefined
    this.handler = handler
  }

  resume(): void {
    this.connection?.resume()
  }

  abort(reason: Error): void {
    this.connection?.fail(reason)
  }
}

export interface SocketConnectionContext {
  readonly host: string
  readonly port: number
  /** The connection is ready for another request. */
  readonly onFree: (connection: SocketConnection) => void
  /** The response to this request needs a full HTTP client. `isForAll`: further requests to the peer should go there at once. */
  readonly onUnsupported: (request: SocketRequest, isForAll: boolean) => void
  /** The connection broke. `unanswered`: the store closed it without sending a byte of the response, though it worked before. */
  readonly onClose: (connection: SocketConnection, unanswered: SocketRequest | undefined) => void
}

export class SocketConnection {
  /** When the connection was opened, or became idle. */
  sinceMs = performance.now()
  /** How often the transport has found it still connecting. */
  connectChecks = 0
  readonly #context: SocketConnectionContext
  readonly #socket: Socket
  readonly #memory = Buffer.allocUnsafeSlow(headRoomBytes + readBytes)
  #request: SocketRequest | undefined
  #isConnected = false
  /** Until the peer has completed it, the request is held back. */
  #proof: PeerProof | undefined
  /** Whether the store has responded to a request on this connection before. */
  #hasWorked = false
  #isSending = false
  #hasBegun = false
  /** Undefined before the end of the head. */
  #missingBytes: number | undefined
  /** The handler's buffer for the body. */
  #body: Buffer | undefined
  /** Replaces `#memory` for the rest of a large body. */
  #lent: Buffer | undefined
  #closes = false
  /** The read buffer is still in use. */
  #isHeld = false
  /** The beginning of a head that spans several reads. */
  #headStart: Buffer | undefined

  constructor(context: SocketConnectionContext) {
    this.#context = context
    const { host, port } = context
    this.#socket = connect({
      host,
      port,
      noDelay: true,
      onread: { buffer: () => this.#nextMemory(), callback: (count) => this.#onBytes(count) },
    })
    this.#socket.on('connect', () => {
      this.#isConnected = true
      this.#request?.handler.onProgress(true)
    })
    this.#socket.on('end', () => this.#socket.destroy())
    this.#socket.on('error', (error) => this.#break(error, true))
    this.#socket.on('close', () => this.#break(new Error('The store has closed the connection'), true))
  }

  get isFree(): boolean {
    return this.#request === undefined
  }

  get isConnected(): boolean {
    return this.#isConnected
  }

  /** Call it before the first send(). */
  requireProof(proof: PeerProof, url: string): void {
    this.#proof = proof
    this.#socket.write(proof.requestTo(url), 'latin1')
  }

  send(request: SocketRequest): void {
    this.#request = request
    this.#hasBegun = false
    this.#missingBytes = undefined
    request.connection = this
    request.handler.onStart()
    this.#socket.ref()
    if (this.#proof === undefined) this.#write(request)
  }

  #write(request: SocketRequest): void {
    const socket = this.#socket
    if (request.body !== undefined) socket.cork()
    socket.write(request.head, 'latin1')
    if (request.body === undefined) return
    this.#sendChunk(request, request.body, 0)
    socket.uncork()
  }

  #sendChunk(request: SocketRequest, body: readonly Buffer[], at: number): void {
    const chunk = body[at]
    this.#isSending = chunk !== undefined
    if (chunk === undefined) return
    this.#socket.write(chunk, (error) => {
      if (error || this.#request !== request) return
      request.handler.onProgress(true)
      this.#sendChunk(request, body, at + 1)
    })
  }

  /** Call it when the buffer of a chunk is free again. */
  resume(): void {
    if (!this.#isHeld) return
    this.#isHeld = false
    this.#socket.resume()
    if (this.#missingBytes === 0) this.#end()
  }

  /** Closes the connection, and fails the request on it. */
  fail(cause: Error): void {
    this.#break(cause, false)
  }

  #break(cause: Error, byStore: boolean): void {
    const request = this.#detach()
    this.#socket.destroy()
    const isStale = byStore && this.#hasWorked && !this.#hasBegun
    this.#context.onClose(this, isStale ? request : undefined)
    if (!isStale) request?.handler.onError(cause)
  }

  #detach(): SocketRequest | undefined {
    const request = this.#request
    if (request !== undefined) request.connection = undefined
    this.#request = undefined
    this.#body = undefined
    if (this.#lent !== undefined) lentCount--
    this.#lent = undefined
    return request
  }

  #nextMemory(): Buffer {
    const body = this.#body
    if (body === undefined) return (this.#lend() ?? this.#memory).subarray(headRoomBytes)
    const at = body.length - (this.#missingBytes ?? 0)
    return body.subarray(at, at + largeReadBytes)
  }

  #lend(): Buffer | undefined {
    const missingBytes = this.#request === undefined ? 0 : (this.#missingBytes ?? 0)
    if (this.#lent === undefined && missingBytes > readBytes && lentCount < lentMax) {
      lentCount++
      this.#lent = freeToLend.pop() ?? Buffer.allocUnsafeSlow(headRoomBytes + largeReadBytes)
    }
    // What follows the body must not be read into a buffer that another connection has by then.
    return missingBytes > 0 ? this.#lent : undefined
  }

  /** Returns false if nothing more may be read now. */
  #onBytes(count: number): boolean {
    const request = this.#request
    if (request === undefined) {
      this.fail(new Error('The store sent data without a request'))
      return false
    }
    if (this.#proof !== undefined) return this.#onProofBytes(this.#proof, request, count)
    this.#hasBegun = true
    const isInPlace = this.#body !== undefined
    const end = headRoomBytes + count
    const start = this.#missingBytes === undefined ? this.#readHead(request, end) : headRoomBytes
    if (start === undefined) {
      this.#request?.handler.onProgress(true)
      return this.#request !== undefined
    }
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
      request.handler.onData({ memory: this.#lent ?? this.#memory, start, end, isReused: true })
    // The handler may have aborted the request.
    if (this.#request !== request) return false
    this.#isHeld = !isFree
    if (isFree && missingBytes === 0) this.#end()
    else if (isFree) request.handler.onProgress(true)
    return isFree
  }

  #onProofBytes(proof: PeerProof, request: SocketRequest, count: number): boolean {
    const result = proof.add(this.#memory.subarray(headRoomBytes, headRoomBytes + count))
    if (result instanceof PeerUnchecked) {
      this.#detach()
      this.fail(result)
      this.#context.onUnsupported(request, true)
    } else if (result instanceof Error) this.fail(result)
    else if (result) {
      this.#proof = undefined
      request.handler.onProgress(true)
      this.#write(request)
    }
    return this.#request === request
  }

  /** Returns where the body begins. Undefined if the head is incomplete or unusual. */
  #readHead(request: SocketRequest, end: number): number | undefined {
    const start = headRoomBytes
    const known =
      request.isHead || this.#headStart !== undefined
        ? undefined
        : request.handler.onKnownHead?.({ memory: this.#memory, start, end, isReused: true })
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
    const head = headBytes < 0 ? undefined : readResponseHead(bytes.subarray(0, headBytes), request.isHead)
    if (head === undefined) {
      this.#detach()
      this.fail(new Error('The response is unusual'))
      this.#context.onUnsupported(request, request.hasBody)
      return undefined
    }
    this.#closes = head.closes
    this.#missingBytes = head.bodyBytes
    this.#body = request.handler.onHead(head, request)
    return this.#request === request ? headRoomBytes + headBytes - (before?.length ?? 0) : undefined
  }

  #end(): void {
    // Only now is it certain that the handler is done with it. After a failure, a client's socket may still have to write it.
    if (this.#lent !== undefined) freeToLend.push(this.#lent)
    const request = this.#detach()
    this.#hasWorked = true
    this.sinceMs = performance.now()
    // The store may refuse a request before it has read all of it.
    if (this.#closes || this.#isSending) this.#socket.destroy()
    else {
      this.#socket.unref()
      this.#context.onFree(this)
    }
    request?.handler.onEnd()
  }
}

// A connection to a store for plain requests, one after the other. Everything is read to the same memory, or to where it will be needed,
// so that an answer costs little more than its system calls.
import { connect, type Socket } from 'node:net'
import { type ResponseHead, endOfHead, readResponseHead } from './response-head.js'
import type { KnownHead } from './known-heads.js'

/** So much may be written before a part of an answer, without copying it. */
export const headRoomBytes = 4096
const readBytes = 64 * 1024
/** Of a body that goes to memory of its own. More would keep the other connections waiting. */
const ownReadBytes = 512 * 1024

/** A part of an answer. It is in `memory`, with at least headRoomBytes before it. */
export interface ResponseChunk {
  readonly memory: Buffer
  readonly start: number
  readonly end: number
}

export interface ResponseHandler {
  /** `part` begins with the head of an answer. If the taker knows all about it, onHead() is not called. */
  onKnownHead?(part: ResponseChunk): Pick<KnownHead, 'headBytes' | 'sizeBytes'> | undefined
  /** May return memory of the size of the body. Then the body comes there, and onPart() is not called. */
  onHead(head: ResponseHead, line: NodeConnection): Buffer | undefined
  /** Returns false if the memory is still needed. Then goOn() must follow. */
  onPart(part: ResponseChunk, line: NodeConnection): boolean
  onEnd(): void
  /** Undefined: only a whole HTTP client understands the answer. Nothing reads the request any more. */
  onFailure(cause: Error | undefined): void
}

export interface PlainRequest {
  readonly request: string
  readonly isHead: boolean
  readonly taker: ResponseHandler
  /** Each piece is sent when the store has taken the one before. */
  readonly body: readonly Buffer[] | undefined
}

export interface NodeConnectionContext {
  readonly host: string
  readonly port: number
  /** The line may have another request. */
  readonly onFree: (line: NodeConnection) => void
  /** It broke. `unanswered`: the store closed it without a byte of an answer, though the connection was good before. */
  readonly onClose: (line: NodeConnection, unanswered: PlainRequest | undefined) => void
}

export class NodeConnection {
  /** Since when the store has to act next, or the line is free. */
  sinceMs = performance.now()
  readonly #parts: NodeConnectionContext
  readonly #socket: Socket
  readonly #memory = Buffer.allocUnsafeSlow(headRoomBytes + readBytes)
  #ask: PlainRequest | undefined
  #isConnected = false
  /** Whether the store has answered on this connection before. */
  #isProven = false
  #isSending = false
  #hasBegun = false
  /** Undefined before the end of the head. */
  #missingBytes: number | undefined
  /** Where the taker wants the body. */
  #body: Buffer | undefined
  #closes = false
  /** The memory is not free. */
  #isHeld = false
  /** The beginning of a head that comes in several reads. */
  #headStart: Buffer | undefined

  constructor(parts: NodeConnectionContext) {
    this.#parts = parts
    const { host, port } = parts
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

  /** Whether the store has to act next. */
  get isWaiting(): boolean {
    return this.#ask !== undefined && !this.#isHeld
  }

  get isFree(): boolean {
    return this.#ask === undefined
  }

  get isConnected(): boolean {
    return this.#isConnected
  }

  isFor(taker: ResponseHandler): boolean {
    return this.#ask?.taker === taker
  }

  send(ask: PlainRequest): void {
    this.#ask = ask
    this.#hasBegun = false
    this.#missingBytes = undefined
    this.sinceMs = performance.now()
    const socket = this.#socket
    socket.ref()
    if (ask.body !== undefined) socket.cork()
    socket.write(ask.request, 'latin1')
    if (ask.body === undefined) return
    this.#sendPiece(ask, ask.body, 0)
    socket.uncork()
  }

  #sendPiece(ask: PlainRequest, body: readonly Buffer[], at: number): void {
    const piece = body[at]
    this.#isSending = piece !== undefined
    if (piece === undefined) return
    this.#socket.write(piece, (error) => {
      if (error || this.#ask !== ask) return
      this.sinceMs = performance.now()
      this.#sendPiece(ask, body, at + 1)
    })
  }

  /** Call it when the memory of a part is free again. */
  goOn(): void {
    if (!this.#isHeld) return
    this.#isHeld = false
    this.sinceMs = performance.now()
    this.#socket.resume()
    if (this.#missingBytes === 0) this.#end()
  }

  /** Ends the connection, and the request on it. */
  fail(cause: Error | undefined): void {
    this.#break(cause, false)
  }

  #break(cause: Error | undefined, byStore: boolean): void {
    const ask = this.#ask
    this.#ask = undefined
    this.#body = undefined
    this.#socket.destroy()
    const isStale = ask !== undefined && byStore && this.#isProven && !this.#hasBegun
    this.#parts.onClose(this, isStale ? ask : undefined)
    if (!isStale) ask?.taker.onFailure(cause)
  }

  #nextMemory(): Buffer {
    const body = this.#body
    if (body === undefined) return this.#memory.subarray(headRoomBytes)
    const at = body.length - (this.#missingBytes ?? 0)
    return body.subarray(at, at + ownReadBytes)
  }

  /** Returns false if nothing more may be read now. */
  #onBytes(count: number): boolean {
    const ask = this.#ask
    if (ask === undefined) {
      this.fail(new Error('The store sent something that nobody asked for'))
      return false
    }
    this.sinceMs = performance.now()
    this.#hasBegun = true
    const isInPlace = this.#body !== undefined
    const end = headRoomBytes + count
    const start = this.#missingBytes === undefined ? this.#readHead(ask, end) : headRoomBytes
    if (start === undefined) return this.#ask !== undefined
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
      ask.taker.onPart({ memory: this.#memory, start, end }, this)
    // The taker may have given up.
    if (this.#ask !== ask) return false
    this.#isHeld = !isFree
    if (isFree && missingBytes === 0) this.#end()
    return isFree
  }

  /** Returns where the body begins. Undefined if more of the head must come, or if it is unusual. */
  #readHead(ask: PlainRequest, end: number): number | undefined {
    const start = headRoomBytes
    const known =
      ask.isHead || this.#headStart !== undefined
        ? undefined
        : ask.taker.onKnownHead?.({ memory: this.#memory, start, end })
    if (known !== undefined) {
      this.#closes = false
      this.#missingBytes = known.sizeBytes
      return start + known.headBytes
    }
    const came = this.#memory.subarray(headRoomBytes, end)
    const before = this.#headStart
    const bytes = before === undefined ? came : Buffer.concat([before, came])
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
    this.#missingBytes = ask.isHead ? 0 : head.sizeBytes
    this.#body = ask.taker.onHead(head, this)
    return this.#ask === ask ? headRoomBytes + headBytes - (before?.length ?? 0) : undefined
  }

  #end(): void {
    const ask = this.#ask
    this.#ask = undefined
    this.#body = undefined
    this.#isProven = true
    this.sinceMs = performance.now()
    // The store may refuse a request before it has read all of it.
    if (this.#closes || this.#isSending) this.#socket.destroy()
    else {
      this.#socket.unref()
      this.#parts.onFree(this)
    }
    ask?.taker.onEnd()
  }
}

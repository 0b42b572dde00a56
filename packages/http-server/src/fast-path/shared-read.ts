// Reads from all sockets into one shared buffer. A new buffer of 64 KiB for every read would cost about as much as the response. Node
// has this feature (`onread`) only for sockets that a program makes itself, not for those that a server accepts. So the accepted
// connection moves to a socket that is made here. A TLS socket cannot be moved, so it gets the feature in place. If this Node allows neither,
// chunks are read from the stream, and copied where they belong.
import { Socket } from 'node:net'
import { noteEnded } from '../connections/connection-times.js'

/** The most bytes that one read can return. The rest stays in the kernel for the next read. */
const sharedBytes = 64 * 1024
const shared = Buffer.allocUnsafeSlow(sharedBytes)

interface SocketInternals {
  _handle: { useUserBuffer?: (buffer: Buffer) => void } | null
  /** The server that counts the socket as one of its connections until it closes. */
  _server: unknown
}

export interface SharedRead {
  /** The socket to use from now on. */
  readonly socket: Socket
  /**
   * Reads what comes next into `place`, until this is called again. Undefined stands for the shared buffer. A `place` of less than 64 KiB
   * must extend to the end of the request.
   */
  readonly readInto: (place: Buffer | undefined) => void
  /**
   * Holds further input, including the client's half-close, until release(). The socket is not paused for that, which would cost two
   * system calls each time. It is paused only when data arrives.
   */
  hold(): void
  release(): void
  /** Makes the paused socket an ordinary stream. `unserved`, what was held and what arrives from now on come as 'data'. */
  end(unserved: Buffer): void
}

export interface ReadHandlers {
  /** Gets everything that arrives. Bytes in the shared buffer are valid only during the call. */
  onBytes(bytes: Buffer): void
  /** The client has ended its side, and the stream does not know it yet. */
  onEnding(): void
}

/** An accepted socket without TLS must be paused. */
export function readShared(accepted: Socket, handlers: ReadHandlers): SharedRead {
  const reading = new Reading(accepted, handlers)
  reading.socket.resume()
  return reading
}

class Reading implements SharedRead {
  readonly socket: Socket
  readonly #handlers: ReadHandlers
  #target: Buffer = shared
  #isOrdinary = false
  #isHolding = false
  /** The bytes that arrived during hold(). */
  #held: Buffer | undefined
  #hasEnded = false

  constructor(accepted: Socket, handlers: ReadHandlers) {
    this.#handlers = handlers
    this.socket = this.#move(accepted) ?? this.#readInPlace(accepted)
  }

  #move(accepted: Socket): Socket | undefined {
    const from = accepted as unknown as SocketInternals
    const { _handle: handle, _server: server } = from
    if ('encrypted' in accepted || typeof handle?.useUserBuffer !== 'function') return undefined
    from._handle = null
    from._server = null
    const onread = {
      /** node:net calls this before the first read and after each one. */
      buffer: () => this.#target,
      callback: (length: number, buffer: Buffer) => this.#onBytes(buffer.subarray(0, length), buffer),
    }
    const socket = new OwnSocket({ handle, allowHalfOpen: true, onread }, () => this.#mayEnd())
    Object.assign(socket, { _server: server })
    return socket.once('close', () => accepted.destroy())
  }

  #readInPlace(socket: Socket): Socket {
    const push = socket.push.bind(socket)
    socket.push = (chunk, encoding) => (chunk !== null || this.#mayEnd()) && push(chunk, encoding)
    const { _handle: handle } = socket as unknown as SocketInternals
    const symbols = Object.getOwnPropertySymbols(socket)
    const [buffer, callback] = ['kBuffer', 'kBufferCb'].map((name) =>
      symbols.find(({ description }) => description === name),
    )
    if (
      buffer === undefined ||
      callback === undefined ||
      handle?.useUserBuffer === undefined ||
      socket.readableLength > 0
    )
      return socket.on('data', this.#onData)
    handle.useUserBuffer(shared)
    const onRead = (length: number) => this.#onBytes(shared.subarray(0, length), shared)
    return Object.assign(socket, { [buffer]: shared, [callback]: onRead })
  }

  readonly #onData = (chunk: Buffer): void => {
    if (!this.#onBytes(chunk, shared)) this.socket.pause()
  }

  readonly readInto = (place: Buffer = shared): void => {
    this.#target = place
  }

  hold(): void {
    this.#isHolding = true
  }

  release(): void {
    this.#isHolding = false
    // Deferred to a later iteration of the event loop, as if just read, so that one client cannot keep the others waiting.
    if (this.#held !== undefined) setImmediate(() => this.#deliverHeld())
    else if (this.#hasEnded && this.socket.readableLength === 0) this.#end()
    else this.socket.resume()
  }

  end(unserved: Buffer): void {
    const bytes = this.#held
    this.#target = shared
    this.#isOrdinary = true
    this.#isHolding = false
    this.#held = undefined
    this.socket.off('data', this.#onData)
    // The stream of a TLS socket may have later chunks already.
    const all = Buffer.concat(bytes === undefined ? [unserved] : [unserved, bytes])
    if (all.length > 0) this.socket.unshift(all)
    if (this.#hasEnded) this.#end()
  }

  /** Returns false if nothing more may be read now. */
  #onBytes(bytes: Buffer, memory: Buffer): boolean {
    if (this.#isOrdinary) return this.socket.push(Buffer.from(bytes))
    // TLS delivers all that it has read from the connection, even after a pause.
    if (this.#isHolding || this.#held !== undefined) {
      this.#held = Buffer.concat(this.#held === undefined ? [bytes] : [this.#held, bytes])
      return false
    }
    if (memory !== this.#target && this.#target !== shared) return this.#moveToTarget(bytes)
    this.#handlers.onBytes(bytes)
    return true
  }

  /** node:net is unaware of a target buffer that was set between two reads, as happens for a request that was held. */
  #moveToTarget(bytes: Buffer): boolean {
    const place = this.#target
    const movedBytes = bytes.copy(place)
    if (movedBytes < bytes.length) this.#held = Buffer.from(bytes.subarray(movedBytes))
    this.#handlers.onBytes(place.subarray(0, movedBytes))
    return this.#held === undefined
  }

  #deliverHeld(): void {
    const bytes = this.#held
    this.#held = undefined
    if (bytes === undefined || this.socket.destroyed) return
    this.#handlers.onBytes(bytes)
    if (!this.#isOrdinary) this.socket.resume()
  }

  /** Whether the stream may know now that the client has ended its side. */
  #mayEnd(): boolean {
    noteEnded(this.socket)
    if (this.#isOrdinary) return true
    // With TLS, the end can come while earlier bytes are still waiting.
    this.#hasEnded = this.#isHolding || this.#held !== undefined || this.socket.readableLength > 0
    if (this.#hasEnded) return false
    this.#handlers.onEnding()
    return true
  }

  #end(): void {
    this.#hasEnded = false
    this.socket.push(null)
    this.socket.read(0)
  }
}

class OwnSocket extends Socket {
  readonly #mayEnd: () => boolean

  constructor(options: object, mayEnd: () => boolean) {
    super(options)
    this.#mayEnd = mayEnd
  }

  override push(chunk: unknown, encoding?: BufferEncoding): boolean {
    return (chunk !== null || this.#mayEnd()) && super.push(chunk, encoding)
  }
}

// Serves the requests of a connection in order. node:http parses everything that has arrived, and each parsed request takes kilobytes.
// So it is fed one request at a time, and none while enough of them are waiting.
import type { ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { clientOfAddress } from '../fairness/client-of-address.js'
import type { ClientScheduler } from '../fairness/client-scheduler.js'

const headEnd = Buffer.from('\r\n\r\n')
const lengthPattern = /\r\ncontent-length:[ \t]*(\d{1,15})[ \t]*\r\n/i

export class RequestSequencer {
  /** The newest response. */
  latest: ServerResponse | undefined
  /** The response that is served now, or was last. */
  served: ServerResponse | undefined
  readonly #socket: Socket
  readonly #clients: ClientScheduler
  readonly #waitingMax: number
  readonly #parse: (bytes: Buffer) => void
  readonly #client = () => clientOfAddress(this.#socket.remoteAddress)
  #waiting = 0
  /** The remaining bytes of the body of the newest request. */
  #bodyBytes = 0
  #isHeld = false
  #isOver = false

  /** Call this when node:http has just got the connection. */
  constructor(socket: Socket, clients: ClientScheduler, waitingMax: number) {
    this.#socket = socket
    this.#clients = clients
    this.#waitingMax = waitingMax
    const [parse] = socket.listeners('data')
    this.#parse = parse as (bytes: Buffer) => void
    socket.off('data', this.#parse)
    socket.on('data', (bytes: Buffer) => this.#take(bytes))
  }

  /** Calls `serve` when all earlier requests of the connection have their responses, and this client is scheduled. */
  wait(response: ServerResponse, serve: () => void): void {
    const before = this.latest
    this.latest = response
    if (before === undefined || before.closed) {
      this.#begin(response, serve)
      return
    }
    this.#waiting++
    before.once('close', () => {
      // Other connections come first. Otherwise one that always has a request could stop them all.
      setImmediate(() => {
        this.#waiting--
        this.#resume()
        this.#begin(response, serve)
      })
    })
  }

  /** Ignores everything that comes from now on. */
  end(): void {
    this.#isOver = true
  }

  #begin(response: ServerResponse, serve: () => void): void {
    this.#clients.take(this.#client, () => {
      // The previous response ended the connection. Requests behind it are ignored (RFC 9112, 9.6).
      if (!this.#socket.writable) return
      this.served = response
      serve()
    })
  }

  /** Passes the bytes on, at most one request at a time. The rest goes back to the socket if it cannot be consumed now. */
  #take(bytes: Buffer): void {
    this.#isHeld = false
    let at = 0
    while (at < bytes.length && !this.#isOver) {
      if (this.#waiting >= this.#waitingMax) this.#hold()
      // node:http pauses the socket, too, while a body or a response is not being consumed.
      if (this.#socket.isPaused()) {
        this.#socket.unshift(bytes.subarray(at))
        return
      }
      const { latest } = this
      // A chunked body may look like a head.
      const isHead = this.#bodyBytes === 0 && (latest === undefined || latest.req.complete)
      const end = this.#endOfChunk(bytes, at)
      const missingBytes = isHead && end < bytes.length ? missingOf(bytes, at, end) : undefined
      if (missingBytes === undefined) {
        this.#parse(at === 0 && end === bytes.length ? bytes : bytes.subarray(at, end))
        at = end
        if (this.latest !== latest) this.#bodyBytes = bodyBytesOf(this.latest)
      } else {
        this.#bodyBytes = missingBytes
        this.#parse(at === 0 ? bytes : bytes.subarray(at))
        return
      }
    }
  }

  /** A chunk for the parser ends with the head or with the body of a request. */
  #endOfChunk(bytes: Buffer, at: number): number {
    if (this.#bodyBytes > 0) {
      const end = Math.min(at + this.#bodyBytes, bytes.length)
      this.#bodyBytes -= end - at
      return end
    }
    const found = bytes.indexOf(headEnd, at)
    return found < 0 ? bytes.length : found + headEnd.length
  }

  #hold(): void {
    if (this.#socket.isPaused()) return
    this.#isHeld = true
    this.#socket.pause()
  }

  #resume(): void {
    if (!this.#isHeld) return
    this.#isHeld = false
    this.#socket.resume()
  }
}

/**
 * If everything behind a head belongs to its request, head and body can be parsed in one go, which costs less. Then this returns how many
 * bytes of the body are still to come.
 */
function missingOf(bytes: Buffer, headStart: number, bodyStart: number): number | undefined {
  const [, length] = lengthPattern.exec(bytes.toString('latin1', headStart, bodyStart)) ?? []
  const missingBytes = Number(length ?? 0) - (bytes.length - bodyStart)
  return missingBytes < 0 ? undefined : missingBytes
}

/** The body size of a request whose head has just been parsed. The length of a chunked body is unknown. */
function bodyBytesOf(response: ServerResponse | undefined): number {
  if (response === undefined || response.req.complete) return 0
  return Number(response.req.headers['content-length'] ?? 0)
}

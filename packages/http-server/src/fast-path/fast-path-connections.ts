// The connections of a fast path, from the first byte until they close or are handed over to node:http. The daemon decides which
// requests it serves here.
import type { Server } from 'node:http'
import type { Socket } from 'node:net'
import type { ServerLimits } from '../server-limits.js'
import { shareTick } from '@backpack/system'
import { readShared, type SharedRead } from './shared-read.js'
import type { FastPathBody } from './fast-path-body.js'

export interface FastPathConnectionsContext {
  /** Receives the connections that send an unusual request. */
  readonly server: Server
  readonly limits: ServerLimits
  /** Receives incoming bytes, except the rest of a body. The next read overwrites them, so anything needed later must be copied. */
  readonly onBytes: (connection: FastPathConnection, bytes: Buffer) => void
  /** The error for a body that no longer arrives here: its client disconnected, or it was handed over to node:http. */
  readonly errorOf: (why: 'gone' | 'moved') => Error
}

export interface FastPathConnection {
  readonly socket: Socket
  readonly reading: SharedRead
  /** TLS reports every write as complete only in a later phase of the event loop. */
  readonly isTls: boolean
  readonly onEnd: () => void
  /** With TLS, how many writes are not yet reported as complete. */
  pendingWrites: number
  /** Since when the connection has been waiting for a request, or for its client to read a response. */
  sinceMs: number
  requests: number
  /** A request is in flight. Nothing is read meanwhile, except its body. */
  busy: boolean
  /** The client has asked to close the connection after this response. */
  isClosing: boolean
  /** Receives all incoming bytes. */
  body: FastPathBody | undefined
}

export class FastPathConnections {
  readonly #context: FastPathConnectionsContext
  readonly #connections = new Map<Socket, FastPathConnection>()
  readonly #stopSweeps: () => void
  #nowMs = Date.now()
  #draining = false

  constructor(context: FastPathConnectionsContext) {
    this.#context = context
    this.#stopSweeps = shareTick(context.limits.checkEveryMs, () => this.#closeOverdue())
  }

  get size(): number {
    return this.#connections.size
  }

  /** Whether the daemon is stopping. Then node:http handles new requests. */
  get isDraining(): boolean {
    return this.#draining
  }

  /** Whether no request of this connection is in flight here. */
  isIdle(socket: Socket): boolean {
    return this.#connections.get(socket)?.busy !== true && socket.writableLength === 0
  }

  /** Whether the client has not read its earlier responses. With TLS, its next request can arrive before the last write is reported. */
  isBehind({ socket, isTls, pendingWrites }: FastPathConnection): boolean {
    return isTls ? pendingWrites > 1 : socket.writableLength > 0
  }

  /** Takes a new connection, which is paused unless it has TLS. Returns the socket that the connection uses from now on. */
  accept(accepted: Socket): Socket {
    const reading = readShared(accepted, {
      onBytes: (bytes) => {
        const { body } = connection
        if (body === undefined) {
          this.#context.onBytes(connection, bytes)
          return
        }
        body.add(bytes)
        if (body.isWhole) reading.hold()
        else if (body.isUnusual) this.#handOverPartialBody(connection)
      },
      // node:http reports the error for a truncated body.
      onEnding: () => this.#handOverPartialBody(connection),
    })
    const { socket } = reading
    const connection: FastPathConnection = {
      socket,
      reading,
      isTls: 'encrypted' in socket,
      onEnd: () => socket.end(),
      sinceMs: Date.now(),
      requests: 0,
      pendingWrites: 0,
      busy: false,
      isClosing: false,
      body: undefined,
    }
    this.#connections.set(socket, connection)
    socket.on('error', destroyQuietly)
    socket.on('timeout', destroyQuietly)
    socket.on('end', connection.onEnd)
    socket.on('close', () => {
      this.#connections.delete(socket)
      connection.body?.stop(this.#context.errorOf('gone'))
    })
    return socket
  }

  /** Writes a response. `onFlushed` is called when the kernel has it, or the client is gone. */
  write(
    connection: FastPathConnection,
    response: Buffer | string,
    onFlushed?: (error?: Error | null) => void,
  ): void {
    const { socket } = connection
    connection.sinceMs = this.#nowMs
    connection.requests++
    if (connection.isTls) {
      connection.pendingWrites++
      socket.write(response, (error) => {
        connection.pendingWrites--
        onFlushed?.(error)
      })
      return
    }
    socket.write(response, onFlushed)
    // A slow client may go on as long as it reads at all. node:net watches that with this timeout.
    if (socket.writableLength > 0) socket.setTimeout(this.#context.limits.stalledMs)
  }

  /**
   * Holds further input until finish(), including the client's half-close, after which the request could not be handed over to
   * node:http.
   */
  begin(connection: FastPathConnection): void {
    connection.busy = true
    connection.reading.hold()
  }

  /** Resumes reading after a response. If none was sent, pass the request as `unserved`: node:http then takes over the connection. */
  finish(connection: FastPathConnection, unserved: Buffer | undefined): void {
    const { socket } = connection
    connection.busy = false
    if (socket.destroyed) return
    if (unserved !== undefined) this.handOver(connection, unserved)
    else if (this.#draining || connection.isClosing) socket.destroySoon()
    else connection.reading.release()
  }

  /** Gives the connection and its bytes to node:http. It does not come back. */
  handOver(connection: FastPathConnection, bytes: Buffer): void {
    const { socket } = connection
    this.#connections.delete(socket)
    socket.off('error', destroyQuietly)
    socket.off('timeout', destroyQuietly)
    socket.off('end', connection.onEnd)
    socket.pause()
    connection.reading.end(bytes)
    this.#context.server.emit('connection', socket)
    socket.resume()
  }

  /** Gives a body that is still arriving to node:http. */
  #handOverPartialBody(connection: FastPathConnection): void {
    const { body } = connection
    if (body === undefined || body.isOver) return
    connection.body = undefined
    body.stop(this.#context.errorOf('moved'))
    this.handOver(connection, body.received)
  }

  #closeOverdue(): void {
    this.#nowMs = Date.now()
    const { limits } = this.#context
    const isCrowded = this.#connections.size > (limits.slowClientsMax ?? 0)
    for (const connection of this.#connections.values()) {
      const { socket, isTls } = connection
      if (isTls && socket.writableLength > 0 && !socket.timeout) socket.setTimeout(limits.stalledMs)
      // The timeout of the socket still closes it if the client reads nothing.
      if (!isCrowded && socket.writableLength > 0 && socket.timeout) continue
      if (isOverdue(connection, this.#nowMs, limits)) socket.destroy()
      else if (connection.body?.isOverdue(this.#nowMs) === true) this.#handOverPartialBody(connection)
    }
  }

  /** Closes idle connections now, and the others after their response. */
  drain(): void {
    this.#draining = true
    for (const { socket, busy } of this.#connections.values()) {
      if (!busy) socket.destroySoon()
    }
  }

  close(): void {
    this.#stopSweeps()
    for (const socket of this.#connections.keys()) socket.destroy()
  }
}

function destroyQuietly(this: Socket): void {
  this.destroy()
}

/** Call this often. Returns true if the client has not sent a request in time, or reads its response too slowly. */
export function isOverdue(connection: FastPathConnection, nowMs: number, limits: ServerLimits): boolean {
  const { socket, requests, busy } = connection
  const waitingBytes = socket.writableLength
  if (waitingBytes > 0) {
    // How much the kernel has accepted is unknown until it has accepted everything.
    const slowestMs = (waitingBytes / limits.answerBytesPerSecondMin) * 1000
    return nowMs - connection.sinceMs > limits.answerWindowMs + slowestMs
  }
  if (busy || socket.timeout) connection.sinceMs = nowMs
  if (!busy && socket.timeout) socket.setTimeout(0)
  return nowMs - connection.sinceMs > (requests === 0 ? limits.headersMs : limits.keepAliveMs)
}

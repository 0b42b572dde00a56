// One TCP connection of the JavaScript client: the handshake, requests and their responses, notifications and heartbeats. Any
// fault ends it, so nothing of a broken connection reaches the next one.
import { connect, type Socket } from 'node:net'
import type { HostAndPort } from '@backpack/protocol'
import { type ChangeEvent, type ZooKeeperResponse, responseOf } from './client.js'
import { encodeFrame, type Field, type FrameReader, opcodes, readFrames } from './wire.js'

export const connectionLoss = -4

const protocolVersion = 0
const notificationXid = -1
const pingXid = -2
const authXid = -4
const xidMax = 2 ** 31 - 1
const eventByType: Readonly<Record<number, ChangeEvent>> = {
  1: 'created',
  2: 'deleted',
  3: 'changed',
  4: 'child',
}

/** What outlives a connection. Each connection updates it. */
export interface Session {
  /** 0 requests a new session. */
  id: bigint
  password: Buffer
  timeoutMs: number
  /** The latest transaction seen. A server that is behind it refuses the connection, so reads never go back in time. */
  lastZxid: bigint
}

export interface ConnectionOptions {
  readonly server: HostAndPort
  readonly session: Session
  /** A login belongs to the connection, not to the session. */
  readonly logins?: readonly string[] | undefined
  /** For the TCP connection and the handshake together. */
  readonly connectTimeoutMs: number
  connected(): void
  changed(event: ChangeEvent, path: string): void
}

/** 'failed': the handshake did not complete. 'lost': it ended after that. 'expired': the server does not know the session. */
export type ConnectionEnd = 'failed' | 'lost' | 'expired'

interface PendingRequest {
  /** `frame` is at the body of the response. Throws RangeError if that is malformed. */
  settle(code: number, frame?: FrameReader): void
}

export class ZooKeeperConnection {
  /** Resolves when the socket is closed and every request has its result. Never rejects. */
  readonly ended: Promise<ConnectionEnd>
  readonly #options: ConnectionOptions
  readonly #socket: Socket
  /** By xid. */
  readonly #pending = new Map<number, PendingRequest>()
  #lastXid = 0
  #isEstablished = false
  #deadline: NodeJS.Timeout
  #heartbeat: NodeJS.Timeout | undefined

  constructor(options: ConnectionOptions) {
    this.#options = options
    this.#socket = connect({ host: options.server.host, port: options.server.port, noDelay: true })
    this.#deadline = setTimeout(() => this.destroy(), options.connectTimeoutMs)
    this.ended = this.#run()
  }

  /** Without an established connection the result is a connection loss at once: requests never wait for another one. */
  request<Value>(
    opcode: number,
    fields: readonly Field[],
    decode: (frame: FrameReader) => Value,
  ): Promise<ZooKeeperResponse<Value>> {
    if (!this.#isEstablished || this.#socket.destroyed) return Promise.resolve(responseOf(connectionLoss))
    const xid = (this.#lastXid % xidMax) + 1
    this.#socket.write(encodeFrame([xid, opcode, ...fields]))
    this.#lastXid = xid
    return new Promise((resolve) => {
      this.#pending.set(xid, {
        settle: (code, frame) => resolve(responseOf(code, code === 0 && frame ? decode(frame) : undefined)),
      })
    })
  }

  destroy(): void {
    this.#socket.destroy()
  }

  async #run(): Promise<ConnectionEnd> {
    const { lastZxid, timeoutMs, id, password } = this.#options.session
    const allowsReadOnly = false
    this.#socket.write(encodeFrame([protocolVersion, lastZxid, timeoutMs, id, password, allowsReadOnly]))
    try {
      for await (const frame of readFrames(this.#chunks())) {
        if (this.#isEstablished) this.#receive(frame)
        else if (!this.#establish(frame)) return 'expired'
      }
    } catch {
      // A socket error and a malformed frame have the same remedy: another connection.
    } finally {
      this.destroy()
      clearTimeout(this.#deadline)
      clearInterval(this.#heartbeat)
      for (const request of this.#pending.values()) request.settle(connectionLoss)
      this.#pending.clear()
    }
    return this.#isEstablished ? 'lost' : 'failed'
  }

  /** Any byte shows that the server is alive, also within a large response. */
  async *#chunks(): AsyncGenerator<Buffer> {
    for await (const chunk of this.#socket) {
      if (this.#isEstablished) this.#deadline.refresh()
      yield chunk as Buffer
    }
  }

  /** False if the session has expired. */
  #establish(frame: FrameReader): boolean {
    const { session } = this.#options
    if (frame.int() !== protocolVersion) throw new RangeError('This is not ZooKeeper')
    const timeoutMs = frame.int()
    if (timeoutMs <= 0) return false
    Object.assign(session, { timeoutMs, id: frame.long(), password: Buffer.from(frame.buffer()) })
    this.#isEstablished = true
    // As in ZooKeeper's own clients: the last third of the timeout is left for reaching another server.
    clearTimeout(this.#deadline)
    this.#deadline = setTimeout(() => this.#destroyIfSilent(), (timeoutMs * 2) / 3)
    this.#heartbeat = setInterval(
      () => this.#socket.write(encodeFrame([pingXid, opcodes.ping])),
      timeoutMs / 3,
    )
    // The server reads in order, so no request has to wait for the responses.
    for (const login of this.#options.logins ?? [])
      this.#socket.write(encodeFrame([authXid, opcodes.auth, 0, 'digest', login]))
    this.#options.connected()
    return true
  }

  /** After a pause of this process, timers run before sockets are read. So the socket gets one more turn of the event loop. */
  #destroyIfSilent(): void {
    const { bytesRead } = this.#socket
    setImmediate(() => {
      if (this.#socket.bytesRead === bytesRead) this.destroy()
    })
  }

  #receive(frame: FrameReader): void {
    const [xid, zxid, code] = [frame.int(), BigInt.asIntN(64, frame.long()), frame.int()]
    if (xid === pingXid) return
    if (xid === authXid) {
      // The server closes the connection after a failed login.
      if (code !== 0) for (const request of this.#pending.values()) request.settle(code)
      return
    }
    if (xid === notificationXid) {
      const [type, _state, path] = [frame.int(), frame.int(), frame.string()]
      const event = eventByType[type]
      if (event !== undefined) this.#options.changed(event, path)
      return
    }
    const request = this.#pending.get(xid)
    if (request === undefined) throw new RangeError('The response belongs to no request')
    const { session } = this.#options
    if (zxid > session.lastZxid) session.lastZxid = zxid
    request.settle(code, frame)
    this.#pending.delete(xid)
  }
}

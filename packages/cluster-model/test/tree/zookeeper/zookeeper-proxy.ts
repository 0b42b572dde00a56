// A proxy between a tree and a ZooKeeper server: cuts the connection, drops one request or response, and captures the session's
// id and password. Parses just enough of the protocol: frames with a length, requests with a number and a type.
import { TcpProxy } from '@backpack/test-cluster/tcp-proxy'
import type { Socket } from 'node:net'

const kinds = { create: 1, delete: 2, exists: 3, set: 5, setAcl: 7, ping: 11 } as const

const frameBytesMax = 2 * 1024 * 1024

export type RequestKind = keyof typeof kinds

export class ZooKeeperProxy {
  /** The heartbeats that clients have sent. */
  pings = 0
  #proxy: TcpProxy | undefined
  #pieceBytes: number | undefined
  #connections = 0
  /** The number of the last connection that is silent. */
  #silenced = 0
  #truncates = false
  #wanted:
    | { kind: number; lose: 'request' | 'answer' | 'nothing'; then: () => Promise<void> | void }
    | undefined
  #session: { id: bigint; password: Buffer } | undefined

  private constructor() {}

  /** Until the test ends. */
  static async start(serverPort: number): Promise<ZooKeeperProxy> {
    const proxy = new ZooKeeperProxy()
    proxy.#proxy = await TcpProxy.start(
      () => serverPort,
      (client, server) => proxy.#passOn(client, server),
    )
    return proxy
  }

  get address(): string {
    return `127.0.0.1:${this.#proxy?.port}`
  }

  /** Of the most recent session; a second client needs them to take it over. */
  get session(): { readonly id: bigint; readonly password: Buffer } {
    if (this.#session === undefined) throw new Error('No session went through yet')
    return this.#session
  }

  /** Cuts all connections; with `refuse` new ones too, until accept(). */
  cut(options?: { refuse?: boolean }): void {
    this.#proxy?.cut(options)
  }

  accept(): void {
    this.#proxy?.accept()
  }

  /** Cuts the connection in place of the next request of that type, or of its response; `then` runs before the cut. */
  loseNext(kind: RequestKind, lose: 'request' | 'answer', then: () => Promise<void> | void = () => {}): void {
    this.#wanted = { kind: kinds[kind], lose, then }
  }

  /** `first` runs before the next request of that type, and all later ones, are forwarded. */
  delayNext(kind: RequestKind, first: () => Promise<void>): void {
    this.#wanted = { kind: kinds[kind], lose: 'nothing', then: first }
  }

  /** From now on responses arrive in chunks of this many bytes, as over a slow network. */
  sendInPieces(pieceBytes: number): void {
    this.#pieceBytes = pieceBytes
  }

  /** Existing connections stop forwarding data but stay open. New ones work. */
  silence(): void {
    this.#silenced = this.#connections
  }

  /** The connection is closed after the first half of the next response of more than 1,000 bytes. */
  truncateNextLargeResponse(): void {
    this.#truncates = true
  }

  /** Whether the loss requested by loseNext() has happened. */
  get hasLost(): boolean {
    return this.#wanted === undefined
  }

  #passOn(client: Socket, server: Socket): void {
    const connection = ++this.#connections
    const end = () => void client.destroy()
    let lostResponse: { number: number; then: () => Promise<void> | void } | undefined
    let shaken = { request: false, response: false }
    let requests: Promise<void> = Promise.resolve()
    let writes: Promise<void> = Promise.resolve()
    readFrames(client, (frame) => {
      if (connection <= this.#silenced) return
      if (shaken.request && frame.readInt32BE(8) === kinds.ping) this.pings++
      const wanted = this.#wanted
      if (shaken.request && wanted !== undefined && frame.readInt32BE(8) === wanted.kind) {
        this.#wanted = undefined
        if (wanted.lose === 'request') {
          void Promise.resolve(wanted.then()).then(end)
          return
        }
        if (wanted.lose === 'answer') lostResponse = { number: frame.readInt32BE(4), then: wanted.then }
        else requests = requests.then(wanted.then)
      }
      shaken = { ...shaken, request: true }
      requests = requests.then(() => void server.write(frame))
    })
    readFrames(server, (frame) => {
      if (connection <= this.#silenced) return
      if (this.#truncates && frame.length > 1_000) {
        this.#truncates = false
        client.end(frame.subarray(0, frame.length / 2))
        return
      }
      if (!shaken.response) this.#remember(frame)
      else if (frame.readInt32BE(4) === lostResponse?.number) {
        void Promise.resolve(lostResponse.then()).then(end)
        return
      }
      shaken = { ...shaken, response: true }
      writes = writes.then(() => this.#write(client, frame))
    })
  }

  async #write(client: Socket, frame: Buffer): Promise<void> {
    const pieceBytes = this.#pieceBytes ?? frame.length
    for (let at = 0; at < frame.length && !client.destroyed; at += pieceBytes) {
      client.write(frame.subarray(at, at + pieceBytes))
      // Each is read before the next is sent.
      if (pieceBytes < frame.length) await new Promise((resolve) => setTimeout(resolve, 1))
    }
  }

  /** The response to a connect request: length, protocol, timeout, session id, password with its length. */
  #remember(frame: Buffer): void {
    const id = frame.readBigUInt64BE(12)
    if (id === 0n) return
    this.#session = { id, password: frame.subarray(24, 40) }
  }
}

/** Calls `take` with each whole frame, its length included. */
function readFrames(socket: Socket, take: (frame: Buffer) => void): void {
  let pending = Buffer.alloc(0)
  socket.on('data', (chunk: Buffer) => {
    pending = Buffer.concat([pending, chunk])
    // As the server does with an invalid frame: the client may start a connection with the tail of one.
    if (pending.length >= 4 && pending.readUInt32BE(0) > frameBytesMax) socket.destroy()
    while (pending.length >= 4 && pending.length >= 4 + pending.readUInt32BE(0)) {
      const end = 4 + pending.readUInt32BE(0)
      const frame = Buffer.from(pending.subarray(0, end))
      pending = pending.subarray(end)
      take(frame)
    }
  })
}

import { connect, createServer, type Socket } from 'node:net'
import { listenOnFreePort } from './listen-on-free-port.js'

/** Forwards data between the two sockets, and may change it. */
export type PassOn = (client: Socket, server: Socket) => void

/** A proxy in front of a server of this machine. It runs until the test ends. */
export class TcpProxy {
  readonly #sockets = new Set<Socket>()
  #refuses = false
  #port = 0

  private constructor() {}

  /** `serverPort` is called for each connection. */
  static async start(serverPort: () => number, passOn: PassOn = passAll): Promise<TcpProxy> {
    const proxy = new TcpProxy()
    const listener = createServer({ noDelay: true }, (client) => {
      if (proxy.#refuses) client.destroy()
      else passOn(client, proxy.#pair(client, serverPort()))
    })
    proxy.#port = await listenOnFreePort(listener)
    return proxy
  }

  get port(): number {
    return this.#port
  }

  get url(): string {
    return `http://127.0.0.1:${this.port}`
  }

  /** Resets all connections. With `refuse` it also closes new ones at once, until accept(). */
  cut({ refuse = false } = {}): void {
    this.#refuses = refuse
    for (const socket of this.#sockets) socket.resetAndDestroy()
  }

  accept(): void {
    this.#refuses = false
  }

  /** Connects to the server. When one of the two ends, so does the other. */
  #pair(client: Socket, port: number): Socket {
    const server = connect({ port, host: '127.0.0.1', noDelay: true })
    for (const [socket, other] of [
      [client, server],
      [server, client],
    ] as const) {
      this.#sockets.add(socket)
      socket.on('error', () => undefined)
      socket.on('close', () => {
        this.#sockets.delete(socket)
        other.destroy()
      })
    }
    return server
  }
}

function passAll(client: Socket, server: Socket): void {
  client.pipe(server).pipe(client)
}

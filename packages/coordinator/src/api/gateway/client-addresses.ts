// Tracks the peer address of a connection, even after it has closed: a socket loses its address when the client is gone, and
// errors are often recorded after that. Behind a trusted proxy, each request has its own client.
import type { IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'
import { TrustedProxies } from '../../core/index.js'

export class ClientAddresses {
  readonly #addresses = new WeakMap<Socket, string>()
  readonly #proxies: () => readonly string[]
  /** Rebuilt when the configuration has changed. */
  #trusted: TrustedProxies | undefined

  /** `proxies` gives the addresses and networks whose X-Forwarded-For is trusted. */
  constructor(proxies: () => readonly string[]) {
    this.#proxies = proxies
  }

  /** To be called for each new connection. */
  note(socket: Socket): void {
    const { remoteAddress, remotePort } = socket
    if (remoteAddress !== undefined) this.#addresses.set(socket, `${remoteAddress}:${remotePort ?? 0}`)
  }

  /** `address:port`, or `unknown` if the client was gone before its address could be read. */
  addressOf(socket: Socket): string {
    return this.#addresses.get(socket) ?? 'unknown'
  }

  /** Identifies the clients that share a limit. */
  clientOf({ socket, headers }: IncomingMessage): string {
    const networks = this.#proxies()
    if (this.#trusted?.networks !== networks) this.#trusted = new TrustedProxies(networks)
    return this.#trusted.clientOf(socket.remoteAddress, headers['x-forwarded-for'])
  }
}

// Tracks the peer address of a connection, even after it has closed: a socket loses its address when the client is gone, and
// errors are often recorded after that. Behind a trusted proxy, each request has its own client.
import { clientOfAddress } from '@backpack/http-server'
import type { IncomingMessage } from 'node:http'
import { BlockList, isIP, type Socket } from 'node:net'

const proxiesMax = 32

export class ClientAddresses {
  readonly #addresses = new WeakMap<Socket, string>()
  readonly #proxies: () => readonly string[]
  /** Rebuilt when the configuration has changed. */
  #trusted: { readonly proxies: readonly string[]; readonly list: BlockList } | undefined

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

  /** Identifies the clients that share a limit. Each proxy has appended the address that it saw, so the last ones are checked first. */
  clientOf({ socket, headers }: IncomingMessage): string {
    let address = socket.remoteAddress ?? ''
    const forwarded = headers['x-forwarded-for']
    if (forwarded === undefined || this.#proxies().length === 0) return clientOfAddress(address)
    const seen = String(forwarded).split(',').slice(-proxiesMax)
    while (this.#isTrusted(address)) {
      const before = seen.pop()?.trim() ?? ''
      if (isIP(before) === 0) break
      address = before
    }
    return clientOfAddress(address)
  }

  #isTrusted(address: string): boolean {
    const version = isIP(address)
    if (version === 0) return false
    const proxies = this.#proxies()
    if (this.#trusted?.proxies !== proxies) this.#trusted = { proxies, list: listOf(proxies) }
    return this.#trusted.list.check(address, version === 6 ? 'ipv6' : 'ipv4')
  }
}

function listOf(proxies: readonly string[]): BlockList {
  const list = new BlockList()
  for (const proxy of proxies) {
    const [address = '', bits] = proxy.split('/')
    const family = isIP(address) === 6 ? 'ipv6' : 'ipv4'
    if (bits === undefined) list.addAddress(address, family)
    else list.addSubnet(address, Number(bits), family)
  }
  return list
}

// Finds the client of a request that reverse proxies have forwarded.
import { clientOfAddress } from '@backpack/http-server'
import { BlockList, isIP } from 'node:net'

/** A longer chain ends at this many proxies. */
const hopsMax = 32

export const loopbackNetworks: readonly string[] = ['127.0.0.0/8', '::1']

/** The proxies whose X-Forwarded-For is believed. It decides only which requests share a limit, and never grants access. */
export class TrustedProxies {
  readonly networks: readonly string[]
  readonly #list = new BlockList()

  /** Each of `networks` is an address, or has the form `10.0.0.0/8`. */
  constructor(networks: readonly string[]) {
    this.networks = networks
    for (const network of networks) {
      const [address = '', bits] = network.split('/')
      const family = isIP(address) === 6 ? 'ipv6' : 'ipv4'
      if (bits === undefined) this.#list.addAddress(address, family)
      else this.#list.addSubnet(address, Number(bits), family)
    }
  }

  /**
   * Identifies the client like clientOfAddress(). Each proxy appends the address that it saw, and the client can write anything before
   * that. So the list is read from its end, up to the first address that is not a trusted proxy.
   */
  clientOf(peer: string | undefined, forwardedFor: string | readonly string[] | undefined): string {
    if (forwardedFor === undefined) return clientOfAddress(peer)
    const hops = String(forwardedFor).split(',').slice(-hopsMax)
    let address = peer ?? ''
    while (hops.length > 0 && this.includes(address)) {
      const before = hops.pop()?.trim() ?? ''
      if (isIP(before) === 0) break
      address = before
    }
    return clientOfAddress(address)
  }

  includes(address: string): boolean {
    const version = isIP(address)
    return version !== 0 && this.#list.check(address, version === 6 ? 'ipv6' : 'ipv4')
  }
}

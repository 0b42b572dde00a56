// Resolves host names before the client sees them. The client would do it itself, but block the whole process meanwhile.
import { lookup } from 'node:dns/promises'
import { isIP } from 'node:net'
import type { HostAndPort } from '@backpack/protocol'

export class ServerAddresses {
  readonly #servers: readonly HostAndPort[]
  /** The last known addresses, by host. */
  readonly #known = new Map<string, readonly string[]>()
  /** One lookup at a time per host. Each one occupies one of the few threads that files need as well. */
  readonly #lookups = new Map<string, Promise<void>>()

  constructor(servers: readonly HostAndPort[]) {
    this.#servers = servers
  }

  /**
   * Returns `address:port,…` for the client, or '' when no name resolves. A name that is not resolved when `signal` aborts keeps
   * its last known addresses. Never throws.
   */
  async resolve(signal: AbortSignal): Promise<string> {
    const names = [...new Set(this.#servers.map(({ host }) => host))].filter((host) => isIP(host) === 0)
    const all = Promise.all(names.map((name) => this.#lookUp(name)))
    await Promise.race([all, aborted(signal)])
    const found = this.#servers.flatMap(({ host, port }) => {
      const addresses = isIP(host) === 0 ? (this.#known.get(host) ?? []) : [host]
      return addresses.map((address) => `${address}:${port}`)
    })
    return [...new Set(found)].join(',')
  }

  #lookUp(name: string): Promise<void> {
    const present = this.#lookups.get(name)
    if (present !== undefined) return present
    const looking = lookup(name, { all: true })
      .then(
        (found) => {
          const addresses = found.map(({ address }) => address)
          this.#known.set(name, addresses)
        },
        // Another server may be usable. If none is, the caller reports it.
        () => undefined,
      )
      .then(() => {
        this.#lookups.delete(name)
      })
    this.#lookups.set(name, looking)
    return looking
  }
}

/** Resolves when the signal aborts. */
export function aborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve()
    else signal.addEventListener('abort', () => resolve(), { once: true })
  })
}

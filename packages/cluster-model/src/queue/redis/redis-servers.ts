// The Redis servers of the queue. All are queried concurrently, so a slow one delays the others by its own timeout at most.
import { ClusterError, type HostAndPort, showAddress } from '@backpack/protocol'
import type { ScriptName } from './scripts.js'
import { RedisServerLink, type RedisServerLinkOptions, type ScriptArgument } from './redis-server-link.js'

export interface ServerReply {
  readonly server: number
  readonly reply: unknown
}

interface Failure {
  readonly server: number
  readonly error: unknown
}

export class RedisServers {
  readonly links: readonly RedisServerLink[]
  readonly #names: readonly string[]

  private constructor(links: readonly RedisServerLink[]) {
    this.links = links
    this.#names = links.map(({ name }) => name)
  }

  /** Reuses the connections of `before`. Closes those that are no longer needed. */
  static connect(
    addresses: readonly HostAndPort[],
    options: RedisServerLinkOptions,
    before?: RedisServers,
  ): RedisServers {
    const known = new Map(before?.links.map((link) => [link.name, link]))
    const byName = new Map(addresses.map((address) => [showAddress(address), address]))
    const links = [...byName].map(
      ([name, address]) => known.get(name) ?? new RedisServerLink(address, options),
    )
    for (const link of known.values()) if (!links.includes(link)) link.close()
    return new RedisServers(links)
  }

  /** The position of each server in the order for this member, indexed like `links`. 0 is the first. */
  fairOrderOf(member: string): number[] {
    return fairOrderOf(member, this.#names)
  }

  /** As fairOrderOf(), for a new task. Unreachable servers come last, so that the task does not wait for one of them. */
  fairOrderNow(member: string): number[] {
    const ranks = this.fairOrderOf(member)
    const usable = this.links.map(({ isUsable }) => isUsable)
    if (!usable.includes(false)) return ranks
    return ranks.map((own, at) => {
      return ranks.filter((rank, other) => {
        return usable[other] === usable[at] ? rank < own : usable[other] === true
      }).length
    })
  }

  /** Runs a script on every server and returns the responses that arrived. Throws QUEUE_AWAY when there was none. */
  async runOnAll(
    script: ScriptName,
    argsFor: (server: number) => readonly ScriptArgument[],
  ): Promise<ServerReply[]> {
    const results = await Promise.all(
      this.links.map(async (link, server): Promise<ServerReply | Failure> => {
        try {
          return { server, reply: await link.run(script, argsFor(server)) }
        } catch (error) {
          return { server, error }
        }
      }),
    )
    const responses = results.filter((result) => 'reply' in result)
    if (responses.length > 0) return responses
    throw noServer(results.filter((result) => 'error' in result).map(({ error }) => error))
  }

  close(): void {
    for (const link of this.links) link.close()
  }
}

export function noServer(failures: readonly unknown[]): ClusterError {
  const reasons = failures.map((failure) => (failure instanceof Error ? failure.message : String(failure)))
  const why = reasons.length === 0 ? 'it has none' : reasons.join('; ')
  return new ClusterError('QUEUE_AWAY', `No queue server responds: ${why}`, { cause: failures[0] })
}

/**
 * The order in which the servers of the queue hand out a task, by rendezvous hashing. Everybody who knows the same servers finds the
 * same order. Adding or removing a server leaves the relative order of the others unchanged.
 */

/** The position of each server in the order for this member; 0 is the first. Only the names of `servers` matter, not their order. */
export function fairOrderOf(member: string, servers: readonly string[]): number[] {
  const weights = servers.map((server) => hash(`${server} ${member}`))
  return servers.map((server, at) => {
    const own = weights[at] as number
    return weights.reduce((rank, weight, other) => {
      const sooner = weight > own || (weight === own && (servers[other] as string) < server)
      return sooner ? rank + 1 : rank
    }, 0)
  })
}

/** FNV-1a over UTF-16 code units, with the finalizer of MurmurHash3. It spreads names that differ in one digit. */
function hash(text: string): number {
  let state = 0x811c9dc5
  for (let at = 0; at < text.length; at++) state = Math.imul(state ^ text.charCodeAt(at), 0x01000193)
  state = Math.imul(state ^ (state >>> 16), 0x85ebca6b)
  state = Math.imul(state ^ (state >>> 13), 0xc2b2ae35)
  return (state ^ (state >>> 16)) >>> 0
}

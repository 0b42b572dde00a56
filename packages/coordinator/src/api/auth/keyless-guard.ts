// Keeps strangers from what needs no key, in the two cases where listening on loopback does not. With DNS rebinding, a web page points its
// own host name at this machine, which only the Host header reveals. A reverse proxy connects from this machine, which only the headers
// that it adds reveal. A request that passes is not proven to be local: a proxy need not add any header. Pure.
import { isIP } from 'node:net'
import { forwardedClients, forwardedHost } from '../common/forwarded.js'
import type { RequestHeaders } from '../common/messages.js'
import { subdomainOf } from '../common/target.js'

export interface KeylessRules {
  readonly localClientsOnly: boolean
  /** The operator vouches for requests to these domains, whoever sends them. */
  readonly s3Domains: readonly string[]
}

const keyAdvice =
  'create a key: set BACKPACK_ACCESS_KEY and BACKPACK_SECRET_KEY, or run `backpack key create`'

const foreignHost =
  'Without an access key, only localhost, *.localhost and loopback addresses are accepted as Host. ' +
  `To use another host name, ${keyAdvice}`

const foreignClient =
  'A proxy forwarded this request for a client on another machine, and without an access key only this machine is served. ' +
  `To serve others, ${keyAdvice}. If the proxy authenticates its clients, start the server with --allow-forwarded`

/** Why a request may not use what needs no key. Undefined if it may. */
export function keylessRefusalOf(rules: KeylessRules, headers: RequestHeaders): string | undefined {
  const host = headers.get('host')
  if (subdomainOf(rules.s3Domains, host) !== undefined) return undefined
  if (isForeignHost(host)) return foreignHost
  return rules.localClientsOnly && isForwardedFromOutside(headers) ? foreignClient : undefined
}

/** No browser omits the header. */
function isForeignHost(host: string | undefined): boolean {
  if (host === undefined) return false
  const name = host.replace(/:\d*$/, '').toLowerCase()
  return !/^(?:[\w-]+\.)*localhost\.?$/.test(name) && name !== '[::1]' && !isLoopback(name)
}

/** A proxy may set only one of these headers, and pass on the others as its client wrote them. So any sign of an outside client counts. */
function isForwardedFromOutside(headers: RequestHeaders): boolean {
  return !forwardedClients(headers).every(isLoopback) || isForeignHost(forwardedHost(headers))
}

function isLoopback(address: string): boolean {
  const plain = address.replace(/^::ffff:/i, '')
  return address === '::1' || (plain.startsWith('127.') && isIP(plain) === 4)
}

// The syntax of nginx configurations: indented blocks, and the upstream servers of a tier. Pure functions.
import { photoCacheControl } from '@backpack/protocol'
import { type Address, showServer } from './nginx-options.js'

/** After `maxFails` failures within `failTimeoutSeconds`, nginx skips a server for the same period. */
const maxFails = 3
const failTimeoutSeconds = 5
/** Enough for more than a hundred servers. */
const zoneBytes = 128 * 1024

/** What a tier puts into the configuration that all tiers share. */
export interface TierText {
  /** Lines of the main context, before everything else. */
  readonly main?: readonly string[]
  /** Lines of the http block. */
  readonly http: readonly string[]
  /** Lines of the server block. It gets only GET and HEAD requests. */
  readonly server: readonly string[]
  /** Sentences for the user who runs the command. */
  readonly warnings?: readonly string[]
}

export function block(head: string, ...lines: readonly (string | readonly string[])[]): string[] {
  return [`${head} {`, ...lines.flat().map((line) => (line === '' ? '' : `  ${line}`)), '}']
}

/** Quotes a path. The path was checked before: it has no character that ends a quoted string. */
export function quote(path: string): string {
  return `"${path}"`
}

export interface UpstreamOptions {
  readonly name: string
  /** In the form of showServer(). At least one, because nginx refuses an empty group. */
  readonly servers: readonly string[]
  /** The balancing method. The default is round robin. */
  readonly balance?: string
  /** How many idle connections each worker process keeps. */
  readonly keepalive: number
}

export function upstream({ name, servers, balance, keepalive }: UpstreamOptions): string[] {
  return block(
    `upstream ${name}`,
    // Otherwise each worker process finds out for itself that a server is down.
    `zone ${name} ${zoneBytes};`,
    balance === undefined ? [] : [`${balance};`],
    servers.map((server) => `server ${server} max_fails=${maxFails} fail_timeout=${failTimeoutSeconds}s;`),
    `keepalive ${keepalive};`,
  )
}

/** Converts the addresses of options. Throws TypeError if there are none or one is invalid. */
export function serversOf(addresses: readonly Address[], what: string): string[] {
  if (addresses.length === 0) throw new TypeError(`This tier needs the addresses of ${what}`)
  return addresses.map((address) => {
    const server = showServer(address)
    if (server === undefined) throw new TypeError(`${JSON.stringify(address)} is not a valid address`)
    return server
  })
}

/** A signature covers the Host as the client sent it, and `$host` lacks the port. A request of HTTP/1.0 may have no Host. */
export const hostMap = block('map $http_host $backpack_host', '"" $host;', 'default $http_host;')

const ownVariables: Readonly<Record<string, string>> = {
  Host: '$backpack_host',
  'X-Forwarded-For': '$proxy_add_x_forwarded_for',
}

/** nginx passes on only the request headers that are named here. It does not send a header with an empty value. */
export function requestHeaders(...names: readonly string[]): string[] {
  const passed = names.map((name) => {
    const variable = ownVariables[name] ?? `$http_${name.toLowerCase().replaceAll('-', '_')}`
    return `proxy_set_header ${name} ${variable};`
  })
  return ['proxy_set_header Connection "";', 'proxy_set_header Content-Length "";', ...passed]
}

/** How many idle connections each worker process keeps to the tier behind it. */
export const tierKeepalive = 64
/** Statuses such as 502 are not retried: that server works, and another one would get the same response from upstream. */
export const tryNextServer = ['proxy_next_upstream error timeout;', 'proxy_next_upstream_tries 3;']

/** For another tier, which may have the same `--server-name`. */
export const hostHeader = 'Host'
/** The conditional headers that stores support. */
export const conditionalHeaders = ['If-None-Match', 'If-Modified-Since']
export const rangeHeaders = ['Range', 'If-Range']
/**
 * A photo with an expiry specifies how long it may be cached. nginx would apply that here, where nothing is cached, and not pass it on.
 */
export const passCacheTime = ['proxy_pass_header X-Accel-Expires;']

/**
 * A photo with an Expires of its own, and no Cache-Control, comes without one. Here browsers get the usual time for it. Otherwise a
 * deleted photo could be seen for longer than --cache-valid-seconds.
 */
export const upstreamCacheControl = block(
  'map "$upstream_http_cache_control $upstream_http_expires" $backpack_said_control',
  'default $upstream_http_cache_control;',
  `"~^ ." "${photoCacheControl}";`,
)

// Reads what reverse proxies report about a request: its client, and the address that the client used. A client can send the same
// headers itself, so they may refuse a request or shape its own response, but must never grant access. Pure.
import type { ApiRequest, RequestHeaders } from './messages.js'

/** Each contains the address of the client, or a list that begins with it. */
const clientHeaders = [
  'x-forwarded-for',
  'x-real-ip',
  'x-client-ip',
  'true-client-ip',
  'cf-connecting-ip',
  'fastly-client-ip',
  'fly-client-ip',
  'x-envoy-external-address',
]

const hostPattern = /^(?:[\w.-]+|\[[\da-f:.]+\])(?::\d{1,5})?$/i
const endsWithPort = /:\d+$/
const defaultPorts = { http: '80', https: '443' }

/** The clients and proxies that the headers name, without ports and brackets. A proxy may also write a word, such as `unknown`. */
export function forwardedClients(headers: RequestHeaders): string[] {
  const clients = forwardedValues(headers, 'for')
  for (const name of clientHeaders) {
    const list = headers.get(name)
    if (list !== undefined) clients.push(...itemsOf(list))
  }
  return clients.map(
    (client) => /^\[(.*)\](?::[\w.-]+)?$|^([\d.]+):[\w.-]+$/.exec(client)?.slice(1).join('') ?? client,
  )
}

/** The Host header as the client sent it, if a proxy reports that. */
export function forwardedHost(headers: RequestHeaders): string | undefined {
  const host = firstReported(headers, 'host')
  return host !== undefined && hostPattern.test(host) ? host : undefined
}

/**
 * `scheme://host:port` as the client addressed the server. With `isHostExact`, a Host without a port is known to be the client's own.
 * Otherwise a proxy may have removed the port, as `$host` of nginx does.
 */
export function clientOrigin(
  { headers, isTls }: Pick<ApiRequest, 'headers' | 'isTls'>,
  { isHostExact = false } = {},
): string {
  const reported = firstReported(headers, 'proto')?.toLowerCase()
  const own = isTls === true ? 'https' : 'http'
  const scheme = reported === 'http' || reported === 'https' ? reported : own
  const host = forwardedHost(headers) ?? headers.get('host') ?? ''
  const [port = ''] = itemsOf(headers.get('x-forwarded-port') ?? '')
  const lacksPort =
    !isHostExact && !endsWithPort.test(host) && /^\d{1,5}$/.test(port) && port !== defaultPorts[scheme]
  return `${scheme}://${host}${lacksPort ? `:${port}` : ''}`
}

/** The first proxy of a chain is the one that the client addressed. */
function firstReported(headers: RequestHeaders, name: 'host' | 'proto'): string | undefined {
  return itemsOf(headers.get(`x-forwarded-${name}`) ?? '')[0] ?? forwardedValues(headers, name)[0]
}

/** The values of one parameter in the header Forwarded (RFC 7239). No valid address, host or scheme contains a comma or a semicolon. */
function forwardedValues(headers: RequestHeaders, parameter: string): string[] {
  const values: string[] = []
  for (const pair of headers.get('forwarded')?.split(/[,;]/) ?? []) {
    const [name = '', value = ''] = pair.split('=', 2)
    if (name.trim().toLowerCase() === parameter) values.push(value.trim().replaceAll('"', ''))
  }
  return values
}

function itemsOf(list: string): string[] {
  return list.split(',').flatMap((item) => item.trim() || [])
}

// Connections through an HTTP proxy, for services outside the cluster.
import type { Dispatcher, Pool } from 'undici'

/** Opens what takes the place of a pool. A function in `options.connect` also opens the connections to the proxy. */
export type OpenProxied = (options: Pool.Options, connectMs: number) => Dispatcher

export const proxyRule = 'a URL such as http://proxy.example.com:3128'

export function proxyVariableFor({ protocol }: URL): string | undefined {
  const name = protocol === 'https:' ? 'https_proxy' : 'http_proxy'
  return [name, name.toUpperCase()].find((each) => process.env[each]?.trim())
}

/** Undefined if the value of the variable is malformed. */
export function proxyUrlOf(variable: string): URL | undefined {
  const value = process.env[variable]?.trim() ?? ''
  const text = value.includes('://') ? value : `http://${value}`
  const url = /^https?:/i.test(text) && URL.canParse(text) ? new URL(text) : undefined
  return url?.pathname === '/' && url.search + url.hash === '' && !/%(?![\da-f]{2})/i.test(text)
    ? url
    : undefined
}

/** Hosts in NO_PROXY are still reached directly. It is asynchronous because all of undici takes a tenth of a second to load. */
export async function loadProxy({ href }: URL): Promise<OpenProxied> {
  const undici = await import('undici')
  return (options, connectMs) => {
    const toProxy = typeof options.connect === 'function' ? { connect: options.connect } : undefined
    return new undici.EnvHttpProxyAgent({
      ...options,
      httpProxy: href,
      httpsProxy: href,
      // Proxies usually allow tunnels only to port 443, so plain HTTP is forwarded instead.
      proxyTunnel: false,
      ...(toProxy && {
        factory: (origin: string | URL, given: object) =>
          new undici.Pool(origin, { ...given, ...(origin === href && toProxy) }),
      }),
      clientFactory(origin, given) {
        const pool = new undici.Pool(origin, { ...given, ...toProxy, headersTimeout: connectMs })
        const connect = pool.connect.bind(pool)
        return Object.assign(pool, {
          connect: (request: Dispatcher.ConnectOptions) => tunnelOf(connect(request)),
        })
      },
    })
  }
}

/** Every failure counts as a refused connection. If the proxy just closed its socket, undici would try again without an end. */
async function tunnelOf(connecting: Promise<Dispatcher.ConnectData>): Promise<Dispatcher.ConnectData> {
  try {
    const tunnel = await connecting
    if (tunnel.statusCode === 200) return tunnel
    tunnel.socket.on('error', () => undefined).destroy()
    throw new Error(`HTTP ${tunnel.statusCode}`)
  } catch (cause) {
    const error = new Error(`The proxy has opened no tunnel: ${(cause as Error).message}`, { cause })
    throw Object.assign(error, { code: 'ECONNREFUSED' })
  }
}

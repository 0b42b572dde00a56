// The connections to the receivers of events, alerts and the heartbeat: through the proxy of the environment, unless they are private.
import dns from 'node:dns/promises'
import { BlockList, type Socket } from 'node:net'
import type { buildConnector, Dispatcher } from 'undici'
import newConnector from 'undici/lib/core/connect.js'
import Pool from 'undici/lib/dispatcher/pool.js'
import { loadProxy, proxyRule, proxyUrlOf, proxyVariableFor } from '../transports/load-proxy.js'
import { WebhookError } from './webhook-error.js'

/** Shorter than the time after which common servers close a connection, so that no request meets one that is closing. */
const idleMsMax = 1_500
const connectMs = 15_000
/** Of a name with several addresses, Node would give each only 250 ms. */
const addressMs = 2_500
/** After this time, a name may have another kind of address. */
const routeMs = 60_000

const privateNetworks = {
  ipv4: [
    '0.0.0.0/8',
    '10.0.0.0/8',
    '100.64.0.0/10',
    '127.0.0.0/8',
    '169.254.0.0/16',
    '172.16.0.0/12',
    '192.168.0.0/16',
  ],
  ipv6: ['::/127', 'fc00::/7', 'fe80::/10'],
} as const
const privateName = /^[^.]+$|\.(?:localhost|local|internal|lan|home\.arpa)$/

interface Route {
  readonly dispatcher: Dispatcher
  /** The variable that names its proxy. */
  readonly variable: string | undefined
}

/** Keeps connections open between requests. */
export class WebhookConnections {
  /** By origin, on the clock of performance.now(). */
  readonly #routes = new Map<string, { readonly opening: Promise<Route>; readonly untilMs: number }>()
  /** Closing a pool does not end a handshake. A shared signal would, but Node never removes a closed socket from its signal. */
  readonly #sockets = new Set<Socket>()
  #isClosed = false

  /** Throws WebhookError if the proxy variable is malformed. */
  routeTo(url: URL): Promise<Route> {
    const present = this.#routes.get(url.origin)
    if (present !== undefined && performance.now() < present.untilMs) return present.opening
    for (const [origin, route] of this.#routes) {
      if (performance.now() < route.untilMs) continue
      this.#routes.delete(origin)
      route.opening.then(({ dispatcher }) => dispatcher.close()).catch(() => undefined)
    }
    const opening = openRoute(url, this.#connector())
    this.#routes.set(url.origin, { opening, untilMs: performance.now() + routeMs })
    return opening
  }

  close(): void {
    for (const { opening } of this.#routes.values())
      opening.then(({ dispatcher }) => dispatcher.destroy()).catch(() => undefined)
    this.#isClosed = true
    this.#destroySockets()
  }

  #connector(): buildConnector.connector {
    const connect = newConnector({
      timeout: connectMs,
      allowH2: false,
      autoSelectFamily: true,
      autoSelectFamilyAttemptTimeout: addressMs,
    })
    return (options, callback) => {
      const socket = connect(options, callback)
      this.#sockets.add(socket)
      socket.once('close', () => this.#sockets.delete(socket))
      if (this.#isClosed) this.#destroySockets()
    }
  }

  /** Only an error ends undici's wait for a connection. */
  #destroySockets(): void {
    for (const socket of this.#sockets) socket.destroy(new Error('The connections are closed'))
  }
}

async function openRoute(url: URL, connect: buildConnector.connector): Promise<Route> {
  const options = { keepAliveTimeout: idleMsMax, keepAliveMaxTimeout: idleMsMax, allowH2: false, connect }
  const variable = proxyVariableFor(url)
  if (variable === undefined || (await isPrivateHost(url)))
    return { dispatcher: new Pool(url.origin, options), variable: undefined }
  const proxy = proxyUrlOf(variable)
  if (proxy === undefined) throw new WebhookError('EINVAL', `${variable} must be ${proxyRule}`)
  return { dispatcher: (await loadProxy(proxy))(options, connectMs), variable }
}

/** Behind a proxy, public names often cannot be resolved. Neither can the name of a container that is stopped. */
export async function isPrivateHost({ hostname }: URL): Promise<boolean> {
  const addresses = await dns.lookup(hostname.replace(/^\[|\]$/g, ''), { all: true }).catch(() => undefined)
  if (addresses === undefined) return privateName.test(hostname)
  const list = new BlockList()
  for (const family of ['ipv4', 'ipv6'] as const)
    for (const [network = '', bits] of privateNetworks[family].map((text) => text.split('/')))
      list.addSubnet(network, Number(bits), family)
  return addresses.some(({ address, family }) => list.check(address, family === 6 ? 'ipv6' : 'ipv4'))
}

// Listens for the gateway, on HTTP and HTTPS as configured. Both have the same handlers and share one count of connections.
import { type Endpoint, listen } from '@backpack/http-server'
import { showHost } from '@backpack/protocol'
import { buildGateway } from './build-gateway.js'
import { ClientAddresses } from './client-addresses.js'
import type { ListenAddress } from '../common/listen-address.js'
import type { LiveConfig } from './config/live-config.js'
import { ConnectionTraffic } from './connection-traffic.js'
import { plainText } from './gateway-responses.js'
import type { GatewayCoordinator } from './gateway-context.js'
import { handlerOf } from './gateway-request.js'
import { RecentErrors } from './recent-errors.js'
import { RequestRates } from './request-rates.js'

export interface GatewayListening {
  /** `url` and `port` are those of the first of `doors`. */
  readonly url: string
  readonly port: number
  /** Where the gateway can be reached: HTTP first, then HTTPS. */
  readonly doors: readonly GatewayDoor[]
  /** Names in the configuration file that have no effect. */
  readonly inert: readonly string[]
  /** Reads the configuration and the certificate again. Never rejects. */
  reread(): Promise<void>
  /** Stops accepting, waits for requests in flight (at most drainMs), closes the rest. Idempotent. */
  drain(): Promise<void>
}

export interface GatewayDoor {
  /** `http://host:port/` or `https://host:port/` */
  readonly url: string
  readonly address: ListenAddress
  readonly port: number
  readonly secure: boolean
}

/**
 * Resolves when the gateway listens on all addresses. Never closes the configuration. Rejects with the error of listen(2),
 * such as EADDRINUSE.
 */
export async function startGateway(
  coordinator: GatewayCoordinator,
  liveConfig: LiveConfig,
): Promise<GatewayListening> {
  const { limits, log } = coordinator
  const config = () => liveConfig.config
  const rates = new RequestRates()
  const traffic = new ConnectionTraffic()
  const clients = new ClientAddresses(() => config().trustedProxies)
  const recentErrors = new RecentErrors()
  let isDraining = false
  const draining = () => isDraining
  const app = await buildGateway({
    ...coordinator,
    config,
    liveConfig,
    rates,
    recentErrors,
    clients,
    draining,
  })
  const endpoints = endpointsOf(liveConfig)
  let unsubscribe: () => void = () => undefined
  const { server, ports, reload, drain } = await listen(app.routing, {
    endpoints,
    limits,
    log,
    rules: {
      contentType: plainText,
      // Must be the same as in handleWrongMethod().
      wrongMethod: 'BAD_REQUEST',
      render: (_code, error) => `${error}\n`,
      headers: () => config().headers,
      ignoresBody: (_method, target) => handlerOf(target) === 'delete',
      // The gateway is public, and the address of the S3 listener may be internal.
      s3Endpoint: () => undefined,
    },
    isHealthCheck: (path) => handlerOf(path) === 'ping',
    onConnection: (socket) => clients.note(socket),
    onRequest: (request, response) => {
      for (const [name, value] of config().headers) response.setHeader(name, value)
      response.once('close', () => {
        rates.count(handlerOf(request.url ?? ''), response.statusCode, traffic.bytesOf(request))
      })
    },
    onDrain: () => {
      isDraining = true
      unsubscribe()
    },
    onClosed: () => app.close(),
  })
  const setTimeouts = () => {
    server.keepAliveTimeout = config().idleTimeoutMs
    server.timeout = config().idleTimeoutMs
  }
  setTimeouts()
  unsubscribe = liveConfig.onRead(async () => {
    setTimeouts()
    await reload()
  })
  const doors = endpoints.map(({ address, tls }, at) =>
    listenerOf(address, ports[at] ?? 0, tls !== undefined),
  )
  const [{ url, port } = { url: '', port: 0 }] = doors
  return { url, port, doors, inert: liveConfig.inert, reread: () => liveConfig.reread(), drain }
}

function endpointsOf(liveConfig: LiveConfig): (Endpoint & { readonly address: ListenAddress })[] {
  const { address, httpsAddress } = liveConfig.config
  // The configuration always has both if it has an address for HTTPS.
  const files = () => ({
    certFile: liveConfig.config.certFile ?? '',
    keyFile: liveConfig.config.keyFile ?? '',
  })
  return [
    ...(address ? [{ ...address, address }] : []),
    ...(httpsAddress
      ? [{ ...httpsAddress, address: httpsAddress, tls: { files, watchesFiles: false } }]
      : []),
  ]
}

/** A URL cannot name all addresses of a machine, so it names localhost instead. */
function listenerOf(address: ListenAddress, port: number, secure: boolean): GatewayDoor {
  const host = showHost(address.host === '' ? 'localhost' : address.host)
  return { url: `${secure ? 'https' : 'http'}://${host}:${port}/`, address, port, secure }
}

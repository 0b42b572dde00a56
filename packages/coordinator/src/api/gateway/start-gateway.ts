// Listens for the gateway, on HTTP and HTTPS as configured. Both have the same handlers and share one count of connections.
import { type Endpoint, listen } from '@backpack/http-server'
import { showHost, ClusterError } from '@backpack/protocol'
import { buildGateway } from './build-gateway.js'
import { ClientAddresses } from './client-addresses.js'
import { countTraffic } from '../common/count-traffic.js'
import type { ListenAddress } from '../common/listen-address.js'
import { LiveConfig } from './config/live-config.js'
import { ConnectionTraffic, RequestRates } from './request-rates.js'
import { plainText } from './gateway-responses.js'
import { handlerOf } from './gateway-request.js'
import { logGatewayRequest } from './log-gateway-request.js'
import { RecentErrors } from './recent-errors.js'
import { type Core, kindOfMethod, noBucket } from '../../core/index.js'
import type { GatewaySettings } from './gateway-settings.js'

const statusHandlers: ReadonlySet<string> = new Set(['ping', 'stat', 'proxy_stat', 'update_local_config'])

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
 * Resolves when the gateway listens on all addresses. It follows the configuration file until it is drained. Throws INVALID_OPTIONS, or
 * the error of listen(2), such as EADDRINUSE.
 */
export async function startGateway(
  core: Core,
  settings: GatewaySettings,
  configFile: string,
): Promise<GatewayListening> {
  const liveConfig = await LiveConfig.open(configFile, { log: core.log })
  const forget = async () => {
    if (settings.liveConfig === liveConfig) settings.liveConfig = undefined
    await liveConfig.close()
  }
  try {
    if (settings.liveConfig !== undefined)
      throw new ClusterError('INVALID_OPTIONS', 'This coordinator already has a gateway')
    settings.liveConfig = liveConfig
    const listening = await listenOn(core, liveConfig)
    return { ...listening, drain: () => listening.drain().then(forget) }
  } catch (error) {
    await forget()
    throw error
  }
}

async function listenOn(core: Core, liveConfig: LiveConfig): Promise<GatewayListening> {
  const { limits, log } = core
  const config = () => liveConfig.config
  const rates = new RequestRates()
  const traffic = new ConnectionTraffic()
  const clients = new ClientAddresses(() => config().trustedProxies)
  const recentErrors = new RecentErrors()
  const context = { core, config, liveConfig, rates, recentErrors, clients }
  const app = await buildGateway(context)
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
      if (core.requestLog !== undefined) logGatewayRequest(context, core.requestLog, response)
      const handler = handlerOf(request.url ?? '')
      if (!statusHandlers.has(handler)) countTraffic(core, response, noBucket)
      response.once('close', () => {
        if (
          handler === 'get' &&
          request.method === 'GET' &&
          response.headersSent &&
          response.statusCode < 300
        )
          core.served.filesRead++
        core.served.outcomes.noteStatus(kindOfMethod(request.method), response.statusCode)
        rates.count(handlerOf(request.url ?? ''), response.statusCode, traffic.bytesOf(request))
      })
    },
    onDrain: () => unsubscribe(),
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

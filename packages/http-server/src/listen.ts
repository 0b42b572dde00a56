// The HTTP server of every daemon. A connection passes the connection limit, then TLS and the fast path, then node:http and the
// request rules. The handler gets only the requests that were admitted.
import { shortageError, uncached, urlOf } from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'
import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { CountedListener, type ListenAddress } from './connections/counted-listener.js'
import type { FastPathConnections } from './fast-path/fast-path-connections.js'
import { makeServer, type RequestHandler } from './connections/make-server.js'
import { type ListenerRules, RequestRules } from './requests/request-rules.js'
import type { ServerLimits } from './server-limits.js'
import type { OverloadContext } from './connections/overload-handler.js'
import type { TlsListener, TlsOptions } from './tls/tls-listener.js'

/** If it rejects, the error is logged and the connection is closed, after a 503 if a shortage was the cause. */
export type ListenHandler = (
  request: IncomingMessage,
  response: ServerResponse,
  listener: { readonly isDraining: boolean },
) => unknown

export interface Endpoint extends Pick<ListenAddress, 'host' | 'port'> {
  readonly tls?: TlsOptions | undefined
}

export type FastPath = Pick<FastPathConnections, 'accept' | 'isIdle' | 'drain' | 'close'>

export interface ListenerOptions extends Pick<OverloadContext, 'onRefused' | 'isHealthCheck'> {
  /** At least one. They share the connection limit. */
  readonly endpoints: readonly Endpoint[]
  readonly limits: ServerLimits
  readonly log: DaemonLog
  readonly rules?: Partial<ListenerRules>
  /** Creates the fast path, in which connections begin. */
  readonly fastPath?: ((context: { server: Server; rules: RequestRules }) => FastPath) | undefined
  /** Called for each connection that node:http gets. */
  readonly onConnection?: (socket: Socket) => void
  /** Called for each request that node:http has parsed, before the rules can refuse it. */
  readonly onRequest?: RequestHandler
  /** Called when the drain begins, also after a failed start. */
  readonly onDrain?: () => void
  /** Called when the last connection has ended, also after a failed start. */
  readonly onClosed?: () => unknown
}

export interface Listener {
  /** The URL of the first endpoint: `http://host:port/` or `https://host:port/`. */
  readonly url: string
  readonly port: number
  /** In the order of the endpoints. */
  readonly ports: readonly number[]
  readonly server: Server
  /** The number of open connections. */
  readonly connections: number
  /** The limit in effect. It is below `limits.connectionsMax` if descriptors are short. */
  readonly connectionsMax: number
  /** Whether clients get a certificate that has expired. */
  readonly isCertificateExpired: boolean
  /** Reads the certificates again. An invalid one is logged, and the previous one stays in use. Never rejects. */
  reload(): Promise<void>
  /** Stops accepting, waits for requests in flight (at most drainMs) and closes the rest. Idempotent. */
  drain(): Promise<void>
}

const shortageHeaders = {
  'Content-Type': 'application/json; charset=utf-8',
  'Cache-Control': uncached,
  'Retry-After': '1',
  Connection: 'close',
}

/**
 * Resolves when all endpoints are open. Rejects with the error of listen(2), such as EADDRINUSE, or with INVALID_OPTIONS for an
 * unusable certificate, and leaves nothing open then.
 */
export async function listen(handler: ListenHandler, options: ListenerOptions): Promise<Listener> {
  const { endpoints, limits, log, onRequest, onConnection } = options
  const state = { isDraining: false }
  const rules = new RequestRules(limits, options.rules)
  const server = makeServer((request, response) => {
    onRequest?.(request, response)
    if (state.isDraining) response.setHeader('Connection', 'close')
    rules.admit(request, response, () => {
      const served = handler(request, response, state)
      if (!(served instanceof Promise)) return
      served.catch((err: unknown) => {
        log.error({ err, method: request.method }, 'a response could not be sent')
        const shortage = shortageError(err)
        if (shortage === undefined || response.headersSent) return void response.destroy()
        response.writeHead(503, shortageHeaders)
        response.end(JSON.stringify({ error: shortage.message, code: shortage.code }))
      })
    })
  }, limits)
  const watch = (watched: Server) => {
    rules.watch(watched)
    if (onConnection !== undefined) watched.on('connection', onConnection)
  }
  watch(server)
  const fastPath = options.fastPath?.({ server, rules })
  const counted = new CountedListener(server, {
    ...options,
    headers: () => options.rules?.headers?.() ?? [],
    rules: { watch, isIdle: (socket) => (fastPath?.isIdle(socket) ?? true) && rules.isIdle(socket) },
  })
  const secured: TlsListener[] = []

  async function open({ host, port, tls }: Endpoint): Promise<number> {
    const enter = fastPath && ((accepted: Socket) => fastPath.accept(accepted))
    if (tls === undefined) return counted.listen({ host, port, ...(enter && { enter, paused: true }) })
    const secure = await (await import('./tls/tls-listener.js')).TlsListener.open({ ...tls, limits, log })
    secured.push(secure)
    return counted.listen({ host, port, wrap: secure.wrap.bind(secure), ...(enter && { enter }) })
  }

  async function end(): Promise<void> {
    state.isDraining = true
    options.onDrain?.()
    fastPath?.drain()
    await Promise.all([counted.drain(), ...secured.map((secure) => secure.close())])
    fastPath?.close()
    await options.onClosed?.()
  }

  const ports: number[] = []
  try {
    for (const endpoint of endpoints) ports.push(await open(endpoint))
  } catch (error) {
    await end()
    throw error
  }
  const [port = 0] = ports
  let draining: Promise<void> | undefined
  return {
    url: `${urlOf({ host: endpoints[0]?.host ?? '', port, tls: endpoints[0]?.tls !== undefined })}/`,
    port,
    ports,
    server,
    get connections() {
      return counted.connections
    },
    get connectionsMax() {
      return counted.connectionsMax
    },
    get isCertificateExpired() {
      return secured.some(({ isExpired }) => isExpired)
    },
    reload: async () => void (await Promise.all(secured.map((secure) => secure.reread()))),
    drain: () => (draining ??= end()),
  }
}

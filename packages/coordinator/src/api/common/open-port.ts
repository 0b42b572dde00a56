// Opens the port of a listener, with the limits of the coordinator, and counts its connections for the metrics.
import {
  type Endpoint,
  listen,
  type Listener,
  type ListenerOptions,
  type ListenHandler,
} from '@backpack/http-server'
import type { Core } from '../../core/index.js'

export interface ListenOptions {
  readonly host: string
  /** 0 picks a free port. */
  readonly port: number
  /** False sends every request through node:http, so that the two paths can be compared. */
  readonly fastLane?: boolean
  /**
   * Whether the plain API refuses what needs no key under a host name other than localhost or a loopback address. Default: false.
   * The combined port always does.
   */
  readonly localHostsOnly?: boolean
  /** Where the host name is checked, also refuses what a proxy has forwarded for a client outside loopback. Default: false. */
  readonly localClientsOnly?: boolean
}

export interface Listening {
  /** `http://host:port/` */
  readonly url: string
  readonly port: number
  /** Stops accepting, waits for requests in flight (at most drainMs), closes the rest. Idempotent. */
  drain(): Promise<void>
}

export interface CombinedOptions extends ListenOptions {
  /** Serves HTTPS with these PEM files, and reloads them when they change. */
  readonly tls?: { readonly certFile: string; readonly keyFile: string } | undefined
  /** The default of the image option `strict` on this port. Default: false. */
  readonly strictImages?: boolean | undefined
}

export interface CombinedListening extends Listening {
  /** The console requires it to create the first key of a server without keys. */
  readonly setupCode?: string | undefined
  /** Reads the certificate again. An invalid one is logged, and the previous one stays in use. Never rejects. */
  reload(): Promise<void>
}

interface PortOptions extends Endpoint, Pick<ListenerOptions, 'rules' | 'fastPath' | 'onDrain' | 'onClosed'> {
  /** Delays the drain by returning a promise, which must not reject. The port serves as usual meanwhile. */
  readonly beforeDrain?: (listener: Listener) => Promise<void> | undefined
  /** Called when a stop begins, and then repeatedly until the port is closed. It ends the waits of requests, also of late ones. */
  readonly whileStopping?: () => void
}

const stoppingEveryMs = 100

/** Like listen(). */
export async function openPort(
  { limits, log, served, status }: Core,
  handler: ListenHandler,
  { host, port, tls, beforeDrain, whileStopping, ...options }: PortOptions,
): Promise<CombinedListening> {
  const listener = await listen(handler, {
    ...options,
    endpoints: [{ host, port, tls }],
    limits,
    log,
    onRefused: () => served.connectionsRefused++,
  })
  const { connectionsMax } = listener
  if (served.listeners.size === 0 && connectionsMax < limits.connectionsMax)
    log.warn(
      { connectionsMax, wanted: limits.connectionsMax },
      'the limit on open files lowers the connection limit: raise it with ulimit -n or LimitNOFILE',
    )
  served.listeners.add(listener)
  // Clients that refuse the certificate send no request that could fail.
  const check =
    tls &&
    status.jobs.start({
      name: 'certificate-check',
      failure: 'the TLS certificate has expired, so clients cannot connect',
      everyMs: limits.failingAfterMs / 6,
      run() {
        if (listener.isCertificateExpired) throw new Error(`Renew ${tls.files().certFile}`)
      },
    })
  const close = async () => {
    await Promise.all([check?.close(), listener.drain().finally(() => served.listeners.delete(listener))])
  }
  const stop = () => {
    whileStopping?.()
    const timer = whileStopping && setInterval(whileStopping, stoppingEveryMs)
    return (beforeDrain?.(listener)?.then(close) ?? close()).finally(() => clearInterval(timer))
  }
  let draining: Promise<void> | undefined
  const drain = () => (draining ??= stop())
  return { url: listener.url, port: listener.port, reload: listener.reload, drain }
}

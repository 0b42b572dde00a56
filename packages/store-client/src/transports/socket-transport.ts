// The transport for simple requests, on sockets of its own. undici would spend more time on such a request than the store itself.
import { connectionKeyOf, type ExpectedPeer, PeerProof } from './peer-proof.js'
import { SocketConnection, SocketRequest } from './socket-connection.js'
import {
  type ConnectionLimits,
  isSendableHeader,
  type RequestController,
  type Transport,
  type TransportHandler,
  type TransportRequest,
} from './transport.js'

const checkEveryMs = 250
/** Shorter than any server's keep-alive timeout. */
const freeMs = 4_000

interface Endpoint {
  readonly url: string
  readonly peer: ExpectedPeer | undefined
  readonly host: string
  readonly port: number
  readonly header: string
  /** The most recently used connection is reused first. */
  readonly free: SocketConnection[]
  connections: number
}

export class SocketTransport implements Transport {
  readonly #options: ConnectionLimits
  /** By connectionKeyOf(). Undefined: the store requires a full HTTP client. */
  readonly #endpoints = new Map<string, Endpoint | undefined>()
  readonly #connections = new Set<SocketConnection>()
  #timer: NodeJS.Timeout | undefined

  constructor(options: ConnectionLimits) {
    this.#options = options
  }

  /**
   * Carries no TLS and no streams, and has no queue. Only requests with a body are limited to `connectionsPerNodeMax`: a read holds its
   * connection for as long as its client takes. A request on a reused connection is resent once if the store has not begun to respond.
   */
  send(url: string, request: TransportRequest, handler: TransportHandler): RequestController | undefined {
    const endpoint = this.#endpointOf(url, request.peer)
    if (endpoint === undefined) return undefined
    if (request.body !== undefined) {
      const isFull = endpoint.free.length === 0 && endpoint.connections >= this.#options.connectionsPerNodeMax
      if (isFull || request.body.pieces === undefined) return undefined
    }
    const lines = linesOf(request)
    if (lines === undefined) return undefined
    const sent = new SocketRequest(`${lines}${endpoint.header}`, request, handler)
    const connection = endpoint.free.pop() ?? this.#open(endpoint)
    connection.send(sent)
    return sent
  }

  #open(endpoint: Endpoint): SocketConnection {
    this.#timer ??= setInterval(() => this.#checkTimeouts(), checkEveryMs).unref()
    const { url, peer, host, port, free } = endpoint
    const connection = new SocketConnection({
      host,
      port,
      onFree: (it) => free.push(it),
      onUnsupported: ({ handler }, isForAll) => {
        // Otherwise every further body would be sent twice, or every request would check the peer twice.
        if (isForAll) this.#endpoints.set(connectionKeyOf(url, peer), undefined)
        handler.onUnsupported(new Error('The response needs a full HTTP client'))
      },
      onClose: (it, unanswered) => {
        if (!this.#connections.delete(it)) return
        endpoint.connections--
        const at = free.indexOf(it)
        if (at >= 0) free.splice(at, 1)
        // The store had already closed the connection when the request arrived. Other idle connections may be just as old.
        if (unanswered !== undefined) this.#open(endpoint).send(unanswered)
      },
    })
    if (peer !== undefined) connection.requireProof(new PeerProof(peer), url)
    endpoint.connections++
    this.#connections.add(connection)
    return connection
  }

  #endpointOf(url: string, peer: ExpectedPeer | undefined): Endpoint | undefined {
    const key = connectionKeyOf(url, peer)
    const known = this.#endpoints.get(key)
    if (known !== undefined || this.#endpoints.has(key)) return known
    const { protocol, hostname, port, host, pathname } = new URL(url)
    const isPlain = protocol === 'http:' && pathname === '/'
    const endpoint = isPlain
      ? {
          url,
          peer,
          host: hostname.replace(/^\[|\]$/g, ''),
          port: Number(port || 80),
          header: `host: ${host}\r\nconnection: keep-alive\r\n\r\n`,
          free: [],
          connections: 0,
        }
      : undefined
    this.#endpoints.set(key, endpoint)
    return endpoint
  }

  #checkTimeouts(): void {
    for (const connection of this.#connections) if (!connection.isConnected) connection.connectChecks++
    const overdue = [...this.#connections].filter((connection) => this.#isOverdue(connection))
    // If this process was busy for that long, a connection may be established without its event having been handled yet.
    if (overdue.length > 0) setImmediate(() => this.#endOverdue(overdue))
    if (this.#connections.size > 0) return
    clearInterval(this.#timer)
    this.#timer = undefined
    for (const [key, endpoint] of this.#endpoints) if (endpoint !== undefined) this.#endpoints.delete(key)
  }

  #isOverdue(connection: SocketConnection): boolean {
    // A pause of this process counts as one check. It may have come before the host name was resolved.
    if (!connection.isConnected && connection.connectChecks * checkEveryMs < this.#options.connectMs)
      return false
    return performance.now() - connection.sinceMs >= this.#timeoutOf(connection)
  }

  #timeoutOf(connection: SocketConnection): number {
    if (connection.isFree) return freeMs
    return connection.isConnected ? Number.POSITIVE_INFINITY : this.#options.connectMs
  }

  #endOverdue(connections: readonly SocketConnection[]): void {
    for (const connection of connections)
      if (this.#isOverdue(connection))
        connection.fail(new Error(`it sent no data for ${this.#timeoutOf(connection)} ms`))
  }

  close(): void {
    clearInterval(this.#timer)
    for (const connection of this.#connections) connection.fail(new Error('The client is closed'))
  }
}

/** Undefined if a header cannot be sent. */
function linesOf({ method, path, headers }: TransportRequest): string | undefined {
  let lines = `${method} ${path} HTTP/1.1\r\n`
  for (const name in headers) {
    const value = headers[name] as string
    if (!isSendableHeader(name, value)) return undefined
    lines += `${name}: ${value}\r\n`
  }
  return lines
}

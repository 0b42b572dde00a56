// Pools connections to the stores for simple requests. undici would spend more time on such a request than the store itself.
import { type ResponseHandler, NodeConnection, type PlainRequest } from './socket-connection.js'

const checkEveryMs = 250
/** Shorter than any server's keep-alive timeout. */
const freeMs = 4_000

export interface NodeConnectionsOptions {
  readonly connectMs: number
  /** How long a store may be silent while the client is waiting for it. */
  readonly silenceMsMax: number
}

interface Endpoint {
  readonly host: string
  readonly port: number
  readonly header: string
  /** The most recently used connection is reused first. */
  readonly free: NodeConnection[]
  lines: number
}

export class NodeConnections {
  readonly #options: NodeConnectionsOptions
  /** By address. Undefined: the store requires a full HTTP client. */
  readonly #endpoints = new Map<string, Endpoint | undefined>()
  readonly #connections = new Set<NodeConnection>()
  #timer: NodeJS.Timeout | undefined

  constructor(options: NodeConnectionsOptions) {
    this.#options = options
  }

  /**
   * Sends a request line with single-line headers. Returns false if a full HTTP client is required, as for TLS, or if it would need over
   * `connectionsMax` connections to the store. A request on a reused connection is resent once if the store has not begun to respond.
   */
  ask(
    url: string,
    lines: string,
    { isHead, taker: handler, body }: Omit<PlainRequest, 'request'>,
    connectionsMax = Number.POSITIVE_INFINITY,
  ): boolean {
    const endpoint = this.#endpointOf(url)
    if (endpoint === undefined || (endpoint.free.length === 0 && endpoint.lines >= connectionsMax))
      return false
    const connection = endpoint.free.pop() ?? this.#open(endpoint)
    // Field by field: V8 makes a slow object of a spread.
    connection.send({ request: `${lines}${endpoint.header}`, isHead, taker: handler, body })
    return true
  }

  /** Aborts the request of this handler. */
  giveUp(handler: ResponseHandler): void {
    for (const connection of this.#connections)
      if (connection.isFor(handler)) connection.fail(new Error('The request was given up'))
  }

  /** From now on a full HTTP client is used for this store. */
  leave(url: string): void {
    this.#endpoints.set(url, undefined)
  }

  #open(endpoint: Endpoint): NodeConnection {
    this.#timer ??= setInterval(() => this.#checkTimeouts(), checkEveryMs).unref()
    const { host, port, free } = endpoint
    const connection = new NodeConnection({
      ...{ host, port },
      onFree: (it) => free.push(it),
      onClose: (it, unanswered) => {
        if (!this.#connections.delete(it)) return
        endpoint.lines--
        const at = free.indexOf(it)
        if (at >= 0) free.splice(at, 1)
        // The store had already closed the connection when the request arrived. Other idle connections may be just as old.
        if (unanswered !== undefined) this.#open(endpoint).send(unanswered)
      },
    })
    endpoint.lines++
    this.#connections.add(connection)
    return connection
  }

  #endpointOf(url: string): Endpoint | undefined {
    const known = this.#endpoints.get(url)
    if (known !== undefined || this.#endpoints.has(url)) return known
    const { protocol, hostname, port, host, pathname } = new URL(url)
    const isPlain = protocol === 'http:' && pathname === '/'
    const endpoint = isPlain
      ? {
          host: hostname.replace(/^\[|\]$/g, ''),
          port: Number(port || 80),
          header: `host: ${host}\r\nconnection: keep-alive\r\n\r\n`,
          free: [],
          lines: 0,
        }
      : undefined
    this.#endpoints.set(url, endpoint)
    return endpoint
  }

  #checkTimeouts(): void {
    const overdue = [...this.#connections].filter((connection) => this.#isOverdue(connection))
    // If this process was busy for that long, the response may still be waiting to be read. It is read first.
    if (overdue.length > 0) setImmediate(() => this.#endOverdue(overdue))
    if (this.#connections.size > 0) return
    clearInterval(this.#timer)
    this.#timer = undefined
    for (const [url, endpoint] of this.#endpoints) if (endpoint !== undefined) this.#endpoints.delete(url)
  }

  #isOverdue(connection: NodeConnection): boolean {
    return performance.now() - connection.sinceMs >= this.#timeoutOf(connection)
  }

  #timeoutOf(connection: NodeConnection): number {
    const { connectMs, silenceMsMax } = this.#options
    if (connection.isFree) return freeMs
    if (!connection.isWaiting) return Number.POSITIVE_INFINITY
    return connection.isConnected ? silenceMsMax : Math.min(connectMs, silenceMsMax)
  }

  #endOverdue(connections: readonly NodeConnection[]): void {
    for (const connection of connections)
      if (this.#isOverdue(connection))
        connection.fail(new Error(`it said nothing for ${this.#timeoutOf(connection)} ms`))
  }

  /** Closes every connection. Requests in flight fail. */
  close(): void {
    clearInterval(this.#timer)
    for (const connection of this.#connections) connection.fail(new Error('The client is closed'))
  }
}

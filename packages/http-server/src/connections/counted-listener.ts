// Listens for a node:http server on any number of addresses. net servers accept the connections, and they all share the connection
// slots. node:http does the rest. A layer such as TLS may sit between the two.
import type { Server as HttpServer } from 'node:http'
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net'
import { noteAccepted } from '../fairness/accepted-first.js'
import { connectionRoom } from './connection-room.js'
import { noteOpened } from './connection-times.js'
import { OpenConnections } from './open-connections.js'
import type { ServerLog } from '../server-limits.js'
import { alignTick, shareTick } from '@backpack/system'
import { OverloadHandler, type OverloadContext, type OverloadRules } from './overload-handler.js'

const sweepEveryMs = 100
/** A proxy may open thousands of connections at once. The system lowers this to its own maximum. */
const backlog = 16_384
const warnEveryMs = 60_000

export interface ListenAddress {
  /** '' means all addresses of this machine. */
  readonly host: string
  /** 0 picks a free port. */
  readonly port: number
  /** Wraps each accepted connection, for example in TLS, and passes the result to `proceed`. Default: no wrapping. */
  readonly wrap?: (accepted: Socket, proceed: (socket: Socket) => void) => void
  /** Receives each connection that got a slot. Returns the socket to use from then on. Default: the HTTP server receives it. */
  readonly enter?: (socket: Socket) => Socket
  /** Whether a connection is paused when `enter` gets it. Default: false. */
  readonly paused?: boolean
  /** Whether a client that has ended its side still gets its response. Default: true. */
  readonly allowHalfOpen?: boolean
}

export interface ListenerContext extends OverloadContext {
  readonly log: ServerLog
  readonly rules: ListenerRules
}

/** What the listener needs of RequestRules. */
export interface ListenerRules extends OverloadRules {
  /** Whether no request is in flight on a connection. Such a connection may be closed to make room for a new one. */
  readonly isIdle: (socket: Socket) => boolean
}

export class CountedListener {
  readonly #http: HttpServer
  readonly #context: ListenerContext
  readonly #servers: Server[] = []
  readonly #connections: OpenConnections
  readonly #overloadHandler: OverloadHandler
  readonly #stopSweeps: () => void
  #warnAtMs = 0

  constructor(http: HttpServer, context: ListenerContext) {
    const { limits, rules } = context
    this.#http = http
    this.#context = context
    this.#connections = new OpenConnections(
      { max: limits.connectionsMax, spareRatio: limits.spareRatio },
      (socket) => rules.isIdle(socket),
    )
    this.#overloadHandler = new OverloadHandler(http, context)
    this.#stopSweeps = shareTick(limits.checkEveryMs, () => this.#connections.sweep())
    // The HTTP server never listens; it is given its connections. But node:http watches its timeouts only after this event.
    http.emit('listening')
    alignTick(limits.checkEveryMs)
  }

  /** The open connections at all addresses. */
  get connections(): number {
    return this.#connections.size
  }

  /** The limit in effect. It is below the configured one if descriptors are short. */
  get connectionsMax(): number {
    return this.#connections.max
  }

  /** Resolves with the port when it listens. Rejects with the error of listen(2), such as EADDRINUSE. */
  async listen(address: ListenAddress): Promise<number> {
    const { host, port, allowHalfOpen = true, paused = false } = address
    const { log } = this.#context
    const server = createServer({ noDelay: true, allowHalfOpen, pauseOnConnect: paused }, (socket) =>
      this.#take(socket, address),
    )
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject)
      server.listen({ port, ...(host === '' ? {} : { host }), backlog }, resolve)
    })
    server.removeAllListeners('error')
    server.on('error', (error) => log.error({ err: error }, 'a connection could not be accepted'))
    this.#servers.push(server)
    return (server.address() as AddressInfo).port
  }

  /** Stops accepting, waits for requests in flight (at most drainMs), and closes the rest. Call it only once. */
  async drain(): Promise<void> {
    const { limits, log } = this.#context
    const closed = Promise.all(
      this.#servers.map((server) => new Promise<void>((resolve) => server.close(() => resolve()))),
    )
    // node:http believes that a connection which never sent anything has a request in flight.
    for (const { socket } of this.#connections) if (socket.bytesRead === 0) socket.destroy()
    this.#overloadHandler.close()
    this.#stopSweeps()
    this.#http.closeIdleConnections()
    const sweep = setInterval(() => this.#http.closeIdleConnections(), sweepEveryMs)
    const deadline = setTimeout(() => {
      log.warn({ connections: this.connections }, 'closing connections that did not finish in time')
      for (const { socket } of this.#connections) socket.destroy()
    }, limits.drainMs)
    await closed
    clearInterval(sweep)
    clearTimeout(deadline)
    // Stops the timer that 'listening' has started. It would keep the server and all that its handlers use in memory.
    this.#http.close()
  }

  readonly #warnOfLimit = (): void => {
    if (performance.now() < this.#warnAtMs) return
    this.#warnAtMs = performance.now() + warnEveryMs
    const { limits, log } = this.#context
    const { connections, connectionsMax } = this
    const { descriptorLimit } = connectionRoom
    const remedy =
      connectionsMax < limits.connectionsMax
        ? 'raise the limit on open files (ulimit -n, LimitNOFILE)'
        : 'raise --connections-max'
    log.warn(
      { connections, connectionsMax, descriptorLimit },
      `the connection limit is reached, so idle connections are closed or new ones get 503: ${remedy}`,
    )
  }

  #take(accepted: Socket, { wrap = (socket, proceed) => proceed(socket), enter }: ListenAddress): void {
    noteAccepted()
    const connection = this.#connections.add(accepted, this.#warnOfLimit)
    if (connection === undefined) {
      this.#overloadHandler.take(accepted, wrap)
      return
    }
    const forget = () => this.#connections.remove(connection)
    accepted.once('close', forget)
    wrap(accepted, (socket) => {
      connection.socket = socket
      if (enter === undefined) {
        noteOpened(socket)
        this.#http.emit('connection', socket)
        return
      }
      connection.socket = enter(socket)
      noteOpened(connection.socket)
      if (connection.socket !== accepted) connection.socket.once('close', forget)
    })
  }
}

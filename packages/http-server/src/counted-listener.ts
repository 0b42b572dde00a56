// Listens for a node:http server on any number of addresses. net servers accept the connections, and all together share the places.
// node:http does the rest. Something may stand between the two, such as TLS.
import type { Server as HttpServer } from 'node:http'
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net'
import { noteAccepted } from './accepted-first.js'
import { OpenConnections } from './open-connections.js'
import type { ServerLog } from './server-limits.js'
import { alignTick, shareTick } from './share-tick.js'
import { OverloadHandler, type OverloadContext, type OverloadRules } from './overload-handler.js'

const sweepEveryMs = 100
const backlog = 2_048

export interface ListenAddress {
  /** '' means all addresses of this machine. */
  readonly host: string
  /** 0 picks a free port. */
  readonly port: number
  /** Puts something around each accepted connection, such as TLS, and passes that to `proceed`. Default: nothing. */
  readonly wrap?: (accepted: Socket, proceed: (socket: Socket) => void) => void
  /** Takes each connection that has a place. Returns the socket on which it goes on. Default: the HTTP server takes it. */
  readonly enter?: (socket: Socket) => Socket
  /** Whether a connection is paused when `enter` gets it. Default: false. */
  readonly paused?: boolean
  /** Whether a client that has ended its side still gets its answer. Default: true. */
  readonly allowHalfOpen?: boolean
}

export interface ListenerContext extends OverloadContext {
  readonly log: ServerLog
  readonly rules: ListenerRules
}

/** What the listener needs of RequestRules. */
export interface ListenerRules extends OverloadRules {
  /** Whether no request is under way on a connection. Such a connection may be ended for a new one. */
  readonly isIdle: (socket: Socket) => boolean
}

export class CountedListener {
  readonly #http: HttpServer
  readonly #parts: ListenerContext
  readonly #servers: Server[] = []
  readonly #connections: OpenConnections
  readonly #sideDoor: OverloadHandler
  readonly #stopSweeps: () => void

  constructor(http: HttpServer, parts: ListenerContext) {
    const { limits, rules } = parts
    this.#http = http
    this.#parts = parts
    this.#connections = new OpenConnections(
      { max: limits.connectionsMax, spareRatio: limits.spareRatio },
      (socket) => rules.isIdle(socket),
    )
    this.#sideDoor = new OverloadHandler(http, parts)
    this.#stopSweeps = shareTick(limits.checkEveryMs, () => this.#connections.sweep())
    // The HTTP server never listens; it is given its connections. But node:http watches its timeouts only after this event.
    http.emit('listening')
    alignTick(limits.checkEveryMs)
  }

  /** The open connections at all addresses. */
  get connections(): number {
    return this.#connections.size
  }

  /** Resolves with the port when it listens. Rejects with the error of listen(2), such as EADDRINUSE. */
  async listen(address: ListenAddress): Promise<number> {
    const { host, port, allowHalfOpen = true, paused = false } = address
    const { log } = this.#parts
    const server = createServer({ noDelay: true, allowHalfOpen, pauseOnConnect: paused }, (socket) =>
      this.#take(socket, address),
    )
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject)
      server.listen({ port, ...(host === '' ? {} : { host }), backlog }, resolve)
    })
    server.removeAllListeners('error')
    server.on('error', (error) => log.error({ err: error }, 'a connection could not be taken'))
    this.#servers.push(server)
    return (server.address() as AddressInfo).port
  }

  /** Stops accepting, waits for requests under way (at most drainMs), and closes the rest. Call it only once. */
  async drain(): Promise<void> {
    const { limits, log } = this.#parts
    const closed = Promise.all(
      this.#servers.map((server) => new Promise<void>((resolve) => server.close(() => resolve()))),
    )
    // node:http believes that a connection which never sent anything has a request under way.
    for (const { socket } of this.#connections) if (socket.bytesRead === 0) socket.destroy()
    this.#sideDoor.close()
    this.#stopSweeps()
    this.#http.closeIdleConnections()
    const sweep = setInterval(() => this.#http.closeIdleConnections(), sweepEveryMs)
    const deadline = setTimeout(() => {
      log.warn({ connections: this.connections }, 'closing connections that did not end in time')
      for (const { socket } of this.#connections) socket.destroy()
    }, limits.drainMs)
    await closed
    clearInterval(sweep)
    clearTimeout(deadline)
    // Ends the timer that 'listening' has started. It would keep the server and all that its handlers use in memory.
    this.#http.close()
  }

  #take(accepted: Socket, { wrap = (socket, proceed) => proceed(socket), enter }: ListenAddress): void {
    noteAccepted()
    const connection = this.#connections.add(accepted)
    if (connection === undefined) {
      this.#sideDoor.take(accepted, wrap)
      return
    }
    const forget = () => this.#connections.remove(connection)
    accepted.once('close', forget)
    wrap(accepted, (socket) => {
      connection.socket = socket
      if (enter === undefined) {
        this.#http.emit('connection', socket)
        return
      }
      connection.socket = enter(socket)
      if (connection.socket !== accepted) connection.socket.once('close', forget)
    })
  }
}

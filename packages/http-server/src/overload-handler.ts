// Takes the connections for which there is no place. Health checks are answered here too: a supervisor must not end a daemon
// because it has much to do. All other requests are refused.
import type { Server, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { endConnection } from './end-unread.js'
import { makeServer } from './make-server.js'
import { errorResponseHeaders } from './error-response-headers.js'
import type { ServerLimits } from './server-limits.js'

const connectionsMax = 64
/** From the connection to the end of its answer. */
const openMsMax = 5_000
/** How long a client that was told to go may take to read that. */
const refusedMs = 1_000
const refusal =
  'HTTP/1.1 503 Service Unavailable\r\nRetry-After: 1\r\nContent-Length: 0\r\nConnection: close\r\n'

export interface OverloadRules {
  /** Gets the server of the side door. Its health checks are admitted like all requests. */
  readonly watch: (server: Server) => void
}

export interface OverloadContext {
  readonly limits: ServerLimits
  readonly rules: OverloadRules
  /** Called for each connection that is refused here. */
  readonly onRefused?: () => void
  /** Headers of the refusal. Default: none. */
  readonly headers?: () => readonly (readonly [string, string])[]
  /** Whether a request for this path is always answered. Default: /-/live and /-/ready. */
  readonly isHealthCheck?: (path: string) => boolean
}

export class OverloadHandler {
  readonly #parts: OverloadContext
  readonly #server: Server
  readonly #visitors = new Set<Socket>()
  /** Those that have not said what they want, the oldest first, each with the function that refuses it. */
  readonly #unheard = new Map<Socket, () => void>()
  /** By the socket that the server got: to be called when it has a request. Then it gets its answer. */
  readonly #onHeard = new WeakMap<Socket, () => void>()

  /** `http` answers the health checks. */
  constructor(http: Server, parts: OverloadContext) {
    const { limits, rules, isHealthCheck = isOwn } = parts
    this.#parts = parts
    this.#server = makeServer((request, response) => {
      this.#onHeard.get(request.socket)?.()
      endConnection(request, response)
      const [path = ''] = (request.url ?? '').split('?', 1)
      if (isHealthCheck(path)) http.emit('request', request, response)
      else this.#answer(response)
    }, limits)
    rules.watch(this.#server)
  }

  /** `wrap` passes the connection on to the given function, when it has done what it must do before. */
  take(accepted: Socket, wrap: (accepted: Socket, proceed: (socket: Socket) => void) => void): void {
    const [refuseOldest] = this.#unheard.values()
    if (this.#unheard.size >= connectionsMax) refuseOldest?.()
    let socket: Socket | undefined
    const heard = () => this.#unheard.delete(accepted)
    const refuse = () => {
      heard()
      if (socket === undefined) accepted.destroy()
      else this.#refuse(socket)
    }
    const timer = setTimeout(() => {
      if (this.#unheard.has(accepted)) refuse()
      else accepted.destroy()
    }, openMsMax)
    accepted.once('close', () => {
      clearTimeout(timer)
      heard()
      this.#visitors.delete(accepted)
    })
    this.#visitors.add(accepted)
    this.#unheard.set(accepted, refuse)
    wrap(accepted, (entered) => {
      socket = entered
      this.#onHeard.set(entered, heard)
      this.#server.emit('connection', entered)
      entered.resume()
    })
  }

  close(): void {
    for (const socket of this.#visitors) socket.destroy()
  }

  #answer(response: ServerResponse): void {
    const { onRefused, headers = () => [] } = this.#parts
    onRefused?.()
    for (const [name, value] of errorResponseHeaders(headers())) response.setHeader(name, value)
    response.writeHead(503, { 'Retry-After': '1', 'Content-Length': 0 }).end()
  }

  /** Writes to the socket, because there is no request. Such a connection must not stay, even if the client never ends its side. */
  #refuse(socket: Socket): void {
    const { onRefused, headers = () => [] } = this.#parts
    onRefused?.()
    const lines = errorResponseHeaders(headers()).map(([name, value]) => `${name}: ${value}\r\n`)
    socket.end(`${refusal}${lines.join('')}\r\n`, 'latin1')
    const timer = setTimeout(() => socket.destroy(), refusedMs)
    socket.once('close', () => clearTimeout(timer))
  }
}

function isOwn(path: string): boolean {
  return path === '/-/live' || path === '/-/ready'
}

// Handles the connections for which there is no slot. Health checks are served here too: a supervisor must not kill a daemon because
// it is busy. All other requests are rejected.
import type { Server, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { endConnection } from '../bodies/end-unread.js'
import { connectionRoom } from './connection-room.js'
import { makeServer } from './make-server.js'
import { errorResponseHeaders } from '../requests/request-fault.js'
import type { ServerLimits } from '../server-limits.js'

/** How many connections may wait for their request. */
const awaitingMax = 64
/** How many may be open, including rejected ones that their clients have not closed: a part of the descriptors, within these bounds. */
const open = { descriptorRatio: 1 / 32, min: 16, max: 1_024 }
/** From the accept to the end of its response. */
const openMsMax = 5_000
/** How long a rejected client may take to read the response. */
const refusedMs = 1_000
const unavailableHead =
  'HTTP/1.1 503 Service Unavailable\r\nRetry-After: 1\r\nContent-Length: 0\r\nConnection: close\r\n'

export interface OverloadRules {
  /** Gets the server of the overload handler. Its health checks are admitted like all requests. */
  readonly watch: (server: Server) => void
}

export interface OverloadContext {
  readonly limits: ServerLimits
  readonly rules: OverloadRules
  /** Called for each connection that is refused here. */
  readonly onRefused?: () => void
  /** Headers of the error response. Default: none. */
  readonly headers?: () => readonly (readonly [string, string])[]
  /** Whether a request for this path is always served. Default: /-/live and /-/ready. */
  readonly isHealthCheck?: (path: string) => boolean
}

export class OverloadHandler {
  readonly #context: OverloadContext
  readonly #server: Server
  readonly #sockets = new Set<Socket>()
  /** Those of them that are not health checks, oldest first. */
  readonly #rejected = new Set<Socket>()
  /** Connections that have not sent a request yet, oldest first, each with the function that rejects it. */
  readonly #awaitingRequest = new Map<Socket, () => void>()
  /** Keyed by the socket that the server got: called when a request arrives on it. That request then gets its response. */
  readonly #onRequest = new WeakMap<Socket, (isRejected: boolean) => void>()

  /** `http` serves the health checks. */
  constructor(http: Server, context: OverloadContext) {
    const { limits, rules, isHealthCheck = isOwn } = context
    this.#context = context
    this.#server = makeServer((request, response) => {
      endConnection(request, response)
      const [path = ''] = (request.url ?? '').split('?', 1)
      const isServed = isHealthCheck(path)
      this.#onRequest.get(request.socket)?.(!isServed)
      if (isServed) http.emit('request', request, response)
      else this.#respond(response)
    }, limits)
    rules.watch(this.#server)
  }

  /** `wrap` passes the connection on to the given function, after its own setup. */
  take(accepted: Socket, wrap: (accepted: Socket, proceed: (socket: Socket) => void) => void): void {
    const [refuseOldest] = this.#awaitingRequest.values()
    const share = Math.max(open.min, connectionRoom.descriptorLimit * open.descriptorRatio)
    const openMax = Math.min(open.max, share)
    if (this.#awaitingRequest.size >= Math.min(awaitingMax, openMax / 2)) refuseOldest?.()
    if (this.#sockets.size >= openMax) this.#closeOldest()
    let socket: Socket | undefined
    const stopAwaiting = (isRejected: boolean) => {
      if (this.#awaitingRequest.delete(accepted) && isRejected) this.#rejected.add(accepted)
    }
    const refuse = () => {
      stopAwaiting(true)
      if (socket === undefined) accepted.destroy()
      else this.#refuse(socket)
    }
    const timer = setTimeout(() => {
      if (this.#awaitingRequest.has(accepted)) refuse()
      else accepted.destroy()
    }, openMsMax)
    accepted.once('close', () => {
      clearTimeout(timer)
      stopAwaiting(false)
      this.#sockets.delete(accepted)
      this.#rejected.delete(accepted)
    })
    this.#sockets.add(accepted)
    this.#awaitingRequest.set(accepted, refuse)
    wrap(accepted, (entered) => {
      socket = entered
      this.#onRequest.set(entered, stopAwaiting)
      this.#server.emit('connection', entered)
      entered.resume()
    })
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy()
  }

  /** Prefers one that was rejected to one that waits for the result of a health check. */
  #closeOldest(): void {
    const [oldest] = this.#rejected.size > 0 ? this.#rejected : this.#sockets
    if (oldest === undefined) return
    this.#sockets.delete(oldest)
    this.#rejected.delete(oldest)
    oldest.destroy()
  }

  #respond(response: ServerResponse): void {
    const { onRefused, headers = () => [] } = this.#context
    onRefused?.()
    for (const [name, value] of errorResponseHeaders(headers())) response.setHeader(name, value)
    response.writeHead(503, { 'Retry-After': '1', 'Content-Length': 0 }).end()
  }

  /** Writes to the socket, because there is no request. Such a connection must not stay open, even if the client never ends its side. */
  #refuse(socket: Socket): void {
    const { onRefused, headers = () => [] } = this.#context
    onRefused?.()
    const lines = errorResponseHeaders(headers()).map(([name, value]) => `${name}: ${value}\r\n`)
    socket.end(`${unavailableHead}${lines.join('')}\r\n`, 'latin1')
    const timer = setTimeout(() => socket.destroy(), refusedMs)
    socket.once('close', () => clearTimeout(timer))
  }
}

function isOwn(path: string): boolean {
  return path === '/-/live' || path === '/-/ready'
}

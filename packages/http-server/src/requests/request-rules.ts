// Rules that node:http leaves to the server: exactly one Host, a limit for headers, in-order processing of the requests of a
// connection, no cross-site writes, no ignored bodies, and a response to input that is not a request at all.
import { type IncomingMessage, type Server, type ServerResponse, STATUS_CODES } from 'node:http'
import type { Socket } from 'node:net'
import { ClientScheduler } from '../fairness/client-scheduler.js'
import { endUnread } from '../bodies/end-unread.js'
import { isForeignWrite } from './foreign-write.js'
import {
  errorResponseHeaders,
  uncached,
  type Fault,
  type FaultCode,
  faultOfError,
  faultOfRequest,
  faultStatuses,
  announcesBody,
  checkUnexpectedBody,
  tooLarge,
} from './request-fault.js'
import { isS3Request, notS3Endpoint, s3ErrorDocument } from './s3-request.js'
import type { ServerLimits } from '../server-limits.js'
import { RequestSequencer } from './request-sequencer.js'
import { faultOfWrite } from './write-headers.js'
import { SlowConnections } from './slow-connections.js'

const errorStatuses = { ...faultStatuses, METHOD_NOT_ALLOWED: 405 } as const

type ErrorCode = FaultCode | 'METHOD_NOT_ALLOWED'

const foreignWrite: Fault = {
  code: 'ORIGIN_FOREIGN',
  error: 'This cross-origin write is rejected, because its origin is not allowed',
}

/** What differs between listeners: the format of an error response, and what is refused. The APIs of 2013 use JSON. */
export interface ListenerRules {
  readonly contentType: string
  /** The response to a CONNECT. */
  readonly wrongMethod: ErrorCode
  render(code: ErrorCode, error: string): string
  /** Headers of every response. */
  headers(): readonly (readonly [string, string])[]
  /** Whether the handler itself refuses cross-site writes, unexpected bodies and headers that it does not understand. Default: false. */
  readonly judgesWrites?: (request: IncomingMessage) => boolean
  /** Whether the route of a PUT or POST reads no body. Those of GET, HEAD, DELETE and OPTIONS never read one. Default: false. */
  readonly ignoresBody?: (method: string, target: string) => boolean
  /** If given, S3 clients are refused. Returns the endpoint that they should use, if they may learn it. */
  readonly s3Endpoint?: () => string | undefined
  /** Whether a route accepts the signatures of S3 clients all the same. Default: false. */
  readonly acceptsS3Signature?: (target: string) => boolean
}

const methodsWithoutBody: ReadonlySet<string> = new Set(['GET', 'HEAD', 'DELETE', 'OPTIONS'])

const noHeaders: readonly (readonly [string, string])[] = []

const jsonForm: ListenerRules = {
  contentType: 'application/json; charset=utf-8',
  wrongMethod: 'METHOD_NOT_ALLOWED',
  render: (code, error) => JSON.stringify({ error, code }),
  headers: () => noHeaders,
}

export class RequestRules {
  readonly #limits: ServerLimits
  readonly #form: ListenerRules
  readonly #sequencers = new WeakMap<Socket, RequestSequencer>()
  readonly #clients: ClientScheduler
  readonly #slow: SlowConnections

  constructor(limits: ServerLimits, rules: Partial<ListenerRules> = {}) {
    this.#limits = limits
    this.#form = { ...jsonForm, ...rules }
    this.#clients = new ClientScheduler(limits.begunTogetherMax)
    this.#slow = new SlowConnections(limits, (socket) => this.#sequencers.get(socket)?.served)
  }

  /** Must be called with each server whose requests are admitted here, before its first connection. */
  watch(server: Server): void {
    this.#slow.watch(server)
    server.on('connection', (socket: Socket) => {
      this.#sequencers.set(socket, new RequestSequencer(socket, this.#clients, this.#limits.pipelinedMax))
    })
    server.on('clientError', (error, socket) => this.#onClientError(error, socket as Socket))
    server.on('timeout', (socket: Socket) => {
      if (!this.#awaitsServer(socket) && !this.#isReceiving(socket)) socket.destroy()
    })
    server.on('connect', (_request, socket) => {
      this.#sequencers.get(socket as Socket)?.end()
      this.#endWith(socket as Socket, this.#form.wrongMethod, 'This method is not served')
    })
  }

  /**
   * Calls `proceed` when the request satisfies the rules and all earlier requests on its connection have their responses. Otherwise a
   * request pipelined behind an upload would see the state before it (RFC 9112, 9.3.2). Clients are scheduled fairly.
   */
  admit(request: IncomingMessage, response: ServerResponse, proceed: () => void): void {
    this.#sequencers.get(request.socket)?.wait(response, () => {
      request.url = originFormOf(request.url)
      const fault =
        faultOfRequest(request, this.#limits.headersCountMax) ??
        this.#faultOfS3Client(request) ??
        this.#faultOfWrite(request)
      if (fault !== undefined) this.#refuse(response, fault)
      else if (!this.#hasUnexpectedBody(request)) proceed()
      else {
        checkUnexpectedBody(response, this.#limits.headersMs, (found) =>
          found === undefined ? proceed() : this.#refuse(response, found),
        )
      }
    })
  }

  /** Schedules `serve` fairly, for a client whose request does not come through admit(). */
  schedule(clientOf: () => string, serve: () => void): void {
    this.#clients.take(clientOf, serve)
  }

  #faultOfS3Client(request: IncomingMessage): Fault | undefined {
    const { s3Endpoint, acceptsS3Signature } = this.#form
    if (s3Endpoint === undefined || !isS3Request(request)) return undefined
    return acceptsS3Signature?.(request.url ?? '') === true ? undefined : notS3Endpoint(s3Endpoint())
  }

  #hasUnexpectedBody(request: IncomingMessage): boolean {
    const { method = '', url = '' } = request
    if (!announcesBody(request) || this.#form.judgesWrites?.(request) === true) return false
    return methodsWithoutBody.has(method) || this.#form.ignoresBody?.(method, url) === true
  }

  #faultOfWrite(request: IncomingMessage): Fault | undefined {
    const { method = '', headers } = request
    if (method === 'GET' || method === 'HEAD' || method === 'OPTIONS') return undefined
    if (this.#form.judgesWrites?.(request) === true) return undefined
    return isForeignWrite(request, this.#form.headers()) ? foreignWrite : faultOfWrite(method, headers)
  }

  /** Whether no request is in flight on a connection. */
  isIdle(socket: Socket): boolean {
    return this.#sequencers.get(socket)?.latest?.closed ?? true
  }

  /**
   * Whether the client has sent its request and is waiting for the server. Then the connection is not idle: the request may wait for a
   * node, which has its own deadlines.
   */
  #awaitsServer(socket: Socket): boolean {
    const response = this.#sequencers.get(socket)?.served
    return (
      response !== undefined &&
      response.req.complete &&
      !response.writableFinished &&
      socket.writableLength === 0
    )
  }

  /** Whether a body on which the response depends is still arriving. BodyReader decides how long its client may be silent. */
  #isReceiving(socket: Socket): boolean {
    const response = this.#sequencers.get(socket)?.served
    return response !== undefined && !response.req.complete && !response.headersSent
  }

  #refuse(response: ServerResponse, fault: Fault): void {
    const { code, error } = fault
    const isForS3 = code === 'NOT_S3_ENDPOINT'
    const body = isForS3 ? s3ErrorDocument(fault) : this.#form.render(code, error)
    endUnread(response.req, response)
    // These two are well-formed requests. Closing at once could reset the connection before the client has read the response.
    if (!isForS3 && code !== 'BODY_UNEXPECTED') response.setHeader('Connection', 'close')
    response.writeHead(errorStatuses[code], {
      'Cache-Control': uncached,
      'Content-Type': isForS3 ? 'application/xml' : this.#form.contentType,
      'Content-Length': Buffer.byteLength(body),
    })
    response.end(response.req.method === 'HEAD' ? undefined : body)
  }

  /** Responds to input that the parser rejected. A complete request before it gets its own response first. */
  #onClientError(error: NodeJS.ErrnoException, socket: Socket): void {
    const fault = faultOfError(error)
    if (fault === undefined || socket.destroyed) {
      if (!this.#awaitsServer(socket)) socket.destroy()
      return
    }
    const sequencer = this.#sequencers.get(socket)
    sequencer?.end()
    const before = sequencer?.latest
    const respond = () => this.#endWith(socket, fault.code, fault.error)
    if (before === undefined || before.closed) respond()
    else if (before.req.complete) before.once('close', respond)
    else if (!before.headersSent) respond()
    else socket.destroy()
  }

  /** Writes to the socket: there is no response object for a request that node:http could not read. */
  #endWith(socket: Socket, code: ErrorCode, error: string): void {
    if (!socket.writable) {
      if (!this.#awaitsServer(socket)) socket.destroy()
      return
    }
    const status = errorStatuses[code]
    const body = this.#form.render(code, error)
    const headers = [
      ...errorResponseHeaders(this.#form.headers()),
      ['Content-Type', this.#form.contentType],
      ['Content-Length', String(Buffer.byteLength(body))],
      ['Connection', 'close'],
      // RFC 9110, 6.6.1: a server with a clock sends it.
      ['Date', new Date().toUTCString()],
    ]
    const lines = headers.map(([name, value]) => `${name}: ${value}\r\n`).join('')
    socket.write(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n${lines}\r\n${body}`, 'latin1')
    socket.destroySoon()
  }
}

/** The limits and the rules for headers, for a request that did not come through node:http. Names are in lower case. */
export function faultOfHead(
  { method, target, headers }: { method: string; target: string; headers: Readonly<Record<string, string>> },
  { headerBytesMax, headersCountMax }: ServerLimits,
): Fault | undefined {
  // Room for Host, Connection and a signature, so that what is accepted here can also be sent to a replica.
  let count = 3
  let bytes = 512 + target.length
  for (const name in headers) {
    count++
    bytes += name.length + (headers[name] as string).length
  }
  if (count > headersCountMax || bytes > headerBytesMax) return tooLarge
  return method === 'GET' || method === 'HEAD' ? undefined : faultOfWrite(method, headers)
}

/** A client may send an absolute URL, as to a proxy, and a server must accept it (RFC 9112, 3.2.2). */
function originFormOf(target = '/'): string {
  if (target.startsWith('/')) return target
  const rest = target.replace(/^https?:\/\/[^/?]*/i, '')
  if (rest === target) return target
  return rest.startsWith('/') ? rest : `/${rest}`
}

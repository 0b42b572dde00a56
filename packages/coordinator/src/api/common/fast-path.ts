// The fast path serves common requests directly on the socket, and writes the same responses as node:http. Each API has a handler that
// takes a request or declines it. Then the connection and its bytes are handed over to node:http for good.
import {
  ChunkedBody,
  clientOfAddress,
  FastPathBody,
  type FastPathConnection,
  FastPathConnections,
  FastPathHead,
  hasEnded,
  type HeaderLine,
  type ListenerOptions,
  type RequestRules,
  watchAbandonment,
} from '@backpack/http-server'
import { ClusterError } from '@backpack/protocol'
import { bodyBuffers, forwardBody, type RawClient, sinkOf, WholeBody } from '@backpack/store-client'
import { type Server, STATUS_CODES } from 'node:http'
import { Readable } from 'node:stream'
import { abandonedStatus, type Core, UploadMoved } from '../../core/index.js'
import { countedStatus } from './count-traffic.js'
import type { ApiRequest, ApiResponse, HeldBytes } from './messages.js'
import type { JsonResponse } from './responses.js'
import { continued, logBrokenResponse } from './serve-http.js'
import { bucketOfHost } from './target.js'

export interface FastPathHandler {
  /** Returns false if node:http must handle the request. The next read overwrites `bytes`. */
  take(connection: FastPathConnection, bytes: Buffer): boolean
}

export interface Api {
  /** Never rejects. */
  readonly respond: (request: ApiRequest) => Promise<ApiResponse>
  /**
   * Whether this is an upload that its sender may make. Only then is a large or chunked body read before respond(), or
   * `100 Continue` sent. Default: no.
   */
  readonly mayUpload?: (head: RequestHead) => boolean
}

/** Chooses the API for a request. Undefined leaves it to node:http, which refuses unexpected bodies for APIs that do not. */
export type ApiRouter = (head: RequestHead, hasBody: boolean) => Api | undefined

export type RequestHead = Pick<ApiRequest, 'method' | 'target' | 'headers'>
type RoutedHead = RequestHead & { readonly api: Api; readonly client: string; readonly startedAtMs: number }
type AcceptedHeaders = NonNullable<ReturnType<typeof acceptHeaders>>
type HandlerFactory = (fastPath: FastPath) => FastPathHandler

/** For a body whose sender was not checked yet. A slower one goes to node:http, where it holds memory only if its sender may write. */
const bodyMsMax = 250
/** The parser reserves memory for heads of this size. */
const headBytesMax = 64 * 1024
/** What a chunked upload may have beyond the size of its object: both framings, and the trailer. */
const framing = { bytes: 1024, ratio: 1 / 32 }
const nothing: HeldBytes = { bytes: Buffer.alloc(0), release: () => undefined }
/** These headers affect the connection, or how the body is read. */
const forNodeHttp: ReadonlySet<string> = new Set([
  'content-digest',
  'digest',
  'proxy-connection',
  'repr-digest',
  'upgrade',
])

/** The option `fastPath` of a listener. */
export function fastPathWith(core: Core, createHandler: HandlerFactory): ListenerOptions['fastPath'] {
  return ({ server, rules }) => new FastPath(core, server, rules, createHandler).connections
}

export class FastPath {
  readonly core: Core
  readonly connections: FastPathConnections
  readonly #rules: RequestRules
  readonly #keepAlive: string
  #second = 0
  #date = ''

  constructor(core: Core, server: Server, rules: RequestRules, createHandler: HandlerFactory) {
    const { limits } = core
    this.core = core
    this.#rules = rules
    this.#keepAlive = `Connection: keep-alive\r\nKeep-Alive: timeout=${Math.floor(limits.keepAliveMs / 1000)}\r\n\r\n`
    this.connections = new FastPathConnections({
      server,
      limits,
      onBytes: (connection, bytes) => {
        const isReady = !this.connections.isDraining && !this.connections.isBehind(connection)
        if (!(isReady && handler.take(connection, bytes)))
          this.connections.handOver(connection, Buffer.from(bytes))
      },
      errorOf: (why) =>
        why === 'moved' ? new UploadMoved() : new ClusterError('LENGTH_MISMATCH', 'The client disconnected'),
    })
    const handler = createHandler(this)
  }

  /** Calls `serve` when the client is next. Until connections.finish(), nothing is read but the body. */
  schedule(connection: FastPathConnection, serve: () => void): void {
    const { socket } = connection
    // The timeout was set for the previous response.
    if (socket.timeout) socket.setTimeout(0)
    if (connection.body === undefined) this.connections.begin(connection)
    this.#rules.schedule(() => clientOfAddress(socket.remoteAddress), serve)
  }

  /** Reads the rest of `request` into it. At `untilMs`, an incomplete request is handed over to node:http. */
  receive(
    connection: FastPathConnection,
    request: Buffer,
    receivedBytes: number,
    untilMs: number,
    chunked?: ChunkedBody,
  ): FastPathBody {
    const { readInto } = connection.reading
    const { bodies } = this.core.receiver
    connection.busy = true
    connection.body = new FastPathBody({
      request,
      chunked,
      receivedBytes,
      readInto,
      bodies,
      onPart: ignore,
      untilMs,
    })
    return connection.body
  }

  /** Writes head and body in one piece. */
  send(
    connection: FastPathConnection,
    { status, headers, onSent }: ApiResponse,
    body?: Buffer | WholeBody,
  ): void {
    const head = this.head(status, headers, this.connections.isDraining || connection.isClosing)
    const bytes = joined(head, body)
    const onEncrypted = (error?: Error | null) => {
      if (!error && !connection.socket.destroyed) bodyBuffers.giveBack(bytes)
      onSent?.()
    }
    this.connections.write(connection, bytes, connection.isTls ? onEncrypted : onSent)
    if (!connection.isTls && connection.socket.writableLength === 0) bodyBuffers.giveBack(bytes)
  }

  /** With `closes`, the response announces the end of the connection. Returns the bytes of the body that were sent. */
  sendJson(
    connection: FastPathConnection,
    { status, value, headers }: JsonResponse,
    { isHead = false, closes = false },
  ): number {
    const body = JSON.stringify(value)
    const all = {
      ...headers,
      'Content-Type': 'application/json; charset=utf-8',
      'Content-Length': String(Buffer.byteLength(body)),
    }
    this.connections.write(connection, Buffer.from(`${this.head(status, all, closes)}${isHead ? '' : body}`))
    return isHead ? 0 : Buffer.byteLength(body)
  }

  head(status: number, headers: Readonly<Record<string, string>>, closes = false): string {
    let lines = `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n`
    for (const name in headers) lines += `${name}: ${headers[name]}\r\n`
    return `${lines}Date: ${this.date()}\r\n${closes ? 'Connection: close\r\n\r\n' : this.#keepAlive}`
  }

  /** The current value of the Date header. */
  date(): string {
    const second = Math.floor(Date.now() / 1000)
    if (second !== this.#second) {
      this.#second = second
      this.#date = new Date(second * 1000).toUTCString()
    }
    return this.#date
  }
}

/**
 * Carries a request and its response through the fast path, as serveHttp() does through node:http. The API gets a request only when
 * all of it is in memory, so until then it can be handed over.
 */
export class ApiHandler implements FastPathHandler {
  readonly #fastPath: FastPath
  readonly #route: ApiRouter
  readonly #head: FastPathHead<AcceptedHeaders>

  constructor(fastPath: FastPath, route: ApiRouter) {
    const { headerBytesMax, headersCountMax } = fastPath.core.limits
    this.#fastPath = fastPath
    this.#route = route
    this.#head = new FastPathHead({
      headBytesMax: Math.min(headerBytesMax, headBytesMax),
      isAsciiOnly: true,
      accept: (lines) => (lines.length > headersCountMax ? undefined : acceptHeaders(lines)),
    })
  }

  take(connection: FastPathConnection, bytes: Buffer): boolean {
    const { proxies } = this.#fastPath.core
    const parser = this.#head
    if (!parser.readRequestLine(bytes)) return false
    const parsed = parser.readHeaders(bytes)
    if (parsed === undefined) return false
    const method = parser.method
    const target = parser.targetText(bytes)
    const headers = parsed.headers
    const api = this.#route({ method, target, headers }, parsed.bodyBytes > 0)
    if (api === undefined) return false
    const client = proxies.clientOf(connection.socket.remoteAddress, headers.get('x-forwarded-for'))
    const head = { method, target, headers, api, client, startedAtMs: performance.now() }
    if (parsed.bodyBytes > 0) return this.#takeWithBody(connection, bytes, head, parsed)
    this.#schedule(connection, head, nothing)
    return true
  }

  #takeWithBody(
    connection: FastPathConnection,
    bytes: Buffer,
    head: RoutedHead,
    { bodyBytes, isChunked, expectsContinue, closes }: AcceptedHeaders,
  ): boolean {
    const { receiver, limits } = this.#fastPath.core
    const { bodyStart, missingBytes, method } = this.#head
    const needsPermission = expectsContinue || isChunked || bodyBytes > limits.memoryBodyBytesMax
    if (needsPermission && head.api.mayUpload?.(head) !== true) return false
    const chunked = isChunked ? new ChunkedBody(bodyStart) : undefined
    chunked?.scan(bytes)
    const isWhole = chunked === undefined ? missingBytes === 0 : chunked.state === 'whole'
    if (!isWhole && (chunked?.state === 'unusual' || missingBytes === 0)) return false
    const release = receiver.tryHold(head.client, bodyBytes)
    if (release === undefined) return false
    const request = receiver.buffers.tryTake(bodyStart + bodyBytes, { mayReuse: method === 'PUT' })
    if (request === undefined) {
      release()
      return false
    }
    request.set(bytes)
    connection.isClosing = closes
    const schedule = () =>
      this.#schedule(connection, head, {
        bytes: chunked?.decode(request) ?? request.subarray(bodyStart),
        release,
      })
    if (expectsContinue) {
      connection.socket.write('HTTP/1.1 100 Continue\r\n\r\n')
      continued.add(connection.socket)
    }
    if (isWhole) schedule()
    else {
      const untilMs = Date.now() + (needsPermission ? limits.quickBodyMs : bodyMsMax)
      const body = this.#fastPath.receive(connection, request, bytes.length, untilMs, chunked)
      const onFailure = () => {
        release()
        // Otherwise node:http takes the request, and counts it.
        if (connection.body === body && connection.socket.destroyed)
          this.#countAbandoned(head, body.received.length - bodyStart)
      }
      void body.whole.catch(onFailure).then(() => this.#afterBody(connection, body, schedule))
    }
    return true
  }

  #countAbandoned({ method, target, headers }: RequestHead, bytesIn: number): void {
    const { core } = this.#fastPath
    const bucket = bucketOfHost(core, headers.get('host')) ?? target.split(/[/?]/, 2)[1] ?? ''
    core.served.traffic.count(
      { bucket },
      { method, status: abandonedStatus, waitMs: undefined, bytesIn, bytesOut: 0 },
    )
  }

  #afterBody(connection: FastPathConnection, body: FastPathBody, schedule: () => void): void {
    // It may have gone to node:http meanwhile.
    if (connection.body !== body) return
    connection.body = undefined
    if (body.isWhole) schedule()
    else this.#fastPath.connections.finish(connection, body.received)
  }

  #schedule(connection: FastPathConnection, head: RoutedHead, held: HeldBytes): void {
    const { method, target, headers, client } = head
    continued.delete(connection.socket)
    const body = { hold: () => Promise.resolve(held), parts: () => Readable.from([held.bytes]) }
    const isRead = method === 'GET' || method === 'HEAD'
    const requester = isRead ? undefined : this.#fastPath.core.departures.ofSocket(connection.socket)
    const request = {
      method,
      target,
      headers,
      client,
      isTls: connection.isTls,
      body,
      requester,
      hasEnded: () => hasEnded(connection.socket),
      isAbandoned: watchAbandonment(connection.socket),
    }
    this.#fastPath.schedule(connection, () => void this.#serve(connection, head, request, held))
  }

  async #serve(
    connection: FastPathConnection,
    { api, startedAtMs }: RoutedHead,
    request: ApiRequest,
    held: HeldBytes,
  ): Promise<void> {
    const fastPath = this.#fastPath
    fastPath.core.served.fastPathRequests++
    const bytesIn = held.bytes.length
    const response = await api.respond(request)
    held.release()
    if (response.status === 200) fastPath.core.receiver.buffers.giveBack(held.bytes)
    const { socket } = connection
    const { body, subject } = response
    const isGone = socket.destroyed
    const exchange = {
      method: request.method,
      status: isGone ? abandonedStatus : countedStatus(request, response),
      referer: request.headers.get('referer'),
      waitMs: isGone ? undefined : performance.now() - startedAtMs,
      bytesIn,
      bytesOut: 0,
    }
    try {
      if (body instanceof Readable && !(body instanceof WholeBody))
        await this.#stream(connection, response, body, exchange)
      else if (isGone) response.onSent?.()
      else {
        exchange.bytesOut = body?.length ?? 0
        fastPath.send(connection, response, body)
      }
    } catch (error) {
      if (!socket.destroyed) {
        logBrokenResponse(fastPath.core, request, error)
        exchange.status = 500
      }
      socket.destroy()
    }
    if (subject !== undefined) fastPath.core.served.traffic.count(subject, exchange)
    fastPath.connections.finish(connection, undefined)
  }

  async #stream(
    connection: FastPathConnection,
    response: ApiResponse,
    body: Readable,
    exchange: { bytesOut: number },
  ): Promise<void> {
    const client = new ReadingClient(this.#fastPath, connection)
    const isChunked = response.headers['Content-Length'] === undefined
    if (isChunked) response.headers['Transfer-Encoding'] = 'chunked'
    this.#fastPath.send(connection, response)
    const sent = isChunked ? Readable.from(framed(body, exchange), { objectMode: false }) : body
    // While the client reads nothing, nobody would see the error.
    if (isChunked) body.once('error', (error) => sent.destroy(error))
    try {
      await forwardBody(
        sent,
        sinkOf(client, () => sent.destroy()),
      )
    } finally {
      if (!isChunked) exchange.bytesOut = client.bodyBytes
    }
  }
}

/** Returns a buffer of `bodyBuffers`. */
function joined(head: string, body: Buffer | WholeBody | undefined): Buffer {
  const inPlace = body instanceof WholeBody ? body.takeWithHead(head) : undefined
  if (inPlace !== undefined) return inPlace
  const bytes = bodyBuffers.take(head.length + (body?.length ?? 0))
  bytes.write(head, 'latin1')
  if (body instanceof WholeBody) body.moveTo(bytes, head.length)
  else body?.copy(bytes, head.length)
  return bytes
}

/** The chunked transfer coding. A stream of bytes has no empty chunk, which would end it. */
async function* framed(body: AsyncIterable<Buffer>, exchange: { bytesOut: number }): AsyncGenerator<Buffer> {
  for await (const chunk of body) {
    exchange.bytesOut += chunk.length
    yield Buffer.concat([Buffer.from(`${chunk.length.toString(16)}\r\n`), chunk, Buffer.from('\r\n')])
  }
  yield Buffer.from('0\r\n\r\n')
}

/** A client that receives a photo chunk by chunk. */
export class ReadingClient implements RawClient {
  status = 200
  /** As in CountedResponse. */
  begunAtMs: number | undefined
  bodyBytes = 0
  readonly #fastPath: FastPath
  readonly #connection: FastPathConnection
  /** When the pending chunk began to wait for the client. */
  #waitsSinceMs: number | undefined
  /** How long chunks have waited in this window, and their total size in bytes. */
  #waitedMs = 0
  #flushedBytes = 0

  constructor(fastPath: FastPath, connection: FastPathConnection) {
    this.#fastPath = fastPath
    this.#connection = connection
  }

  isGone(): boolean {
    return this.#connection.socket.destroyed
  }

  headOf(status: number, headers: Readonly<Record<string, string>>): string {
    this.status = status
    return this.#fastPath.head(status, headers)
  }

  write(bytes: Buffer, onFlushed: () => void, headBytes = 0): boolean {
    const { socket } = this.#connection
    if (!socket.destroyed) {
      this.begunAtMs ??= performance.now()
      this.bodyBytes += bytes.length - headBytes
    }
    this.#fastPath.connections.write(this.#connection, bytes, () => {
      if (this.#waitsSinceMs !== undefined) this.#recordFlushed(bytes.length, this.#waitsSinceMs)
      onFlushed()
    })
    const isFlushed = socket.writableLength === 0
    if (!isFlushed) this.#waitsSinceMs = performance.now()
    return isFlushed
  }

  /** Closes the connection of a client that keeps reading chunks, but too slowly. */
  #recordFlushed(bytes: number, sinceMs: number): void {
    const { answerWindowMs, answerBytesPerSecondMin, slowClientsMax } = this.#fastPath.core.limits
    this.#waitsSinceMs = undefined
    this.#waitedMs += performance.now() - sinceMs
    this.#flushedBytes += bytes
    if (this.#waitedMs < answerWindowMs) return
    const isCrowded = this.#fastPath.connections.size > slowClientsMax
    if (isCrowded && this.#flushedBytes < (answerBytesPerSecondMin * this.#waitedMs) / 1000) this.breakOff()
    this.#waitedMs = 0
    this.#flushedBytes = 0
  }

  breakOff(): void {
    this.#connection.socket.destroy()
  }
}

/** Undefined unless the headers are ordinary, and each is there once. */
function acceptHeaders(lines: readonly HeaderLine[]) {
  const headers = new Map<string, string>()
  for (const [name, value] of lines) {
    if (forNodeHttp.has(name)) return undefined
    headers.set(name, value)
  }
  if (lines.length > headers.size || !headers.has('host')) return undefined
  const expectsContinue = headers.has('expect')
  const connection = headers.get('connection')?.toLowerCase() ?? 'keep-alive'
  // The SDK for JavaScript sends each upload from 2 MiB on in this way.
  // The AWS SDK for JavaScript sends both headers with uploads from 2 MiB on.
  const closes = expectsContinue && connection === 'close'
  if (!closes && connection !== 'keep-alive') return undefined
  if (expectsContinue && headers.get('expect')?.toLowerCase() !== '100-continue') return undefined
  const isChunked = headers.has('transfer-encoding')
  if (isChunked && (headers.get('transfer-encoding') !== 'chunked' || headers.has('content-length')))
    return undefined
  const length = isChunked
    ? headers.get('x-amz-decoded-content-length')
    : (headers.get('content-length') ?? '0')
  if (!/^\d{1,8}$/.test(length ?? '')) return undefined
  const bodyBytes = isChunked
    ? Math.ceil(Number(length) * (1 + framing.ratio)) + framing.bytes
    : Number(length)
  return expectsContinue && bodyBytes === 0
    ? undefined
    : { headers, bodyBytes, isChunked, expectsContinue, closes }
}

function ignore(): void {}

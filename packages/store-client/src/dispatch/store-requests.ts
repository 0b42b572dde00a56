// Sends requests to stores and signs them if there is a cluster secret. Everything that talks to a store does it through this.
import { ClusterError, identityTarget, type Secret } from '@backpack/protocol'
import type { Dispatcher } from 'undici'
import { readBytes, showNode } from '../node-responses.js'
import type { StoreNode } from '../node-client.js'
import { exchange, type NodeResponse, nodeUnreachable, type NodeRequest } from './exchange.js'
import { NodePools, type NodePoolsOptions } from '../transports/undici-transport.js'
import { NodeConnections } from '../transports/socket-transport.js'
import type { ResponseHandler } from '../transports/socket-connection.js'
import { ResponseOpener } from './stream-handler.js'
import { requestWhole, type WholeResponse } from './whole-handler.js'
import { signRequest } from './sign-request.js'
import { StoreIdentities, type StoreIdentity } from './store-identities.js'

/** A request target: a slash, then only printable ASCII. Any other character could smuggle in a second request. */
const targetPattern = /^\/[\u0021-\u007e]*$/

/** For any other header, undici reports what is wrong. */
const headerPattern = /^[\w!#$%&'*+.^`|~-]+: [\t\u0020-\u007e\u0080-\u00ff]*$/

const noHeaders = {}
const unbound: StoreIdentity = {}
const nothing = Buffer.alloc(0)

export interface StoreRequestsOptions extends NodePoolsOptions {
  /** How long a node may be silent while the client is waiting for it. */
  readonly silenceMsMax: number
  /** Signs every request. Stores can require that. */
  readonly clusterSecret?: Secret | undefined
}

export interface StoreRequest extends NodeRequest {
  /** CRC-32 of the body, as eight hex digits. Required when requests are signed, unless the body is still arriving. */
  readonly checksum?: string | undefined
  readonly isArriving?: boolean | undefined
}

export interface WholeOptions {
  /** The body is read only up to this size. */
  readonly answerBytesMax: number
  /**
   * Whether the node may get the request twice at any time. Otherwise undici sends the first one, because behind some proxies only a
   * full HTTP client can parse the responses.
   */
  readonly mayRepeat?: boolean | undefined
}

/** A request without a body whose response goes to an undici handler. */
export interface PassedOnRequest {
  readonly method: 'GET' | 'HEAD'
  readonly path: string
  readonly headers: Readonly<Record<string, string>>
}

export interface PassOnHandler extends Dispatcher.DispatchHandler {
  /** There is no controller if the request was not sent. */
  onResponseError(controller: Dispatcher.DispatchController | undefined, error: Error): void
}

export class StoreRequests {
  readonly #pools: NodePools
  readonly #connections: NodeConnections
  readonly #identities: StoreIdentities
  readonly #connectionsMax: number
  /** The addresses of the nodes that have sent a response with Content-Length. */
  readonly #plainNodes = new Set<string>()
  readonly #silenceMsMax: number
  readonly #clusterSecret: Secret | undefined
  #closed = false

  constructor({ silenceMsMax, clusterSecret, ...pools }: StoreRequestsOptions) {
    this.#pools = new NodePools(pools)
    this.#connections = new NodeConnections({ connectMs: pools.connectMs, silenceMsMax })
    this.#identities = new StoreIdentities({ connectMs: pools.connectMs, silenceMsMax })
    this.#connectionsMax = pools.connectionsPerNodeMax
    this.#silenceMsMax = silenceMsMax
    this.#clusterSecret = clusterSecret
  }

  /** Resolves with the head of the response. Throws like exchange(). */
  async ask(node: StoreNode, request: StoreRequest): Promise<NodeResponse> {
    return this.#exchange(node, request, await this.#sign(node, request))
  }

  /** Like ask() for a GET without headers, at less cost. A small body is a WholeBody. */
  async get(node: StoreNode, path: string): Promise<NodeResponse> {
    const request = { method: 'GET', path, headers: noHeaders } as const
    const errorOf = (cause: Error | undefined) =>
      nodeUnreachable(placeOf(node), cause?.message ?? 'it broke off', cause)
    const plain = await new Promise<NodeResponse | undefined>((resolve, reject) => {
      if (!this.askPlainly(node, request, new ResponseOpener({ resolve, reject, errorOf })))
        resolve(undefined)
    })
    return plain ?? this.ask(node, request)
  }

  /**
   * Resolves with the response and its body. Throws like exchange(). A body in memory is sent on a connection that costs less than
   * undici. If the connection was closed meanwhile, it is sent once more.
   */
  async requestWhole(
    node: StoreNode,
    request: StoreRequest,
    { answerBytesMax, mayRepeat = false }: WholeOptions,
  ): Promise<WholeResponse> {
    const headers = await this.#sign(node, request)
    const isPlain = mayRepeat || this.#plainNodes.has(node.url)
    const plain = isPlain
      ? await this.#requestPlainWhole(node, { ...request, headers }, answerBytesMax)
      : undefined
    if (plain !== undefined) return plain
    const response = await this.#exchange(node, request, headers)
    const length = response.headers['content-length']
    if (length !== undefined) this.#plainNodes.add(node.url)
    // Reading the end of a stream costs as much as some entire requests.
    const body = length === '0' ? nothing : await readBytes(response.body, answerBytesMax)
    return { status: response.status, headers: response.headers, body, release: () => undefined }
  }

  async #requestPlainWhole(
    node: StoreNode,
    { method, path, headers, body, signal }: StoreRequest,
    answerBytesMax: number,
  ): Promise<WholeResponse | undefined> {
    const request = body?.pieces && linesOf(method, path, headers)
    if (request === undefined) return undefined
    const { url } = node
    const options = {
      url,
      request,
      body: body?.pieces,
      linesMax: this.#connectionsMax,
      answerBytesMax,
      signal,
    }
    try {
      return await requestWhole(this.#connections, options)
    } catch (error) {
      if (signal?.aborted === true) throw signal.reason
      throw nodeUnreachable(placeOf(node), (error as Error).message, error)
    }
  }

  /** Returns the headers with the signature. */
  async #sign(node: StoreNode, request: StoreRequest): Promise<Readonly<Record<string, string>>> {
    const { method, path, headers, checksum, body } = request
    this.#requireOpen(node)
    if (!targetPattern.test(path)) {
      const message = `${JSON.stringify(path)} is no request target`
      throw new ClusterError('NODE_REFUSED', message, { nodeId: node.id, status: 400, code: 'BAD_REQUEST' })
    }
    const secret = this.#clusterSecret
    const { storeUuid } = this.#identityFor(node, path) ?? (await this.identityOf(node, request.signal))
    const needsMac = secret !== undefined && storeUuid !== undefined && body !== undefined
    if (needsMac && request.isArriving === true) {
      const { seal, sizeBytes } = body.sealBehind(secret)
      const longer = { ...headers, 'Content-Length': String(sizeBytes) }
      return signRequest(secret, { method, path, headers: longer, sizeBytes, seal }, storeUuid)
    }
    const seal = needsMac ? await body.seal(secret) : undefined
    // Field by field, here and in passOn(): V8 makes slow objects of several spreads.
    const toSign = { method, path, headers, sizeBytes: body?.sizeBytes, checksum, seal }
    return signRequest(secret, toSign, storeUuid)
  }

  /** What to sign for. Queries the store if the model has no UUID for it. Throws NODE_AWAY, NODE_REFUSED and the signal's reason. */
  async identityOf(node: StoreNode, signal?: AbortSignal): Promise<StoreIdentity> {
    this.#requireOpen(node)
    const identity = this.#identities.known(node) ?? (await this.#identities.query(node, signal))
    this.#requireOpen(node)
    return identity
  }

  /** Undefined if the request has to wait for identityOf(). */
  #identityFor(node: StoreNode, path: string): StoreIdentity | undefined {
    if (this.#clusterSecret === undefined) return unbound
    // This request is for whichever store is at the address. Repeated elsewhere, it reveals and changes nothing.
    if (node.storeUuid === undefined && path.startsWith(`${identityTarget}?`)) return unbound
    return this.#identities.known(node)
  }

  #requireOpen(node: StoreNode): void {
    if (this.#closed) throw nodeUnreachable(placeOf(node), 'the client to it is closed')
  }

  #exchange(
    node: StoreNode,
    { method, path, body, signal }: StoreRequest,
    headers: Readonly<Record<string, string>>,
  ): Promise<NodeResponse> {
    const { nodeText, nodeId } = placeOf(node)
    return exchange(
      { pool: this.#pools.get(node.url), nodeText, nodeId, silenceMsMax: this.#silenceMsMax },
      { method, path, headers, body, signal },
    )
  }

  /** For responses that are passed on as they arrive. undici enforces the idle timeout; it is accurate to half a second. */
  passOn(node: StoreNode, request: PassedOnRequest, handler: PassOnHandler): void {
    const { method, path } = request
    const identity = this.#identityFor(node, path)
    if (identity === undefined) {
      this.identityOf(node)
        .then(() => this.passOn(node, request, handler))
        .catch((error: unknown) => handler.onResponseError(undefined, error as Error))
      return
    }
    const headers = signRequest(this.#clusterSecret, request, identity.storeUuid)
    const silenceMsMax = this.#silenceMsMax
    // undici reads 17 properties of this object.
    const options = {
      method,
      path,
      headers,
      headersTimeout: silenceMsMax,
      bodyTimeout: silenceMsMax,
      reset: false,
    }
    this.#pools.get(node.url).dispatch(options, handler)
  }

  /**
   * Sends a request without headers on a connection that costs less than one of undici. Returns false if that is not possible, as for
   * TLS.
   */
  askPlainly(
    node: StoreNode,
    { method, path }: Pick<PassedOnRequest, 'method' | 'path'>,
    handler: ResponseHandler,
  ): boolean {
    if (this.#closed || !targetPattern.test(path)) return false
    const identity = this.#identityFor(node, path)
    if (identity === undefined) {
      this.identityOf(node).then(
        () => this.askPlainly(node, { method, path }, handler) || handler.onFailure(undefined),
        (error: unknown) => handler.onFailure(error as Error),
      )
      return true
    }
    const signed = signRequest(this.#clusterSecret, { method, path, headers: noHeaders }, identity.storeUuid)
    const lines = linesOf(method, path, signed)
    const options = { isHead: method === 'HEAD', taker: handler, body: undefined }
    return lines !== undefined && this.#connections.ask(node.url, lines, options)
  }

  /** Closes every connection. Requests in flight fail with NODE_AWAY. Idempotent. */
  async close(): Promise<void> {
    this.#closed = true
    this.#connections.close()
    await Promise.all([this.#pools.close(), this.#identities.close()])
  }
}

function placeOf(node: StoreNode) {
  return { nodeText: showNode(node), nodeId: node.id }
}

/** Undefined if a header cannot be sent. */
function linesOf(
  method: string,
  path: string,
  headers: Readonly<Record<string, string>>,
): string | undefined {
  let lines = `${method} ${path} HTTP/1.1\r\n`
  for (const name in headers) {
    const line = `${name}: ${headers[name]}`
    if (!headerPattern.test(line)) return undefined
    lines += `${line}\r\n`
  }
  return lines
}

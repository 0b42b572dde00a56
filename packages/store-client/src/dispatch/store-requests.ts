// Everything that talks to a store does it through dispatch(). It checks the request, finds the store's identity, signs the request if
// there is a cluster secret, and chooses the transport.
import {
  ClusterError,
  daemonSignatureHeader,
  type Fence,
  fenceHeader,
  formatFence,
  identityTarget,
  metadataToSign,
  protocolHeader,
  protocolNumber,
  type Secret,
  signDaemonRequest,
  trimHeaderValue,
} from '@backpack/protocol'
import { hasFixedUuid, type NodeResponse, type StoreNode } from '../node-client.js'
import { nodeUnreachable } from '../node-responses.js'
import { type DirectStores, DirectTransport } from '../transports/direct-transport.js'
import type { ExpectedPeer } from '../transports/peer-proof.js'
import { SocketTransport } from '../transports/socket-transport.js'
import type {
  ConnectionLimits,
  RequestController,
  ResponseHandler,
  Transport,
  TransportRequest,
} from '../transports/transport.js'
import { UndiciTransport } from '../transports/undici-transport.js'
import { Exchange, type StoreRequest } from './exchange.js'
import { NodeLoad } from './node-load.js'
import { StreamHandler, WholeHandler, type WholeResponse } from './handlers.js'
import type { StoreFences } from './store-fences.js'
import { StoreIdentities, type StoreIdentity } from './store-identities.js'
import { diskTargetPattern, type DiskWatch, watchEveryMs } from './disk-watch.js'
import { signingTimeFor } from './store-clocks.js'

/** A request target: a slash, then only printable ASCII. Any other character could smuggle in a second request. */
const targetPattern = /^\/[\u0021-\u007e]*$/

const identityQuery = `${identityTarget}?`
/** By these requests, daemons notice and recognise a store with another disk. */
const anyDiskPattern = /^\/-\/(?:stats|lineage|identity)\b/
const ownProtocol = String(protocolNumber)
const noop = () => undefined
const unbound: StoreIdentity = {}

export interface StoreRequestsOptions extends ConnectionLimits {
  /** How long a node may be silent while the client is waiting for it. */
  readonly silenceMsMax: number
  /** How many requests a node gets at once, apart from long or paused downloads. Further ones are sent later. Default: no limit. */
  readonly slotsPerNode?: number | undefined
  /** Signs every request. The peer of each connection must prove it first, or counts as unreachable. */
  readonly clusterSecret?: Secret | undefined
  /** For an address that a user has given, which may be a coordinator's. Only a node with a UUID must then prove the secret. */
  readonly trustsUnidentified?: boolean | undefined
  readonly fences?: StoreFences | undefined
  /** The stores of this process, which are called without HTTP. */
  readonly directStores?: DirectStores | undefined
  /** Without it, a node that is silent counts as unreachable, whatever the reason. */
  readonly diskWatch?: DiskWatch | undefined
}

export class StoreRequests {
  /** In the order in which they are tried. */
  readonly #allTransports: readonly Transport[]
  readonly #undiciOnly: readonly Transport[]
  readonly #direct: readonly [DirectTransport] | readonly []
  readonly #identities: StoreIdentities
  /** The addresses of the nodes that have sent a whole response with Content-Length. */
  readonly #announcesLength = new Set<string>()
  /** By the address of the node. */
  readonly #loads = new Map<string, NodeLoad>()
  readonly #silenceMsMax: number
  readonly #slotsPerNode: number | undefined
  readonly #clusterSecret: Secret | undefined
  readonly #trustsUnidentified: boolean
  readonly #fences: StoreFences | undefined
  readonly #diskWatch: DiskWatch | undefined
  /** Node keeps a list for each length of timer. Without this entry it would build and drop that of the deadlines for every request. */
  readonly #timerListKeeper: NodeJS.Timeout
  #closed = false

  constructor(options: StoreRequestsOptions) {
    const { silenceMsMax, slotsPerNode, clusterSecret, fences, directStores, diskWatch, ...limits } = options
    this.#diskWatch = diskWatch
    this.#direct = directStores === undefined ? [] : [new DirectTransport(directStores)]
    this.#undiciOnly = [new UndiciTransport(limits)]
    this.#allTransports = [new SocketTransport(limits), ...this.#undiciOnly]
    this.#identities = new StoreIdentities({ connectMs: limits.connectMs, silenceMsMax })
    this.#silenceMsMax = silenceMsMax
    this.#slotsPerNode = slotsPerNode
    this.#clusterSecret = clusterSecret
    this.#trustsUnidentified = options.trustsUnidentified === true
    this.#fences = fences
    this.#timerListKeeper = setInterval(noop, diskWatch === undefined ? silenceMsMax : watchEveryMs).unref()
  }

  /** Never throws. The handler gets the errors of an Exchange, possibly before this returns. */
  dispatch(node: StoreNode, request: StoreRequest, handler: ResponseHandler): RequestController {
    let load = this.#loads.get(node.url)
    if (load === undefined) this.#loads.set(node.url, (load = new NodeLoad(this.#slotsPerNode)))
    const exchange = new Exchange(node, request, handler, this.#silenceMsMax, load)
    const { path, signal } = request
    // No disk explains the silence about other targets. They get a watch without verdicts, so that their time is counted in steps too.
    if (this.#diskWatch !== undefined)
      exchange.diskWatch = diskTargetPattern.test(path) ? this.#diskWatch : noop
    try {
      this.#requireOpen(node)
      if (!targetPattern.test(path)) {
        const message = `${JSON.stringify(path)} is not a valid request target`
        throw new ClusterError('NODE_REFUSED', message, { nodeId: node.id, status: 400, code: 'BAD_REQUEST' })
      }
      signal?.throwIfAborted()
      const isRead = request.method === 'GET' || request.method === 'HEAD'
      const fence = isRead ? this.#fences?.ofRead(path) : request.fence
      if (fence !== undefined) exchange.fences = this.#fences
      if (this.#direct[0]?.reaches(node) === true) {
        const fenced = fence === undefined ? request : withFence(request, fence)
        exchange.send(request.isArriving === true ? { ...fenced, checksum: undefined } : fenced, this.#direct)
        return exchange
      }
      const identity = this.#identityFor(node, path)
      if (identity !== undefined && !this.#readsBodyToSign(request, identity))
        this.#send(exchange, identity, fence)
      else void this.#prepareAndSend(exchange, identity, fence)
    } catch (error) {
      exchange.abort(error)
    }
    return exchange
  }

  /** Resolves with the head of the response. If the request may be repeated freely, a small body is awaited, and is a WholeBody. */
  request(node: StoreNode, request: StoreRequest): Promise<NodeResponse> {
    return new Promise((resolve, reject) => {
      this.dispatch(node, request, new StreamHandler({ resolve, reject }, request.mayRepeat === 'freely'))
    })
  }

  /** Resolves with the response and at most `bytesMax` of its body. */
  async requestWhole(node: StoreNode, request: StoreRequest, bytesMax: number): Promise<WholeResponse> {
    const response = await new Promise<WholeResponse>((resolve, reject) => {
      this.dispatch(node, request, new WholeHandler({ resolve, reject }, bytesMax))
    })
    if (response.headers['content-length'] !== undefined) this.#announcesLength.add(node.url)
    return response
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
    if (node.storeUuid === undefined && path.startsWith(identityQuery)) return unbound
    return this.#identities.known(node)
  }

  #requireOpen(node: StoreNode): void {
    if (this.#closed) throw nodeUnreachable(node, 'the client for it is closed')
  }

  /** Whether a stream must be read for its MAC before the request can be signed. */
  #readsBodyToSign({ body, isArriving }: StoreRequest, { storeUuid }: StoreIdentity): boolean {
    return storeUuid !== undefined && body !== undefined && body.pieces === undefined && isArriving !== true
  }

  /** Never rejects. */
  async #prepareAndSend(
    exchange: Exchange,
    known: StoreIdentity | undefined,
    fence: Fence | undefined,
  ): Promise<void> {
    const { node, request } = exchange
    try {
      const identity = known ?? (await this.identityOf(node, request.signal))
      const secret = this.#clusterSecret
      if (secret !== undefined && this.#readsBodyToSign(request, identity))
        await request.body?.readMac(secret)
      this.#requireOpen(node)
      this.#send(exchange, identity, fence)
    } catch (error) {
      exchange.abort(error)
    }
  }

  /**
   * The socket transport costs less, but may send a request twice: after a stale connection, or if only undici can parse the response.
   * Behind some proxies that holds for every response.
   */
  #send(exchange: Exchange, { storeUuid }: StoreIdentity, fence: Fence | undefined): void {
    const { node } = exchange
    const { mayRepeat } = exchange.request
    const request = fence === undefined ? exchange.request : withFence(exchange.request, fence)
    const secret = this.#clusterSecret
    const isRepeatable =
      mayRepeat === 'freely' || (mayRepeat === 'rarely' && this.#announcesLength.has(node.url))
    exchange.send(
      secret === undefined
        ? withUuidCheck(request, node)
        : signRequest(secret, request, storeUuid, this.#peerFor(exchange, { secret, storeUuid })),
      isRepeatable ? this.#allTransports : this.#undiciOnly,
    )
  }

  /** The caller checks the response about an identity itself. The statistics of a store with a new disk are how its new UUID is found. */
  #peerFor({ node, request: { path } }: Exchange, peer: ExpectedPeer): ExpectedPeer | undefined {
    if (path.startsWith(identityQuery)) return undefined
    if (this.#trustsUnidentified && node.storeUuid === undefined) return undefined
    return path === '/-/stats' && !hasFixedUuid(node) ? { ...peer, storeUuid: undefined } : peer
  }

  /** Closes every connection. Requests in flight fail with NODE_AWAY. Idempotent. */
  async close(): Promise<void> {
    this.#closed = true
    clearInterval(this.#timerListKeeper)
    await Promise.all(
      [...this.#direct, ...this.#allTransports, this.#identities].map(async (each) => each.close()),
    )
  }
}

/** A separate store starts even without its disk. It must not serve until a daemon has recorded that, and published its new UUID. */
function withUuidCheck(request: TransportRequest, node: StoreNode): TransportRequest {
  const { method, path, headers, body } = request
  if (node.storeUuid === undefined || hasFixedUuid(node) || anyDiskPattern.test(path)) return request
  return { method, path, headers, body, peer: node }
}

function withFence(
  { method, path, headers, body, checksum, isArriving }: StoreRequest,
  fence: Fence,
): StoreRequest {
  const fenced: Record<string, string> = Object.assign({}, headers)
  fenced[fenceHeader] = formatFence(fence)
  fenced[protocolHeader] = ownProtocol
  return {
    method,
    path,
    headers: fenced,
    body,
    checksum,
    isArriving,
  }
}

/**
 * Send it within five minutes: then the signature expires. It covers the fence, the metadata of a PUT, and Content-Type and X-Backpack-Version if
 * they are spelled exactly like this. Only a store with a UUID gets a MAC of the body.
 */
function signRequest(
  secret: Secret,
  { method, path, headers, body, checksum, isArriving }: StoreRequest,
  storeUuid: string | undefined,
  peer: ExpectedPeer | undefined,
): TransportRequest {
  const hasMac = storeUuid !== undefined && body !== undefined
  const trailing = hasMac && isArriving === true ? body.appendMac(secret) : undefined
  const signature = signDaemonRequest(
    secret,
    {
      method,
      target: path,
      sizeBytes: trailing?.sizeBytes ?? body?.sizeBytes ?? 0,
      checksum: trailing === undefined ? checksum : undefined,
      seal: trailing?.nonce ?? (hasMac ? body.mac(secret) : undefined),
      storeUuid,
      version: headers['X-Backpack-Version'],
      contentType: headers['Content-Type'] && trimHeaderValue(headers['Content-Type']),
      metadata: method === 'PUT' ? metadataToSign(headers) : undefined,
      fence: headers[fenceHeader],
    },
    signingTimeFor(storeUuid),
  )
  const signed: Record<string, string> = Object.assign({}, headers)
  signed[protocolHeader] = ownProtocol
  signed[daemonSignatureHeader] = signature
  if (trailing !== undefined) signed['Content-Length'] = String(trailing.sizeBytes)
  return { method, path, headers: signed, body, peer }
}

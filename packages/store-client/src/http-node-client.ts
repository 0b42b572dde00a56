// Talks to store nodes over HTTP, with one connection pool per node. Redirects are not followed: a store sends none, and only the
// model decides which node gets a request.
import {
  namespaceInPath,
  checksumOfBytes,
  ClusterError,
  type Fence,
  headerLines,
  headersOfMetadata,
  trailingDeadlineBytes,
  unverifiedHeader,
  type Secret,
} from '@backpack/protocol'
import { parseJson, problemsOf } from '@backpack/system'
import type { Readable } from 'node:stream'
import { batchedBytesMax, recordOf, BatchedRequests } from './batches/batched-requests.js'
import {
  blobOf,
  drain,
  nodeUnreachable,
  notAStore,
  presentVersion,
  readText,
  errorResponseBytesMax,
  errorIn,
  errorResponseOf,
  versionOf,
} from './node-responses.js'
import { protocolMismatchIn } from './transports/peer-proof.js'
import { identifyStore, unlessAborted } from './dispatch/store-identities.js'
import { NameLookups } from './batches/name-lookups.js'
import type {
  Absence,
  DeleteNodeResult,
  GetResult,
  HeadResult,
  FenceResult,
  NodeClient,
  NodeResponse,
  NodeVersions,
  PeekResult,
  PutNodeOptions,
  PutNodeResult,
  ResendableBody,
  StoreNode,
  UndeleteNodeOptions,
  UndeleteNodeResult,
  WriteFence,
} from './node-client.js'
import { PhotoBatches } from './batches/photo-batches.js'
import { sendBatch } from './batches/send-batch.js'
import { SentBody, type Trailer } from './dispatch/sent-body.js'
import type { StoreRequest } from './dispatch/exchange.js'
import { StoreFences } from './dispatch/store-fences.js'
import { StoreRequests } from './dispatch/store-requests.js'
import type { DirectStores } from './transports/direct-transport.js'
import { StoreHistoryClient } from './history/store-history.js'
import { StoredVariants } from './operations/stored-variants.js'
import { undeletedIn, undeletePath, versionsIn } from './operations/undelete-responses.js'
import * as z from 'zod'
import type { DiskWatch } from './dispatch/disk-watch.js'

const jsonBytesMax = 16 * 1024 * 1024
/** More than the largest page, with its hidden names and every character escaped. */
const namesBytesMax = 256 * 1024 * 1024

const optionsSchema = z.strictObject({
  /** Further requests to the node wait for a connection, within their deadline. */
  connectionsPerNodeMax: z.int().min(1).max(1024).default(64),
  connectMs: z.int().min(1).default(2_000),
  /** How long a node may be silent while the client is waiting for it. */
  idleMs: z.int().min(1).default(5_000),
})

export type HttpNodeClientOptions = z.input<typeof optionsSchema> & {
  /** Signs every request. Stores can require that. */
  readonly clusterSecret?: Secret | undefined
  /** Also reads blobs that an unverified store does not serve until it has been compared. For the process that compares. */
  readonly readsUnverified?: boolean | undefined
  /** The source of the model version. Default: requests have none. */
  readonly fences?: StoreFences | undefined
  /** The stores of this process, which are called without HTTP. */
  readonly directStores?: DirectStores | undefined
  readonly diskWatch?: DiskWatch | undefined
}

export class HttpNodeClient implements NodeClient {
  /** For photos. A store serves them faster on connections that have carried no other requests. */
  readonly #requests: StoreRequests
  readonly #others: StoreRequests
  readonly #clusterSecret: Secret | undefined
  readonly #readHeaders: Readonly<Record<string, string>>
  readonly #batches: StoreRequests
  /** Listings and lookups on the disk. They also have a fast path, and can take long, so others must not wait for their connections. */
  readonly #longReads: StoreRequests
  readonly #batched: BatchedRequests<PutNodeResult>
  readonly #lookups: NameLookups
  readonly #fences: StoreFences
  /** By address: the queries for a store's clock that are in flight. */
  readonly #clockQueries = new Map<string, Promise<unknown>>()
  /** For callers that know in advance which photos to copy from one store to another. */
  readonly batches: PhotoBatches
  readonly variants: StoredVariants
  readonly history: StoreHistoryClient

  /** Throws INVALID_OPTIONS. */
  constructor({
    clusterSecret,
    readsUnverified = false,
    fences = new StoreFences(),
    directStores,
    diskWatch,
    ...options
  }: HttpNodeClientOptions = {}) {
    this.#readHeaders = readsUnverified ? { [unverifiedHeader]: 'show' } : {}
    const parsed = optionsSchema.safeParse(options)
    if (!parsed.success)
      throw new ClusterError('INVALID_OPTIONS', problemsOf(parsed.error, 'options').join('; '))
    const { idleMs: silenceMsMax, ...pools } = parsed.data
    const shared = { ...pools, silenceMsMax, clusterSecret, fences, directStores, diskWatch }
    this.#requests = new StoreRequests(shared)
    this.#others = new StoreRequests(shared)
    const batches = new StoreRequests(shared)
    this.#batches = batches
    this.#longReads = new StoreRequests(shared)
    this.variants = new StoredVariants(this.#others)
    this.history = new StoreHistoryClient(this.#others, fences)
    this.batches = new PhotoBatches({ requests: batches, routed: this.#others })
    this.#batched = new BatchedRequests((node, records) => sendBatch(batches, node, records), {
      pausesAfterRefusal: true,
    })
    this.#lookups = new NameLookups({
      requests: { memory: batches, disk: this.#longReads },
      client: this,
      fences,
      directStores,
    })
    this.#fences = fences
    this.#clusterSecret = clusterSecret
  }

  async head(node: StoreNode, path: string, signal?: AbortSignal): Promise<HeadResult> {
    const response = await this.#request(node, { method: 'HEAD', path, headers: this.#readHeaders, signal })
    if (response.status !== 200) return this.#absent(node, response)
    await drain(response)
    return { outcome: 'found', blob: blobOf(node, response) }
  }

  async lookUp(node: StoreNode, name: string, variantKey?: string): Promise<HeadResult> {
    const result = await this.peek(node, name, variantKey)
    return result.outcome === 'on disk' ? this.lookUpOnDisk(node, name, variantKey) : result
  }

  isDirect(node: StoreNode): boolean {
    return this.#lookups.isDirect(node)
  }

  lacks(node: StoreNode, name: string, fences?: boolean): boolean {
    return this.#lookups.lacks(node, name, fences)
  }

  fenceName(node: StoreNode, name: string): Promise<FenceResult> {
    return this.#lookups.fenceName(node, name)
  }

  peek(node: StoreNode, name: string, variantKey?: string): Promise<PeekResult> {
    return this.#lookups.peek(node, name, variantKey)
  }

  lookUpOnDisk(node: StoreNode, name: string, variantKey?: string): Promise<HeadResult> {
    return this.#lookups.lookUpOnDisk(node, name, variantKey)
  }

  /** The stream fails with NODE_AWAY when it is read and the node sends nothing for `idleMs`. */
  async get(node: StoreNode, path: string, signal?: AbortSignal): Promise<GetResult> {
    const response = await this.#request(node, { method: 'GET', path, headers: this.#readHeaders, signal })
    if (response.status !== 200) return this.#absent(node, response)
    try {
      return { outcome: 'found', blob: blobOf(node, response), body: response.body }
    } catch (error) {
      response.body.destroy()
      throw error
    }
  }

  /**
   * Small photos are batched if the store is busy with others. An error of the body's source is thrown unchanged.
   * Throws TypeError when a request must be signed and has no checksum.
   */
  async put(
    node: StoreNode,
    path: string,
    body: ResendableBody,
    options: PutNodeOptions,
  ): Promise<PutNodeResult> {
    const { checksum, metadata, signal } = options
    if (this.#clusterSecret !== undefined && checksum === undefined) {
      throw new TypeError('A body must come with its checksum when requests are signed')
    }
    if (options.isArriving === true && !Buffer.isBuffer(body) && !this.#takesArriving(node, options)) {
      const whole = { isArriving: false, checksum: await checksumOfBytes(body()), finalMetadata: undefined }
      options = { ...options, ...whole, metadata: options.finalMetadata?.() ?? metadata }
    }
    return this.#write(node, { path, fence: options.fence, signal }, (fence, mayBatch) => {
      const alone = () => this.#putAlone(node, { path, body, fence }, options)
      if (!mayBatch || !Buffer.isBuffer(body) || body.length > batchedBytesMax) return alone()
      return this.#batched.request(node, {
        recordOf: () => recordOf(path, body, options, fence),
        alone,
        signal,
      })
    })
  }

  /** Metadata trails a body only with a fence, and a MAC needs the store's UUID. Otherwise the store gets the body when that has arrived. */
  #takesArriving(node: StoreNode, { fence, finalMetadata }: PutNodeOptions): boolean {
    if (finalMetadata !== undefined && fence === undefined) return false
    return this.#clusterSecret === undefined || node.storeUuid !== undefined
  }

  #write<Result>(
    node: StoreNode,
    {
      path,
      fence,
      signal,
    }: { path: string; fence: WriteFence | undefined; signal?: AbortSignal | undefined },
    send: (fence: Fence | undefined, mayBatch: boolean) => Promise<Result>,
  ): Promise<Result> {
    if (fence === undefined) return send(undefined, true)
    return this.#fences.write(node, { path, fence, send, queryStats: () => this.#queryClock(node, signal) })
  }

  /** Concurrent writes share one request. */
  async #queryClock(node: StoreNode, signal: AbortSignal | undefined): Promise<unknown> {
    signal?.throwIfAborted()
    const { url } = node
    const query =
      this.#clockQueries.get(url) ??
      this.getJson(node, '/-/stats').finally(() => this.#clockQueries.delete(url))
    this.#clockQueries.set(url, query)
    return unlessAborted(query, signal)
  }

  async #putAlone(
    node: StoreNode,
    { path, body, fence }: { path: string; body: ResendableBody; fence: Fence | undefined },
    {
      sizeBytes,
      contentType,
      version,
      checksum,
      isArriving,
      metadata,
      finalMetadata,
      signal,
      fence: planned,
    }: PutNodeOptions,
  ): Promise<PutNodeResult> {
    let trailer: Trailer | undefined
    // The deadline of a body that is still arriving is known only at its end.
    if (
      isArriving === true &&
      !Buffer.isBuffer(body) &&
      planned !== undefined &&
      fence?.deadline !== undefined
    ) {
      const metadataBytes = finalMetadata && headerLines(metadata?.headers ?? {}).length
      fence = { ...fence, deadline: { clock: fence.deadline.clock, atMs: undefined, metadataBytes } }
      trailer = {
        sizeBytes: trailingDeadlineBytes + (metadataBytes ?? 0),
        bytes: () =>
          Buffer.concat([
            this.#fences.trailerOf(node, planned),
            headerLines(finalMetadata?.()?.headers ?? {}),
          ]),
      }
    } else if (finalMetadata !== undefined) {
      // The store would keep the placeholders.
      throw new TypeError('Only a body that is arriving can have final metadata')
    }
    const sent = new SentBody(body, sizeBytes, trailer)
    const plain = {
      'Content-Length': String(sent.sizeBytes),
      ...(contentType === undefined ? {} : { 'Content-Type': contentType }),
      ...versionHeader(version),
    }
    const headers = metadata === undefined ? plain : { ...plain, ...headersOfMetadata(metadata) }
    const request = {
      method: 'PUT',
      path,
      headers,
      body: sent,
      checksum,
      isArriving,
      signal,
      fence,
      mayRepeat: 'rarely',
    } as const
    const response = await this.#requestsFor(request).requestWhole(node, request, errorResponseBytesMax)
    const { status } = response
    const text = response.body.toString('utf8')
    response.release()
    if (status !== 201 && status !== 204 && status !== 409) throw errorIn(node, status, text)
    if (status === 409) return { outcome: 'older', version: presentVersion(response.headers) }
    return { outcome: 'stored', created: status === 201, ...versionOf(node, status, response.headers) }
  }

  async delete(
    node: StoreNode,
    path: string,
    version?: string,
    signal?: AbortSignal,
    planned?: WriteFence,
  ): Promise<DeleteNodeResult> {
    const headers = versionHeader(version)
    return this.#write(node, { path, fence: planned, signal }, (fence) =>
      this.#deleteAt(node, { method: 'DELETE', path, headers, signal, fence }),
    )
  }

  async #deleteAt(node: StoreNode, request: StoreRequest): Promise<DeleteNodeResult> {
    const response = await this.#request(node, request)
    const { status } = response
    if (status !== 204 && status !== 404 && status !== 409) throw await errorResponseOf(node, response)
    await drain(response)
    const present = presentVersion(response.headers)
    if (status === 404) return { outcome: 'missing' }
    if (status === 409) return { outcome: 'older', version: present }
    if (present === undefined) throw notAStore(node, status, 'no X-Backpack-Version')
    return { outcome: 'deleted', version: present }
  }

  async deletedVersions(node: StoreNode, path: string, signal?: AbortSignal): Promise<NodeVersions> {
    const request = { method: 'GET', path: undeletePath(path), headers: {}, signal } as const
    return versionsIn(node, await this.#request(node, request))
  }

  undelete(node: StoreNode, path: string, options: UndeleteNodeOptions): Promise<UndeleteNodeResult> {
    return this.#write(node, { path, fence: options.fence }, (fence) =>
      this.#undeleteAt(node, { path, fence }, options),
    )
  }

  async #undeleteAt(
    node: StoreNode,
    { path, fence }: { path: string; fence: Fence | undefined },
    { version, newVersion }: UndeleteNodeOptions,
  ): Promise<UndeleteNodeResult> {
    const options = Buffer.from(JSON.stringify({ version }))
    const response = await this.#request(node, {
      method: 'POST',
      path: undeletePath(path),
      headers: {
        'Content-Length': String(options.length),
        'Content-Type': 'application/json',
        ...versionHeader(newVersion),
      },
      body: new SentBody(options, options.length),
      checksum: await checksumOfBytes(options),
      fence,
    })
    return undeletedIn(node, response)
  }

  async getJson(node: StoreNode, target: string, signal?: AbortSignal, form?: 'full'): Promise<unknown> {
    if (target !== '/-/stats') return this.#readJson(node, target, await this.getStream(node, target, signal))
    const headers = form === 'full' ? {} : { Prefer: 'return=minimal' }
    const request = { method: 'GET', path: target, headers, signal } as const
    const json = await this.#readJson(node, target, await this.#openOwn(node, request))
    // A coordinator, or another server that accepts photos, has no `usedBytes`.
    const mismatch =
      typeof json === 'object' && 'usedBytes' in (json ?? {}) ? protocolMismatchIn(json) : undefined
    if (mismatch !== undefined) throw nodeUnreachable(node, mismatch)
    this.#fences.noteStats(node, json)
    return json
  }

  async post(node: StoreNode, target: string, signal?: AbortSignal, json?: object): Promise<unknown> {
    const data = json && Buffer.from(JSON.stringify(json))
    const content = data && {
      headers: { 'Content-Length': String(data.length), 'Content-Type': 'application/json' },
      body: new SentBody(data),
      checksum: await checksumOfBytes(data),
    }
    const request = { method: 'POST', path: target, signal, ...content } as const
    return this.#readJson(node, target, await this.#openOwn(node, request))
  }

  getStream(node: StoreNode, target: string, signal?: AbortSignal): Promise<Readable> {
    return this.#openOwn(node, { method: 'GET', path: target, signal })
  }

  async getNames(node: StoreNode, query: string): Promise<string> {
    const request = { method: 'GET', path: `/-/names?${query}`, headers: {}, mayRepeat: 'freely' } as const
    const response = await this.#longReads.requestWhole(node, request, namesBytesMax)
    const text = response.body.toString('utf8')
    response.release()
    if (response.status !== 200) throw errorIn(node, response.status, text)
    return text
  }

  async identify({ id, url }: StoreNode, signal?: AbortSignal): Promise<string | undefined> {
    const secret = this.#clusterSecret
    // Signed for any store, because it may be another one than before.
    return secret && identifyStore(secret, (target) => this.getJson({ id, url }, target, signal))
  }

  /** Closes every connection. Requests in flight fail with NODE_AWAY. Idempotent. */
  async close(): Promise<void> {
    await Promise.all(
      [this.#requests, this.#others, this.#batches, this.#longReads].map((each) => each.close()),
    )
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #openOwn(
    node: StoreNode,
    request: Omit<StoreRequest, 'headers'> & Partial<StoreRequest>,
  ): Promise<Readable> {
    const response = await this.#request(node, { headers: {}, ...request })
    if (response.status !== 200) throw await errorResponseOf(node, response)
    return response.body
  }

  async #readJson(node: StoreNode, target: string, body: Readable): Promise<unknown> {
    const text = await readText(body, jsonBytesMax)
    const json = parseJson(text)
    if (json === undefined) throw notAStore(node, 200, `no JSON at ${target}`)
    return json
  }

  #request(node: StoreNode, request: StoreRequest): Promise<NodeResponse> {
    return this.#requestsFor(request).request(node, request)
  }

  #requestsFor({ method, path, isArriving, fence }: StoreRequest): StoreRequests {
    // The fast path of a store does not support a trailing MAC or deadline, and would give up the connection permanently.
    if (isArriving === true && (this.#clusterSecret !== undefined || fence !== undefined)) return this.#others
    const isOwn = path.startsWith('/-/') && namespaceInPath(path) === undefined
    return method === 'DELETE' || isOwn ? this.#others : this.#requests
  }

  async #absent(node: StoreNode, response: NodeResponse): Promise<Absence> {
    if (response.status !== 404 && response.status !== 410) throw await errorResponseOf(node, response)
    await drain(response)
    if (response.status === 404) return { outcome: 'missing' }
    const version = presentVersion(response.headers)
    const ended = response.headers['x-backpack-expires-at'] !== undefined
    return ended ? { outcome: 'deleted', version, ended } : { outcome: 'deleted', version }
  }
}

function versionHeader(version: string | undefined): Record<string, string> {
  return version === undefined ? {} : { 'X-Backpack-Version': version }
}

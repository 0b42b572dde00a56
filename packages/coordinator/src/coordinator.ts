// The library class: a coordinator from open to close. Like the listeners that it starts, it calls the core (core/core.ts).
import {
  anySignal,
  alertFormats,
  authorizationRule,
  isAuthorization,
  isWebhookUrl,
  lazily,
  webhookUrlRule,
  within,
} from '@backpack/system'
import {
  closeAll,
  type Closer,
  type ClusterSnapshot,
  type ClusterTree,
  type ReplicationQueue,
} from '@backpack/cluster-model'
import {
  type BlobHeaders,
  ClusterError,
  isReachable,
  metadataOfOptions,
  Secret,
  refuseDemands,
} from '@backpack/protocol'
import type { NodeBlob } from '@backpack/store-client'
import type { CombinedParts } from './api/combined/start-combined.js'
import type { CombinedListening, CombinedOptions, Listening, ListenOptions } from './api/common/open-port.js'
import { type GatewaySettings, withSettings } from './api/gateway/gateway-settings.js'
import type { GatewayListening } from './api/gateway/start-gateway.js'
import { startGenerationJob } from './api/images/generate/generation-job.js'
import { inspectOnDemand, watchBucketsOnDemand } from './api/images/inspect-on-demand.js'
import type { ImageContext } from './api/images/open-images.js'
import {
  type AlarmNews,
  type Bucket,
  type CoordinatorOptions,
  type Core,
  type DeleteReceipt,
  type ImageOptions,
  type OpenBlob,
  openCore,
  type PutReceipt,
  resolveOptions,
  type ShardVersions,
  type UndeleteReceipt,
} from './core/index.js'
import { libraryBucket } from './library-bucket.js'

export interface PutBlobOptions {
  /** Stored unchanged. If undefined, the store derives it from the name. */
  readonly contentType?: string
  /**
   * Cache-Control, Content-Disposition, Content-Encoding, Content-Language, Expires and `x-amz-meta-…`. Readers of the photo get
   * them with it.
   */
  readonly headers?: BlobHeaders
  /** From then on the photo counts as deleted. Milliseconds since 1970, rounded up to whole seconds. */
  readonly expiresAtMs?: number
  /** How many bytes the body must have. Default: any number. */
  readonly sizeBytes?: number
  /** To overwrite a blob: the shard that has it. */
  readonly shardId?: string
  /** How many nodes get it before the response. The others get it through the queue. Default: the option `copies` of the coordinator. */
  readonly copies?: number
}

export interface NotifyOptions {
  /** Gets a POST when an alarm begins or ends. Of the coordinators of a cluster that have one, only one sends. */
  readonly alertUrl?: string | undefined
  /** The body of an alert. Default: `json`. */
  readonly alertFormat?: 'json' | 'gotify' | 'google-chat' | undefined
  /** The header `Authorization` of alerts, such as `Bearer TOKEN`. It is never logged. Default: none. */
  readonly alertAuthorization?: string | undefined
  /** Gets a GET every minute while the coordinator is ready, every store is reachable, and no alarm is critical. */
  readonly heartbeatUrl?: string | undefined
}

export class Coordinator implements AsyncDisposable {
  readonly tree: ClusterTree
  readonly queue: ReplicationQueue
  readonly #core: Core
  readonly #gateway: GatewaySettings
  readonly #closers: Closer[]
  /** Whether requests to stores are signed with the cluster secret. */
  readonly #signs: boolean
  readonly #listening = new Set<Pick<Listening, 'drain'>>()
  /** Calls of the methods below that are in flight. */
  readonly #inFlight = new Set<Promise<unknown>>()
  readonly #closed = new AbortController()
  #closing: Promise<void> | undefined
  #otherMetrics: () => Promise<readonly string[]> = () => Promise.resolve([])
  /** The options of the first call count. */
  readonly #openImages = lazily(async (options: ImageOptions): Promise<ImageContext> => {
    const { openImages } = await import('./api/images/open-images.js')
    return openImages(this.#core, options, this.#closers)
  })

  private constructor(
    core: Core,
    { gateway, closers, signs }: { gateway: GatewaySettings; closers: Closer[]; signs: boolean },
  ) {
    this.tree = core.tree
    this.queue = core.status.queue
    this.#core = core
    this.#gateway = gateway
    this.#closers = closers
    this.#signs = signs
  }

  /**
   * Resolves when the model has been read. Throws INVALID_OPTIONS, TREE_AWAY, TREE_REFUSED, CLIENT_MISSING (a forced native ZooKeeper
   * client does not load) or SPOOL_FAILED, and leaves nothing open then.
   */
  static async open(options: CoordinatorOptions): Promise<Coordinator> {
    const gateway: GatewaySettings = { liveConfig: undefined }
    const resolved = withSettings(resolveOptions(options), gateway)
    const closers: Closer[] = []
    try {
      const core = await openCore(resolved, closers)
      const signs = resolved.clusterSecret !== undefined
      const coordinator = new Coordinator(core, { gateway, closers, signs })
      if (resolved.images !== undefined) await coordinator.#openImages(resolved.images)
      inspectOnDemand(core, () => coordinator.#openImages({}))
      watchBucketsOnDemand(core, () => coordinator.#openImages({}))
      // It ends with the listeners, so that it takes no stopped image process for the failure of a photo.
      if (resolved.mayLead)
        coordinator.#listening.add({ drain: startGenerationJob(core, () => coordinator.#openImages({})) })
      return coordinator
    } catch (error) {
      await closeAll(closers)
      throw error
    }
  }

  /** False while there is no cluster at this root. The coordinator waits for one. */
  get hasCluster(): boolean {
    return this.#core.status.hasCluster
  }

  /** @internal The current model. Frozen. */
  get snapshot(): ClusterSnapshot {
    return this.#core.snapshot()
  }

  /** @internal Whether a listener serves image variants without an allow-list. */
  get allowsAnyVariant(): boolean {
    return this.#core.served.allowsAnyVariant
  }

  /** @internal For a command that has opened a stopped server. */
  get core(): unknown {
    return this.#core
  }

  /** @internal Exports the metrics of the stores and the replicator in this process on the combined port. */
  exportMetrics(render: () => Promise<readonly string[]>): void {
    this.#otherMetrics = render
  }

  /**
   * Calls the listener when an alarm is raised or cleared. It must not throw. Returns a function that
   * unsubscribes it.
   */
  onAlarms(listener: (changes: AlarmNews) => void): () => void {
    return this.#core.status.alarms.onChanges(listener)
  }

  /**
   * Sends alerts and the heartbeat until the coordinator closes. Call it when the ports are open. The URLs are never logged. Throws
   * INVALID_OPTIONS and COORDINATOR_CLOSED.
   */
  notify({ alertUrl, alertFormat: format = 'json', alertAuthorization, heartbeatUrl }: NotifyOptions): void {
    this.#assertOpen()
    const secretOf = (name: string, url: string | undefined) => {
      if (url === undefined) return undefined
      if (isWebhookUrl(url)) return new Secret(url)
      throw new ClusterError('INVALID_OPTIONS', `${name}: must be ${webhookUrlRule}`)
    }
    if (!alertFormats.includes(format))
      throw new ClusterError('INVALID_OPTIONS', `alertFormat: must be one of ${alertFormats.join(', ')}`)
    if (alertAuthorization !== undefined && !isAuthorization(alertAuthorization))
      throw new ClusterError('INVALID_OPTIONS', `alertAuthorization: must be ${authorizationRule}`)
    const url = secretOf('alertUrl', alertUrl)
    const authorization = alertAuthorization === undefined ? undefined : new Secret(alertAuthorization)
    const drain = this.#core.status.notify(
      url && { url, format, authorization },
      secretOf('heartbeatUrl', heartbeatUrl),
    )
    // It ends with the listeners, so that the shutdown raises no alert.
    this.#listening.add({ drain })
  }

  /** The photos of a bucket, by their names alone. */
  bucket(name: string): Bucket {
    return libraryBucket(name, (operation) => this.#call(() => operation(this.#core.bucket(name))))
  }

  /** Stores a blob, with the guarantees and errors of handlePut(). Also throws COORDINATOR_CLOSED, COPIES_INVALID and HEADERS_INVALID. */
  async put(
    name: string,
    body: Uint8Array | AsyncIterable<Uint8Array>,
    options: PutBlobOptions = {},
  ): Promise<PutReceipt> {
    this.#assertOpen()
    refuseDemands(options)
    const { contentType, sizeBytes, shardId, copies } = options
    if (copies !== undefined && (!Number.isInteger(copies) || copies < 1)) {
      throw new ClusterError('COPIES_INVALID', 'copies must be a whole number, 1 or more')
    }
    const metadata = metadataOfOptions(options)
    const receive = () => this.#core.receiver.receiveFrom(body, sizeBytes)
    return this.#call(() => this.#core.put({ name, receive, contentType, metadata, shardId, copies }))
  }

  /** Returns the blob and a stream of its bytes. Undefined if it was deleted or all nodes report that they do not have it. */
  get(shardId: string, name: string): Promise<OpenBlob | undefined> {
    return this.#call(() => this.#core.shard(shardId).open(name))
  }

  head(shardId: string, name: string): Promise<NodeBlob | undefined> {
    return this.#call(() => this.#core.shard(shardId).head(name))
  }

  /** Deletes a blob on all nodes of its shard, like handleDelete(). */
  delete(shardId: string, name: string): Promise<DeleteReceipt> {
    return this.#call(() => this.#core.shard(shardId).delete(name))
  }

  /** Restores a deleted or overwritten blob on all nodes of its shard, like handleUndelete(). */
  undelete(
    shardId: string,
    name: string,
    { version }: { readonly version?: string | undefined } = {},
  ): Promise<UndeleteReceipt> {
    return this.#call(() => this.#core.shard(shardId).undelete(name, { version }))
  }

  /** Lists what undelete() could restore, and which nodes have it. Throws its errors. */
  deletedVersions(shardId: string, name: string): Promise<ShardVersions> {
    return this.#call(() => this.#core.shard(shardId).deletedVersions(name))
  }

  /**
   * Serves the HTTP API. Until it is drained, the tree lists this daemon; if the tree is unreachable, the entry is made later.
   * Rejects with the error of listen(2), such as EADDRINUSE.
   */
  async listen(options: ListenOptions): Promise<Listening> {
    const listening = await this.#listenPlain(options, { servesPhotos: true })
    if (!this.#signs && isReachable(options.host))
      this.#core.log.warn(
        { host: options.host },
        'listening on a non-loopback address without a cluster secret',
      )
    return listening
  }

  /** Like listen(), but serves only the routes below /-/ that `backpack-cluster` uses, and no photos. */
  listenAdmin(options: ListenOptions): Promise<Listening> {
    return this.#listenPlain(options, { servesPhotos: false })
  }

  /** Serves the buckets to clients of S3. Rejects with the error of listen(2), such as EADDRINUSE. */
  listenS3(options: ListenOptions): Promise<Listening> {
    return this.#start(async () => (await import('./api/s3/index.js')).startS3(this.#core, options))
  }

  /** Serves image variants, as configured by the option `images`. Rejects like listenS3(). */
  listenImages(options: ListenOptions): Promise<Listening> {
    return this.#start(async () => {
      const { startImages } = await import('./api/images/start-images.js')
      return startImages(this.#core, await this.#openImages({}), options)
    })
  }

  /**
   * Serves S3, variants, health checks, metrics and the console on one port. Rejects like listenS3(), or with
   * INVALID_OPTIONS if the certificate is unusable.
   */
  listenCombined(options: CombinedOptions): Promise<CombinedListening> {
    return this.#start(async () => {
      const { startCombined } = await import('./api/combined/start-combined.js')
      return startCombined(this.#core, await this.#combinedParts(), options)
    })
  }

  /** @internal For listeners in other processes. `start` gets the parts of a combined port. */
  listenWith<Started extends Listening>(start: (parts: unknown) => Promise<Started>): Promise<Started> {
    return this.#start(async () => start(await this.#combinedParts()))
  }

  /** Resolves when every shard serves reads and listings. Rejects with the reason of the signal, or with COORDINATOR_CLOSED. */
  whenReady({ signal }: { readonly signal?: AbortSignal | undefined } = {}): Promise<void> {
    return this.#core.status.readiness.wait(anySignal([this.#closed.signal, ...(signal ? [signal] : [])]))
  }

  /**
   * Serves the gateway and follows its configuration file until it is drained. Throws INVALID_OPTIONS with all problems of
   * the file, or if there is a gateway already. Rejects with the error of listen(2), such as EADDRINUSE.
   */
  async listenGateway({ configFile }: { readonly configFile: string }): Promise<GatewayListening> {
    return this.#start(async () => {
      // Imported only here: most coordinators have no gateway, and its modules take a while to load.
      const { startGateway } = await import('./api/gateway/start-gateway.js')
      return startGateway(this.#core, this.#gateway, configFile)
    })
  }

  /**
   * Drains the listeners, waits for calls in flight (at most drainMs) and closes what the coordinator opened. A tree or
   * queue that it was given stays open. Idempotent.
   */
  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #combinedParts(): Promise<CombinedParts> {
    const { openServerPages } = await import('./api/combined/server-pages.js')
    const loadConsole = lazily(() => import('./console/index.js'))
    return {
      openImages: () => this.#openImages({}),
      openPages: (context) =>
        openServerPages(context, {
          otherMetrics: () => this.#otherMetrics(),
          respondForConsole: async (own, request) => (await loadConsole()).handleConsoleRequest(own, request),
        }),
    }
  }

  #listenPlain(options: ListenOptions, kind: { readonly servesPhotos: boolean }): Promise<Listening> {
    return this.#start(async () =>
      (await import('./api/plain/start-plain.js')).startPlain(this.#core, options, kind),
    )
  }

  /** close() drains the listener if nobody has before. */
  #start<Started extends Pick<Listening, 'drain'>>(start: () => Promise<Started>): Promise<Started> {
    return this.#call(async () => {
      const listening = await start()
      // A close() that began meanwhile does not know this listener.
      if (this.#closing !== undefined) await listening.drain()
      this.#assertOpen()
      const drain = () => listening.drain().finally(() => this.#listening.delete(listening))
      this.#listening.add(listening)
      return { ...listening, drain }
    })
  }

  async #close(): Promise<void> {
    this.#closed.abort(new ClusterError('COORDINATOR_CLOSED', 'The coordinator is closed'))
    const calls = Promise.allSettled(this.#inFlight)
    await Promise.all([
      ...[...this.#listening].map((listening) => listening.drain()),
      within(this.#core.limits.drainMs, calls),
    ])
    await closeAll(this.#closers)
  }

  /** Throws COORDINATOR_CLOSED. close() waits for the call. */
  async #call<T>(start: () => Promise<T>): Promise<T> {
    this.#assertOpen()
    const call = start()
    this.#inFlight.add(call)
    try {
      return await call
    } finally {
      this.#inFlight.delete(call)
    }
  }

  #assertOpen(): void {
    this.#closed.signal.throwIfAborted()
  }
}

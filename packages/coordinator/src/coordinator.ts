// A coordinator from open to close. The operations are in handle-put.ts, handle-read.ts and handle-delete.ts.
import {
  closeAll,
  type Closer,
  type ClusterSnapshot,
  type ClusterTree,
  openCluster,
  type ReplicationQueue,
} from '@backpack/cluster-model'
import type { NodeBlob } from '@backpack/store-client'
import { ClusterError, metadataOfOptions, isReachable } from '@backpack/protocol'
import { hostname } from 'node:os'
import { setTimeout } from 'node:timers/promises'
import type { AlarmNews } from './core/alarms/alarm-news.js'
import { Readiness } from './core/status/readiness.js'
import type { Bucket } from './core/bucket/bucket.js'
import { openBucket } from './core/bucket/open-bucket.js'
import { type DeleteReceipt, handleDelete } from './core/delete/handle-delete.js'
import { handlePut, type PutReceipt } from './core/upload/handle-put.js'
import type { PutBlobOptions } from './core/upload/put-options.js'
import type { ImageOptions } from './core/image-options.js'
import { handleGet, handleHead, type OpenBlob } from './core/read/handle-read.js'
import {
  handleDeletedVersions,
  handleUndelete,
  type UndeleteReceipt,
} from './core/undelete/handle-undelete.js'
import type { ShardVersions } from './core/undelete/merge-versions.js'
import { type GatewaySettings, withSettings } from './api/gateway/gateway-settings.js'
import type { GatewayListening } from './api/gateway/start-gateway.js'
import type { CoordinatorContext } from './core/context.js'
import type { CombinedListening, CombinedOptions, Listening, ListenOptions } from './api/common/open-port.js'
import type { ImageContext } from './api/images/image-context.js'
import { makeContext } from './core/make-context.js'
import { type CoordinatorOptions, resolveOptions } from './core/options.js'
import { prepareSpool } from './core/receive/spool-file.js'
import { ShardSizes } from './core/nodes/shard-sizes.js'

export class Coordinator implements AsyncDisposable {
  readonly tree: ClusterTree
  readonly queue: ReplicationQueue
  readonly #context: CoordinatorContext
  readonly #gateway: GatewaySettings
  readonly #closers: Closer[]
  /** Whether requests to stores are signed with the cluster secret. */
  readonly #signs: boolean
  readonly #listening = new Set<Pick<Listening, 'drain'>>()
  /** Calls of the methods below that are in flight. */
  readonly #inFlight = new Set<Promise<unknown>>()
  readonly #readiness: Readiness
  readonly #closed = new AbortController()
  #closing: Promise<void> | undefined
  #images: Promise<ImageContext> | undefined

  private constructor(
    tree: ClusterTree,
    context: CoordinatorContext,
    { gateway, closers, signs }: { gateway: GatewaySettings; closers: Closer[]; signs: boolean },
  ) {
    this.tree = tree
    this.queue = context.queue.queue
    this.#context = context
    this.#gateway = gateway
    this.#closers = closers
    this.#signs = signs
    this.#readiness = new Readiness(context)
  }

  /**
   * Resolves when the model has been read. Throws INVALID_OPTIONS, TREE_AWAY, CLIENT_MISSING (a forced native ZooKeeper
   * client does not load) or SPOOL_FAILED, and leaves nothing open then.
   */
  static async open(options: CoordinatorOptions): Promise<Coordinator> {
    const gateway: GatewaySettings = { liveConfig: undefined }
    const resolved = withSettings(resolveOptions(options), gateway)
    const closers: Closer[] = []
    try {
      await prepareSpool(resolved.spoolDirectory)
      const { tree, watch, queue } = await openCluster(resolved, closers)
      const { log } = resolved
      const sizes = new ShardSizes({ tree, watch, log }, `${hostname()}:${process.pid}`)
      closers.push(() => sizes.close())
      const context = makeContext(resolved, { tree, watch, queue, sizes }, closers)
      const signs = resolved.clusterSecret !== undefined
      const coordinator = new Coordinator(tree, context, { gateway, closers, signs })
      if (resolved.images !== undefined) await coordinator.#openImages(resolved.images)
      return coordinator
    } catch (error) {
      await closeAll(closers)
      throw error
    }
  }

  /** False while there is no cluster at this root. The coordinator waits for one. */
  get hasCluster(): boolean {
    return this.#context.watch.hasCluster
  }

  /** The current model. Frozen. */
  get snapshot(): ClusterSnapshot {
    return this.#context.watch.snapshot
  }

  /**
   * Calls the listener when an alarm is raised or cleared. It must not throw. Returns a function that
   * unsubscribes it.
   */
  onAlarms(listener: (news: AlarmNews) => void): () => void {
    return this.#context.alarms.onNews(listener)
  }

  /** The photos of a bucket, by their names alone. */
  bucket(name: string): Bucket {
    return openBucket(this.#context, name, async (call) => {
      this.#assertOpen()
      return this.#track(call())
    })
  }

  /** Stores a blob, with the guarantees and errors of handlePut(). Also throws COORDINATOR_CLOSED, COPIES_INVALID and HEADERS_INVALID. */
  async put(
    name: string,
    body: Uint8Array | AsyncIterable<Uint8Array>,
    options: PutBlobOptions = {},
  ): Promise<PutReceipt> {
    this.#assertOpen()
    const { contentType, sizeBytes, shardId, copies = this.#context.copies } = options
    if (copies !== undefined && (!Number.isInteger(copies) || copies < 1)) {
      throw new ClusterError('COPIES_INVALID', 'copies must be a whole number from 1 on')
    }
    const details = metadataOfOptions(options)
    const receive = () => this.#context.receiver.receiveFrom(body, sizeBytes)
    return this.#track(handlePut(this.#context, { name, receive, contentType, details, shardId, copies }))
  }

  /** Returns the blob and a stream of its bytes, or undefined, like handleGet(). */
  async get(shardId: string, name: string): Promise<OpenBlob | undefined> {
    this.#assertOpen()
    return this.#track(handleGet(this.#context, { shardId, name }))
  }

  async head(shardId: string, name: string): Promise<NodeBlob | undefined> {
    this.#assertOpen()
    return this.#track(handleHead(this.#context, { shardId, name }))
  }

  /** Deletes a blob on all nodes of its shard, like handleDelete(). */
  async delete(shardId: string, name: string): Promise<DeleteReceipt> {
    this.#assertOpen()
    return this.#track(handleDelete(this.#context, { shardId, name }))
  }

  /** Restores a deleted or overwritten blob on all nodes of its shard, like handleUndelete(). */
  async undelete(
    shardId: string,
    name: string,
    { version }: { readonly version?: string | undefined } = {},
  ): Promise<UndeleteReceipt> {
    this.#assertOpen()
    return this.#track(handleUndelete(this.#context, { shardId, name, version }))
  }

  /** Lists what undelete() could restore, and which nodes have it. Throws its errors. */
  async deletedVersions(shardId: string, name: string): Promise<ShardVersions> {
    this.#assertOpen()
    return this.#track(handleDeletedVersions(this.#context, { shardId, name }))
  }

  /**
   * Serves the HTTP API. Until it is drained, the tree lists this daemon; if the tree is unreachable, the entry is made later.
   * Rejects with the error of listen(2), such as EADDRINUSE.
   */
  async listen(options: ListenOptions): Promise<Listening> {
    const listening = await this.#listenPlain(options, { servesPhotos: true })
    if (!this.#signs && isReachable(options.host))
      this.#context.log.warn({ host: options.host }, 'listening beyond this machine without a cluster secret')
    return listening
  }

  /** Like listen(), but serves only the routes below /-/ that `backpack-cluster` uses, and no photos. */
  listenAdmin(options: ListenOptions): Promise<Listening> {
    return this.#listenPlain(options, { servesPhotos: false })
  }

  /** Serves the buckets to clients of S3. Rejects with the error of listen(2), such as EADDRINUSE. */
  listenS3(options: ListenOptions): Promise<Listening> {
    return this.#start(async () => (await import('./api/s3/start-s3.js')).startS3(this.#context, options))
  }

  /** Serves image variants, as configured by the option `images`. Rejects like listenS3(). */
  listenImages(options: ListenOptions): Promise<Listening> {
    return this.#start(async () => {
      const { startImages } = await import('./api/images/start-images.js')
      return startImages(this.#context, await this.#openImages({}), options)
    })
  }

  /**
   * Serves S3, resized images, health checks, metrics and the status page on one port. Rejects like listenS3(), or with
   * INVALID_OPTIONS if the certificate is unusable.
   */
  listenCombined(options: CombinedOptions): Promise<CombinedListening> {
    return this.#start(async () => {
      const { startCombined } = await import('./api/combined/start-combined.js')
      const shared = { readiness: this.#readiness, openImages: () => this.#openImages({}) }
      return startCombined(this.#context, shared, options)
    })
  }

  /** Resolves when every shard serves reads and listings. Rejects with the reason of the signal, or with COORDINATOR_CLOSED. */
  whenReady({ signal }: { readonly signal?: AbortSignal | undefined } = {}): Promise<void> {
    return this.#readiness.wait(AbortSignal.any([this.#closed.signal, ...(signal ? [signal] : [])]))
  }

  /**
   * Serves the gateway and follows its configuration file until it is drained. Throws INVALID_OPTIONS with all problems of
   * the file, or if there is a gateway already. Rejects with the error of listen(2), such as EADDRINUSE.
   */
  async listenGateway({ configFile }: { readonly configFile: string }): Promise<GatewayListening> {
    return this.#start(async () => {
      // Imported only here: most coordinators have no gateway, and its modules take a while to load.
      const { openGateway } = await import('./api/gateway/open-gateway.js')
      return openGateway(this.#context, this.#gateway, configFile)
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

  #listenPlain(options: ListenOptions, kind: { readonly servesPhotos: boolean }): Promise<Listening> {
    return this.#start(async () =>
      (await import('./api/plain/start-plain.js')).startPlain(this.#context, options, kind),
    )
  }

  #openImages(options: ImageOptions): Promise<ImageContext> {
    this.#images ??= import('./api/images/open-images.js').then(({ openImages }) =>
      openImages(this.#context, options, this.#closers),
    )
    return this.#images
  }

  /** close() drains the listener if nobody has before. */
  async #start<Started extends Pick<Listening, 'drain'>>(start: () => Promise<Started>): Promise<Started> {
    this.#assertOpen()
    const starting = start().then(async (listening) => {
      // A close() that began meanwhile does not know this listener.
      if (this.#closing !== undefined) await listening.drain()
      this.#assertOpen()
      const drain = () => listening.drain().finally(() => this.#listening.delete(listening))
      this.#listening.add(listening)
      return { ...listening, drain }
    })
    return this.#track(starting)
  }

  async #close(): Promise<void> {
    this.#closed.abort(new ClusterError('COORDINATOR_CLOSED', 'The coordinator is closed'))
    const late = new AbortController()
    const calls = Promise.allSettled(this.#inFlight)
    await Promise.all([
      ...[...this.#listening].map((listening) => listening.drain()),
      Promise.race([calls, setTimeout(this.#context.limits.drainMs, undefined, { signal: late.signal })]),
    ])
    late.abort()
    await closeAll(this.#closers)
  }

  async #track<T>(call: Promise<T>): Promise<T> {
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

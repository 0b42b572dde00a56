// The steps of an upload. handle-put.ts calls them for a blob outside of buckets, and upload-to-bucket.ts for one in a bucket.
import { type BlobMetadata, isAbandonment, meaningOf, pathOfName } from '@backpack/protocol'
import { WriteDeadline } from '../consistency/write-deadline.js'
import type { UploadWatcher } from '../core-context.js'
import { checkMayWrite, chooseShard } from '../placement/choose-shard.js'
import type { ReceivedBody } from '../receive/receive-upload.js'
import { UploadMoved, type UploadOutcome } from '../receive/upload-counters.js'
import { type EarlyBlob, EarlyUpload } from './early-upload.js'
import { storeSomewhere } from './store-somewhere.js'
import { placementOf, type PutReceipt, type UploadContext, type UploadRequest } from './upload-request.js'
import { watcherOf } from './watcher-of.js'
import type { UploadedBlob } from './write-replicas.js'

/**
 * Call admit(), receive the body, and call hold() and then store(). If anything throws on the way, call abort(). Both store() and
 * abort() count the outcome and free what the upload holds: its place among the uploads in flight, its body and its early upload.
 */
export class Upload {
  readonly #context: UploadContext
  readonly #request: UploadRequest
  readonly #client: string
  readonly #startedAtMs = performance.now()
  readonly #deadline: WriteDeadline
  /** Measures the blob if it is an image. */
  #watcher: UploadWatcher | undefined
  #early: EarlyUpload | undefined
  #held: ReceivedBody | undefined
  /** After store(): what the stores were sent, with the measurements of an image. */
  sent: Pick<UploadedBlob, 'contentType' | 'metadata'> | undefined

  /** Throws COORDINATOR_BUSY if too many uploads are in flight. */
  constructor(context: UploadContext, request: UploadRequest) {
    this.#context = context
    this.#request = request
    this.#client = request.client ?? ''
    context.uploads.begin(this.#client)
    this.#deadline = new WriteDeadline(context.limits, request.requester)
  }

  /**
   * Refuses the upload before its body is sent: if the user may write to no shard, or if the body is large and neither the spool nor
   * a shard would take it. The shard itself is chosen later.
   */
  async admit(): Promise<void> {
    const context = this.#context
    const { write, mayUse, announcedBytes = 0 } = this.#request
    checkMayWrite(context, { shardId: write.kind === 'plain' ? write.shardId : undefined, mayUse })
    if (announcedBytes > context.limits.memoryBodyBytesMax) {
      context.receiver.checkSize(announcedBytes)
      await context.receiver.checkSpace(announcedBytes)
      chooseShard(context, placementOf(context, this.#request, announcedBytes))
    }
    // A part is no image, and a retagged or restored object keeps the measurements that it had.
    const isKnown = write.kind === 'retag' || (write.kind === 'conditional' && write.isRestored === true)
    if (write.kind !== 'internal' && !isKnown) this.#watcher = watcherOf(context, this.#request.name)
  }

  /**
   * Whether sendEarly() may be called. A write under a lock must record its intent before any node is contacted. The measurements of
   * an image go into its headers, which are sent first, and need the whole body.
   */
  get maySendEarly(): boolean {
    const { kind } = this.#request.write
    return kind !== 'conditional' && kind !== 'retag' && kind !== 'fetched' && this.#watcher === undefined
  }

  /** Begins to send a large body that is still arriving, if a shard fits now. */
  sendEarly(early: EarlyBlob): void {
    this.#early = EarlyUpload.begin(this.#context, this.#request, early, this.#deadline)
  }

  /** From now on the upload releases the body. */
  hold(received: ReceivedBody): void {
    this.#held = received
  }

  /** Returns the body with its measurements. The wait for an image process then does not count towards the deadline of store(). */
  async measure(received: ReceivedBody): Promise<ReceivedBody> {
    const { body, sizeBytes, image, contentType = this.#request.contentType } = received
    const described = await this.#watcher?.describe({
      body,
      sizeBytes,
      contentType,
      image,
      metadata: undefined,
    })
    if (described !== undefined) return { ...received, image: described.image }
    this.#watcher = undefined
    return received
  }

  /** For a caller that waits for something else between the arrival of the body and store(). That time counts too. */
  startDeadline(sizeBytes: number): void {
    this.#deadline.start(sizeBytes)
  }

  /**
   * Resolves when every node of a shard has the blob or a task in the queue, and at least one has it. `received` is the body of
   * hold(), with whatever the caller has learned about it since. Throws like storeSomewhere(), and COORDINATOR_BUSY.
   */
  async store(received: ReceivedBody, given: BlobMetadata | undefined): Promise<PutReceipt> {
    const context = this.#context
    const request = this.#request
    const client = this.#client
    const watcher = this.#watcher
    const { name, requester } = request
    const { body, sizeBytes, checksum, image, contentType = request.contentType } = received
    const deadline = this.#deadline.start(sizeBytes)
    const described =
      watcher &&
      (await watcher.describe({
        name,
        body,
        sizeBytes,
        contentType,
        metadata: given,
        image,
        client,
        requester,
      }))
    const metadata = described?.metadata ?? given
    // Field by field: V8 makes slow objects of spreads.
    const blob = { name, path: pathOfName(name), contentType, metadata, sizeBytes, body, checksum, deadline }
    if (this.#early?.canFinishAs(blob) === false) {
      this.#early.end()
      this.#early = undefined
    }
    // An early upload does not wait for its turn, because the stores already hold most of it.
    const receipt = await (this.#early === undefined
      ? context.uploads.inTurn(client, deadline.deadlineMs ?? 0, () => storeSomewhere(context, request, blob))
      : storeSomewhere(context, request, blob, this.#early))
    this.sent = blob
    watcher?.stored({ name, shardId: receipt.shardId }, described?.image, client)
    this.#end('uploaded', sizeBytes)
    return described === undefined ? receipt : { ...receipt, image: described.image }
  }

  /** Ends an upload that has failed. Nodes that have the blob already may keep it. */
  abort(error: unknown): void {
    this.#end(outcomeOf(error), 0)
  }

  #end(outcome: UploadOutcome, sizeBytes: number): void {
    const tookMs = performance.now() - this.#startedAtMs
    try {
      this.#context.uploads.end(this.#client, outcome, { sizeBytes, tookMs })
    } finally {
      this.#early?.end()
      this.#held?.release()
    }
  }
}

function outcomeOf(error: unknown): UploadOutcome {
  if (error instanceof UploadMoved) return 'moved'
  return meaningOf(error).status < 500 || isAbandonment(error) ? 'refused' : 'failed'
}

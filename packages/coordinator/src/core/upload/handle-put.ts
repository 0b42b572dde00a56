// An upload, step by step: receive → choose a shard → send it to its nodes → queue what they did not take.
import type { ServerNode, Shard } from '@backpack/cluster-model'
import type { Requester } from '@backpack/http-server'
import {
  type BlobMetadata,
  checkName,
  ClusterError,
  codeOf,
  detailOf,
  headerLines,
  meaningOf,
  pathOfName,
} from '@backpack/protocol'
import {
  checkMayWrite,
  chooseShard,
  type Predecessor,
  type PlacementRequest,
} from '../placement/choose-shard.js'
import type { PlacementContext } from '../placement/placement-context.js'
import type { ChoiceExplanation } from '../placement/explain-choice.js'
import type { ImageFacts } from '../image-options.js'
import type { CoreContext } from '../core-context.js'
import {
  type ArrivingBody,
  noChecksum,
  type ReceivedBody,
  type UploadSender,
} from '../receive/receive-upload.js'
import { type UploadOutcome, UploadMoved } from '../receive/upload-counters.js'
import { WriteDeadline } from '../consistency/write-deadline.js'
import type { WriteGuard, WriteReview } from '../consistency/write-guard.js'
import {
  isInShard,
  secureCopies,
  uploadBlob,
  type StoredBlob,
  type Arrival,
  type UploadedBlob,
  type WriteContext,
} from './write-replicas.js'

export type UploadContext = PlacementContext &
  WriteContext &
  Pick<CoreContext, 'receiver' | 'images' | 'orphans' | 'copies'>

export interface PutRequest {
  readonly name: string
  /** Only for a bucket, which has checked the name and prefixed its namespace. It may change until the body has arrived. */
  readonly predecessor?: Predecessor | undefined
  /** Only for a conditional write. Its `receive` must not use `onArriving`. */
  readonly guard?: WriteGuard | undefined
  /** Only for an unconditional write of an object in a bucket. */
  readonly review?: WriteReview | undefined
  /** For what a bucket stores beside its photos, such as their parts. */
  readonly isInternal?: boolean | undefined
  /** Who uploads, for the limits that clients share. Default: this process. */
  readonly client?: string | undefined
  /** The upload is dropped if this client gives up before it is sent. */
  readonly requester?: Requester | undefined
  /** For a caller whose `receive` waits for more than the body, and so starts the deadline itself. It replaces `requester`. */
  readonly deadline?: WriteDeadline | undefined
  /** Called once, after the upload was admitted. It should pass its arguments on to the receiver. */
  readonly receive: (
    onArriving: UploadSender['onArriving'],
    needsMd5?: boolean,
    checkSize?: UploadSender['checkSize'],
  ) => Promise<ReceivedBody>
  /** The size that the client announced, before the body arrives. */
  readonly announcedBytes?: number | undefined
  readonly contentType: string | undefined
  /** The stored headers and the expiry of the blob. */
  readonly metadata?: BlobMetadata | undefined
  /** Replaces `metadata` if that depends on the body. For a body that is still arriving, it gets placeholders. */
  readonly metadataFor?:
    | ((body: Pick<ReceivedBody, 'checksum' | 'md5' | 'attributes'>) => BlobMetadata | undefined)
    | undefined
  /** The only shard that may take the blob, to overwrite one there. If undefined, the coordinator chooses. */
  readonly shardId: string | undefined
  /** How many nodes get it before the response. The others get it through the queue. Default: the option `copies`. */
  readonly copies?: number | undefined
  /** Whether the user may write to a shard. Called before and after the body has arrived. Default: always. */
  readonly mayUse?: (shard: Shard) => boolean
  /** Gets the explanation of each choice of a shard, even if it ends in an error. */
  readonly onChoice?: ((explanation: ChoiceExplanation) => void) | undefined
}

export interface PutReceipt {
  readonly shardId: string
  /** Sixteen hex digits, given by the coordinator. */
  readonly version: string
  /** Includes the quotes. It is the same on every node. */
  readonly etag: string
  /** How many copies exist now, including the first. The rest is queued. */
  readonly copies: number
  /** The nodes that have a copy now. */
  readonly nodes: readonly ServerNode[]
  readonly sizeBytes: number
  /** Only if the option `images` has uploads measured, and this is a picture. */
  readonly image?: ImageFacts
}

/**
 * Resolves when every node of a shard has the blob, with its own durability, or a task in the queue. At least one has it.
 * Throws NAME_INVALID, NAME_RESERVED, NAME_TOO_LONG, COORDINATOR_BUSY, what `receive` throws, SHARD_UNKNOWN,
 * SHARD_READ_ONLY, SHARD_FULL, NOTHING_FITS, OUT_OF_SPACE, ACCESS_DENIED, NO_NODE_TOOK_IT, COPIES_MISSING (details.copies),
 * QUEUE_AWAY (details.copies), DEADLINE_EXCEEDED, and NODE_REFUSED if a store blames the request (details.status, details.code).
 */
export async function handlePut(context: UploadContext, request: PutRequest): Promise<PutReceipt> {
  const startedAtMs = performance.now()
  const { uploads } = context
  const { client = '', requester } = request
  uploads.begin(client)
  const deadline = request.deadline ?? new WriteDeadline(context.limits, requester)
  let received: ReceivedBody | undefined
  const early: { upload?: EarlyUpload | undefined } = {}
  const onArriving = (arriving: ArrivingBody) => {
    const metadata = metadataOf(request, { checksum: noChecksum, attributes: arriving.attributes })
    early.upload = EarlyUpload.begin(context, {
      arriving,
      blob: {
        name: request.name,
        path: pathOfName(request.name),
        contentType: request.contentType,
        metadata,
        deadline,
      },
      hasPlaceholders: metadata !== request.metadata,
      placement: { ...request, copies: copiesOf(context, request) },
      review: request.review,
    })
  }
  try {
    if (request.predecessor === undefined) checkName(request.name)
    checkMayWrite(context, request)
    await checkRoom(context, request)
    const watcher = request.isInternal === true ? undefined : context.images.watcher
    // The facts of a picture go into its headers, and need the whole body.
    received = await request.receive(watcher === undefined ? onArriving : undefined)
    const { body, sizeBytes, image, contentType = request.contentType } = received
    deadline.start(sizeBytes)
    const given = metadataOf(request, received)
    const described =
      watcher &&
      (await watcher.describe({ body, sizeBytes, contentType, metadata: given, image, client, requester }))
    const metadata = described?.metadata ?? given
    if (
      early.upload !== undefined &&
      (contentType !== request.contentType || !early.upload.hasRoomFor(metadata))
    ) {
      early.upload.end()
      early.upload = undefined
    }
    const upload = { received, metadata, early: early.upload, deadline }
    const store = () => storeSomewhere(context, request, upload)
    // The stores already hold most of an early upload.
    const receipt = await (early.upload === undefined
      ? uploads.inTurn(client, deadline.deadlineMs ?? 0, store)
      : store())
    watcher?.stored({ name: request.name, shardId: receipt.shardId }, described?.image, client)
    uploads.end(client, 'uploaded', {
      sizeBytes: received.sizeBytes,
      tookMs: performance.now() - startedAtMs,
    })
    return described === undefined ? receipt : { ...receipt, image: described.image }
  } catch (error) {
    uploads.end(client, outcomeOf(error), { sizeBytes: 0, tookMs: performance.now() - startedAtMs })
    throw error
  } finally {
    early.upload?.end()
    received?.release()
  }
}

function metadataOf(
  { metadata, metadataFor }: PutRequest,
  body: Pick<ReceivedBody, 'checksum' | 'md5' | 'attributes'>,
): BlobMetadata | undefined {
  return metadataFor === undefined ? metadata : metadataFor(body)
}

function outcomeOf(error: unknown): UploadOutcome {
  if (error instanceof UploadMoved) return 'moved'
  return meaningOf(error).status < 500 ? 'refused' : 'failed'
}

/**
 * Refuses a large body before it is sent if neither the spool nor a shard would take it. The shard itself is chosen later, by
 * storeSomewhere().
 */
async function checkRoom(
  context: UploadContext,
  { announcedBytes = 0, ...request }: PutRequest,
): Promise<void> {
  if (announcedBytes <= context.limits.memoryBodyBytesMax) return
  context.receiver.checkSize(announcedBytes)
  await context.receiver.checkSpace(announcedBytes)
  chooseShard(context, {
    ...request,
    copies: copiesOf(context, request),
    sizeBytes: announcedBytes,
    tried: new Set(),
  })
}

/** Undefined: all nodes that are up. */
function copiesOf({ copies }: UploadContext, request: PutRequest): number | undefined {
  // Readers of a bucket rely on every node that is up, so no copy is left to the queue on purpose.
  if (request.predecessor !== undefined && copies === 1) return undefined
  return request.copies ?? copies
}

/** Tries one shard after the other until one has the blob safely. The first one may have most of it by now. */
async function storeSomewhere(
  context: UploadContext,
  request: PutRequest,
  {
    received,
    metadata,
    early,
    deadline,
  }: {
    received: ReceivedBody
    metadata: BlobMetadata | undefined
    early: EarlyUpload | undefined
    deadline: WriteDeadline
  },
): Promise<PutReceipt> {
  const { sizeBytes, body, checksum, contentType = request.contentType } = received
  const { name, shardId, mayUse, onChoice, predecessor, guard } = request
  const copies = copiesOf(context, request)
  // Field by field: V8 makes slow objects of spreads.
  const blob = { name, path: pathOfName(name), contentType, metadata, sizeBytes, body, checksum, deadline }
  if (early !== undefined) await deadline.check()
  let begun = early
  const tried = new Set<string>()
  let failure: Error | undefined
  const orphans: { readonly shard: Shard; readonly version: string }[] = []
  while (tried.size < context.limits.shardsTriedMax) {
    const begunShard = begun?.shardNow()
    const shard =
      begunShard ?? chooseShard(context, { shardId, copies, sizeBytes, tried, mayUse, onChoice, predecessor })
    if (shard === undefined) break
    // A shard whose nodes did not all wait for the whole body gets another chance.
    if (begunShard === undefined || begun?.wasInterrupted !== true) tried.add(shard.id)
    context.inFlight.add(shard.id, sizeBytes)
    try {
      const sent = begunShard === undefined ? undefined : begun?.finish(checksum, metadata)
      begun = undefined
      // In a bucket the highest version of all shards counts, and an orphan gets a tombstone.
      const newerThan = orphans.at(-1)?.version ?? predecessor?.version
      const stored = await (sent ??
        guard?.attempt(shard, (plan) => uploadBlob(context, { shard, blob, copies, plan })) ??
        uploadBlob(context, { shard, blob, copies, newerThan, review: request.review }))
      // Nobody would look for a copy on a server that was drained or replaced while the blob was sent.
      const present = context.watch.snapshot.shards.get(shard.id)
      const staying = stored.nodes.filter((node) => isInShard(present, node))
      if (present === undefined || staying.length === 0) {
        tried.delete(shard.id)
        for (const version of stored.versions) orphans.push({ shard, version })
        continue
      }
      const nodes = await secureCopies(context, { shard: present, blob, stored, made: staying, copies })
      // In this shard the photo replaces what is left. A delete would make a node that waits for its copy report that there is none.
      const elsewhere = orphans.filter((left) => left.shard.id !== shard.id)
      for (const left of elsewhere)
        context.orphans.add(left.shard, { path: blob.path, version: left.version })
      const { version, etag } = stored
      return { shardId: shard.id, version, etag, copies: nodes.length, nodes, sizeBytes }
    } catch (error) {
      if (!isFailureOfShard(error)) throw error
      const versions = detailOf(error, 'versions') as readonly string[] | undefined
      for (const version of versions ?? []) orphans.push({ shard, version })
      // If the queue was unreachable, the response is 503, whatever happens with the next shard.
      if (codeOf(failure) !== 'QUEUE_AWAY') failure = error as Error
    } finally {
      context.inFlight.remove(shard.id, sizeBytes)
    }
  }
  await deadline.check()
  throw failure ?? new ClusterError('NO_NODE_TOOK_IT', 'No node took the upload')
}

/** Whether another shard may succeed. */
function isFailureOfShard(error: unknown): boolean {
  const code = codeOf(error)
  return code === 'NO_NODE_TOOK_IT' || code === 'QUEUE_AWAY'
}

interface EarlyOptions {
  readonly arriving: ArrivingBody
  readonly blob: Omit<UploadedBlob, 'body' | 'sizeBytes' | 'checksum' | 'arrival'>
  /** Whether the metadata of `blob` is preliminary. */
  readonly hasPlaceholders: boolean
  readonly placement: Omit<PlacementRequest, 'sizeBytes' | 'tried'>
  readonly review: WriteReview | undefined
}

/**
 * Sends a large blob to the nodes of a shard while it arrives. If that fails, or the shard may not be used any more at the end, the
 * blob is sent again from its spool file.
 */
class EarlyUpload {
  readonly #context: UploadContext
  readonly #options: EarlyOptions
  readonly #shard: Shard
  readonly #arrival: Arrival
  readonly #stored: Promise<StoredBlob>
  #isInFlight = true

  private constructor(context: UploadContext, shard: Shard, options: EarlyOptions) {
    const { arriving, blob, placement, review, hasPlaceholders } = options
    const { sizeBytes, body } = arriving
    this.#context = context
    this.#options = options
    this.#shard = shard
    this.#arrival = { wholeAtMs: undefined, hasPlaceholders }
    context.inFlight.add(shard.id, sizeBytes)
    const whole = { ...blob, sizeBytes, body, checksum: '', arrival: this.#arrival }
    const { copies, predecessor } = placement
    this.#stored = uploadBlob(context, {
      shard,
      blob: whole,
      copies,
      newerThan: predecessor?.version,
      review,
    })
    // Nothing awaits it if the client disconnects.
    this.#stored.catch(() => undefined)
  }

  /** Whether a node failed before the whole body arrived. It may accept the blob now: a slow client can make a node time out. */
  get wasInterrupted(): boolean {
    return this.#arrival.wasInterrupted === true
  }

  /** Undefined if no shard fits now. One can still be chosen once the whole body has arrived. */
  static begin(context: UploadContext, options: EarlyOptions): EarlyUpload | undefined {
    const { arriving, placement } = options
    try {
      const shard = chooseShard(context, { ...placement, sizeBytes: arriving.sizeBytes, tried: new Set() })
      return shard && new EarlyUpload(context, shard, options)
    } catch (error) {
      if (codeOf(error) === undefined) throw error
      return undefined
    }
  }

  /**
   * The shard as it is now. Undefined if it may not be used any more, or a server that gets the blob leaves it: soon nobody may find the
   * blob there. Call it when the whole body has arrived.
   */
  shardNow(): Shard | undefined {
    const { arriving, placement } = this.#options
    this.#endInFlight()
    try {
      const request = { ...placement, onChoice: undefined, shardId: this.#shard.id }
      const shard = chooseShard(this.#context, {
        ...request,
        sizeBytes: arriving.sizeBytes,
        tried: new Set(),
      })
      if (this.#shard.nodes.every((node) => isInShard(shard, node))) return shard
      arriving.cutOff()
      return undefined
    } catch (error) {
      if (codeOf(error) === undefined) throw error
      arriving.cutOff()
      return undefined
    }
  }

  /** Whether the nodes can still be given this metadata. */
  hasRoomFor(metadata: BlobMetadata | undefined): boolean {
    const { blob, hasPlaceholders } = this.#options
    const lengthOf = (each: BlobMetadata | undefined) => headerLines(each?.headers ?? {}).length
    return hasPlaceholders ? lengthOf(metadata) === lengthOf(blob.metadata) : metadata === blob.metadata
  }

  /** Lets the nodes have the last bytes. Throws like uploadBlob(). */
  finish(checksum: string, metadata: BlobMetadata | undefined): Promise<StoredBlob> {
    this.#arrival.checksum = checksum
    this.#arrival.metadata = metadata
    this.#arrival.wholeAtMs = performance.now()
    this.#options.arriving.letGo()
    return this.#stored
  }

  /** Unless it was finished, no node gets the blob. Idempotent. */
  end(): void {
    this.#endInFlight()
    this.#options.arriving.cutOff()
  }

  #endInFlight(): void {
    if (this.#isInFlight) this.#context.inFlight.remove(this.#shard.id, this.#options.arriving.sizeBytes)
    this.#isInFlight = false
  }
}

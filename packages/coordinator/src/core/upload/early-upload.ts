import type { Shard } from '@backpack/cluster-model'
import { type BlobMetadata, codeOf, headerLines } from '@backpack/protocol'
import type { WriteReview } from '../consistency/write-conflict.js'
import { chooseShard, type PlacementRequest } from '../placement/choose-shard.js'
import type { ArrivingBody } from '../receive/receive-upload.js'
import type { UploadContext } from './upload-request.js'
import {
  type Arrival,
  isInShard,
  type StoredBlob,
  writeReplicas,
  type UploadedBlob,
} from './write-replicas.js'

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
export class EarlyUpload {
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
    this.#stored = writeReplicas(context, {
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

  /** Lets the nodes have the last bytes. Throws like writeReplicas(). */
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

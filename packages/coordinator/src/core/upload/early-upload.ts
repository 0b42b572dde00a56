// Sends a large blob to the nodes of a shard while it arrives, so that receiving and storing overlap.
//
// The last bytes are held back, and a store discards a body that is cut short. So no node has the blob until finish(), and every
// check that needs the whole body can still refuse it:
//
//    0 s   the first bytes of 100 MB arrive; a shard and a version are chosen, and the nodes get what is in the spool file
//   20 s   the body is complete; its checksums, the user's permission, the deadline and the shard are checked
//   20 s   finish() sends the last bytes, or end() cuts the requests off
//
// If the early upload fails, or its shard may no longer be used, the blob is sent again from its spool file.
import type { Shard } from '@backpack/cluster-model'
import { type BlobMetadata, codeOf, headerLines, pathOfName } from '@backpack/protocol'
import type { WriteDeadline } from '../consistency/write-deadline.js'
import { chooseShard } from '../placement/choose-shard.js'
import type { ArrivingBody } from '../receive/receive-upload.js'
import { copiesOf, placementOf, type UploadContext, type UploadRequest } from './upload-request.js'
import { type Arrival, isInShard, type StoredBlob, type UploadedBlob } from './write-replicas.js'
import { writeToShard } from './write-to-shard.js'

export interface EarlyBlob {
  readonly arriving: ArrivingBody
  readonly metadata: BlobMetadata | undefined
  /** Whether `metadata` has placeholders for values that depend on the whole body, such as its MD5. */
  readonly hasPlaceholders: boolean
}

export class EarlyUpload {
  readonly #context: UploadContext
  readonly #request: UploadRequest
  readonly #early: EarlyBlob
  readonly #shard: Shard
  readonly #arrival: Arrival
  readonly #stored: Promise<StoredBlob>
  #isInFlight = true

  private constructor(
    context: UploadContext,
    request: UploadRequest,
    { shard, early, deadline }: { shard: Shard; early: EarlyBlob; deadline: WriteDeadline },
  ) {
    const { name, contentType, write } = request
    const { arriving, metadata, hasPlaceholders } = early
    const { sizeBytes, body } = arriving
    const arrival = { wholeAtMs: undefined, hasPlaceholders }
    this.#context = context
    this.#request = request
    this.#early = early
    this.#shard = shard
    this.#arrival = arrival
    const path = pathOfName(name)
    context.inFlight.add(shard.id, sizeBytes)
    // The checksum is not known yet. finish() adds it to `arrival`.
    const blob = { name, path, contentType, metadata, deadline, sizeBytes, body, checksum: '', arrival }
    this.#stored = writeToShard(context, request, { shard, blob, copies: copiesOf(context, write) })
    // Nothing awaits it if the client disconnects.
    this.#stored.catch(() => undefined)
  }

  /** Undefined if no shard fits now. One can still be chosen once the whole body has arrived. */
  static begin(
    context: UploadContext,
    request: UploadRequest,
    early: EarlyBlob,
    deadline: WriteDeadline,
  ): EarlyUpload | undefined {
    try {
      const shard = chooseShard(context, placementOf(context, request, early.arriving.sizeBytes))
      return shard && new EarlyUpload(context, request, { shard, early, deadline })
    } catch (error) {
      if (codeOf(error) === undefined) throw error
      return undefined
    }
  }

  /** Whether a node failed before the whole body arrived. It may accept the blob now: a slow client can make a node time out. */
  get wasInterrupted(): boolean {
    return this.#arrival.wasInterrupted === true
  }

  /** Whether what the nodes were told in advance fits the whole blob. Placeholders can be replaced only by values of their length. */
  canFinishAs({ contentType, metadata }: UploadedBlob): boolean {
    if (contentType !== this.#request.contentType) return false
    const { metadata: sent, hasPlaceholders } = this.#early
    const lengthOf = (each: BlobMetadata | undefined) => headerLines(each?.headers ?? {}).length
    return hasPlaceholders ? lengthOf(metadata) === lengthOf(sent) : metadata === sent
  }

  /**
   * The shard as it is now. Undefined if it may not be used any more, or a server that gets the blob leaves it: soon nobody may find the
   * blob there. Call it when the whole body has arrived.
   */
  shardNow(): Shard | undefined {
    const { arriving } = this.#early
    this.#endInFlight()
    try {
      const placement = placementOf(this.#context, this.#request, arriving.sizeBytes)
      const shard = chooseShard(this.#context, { ...placement, onChoice: undefined, shardId: this.#shard.id })
      if (this.#shard.nodes.every((node) => isInShard(shard, node))) return shard
      arriving.cutOff()
      return undefined
    } catch (error) {
      if (codeOf(error) === undefined) throw error
      arriving.cutOff()
      return undefined
    }
  }

  /** Lets the nodes have the last bytes. Throws like writeToShard(). */
  finish({ checksum, metadata }: UploadedBlob): Promise<StoredBlob> {
    this.#arrival.checksum = checksum
    this.#arrival.metadata = metadata
    this.#arrival.wholeAtMs = performance.now()
    this.#early.arriving.letGo()
    return this.#stored
  }

  /** Unless it was finished, no node gets the blob. Idempotent. */
  end(): void {
    this.#endInFlight()
    this.#early.arriving.cutOff()
  }

  #endInFlight(): void {
    if (this.#isInFlight) this.#context.inFlight.remove(this.#shard.id, this.#early.arriving.sizeBytes)
    this.#isInFlight = false
  }
}

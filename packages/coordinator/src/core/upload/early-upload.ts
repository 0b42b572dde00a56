// Sends a large blob to the nodes of a shard while it arrives. If that fails, or the shard may not be used any more at the end, the
// blob is sent again from its spool file.
import type { Shard } from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import type { CoordinatorContext } from '../context.js'
import { chooseShard, type PlacementRequest } from '../placement/choose-shard.js'
import type { ArrivingBody } from '../receive/receive-upload.js'
import { isInShard } from './secure-copies.js'
import type { Arrival, UploadedBlob } from './send-to-nodes.js'
import { type StoredBlob, uploadBlob } from './upload-blob.js'

export interface EarlyOptions {
  readonly arriving: ArrivingBody
  readonly blob: Omit<UploadedBlob, 'body' | 'sizeBytes' | 'checksum' | 'arrival'>
  readonly placement: Omit<PlacementRequest, 'sizeBytes' | 'tried'>
}

export class EarlyUpload {
  readonly #parts: CoordinatorContext
  readonly #options: EarlyOptions
  readonly #shard: Shard
  readonly #arrival: Arrival = { wholeAtMs: undefined }
  readonly #stored: Promise<StoredBlob>
  #isInFlight = true

  private constructor(parts: CoordinatorContext, shard: Shard, options: EarlyOptions) {
    const { arriving, blob, placement } = options
    const { sizeBytes, body } = arriving
    this.#parts = parts
    this.#options = options
    this.#shard = shard
    parts.inFlight.add(shard.id, sizeBytes)
    const whole = { ...blob, sizeBytes, body, checksum: '', arrival: this.#arrival }
    const { copies, predecessor } = placement
    this.#stored = uploadBlob(parts, { shard, blob: whole, copies, newerThan: predecessor?.version })
    // Nobody asks for it if the client goes away.
    this.#stored.catch(() => undefined)
  }

  /** Whether a node has failed before the whole came. It may take the blob now: a slow client can cost a node its patience. */
  get wasInterrupted(): boolean {
    return this.#arrival.wasInterrupted === true
  }

  /** Undefined if no shard fits now. Then there is time for that until the whole has come. */
  static begin(parts: CoordinatorContext, options: EarlyOptions): EarlyUpload | undefined {
    const { arriving, placement } = options
    try {
      const shard = chooseShard(parts, { ...placement, sizeBytes: arriving.sizeBytes, tried: new Set() })
      return shard && new EarlyUpload(parts, shard, options)
    } catch (error) {
      if (codeOf(error) === undefined) throw error
      return undefined
    }
  }

  /**
   * The shard as it is now. Undefined if it may not be used any more, or a server that gets the blob leaves it: soon nobody may find the
   * blob there. Call it when the whole has come.
   */
  shardNow(): Shard | undefined {
    const { arriving, placement } = this.#options
    this.#land()
    try {
      const request = { ...placement, onChoice: undefined, shardId: this.#shard.id }
      const shard = chooseShard(this.#parts, { ...request, sizeBytes: arriving.sizeBytes, tried: new Set() })
      if (this.#shard.nodes.every((node) => isInShard(shard, node))) return shard
      arriving.cutOff()
      return undefined
    } catch (error) {
      if (codeOf(error) === undefined) throw error
      arriving.cutOff()
      return undefined
    }
  }

  /** Lets the nodes have the last bytes. Throws like uploadBlob(). */
  finish(checksum: string): Promise<StoredBlob> {
    this.#arrival.checksum = checksum
    this.#arrival.wholeAtMs = performance.now()
    this.#options.arriving.letGo()
    return this.#stored
  }

  /** Unless it was finished, no node gets the blob. Idempotent. */
  end(): void {
    this.#land()
    this.#options.arriving.cutOff()
  }

  #land(): void {
    if (this.#isInFlight) this.#parts.inFlight.remove(this.#shard.id, this.#options.arriving.sizeBytes)
    this.#isInFlight = false
  }
}

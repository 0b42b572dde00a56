// Counts how uploads ended since the start. Also counts and limits the uploads in flight.
import { ClusterError } from '@backpack/protocol'
import { FairShares } from '@backpack/http-server'
import type { CoordinatorLimits } from '../limits.js'

export type UploadOutcome = 'uploaded' | 'failed' | 'refused' | 'moved'

/** The upload continues as another upload, which is counted instead. */
export class UploadMoved extends Error {}

export class UploadCounters {
  readonly #uploadsMax: number
  readonly #inFlight: FairShares
  readonly #storing: FairShares
  /** Called at the end of each upload that was stored or failed. statsd uses it. */
  onEnd: ((end: 'uploaded' | 'failed', tookMs: number) => void) | undefined
  uploaded = 0
  uploadedBytes = 0
  /** The coordinator or the cluster was to blame. */
  failed = 0
  /** The client was to blame: it sent something wrong, or disconnected. */
  refused = 0
  /** Copies made before the response, not counting the first one. */
  directCopies = 0
  /** Copies that were left to the queue. */
  queuedCopies = 0

  constructor({ uploadsMax, storingMax, spareRatio }: CoordinatorLimits) {
    this.#storing = new FairShares({ max: storingMax, spareRatio })
    this.#uploadsMax = uploadsMax
    this.#inFlight = new FairShares({ max: uploadsMax, spareRatio })
  }

  get inFlight(): number {
    return this.#inFlight.total
  }

  /** Throws COORDINATOR_BUSY. Otherwise end() must follow. */
  begin(client: string): void {
    if (this.#inFlight.take(client)) return
    throw new ClusterError('COORDINATOR_BUSY', `${this.#uploadsMax} uploads are under way`)
  }

  /**
   * Calls `store` in the client's turn: a proxy may bring thousands of uploads at once, but a store has memory for only so many. Rejects
   * with COORDINATOR_BUSY if the turn has not come by `deadlineMs`, on the clock of performance.now().
   */
  async inTurn<Stored>(client: string, deadlineMs: number, store: () => Promise<Stored>): Promise<Stored> {
    const turn = this.#storing.takeInTurn(client, { waitMs: deadlineMs - performance.now() })
    if (turn !== true && !(await turn))
      throw new ClusterError('COORDINATOR_BUSY', 'The stores cannot keep up with the uploads: try again')
    try {
      return await store()
    } finally {
      this.#storing.give(client)
    }
  }

  end(
    client: string,
    end: UploadOutcome,
    { sizeBytes, tookMs }: { sizeBytes: number; tookMs: number },
  ): void {
    this.#inFlight.give(client)
    if (end === 'moved') return
    this[end]++
    if (end === 'refused') return
    if (end === 'uploaded') this.uploadedBytes += sizeBytes
    this.onEnd?.(end, tookMs)
  }
}

/** Counts what this coordinator is sending to each shard, because the model does not include it yet. */
export class InFlight {
  readonly #bytes = new Map<string, number>()
  readonly #uploads = new Map<string, number>()

  get bytesByShard(): ReadonlyMap<string, number> {
    return this.#bytes
  }

  get uploadsByShard(): ReadonlyMap<string, number> {
    return this.#uploads
  }

  /** Adds an upload. remove() must follow with the same arguments. */
  add(shardId: string, sizeBytes: number): void {
    change(this.#bytes, shardId, sizeBytes)
    change(this.#uploads, shardId, 1)
  }

  remove(shardId: string, sizeBytes: number): void {
    change(this.#bytes, shardId, -sizeBytes)
    change(this.#uploads, shardId, -1)
  }
}

function change(counts: Map<string, number>, shardId: string, by: number): void {
  const left = (counts.get(shardId) ?? 0) + by
  if (left > 0) counts.set(shardId, left)
  else counts.delete(shardId)
}

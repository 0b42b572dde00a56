// Counts how uploads ended since the start. Also counts and limits the uploads under way.
import { ClusterError } from '@backpack/protocol'
import { FairShares } from '@backpack/http-server'
import type { CoordinatorLimits } from '../limits.js'

export type UploadEnd = 'uploaded' | 'failed' | 'refused' | 'moved'

/** The upload goes on as another one, which counts. */
export class UploadMoved extends Error {}

export class UploadCounters {
  readonly #uploadsMax: number
  readonly #underWay: FairShares
  /** Called at the end of each upload that was taken or failed. statsd uses it. */
  onEnd: ((end: 'uploaded' | 'failed', tookMs: number) => void) | undefined
  uploaded = 0
  uploadedBytes = 0
  /** The coordinator or the cluster was to blame. */
  failed = 0
  /** The client was to blame: it sent something wrong, or disconnected. */
  refused = 0
  /** Copies made before the answer, not counting the first one. */
  directCopies = 0
  /** Copies that were left to the queue. */
  queuedCopies = 0

  constructor({ uploadsMax, spareRatio }: CoordinatorLimits) {
    this.#uploadsMax = uploadsMax
    this.#underWay = new FairShares({ max: uploadsMax, spareRatio })
  }

  get underWay(): number {
    return this.#underWay.total
  }

  /** Throws COORDINATOR_BUSY. Otherwise end() must follow. */
  begin(client: string): void {
    if (this.#underWay.take(client)) return
    throw new ClusterError('COORDINATOR_BUSY', `${this.#uploadsMax} uploads are under way`)
  }

  end(client: string, end: UploadEnd, { sizeBytes, tookMs }: { sizeBytes: number; tookMs: number }): void {
    this.#underWay.give(client)
    if (end === 'moved') return
    this[end]++
    if (end === 'refused') return
    if (end === 'uploaded') this.uploadedBytes += sizeBytes
    this.onEnd?.(end, tookMs)
  }
}

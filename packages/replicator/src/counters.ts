// What this replicator has done since it was opened.
import type { JobStatus } from '@backpack/system'
import type { QueueFigures } from '@backpack/cluster-model'

export class ReplicatorCounters {
  /** Blobs stored at a target. */
  copied = 0
  copiedBytes = 0
  /** Tombstones written at a target. */
  deleted = 0
  /** Tasks that were closed without a change: done before, outdated, or for a node that left. */
  closed = 0
  /** Attempts that failed. */
  failed = 0
  /** Tasks that were parked. */
  parked = 0
  /** Finished comparisons of a shard. */
  repairs = 0
  /** Blobs and tombstones that repairs copied to a node. */
  repaired = 0
  /** Called with the duration of each successful task. */
  onDone: (seconds: number) => void = () => undefined
}

/** Counts since this replicator was opened. Only the queue's figures are of the whole cluster. */
export interface ReplicatorStats {
  readonly copied: number
  readonly copiedBytes: number
  readonly deleted: number
  /** Tasks that needed no change. */
  readonly closed: number
  readonly failed: number
  readonly parked: number
  readonly underWay: number
  /** Ids of nodes that are paused because they are unreachable or full. */
  readonly awayNodes: readonly string[]
  /** Finished comparisons of a shard, and the blobs and tombstones that they copied to a node. */
  readonly repairs: number
  readonly repaired: number
  /** Ids of shards whose nodes are being compared here now. */
  readonly repairing: readonly string[]
  /** By id of a shard: why its nodes may drop no further tombstones since the last comparison. */
  readonly tombstonesStay: Readonly<Record<string, string>>
  readonly queueAnswers: boolean
  /** Undefined while the queue is unreachable. */
  readonly queue: QueueFigures | undefined
  readonly jobs: readonly JobStatus[]
}

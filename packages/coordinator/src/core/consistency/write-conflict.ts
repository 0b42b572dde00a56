// What the code that writes to replicas knows of a write to an object. See conditional-write.ts and unconditional-write.ts in bucket/objects.
import type { Shard } from '@backpack/cluster-model'
import { ClusterError, detailOf } from '@backpack/protocol'

export interface WritePlan {
  /** The only version that may be sent: a rejection is never answered with a higher one. */
  readonly version: string
  /** A node that has a newer version than this rejects the write. */
  readonly expected: string
  /** Call it if the write is dropped before any node was contacted. */
  readonly noteUnsent: () => void
}

export interface WriteGuard {
  /** Calls `send`, which throws writeConflict() if a node rejects the write. It may then be called again. */
  attempt<Result>(shard: Shard, send: (plan: WritePlan) => Promise<Result>): Promise<Result>
}

/** An unconditional write that at least one node has stored. */
export interface SentWrite {
  readonly shard: Shard
  readonly version: string
  readonly isOnAllNodes: boolean
  /** The highest version of the nodes that rejected it because they have something newer. */
  readonly newer: string | undefined
}

export interface WriteReview {
  /** Undefined if the write may be acknowledged. Otherwise it must be sent again, with a version above the returned one. */
  versionToExceed(sent: SentWrite): Promise<string | undefined>
}

export function writeConflict(details: { readonly mayBeStored: boolean }): ClusterError {
  return new ClusterError('COORDINATOR_BUSY', 'Concurrent writes to this name conflict: try again', details)
}

export function isRejectedEverywhere(error: unknown): boolean {
  return detailOf(error, 'mayBeStored') === false
}

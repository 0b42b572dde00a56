// What the code that writes to replicas knows of a conditional write. See bucket/conditional-write.ts.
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

export function writeConflict(details: { readonly mayBeStored: boolean }): ClusterError {
  return new ClusterError('COORDINATOR_BUSY', 'Concurrent writes to this name conflict: try again', details)
}

export function isRejectedEverywhere(error: unknown): boolean {
  return detailOf(error, 'mayBeStored') === false
}

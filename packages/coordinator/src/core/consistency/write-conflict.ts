import { ClusterError, detailOf } from '@backpack/protocol'

/** The error of a write that has lost to a concurrent one. `mayBeStored` is false only if no node can have taken it. */
export function writeConflict(details: {
  readonly mayBeStored: boolean
  readonly toExceed?: string
}): ClusterError {
  return new ClusterError('COORDINATOR_BUSY', 'Concurrent writes to this name conflict: try again', details)
}

export function isRejectedEverywhere(error: unknown): boolean {
  return detailOf(error, 'mayBeStored') === false
}

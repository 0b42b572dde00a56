import { takeLock, type TreeLock, treePaths } from '@backpack/cluster-model'
import { ClusterError } from '@backpack/protocol'
import { hash, randomUUID } from 'node:crypto'
import type { ConsistencyScope } from './consistency-context.js'
import { throwIfRootLost } from './write-intents.js'

/** No single store can evaluate the conditions of a write, so a lock in the tree serializes them. Throws COORDINATOR_BUSY and TREE_AWAY. */
export async function lockName(
  { context: { tree, limits } }: ConsistencyScope,
  name: string,
): Promise<TreeLock> {
  const path = `${treePaths.nameLocks}/${hash('sha256', name)}`
  const lock = await takeLock(tree, {
    path,
    data: Buffer.from(randomUUID()),
    waitMs: limits.nameLockMs,
  }).catch(throwIfRootLost)
  if (lock !== undefined) return lock
  throw new ClusterError('COORDINATOR_BUSY', 'Concurrent writes to this name conflict: try again')
}

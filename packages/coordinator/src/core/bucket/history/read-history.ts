// Merges the histories of all nodes of a bucket.
import type { BucketScope } from '../objects/bucket-scope.js'
import type { History, HistoryOptions } from './history.js'

/**
 * Resolves when every node has been scanned once, so `completeSinceMs` is known. Throws NODES_AWAY if no node of a shard responds
 * or supports history, here or during the iteration, and like bucketOf().
 */
export function readHistory(_scope: BucketScope, _options: HistoryOptions): Promise<History> {
  throw new Error('not implemented')
}

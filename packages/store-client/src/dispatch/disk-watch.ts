// A store whose disk is busy or hangs is silent about a read, but still responds from memory. It is not unreachable, and its caller must
// not go on as if it were.
import { ClusterError, detailOf } from '@backpack/protocol'
import type { StoreNode } from '../node-client.js'
import { showNode } from '../node-responses.js'

/** How often a request that gets no data asks the watch. */
export const watchEveryMs = 500

/**
 * - `busy`: the disk has a queue, and makes progress. The request waits for its turn.
 * - `stalled`: the disk makes no progress.
 * - `outrun`: the disk has become slow since the request was sent, and another copy is on a better one.
 */
export type DiskVerdict = 'busy' | 'stalled' | 'outrun'

/** Returns undefined if the node has not reported recently, or if its disk explains no delay. `sentAtMs` is from performance.now(). */
export type DiskWatch = (node: StoreNode, sentAtMs: number) => DiskVerdict | undefined

/** The targets for which a store reads or writes volumes or its name index. */
export const diskTargetPattern = /^\/(?!-\/)|^\/-\/(?:[bupe]\/|blobs|names|sizes\/)/

export function diskSlowError(node: StoreNode, verdict: DiskVerdict): ClusterError {
  const details = { nodeId: node.id, code: 'DISK_SLOW', isOutrun: verdict === 'outrun' }
  return new ClusterError('NODE_AWAY', `The disk of store ${showNode(node)} is slow or hangs`, details)
}

/** Whether the node is reachable, and the request has failed only because of its disk. */
export function isDiskSlow(error: unknown): boolean {
  return detailOf(error, 'code') === 'DISK_SLOW'
}

/** Whether the request was given up early, so that the caller can choose another copy. */
export function isOutrun(error: unknown): boolean {
  return detailOf(error, 'isOutrun') === true
}

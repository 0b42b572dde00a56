// The model version orders the states of the buckets, so that stores can reject requests that were planned with an earlier one. It is
// the version of /buckets-map, which every writer raises, plus an offset that makes up for a tree that has started again at 0.
import { plausibleModelMax } from '@backpack/protocol'
import { changeNode } from './change-node.js'
import type { ClusterTree } from './tree/cluster-tree.js'
import { modelOffsetCodec, readIfValid, withFallback } from './znode-codec.js'
import { treePaths } from './znode-paths.js'

/** A fence has room for 15 digits. */
const modelVersionMax = 10 ** 15 - 1

export function modelVersionOf(bucketsVersion: number, offset = 0): number {
  return Math.min(modelVersionMax, bucketsVersion + offset)
}

/** Undefined if there has never been a bucket. Throws TREE_AWAY and TREE_CLOSED. */
export async function readModelVersion(tree: ClusterTree): Promise<number | undefined> {
  const offset = (await readIfValid(tree, treePaths.modelOffset, modelOffsetCodec))?.offset
  const buckets = await tree.get(treePaths.bucketsMap)
  return buckets && modelVersionOf(buckets.version, offset)
}

/**
 * Call it after a store has reported `reported`. If the tree is below that even now, the store has its number from an earlier tree,
 * and the offset is raised. An implausible number is ignored. Throws TREE_AWAY and TREE_CLOSED.
 */
export async function adoptModelVersion(tree: ClusterTree, reported: number): Promise<void> {
  if (reported > plausibleModelMax) return
  const codec = withFallback(modelOffsetCodec, () => ({ offset: 0 }))
  await changeNode(tree, treePaths.modelOffset, codec, async (present) => {
    const buckets = await tree.get(treePaths.bucketsMap)
    if (buckets === undefined || modelVersionOf(buckets.version, present?.offset) >= reported)
      return undefined
    // The first step also outdates the coordinators of the earlier tree. If every step did, two live trees would outbid each other.
    return { offset: reported - buckets.version + (present === undefined ? 1 : 0) }
  })
}

// The model version orders the states of the buckets, so that stores can reject requests that were planned with an earlier one. It is
// the version of /buckets-map, which every writer raises, plus an offset that makes up for a tree that has started again at 0.
import { codeOf, plausibleModelMax } from '@backpack/protocol'
import type { ClusterTree } from './tree/cluster-tree.js'
import { modelOffsetCodec, readIfValid } from './znode-codec.js'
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
  const path = treePaths.modelOffset
  const node = await tree.get(path)
  const offset = (await readIfValid(tree, path, modelOffsetCodec))?.offset
  const buckets = await tree.get(treePaths.bucketsMap)
  if (buckets === undefined || modelVersionOf(buckets.version, offset) >= reported) return
  // The first step also outdates the coordinators of the earlier tree. If every step did, two live trees would outbid each other.
  const data = modelOffsetCodec.encode({ offset: reported - buckets.version + (node === undefined ? 1 : 0) })
  try {
    await (node === undefined ? tree.create(path, data) : tree.set(path, data, node.version))
  } catch (error) {
    // Another coordinator was faster.
    if (codeOf(error) !== 'NODE_EXISTS' && codeOf(error) !== 'VERSION_MISMATCH') throw error
  }
}

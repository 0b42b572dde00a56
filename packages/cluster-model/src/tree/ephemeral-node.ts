// An ephemeral node by which a process shows that it is the leader or holds a lock, or only that it is running.
import { codeOf, isClusterError } from '@backpack/protocol'
import type { ClusterTree } from './cluster-tree.js'
import { makeFolder } from './write-node.js'

/** The wait before the next attempt, when one failed though the tree was connected. */
export const retryMs = 1_000

/**
 * Returns whether the node was made. False: it exists already. Makes its parent too, but never the root of the tree. Throws
 * TREE_AWAY, TREE_CLOSED, NODE_MISSING.
 */
export async function makeEphemeral(tree: ClusterTree, path: string, data: Buffer): Promise<boolean> {
  const parent = path.slice(0, path.lastIndexOf('/'))
  try {
    await tree.create(path, data, { ephemeral: true })
    return true
  } catch (error) {
    const code = codeOf(error)
    if (code === 'NODE_EXISTS') return false
    if (code !== 'NODE_MISSING' || parent === '') throw error
  }
  await makeFolder(tree, parent)
  return makeEphemeral(tree, path, data)
}

/**
 * Removes the node if this session made it with these data. Resolves when it is gone or the tree does not respond. In the second
 * case it keeps trying: the session may live on, and its node would keep everybody else out.
 */
export async function removeOwn(tree: ClusterTree, path: string, data: Buffer): Promise<void> {
  try {
    const node = await tree.get(path)
    if (node?.ephemeral === 'own' && node.data.equals(data)) await tree.remove(path, node.version)
  } catch (error) {
    if (!isClusterError(error)) throw error
    if (error.code === 'TREE_AWAY') setTimeout(() => void removeOwn(tree, path, data), retryMs).unref()
  }
}

// Writes of nodes that may exist already, and of the ephemeral nodes by which a process shows that it runs, leads or holds a lock.
import { codeOf, isClusterError } from '@backpack/protocol'
import type { ClusterTree } from './cluster-tree.js'

/** The wait before the next attempt, when one failed though the tree was connected. */
export const retryMs = 1_000
const conflictsMax = 8

/**
 * Also makes its parent, and writes nothing if the node has these data already. Throws TREE_AWAY, TREE_CLOSED, NODE_TOO_LARGE, and
 * VERSION_MISMATCH or NODE_EXISTS if somebody else writes it at the same time. If the data depend on an earlier read, use changeNode().
 */
export async function writeNode(tree: ClusterTree, path: string, data: Buffer): Promise<void> {
  const node = await tree.get(path)
  if (node === undefined) await createNode(tree, path, data)
  else if (!node.data.equals(data)) await tree.set(path, data, node.version)
}

/** Like ClusterTree.create(), but also makes the parent. */
export async function createNode(tree: ClusterTree, path: string, data: Buffer): Promise<void> {
  try {
    await tree.create(path, data)
  } catch (error) {
    const parent = path.slice(0, path.lastIndexOf('/'))
    if (codeOf(error) !== 'NODE_MISSING' || parent === '') throw error
    await makeFolder(tree, parent)
    await tree.create(path, data)
  }
}

/** It may exist already. Throws TREE_AWAY, TREE_CLOSED, and NODE_MISSING when there is no parent. */
export async function makeFolder(tree: ClusterTree, path: string): Promise<void> {
  try {
    await tree.create(path, Buffer.alloc(0))
  } catch (error) {
    if (codeOf(error) !== 'NODE_EXISTS') throw error
  }
}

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

/** Repeats a read and its conditional write while somebody else writes in between. */
export async function retryOnConflict<Result>(attempt: () => Promise<Result>): Promise<Result> {
  for (let tries = 1; ; tries++) {
    try {
      return await attempt()
    } catch (error) {
      if (!isConflict(error) || tries === conflictsMax) throw error
    }
  }
}

export function isConflict(error: unknown): boolean {
  const code = codeOf(error)
  return code === 'VERSION_MISMATCH' || code === 'NODE_EXISTS' || code === 'NODE_MISSING'
}

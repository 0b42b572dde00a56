// A lock for all processes of a cluster: an ephemeral znode.
import { ClusterError, codeOf } from '@backpack/protocol'
import type { ClusterTree } from './cluster-tree.js'
import { makeEphemeral, removeOwn } from './write-node.js'

export interface TreeLock {
  /** Throws TREE_AWAY if the lock has ended with its session, or if the tree does not respond. */
  requireHeld(): Promise<void>
  /** Never throws: when the tree is unreachable, the lock ends with the session. */
  release(): Promise<void>
}

export interface LockRequest {
  readonly path: string
  /** Distinguishes this holder from others of the same session. */
  readonly data: Buffer
  readonly waitMs: number
  readonly signal?: AbortSignal | undefined
}

/** Undefined if somebody else still has it after `waitMs`. Throws TREE_AWAY, TREE_CLOSED and the signal's reason. */
export async function takeLock(tree: ClusterTree, request: LockRequest): Promise<TreeLock | undefined> {
  const { path, data, waitMs, signal } = request
  const deadlineMs = performance.now() + waitMs
  while (true) {
    signal?.throwIfAborted()
    if (await tryToTake(tree, request))
      return { requireHeld: () => requireHeld(tree, request), release: () => removeOwn(tree, path, data) }
    const leftMs = deadlineMs - performance.now()
    if (leftMs <= 0) return undefined
    await untilReleased(tree, leftMs, request)
  }
}

async function requireHeld(tree: ClusterTree, { path, data }: LockRequest): Promise<void> {
  const node = await tree.get(path)
  if (node?.ephemeral !== 'own' || !node.data.equals(data))
    throw new ClusterError('TREE_AWAY', 'A lock was lost because its ZooKeeper session expired: try again')
}

async function tryToTake(tree: ClusterTree, { path, data }: LockRequest): Promise<boolean> {
  try {
    return await makeEphemeral(tree, path, data)
  } catch (error) {
    // The lock may exist nevertheless, and would stay as long as this session lives.
    if (codeOf(error) === 'TREE_AWAY') void removeOwn(tree, path, data)
    throw error
  }
}

/** Resolves when the lock has been released, at the latest after `limitMs`. */
function untilReleased(tree: ClusterTree, limitMs: number, { path, signal }: LockRequest): Promise<void> {
  return new Promise((resolve, reject) => {
    let ended = false
    const end = (settle: () => void) => {
      if (ended) return
      ended = true
      clearTimeout(timer)
      stopWatching()
      signal?.removeEventListener('abort', onAbort)
      settle()
    }
    const check = () => {
      tree.get(path).then(
        (node) => {
          if (node === undefined) end(resolve)
        },
        (error: Error) => end(() => reject(error)),
      )
    }
    const onAbort = () => end(() => reject(signal?.reason as Error))
    const timer = setTimeout(() => end(resolve), limitMs)
    const stopWatching = tree.watchNode(path, check)
    signal?.addEventListener('abort', onAbort, { once: true })
    // Either may have happened before the listeners were added.
    if (signal?.aborted === true) onAbort()
    else check()
  })
}

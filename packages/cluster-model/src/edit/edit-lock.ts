// Lets one admin edit at a time. The lock is an ephemeral znode that names its holder. Edits are safe without it, because each
// write is a compare-and-set. It keeps the writes of one edit together, and tells others whom to ask.
import { hostname, userInfo } from 'node:os'
import { ClusterError } from '@backpack/protocol'
import type { ClusterTree } from '../tree/cluster-tree.js'
import { takeLock, type TreeLock } from '../tree/tree-lock.js'
import { treePaths } from '../znode-paths.js'

const path = treePaths.editLock

/**
 * Waits up to `waitMs` for the current holder. After that it throws EDIT_LOCKED, which names the holder. Also throws TREE_AWAY,
 * TREE_CLOSED and the signal's reason.
 */
export async function takeEditLock(
  tree: ClusterTree,
  { waitMs, signal }: { readonly waitMs: number; readonly signal?: AbortSignal | undefined },
): Promise<TreeLock> {
  const lock = await takeLock(tree, {
    path,
    data: Buffer.from(JSON.stringify(describeSelf())),
    waitMs,
    signal,
  })
  if (lock !== undefined) return lock
  const holder = await describeHolder(tree)
  throw new ClusterError('EDIT_LOCKED', `The cluster is being edited by ${holder}`, { holder })
}

function describeSelf() {
  return { user: userName(), hostname: hostname(), pid: process.pid, sinceMs: Date.now() }
}

/** A user id without an entry in the password file has no name. */
function userName(): string {
  try {
    return userInfo().username
  } catch {
    return `user ${process.getuid?.() ?? 'unknown'}`
  }
}

async function describeHolder(tree: ClusterTree): Promise<string> {
  const node = await tree.get(path)
  if (node === undefined) return 'somebody who has just finished'
  try {
    const holder = JSON.parse(node.data.toString('utf8')) as Partial<ReturnType<typeof describeSelf>>
    const since = new Date(Number(holder.sinceMs)).toISOString()
    return `${holder.user} on ${holder.hostname} (process ${holder.pid}), since ${since}`
  } catch {
    return 'somebody who does not say who'
  }
}

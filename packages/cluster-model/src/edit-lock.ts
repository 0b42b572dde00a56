import { ClusterError } from '@backpack/protocol'
import { hostname } from 'node:os'
import { userName } from './audit/actor.js'
import type { ClusterTree } from './tree/cluster-tree.js'
import { takeLock, type TreeLock } from './tree/tree-lock.js'
import { treePaths } from './znode-paths.js'

/** The session of a killed process ends sooner than this, and its ephemeral znodes with it. */
export const sessionEndMs = 15_000

export interface WaitOptions {
  readonly waitMs?: number | undefined
  readonly signal?: AbortSignal | undefined
}

/**
 * Lets one admin edit at a time. The lock is an ephemeral znode that names its holder. Edits are safe without it, because each write
 * is a compare-and-set. It keeps the writes of one edit together, and tells others whom to ask. Waits up to `waitMs` for the current
 * holder. After that it throws EDIT_LOCKED, which names the holder. Also throws TREE_AWAY, TREE_CLOSED and the signal's reason.
 */
export async function takeEditLock(
  tree: ClusterTree,
  { waitMs = sessionEndMs, signal }: WaitOptions,
): Promise<TreeLock> {
  const lock = await takeLock(tree, {
    path: treePaths.editLock,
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

async function describeHolder(tree: ClusterTree): Promise<string> {
  const node = await tree.get(treePaths.editLock)
  if (node === undefined) return 'a process that has just finished'
  try {
    const holder = JSON.parse(node.data.toString('utf8')) as Partial<ReturnType<typeof describeSelf>>
    const since = new Date(Number(holder.sinceMs)).toISOString()
    return `${holder.user} on ${holder.hostname} (process ${holder.pid}), since ${since}`
  } catch {
    return 'an unidentified process'
  }
}

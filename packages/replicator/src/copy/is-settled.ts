// Recognises a task that outlived its photo. All nodes knew the photo and its deletion, and have dropped the tombstone since. Such a
// task reappears when a queue server returns after being unreachable for weeks.
import type { ServerNode } from '@backpack/cluster-model'
import { codeOf, msOfVersion } from '@backpack/protocol'
import { queryTombstoneTime } from '../tombstone-time.js'
import type { CopyContext } from './copy-context.js'

/** Call this when no node has anything under the name. Rejects with the signal's reason. */
export async function isSettled(
  { nodes }: CopyContext,
  { target, version, signal }: { target: ServerNode; version: string | undefined; signal: AbortSignal },
): Promise<boolean> {
  if (version === undefined) return false
  try {
    const { safeBeforeMs } = await queryTombstoneTime(nodes, target, signal)
    return msOfVersion(version) < safeBeforeMs
  } catch (error) {
    signal.throwIfAborted()
    if (codeOf(error) === undefined) throw error
    return false
  }
}

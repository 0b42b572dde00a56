// The znode in which coordinators record when each key was last used, and which keys have deleted objects. A refused request
// counts as a use. Commands borrow a key for their requests to the `/-/` routes, so the signatures of the plain API do not count there.
import * as z from 'zod'
import type { AclEntry } from './cluster-snapshot.js'
import { keyDigest } from './edit/plans/access-lists.js'
import type { ClusterTree } from './tree/cluster-tree.js'
import { jsonCodec, readIfValid } from './znode-codec.js'
import { treePaths } from './znode-paths.js'

const timeMs = z.int().min(0).max(8.64e15)

const activitySchema = z.object({
  format: z.literal(1),
  /** By keyIdOf(): the start of the day in UTC. */
  lastUsedMs: z.record(z.string(), timeMs),
  /** Overwrites with another content count too. The key is null for requests without one. */
  deletions: z.array(
    z.object({ namespace: z.string(), key: z.string().nullable(), fromMs: timeMs, objects: z.int().min(0) }),
  ),
})

export type KeyActivity = z.output<typeof activitySchema>
export const keyActivityCodec = jsonCodec(activitySchema)

/** A new key with the name of a revoked one has another id. */
export function keyIdOf(key: Pick<AclEntry, 'user' | 'token'>): string {
  return keyDigest(key).slice(0, 12)
}

/** Undefined if it is missing or unreadable. Throws TREE_AWAY and TREE_CLOSED. */
export function readKeyActivity(tree: ClusterTree): Promise<KeyActivity | undefined> {
  return readIfValid(tree, treePaths.keyActivity, keyActivityCodec)
}

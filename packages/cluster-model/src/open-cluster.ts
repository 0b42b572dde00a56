// Opens what every daemon of a cluster needs first: the model and the queue.
import type { Secret } from '@backpack/protocol'
import type { DaemonLog, RedisAccess } from '@backpack/system'
import * as z from 'zod'
import { serveConfirmations } from './watch/confirm-edits.js'
import { migrateConfiguration } from './migrate-configuration.js'
import { refuseOtherProtocols } from './running-processes.js'
import { LocalQueue } from './queue/local/local-queue.js'
import type { ReplicationQueue } from './queue/replication-queue.js'
import { redisAccessSchema } from './schema/option-schemas.js'
import type { ClusterTree } from './tree/cluster-tree.js'
import { openTree, type TreeAddress } from './tree/open-tree.js'
import { type ClusterWatch, watchCluster } from './watch/watch-cluster.js'

/** Closers are called in the reverse order of opening. */
export type Closer = () => Promise<void> | void

/** Where the model and the queue are, as an option of a daemon. A program that passes an open one must migrate and close it itself. */
export interface ClusterPlace {
  readonly cluster: TreeAddress | ClusterTree
  /** Undefined: the queue is on the Redis servers that the model names. */
  readonly queue?: { readonly directory: string } | ReplicationQueue | undefined
  /** How to log in at these Redis servers. */
  readonly redis?: RedisAccess | undefined
  readonly clusterSecret?: Secret | undefined
  readonly log?: DaemonLog | undefined
}

export interface OpenCluster {
  readonly tree: ClusterTree
  readonly watch: ClusterWatch
  readonly queue: ReplicationQueue
}

const has = (method: string) => (value: unknown) =>
  typeof (value as Record<string, unknown> | null | undefined)?.[method] === 'function'

/** To be spread into the schema of a daemon's options. */
export const clusterPlaceShape = {
  cluster: z.union([
    z.strictObject({ zookeeper: z.string().min(1), root: z.string().min(1) }),
    z.strictObject({ file: z.string().min(1) }),
    z.custom<ClusterTree>(has('watchNode'), 'must be { zookeeper, root }, { file } or an open tree'),
  ]),
  queue: z
    .union([
      z.strictObject({ directory: z.string().min(1) }),
      z.custom<ReplicationQueue>(has('push'), 'must be { directory } or an open queue'),
    ])
    .optional(),
  redis: redisAccessSchema.optional(),
}

/**
 * Resolves when the model has been read. `closers` close what was opened here, also after an error. Throws TREE_AWAY, TREE_REFUSED, PROTOCOL_MISMATCH,
 * CLIENT_MISSING (the native ZooKeeper client is required and does not load), QUEUE_LOCKED (another process uses the directory).
 */
export async function openCluster(
  { cluster, queue: given, redis, clusterSecret, log }: ClusterPlace,
  closers: Closer[],
): Promise<OpenCluster> {
  const tree =
    'watchNode' in cluster
      ? cluster
      : await openTree(cluster, { clusterSecret: clusterSecret?.revealAll(), log })
  if (tree !== cluster) {
    closers.push(() => tree.close())
    await migrateConfiguration(tree)
  }
  await refuseOtherProtocols(tree)
  const watch = await watchCluster(tree)
  closers.push(() => watch.close())
  closers.push(await serveConfirmations(tree, watch))
  if (given !== undefined && 'push' in given) return { tree, watch, queue: given }
  // The Redis client is loaded only if it is used.
  const queue =
    given === undefined
      ? (await import('./queue/open-queue.js')).openQueue(watch, { access: redis, log })
      : await LocalQueue.open(given)
  closers.push(() => queue.close())
  return { tree, watch, queue }
}

/** Closes in reverse order. It goes on after a failure, so that every lock is released, and then throws the first one. */
export async function closeAll(closers: Closer[]): Promise<void> {
  const failures: unknown[] = []
  for (const close of closers.splice(0).reverse()) {
    try {
      await close()
    } catch (error) {
      failures.push(error)
    }
  }
  if (failures.length > 0) throw failures[0]
}

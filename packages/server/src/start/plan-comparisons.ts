// Decides at the start of a server which shards are compared at once. See "Repairs" in docs/design/replication.md.
import { type ClusterTree, readCluster } from '@backpack/cluster-model'
import { noteServerStart } from '@backpack/replicator/internal'
import type { DaemonLog } from '@backpack/system'
import type { LocalStores } from '../disks/local-stores.js'

/** Call it before the replicator and the coordinator open. Throws the errors of reading the tree. */
export async function planComparisons(tree: ClusterTree, stores: LocalStores, log: DaemonLog): Promise<void> {
  for (const { id, nodes, leaving = [] } of (await readCluster(tree)).shards.values()) {
    if (nodes.length < 2) continue
    const sums = new Set(nodes.map((node) => stores.resumedSumOf(node.id)))
    const areEqual = leaving.length === 0 && sums.size === 1 && !sums.has(undefined)
    // A full disk must not prevent the start. The replicator then finds that the last coordinator has exited.
    await noteServerStart(tree, id, { areEqual }).catch((err: unknown) =>
      log.info({ err, shard: id }, 'the start could not be recorded for repairs'),
    )
  }
}

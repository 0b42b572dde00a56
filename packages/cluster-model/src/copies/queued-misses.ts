// A write from before the record of current copies shows only in the queue. See docs/design/protocol.md#before-the-first-comparison.
import type { ClusterSnapshot } from '../cluster-snapshot.js'
import type { ReplicationQueue } from '../queue/replication-queue.js'
import type { ClusterTree } from '../tree/cluster-tree.js'
import { planEarlyMiss } from './copy-plans.js'
import { changeCopyRecord, type CopyRecord } from './copy-record.js'

/** Records that each node with a task has missed a write, unless its shard was compared. Throws the errors of the queue and the tree. */
export async function noteQueuedMisses(
  tree: ClusterTree,
  queue: Pick<ReplicationQueue, 'figures' | 'parked'>,
  { shards }: Pick<ClusterSnapshot, 'shards'>,
): Promise<CopyRecord> {
  const { byTarget = {}, needsRepair, parked } = await queue.figures()
  const parkedFor = parked === 0 ? [] : (await queue.parked(parked)).map(({ task }) => task.to)
  const targets = new Set([...Object.keys({ ...byTarget, ...needsRepair }), ...parkedFor])
  return changeCopyRecord(tree, (record) => {
    let { stores } = record
    for (const shard of shards.values())
      for (const { id } of shard.nodes) {
        const nodes = shard.nodes.filter((node) => node.id !== id)
        if (targets.has(id) && stores[id]?.lacksWritesOf === undefined && nodes.length > 0)
          stores = planEarlyMiss({ ...record, stores }, { shard, nodes })
      }
    return stores
  })
}

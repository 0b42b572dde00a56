// A write from before the record of current copies shows only in the queue. See docs/design/protocol.md#before-the-first-comparison.
import type { ClusterSnapshot, Shard } from '../cluster-snapshot.js'
import type { ReplicationQueue } from '../queue/replication-queue.js'
import type { ClusterTree } from '../tree/cluster-tree.js'
import { planEarlyMiss, planLost } from './copy-plans.js'
import { changeCopyRecord, type CopyRecord, readCopyRecord, reduceCopyRecord } from './copy-record.js'
import { shardCopiesOf } from './shard-copies.js'

type Queue = Pick<ReplicationQueue, 'figures' | 'parked'>

/** Records that each node with a task has missed a write, unless its shard was compared. Throws the errors of the queue and the tree. */
export async function noteQueuedMisses(
  tree: ClusterTree,
  queue: Queue,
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

/**
 * The store was wiped or restored. Resolves when no coordinator relies on it, or on a sibling that needed its writes. `isEmptied`: it has
 * nothing left, and the owner has not given it up. Throws the errors of the queue and the tree.
 */
export async function recordLoss(
  { tree, queue }: { readonly tree: ClusterTree; readonly queue: Queue },
  {
    shard,
    nodeId,
    isEmptied,
  }: { readonly shard: Shard | undefined; readonly nodeId: string; readonly isEmptied: boolean },
): Promise<void> {
  if (
    isEmptied &&
    shard !== undefined &&
    shard.nodes.length > 1 &&
    shardCopiesOf(await readCopyRecord(tree), shard) === undefined
  )
    await noteQueuedMisses(tree, queue, { shards: new Map([[shard.id, shard]]) })
  await reduceCopyRecord(tree, (record) => planLost(record, [nodeId], { isEmptied }))
}

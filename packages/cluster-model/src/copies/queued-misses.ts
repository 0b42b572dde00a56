// A write from before the record of current copies shows only in the queue. See docs/design/protocol.md#before-the-first-comparison.
import type { ClusterSnapshot, Shard } from '../cluster-snapshot.js'
import { markIncomplete } from '../incomplete-shards.js'
import { hasOtherDisk, lineageReportSchema } from '../judge-epochs.js'
import type { ReplicationQueue } from '../queue/replication-queue.js'
import type { ClusterTree } from '../tree/cluster-tree.js'
import { epochRecordCodec, readIfValid } from '../znode-codec.js'
import { treePaths } from '../znode-paths.js'
import { planEarlyMiss, planEmptied, planLost } from './copy-plans.js'
import { changeCopyRecord, type CopyRecord, readCopyRecord, reduceCopyRecord } from './copy-record.js'
import { allNodesOf, emptiedStoreOf, shardCopiesOf } from './shard-copies.js'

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
        const nodes = allNodesOf(shard).filter((node) => node.id !== id)
        if (targets.has(id) && stores[id]?.lacksWritesOf === undefined && nodes.length > 0)
          stores = planEarlyMiss({ ...record, stores }, { shard, nodes })
      }
    return stores
  })
}

interface Loss {
  readonly shard: Shard | undefined
  readonly nodeId: string
  /** It has nothing left of its disk, and the owner has not given it up. */
  readonly isEmptied: boolean
  /** A server does not open an empty disk, but a separate store does. */
  readonly setup: ClusterSnapshot['setup']
}

/**
 * The store was wiped or restored. Resolves when no coordinator relies on it, or on a sibling that needed its writes. Returns whether the
 * shard now waits for the disk of a store. Throws the errors of the queue and the tree.
 */
export async function recordLoss(
  { tree, queue }: { readonly tree: ClusterTree; readonly queue: Queue },
  { shard, nodeId, isEmptied, setup }: Loss,
): Promise<boolean> {
  if (
    isEmptied &&
    shard !== undefined &&
    allNodesOf(shard).length > 1 &&
    shardCopiesOf(await readCopyRecord(tree), shard) === undefined
  )
    await noteQueuedMisses(tree, queue, { shards: new Map([[shard.id, shard]]) })
  const reduced = await reduceCopyRecord(tree, (record) => {
    const mayWait = isEmptied && shard !== undefined && setup === 'daemons'
    const stores = mayWait ? planEmptied(record, shard, nodeId) : record.stores
    return planLost({ ...record, stores }, [nodeId], { isEmptied })
  })
  return shard !== undefined && emptiedStoreOf(reduced, shard) !== undefined
}

/**
 * Call it before the new UUID of a store is published, because the store then serves, and its entry no longer counts. `lineage` is its
 * response to `GET /-/lineage`. Returns true if it has no record of its epochs. The caller must then tell it that it was wiped, because
 * no replicator will. Throws like recordLoss().
 */
export async function recordOtherStore(
  context: { readonly tree: ClusterTree; readonly queue: Queue },
  { shards, setup }: Pick<ClusterSnapshot, 'shards' | 'setup'>,
  { nodeId, lineage }: { readonly nodeId: string; readonly lineage: unknown },
): Promise<boolean> {
  const shard = [...shards.values()].find((each) => allNodesOf(each).some(({ id }) => id === nodeId))
  const epochs = await readIfValid(context.tree, `${treePaths.lineage}/${nodeId}`, epochRecordCodec)
  const report = lineageReportSchema.safeParse(lineage).data
  // The disk that was compared last has come back.
  const wasCompared = report?.node !== undefined && !hasOtherDisk(epochs, report)
  await recordLoss(context, { shard, nodeId, isEmptied: epochs?.isReplaced !== true && !wasCompared, setup })
  if (epochs?.run === undefined && shard !== undefined) await markIncomplete(context.tree, shard.id, 0)
  return epochs?.run === undefined
}

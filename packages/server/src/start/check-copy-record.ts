// Before a start serves anything, it corrects the record of current copies for stores that were wiped or restored.
import {
  changeCopyRecord,
  type ClusterSnapshot,
  type ClusterTree,
  epochRecordCodec,
  judgeEpochs,
  type LocalQueue,
  planEarlyMiss,
  planLost,
  readCopyRecord,
  readIfValid,
  reduceCopyRecord,
  type ReplicationQueue,
  treePaths,
} from '@backpack/cluster-model'
import type { LocalStores } from '../disks/local-stores.js'

/** Replicators find the same, but the one that leads a shard may have died with another machine. Throws the errors of the tree. */
export async function checkCopyRecord(tree: ClusterTree, stores: LocalStores): Promise<void> {
  await reduceCopyRecord(tree, async (record) => {
    const lost: string[] = []
    for (const id of Object.keys(record.stores)) {
      const epoch = await readIfValid(tree, `${treePaths.lineage}/${id}`, epochRecordCodec)
      const report = stores.lineageOf(id)
      if (report !== undefined && (judgeEpochs(epoch, report, () => false) ?? 'new') !== 'new') lost.push(id)
    }
    return planLost(record, lost)
  })
}

/** Call it as soon as both are open. An outdated disk serves the names without a task, unless it needs a repair. */
export async function noteLostTasks(tree: ClusterTree, queue: LocalQueue): Promise<void> {
  if (queue.wasIntact) return
  for (const [id, { state, lacksWritesOf, sinceMs = Date.now() }] of Object.entries(
    (await readCopyRecord(tree)).stores,
  ))
    if (state === 'outdated' || lacksWritesOf !== undefined) await queue.requireRepair(id, sinceMs)
}

/** A task shows that a node has missed a write, also if the record of current copies was discarded or does not have the miss. */
export async function noteQueuedMisses(
  tree: ClusterTree,
  queue: Pick<ReplicationQueue, 'figures' | 'parked'>,
  { shards }: Pick<ClusterSnapshot, 'shards'>,
): Promise<void> {
  const { byTarget = {}, needsRepair, parked } = await queue.figures()
  const parkedFor = parked === 0 ? [] : (await queue.parked(parked)).map(({ task }) => task.to)
  const targets = new Set([...Object.keys({ ...byTarget, ...needsRepair }), ...parkedFor])
  for (const shard of shards.values())
    for (const { id } of shard.nodes.filter((node) => targets.has(node.id))) {
      const nodes = shard.nodes.filter((node) => node.id !== id)
      await changeCopyRecord(tree, (record) =>
        record.stores[id]?.lacksWritesOf === undefined && nodes.length > 0
          ? planEarlyMiss(record, { shard, nodes })
          : record.stores,
      )
    }
}

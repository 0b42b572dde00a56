// Before a start serves anything, it corrects the record of current copies for stores that were wiped or restored.
import {
  type ClusterTree,
  epochRecordCodec,
  judgeEpochs,
  type LocalQueue,
  planLost,
  readCopyRecord,
  readIfValid,
  reduceCopyRecord,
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

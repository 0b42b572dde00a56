// Works out what is wrong with the cluster when no coordinator can report it. When a problem began is then mostly unknown.
import {
  type BackupRecord,
  type ClusterSnapshot,
  type ClusterTree,
  epochRecordCodec,
  findUnreadableRecords,
  massDeletionCodec,
  type QueueFigures,
  readCopyRecord,
  readKeyActivity,
  readDiskRecords,
  readIncomplete,
  repairStateCodec,
  treePaths,
  WatchedFolder,
} from '@backpack/cluster-model'
import { coordinatorLimits, judgeCluster, type NodeFacts, type NodeFigures } from '@backpack/coordinator/core'
import type { ShownCondition } from './query-condition.js'
import type { NodeState } from './query-nodes.js'

export interface SeenCluster {
  readonly tree: ClusterTree
  readonly model: ClusterSnapshot
  readonly states: ReadonlyMap<string, NodeState>
  /** The figures of the stores that responded, by server id. */
  readonly figures: ReadonlyMap<string, NodeFigures>
  readonly queue: QueueFigures | undefined
  readonly backups: readonly BackupRecord[] | undefined
  /** How many parked copies each node waits for, by its id. */
  readonly parked: ReadonlyMap<string, number>
}

export async function judgeHere({
  tree,
  model,
  states,
  figures,
  queue,
  parked,
  backups,
}: SeenCluster): Promise<ShownCondition> {
  const notes = await readNotes(tree)
  const { alarms, underReplicated, copies, repairs } = judgeCluster({
    atMs: Date.now(),
    model,
    isTreeUnreachable: tree.state !== 'connected',
    queue,
    parked,
    backups,
    isStopped: !model.daemons.some(({ kind }) => kind === 'coordinator'),
    node: (id): NodeFacts => {
      return { isUp: states.get(id) !== 'down', downSinceMs: undefined, figures: figures.get(id) }
    },
    ...notes,
    photosBefore: new Map(),
    // Only a coordinator tries the buckets.
    buckets: [],
    clockDifferenceMsMax: coordinatorLimits.clockDifferenceMsMax,
  })
  return {
    alarms,
    underReplicated: underReplicated ?? null,
    ofShards: new Map([...copies].map(([id, { missing }]) => [id, missing ?? null])),
    repairs,
  }
}

async function readNotes(tree: ClusterTree) {
  const epochFolder = new WatchedFolder(tree, treePaths.lineage, epochRecordCodec)
  const repairFolder = new WatchedFolder(tree, treePaths.repairStates, repairStateCodec)
  const deletionFolder = new WatchedFolder(tree, treePaths.massDeletions, massDeletionCodec)
  try {
    const incompleteShards = await readIncomplete(tree).catch(() => new Set<string>())
    const [epochs, repairs] = await Promise.all([epochFolder.read(), repairFolder.read()])
    const copyRecord = await readCopyRecord(tree).catch(() => undefined)
    return {
      epochs,
      repairs,
      copyRecord,
      diskRecords: await readDiskRecords(tree).catch(() => undefined),
      incompleteShards,
      unreadableRecords: await findUnreadableRecords(tree).catch(() => undefined),
      keyActivity: await readKeyActivity(tree).catch(() => undefined),
      massDeletions: [...(await deletionFolder.read()).values()],
    }
  } finally {
    epochFolder.close()
    repairFolder.close()
    deletionFolder.close()
  }
}

// Version 1.4.0 acknowledges writes without looking at the record of current copies, so any run of it makes that record worthless. It
// leaves traces: it rewrites the record of its machine and the epoch records of its stores, and omits the field `keepsCopies`.
import type { Feature } from '@backpack/protocol'
import type { ClusterSnapshot } from '../cluster-snapshot.js'
import { machinesOf } from '../machines.js'
import type { EpochRecord } from '../schema/znode-schemas.js'
import type { ClusterTree } from '../tree/cluster-tree.js'
import { daemonCodec, machineRecordCodec, readChildren, readIfValid } from '../znode-codec.js'
import { treePaths } from '../znode-paths.js'
import type { CopyRecord } from './copy-record.js'

/** Whether a daemon of an older release runs, or a machine was last started with one. Throws the errors of the tree. */
export async function hasOlderRelease(
  tree: ClusterTree,
  snapshot: Pick<ClusterSnapshot, 'servers'>,
): Promise<boolean> {
  const feature: Feature = 'current-copies'
  const daemons = await readChildren(tree, treePaths.daemons, daemonCodec)
  if (daemons.some(({ kind, features }) => kind !== 'store' && !features?.includes(feature))) return true
  const records = await Promise.all(
    machinesOf(snapshot).map(({ id }) =>
      readIfValid(tree, `${treePaths.machines}/${id}`, machineRecordCodec),
    ),
  )
  return records.some((record) => record !== undefined && record.keepsCopies !== true)
}

/** Whether an older release has written the epoch record of a store since the store got its entry. */
export function hasOlderReleaseRun(
  { stores }: CopyRecord,
  nodeId: string,
  epoch: EpochRecord | undefined,
): boolean {
  return (stores[nodeId]?.state ?? 'new') !== 'new' && epoch !== undefined && epoch.keepsCopies !== true
}

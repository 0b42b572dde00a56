import { changeNode, type ClusterTree, epochRecordCodec, ignoreUnreadable } from '@backpack/cluster-model'
import { epochRecordPathOf } from '../../takeover/server-identity.js'

/** Keeps the alarms from reporting the new disk as one that has lost its photos, unless no copy can fill it. */
export async function expectEmptyStore(
  tree: ClusterTree,
  id: string,
  { canBeFilled }: { canBeFilled: boolean },
): Promise<void> {
  await changeNode(
    tree,
    epochRecordPathOf(id),
    epochRecordCodec,
    (record) => record && { ...record, isReplaced: canBeFilled || undefined },
  ).catch(ignoreUnreadable)
}

// Ends the wait of a shard whose stores were started without their data. See docs/design/protocol.md#lost-stores-and-the-owners-choice.
import { changeCopyRecord, type ClusterTree, planRemounted, type ServerNode } from '@backpack/cluster-model'
import { type NodeClient, queryUuid } from '@backpack/store-client'
import type { ShardEpochs } from '../epochs/shard-epochs.js'

/** `node` is that of emptiedStoreOf(). Returns whether the shard has data again. Throws the errors of the tree and the node. */
export async function resumeEmptied(
  { tree, nodes }: { readonly tree: ClusterTree; readonly nodes: Pick<NodeClient, 'getJson'> },
  {
    node,
    epochs,
    signal,
  }: { readonly node: ServerNode; readonly epochs: ShardEpochs; readonly signal: AbortSignal },
): Promise<boolean> {
  // The owner has restored a backup, so the record of the shard begins again.
  if (epochs.hasBackup()) {
    await changeCopyRecord(tree, ({ stores }) => {
      const { [node.id]: entry, ...others } = stores
      return entry?.emptiedWhile === undefined ? stores : others
    })
    return true
  }
  if (!epochs.isIntact(node.id) || epochs.hasProblem(node.id)) return false
  const begun = epochs.begin()
  // The configuration may still have the UUID from before the loss, and a shard's only store may have no record of its epochs.
  const uuid = await queryUuid(nodes, node, signal)
  if (uuid !== node.storeUuid || !(await epochs.areUnchanged([node], begun, signal))) return false
  const { stores } = await changeCopyRecord(tree, (record) => planRemounted(record, node))
  return stores[node.id]?.emptiedWhile === undefined
}

// What the record of current copies means for the choice of the nodes that get a write. In a bucket, this only avoids failures:
// safety rests on CurrentCopies.recordHolders(), which follows the write.
import { copyEntryOf, emptiedStoreOf, type ServerNode, type Shard } from '@backpack/cluster-model'
import { ClusterError, namespaceInName } from '@backpack/protocol'
import type { ConsistencyContext } from './consistency-context.js'
import { noCurrentCopy } from './plan-outage.js'
import type { WritePlan } from './conditional-write.js'

/**
 * Refuses a write to a bucket that only outdated nodes could take. It would fail, and still take effect later. Also refuses a plain upload
 * that only nodes without their disks could take, because mounting those would hide it. Throws NODES_AWAY with `details.isUnsent`.
 */
export async function requireCurrentNode(
  { currentCopies, rechecks, isUp }: Pick<ConsistencyContext, 'currentCopies' | 'rechecks' | 'isUp'>,
  shard: Shard,
  name: string,
  plan: WritePlan | undefined,
): Promise<void> {
  const isPlain = namespaceInName(name) === undefined
  const isPossible = () => {
    if (isPlain && !currentCopies.awaitsOwner(shard)) return true
    const up = shard.nodes.filter(isUp)
    if (isPlain) {
      const { record } = currentCopies
      const emptied = emptiedStoreOf(record, shard)
      const hasDisk = (node: ServerNode) =>
        node !== emptied && copyEntryOf(record, shard, node)?.state === 'outdated'
      return emptied === undefined || up.some(hasDisk)
    }
    // Without a record that says where to wait, a write also tries nodes that count as down.
    return currentCopies.areEnough(shard, up) || (up.length === 0 && currentCopies.of(shard) === undefined)
  }
  if (isPossible()) return
  await rechecks.run([shard], name)
  if (isPossible()) return
  plan?.noteUnsent()
  throw new ClusterError('NODES_AWAY', noCurrentCopy(shard, currentCopies.of(shard)).message, {
    isUnsent: true,
  })
}

/** The nodes that a write to a bucket must not leave out for being slow, because they cannot be recorded as outdated. */
export function nodesToAwait(
  { currentCopies, tree, isUp }: Pick<ConsistencyContext, 'currentCopies' | 'tree' | 'isUp'>,
  shard: Shard,
): readonly ServerNode[] {
  const required = shard.nodes.filter((node) => isUp(node) && currentCopies.isRequired(shard, node))
  if (tree.state !== 'connected') return required
  const current = currentCopies.of(shard)?.current.filter(isUp) ?? required
  return current.length === 1 ? current : []
}

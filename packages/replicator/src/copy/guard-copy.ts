// A current node has every acknowledged write, so what is copied to it may be a failed one. A later write to another shard may have
// replaced that without seeing it. See docs/design/protocol.md#writes-to-different-shards.
import { allNodesOf, copyEntryOf, type ServerNode, type Shard, shardCopiesOf } from '@backpack/cluster-model'
import { msOfVersion } from '@backpack/protocol'
import { type CurrentModel, sharesBuckets } from '../current-model.js'

interface PlannedCopy {
  readonly shard: Shard
  readonly source: Pick<ServerNode, 'id'>
  readonly target: Pick<ServerNode, 'id'>
  /** Of the oldest object that is copied. */
  readonly version: string
}

/**
 * Call it when the source has sent objects of a bucket, before they are stored. Returns whether the target must reject them if their
 * names were fenced since the call, because the source may become outdated meanwhile. Throws the errors of the tree.
 */
export async function guardCopy(
  model: CurrentModel,
  { shard, source, target, version }: PlannedCopy,
): Promise<boolean> {
  if (!sharesBuckets(model.snapshot, shard.id)) return false
  const record = await model.readCopyRecord()
  if (shardCopiesOf(record, shard) === undefined) return false
  const isCurrent = ({ id }: PlannedCopy['source']) =>
    allNodesOf(shard).some((node) => node.id === id && copyEntryOf(record, shard, node)?.state === 'current')
  if (isCurrent(source)) return isCurrent(target)
  await model.markIncomplete(shard.id, msOfVersion(version))
  return false
}

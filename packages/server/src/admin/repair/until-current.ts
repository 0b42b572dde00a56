// A replicator records a store as current only after its repair. Until then, no other machine may be stopped.
import {
  allNodesOf,
  type ClusterTree,
  copyEntryOf,
  programFor,
  readCluster,
  readLatestCopyRecord,
  type ServerNode,
  type Shard,
  shardCopiesOf,
} from '@backpack/cluster-model'
import { CliError, showName } from '@backpack/command-line'
import { describeLag } from '@backpack/coordinator/core'
import { pollUntil } from '@backpack/system'

const polling = { everyMs: 200, withinMs: 60_000 }

/** Resolves when the stores of these shards, or only the one with `nodeId`, are recorded as current. Throws CliError. */
export async function untilCurrent(
  tree: ClusterTree,
  { shardIds, nodeId }: { readonly shardIds: readonly string[]; readonly nodeId: string | undefined },
  signal: AbortSignal,
): Promise<void> {
  let lags: string[] = []
  const isDecided = async () => {
    const model = await readCluster(tree)
    const record = await readLatestCopyRecord(tree)
    const isCurrent = (shard: Shard, node: ServerNode) =>
      copyEntryOf(record, shard, node)?.state === 'current'
    const shards = [...model.shards.values()].filter(
      (shard) => shardIds.includes(shard.id) && allNodesOf(shard).length > 1 && !shard.isWaiting,
    )
    lags = shards.flatMap((shard) =>
      shard.nodes
        .filter((node) => node.id === (nodeId ?? node.id) && !isCurrent(shard, node))
        .map((node) => `${showName(describeLag(model, record, { shard, node }))}.`),
    )
    const awaitsOwner = (shard: Shard) =>
      shardCopiesOf(record, shard) !== undefined && !allNodesOf(shard).some((node) => isCurrent(shard, node))
    return lags.length === 0 || shards.some(awaitsOwner)
  }
  await pollUntil(isDecided, { ...polling, signal })
  if (lags.length === 0) return
  throw new CliError(['The repair has ended, but not every copy is current.', ...lags].join('\n'), {
    advice: `\`${programFor(await readCluster(tree))} status\` says what to do.`,
  })
}

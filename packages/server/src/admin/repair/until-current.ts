// A replicator records a store as current only after its repair. Until then, no other machine may be stopped.
import {
  allNodesOf,
  type ClusterTree,
  copyEntryOf,
  emptiedStoreOf,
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
/** A shard without a current store waits for the owner. But right after a restore, a replicator may be about to end that. */
const ownerPollsMax = 15

/** Resolves when the stores of these shards, or only the one with `nodeId`, are recorded as current. Throws CliError. */
export async function untilCurrent(
  tree: ClusterTree,
  { shardIds, nodeId }: { readonly shardIds: readonly string[]; readonly nodeId: string | undefined },
  signal: AbortSignal,
): Promise<void> {
  let lags: string[] = []
  let ownerPolls = 0
  const isDecided = async () => {
    const model = await readCluster(tree)
    const record = await readLatestCopyRecord(tree)
    const isCurrent = (shard: Shard, node: ServerNode) =>
      copyEntryOf(record, shard, node)?.state === 'current'
    const shards = [...model.shards.values()].filter(
      (shard) =>
        shardIds.includes(shard.id) &&
        !shard.isWaiting &&
        (allNodesOf(shard).length > 1 || emptiedStoreOf(record, shard) !== undefined),
    )
    lags = shards.flatMap((shard) =>
      shard.nodes
        .filter((node) => node.id === (nodeId ?? node.id) && !isCurrent(shard, node))
        .map((node) => `${showName(describeLag(model, record, { shard, node }))}.`),
    )
    const awaitsOwner = (shard: Shard) =>
      shardCopiesOf(record, shard) !== undefined && !allNodesOf(shard).some((node) => isCurrent(shard, node))
    ownerPolls = shards.some(awaitsOwner) ? ownerPolls + 1 : 0
    return lags.length === 0 || ownerPolls === ownerPollsMax
  }
  await pollUntil(isDecided, { ...polling, signal })
  if (lags.length === 0) return
  throw new CliError(['The repair has ended, but not every copy is current.', ...lags].join('\n'), {
    advice: `\`${programFor(await readCluster(tree))} status\` says what to do.`,
  })
}

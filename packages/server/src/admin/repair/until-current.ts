// A replicator records a store as current only after its repair. Until then, no other machine may be stopped.
import {
  type ClusterTree,
  copyEntryOf,
  programFor,
  readCluster,
  readLatestCopyRecord,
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
  const areCurrent = async () => {
    const model = await readCluster(tree)
    const record = await readLatestCopyRecord(tree)
    lags = [...model.shards.values()]
      .filter(({ id, nodes, isWaiting }) => shardIds.includes(id) && nodes.length > 1 && !isWaiting)
      .flatMap((shard) =>
        shard.nodes
          .filter(
            (node) =>
              node.id === (nodeId ?? node.id) && copyEntryOf(record, shard, node)?.state !== 'current',
          )
          .map((node) => `${showName(describeLag(model, record, { shard, node }))}.`),
      )
    return lags.length === 0
  }
  if (await pollUntil(areCurrent, { ...polling, signal })) return
  throw new CliError(['The repair has ended, but not every copy is current.', ...lags].join('\n'), {
    advice: `\`${programFor(await readCluster(tree))} status\` says what to do.`,
  })
}

// A change of the configuration must not take away the only store that has every acknowledged write.
import {
  awaitedSiblingsOf,
  type ClusterSnapshot,
  type ClusterTree,
  copyEntryOf,
  emptiedStoreOf,
  hasMissedWrites,
  programFor,
  readLatestCopyRecord,
  type ServerNode,
  type Shard,
  shardCopiesOf,
} from '@backpack/cluster-model'
import { CliError } from '@backpack/command-line'

interface Change {
  readonly shard: Shard
  readonly stays: (node: ServerNode) => boolean
  /** Whether the command has --force. */
  readonly canForce?: boolean
}

/** Throws CliError. */
export async function refuseOnlyOutdated(
  tree: ClusterTree,
  model: ClusterSnapshot,
  { shard, stays, canForce = false }: Change,
): Promise<void> {
  const record = await readLatestCopyRecord(tree)
  const kept = shard.nodes.filter(stays)
  const isOutdated = (node: ServerNode) => hasMissedWrites(record, shard, node)
  const isCurrent = (node: ServerNode) => copyEntryOf(record, shard, node)?.state === 'current'
  // The store that stays may be the empty successor of another one.
  const replacesCurrent = canForce && shard.nodes.some(isCurrent)
  const losesWrites =
    shardCopiesOf(record, shard) === undefined
      ? awaitedSiblingsOf(record, shard, kept).length > 0
      : (kept.some(isOutdated) || replacesCurrent) && !kept.some(isCurrent)
  const emptied = emptiedStoreOf(record, shard)
  if (!losesWrites && (emptied === undefined || kept.includes(emptied))) return
  const force = canForce ? ', or with `backpack-cluster server replace --force`' : ''
  const lack = kept.some(isOutdated) ? 'have missed writes' : 'are not filled yet'
  throw new CliError(`The stores that would stay in shard ${shard.id} ${lack}.`, {
    advice: `Wait for \`${programFor(model)} repair --watch\`. If the current copy is lost, give up those writes with \`backpack-cluster server promote\`${force}.`,
  })
}

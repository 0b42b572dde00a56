// The steps before and after a comparison that makes nodes current. See docs/design/protocol.md#becoming-current-again.
import {
  adoptModelVersion,
  allNodesOf,
  changeCopyRecord,
  type ClusterTree,
  type ClusterWatch,
  copyEntryOf,
  copyLeaseMsOf,
  type CopyRecord,
  planJoined,
  planJoining,
  readModelVersion,
  type ServerNode,
  type Shard,
  shardCopiesOf,
  type ShardNodes,
} from '@backpack/cluster-model'
import { ClusterError, leaseTarget } from '@backpack/protocol'
import type { NodeClient } from '@backpack/store-client'
import type { DaemonLog } from '@backpack/system'
import { sharesBuckets } from '../current-model.js'

export interface JoinContext {
  readonly tree: ClusterTree
  readonly watch: Pick<ClusterWatch, 'snapshot'>
  readonly nodes: Pick<NodeClient, 'post'>
  readonly log: Pick<DaemonLog, 'info' | 'warn'>
}

/** `nodes` are to become current. */
export interface Join extends ShardNodes {
  /** Together they have every acknowledged write. */
  readonly sources: readonly ServerNode[]
}

/** Undefined if all nodes are current, or the shard waits for the owner. Any one of the sources is enough if the record applies. */
export function joinOf(record: CopyRecord, shard: Shard): Join | undefined {
  const isCurrent = (node: ServerNode) => copyEntryOf(record, shard, node)?.state === 'current'
  const all = allNodesOf(shard)
  const nodes = shard.nodes.filter((node) => !isCurrent(node))
  const sources = shardCopiesOf(record, shard) === undefined ? all : all.filter(isCurrent)
  return nodes.length === 0 || sources.length === 0 ? undefined : { shard, nodes, sources }
}

/**
 * Call it before the comparison, with joins that were planned from `planned`. The result records those that have succeeded. Both throw the
 * errors of the tree and the nodes.
 */
export async function beginJoins(
  context: JoinContext,
  {
    joins,
    planned,
    signal,
  }: { readonly joins: readonly Join[]; readonly planned: CopyRecord; readonly signal: AbortSignal },
): Promise<(succeeded: readonly Join[]) => Promise<void>> {
  const { tree, watch, log } = context
  const begun = await changeCopyRecord(tree, (record) => {
    // A source may have ceased to be current.
    if (record.reducedIn === planned.reducedIn) return planJoining(record, joins)
    throw new ClusterError('NODES_AWAY', 'A store has become outdated meanwhile')
  })
  if (copyLeaseMsOf(tree) > 0) await fence(context, new Set(joins.flatMap(({ sources }) => sources)), signal)
  // Before the first comparison, a write leaves a tombstone where a node has missed its fence.
  const unfenced = joins.flatMap(({ shard, nodes }) =>
    shardCopiesOf(begun, shard) && sharesBuckets(watch.snapshot, shard.id) ? nodes : [],
  )
  await Promise.all(
    unfenced.map((node) => context.nodes.post(node, `${leaseTarget}?term=0&fence=all`, signal)),
  )
  return async (succeeded) => {
    const { stores } = await changeCopyRecord(tree, (record) => planJoined(record, begun, succeeded))
    const nodes = succeeded.flatMap((join) =>
      join.nodes.flatMap(({ id }) => (stores[id]?.state === 'current' ? id : [])),
    )
    if (nodes.length > 0) log.info({ nodes }, 'stores are current')
  }
}

/** Afterwards the sources take no write of a coordinator that has not read the record again. Without a bucket there are no such writes. */
async function fence(
  { tree, nodes }: JoinContext,
  sources: ReadonlySet<ServerNode>,
  signal: AbortSignal,
): Promise<void> {
  const before = await readModelVersion(tree)
  if (before === undefined) return
  await adoptModelVersion(tree, before + 1)
  const model = (await readModelVersion(tree)) ?? before
  if (model <= before) throw new ClusterError('VERSION_MISMATCH', 'The configuration version was not raised')
  await Promise.all(
    [...sources].map((node) => nodes.post(node, `${leaseTarget}?term=0&model=${model}`, signal)),
  )
}

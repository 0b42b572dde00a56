// Sends one request to every node of some shards, and reports which shards cannot be relied on.
import type { ServerNode, Shard } from '@backpack/cluster-model'
import { ClusterError, codeOf, detailOf, messageOf } from '@backpack/protocol'
import { isOutdated } from './model-version.js'
import { findUnreachable } from './completeness.js'
import type { ConsistencyContext } from './consistency-context.js'

export type LookupContext = Pick<
  ConsistencyContext,
  'currentCopies' | 'incompleteNodes' | 'health' | 'isUp' | 'limits' | 'model' | 'nodes' | 'watch'
>

export interface NodeResponse<Result> {
  readonly shard: Shard
  readonly node: ServerNode
  readonly result: Result
}

export interface ShardResponses<Result> {
  readonly responses: readonly NodeResponse<Result>[]
  /** What the outdated nodes of unreachable shards have responded. No client may see it. */
  readonly distrusted?: readonly NodeResponse<Result>[] | undefined
  /** Shards for which no node that should be complete has responded. See findUnreachable(). */
  readonly unreachable: readonly Shard[]
  /** Whether every single node has responded. */
  readonly isComplete: boolean
  /** Why a node has not responded. */
  readonly cause: unknown
}

/** Queries the nodes of these shards concurrently. Those that are down would delay every request, so they are left out. */
export function queryShards<Result>(
  context: LookupContext,
  shards: readonly Shard[],
  request: (node: ServerNode) => Promise<Result>,
  vouched?: readonly ServerNode[],
): Promise<ShardResponses<Result>> {
  return collectResponses(context, shards, (_, node) => context.model.send(() => request(node)), vouched)
}

/** Like queryShards(), for a request that repeats itself after a change of the configuration. See findUnreachable() for `vouched`. */
export async function collectResponses<Result>(
  context: LookupContext,
  shards: readonly Shard[],
  request: (shard: Shard, node: ServerNode) => Promise<Result>,
  vouched: readonly ServerNode[] = [],
): Promise<ShardResponses<Result>> {
  const { currentCopies } = context
  const before = currentCopies.record
  const responses: NodeResponse<Result>[] = []
  const requests: Promise<unknown>[] = []
  let cause: unknown
  let nodeCount = 0
  const onFailure = (error: unknown) => {
    if (codeOf(error) === undefined || isOutdated(error)) throw error
    cause = error
  }
  for (const shard of shards) {
    nodeCount += Math.max(1, shard.nodes.length)
    for (const node of shard.nodes.filter(context.isUp))
      requests.push(request(shard, node).then((result) => responses.push({ shard, node, result }), onFailure))
  }
  await Promise.all(requests)
  if (responses.length === nodeCount && !shards.some(currentCopies.awaitsOwner))
    return { responses, unreachable: [], isComplete: true, cause }
  const { unreachable, reason } = await findUnreachable(context, shards, responses, before, vouched)
  // What a node has after it has missed a write may have been replaced or deleted, so no caller gets to see it.
  const responded = responses.map(({ node }) => node)
  const trusted = responses.filter(
    ({ shard, node }) =>
      !unreachable.includes(shard) ||
      (currentCopies.of(shard) === undefined &&
        (vouched.includes(node) || !currentCopies.lacksWrites(shard, node, responded, before))),
  )
  // Callers act on the code of a refusal, such as that of a name index that is not ready.
  return {
    responses: trusted,
    distrusted: responses.filter((each) => !trusted.includes(each)),
    unreachable,
    isComplete: false,
    cause: codeOf(cause) === 'NODE_REFUSED' ? cause : (reason ?? cause),
  }
}

/** Throws NODES_AWAY if a shard is unreachable. */
export function requireEveryShard({
  unreachable,
  cause,
}: Pick<ShardResponses<unknown>, 'unreachable' | 'cause'>): void {
  if (unreachable.length === 0) return
  if (detailOf(cause, 'waitsFor') !== undefined)
    throw new ClusterError('NODES_AWAY', messageOf(cause), { cause })
  const ids = unreachable.map(({ id }) => id).join(',')
  const isIndexing = detailOf(cause, 'code') === 'NAME_INDEX_BEHIND'
  const state = isIndexing ? 'has not finished building its name index' : 'is unreachable'
  throw new ClusterError('NODES_AWAY', `Shard ${ids} of the bucket ${state}`, { cause })
}

/** Throws NODES_AWAY unless all nodes have responded. */
export function requireEveryNode({ isComplete, cause }: ShardResponses<unknown>): void {
  if (!isComplete)
    throw new ClusterError('NODES_AWAY', 'Some stores of the bucket are unreachable', { cause })
}

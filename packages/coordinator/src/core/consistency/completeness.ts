// Answers whether the data of a bucket is complete enough to act on what is absent from it. A node that was wiped reports "not found"
// like any other, so an absence proves something only together with evidence about the nodes. See docs/design/protocol.md#completeness.
//
// There are four levels. The more harm a wrong answer does, the more a level requires:
//
//   Evidence                                     read     part cleanup   expiry    bucket removal
//   The stores do not confirm this clock         -        refuses        refuses   -
//   A node is not current                        (1)      -              -         -
//   A node is unmerged after a promotion         -        refuses        refuses   refuses
//   A node has failed recently                   (1)      -              -         -
//   A node is recorded as incomplete             (1)      refuses        refuses   refuses (3)
//   A shard is recorded as incomplete            (2)      -              refuses   refuses
//   A node has lost data, not recorded so far    -        -              -         refuses
//
//   (1) The node cannot stand in for a sibling that does not respond: findUnreachable().
//   (2) What the shard has does not count while another shard is unreachable: mayBeSuperseded().
//   (3) Unless it has merely never been compared, which is true of all nodes of a new cluster.
//
// Bucket removal queries the stores and the tree. The other levels use this coordinator's copies of the records. Every deletion also
// needs a response from every node to its own lookups and listings: see requireEveryNode().
import {
  type CopyRecord,
  type EpochRecord,
  judgeEpochs,
  lineageReportSchema,
  readIncomplete,
  type ServerNode,
  type Shard,
} from '@backpack/cluster-model'
import { ClusterError, codeOf, lineageTarget } from '@backpack/protocol'
import { figuresOf } from '../nodes/node-figures.js'
import { readEpochRecord } from '../nodes/store-uuids.js'
import type { ConsistencyContext, ConsistencyScope } from './consistency-context.js'
import { bucketOf } from './current-bucket.js'
import { noCurrentCopy } from './plan-outage.js'

type ReadEvidence = Pick<ConsistencyContext, 'currentCopies' | 'incompleteNodes' | 'health' | 'limits'>

/**
 * The level 'read', for a request to all nodes of `shards`. Returns the shards whose responses cannot be relied on.
 *
 * If every node of a shard has responded, one of them has whatever was acknowledged. Otherwise the record of current copies decides.
 * `before` is that record from before the request. `vouched` have missed no write that concerns the request, whatever the record says.
 * Throws NODES_AWAY if the record is needed and cannot be read.
 */
export async function findUnreachable(
  context: ReadEvidence,
  shards: readonly Shard[],
  responses: readonly { readonly node: ServerNode }[],
  before: CopyRecord,
  vouched: readonly ServerNode[] = [],
): Promise<{ unreachable: Shard[]; reason: unknown }> {
  const { currentCopies } = context
  const responded = new Set(responses.map(({ node }) => node.id))
  let reason: unknown
  const isReachable = async (shard: Shard) => {
    const nodes = shard.nodes.filter(({ id }) => responded.has(id))
    if (nodes.length === 0) return false
    if (nodes.length === shard.nodes.length && !currentCopies.awaitsOwner(shard)) return true
    if (currentCopies.of(shard) !== undefined && nodes.some((node) => vouched.includes(node))) return true
    const verdict = await currentCopies.suffice(shard, nodes, before)
    if (verdict === false) reason = noCurrentCopy(shard, currentCopies.of(shard))
    if (verdict !== undefined || nodes.length === shard.nodes.length) return verdict ?? true
    const isCaughtUp = (node: ServerNode) =>
      vouched.includes(node) || !currentCopies.lacksWrites(shard, node, nodes, before)
    return hasSteadyNode(context, nodes.filter(isCaughtUp))
  }
  const verdicts = await Promise.all(shards.map(isReachable))
  return { unreachable: shards.filter((_, at) => !verdicts[at]), reason }
}

/**
 * For a shard without a record of current copies: whether a node has no known reason to lack anything. For example, B is down while x
 * is written to A. Then B returns, and A fails before x is copied. B reports "not found", but it has failed recently, so the client gets
 * 503 instead of 404.
 */
async function hasSteadyNode(
  { incompleteNodes, health, limits }: ReadEvidence,
  nodes: readonly ServerNode[],
): Promise<boolean> {
  const steady = nodes.filter(({ id }) => !health.hasFailedWithin(id, limits.nodeRecoveryMs))
  if (steady.length === 0) return false
  const records = await incompleteNodes.records()
  // The store of a member has no epoch record after ZooKeeper has lost its data. It may have been outdated before.
  return steady.some(({ id, machine }) =>
    records.has(id) ? records.get(id)?.problem === undefined : machine === undefined,
  )
}

/**
 * The level 'read', for something that was found in `shard`. An incomplete shard has missed a write that went to another shard. If
 * that other one is unreachable, the object found here may be the one that the write replaced.
 */
export async function mayBeSuperseded(
  { incompleteShards, currentCopies }: Pick<ConsistencyContext, 'incompleteShards' | 'currentCopies'>,
  shard: Shard,
  unreachable: readonly Shard[],
): Promise<boolean> {
  if (unreachable.every((other) => other === shard)) return false
  return incompleteShards.has(shard.id) || currentCopies.isIncomplete(shard)
}

/** The checks of each level that deletes, in the order in which they run. */
const checksOfLevel = {
  /** An incomplete shard may show an object that was replaced since. That only keeps its parts for longer. */
  'part cleanup': [requireConfirmedClock, requireNoIncompleteNode, requireMerged],
  /** In an incomplete shard, the object that seems old enough may have been overwritten. */
  expiry: [requireConfirmedClock, requireNoIncompleteNode, requireNoIncompleteShard, requireMerged],
  /** It rests on an absence alone, an empty listing, and does not depend on the time. */
  'bucket removal': [requireNoLossNow, requireMerged],
} as const

export type DeletionLevel = keyof typeof checksOfLevel

/** Throws NODES_AWAY unless the bucket is complete enough for this kind of deletion, and like bucketOf(). */
export async function requireComplete(scope: ConsistencyScope, level: DeletionLevel): Promise<void> {
  for (const check of checksOfLevel[level]) await check(scope)
}

/**
 * For the parts of a deleted object that must be erased while a node does not respond, and for a listing beside a disk that hangs. That
 * node may have the only copy of a write, but the others then have a task for it. So those that have responded stand in for it if nothing
 * is queued or parked for them. Where the record of current copies applies, one of them must be current instead. Throws NODES_AWAY.
 */
export async function requireCaughtUp(
  scope: ConsistencyScope,
  responded: readonly ServerNode[],
  shards: readonly Shard[] = bucketOf(scope).shards,
): Promise<void> {
  const { queue, incompleteNodes, currentCopies } = scope.context
  const hasResponded = ({ id }: ServerNode) => responded.some((node) => node.id === id)
  const outdated = shards.find((shard) => currentCopies.of(shard)?.current.some(hasResponded) === false)
  if (outdated !== undefined) throw noCurrentCopy(outdated, currentCopies.of(outdated))
  const reduced = shards.filter(
    (shard) => !shard.nodes.every(hasResponded) && currentCopies.of(shard) === undefined,
  )
  if (reduced.length === 0) return
  const { byTarget, needsRepair = {}, parked = 0, servers, serversUp } = (await queue.queryFigures()) ?? {}
  for (const { id, nodes } of reduced) {
    if (byTarget === undefined || parked > 0 || serversUp !== servers) throw incompleteError(`Shard ${id}`)
    for (const node of nodes.filter(hasResponded))
      if ((byTarget[node.id] ?? 0) > 0 || node.id in needsRepair || (await incompleteNodes.has(node.id)))
        throw incompleteError(`Node ${node.id}`)
  }
}

/** Throws NODES_AWAY while a node may have acknowledged writes that the current ones lack, because the owner has promoted a sibling. */
export async function requireMerged(scope: ConsistencyScope): Promise<void> {
  const { currentCopies } = scope.context
  if (bucketOf(scope).shards.some((shard) => currentCopies.of(shard)?.behind.length))
    await currentCopies.latest()
  const [node] = bucketOf(scope).shards.flatMap((shard) => currentCopies.of(shard)?.unmerged ?? [])
  if (node === undefined) return
  const holder = node.machine === undefined ? 'Another copy' : `The machine ${node.host}`
  throw new ClusterError(
    'NODES_AWAY',
    `${holder} has writes that the promoted copy lacks. Bring it back so that they are merged, or remove it`,
  )
}

async function requireConfirmedClock({ context }: ConsistencyScope): Promise<void> {
  if (await context.clock.confirm()) return
  throw new ClusterError(
    'NODES_AWAY',
    "The stores are unreachable, or their clocks differ from this machine's",
  )
}

async function requireNoIncompleteNode(scope: ConsistencyScope): Promise<void> {
  for (const { id } of bucketOf(scope).shards.flatMap((shard) => shard.nodes))
    if (await scope.context.incompleteNodes.has(id)) throw incompleteError(`Node ${id}`)
}

function requireNoIncompleteShard(scope: ConsistencyScope): void {
  for (const { id } of bucketOf(scope).shards)
    if (scope.context.incompleteShards.has(id)) throw incompleteError(`Shard ${id}`)
}

/** Also throws the errors of the tree. */
async function requireNoLossNow(scope: ConsistencyScope): Promise<void> {
  const { context } = scope
  for (const { id, nodes } of bucketOf(scope).shards) {
    // A wiped store first shows by its new UUID. The leader then marks its shard, and only afterwards publishes that UUID. So if the
    // UUID already matches here, the read below finds the mark. In the opposite order, both checks could miss it.
    const query = async (node: ServerNode) =>
      queryDataLoss(context, node, await readEpochRecord(context.tree, node))
    const states = await Promise.all(nodes.map(query))
    if (states.some(({ hasLostData }) => hasLostData) || (await readIncomplete(context.tree)).has(id))
      throw incompleteError(`Shard ${id}`)
  }
}

/**
 * Whether the store was wiped, restored or replaced, and is not repaired yet. It does not depend on a replicator having noticed that. Also
 * returns the store's statistics, unchecked. Throws NODES_AWAY.
 */
export async function queryDataLoss(
  { nodes }: Pick<ConsistencyContext, 'nodes'>,
  node: ServerNode,
  record: EpochRecord | undefined,
): Promise<{ hasLostData: boolean; stats: unknown }> {
  const query = (target: string) =>
    nodes.getJson(node, target).catch((cause: unknown) => {
      if (codeOf(cause) === undefined) throw cause
      throw new ClusterError('NODES_AWAY', `Node ${node.id} does not respond`, { cause })
    })
  const [stats, lineage] = await Promise.all([query('/-/stats'), query(lineageTarget)])
  const isReplaced = node.storeUuid !== undefined && node.storeUuid !== figuresOf(stats, 0)?.storeUuid
  const report = lineageReportSchema.safeParse(lineage).data
  const problems = [record?.problem, report && judgeEpochs(record, report, () => false)]
  return { hasLostData: isReplaced || problems.some((each) => each !== undefined && each !== 'new'), stats }
}

function incompleteError(subject: string): ClusterError {
  return new ClusterError('NODES_AWAY', `${subject} is incomplete until it has been repaired`)
}

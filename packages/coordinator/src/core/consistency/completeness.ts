// Answers whether the data of a bucket is complete enough to act on what is absent from it. A node that was wiped reports "not found"
// like any other, so an absence proves something only together with evidence about the nodes. See docs/design/protocol.md#completeness.
//
// There are four levels. The more harm a wrong answer does, the more a level requires:
//
//   Evidence                                     read     part cleanup   expiry    bucket removal
//   The stores do not confirm this clock         -        refuses        refuses   -
//   A node is not current                        (1)      -              -         -
//   A node is unmerged after a promotion         -        refuses        refuses   refuses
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

type ReadEvidence = Pick<ConsistencyContext, 'currentCopies' | 'incompleteNodes' | 'nodes' | 'watch'>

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
): Promise<{ unreachable: Shard[]; reason: ClusterError | undefined }> {
  const { currentCopies } = context
  const responded = new Set(responses.map(({ node }) => node.id))
  let reason: ClusterError | undefined
  const isReachable = async (shard: Shard) => {
    const nodes = shard.nodes.filter(({ id }) => responded.has(id))
    if (nodes.length === 0) return false
    if (nodes.length === shard.nodes.length && !currentCopies.awaitsOwner(shard)) return true
    let current = nodes.filter((node) => vouched.includes(node))
    if (current.length > 0 && currentCopies.of(shard) !== undefined) return true
    if (current.length === 0) {
      const verdict = await currentCopies.suffice(shard, nodes, before)
      if (nodes.length === shard.nodes.length && verdict !== false) return true
      if (verdict === true)
        return hasIntactNode(
          context,
          nodes.filter(({ id }) => currentCopies.of(shard)?.current.some((node) => node.id === id)),
        )
      if (verdict === undefined)
        current = nodes.filter((node) => !currentCopies.lacksWrites(shard, node, nodes, before))
    }
    if (current.length === 0) reason = noCurrentCopy(shard, currentCopies.of(shard))
    return current.length > 0 && hasCompleteNode(context, shard, current)
  }
  const verdicts = await Promise.all(shards.map(isReachable))
  return { unreachable: shards.filter((_, at) => !verdicts[at]), reason }
}

/** Before the first comparison of a shard: whether one of these nodes has no known reason to lack what was written before the record began. */
async function hasCompleteNode(
  context: ReadEvidence,
  shard: Shard,
  nodes: readonly ServerNode[],
): Promise<boolean> {
  const records = await context.incompleteNodes.records()
  // A node without a record has joined since its siblings got theirs. Or ZooKeeper has lost its data, and a member may have been outdated.
  const hasNoRecords = shard.nodes.every(({ id, machine }) => !records.has(id) && machine === undefined)
  const complete = nodes.filter(({ id }) => records.has(id) && records.get(id)?.problem === undefined)
  return hasNoRecords || hasIntactNode(context, complete)
}

/**
 * Whether one of these nodes still has the disk that its record describes. `backpack start` checks its disks before they serve. A
 * separate store can be wiped or restored, and respond before a replicator has noticed, so it is asked for its epochs.
 */
async function hasIntactNode(
  { incompleteNodes, nodes: client, watch }: ReadEvidence,
  nodes: readonly ServerNode[],
): Promise<boolean> {
  if (watch.snapshot.setup !== 'daemons') return nodes.length > 0
  const records = await incompleteNodes.records()
  for (const node of nodes) {
    const record = records.get(node.id)
    if (record?.run === undefined) return true
    const report = lineageReportSchema.safeParse(
      await client.getJson(node, lineageTarget).catch(() => undefined),
    ).data
    if (report !== undefined && (judgeEpochs(record, report, () => false) ?? 'new') === 'new') return true
  }
  return false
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

/** The level 'read', for a request that is about to leave nodes out, or has done so. Throws NODES_AWAY. */
export async function requireCaughtUp(
  scope: ConsistencyScope,
  responded: readonly ServerNode[],
  shards: readonly Shard[] = bucketOf(scope).shards,
): Promise<void> {
  const { context } = scope
  const responses = responded.map((node) => ({ node }))
  const { unreachable, reason } = await findUnreachable(
    context,
    shards,
    responses,
    context.currentCopies.record,
  )
  if (unreachable[0] !== undefined) throw reason ?? incompleteError(`Shard ${unreachable[0].id}`)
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
    if (await scope.context.incompleteNodes.has(id)) throw incompleteError(`Store ${id}`)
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
      throw new ClusterError('NODES_AWAY', `Store ${node.id} does not respond`, { cause })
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

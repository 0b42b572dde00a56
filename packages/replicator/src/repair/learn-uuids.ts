// A store with a new disk has a new UUID, and is not used until that is published. A repair is the first to write to it, so it
// does not wait until a coordinator has noticed. If there is a cluster secret, the store proves with it that it belongs to the cluster.
import {
  allNodesOf,
  type ClusterTree,
  type ClusterWatch,
  recordOtherStore,
  type ReplicationQueue,
  type ServerNode,
  setStoreUuid,
  type Shard,
} from '@backpack/cluster-model'
import { codeOf, lineageTarget } from '@backpack/protocol'
import { type DaemonLog, pollUntil, sleep } from '@backpack/system'
import { type NodeClient, queryUuid, sendHistoryGap } from '@backpack/store-client'

const knownMsMax = 5_000
const recheckMs = 20
const triesMax = 20

export interface LearnUuidsContext {
  readonly tree: ClusterTree
  readonly watch: Pick<ClusterWatch, 'snapshot'>
  readonly queue: Pick<ReplicationQueue, 'figures' | 'parked'>
  readonly nodes: Pick<NodeClient, 'identify' | 'getJson' | 'post'>
  /** Whether there is a cluster secret. */
  readonly signs: boolean
  readonly log: Pick<DaemonLog, 'info'>
}

/** Returns the shard with its nodes as they are now. Never rejects: what a store refuses is noticed later. */
export async function learnUuids(
  context: LearnUuidsContext,
  shard: Shard,
  signal: AbortSignal,
): Promise<Shard> {
  const { watch } = context
  const all = allNodesOf(shard)
  const learnt = await Promise.all(all.map((node) => learnOne(context, node, signal)))
  const isKnown = () =>
    all.every(({ id }, at) => {
      return learnt[at] === undefined || watch.snapshot.servers.get(id)?.storeUuid === learnt[at]
    })
  await pollUntil(() => isKnown() || signal.aborted, { everyMs: recheckMs, withinMs: knownMsMax })
  const present = (node: ServerNode) => watch.snapshot.servers.get(node.id) ?? node
  return {
    ...shard,
    nodes: shard.nodes.map(present),
    ...(shard.leaving && { leaving: shard.leaving.map(present) }),
  }
}

/** Returns the new UUID if it is in the model now, or will soon be. */
async function learnOne(
  { tree, watch, queue, nodes, signs, log }: LearnUuidsContext,
  node: ServerNode,
  signal: AbortSignal,
): Promise<string | undefined> {
  if (node.storeUuid === undefined || (!signs && watch.snapshot.setup !== 'daemons')) return undefined
  try {
    const uuid = await (signs ? nodes.identify(node, signal) : queryUuid(nodes, node, signal))
    if (uuid === undefined || uuid === node.storeUuid) return undefined
    // Two servers are the same store, or one is a copy: a coordinator reports that.
    if ([...watch.snapshot.servers.values()].some(({ storeUuid }) => storeUuid === uuid)) return undefined
    if (watch.snapshot.setup === 'daemons') {
      const lineage = await nodes.getJson({ ...node, storeUuid: uuid }, lineageTarget, signal)
      if (await recordOtherStore({ tree, queue }, watch.snapshot, { nodeId: node.id, lineage }))
        await sendHistoryGap(nodes, { ...node, storeUuid: uuid }, 'wiped', signal)
    }
    await publish(tree, node.id, uuid)
    return uuid
  } catch (err) {
    log.info({ err, node: node.id }, 'the UUID of a store could not be read')
    return undefined
  }
}

/** After a machine was lost, the UUIDs of all its stores change together, and all are in one znode. */
async function publish(tree: ClusterTree, nodeId: string, uuid: string): Promise<void> {
  for (let tries = 1; ; tries++) {
    try {
      await setStoreUuid(tree, nodeId, uuid)
      return
    } catch (error) {
      if (codeOf(error) !== 'VERSION_MISMATCH' || tries === triesMax) throw error
      await sleep(Math.random() * recheckMs)
    }
  }
}

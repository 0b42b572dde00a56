// Decides which nodes become outdated when a write has missed some. In a split, one machine must keep all shards:
//
//   C1 on one   writes to shard 1, and records the node of two as outdated
//   C2 on two   writes to shard 2, and would record the node of one as outdated. Then neither machine could list a bucket
//
// So the change of C1 covers shard 2 as well. A single failed disk says nothing about its machine, so the other nodes are probed first.
import {
  type CopyPlan,
  planEarlyMiss,
  planMissedWrite,
  type ServerNode,
  type Shard,
  type ShardCopies,
  shardCopiesOf,
  type ShardNodes,
} from '@backpack/cluster-model'
import { ClusterError, codeOf } from '@backpack/protocol'
import { lazily, ProgressDeadline } from '@backpack/system'
import type { ClusterContext } from '../cluster-context.js'

type OutageContext = Pick<ClusterContext, 'tree' | 'watch' | 'nodes' | 'health' | 'limits'>

/** `written` has the nodes that hold the write. The plan throws NODES_AWAY if the write must fail. */
export function planOutage(context: OutageContext, written: ShardNodes): CopyPlan {
  const others = [...context.watch.snapshot.shards.values()].filter(({ id }) => id !== written.shard.id)
  const probe = lazily(() => findSilent(context))
  return async (record) => {
    const nowMs = Date.now()
    const copies = shardCopiesOf(record, written.shard)
    let stores = planMissedWrite(record, written, nowMs)
    if (stores === undefined) throw noCurrentCopy(written.shard, copies)
    if (copies === undefined) return planEarlyMiss({ ...record, stores }, written)
    const missed =
      copies?.current.filter((node) => node.machine && !written.nodes.some(({ id }) => id === node.id)) ?? []
    if (missed.length === 0 || others.length === 0) return stores
    const silent = await probe()
    const isCutOff = (node: ServerNode) =>
      silent.has(node.id) &&
      missed.some(({ id, machine }) => silent.has(id) && machine?.id === node.machine?.id)
    for (const shard of others) {
      const there = shardCopiesOf(record, shard)
      if (shard.isWaiting || there?.current.some(isCutOff) !== true) continue
      if (there.current.every(isCutOff)) throw noCurrentCopy(shard, there)
      const nodes = shard.nodes.filter(({ id }) => !silent.has(id))
      stores = planMissedWrite({ ...record, stores }, { shard, nodes }, nowMs) ?? stores
    }
    return stores
  }
}

/** The ids of the nodes that do not respond now. */
async function findSilent({ watch, nodes, health, limits }: OutageContext): Promise<ReadonlySet<string>> {
  using deadline = new ProgressDeadline(limits.recheckFirstMs)
  const silent = new Set<string>()
  const probe = async (node: ServerNode) => {
    if (!health.isUp(node.id)) return void silent.add(node.id)
    await nodes.getJson(node, '/-/live', deadline.signal).catch((error: unknown) => {
      if (codeOf(error) !== 'NODE_REFUSED') silent.add(node.id)
    })
  }
  await Promise.all([...watch.snapshot.servers.values()].map(probe))
  return silent
}

/** NODES_AWAY. `details.waitsFor` has the other hosts with a current node. A client must not learn the paths of disks. */
export function noCurrentCopy({ id }: Shard, copies: ShardCopies | undefined): ClusterError {
  const current = copies?.current ?? []
  const remote = current.filter(({ localDirectory }) => localDirectory === undefined)
  const waitsFor = [...new Set(remote.map(({ host }) => host))]
  const other = copies === undefined ? 'another copy' : 'its disk'
  const awaited = remote.some(({ machine }) => machine) ? 'the machine' : 'its store on'
  const place = waitsFor.length === 0 ? other : `${awaited} ${waitsFor.join(' or ')}`
  const message =
    copies?.current.length === 0
      ? `The last current copy of shard ${id} is empty or was restored. Waiting for its disk, or for the owner to promote a copy`
      : `No current copy of shard ${id} is available. Waiting for ${place}`
  return new ClusterError('NODES_AWAY', message, { waitsFor })
}

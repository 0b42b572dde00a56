// A LocalCluster for the commands that need a replicator.
import { LocalCluster } from '@backpack/test-cluster/local-cluster'
import type { ZooKeeperEnsemble } from '@backpack/test-cluster/servers/zookeeper-ensemble'
import type { StoreNode } from '@backpack/test-cluster/store-node'
import { until } from '@backpack/test-cluster/until'
import { backpackCluster } from './backpack-cluster.js'

/** Shard 1 with the servers 1, 2 and so on, of which the last ones may be in no shard. */
export async function startCluster(zooKeeper?: ZooKeeperEnsemble, { servers = 2, inShard = Infinity } = {}) {
  const ids = Array.from({ length: servers }, (_, at) => String(at + 1))
  const shards = { '1': ids.slice(0, inShard) }
  const cluster = await LocalCluster.start({
    shards,
    spare: ids.slice(inShard),
    ...(zooKeeper && { zooKeeper }),
  })
  const { tree, queue, root, treeFile } = cluster
  const nodes = [...cluster.stores.values()] as [StoreNode, StoreNode, ...StoreNode[]]
  const place = zooKeeper ? ['--zookeeper', zooKeeper.connectString, '--root', root] : ['--file', treeFile]
  const run = (...args: string[]) => backpackCluster([...args, ...place])
  /** Resolves after the first repair of the shard, so that nothing else runs in the background. */
  const startReplicator = async () => {
    const replicator = await cluster.replicate({ repairEveryMs: 2 ** 40, repairLimits: { lookEveryMs: 100 } })
    const isKnown = () =>
      shards['1'].every((id) => cluster.store(id).store.lineage.report().node !== undefined)
    await until(async () => isKnown() && (await replicator.stats()).repairing.length === 0, 'all are known')
  }
  return { tree, queue, nodes, run, startReplicator }
}

import { requestRepair, repairRequestCodec } from '@backpack/cluster-model'
import type { LocalCluster } from '@backpack/test-cluster/local-cluster'
import { until } from '@backpack/test-cluster/until'

/** Resolves when a daemon has compared the new nodes of shard 1. Without a request, it would begin ten seconds after its start. */
export async function firstComparison({ tree, stores }: LocalCluster): Promise<void> {
  await until(async () => (await tree.get('/repairs/1')) !== undefined, 'the shard has a leader')
  const { path } = await requestRepair(tree, { shard: '1', node: undefined, dryRun: false })
  const resultOf = async () => repairRequestCodec.decode(path, (await tree.get(path))!.data).result
  await until(async () => (await resultOf()) !== undefined, 'the request has a result')
  const isKnown = () => [...stores.values()].every(({ store }) => store.lineage.report().node !== undefined)
  await until(isKnown, 'all nodes are known')
}

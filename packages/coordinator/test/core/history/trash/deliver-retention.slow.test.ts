// Every store of a cluster gets the retention setting.
import type { Core } from '../../../../src/core/index.js'
import {
  addServer,
  changeRetention,
  readRetention,
  recordEmptied,
  setRetention,
  setShardWritable,
  treePaths,
} from '@backpack/cluster-model'
import { defaultRetention } from '@backpack/protocol'
import { type SmallCluster, smallCluster } from '@backpack/test-cluster/small-cluster'
import { StoreNode } from '@backpack/test-cluster/store-node'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'

const dayMs = 86_400_000
const clusterSecret = 'the secret of this cluster'
const plan = { limits: { sizesEveryMs: 20 }, daemonOptions: { clusterSecret }, options: { clusterSecret } }

async function untilKeeps(node: StoreNode, keepDeletedMs: number | undefined): Promise<void> {
  await expect.poll(() => node.store.retention.keepDeletedMs).toBe(keepDeletedMs)
  await until(() => !node.store.retention.isAwaited, 'the setting is confirmed')
}

async function untilAllKeep({ nodes }: SmallCluster, keepDeletedMs: number | undefined): Promise<void> {
  for (const node of nodes.values()) await untilKeeps(node, keepDeletedMs)
}

test('a store gets it when it is new, was down or was replaced', async () => {
  const cluster = await smallCluster(plan)
  const { tree, coordinator } = cluster
  await setRetention(tree, { keepDeletedMs: dayMs })
  await untilAllKeep(cluster, dayMs)

  await cluster.node('12').stop()
  await setRetention(tree, { keepDeletedMs: 30 * dayMs })
  await recordEmptied(tree, { namespace: 'photos', atMs: 5 })
  expect(await (coordinator.core as Core).deliverRetention()).toMatchObject([{ serverId: '12' }])
  expect(cluster.node('11').store.retention.emptiedAtMs('photos')).toBe(5)
  await cluster.node('12').restart()
  await cluster.node('11').restartEmpty()
  await untilAllKeep(cluster, 30 * dayMs)

  const added = await StoreNode.start({ daemon: { clusterSecret } })
  await addServer(tree, { id: '13', url: added.url, ifExists: 'refuse' })
  await untilKeeps(added, 30 * dayMs)
  await setRetention(tree, { keepDeletedMs: 0 })
  await untilAllKeep(cluster, undefined)
})

test('a configuration that was restored takes the newer setting from the stores', async () => {
  const cluster = await smallCluster(plan)
  const { tree } = cluster
  await setRetention(tree, { keepDeletedMs: dayMs })
  const { data } = (await tree.get(treePaths.retention))!
  await setRetention(tree, { keepDeletedMs: 30 * dayMs })
  await untilAllKeep(cluster, 30 * dayMs)
  await tree.set(treePaths.retention, data, (await tree.get(treePaths.retention))!.version)
  await expect.poll(() => readRetention(tree)).toMatchObject({ keepDeletedMs: 30 * dayMs })
  await untilAllKeep(cluster, 30 * dayMs)
})

test('the setting of a store from another cluster is replaced, and that of a store without the secret does not spread', async () => {
  const cluster = await smallCluster(plan)
  const { tree, coordinator } = cluster
  const foreign = changeRetention(undefined, { eraseAfterMs: dayMs }, Date.now() + dayMs)
  const open = await StoreNode.start()
  await open.store.retention.offer(foreign)
  await addServer(tree, { id: '13', url: open.url, ifExists: 'refuse' })
  const isDown = () =>
    (coordinator.core as Core).status.figures().nodes.some(({ id, isUp }) => id === '13' && !isUp)
  await until(isDown, 'the store counts as unreachable')
  expect(coordinator.snapshot.retention).toBeUndefined()
  await open.stop()

  await setRetention(tree, { keepDeletedMs: 30 * dayMs })
  await cluster.node('12').store.retention.offer(foreign)
  await untilAllKeep(cluster, 30 * dayMs)
  expect(await readRetention(tree)).toMatchObject({ revision: foreign.revision + 1 })
})

test('the trash of a store yields only while no other shard has room', async () => {
  const cluster = await smallCluster({ ...plan, nodesPerShard: [1, 1] })
  const { retention } = cluster.node('11').store
  await setRetention(cluster.tree, defaultRetention)
  await untilAllKeep(cluster, 7 * dayMs)
  await expect.poll(() => retention.yields).toBe(false)
  await setShardWritable(cluster.tree, { id: '2', writable: false })
  await expect.poll(() => retention.yields).toBe(true)
})

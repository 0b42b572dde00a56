// The model records which store is at which address, so that every daemon signs for that store alone.
import { StoreNode } from '@backpack/test-cluster/store-node'
import { until } from '@backpack/test-cluster/until'
import { send } from '@backpack/test-cluster/http-request'
import { type SmallCluster, smallCluster } from '@backpack/test-cluster/small-cluster'
import { expect, test } from 'vitest'
import { addServer } from '@backpack/cluster-model'

const clusterSecret = 'the secret of this cluster'
const limits = { sizesEveryMs: 20 }
const plan = { limits, daemonOptions: { clusterSecret }, options: { clusterSecret } }

async function untilKnown({ coordinator }: SmallCluster, id: string, uuid: string | undefined) {
  await until(() => coordinator.snapshot.servers.get(id)?.storeUuid === uuid, `the UUID of ${id} is known`)
}

test('the model learns the UUID of every store, and uploads are signed for it', async () => {
  const cluster = await smallCluster(plan)
  for (const [id, { store }] of cluster.nodes) await untilKnown(cluster, id, store.uuid)
  const put = await send(cluster.port, 'PUT', '/a', { body: 'x', headers: { 'X-Backpack-Copies': '2' } })
  expect(put).toMatchObject({ status: 200, headers: { 'x-backpack-copies': '2' } })
})

test('a store with a new disk is recognised by the cluster secret, an unrelated store is not', async () => {
  const cluster = await smallCluster(plan)
  const former = cluster.node('12').store.uuid
  await untilKnown(cluster, '12', former)
  const stranger = await StoreNode.start({
    id: '12',
    daemon: { clusterSecret: 'the secret of somebody else' },
  })
  await addServer(cluster.tree, { id: '12', url: stranger.url, ifExists: 'update' }, {})
  const renewed = await StoreNode.start({ id: '11', daemon: { clusterSecret } })
  await addServer(cluster.tree, { id: '11', url: renewed.url, ifExists: 'update' }, {})
  await untilKnown(cluster, '11', renewed.store.uuid)
  expect(cluster.coordinator.snapshot.servers.get('12')?.storeUuid).toBe(former)
})

test('two servers that are one store are not signed for as two', async () => {
  const cluster = await smallCluster(plan)
  await untilKnown(cluster, '11', cluster.node('11').store.uuid)
  await untilKnown(cluster, '12', cluster.node('12').store.uuid)
  const { port } = new URL(cluster.node('11').url)
  await addServer(cluster.tree, { id: '13', url: `http://localhost:${port}`, ifExists: 'refuse' }, {})
  await addServer(
    cluster.tree,
    {
      id: '14',
      url: (await StoreNode.start({ id: '14', daemon: { clusterSecret } })).url,
      ifExists: 'refuse',
    },
    {},
  )
  await until(
    () => cluster.coordinator.snapshot.servers.get('14')?.storeUuid !== undefined,
    'a round is over',
  )
  expect(cluster.coordinator.snapshot.servers.get('13')?.storeUuid).toBeUndefined()
})

import { addBucket } from '@backpack/cluster-model'
import { smallCluster } from '@backpack/test-cluster/small-cluster'
import { expect, test } from 'vitest'
import type { Core } from '../../../../src/core/index.js'

test('a node that missed a deletion does not offer the emptied photo after a later write', async () => {
  const cluster = await smallCluster()
  const core = cluster.coordinator.core as Core
  await addBucket(cluster.tree, { name: 'photos' })
  await expect.poll(() => core.snapshot().buckets.has('photos')).toBe(true)
  const { namespace } = core.snapshot().buckets.get('photos')!
  const name = `-/b/${namespace}/cat`
  const stores = ['11', '12'].map((id) => cluster.node(id).store)
  const version = BigInt(Date.now()) << 16n
  for (const store of stores) await store.put(name, Buffer.from('emptied'), { version })
  await stores[0]!.delete(name, { version: version + 2n })
  const { emptiedAtMs = 0 } = await core.emptyTrash({ name: 'photos', namespace, garbagePercentMin: 100 })
  for (const store of stores)
    await store.put(name, Buffer.from('later'), { version: BigInt(emptiedAtMs + 1) << 16n })
  expect((await stores[1]!.deletedVersions(name)).versions).toHaveLength(2)
  await expect(core.bucket('photos').undelete('cat')).rejects.toMatchObject({
    details: { code: 'VERSION_GONE' },
  })
})

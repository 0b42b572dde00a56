// Photos that a coordinator undeletes, on nodes that have lost them: they are replicated like an upload.
import { hashOf, LocalCluster } from '@backpack/test-cluster/local-cluster'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { coordinate } from '@backpack/test-cluster/small-cluster'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'

test('all nodes have the photo again, also those that had lost it or know nothing of it', async () => {
  const cluster = await LocalCluster.start({ shards: { '1': ['1', '2', '3'] } })
  await cluster.replicate()
  const coordinator = await coordinate(cluster, { copies: 1 })
  const photos = [
    { name: 'small.jpg', data: Buffer.from('meow') },
    { name: 'large.tif', data: patternBytes(2_500_000) },
  ]
  for (const { name, data } of photos) await coordinator.put(name, data, { copies: 3 })
  await cluster.store('2').restartEmpty()
  await until(async () => (await coordinator.get('1', 'small.jpg')) !== undefined, 'the photo can be read')
  for (const { name } of photos) await coordinator.delete('1', name)
  await cluster.store('3').restartEmpty()
  for (const { name, data } of photos) {
    const { etag, version } = await coordinator.undelete('1', name)
    expect(etag).toContain(version)
    for (const id of cluster.stores.keys())
      await expect.poll(() => cluster.read(id, name)).toMatchObject({ etag, hash: hashOf(data) })
  }
  await cluster.drained()
})

import { StoreNode } from '@backpack/test-cluster/store-node'
import { expect, test } from 'vitest'
import { movingCluster } from './moving-cluster.js'

test('a store with more than a page of names is imported, and then only what has changed', async () => {
  const { move } = await movingCluster({ nodesPerShard: [1] })
  const { store, url } = await StoreNode.start()
  const names = Array.from({ length: 1_010 }, (_, number) => `${number}.jpg`)
  await Promise.all([...names, '-/b/other/a'].map((name) => store.put(name, Buffer.from(name))))
  expect((await move('import', url, 'photos')).counts).toMatchObject({ imported: 1_010, skipped: 1 })
  await store.put('999.jpg', Buffer.from('999.JPG'))
  expect((await move('import', url, 'photos')).counts).toMatchObject({ imported: 1, present: 1_009 })
})

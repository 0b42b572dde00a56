// An unverified store takes writes, and has their only copy while its sibling is slow.
import { expect, test } from 'vitest'
import { bucketCluster } from '../bucket/bucket-cluster.js'

test('a listing shows the writes that only an unverified node has, and nothing that it had before', async () => {
  const cluster = await bucketCluster({ nodesPerShard: [2] })
  const { photos, node } = cluster
  for (const name of ['deleted', 'kept', 'replaced']) await photos.put(name, Buffer.from('old'))
  await node('11').store.put('-/b/photos/stale', Buffer.from('from a backup'))
  await node('11').store.put('-/b/photos/stale-folder/a', Buffer.from('from a backup'))
  await cluster.stop('11')
  await cluster.restart('11')
  const { store } = node('11')
  await store.lineage.markUnverified('11', {})
  await store.put('-/b/photos/added', Buffer.from('fresh'))
  await store.put('-/b/photos/replaced', Buffer.from('fresh'))
  await store.delete('-/b/photos/deleted')

  const page = await photos.list({ delimiter: '/' })
  expect(page.photos.map(({ name, sizeBytes }) => `${name} ${sizeBytes}`)).toEqual([
    'added 5',
    'kept 3',
    'replaced 5',
  ])
  expect(page.prefixes).toEqual([])

  await cluster.stop('12')
  await expect(photos.list()).rejects.toMatchObject({ code: 'NODES_AWAY' })
})

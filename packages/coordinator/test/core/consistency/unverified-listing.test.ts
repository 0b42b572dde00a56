// An unverified store may have names that were deleted since its backup.
import { expect, test } from 'vitest'
import { bucketCluster } from '../bucket/bucket-cluster.js'

test('a listing shows nothing that an unverified node had before, and fails without its sibling', async () => {
  const cluster = await bucketCluster({ nodesPerShard: [2] })
  const { photos, node } = cluster
  await photos.put('kept', Buffer.from('old'))
  await node('11').store.lineage.markUnverified('11', {})
  await node('11').store.put('-/b/photos/stale', Buffer.from('from a backup'))
  await node('11').store.put('-/b/photos/stale-folder/a', Buffer.from('from a backup'))
  await cluster.stop('11')
  await cluster.restart('11')
  const page = await photos.list({ delimiter: '/' })
  expect([page.photos.map(({ name }) => name), page.prefixes]).toEqual([['kept'], []])

  await cluster.stop('12')
  await expect(photos.list()).rejects.toMatchObject({ code: 'NODES_AWAY' })
})

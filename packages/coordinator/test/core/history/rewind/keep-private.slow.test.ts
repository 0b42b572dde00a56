import { aclFlags, allowUser, setObjectAcls } from '@backpack/cluster-model'
import { msOfVersion, Secret } from '@backpack/protocol'
import { until } from '@backpack/test-cluster/until'
import { expect, test, vi } from 'vitest'
import { type Core, isPublicObject, publicAcl, setObjectAcl } from '../../../../src/core/index.js'
import { bucketCluster } from '../../bucket/bucket-cluster.js'

async function aclBucket() {
  const { tree, coordinator } = await bucketCluster({
    nodesPerShard: [1],
    storeOptions: { keepDeletedMs: 3_600_000 },
    limits: { renameSearchNamesMax: 3 },
  })
  await allowUser(tree, {
    name: 'photos',
    user: 'app',
    token: new Secret('the secret of the app'),
    flags: aclFlags.write,
  })
  await setObjectAcls(tree, { name: 'photos', newId: '0123456789abcdef', force: true })
  const bucket = (coordinator.core as Core).bucket('photos')
  await until(() => bucket.model().objectAcls !== undefined, 'the ACLs are known')
  const isPublic = async (name: string) => isPublicObject(bucket.model(), await bucket.head(name))
  return { bucket, isPublic }
}

test('an undelete limits its search for renames, and a rewind does not', async () => {
  const { bucket, isPublic } = await aclBucket()
  const names = ['early', 'late', 'rewound']
  let toMs = 0
  for (const name of names)
    toMs = msOfVersion(
      (await bucket.put(name, Buffer.from(name), { attributes: { acl: publicAcl } })).version,
    )
  await until(() => Date.now() > toMs, 'that millisecond is over')
  for (const name of names) await bucket.delete(name)
  await bucket.undelete('early')
  await bucket.put('other', Buffer.from('other'))
  await bucket.undelete('late')
  await bucket.rewind({ prefix: 'rewound', toMs })
  expect(await Promise.all(names.map(isPublic))).toEqual([true, false, true])
})

test('an upload that replaces an object while it is being published stays private', async () => {
  const { bucket, isPublic } = await aclBucket()
  await bucket.put('cat', Buffer.from('cat'))
  const seen = await bucket.head('cat')
  await bucket.put('cat', Buffer.from('secret'))
  vi.spyOn(bucket, 'head').mockResolvedValueOnce(seen)
  await expect(setObjectAcl(bucket, { name: 'cat' }, { isPublic: true })).rejects.toThrow(
    'content has changed',
  )
  expect(await isPublic('cat')).toBe(false)
})

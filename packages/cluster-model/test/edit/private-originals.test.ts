import { Secret } from '@backpack/protocol'
import { randomUUID } from 'node:crypto'
import { beforeEach, expect, test } from 'vitest'
import { noAnonymousAccess } from '../../src/anonymous-access.js'
import { aclFlags } from '../../src/cluster-snapshot.js'
import {
  addBucket,
  allowUser,
  changeAnonymousAccess,
  denyUser,
  provisionAccess,
  setBucketSettings,
} from '../../src/edit/edit-buckets.js'
import { addShard, initCluster } from '../../src/edit/edit-cluster.js'
import { setLocalStores } from '../../src/edit/edit-local-stores.js'
import { noPublicVariants } from '../../src/private-originals.js'
import type { ClusterTree } from '../../src/tree/cluster-tree.js'
import { writeNode } from '../../src/tree/write-node.js'
import { readCluster } from '../../src/watch/watch-cluster.js'
import { useTreeBackend } from '../tree-backends.js'

const backend = useTreeBackend('file')
const name = 'photos'
const publicVariants = { ...noPublicVariants, widths: [400] }
let tree: ClusterTree

const allow = (user: string, flags: number) =>
  allowUser(tree, { name, user, flags, token: new Secret('a token') })
const publishVariants = () => setBucketSettings(tree, { name, settings: { publicVariants } })
const bucket = async () => (await readCluster(tree)).buckets.get(name)!
const exposures = {
  'the user *': () => allow('*', aclFlags.unsigned),
  'another user without a signature': () => allow('guest', aclFlags.unsigned),
  'a public prefix': () =>
    changeAnonymousAccess(tree, { name, change: () => ({ ...noAnonymousAccess, objects: ['public/*'] }) }),
  '--public-read': () => provisionAccess(tree, { bucket: name, publicRead: true }),
}

beforeEach(async () => {
  tree = await backend.open()
  await initCluster(tree, { queueKey: 'queue', queueServers: [] })
  await setLocalStores(tree, [{ id: '1', directory: 'store', port: 1, storeUuid: randomUUID() }])
  await addShard(tree, { id: '1', nodes: ['1'], capacityBytes: 9, ifExists: 'refuse' })
  await addBucket(tree, { name, shardIds: ['1'] })
})

test('an open bucket cannot have public variants', async () => {
  await expect(publishVariants()).rejects.toThrow('key create NAME --bucket photos')
})

test.each(Object.entries(exposures))('%s and public variants exclude each other', async (_, expose) => {
  await allow('app', aclFlags.write)
  await publishVariants()
  expect(await expose().catch(String)).toContain('bucket variants photos --off')
  await setBucketSettings(tree, { name, settings: { publicVariants: undefined } })
  await expose()
  await expect(publishVariants()).rejects.toThrow('bucket deny photos')
})

test('the user * that a text editor adds is ignored, and denying it ends all public access', async () => {
  await allow('app', aclFlags.write)
  await publishVariants()
  const map = JSON.parse(String((await tree.get('/buckets-map'))?.data)) as {
    buckets: { photos: { acl: object[] } }
  }
  map.buckets.photos.acl.push({ user: '*', token: 'any', flags: aclFlags.unsigned })
  await writeNode(tree, '/buckets-map', Buffer.from(JSON.stringify(map)))
  const { access } = await bucket()
  expect(typeof access === 'object' && access.users.get('*')?.flags).toBe(0)
  expect((await readCluster(tree)).problems).toEqual([expect.stringContaining("bucket deny photos '*'")])
  await denyUser(tree, { name, user: '*' })
  expect([(await bucket()).publicVariants, (await readCluster(tree)).problems]).toEqual([
    noPublicVariants,
    [],
  ])
})

test('a cache lifetime is confirmed in the largest unit that fits', async () => {
  const { done } = await setBucketSettings(tree, { name, settings: { maxAgeSeconds: 365 * 86_400 } })
  expect(done).toEqual([expect.stringContaining('for 365 days, even after a delete')])
})

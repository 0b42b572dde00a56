// What a quota counts besides the objects: uploads in flight, parts and the trash.
import {
  aclFlags,
  addBucket,
  allowUser,
  setBucketSettings,
  setObjectAcls,
  setRetention,
} from '@backpack/cluster-model'
import { defaultRetention, Secret } from '@backpack/protocol'
import type { ClusterPlan } from '@backpack/test-cluster/small-cluster'
import { thrownBy } from '@backpack/test-cluster/thrown-by'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import type { Core } from '../../../src/core/index.js'
import { bucketCluster, uploadOf } from '../bucket/bucket-cluster.js'

const kb = (count: number) => Buffer.alloc(count * 1_000, 1)
const refusal = { code: 'QUOTA_EXCEEDED' }

async function withQuota(quotaBytes: number, plan: ClusterPlan = {}) {
  const cluster = await bucketCluster({ nodesPerShard: [1], ...plan })
  const { tree, coordinator } = cluster
  await addBucket(tree, { name: 'other' })
  await setRetention(tree, defaultRetention)
  await setBucketSettings(tree, { name: 'photos', settings: { quotaBytes } })
  await until(() => coordinator.snapshot.buckets.get('photos')?.quotaBytes !== undefined, 'there is a quota')
  await until(() => cluster.node('11').store.retention.yields, 'the store has a trash')
  return cluster
}

/** A body of unknown size, which is sent when `send` is called. */
function heldBody(bytes: Buffer) {
  const state = { isRead: false, send: () => {} }
  const sent = new Promise<void>((resolve) => (state.send = resolve))
  async function* chunks() {
    state.isRead = true
    await sent
    yield bytes
  }
  return Object.assign(state, { body: chunks() })
}

test('an overwrite of unknown size gains nothing from the deletion of its object', async () => {
  const { photos } = await withQuota(100_000)
  for (const [size, outcome] of [
    [90, { sizeBytes: 90_000 }],
    [150, refusal],
  ] as const) {
    await photos.put('a', kb(90))
    const form = heldBody(kb(size))
    const overwrite = photos.put('a', form.body).catch((error: unknown) => error)
    await until(() => form.isRead, 'the overwrite is admitted')
    await photos.delete('a')
    await expect(photos.put('b', kb(90))).rejects.toMatchObject(refusal)
    form.send()
    expect(await overwrite).toMatchObject(outcome)
  }
})

test('the parts of an aborted upload and of a deleted object do not count, on any coordinator', async () => {
  const { photos, another, coordinator } = await withQuota(120_000)
  const elsewhere = await another()
  const texts = ['a'.repeat(50_000), 'b'.repeat(50_000)]
  const aborted = await uploadOf(photos, 'video', texts)
  await expect(photos.put('photo', kb(40))).rejects.toMatchObject(refusal)
  await photos.uploads.abort(aborted.upload)
  const { upload, parts } = await uploadOf(elsewhere, 'video', texts)
  await elsewhere.uploads.complete(upload, parts)
  await expect(elsewhere.put('photo', kb(40))).rejects.toMatchObject(refusal)
  await photos.delete('video')
  await elsewhere.put('photo', kb(40))
  const size = () => (coordinator.core as Core).bucket('photos').size()
  await expect.poll(size).toMatchObject({ objects: 1, bytes: 40_000 })
})

test('a trash above the quota stops uploads only when the shards are nearly full', async () => {
  const { photos, coordinator, tree } = await withQuota(300_000, { capacityBytes: 4_000_000 })
  const core = coordinator.core as Core
  await allowUser(tree, {
    name: 'photos',
    user: 'app',
    token: new Secret('the token of the app'),
    flags: aclFlags.write,
  })
  await setObjectAcls(tree, { name: 'photos', newId: '0123456789abcdef', force: true })
  await expect.poll(() => core.snapshot().buckets.get('photos')?.objectAcls).toBeDefined()
  await core.bucket('photos').put('public', kb(1), { attributes: { acl: 'public-read' } })
  let count = 0
  const error = await thrownBy(async () => {
    for (; count < 60; count++) await photos.put('a', kb(100))
  })
  expect(error).toMatchObject({ ...refusal, message: expect.stringContaining('trash empty') as string })
  expect([36, 37]).toContain(count)
  await expect(core.bucket('photos').retag('a', { tags: { pet: 'cat' } })).rejects.toMatchObject(refusal)
  await coordinator.bucket('other').put('a', kb(100))
  await photos.put('public', kb(1))
  await photos.delete('a')
  await core.emptyTrash({ name: 'photos', namespace: 'photos' })
  await expect.poll(() => photos.put('a', kb(100))).toBeDefined()
})

test('two coordinators together stop the overwrites before any trash yields', async () => {
  const { photos, another } = await withQuota(25_000, { capacityBytes: 1_000_000 })
  const elsewhere = await another()
  let count = 0
  const error = await thrownBy(async () => {
    for (; count < 60; count++) await (count % 2 === 0 ? photos : elsewhere).put('a', kb(25))
  })
  expect(error).toMatchObject({ ...refusal, message: expect.stringContaining('trash empty') as string })
  expect(count).toBeLessThan(38)
})

// Tagging rewrites a needle. It must never revive or overwrite an object, nor cost it its parts or its earlier versions.
import { setBucketSettings, setShardWritable } from '@backpack/cluster-model'
import { until } from '@backpack/test-cluster/until'
import { hash } from 'node:crypto'
import { expect, test } from 'vitest'
import { heldCluster } from './held-cluster.js'

const tagging = (value: string) =>
  `<Tagging><TagSet><Tag><Key>k</Key><Value>${value}</Value></Tag></TagSet></Tagging>`

test.each([['DELETE', { status: 404 }]])(
  'a %s that overtakes a tagging stays in effect',
  async (method, outcome) => {
    const { open, hold } = await heldCluster({ 1: ['a', 'b'] })
    const { ask, status } = await open()
    await ask('PUT cat', {}, 'old')
    const held = hold('a', 'b')
    const tagged = status('PUT cat?tagging', {}, tagging('v'))
    const release = await held
    await ask(`${method} cat`, {}, method === 'PUT' ? 'new' : undefined)
    release()
    expect(await tagged).toBe(outcome.status)
    expect(await ask('GET cat')).toMatchObject(outcome)
    if (method === 'PUT') expect((await ask('GET cat?tagging')).text).toContain('<Value>v<')
  },
)

test.each([
  ['PUT', { status: 200, text: 'new' }],
  ['DELETE', { status: 404 }],
])('a %s is not undone by a later tagging on a node that has missed it', async (method, outcome) => {
  const { open, unreachable } = await heldCluster({ 1: ['a', 'b'] })
  const first = await open()
  await first.ask('PUT cat', {}, 'old')
  unreachable.add('b')
  expect(await first.status(`${method} cat`, {}, method === 'PUT' ? 'new' : undefined)).toBeLessThan(300)
  unreachable.clear()
  unreachable.add('a')
  expect(await (await open()).status('PUT cat?tagging', {}, tagging('v'))).toBe(503)
  unreachable.clear()
  expect(await (await open()).ask('GET cat')).toMatchObject(outcome)
})

test('concurrent taggings all succeed, and undelete skips the needles that they replaced', async () => {
  const { open } = await heldCluster({ 1: ['a', 'b'] })
  const { ask, status, coordinator } = await open()
  await ask('PUT cat', {}, 'first')
  const { etag } = await ask('PUT cat', {}, 'second')
  const values = [...'abcdefgh']
  const statuses = await Promise.all(values.map((value) => status('PUT cat?tagging', {}, tagging(value))))
  expect(statuses).toEqual(values.map(() => 200))
  expect(await ask('GET cat', { 'if-match': etag })).toMatchObject({ etag, text: 'second' })
  expect((await coordinator.bucket('photos').deletedVersions('cat')).versions).toHaveLength(2)
  await coordinator.bucket('photos').undelete('cat')
  expect((await ask('GET cat')).text).toBe('first')
})

test('a multipart object in a read-only shard is tagged in another, and keeps its parts', async () => {
  const { open, tree, stores } = await heldCluster({ 1: ['a'], 2: ['b'] })
  const { ask, status, coordinator } = await open({ limits: { partsGraceMs: 50 } })
  const { uploads } = coordinator.bucket('photos')
  const upload = await uploads.begin('film')
  const part = await uploads.putPart({ ...upload, number: 1 }, Buffer.from('frames'))
  const { shardId, modifiedAtMs } = await uploads.complete(upload, [part])
  const before = await ask('GET film')
  await setShardWritable(tree, { id: shardId, writable: false })
  await until(() => coordinator.snapshot.shards.get(shardId)?.readOnly === true, 'the change is known')
  expect(await status('PUT film?tagging', {}, tagging('v'))).toBe(200)
  const moved = await coordinator.bucket('photos').head('film')
  expect([moved?.shardId === shardId, moved?.modifiedAtMs]).toEqual([false, modifiedAtMs])
  expect(await stores.get(shardId === '1' ? 'a' : 'b')?.read('-/b/photos/film')).toBeUndefined()
  const marker = `-/p/photos/${upload.uploadId}/list.state.completed.${moved?.version}`
  const hasUploadMarker = async () =>
    (await stores.get(shardId === '1' ? 'b' : 'a')?.read(marker)) !== undefined
  await until(hasUploadMarker, 'cleanup has checked the parts')
  expect(await ask('GET film')).toEqual(before)
})

test('removing tags is not acknowledged while only an unreachable node has them', async () => {
  const { open, unreachable } = await heldCluster({ 1: ['a', 'b'] })
  const first = await open()
  await first.ask('PUT cat', {}, 'cat')
  unreachable.add('b')
  expect(await first.status('PUT cat?tagging', {}, tagging('expire'))).toBe(200)
  unreachable.clear()
  unreachable.add('a')
  expect(await (await open()).status('DELETE cat?tagging')).toBe(503)
})

test('removing tags outranks a tagging that is still in flight', async () => {
  const { open, hold, expireLocks } = await heldCluster({ 1: ['a', 'b'] })
  const [paused, other] = [await open(), await open()]
  await other.ask('PUT cat', {}, 'cat')
  const versionNow = async () => (await other.coordinator.bucket('photos').head('cat'))?.version ?? ''
  const before = await versionNow()
  const held = hold('a', 'b')
  const late = paused.status('PUT cat?tagging', {}, tagging('expire'))
  const release = await held
  await expireLocks()
  expect(await other.status('DELETE cat?tagging')).toBe(204)
  // The late write has the version before plus 2.
  expect(BigInt(`0x${await versionNow()}`) - BigInt(`0x${before}`)).toBe(4n)
  release('lose')
  await late
})

test('undelete restores the MD5 ETag and the tags', async () => {
  const { open, tree } = await heldCluster({ 1: ['a', 'b'] })
  const { ask, coordinator } = await open()
  await setBucketSettings(tree, { name: 'photos', settings: { etags: 'md5' } })
  await until(() => coordinator.snapshot.buckets.get('photos')?.etags === 'md5', 'the change is known')
  await ask('PUT cat', {}, 'cat')
  await ask('PUT cat?tagging', {}, tagging('v'))
  await ask('DELETE cat')
  await coordinator.bucket('photos').undelete('cat')
  expect(await ask('GET cat')).toEqual({ status: 200, etag: `"${hash('md5', 'cat')}"`, text: 'cat' })
  expect((await ask('GET cat?tagging')).text).toContain('<Value>v<')
})

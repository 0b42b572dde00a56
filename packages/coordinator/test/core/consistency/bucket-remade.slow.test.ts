// DeleteBucket races with uploads through another coordinator, and the bucket is created again.
import { closeBucket, epochRecordCodec, markIncomplete, setStoreUuid } from '@backpack/cluster-model'
import { coordinate, patientLimits } from '@backpack/test-cluster/small-cluster'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import { smallS3 } from '../../api/s3/small-s3.js'
import { heldCluster } from './held-cluster.js'

/** A request without a key goes to the bucket. */
async function twoCoordinators() {
  const held = await heldCluster({ 1: ['11'] })
  return { ...held, one: await held.open(), other: await held.open() }
}

test.each([
  ['late', 404],
  ['cut', 503],
] as const)(
  'a coordinator whose link to the tree is %s acknowledges no upload to a deleted bucket',
  async (state, status) => {
    const { one, other } = await twoCoordinators()
    other.link.set(state)
    expect(await one.status('DELETE')).toBe(204)
    expect(await other.status('PUT a', {}, 'late')).toBe(status)
  },
)

test('an upload that reaches its store after DeleteBucket is not acknowledged, and not in a new bucket', async () => {
  const { one, other, hold } = await twoCoordinators()
  const holding = hold('11')
  const putting = other.status('PUT a', {}, 'late')
  const release = await holding
  other.link.set('late')
  expect([await one.status('DELETE'), await one.status('PUT')]).toEqual([204, 200])
  release()
  expect(await putting).toBe(404)
  expect(await one.status('GET a')).toBe(404)
  expect((await one.ask('GET')).text).not.toContain('<Key>')
})

test('of DeleteBucket and a concurrent upload at most one succeeds', async () => {
  const { one, other } = await twoCoordinators()
  for (let round = 0; round < 4; round++) {
    let isDeleting = true
    const deleting = one.status('DELETE').finally(() => (isDeleting = false))
    // Each round begins its uploads at a later step of the deletion.
    for (let step = 0; step < round * 2; step++) await one.status('HEAD')
    const statuses: number[] = []
    do statuses.push(await other.status('PUT a', {}, 'raced'))
    while (isDeleting)
    if ((await deleting) === 204) {
      expect(statuses).not.toContain(200)
      expect([await one.status('PUT'), await one.status('GET a')]).toEqual([200, 404])
    } else {
      expect(await deleting).toBe(409)
      expect([await one.status('PUT a', {}, 'open again'), await one.status('DELETE a')]).toEqual([200, 204])
    }
  }
})

test('an upload whose bucket is deleted and created again while its body arrives is rejected', async () => {
  const buckets = { photos: { wendy: 2 }, kept: { wendy: 2 } }
  const { outcome, ask, coordinator, storedNames } = await smallS3({ lists: true, buckets })
  async function* body() {
    yield Buffer.from('before')
    expect([await outcome('DELETE /photos'), await outcome('PUT /photos')]).toEqual(['204', '200'])
    yield Buffer.from('after')
  }
  const photos = coordinator.bucket('photos')
  await expect(photos.put('a', body())).rejects.toMatchObject({ code: 'BUCKET_UNKNOWN' })
  expect((await ask('GET /photos')).all('Key')).toEqual([])
  expect(await storedNames()).toEqual([])
  await photos.put('b', Buffer.from('in the new bucket'))
  expect((await ask('GET /photos')).all('Key')).toEqual(['b'])
})

test('a bucket that a killed coordinator left closed serves reads, and is reopened', async () => {
  const s3 = await smallS3()
  const { outcome, tree, coordinator } = s3
  expect(await outcome('PUT /photos/a', { body: 'a' })).toBe('200')
  const { namespace } = coordinator.snapshot.buckets.get('photos')!
  await closeBucket(tree, { name: 'photos', namespace, closingId: 'abandoned' })
  await until(() => coordinator.snapshot.buckets.get('photos')?.closingId !== undefined, 'it is closed')
  expect(await outcome('GET /photos/a')).toBe('200')
  const copy = { headers: { 'x-amz-copy-source': '/photos/a' } }
  for (const [line, sent] of [
    ['PUT /photos/b', { body: 'b' }],
    ['PUT /photos/b', copy],
    ['POST /photos/b?uploads', {}],
  ] as const)
    expect(await outcome(line, sent)).toBe('503 SlowDown')
  await coordinate(s3, { limits: { ...patientLimits, bucketClosedMs: 20 } })
  await until(async () => (await outcome('PUT /photos/b', { body: 'b' })) === '200', 'it is open again')
})

test.each([
  ['emptied', 503],
  ['put back', 503],
  ['new', 204],
] as const)('DeleteBucket with stores that are %s returns %i', async (problem, status) => {
  const { tree, open } = await heldCluster({ 1: ['11', '12'] })
  if ((await tree.children('/lineage')) === undefined) await tree.create('/lineage', Buffer.alloc(0))
  for (const id of ['11', '12']) await tree.create(`/lineage/${id}`, epochRecordCodec.encode({ problem }))
  expect(await (await open()).status('DELETE')).toBe(status)
})

test('DeleteBucket refuses while a shard is incomplete, and leaves the bucket open', async () => {
  const { tree, open } = await heldCluster({ 1: ['11'] })
  await markIncomplete(tree, '1', 0)
  const { status } = await open()
  expect([await status('DELETE'), await status('PUT a', {}, 'a')]).toEqual([503, 200])
})

test.each([
  ['has a record of its epoch', true, 3_600_000],
  ['has its old UUID', false, 3_600_000],
  ['has its new UUID', false, 20],
])('DeleteBucket refuses on a wiped store of which the model %s', async (_, isRecorded, sizesEveryMs) => {
  const { tree, open, stores } = await heldCluster({ 1: ['11'] })
  const node = stores.get('11')!
  const { status, coordinator } = await open({ limits: { sizesEveryMs } })
  const untilPublished = () =>
    until(() => coordinator.snapshot.servers.get('11')?.storeUuid === node.store.uuid, 'the UUID is known')
  // The coordinator would publish it only if it already leads in its first round.
  await setStoreUuid(tree, '11', node.store.uuid!)
  await untilPublished()
  // If a round saw the object, the shard would wait for its disk, and not even be listed.
  if (sizesEveryMs > 20) expect(await status('PUT a', {}, 'a')).toBe(200)
  const { run } = node.store.lineage.report()
  await node.restartEmpty()
  if (isRecorded) {
    if ((await tree.children('/lineage')) === undefined) await tree.create('/lineage', Buffer.alloc(0))
    await tree.create('/lineage/11', epochRecordCodec.encode({ run }))
    await setStoreUuid(tree, '11', node.store.uuid!)
  }
  if (isRecorded || sizesEveryMs === 20) {
    await untilPublished()
    await until(async () => (await status('GET')) === 200, 'the store lists nothing')
  } else expect(await status('GET')).toBe(503)
  expect(await status('DELETE')).toBe(503)
})

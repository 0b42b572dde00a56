// A failed or late write in one shard never outlasts a later write in another. See docs/design/protocol.md#writes-to-different-shards.
import { readCopyRecord } from '@backpack/cluster-model'
import { ClusterError, formatVersion } from '@backpack/protocol'
import { HttpNodeClient } from '@backpack/store-client'
import { until } from '@backpack/test-cluster/until'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { CoordinatorLimits } from '../../../src/core/limits.js'
import { heldCluster, TreeLink } from './held-cluster.js'

const name = '-/b/photos/cat'

/** `first` uploads to shard 1, and `second` to shard 2. */
async function start(limits: Partial<CoordinatorLimits> = {}) {
  const site = await heldCluster({ 1: ['11', '12'], 2: ['21', '22'] })
  const { cluster, tree, stores, unreachable, open } = site
  const replicatorLink = new TreeLink(tree)
  await cluster.replicate({
    cluster: replicatorLink.tree,
    repairEveryMs: 2 ** 40,
    limits: { pauseMsMin: 20, pauseMsMax: 100, probeEveryMs: 20, attemptsMax: 2 },
    repairLimits: { lookEveryMs: 50, retryMsMin: 50, retryMsMax: 200 },
  })
  const [first, second] = [await open({ draw: 0, limits }), await open({ draw: 0.999 })]
  await untilSettled({ tree, queue: cluster.queue })
  const version = BigInt(Date.now() - 1_000) << 16n
  const stateOf = async (id: string) => (await readCopyRecord(tree)).stores[id]?.state
  return {
    ...site,
    first,
    second,
    replicatorLink,
    version,
    storeFailedWrite: () => stores.get('11')!.store.put(name, Buffer.from('failed'), { version }),
    async uploadWithout11() {
      unreachable.add('11')
      expect(await second.status('PUT cat', {}, 'later')).toBe(200)
      expect([await stores.get('21')!.read(name), await stateOf('11')]).toEqual([
        Buffer.from('later'),
        'outdated',
      ])
      unreachable.add('21').add('22').delete('11')
    },
    until11IsCurrent: () => until(async () => (await stateOf('11')) === 'current', 'store 11 is current'),
  }
}

test('a failed write that a repair copies from an outdated store is not served without the other shard', async () => {
  const { first, stores, unreachable, storeFailedWrite, uploadWithout11, until11IsCurrent } = await start()
  await storeFailedWrite()
  await uploadWithout11()
  await until11IsCurrent()
  expect(await stores.get('12')!.read(name)).toEqual(Buffer.from('failed'))
  expect(await first.status('GET cat')).toBe(503)
  unreachable.clear()
  await expect.poll(async () => (await first.ask('GET cat')).text).toBe('later')
})

test('nor is one whose copy was on its way while its source was still current', async () => {
  const { cluster, first, hold, version, storeFailedWrite, uploadWithout11, until11IsCurrent } = await start()
  await storeFailedWrite()
  const holding = hold('12')
  await cluster.queue.push([
    { op: 'copy', shard: '1', path: `/${name}`, version: formatVersion(version), from: ['11'], to: '12' },
  ])
  const release = await holding
  await uploadWithout11()
  release()
  await until11IsCurrent()
  expect(await first.status('GET cat')).toBe(503)
})

test('nor is one that was copied while the later write was waiting for its store', async () => {
  const { cluster, first, second, stores, unreachable, storeFailedWrite } = await start()
  const timeout = Promise.withResolvers<never>()
  const fenceName = vi
    .spyOn(HttpNodeClient.prototype, 'fenceName')
    .mockImplementationOnce(() => timeout.promise)
  onTestFinished(() => fenceName.mockRestore())
  const upload = second.status('PUT cat', {}, 'later')
  await until(() => fenceName.mock.settledResults[1]?.type === 'fulfilled', 'store 12 has fenced the name')
  await storeFailedWrite()
  await cluster.queue.push([
    { op: 'copy', shard: '1', path: `/${name}`, version: undefined, from: ['11'], to: '12' },
  ])
  await until(() => !stores.get('12')!.store.lacks(name), 'store 12 has the copy')
  unreachable.add('11')
  timeout.reject(new ClusterError('NODE_AWAY', 'Store 11 does not respond'))
  expect(await upload).toBe(200)
  unreachable.add('21').add('22')
  expect(await first.status('GET cat')).toBe(503)
})

test('a store that has missed the later write rejects the earlier one once it is current again', async () => {
  const { stores, version, uploadWithout11, until11IsCurrent } = await start()
  const client = new HttpNodeClient()
  onTestFinished(() => client.close())
  const fence = { sinceMs: performance.now() }
  await uploadWithout11()
  await until11IsCurrent()
  const options = {
    sizeBytes: 4,
    contentType: undefined,
    checksum: undefined,
    version: formatVersion(version),
    fence,
  }
  await expect(
    client.put({ id: '11', url: stores.get('11')!.url }, `/${name}`, Buffer.from('late'), options),
  ).rejects.toMatchObject({ details: { code: 'DEADLINE_EXCEEDED' } })
})

test('an upload that arrives after a later one in another shard is sent again above it', async () => {
  const { first, second, stores, hold } = await start()
  const holding = hold('11', '12')
  const late = first.ask('PUT cat', {}, 'late')
  const release = await holding
  expect(await second.status('PUT cat', {}, 'later')).toBe(200)
  release()
  expect((await late).status).toBe(200)
  expect(await second.ask('GET cat')).toMatchObject({ text: 'late', etag: (await late).etag })
  expect(await stores.get('21')!.read(name)).toBeUndefined()
})

test.for([{}, { 'if-none-match': '*' }])(
  'an upload with the headers %j that one store rejects without a rival keeps its version and its copies',
  async (headers) => {
    const { first, stores, tree, targets, hold } = await start()
    const before = await readCopyRecord(tree)
    const holding = hold('12')
    const upload = first.status('PUT cat', headers, 'only')
    const release = await holding
    stores.get('12')!.store.fences.fenceName(name)
    release()
    expect(await upload).toBe(200)
    expect(targets.filter((target) => target === `/${name}`)).toHaveLength(3)
    expect(await stores.get('12')!.read(name)).toEqual(Buffer.from('only'))
    expect(await readCopyRecord(tree)).toEqual(before)
  },
)

test('a store is not late while a write that it has rejected is sent again', async () => {
  const furtherCopiesMs = 1_000
  const { first, stores, tree, hold } = await start({ furtherCopiesMs })
  const before = await readCopyRecord(tree)
  const holding = hold('11', '12')
  const upload = first.status('PUT cat', {}, 'only')
  const release = await holding
  stores.get('12')!.store.fences.fenceName(name)
  const resending = hold('12')
  const sentAtMs = performance.now()
  release()
  const releaseResent = await resending
  await until(
    () => performance.now() > sentAtMs + 2 * furtherCopiesMs,
    'the time for further copies has passed',
  )
  releaseResent()
  expect(await upload).toBe(200)
  expect(await readCopyRecord(tree)).toEqual(before)
})

test('a store that rejects an undelete while the other shard is unreachable stays current', async () => {
  const { first, stores, tree, unreachable, hold } = await start()
  const bucket = first.coordinator.bucket('photos')
  await bucket.put('cat', Buffer.from('only'))
  await bucket.delete('cat')
  const holding = hold('12')
  const undeleting = bucket.undelete('cat').catch(() => undefined)
  const release = await holding
  stores.get('12')!.store.fences.fenceName(name)
  unreachable.add('21').add('22')
  release()
  await undeleting
  expect((await readCopyRecord(tree)).stores['12']?.state).toBe('current')
})

test('a replicator without ZooKeeper keeps the copies of such a bucket queued, and makes the others', async () => {
  const { cluster, stores, targets, replicatorLink, storeFailedWrite } = await start()
  await storeFailedWrite()
  await stores.get('11')!.store.put('plain.jpg', Buffer.from('plain'))
  replicatorLink.set('cut')
  const task = { op: 'copy', shard: '1', version: undefined, from: ['11'], to: '12' } as const
  await cluster.queue.push([`/${name}`, '/plain.jpg'].map((path) => ({ ...task, path })))
  await until(
    () => targets.filter((target) => target === `/${name}`).length > 6,
    'it has tried several times',
  )
  await expect.poll(() => stores.get('12')!.read('plain.jpg')).toEqual(Buffer.from('plain'))
  expect([await stores.get('12')!.read(name), await cluster.queue.parked(1)]).toEqual([undefined, []])
  replicatorLink.set('connected')
  await expect.poll(() => stores.get('12')!.read(name)).toEqual(Buffer.from('failed'))
})

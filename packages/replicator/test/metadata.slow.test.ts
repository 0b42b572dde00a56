// Copies keep the headers and the expiry of a photo.
import { until } from '@backpack/test-cluster/until'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { LocalCluster, versionOf } from '@backpack/test-cluster/local-cluster'
import { describe, expect, test } from 'vitest'

const headers = {
  'cache-control': 'max-age=5',
  'content-encoding': 'gzip',
  'x-amz-meta-by': 'voil\u00c3\u00a0',
}
const hourMs = 3_600_000
const repairsSoon = { repairEveryMs: 50, repairLimits: { lookEveryMs: 20 } }
const inAnHour = () => Math.ceil(Date.now() / 1000) * 1000 + hourMs

/** Stores a photo with headers at node 1. */
async function putAt1(
  cluster: LocalCluster,
  name: string,
  data = patternBytes(100),
  more = {},
): Promise<string> {
  const version = versionOf(1_000)
  const options = { headers, version: BigInt(`0x${version}`), ...more }
  await cluster.store('1').store.put(name, data, options)
  return version
}

async function keptAt(cluster: LocalCluster, id: string, name: string) {
  const info = await cluster.store(id).store.head(name)
  return info && { headers: info.headers, expiresAtMs: info.expiresAtMs }
}

test.each([100, 5_000_000])('a copy of %i bytes has the headers and the expiry', async (sizeBytes) => {
  const cluster = await LocalCluster.start()
  await cluster.replicate()
  const expiresAtMs = inAnHour()
  const version = await putAt1(cluster, 'a', patternBytes(sizeBytes), { expiresAtMs })
  await cluster.queue.push([cluster.copyTask('a', { version })])
  await cluster.drained()
  expect(await keptAt(cluster, '2', 'a')).toEqual({ headers, expiresAtMs })
  expect(await cluster.read('2', 'a')).toEqual(await cluster.read('1', 'a'))
})

test('a copy has the headers and the expiry if the stores require a cluster secret', async () => {
  const clusterSecret = 'the secret of this cluster'
  const cluster = await LocalCluster.start({ clusterSecret, daemon: { clusterSecret } })
  await cluster.replicate({ clusterSecret })
  const version = await putAt1(cluster, 'a', patternBytes(100), { expiresAtMs: inAnHour() })
  await cluster.queue.push([cluster.copyTask('a', { version })])
  await cluster.drained()
  expect(await keptAt(cluster, '2', 'a')).toEqual(await keptAt(cluster, '1', 'a'))
})

test('an empty photo is copied', async () => {
  const cluster = await LocalCluster.start()
  const replicator = await cluster.replicate()
  const version = await putAt1(cluster, 'a', Buffer.alloc(0))
  await cluster.queue.push([cluster.copyTask('a', { version })])
  await cluster.drained()
  expect(await cluster.read('2', 'a')).toMatchObject({ sizeBytes: 0, version })
  expect(await replicator.stats()).toMatchObject({ copied: 1, parked: 0 })
})

test('an expired photo is not copied, and that is not an error', async () => {
  const cluster = await LocalCluster.start()
  const version = await putAt1(cluster, 'a', patternBytes(100), { expiresAtMs: Date.now() + 1 })
  await until(async () => (await cluster.read('1', 'a')) === 'deleted', 'it has ended')
  const replicator = await cluster.replicate()
  await cluster.queue.push([cluster.copyTask('a', { version })])
  await cluster.drained()
  expect(await cluster.read('2', 'a')).toBeUndefined()
  expect(await replicator.stats()).toMatchObject({ copied: 0, deleted: 0, failed: 0, parked: 0, closed: 1 })
})

describe('a copy that lost its headers', () => {
  test.each([['1'], ['1', '3']])('is replaced by a task, with the sources %j', async (...from) => {
    const cluster = await LocalCluster.start({ shards: { '1': ['1', '2', ...from.slice(1)] } })
    const version = await putAt1(cluster, 'a')
    for (const id of ['2', ...from.slice(1)]) await cluster.put(id, 'a', patternBytes(100), { version })
    await cluster.replicate()
    await cluster.queue.push([cluster.copyTask('a', { version, from: from.toReversed() })])
    await cluster.drained()
    expect((await keptAt(cluster, '2', 'a'))?.headers).toEqual(headers)
  })

  test('is replaced by a repair', async () => {
    const cluster = await LocalCluster.start()
    const version = versionOf(hourMs)
    await putAt1(cluster, 'a', patternBytes(100), { version: BigInt(`0x${version}`) })
    await cluster.put('2', 'a', patternBytes(100), { version })
    await cluster.replicate(repairsSoon)
    await until(async () => (await keptAt(cluster, '2', 'a'))?.headers !== undefined, 'it is copied')
    expect((await keptAt(cluster, '2', 'a'))?.headers).toEqual(headers)
  })

  // Only a photo that expired before the settling time counts as a tombstone in the digests.
  test.each([0, hourMs / 2])(
    'is deleted by a repair when the photo has expired, %i ms settling',
    async (settleMs) => {
      const cluster = await LocalCluster.start()
      const version = versionOf(hourMs)
      const ends = { version: BigInt(`0x${version}`), expiresAtMs: Date.now() + 1 }
      await putAt1(cluster, 'a', patternBytes(100), ends)
      await cluster.put('2', 'a', patternBytes(100), { version })
      await until(async () => (await cluster.read('1', 'a')) === 'deleted', 'it has ended')
      await cluster.replicate({ ...repairsSoon, repairLimits: { ...repairsSoon.repairLimits, settleMs } })
      await until(async () => (await cluster.read('2', 'a')) === 'deleted', 'it is deleted')
    },
  )
})

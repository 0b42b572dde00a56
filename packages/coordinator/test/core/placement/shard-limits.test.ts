// The limits of a shard apply to what its nodes will have once all copies are made, even between two rounds of
// statistics.
import { treePaths } from '@backpack/cluster-model'
import { type SmallCluster, smallCluster } from '@backpack/test-cluster/small-cluster'
import { expect, test } from 'vitest'
import { until } from '@backpack/test-cluster/until'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { send } from '@backpack/test-cluster/http-request'

const sizeBytes = 50_000
const uploads = 40
const never = 3_600_000
/** Enough nodes that each has a third of the uploads until they are replicated, which never happens here. */
const nodesPerShard = [3]

/** The statuses of uploads, eight at a time, most of which do not fit. */
async function uploadAll({ port }: SmallCluster): Promise<number[]> {
  const waiting = Array.from({ length: uploads }, (_, at) => `/photo-${at}`)
  const statuses: number[] = []
  const uploadNext = async () => {
    for (let target = waiting.shift(); target !== undefined; target = waiting.shift()) {
      statuses.push((await send(port, 'PUT', target, { body: patternBytes(sizeBytes) })).status)
    }
  }
  await Promise.all(Array.from({ length: 8 }, uploadNext))
  return statuses
}

async function storedOf({ nodes }: SmallCluster): Promise<{ bytes: number; blobs: number }> {
  const stats = await Promise.all([...nodes.values()].map(({ store }) => store.stats()))
  return {
    bytes: stats.reduce((sum, { usedBytes }) => sum + usedBytes, 0),
    blobs: stats.reduce((sum, { keyMap }) => sum + keyMap.names, 0),
  }
}

async function runAskedOnce(capacityBytes: number): Promise<SmallCluster> {
  const cluster = await smallCluster({
    nodesPerShard,
    capacityBytes,
    limits: { sizesEveryMs: never },
    options: { copies: 1, statsEveryMs: () => never },
  })
  // Uploads during the only round of statistics could be counted twice.
  const explained = async () => (await send(cluster.port, 'GET', '/-/explain')).body.toString()
  await expect.poll(explained).not.toContain('"usedBytes":null')
  return cluster
}

test('a capacity is filled, and not exceeded', async () => {
  const capacityBytes = 20 * sizeBytes
  const cluster = await runAskedOnce(capacityBytes)
  const statuses = await uploadAll(cluster)
  const { bytes } = await storedOf(cluster)
  expect(bytes).toBeLessThanOrEqual(capacityBytes)
  expect(bytes).toBeGreaterThan(capacityBytes - 3 * sizeBytes)
  expect(new Set(statuses)).toEqual(new Set([200, 500]))
})

test.each([
  { 'max-size': 10 * sizeBytes, 'max-key-num': 0 },
  { 'max-size': 0, 'max-key-num': 10 },
])('a bucket is not given more than %o', async (limits) => {
  const cluster = await runAskedOnce(1_000 * sizeBytes)
  const { tree, coordinator } = cluster
  const acl = [{ user: '*', token: 'a token', flags: 3 }]
  const before = coordinator.snapshot.shards.get('1')?.access
  await tree.create(treePaths.shardAcl('1'), Buffer.from(JSON.stringify({ acl, flags: 0, ...limits })))
  await until(() => coordinator.snapshot.shards.get('1')?.access !== before, 'the ACL is seen')
  await uploadAll(cluster)
  const { bytes, blobs } = await storedOf(cluster)
  expect(blobs).toBeGreaterThan(6)
  expect(blobs).toBeLessThanOrEqual(10)
  expect(bytes).toBeLessThanOrEqual(10 * (sizeBytes + 1_000))
  if (limits['max-size'] > 0) expect(bytes).toBeLessThanOrEqual(limits['max-size'])
})

// When the stores of a shard may drop their tombstones, and what happens when only some have done so.
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { until } from '@backpack/test-cluster/until'
import { LocalCluster, versionOf } from '@backpack/test-cluster/local-cluster'
import { expect, test } from 'vitest'
import type { Replicator, ReplicatorOptions } from '../src/index.js'

const dayMs = 86_400_000
const photo = patternBytes(100, 1)
const often: Partial<ReplicatorOptions> = {
  repairEveryMs: 50,
  keepTombstonesMs: dayMs,
  repairLimits: { settleMs: 1, lookEveryMs: 20, retryMsMin: 20, retryMsMax: 40 },
}

function versionDaysAgo(days: number): bigint {
  return BigInt(`0x${versionOf(days * dayMs)}`)
}

function safeTimes(cluster: LocalCluster): number[] {
  return [...cluster.stores.values()].map(({ store }) => store.tombstones.safeBeforeMs)
}

async function giveTime(cluster: LocalCluster, days: number): Promise<void> {
  for (const { store } of cluster.stores.values()) await store.tombstones.raise(Date.now() - days * dayMs)
}

/** Later comparisons find only what the first ones left. */
async function compareSome(replicator: Replicator): Promise<void> {
  const { repairs } = await replicator.stats()
  await until(async () => (await replicator.stats()).repairs >= repairs + 4, 'the nodes were compared')
}

test('when all nodes are equal, they are told a time before which tombstones may be dropped', async () => {
  const clusterSecret = 'the secret of this cluster'
  const cluster = await LocalCluster.start({ daemon: { clusterSecret }, clusterSecret })
  await cluster.store('1').store.put('missed', photo, { version: versionDaysAgo(9) })
  await cluster.store('2').store.delete('deleted', { version: versionDaysAgo(9) })
  const replicator = await cluster.replicate({ ...often, clusterSecret })
  await until(() => Math.min(...safeTimes(cluster)) > 0, 'both know a time')
  expect(Math.max(...safeTimes(cluster))).toBeLessThanOrEqual(Date.now() - dayMs)
  expect(await cluster.store('2').read('missed')).toEqual(photo)
  expect(await cluster.read('1', 'deleted').catch(() => 'deleted')).toBe('deleted')
  await until(
    async () => Object.keys((await replicator.stats()).tombstonesStay).length === 0,
    'nothing is in the way',
  )
})

test('the only node of a shard is told, too', async () => {
  const cluster = await LocalCluster.start({ shards: { '1': ['1'] } })
  await cluster.replicate(often)
  await until(() => Math.min(...safeTimes(cluster)) > 0, 'it knows a time')
})

test('while a node is unreachable, the cutoff time does not advance, and the replicator reports why', async () => {
  const cluster = await LocalCluster.start({ shards: { '1': ['1', '2', '3'] } })
  await cluster.store('3').stop()
  const replicator = await cluster.replicate(often)
  const reason = async () => (await replicator.stats()).tombstonesStay['1']
  await until(async () => (await reason()) !== undefined, 'there is a reason')
  await compareSome(replicator)
  await expect.poll(reason).toMatch(/^store 3 (is unreachable|was not compared)/)
  expect(cluster.store('1').store.tombstones.safeBeforeMs).toBe(0)
  await cluster.store('3').restart()
  await until(() => Math.min(...safeTimes(cluster)) > 0, 'all know a time')
})

test('a tombstone that only one node has dropped makes no difference, and is not copied back', async () => {
  const store = { volumeBytesMax: 60_000, compactGraceMs: 0 }
  const cluster = await LocalCluster.start({ shards: { '1': ['1', '2', '3'] }, store })
  const [stored, deleted] = [versionDaysAgo(9), versionDaysAgo(8)]
  for (const node of cluster.stores.values()) {
    for (let at = 0; at < 20; at++) {
      await node.store.put(`${at}`, patternBytes(5_000, at), { version: stored })
      if (at % 2 === 0) await node.store.delete(`${at}`, { version: deleted })
    }
  }
  const replicator = await cluster.replicate(often)
  await until(() => Math.min(...safeTimes(cluster)) > 0, 'all know a time')
  const [before = 0] = safeTimes(cluster)
  const second = cluster.store('2').store
  await until(async () => {
    await second.compact({ garbageRatioMin: 0.000_001 })
    return (await second.openBlob('0')) === undefined
  }, 'one node has dropped a tombstone')
  await compareSome(replicator)
  await until(() => Math.min(...safeTimes(cluster)) > before, 'the time goes on')
  expect((await replicator.stats()).repaired).toBe(0)
  expect(await cluster.read('1', '0')).toBe('deleted')
  expect(await cluster.read('2', '0')).toBeUndefined()
  // An empty node gets the existing data, and the others stay as they are.
  await cluster.store('3').restartEmpty()
  await until(() => Math.min(...safeTimes(cluster)) > 0, 'the new node knows the time, too')
  for (const id of ['2', '3']) expect(await cluster.store(id).read('1')).toEqual(patternBytes(5_000, 1))
  expect(await cluster.read('2', '0')).toBeUndefined()
})

test('a photo from an old backup is deleted again if any node still has the tombstone', async () => {
  const cluster = await LocalCluster.start({ shards: { '1': ['1', '2', '3'] } })
  await cluster.store('1').store.delete('deleted', { version: versionDaysAgo(5) })
  await cluster.store('3').store.put('deleted', photo, { version: versionDaysAgo(9) })
  await giveTime(cluster, 2)
  const [before] = safeTimes(cluster) as [number]
  await cluster.replicate(often)
  await until(() => Math.min(...safeTimes(cluster)) > before, 'the nodes are equal')
  expect(await cluster.read('3', 'deleted')).toBe('deleted')
  expect(await cluster.store('2').read('deleted')).toBeUndefined()
})

test('a photo that only an outdated node has comes back, with a warning', async () => {
  const cluster = await LocalCluster.start()
  await cluster.store('1').store.tombstones.raise(Date.now() - 2 * dayMs)
  await cluster.store('2').store.put('deleted long ago', photo, { version: versionDaysAgo(9) })
  const warnings: unknown[] = []
  const log = { info() {}, error() {}, warn: (about: unknown) => void warnings.push(about) }
  await cluster.replicate({ ...often, log })
  await until(() => Math.min(...safeTimes(cluster)) > 0, 'the nodes are equal')
  expect(await cluster.store('1').read('deleted long ago')).toEqual(photo)
  expect(warnings).toEqual([{ shard: '1', stores: ['2'], photos: 1 }])
})

test('a task from before the cutoff time is closed if no node has any record of its photo', async () => {
  const cluster = await LocalCluster.start()
  await giveTime(cluster, 2)
  const task = cluster.copyTask('deleted long ago', { version: versionOf(9 * dayMs) })
  await cluster.queue.push([task, { ...task, op: 'delete', path: '/another' }])
  const replicator = await cluster.replicate()
  await cluster.drained()
  expect(await replicator.stats()).toMatchObject({ closed: 2, parked: 0 })
  expect(await cluster.queue.figures()).toMatchObject({ parked: 0 })
})

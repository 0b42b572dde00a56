// The completeness of a bucket's history, as real stores and a replicator record it.
import type { Core } from '../../../src/core/index.js'
import { addBucket, addShard } from '@backpack/cluster-model'
import { LocalCluster, type LocalClusterOptions, versionOf } from '@backpack/test-cluster/local-cluster'
import { coordinate, patientLimits } from '@backpack/test-cluster/small-cluster'
import { until } from '@backpack/test-cluster/until'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { msOfVersion } from '@backpack/protocol'
import { expect, test } from 'vitest'

async function start(options: LocalClusterOptions = {}) {
  const cluster = await LocalCluster.start(options)
  await addBucket(cluster.tree, { name: 'photos' })
  const limits = { ...patientLimits, probeFailedEveryMs: 20, nodeRecoveryMs: 0 }
  const coordinator = await coordinate(cluster, { limits })
  const photos = coordinator.bucket('photos')
  const isUp = (id: string) =>
    (coordinator.core as Core).status.figures().nodes.some((node) => node.id === id && node.isUp)
  return {
    cluster,
    write: async (...names: string[]) => {
      let lastMs = 0
      for (const name of names) lastMs = (await photos.put(name, Buffer.from(name))).modifiedAtMs
      return lastMs
    },
    replicate: () =>
      cluster.replicate({
        repairEveryMs: 86_400_000,
        limits: { pauseMsMin: 20, pauseMsMax: 100, probeEveryMs: 20 },
        repairLimits: { lookEveryMs: 50, retryMsMin: 50, retryMsMax: 200 },
      }),
    settle: async (...ids: string[]) => {
      await untilSettled({ tree: cluster.tree, queue: cluster.queue, coordinator }, ids)
      await until(() => ids.every(isUp), 'the coordinator sees the stores')
    },
    isUp,
    storedName: (name: string) => (coordinator.core as Core).bucket('photos').storedName(name),
    sinceMs: async () => (await photos.listTrash()).completeSinceMs,
  }
}

test('a new shard is complete from the start, and stays so while either node was never refilled', async () => {
  const { cluster, write, replicate, settle, sinceMs } = await start()
  expect(await sinceMs()).toBe(0)
  await replicate()
  await settle('1', '2')
  await write('a', 'a')
  await cluster.store('2').restartEmpty()
  await settle('2')
  expect(await sinceMs()).toBe(0)

  const beforeMs = await write('a')
  await cluster.store('1').restartEmpty()
  await settle('1')
  const completeMs = await sinceMs()
  expect(completeMs).toBeGreaterThan(0)
  expect(completeMs).toBeLessThanOrEqual(beforeMs)
})

test('a node that receives every version late has no gap, but one that skips a version has', async () => {
  const { cluster, write, replicate, settle, sinceMs } = await start()
  await replicate()
  await settle('1', '2')
  const withoutSecond = async (...names: string[]) => {
    await cluster.store('2').stop()
    const lastMs = await write(...names)
    await cluster.store('2').restart()
    await settle('2')
    expect(await sinceMs()).toBe(0)
    await cluster.store('1').stop()
    const aloneMs = await sinceMs()
    await cluster.store('1').restart()
    await settle('1')
    return { lastMs, aloneMs }
  }
  expect((await withoutSecond('a', 'b')).aloneMs).toBe(0)
  const { lastMs, aloneMs } = await withoutSecond('a', 'a')
  expect(aloneMs).toBeGreaterThanOrEqual(lastMs)

  await addShard(cluster.tree, { id: '1', nodes: ['2'], capacityBytes: 2 ** 30, ifExists: 'update' })
  await expect.poll(sinceMs).toBe(aloneMs)
})

test('a node with outstanding copies does not stand in for its sibling', async () => {
  const { cluster, write, replicate, settle, isUp, sinceMs } = await start()
  const replicator = await replicate()
  await settle('1', '2')
  await replicator.close()
  await cluster.store('2').stop()
  await write('a')
  await cluster.store('2').restart()
  await until(() => isUp('2'), 'it is back')
  expect(await sinceMs()).toBe(0)
  await cluster.store('1').stop()
  await expect(sinceMs()).rejects.toThrow('No current copy of shard 1 is available')
})

test('a wiped node does not count before a replicator has noticed it', async () => {
  const { cluster, write, replicate, settle, sinceMs } = await start()
  const replicator = await replicate()
  await settle('1', '2')
  await replicator.close()
  const droppedMs = await write('a', 'a')
  await cluster.store('1').store.historyBounds.noteDropped(droppedMs)
  await cluster.store('2').restartEmpty()
  await expect.poll(sinceMs).toBe(droppedMs)
})

test('a repair that copies an old version records that others may be missing', async () => {
  const { cluster, replicate, settle, storedName } = await start()
  const replicator = await replicate()
  await settle('1', '2')
  await replicator.close()
  const version = await cluster.put('1', storedName('a'), Buffer.from('a'), { version: versionOf(3_600_000) })
  await cluster.replicate({ repairEveryMs: 50, repairLimits: { lookEveryMs: 50 } })
  await until(async () => (await cluster.read('2', storedName('a'))) !== undefined, 'it is copied')
  expect(cluster.store('2').store.historyBounds.report().missed).toEqual({
    '1': { fromMs: 0, untilMs: msOfVersion(version) },
  })
})

test('an added node has the earlier history only through its sibling, which keeps its own', async () => {
  const { cluster, write, replicate, settle, sinceMs } = await start({ shards: { '1': ['1'] }, spare: ['2'] })
  const lastMs = await write('a', 'a')
  await addShard(cluster.tree, { id: '1', nodes: ['1', '2'], capacityBytes: 2 ** 30, ifExists: 'update' })
  await replicate()
  await settle('1', '2')
  expect(await sinceMs()).toBe(0)
  expect(cluster.store('1').store.historyBounds.report()).toEqual({
    keptSinceMs: 0,
    missed: {},
    restored: [],
  })
  await cluster.store('1').stop()
  expect(await sinceMs()).toBeGreaterThanOrEqual(lastMs)
})

test('a node whose tasks the queue has discarded has a gap until its repair', async () => {
  const { cluster, write, replicate, settle, sinceMs } = await start({
    queueLimits: { tasksPerTargetMax: 1 },
  })
  await replicate()
  await settle('1', '2')
  await cluster.store('2').stop()
  const lastMs = await write('a', 'b', 'b')
  await cluster.store('2').restart()
  await settle('2')
  await expect.poll(async () => (await cluster.queue.figures()).needsRepair).toEqual({})
  await cluster.store('1').stop()
  expect(await sinceMs()).toBeGreaterThanOrEqual(lastMs)
})

// Separate stores start without their disks before any replicator has compared them.
// @module-tag redis
// @module-tag zookeeper
import { addBucket, readCopyRecord } from '@backpack/cluster-model'
import { LocalCluster, versionOf } from '@backpack/test-cluster/local-cluster'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { coordinate, patientLimits } from '@backpack/test-cluster/small-cluster'
import { until } from '@backpack/test-cluster/until'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { backpackCluster } from './backpack-cluster.js'

const servers = sharedServers({ redis: 1 })
const data = Buffer.from('photo')
const refusal = { code: 'NODES_AWAY' }

async function start(ids: readonly string[]) {
  const cluster = await LocalCluster.start({ ...servers, shards: { '1': ids } })
  const { tree, root } = cluster
  await addBucket(tree, { name: 'photos' })
  const limits = { ...patientLimits, probeFailedEveryMs: 20, sizesEveryMs: 20 }
  const coordinator = await coordinate(cluster, { limits })
  const photos = coordinator.bucket('photos')
  await untilSettled({ tree, coordinator })
  return {
    cluster,
    coordinator,
    photos,
    read: async () => text((await photos.get('a'))!.body),
    fill: async () => {
      await photos.put('a', data)
      await until(async () => (await readCopyRecord(tree)).revision > 0, 'the coordinator has seen data')
    },
    /** Starts a store on this directory, or an empty one, and waits until its UUID is published. */
    mount: async (id: string, path?: string) => {
      const store = cluster.store(id)
      await (path === undefined ? store.restartEmpty() : store.restartIn(path))
      await untilSettled({ tree, coordinator }, [id])
    },
    run: (...args: string[]) =>
      backpackCluster([...args, '--zookeeper', servers.zooKeeper.connectString, '--root', root]),
  }
}

test.for([{ ids: ['1'] }, { ids: ['1', '2'] }])(
  'a shard of the stores $ids waits for its disks',
  async ({ ids }) => {
    const { cluster, coordinator, photos, fill, mount, read } = await start(ids)
    await fill()
    const paths = ids.map((id) => cluster.store(id).path)
    for (const id of ids) await cluster.store(id).stop()
    for (const id of ids) {
      await mount(id)
      await expect(photos.get('a')).rejects.toMatchObject(refusal)
      await expect(photos.put('b', data)).rejects.toMatchObject(refusal)
    }
    await expect(coordinator.put('plain.jpg', data)).rejects.toMatchObject(refusal)

    for (const [at, id] of ids.entries()) await mount(id, paths[at])
    await until(async () => (await read()) === 'photo', 'the shard serves')
  },
)

test('a shard that has lost its disks serves again after a promotion', async () => {
  const { photos, fill, mount, run } = await start(['1', '2'])
  await fill()
  for (const id of ['1', '2']) await mount(id)
  expect(await run('server', 'promote', '--yes')).toMatchObject({ code: 0 })
  await until(() => photos.put('b', data).then(Boolean), 'the shard takes a write')
})

test('a shard that never had data needs no promotion', async () => {
  const { fill, mount, read } = await start(['1', '2'])
  for (const id of ['1', '2']) await mount(id)
  await fill()
  expect(await read()).toBe('photo')
})

test('the replacement of one disk needs no promotion, and a replicator fills it', async () => {
  const { cluster, fill, mount, read } = await start(['1', '2'])
  await fill()
  await mount('1')
  expect(await read()).toBe('photo')
  await cluster.replicate({ repairEveryMs: 2 ** 40, repairLimits: { lookEveryMs: 50 } })
  await until(
    async () => (await readCopyRecord(cluster.tree)).stores['1']?.state === 'current',
    'it is filled',
  )
  await cluster.store('2').stop()
  expect(await read()).toBe('photo')
})

test('a disk that turns up after a promotion keeps its old photos', async () => {
  const { cluster, fill, mount, run } = await start(['1', '2'])
  await fill()
  await cluster.put('1', 'old.jpg', data, { version: versionOf(400 * 86_400_000) })
  const { path } = cluster.store('1')
  for (const id of ['1', '2']) await cluster.store(id).stop()
  for (const id of ['1', '2']) await mount(id)
  await cluster.replicate({
    repairEveryMs: 1_000,
    repairLimits: { lookEveryMs: 50, retryMsMin: 50, retryMsMax: 200 },
  })
  expect((await run('server', 'promote', '--yes')).code).toBe(0)
  await until(async () => {
    const stats = await cluster.nodes.getJson(cluster.store('2'), '/-/stats')
    return (stats as { tombstonesSafeBeforeMs: number }).tombstonesSafeBeforeMs > 0
  }, 'the new disks may drop old tombstones')
  await mount('1', path)
  expect((await run('repair', '--watch')).code).toBe(0)
  for (const id of ['1', '2']) expect(await cluster.store(id).read('old.jpg')).toEqual(data)
})

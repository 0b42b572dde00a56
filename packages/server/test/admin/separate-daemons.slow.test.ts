// Two stores of separate daemons fail in turn. See docs/design/protocol.md#current-copies.
// @module-tag redis
// @module-tag zookeeper
import {
  addBucket,
  beginDrain,
  emptiedStoreOf,
  readCluster,
  readCopyRecord,
  treePaths,
} from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import { LocalCluster } from '@backpack/test-cluster/local-cluster'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { coordinate, patientLimits } from '@backpack/test-cluster/small-cluster'
import { until } from '@backpack/test-cluster/until'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { backpackCluster } from './backpack-cluster.js'

const servers = sharedServers({ redis: 1 })
const names = ['replaced', 'deleted', 'added']
const refused = names.map(() => 'NODES_AWAY')

async function start({ stores = ['1', '2'], clusterSecret = '' } = {}) {
  const secret = clusterSecret ? { clusterSecret } : {}
  const cluster = await LocalCluster.start({ ...servers, ...secret, shards: { '1': stores }, daemon: secret })
  const { tree, root } = cluster
  await addBucket(tree, { name: 'photos' })
  const limits = { ...patientLimits, probeFailedEveryMs: 20 }
  const open = () => coordinate(cluster, { ...secret, limits })
  const coordinator = await open()
  const replicate = () =>
    cluster.replicate({
      ...secret,
      repairEveryMs: 2 ** 40,
      limits: { pauseMsMin: 20, pauseMsMax: 100, probeEveryMs: 20 },
      repairLimits: { lookEveryMs: 50, retryMsMin: 50, retryMsMax: 200 },
    })
  const replicator = await replicate()
  const settle = () => untilSettled({ ...secret, tree, queue: cluster.queue })
  await settle()
  const photos = coordinator.bucket('photos')
  for (const name of ['replaced', 'deleted']) await photos.put(name, Buffer.from('old'))
  return {
    cluster,
    photos,
    replicator,
    replicate,
    settle,
    run: (...args: string[]) =>
      backpackCluster([...args, '--zookeeper', servers.zooKeeper.connectString, '--root', root], {
        env: clusterSecret ? { BACKPACK_CLUSTER_SECRET: clusterSecret } : {},
      }),
    /** A coordinator that has seen no failure reads the names. */
    read: async () => {
      const bucket = (await open()).bucket('photos')
      const read = (name: string) =>
        bucket.get(name).then((found) => (found ? text(found.body) : 'missing'), codeOf)
      return Promise.all(names.map(read))
    },
  }
}

/** Store 1 has missed three writes, and now only it is running. */
async function failInTurn() {
  const site = await start()
  const { cluster, photos } = site
  await cluster.store('1').stop()
  for (const name of ['replaced', 'added']) await photos.put(name, Buffer.from('new'))
  await photos.delete('deleted')
  await cluster.store('2').stop()
  await cluster.store('1').restart()
  return site
}

test('an outdated store does not serve until the current one has returned', async () => {
  const { cluster, photos, read, run, settle } = await failInTurn()
  expect(await read()).toEqual(refused)
  await expect(photos.list()).rejects.toMatchObject({ code: 'NODES_AWAY' })
  await expect(photos.put('more', Buffer.from('new'))).rejects.toMatchObject({ code: 'NODES_AWAY' })
  await expect
    .poll(async () => (await run('status')).stdout.replaceAll(/\s+/g, ' '))
    .toContain('run `backpack-cluster server promote`')
  const dropped = await run('shard', 'add', '1', '1', '1gb', '--update')
  expect([dropped.code, dropped.stderr]).toEqual([1, expect.stringContaining('have missed writes')])
  const replace = ['server', 'replace', '2', `http://127.0.0.1:${await freePort()}`]
  const replaced = await run(...replace)
  expect([replaced.code, replaced.stderr]).toEqual([1, expect.stringContaining('have missed writes')])
  expect((await run(...replace, '--force', '--dry-run')).code).toBe(0)

  await cluster.store('2').restart()
  await settle()
  await cluster.store('2').stop()
  expect(await read()).toEqual(['new', 'missing', 'new'])
})

test('a promoted store serves without the missed writes, and gets them when the other returns', async () => {
  const { cluster, photos, read, run, settle } = await failInTurn()
  const planned = await run('server', 'promote', '--dry-run')
  expect([planned.code, planned.stderr]).toEqual([
    0,
    expect.stringContaining('Store 1 has missed writes since'),
  ])
  expect((await run('server', 'promote')).code).not.toBe(0)
  expect(await read()).toEqual(refused)

  expect(await run('server', 'promote', '--yes')).toMatchObject({
    code: 0,
    stdout: 'Store 1 is now the current copy of shard 1.\n',
  })
  expect(await read()).toEqual(['old', 'old', 'missing'])
  await until(() => photos.put('replaced', Buffer.from('newest')).then(Boolean), 'the store takes a write')
  await cluster.store('2').restart()
  await settle()
  expect(await read()).toEqual(['newest', 'missing', 'new'])
  expect((await run('server', 'promote', '--yes')).stderr).toContain('nothing to promote')
})

test('a store that was wiped does not serve alone, although no replicator has noticed it', async () => {
  const { cluster, replicator, read } = await start()
  await replicator.close()
  await cluster.store('2').stop()
  await cluster.store('1').restartEmpty()
  expect(await read()).toEqual(refused)
})

test('after an upgrade, a store with queued copies does not serve beside a sibling that has lost them', async () => {
  const { cluster, replicator, read, run } = await failInTurn()
  await replicator.close()
  // Separate daemons of 1.x leave only their epochs and their queue.
  await cluster.tree.remove(treePaths.currentCopies)
  await cluster.store('2').restartEmpty()
  await expect.poll(read).toEqual(refused)
  expect((await run('server', 'promote', '--yes')).code).toBe(0)
  expect(await read()).toEqual(['old', 'old', 'missing'])
})

// A write can miss store 1 just before store 2 begins to leave, and the command can be interrupted then.
test('a drain of the only current store ends when the other store has caught up', async () => {
  const { cluster, read, run } = await failInTurn()
  await beginDrain(cluster.tree, { id: '2', copiesMin: 1 })
  await cluster.store('2').restart()
  expect((await run('server', 'drain', '2', '--copies', '1', '--force')).code).toBe(0)
  await cluster.store('2').stop()
  expect(await read()).toEqual(['new', 'missing', 'new'])
})

test('a drain of the only current store fails if that store has lost its disk', async () => {
  const { cluster, read, run } = await failInTurn()
  await beginDrain(cluster.tree, { id: '2', copiesMin: 1 })
  await cluster.store('2').restartEmpty()
  const drained = await run('server', 'drain', '2', '--copies', '1', '--force')
  expect([drained.code, drained.stderr]).toEqual([1, expect.stringContaining('has missed writes')])
  expect((await readCluster(cluster.tree)).shards.get('1')?.leaving).toHaveLength(1)
  expect(await read()).toEqual(refused)

  expect((await run('server', 'promote', '--yes')).code).toBe(0)
  expect((await run('server', 'drain', '2', '--copies', '1', '--force')).code).toBe(0)
  expect(await read()).toEqual(['old', 'old', 'missing'])
})

const sites: [string, Parameters<typeof start>[0]][] = [
  ['two stores', {}],
  ['two stores with a secret', { clusterSecret: 'the secret of this cluster' }],
  ['one store', { stores: ['1'] }],
]

/** The machines have rebooted without their mounts, and a daemon has noticed that. */
async function startUnmounted(options: Parameters<typeof start>[0]) {
  const site = await start(options)
  const { tree, stores } = site.cluster
  const readShard = async () => (await readCluster(tree)).shards.get('1')!
  await until(async () => {
    const entries = Object.values((await readCopyRecord(tree)).stores)
    return entries.filter(({ state, uuid }) => state === 'current' && uuid).length === stores.size
  }, 'all stores are recorded with their UUIDs')
  const disks = [...stores.values()].map((store) => ({ store, path: store.path }))
  for (const { store } of disks) await store.stop()
  for (const { store } of disks) await store.restartEmpty()
  await until(
    async () => emptiedStoreOf(await readCopyRecord(tree), await readShard()) !== undefined,
    'the loss is recorded',
  )
  return { ...site, disks }
}

test.for(sites)('%s without their disks do not serve until those are mounted', async ([, options]) => {
  const { disks, photos, read, run } = await startUnmounted(options)
  expect((await run('repair', '--watch')).code).toBe(1)
  expect(await read()).toEqual(refused)
  await expect(photos.list()).rejects.toMatchObject({ code: 'NODES_AWAY' })
  await expect(photos.put('more', Buffer.from('new'))).rejects.toMatchObject({ code: 'NODES_AWAY' })
  const status = (await run('status')).stdout.replaceAll(/\s+/g, ' ')
  expect(status).toMatch(/was started without its data.*If a disk is not mounted/)

  for (const { store, path } of disks) await store.restartIn(path)
  await until(() => photos.put('added', Buffer.from('new')).then(Boolean), 'the shard takes a write')
  expect(await read()).toEqual(['old', 'old', 'new'])
})

test.for(sites)('%s that have lost their disks serve again after a promotion', async ([, options]) => {
  const { disks, photos, read, run, settle } = await startUnmounted(options)
  expect((await run('server', 'promote', '--dry-run')).stderr).toContain(
    'only the photos that its stores have now',
  )
  expect(await run('server', 'promote', '--yes')).toMatchObject({ code: 0 })
  await until(() => photos.put('added', Buffer.from('new')).then(Boolean), 'the shard takes a write')
  expect((await run('repair', '--watch')).code).toBe(0)
  for (const { store } of disks) await store.restart()
  await settle()
  expect(await read()).toEqual(['missing', 'missing', 'new'])
})

test('a shard needs no promotion if one store is restored, and the other is emptied', async () => {
  const { cluster, read, run } = await start()
  const [restored, emptied] = [cluster.store('1'), cluster.store('2')]
  await emptied.stop()
  await restored.stop()
  // A store with photos and no epochs counts as restored.
  await rm(join(restored.path, 'lineage.json'))
  await restored.restart()
  await until(
    async () => (await readCopyRecord(cluster.tree)).stores['1'] === undefined,
    'the loss is recorded',
  )
  await emptied.restartEmpty()
  expect((await run('repair', '--watch')).code).toBe(0)
  expect(await read()).toEqual(['old', 'old', 'missing'])
})

test('the store that stays after a drain does not serve without its disk', async () => {
  const { cluster, read, run } = await failInTurn()
  await beginDrain(cluster.tree, { id: '2', copiesMin: 1 })
  await cluster.store('1').restartEmpty()
  await until(
    async () => (await readCopyRecord(cluster.tree)).stores['1'] === undefined,
    'the loss is recorded',
  )
  expect(await read()).toEqual(refused)
  await cluster.store('2').restartEmpty()
  expect((await run('server', 'drain', '2', '--copies', '1', '--force')).code).toBe(1)
  expect(await read()).toEqual(refused)
})

test('before the first comparison, a drain fails if the store that had the queued writes has lost its disk', async () => {
  const { cluster, replicator, replicate, read, run } = await failInTurn()
  await replicator.close()
  await cluster.tree.remove(treePaths.currentCopies)
  await beginDrain(cluster.tree, { id: '2', copiesMin: 1 })
  await cluster.store('2').restartEmpty()
  await replicate()
  expect((await run('server', 'drain', '2', '--copies', '1', '--force')).code).toBe(1)
  expect(await read()).toEqual(refused)
})

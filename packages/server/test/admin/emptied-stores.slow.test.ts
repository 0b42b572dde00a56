// Separate stores start without their disks. See docs/design/protocol.md#lost-stores-and-the-owners-choice.
// @module-tag redis
// @module-tag zookeeper
import {
  beginDrain,
  emptiedStoreOf,
  epochRecordCodec,
  readCluster,
  readCopyRecord,
  readIfValid,
  treePaths,
} from '@backpack/cluster-model'
import type { LocalCluster } from '@backpack/test-cluster/local-cluster'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { cp } from 'node:fs/promises'
import { expect, test } from 'vitest'
import { failInTurn, refused, start } from './separate-site.js'

const servers = sharedServers({ redis: 1 })

// A write can miss store 1 just before store 2 begins to leave, and the command can be interrupted then.
test('a drain of the only current store ends when the other store has caught up', async () => {
  const { cluster, read, run } = await failInTurn(servers)
  await beginDrain(cluster.tree, { id: '2', copiesMin: 1 })
  await cluster.store('2').restart()
  expect((await run('server', 'drain', '2', '--copies', '1', '--force')).code).toBe(0)
  await cluster.store('2').stop()
  expect(await read()).toEqual(['new', 'missing', 'new'])
})

test('a drain of the only current store fails if that store has lost its disk', async () => {
  const { cluster, read, run } = await failInTurn(servers)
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

const sites: [string, Parameters<typeof start>[1]][] = [
  ['two stores', {}],
  ['two stores with a secret', { clusterSecret: 'the secret of this cluster' }],
  ['one store', { stores: ['1'] }],
]

/** The machines have rebooted without their mounts, and a daemon has noticed that. */
async function startUnmounted(options: Parameters<typeof start>[1]) {
  const site = await start(servers, options)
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

test.for(sites)('a shard of %s does not serve until its disks are mounted', async ([, options]) => {
  const site = await startUnmounted(options)
  const { coordinator, disks, photos, read, run } = site
  expect((await run('repair', '--watch')).code).toBe(1)
  expect(await read()).toEqual(refused)
  await expect(photos.list()).rejects.toMatchObject({ code: 'NODES_AWAY' })
  await expect(photos.put('more', Buffer.from('new'))).rejects.toMatchObject({ code: 'NODES_AWAY' })
  await expect(coordinator.put('plain.jpg', Buffer.from('new'))).rejects.toMatchObject({ code: 'NODES_AWAY' })
  const { url } = await coordinator.listen({ host: '127.0.0.1', port: 0 })
  const plain = async (method: string, path: string) =>
    (await fetch(new URL(`/${path}`, url), { method, body: method === 'PUT' ? 'new' : null })).status
  expect(await plain('PUT', 'plain.jpg')).toBe(503)
  await untilPublished(site)
  for (const method of ['GET', 'HEAD', 'DELETE']) expect(await plain(method, '1:plain.jpg'), method).toBe(503)
  const status = (await run('status')).stdout.replaceAll(/\s+/g, ' ')
  expect(status).toMatch(/was started without its data.*If a disk is not mounted/)

  for (const { store, path } of disks) await store.restartIn(path)
  await until(() => photos.put('added', Buffer.from('new')).then(Boolean), 'the shard takes a write')
  expect(await read()).toEqual(['old', 'old', 'new'])
  expect(await plain('GET', '1:plain.jpg')).toBe(404)
})

test.for(sites)(
  'a shard of %s that has lost its disks serves again after a promotion',
  async ([, options]) => {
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
  },
)

/** Store 1 is restored from a backup while store 2 is down. */
async function startRestored() {
  const site = await start(servers)
  const { cluster, settle } = site
  const [store, backup] = [cluster.store('1'), temporaryDirectory()]
  await store.stop()
  await cp(store.path, backup, { recursive: true })
  await store.restart()
  await settle()
  await cluster.store('2').stop()
  await store.restartIn(backup)
  await until(async () => (await readEpochs(cluster, '1'))?.problem === 'put back', 'the restore is recorded')
  return site
}

/** Resolves when a coordinator has published the UUIDs of the directories that the stores have now. */
async function untilPublished({ cluster, coordinator }: Awaited<ReturnType<typeof start>>): Promise<void> {
  await until(
    () =>
      [...cluster.stores].every(
        ([id, { store }]) => coordinator.snapshot.servers.get(id)?.storeUuid === store.uuid,
      ),
    'the UUIDs are published',
  )
}

const readEpochs = ({ tree }: LocalCluster, id: string) =>
  readIfValid(tree, `${treePaths.lineage}/${id}`, epochRecordCodec)

test('a shard needs no promotion if one store is restored, and the other is emptied', async () => {
  const { cluster, read, run } = await startRestored()
  await cluster.store('2').restartEmpty()
  expect((await run('repair', '--watch')).code).toBe(0)
  expect(await read()).toEqual(['old', 'old', 'missing'])
})

test('a restored store that has lost its disk again does not end the wait', async () => {
  const { cluster, read, run } = await startRestored()
  for (const store of cluster.stores.values()) await store.restartEmpty()
  expect((await run('repair', '--watch')).code).toBe(1)
  expect(await read()).toEqual(refused)
})

test('a disk that was replaced earlier does not count as a backup', async () => {
  const { cluster, photos, read, run, settle } = await start(servers)
  const store = cluster.store('1')
  const { path } = store
  await store.restartEmpty()
  await settle()
  await photos.put('replaced', Buffer.from('new'))
  await store.stop()
  await cluster.store('2').restartEmpty()
  await until(async () => (await readEpochs(cluster, '2'))?.problem === 'emptied', 'the loss is recorded')
  await store.restartIn(path)
  await until(async () => (await readEpochs(cluster, '1'))?.problem === 'put back', 'the disk is judged')
  expect((await run('repair', '--watch')).code).toBe(1)
  expect(await read()).toEqual(refused)
})

test('without a secret, empty stores serve nothing before a daemon has noticed them', async () => {
  const { cluster, coordinator, photos, replicator } = await start(servers, { sizesEveryMs: 3_600_000 })
  await replicator.close()
  for (const store of cluster.stores.values()) await store.restartEmpty()
  await expect(photos.get('replaced')).rejects.toMatchObject({ code: 'NODES_AWAY' })
  await expect(coordinator.put('plain.jpg', Buffer.from('new'))).rejects.toMatchObject({
    code: 'NO_NODE_TOOK_IT',
  })
})

test('without a secret, a copy of a sibling can replace a disk, and is noticed when it is empty', async () => {
  const site = await start(servers)
  const { cluster, read, run } = site
  const copy = temporaryDirectory()
  await cluster.store('1').stop()
  await cp(cluster.store('1').path, copy, { recursive: true })
  await cluster.store('1').restart()
  await cluster.store('2').restartIn(copy)
  await untilPublished(site)
  expect((await run('repair', '--watch')).code).toBe(0)
  await cluster.store('1').stop()
  expect(await read()).toEqual(['old', 'old', 'missing'])

  await site.replicator.close()
  for (const store of cluster.stores.values()) await store.restartEmpty()
  await untilPublished(site)
  expect(await read()).toEqual(refused)
})

test('an empty store that has taken a plain upload does not count as a backup', async () => {
  const site = await start(servers)
  const { cluster, read, run } = site
  await site.replicator.close()
  for (const store of cluster.stores.values()) await store.restartEmpty()
  await untilPublished(site)
  expect(await read()).toEqual(refused)
  await cluster.put('1', 'plain.jpg', Buffer.from('photo'))
  await cluster.store('1').restart()
  await site.replicate()
  await until(async () => (await readEpochs(cluster, '1'))?.problem !== undefined, 'the store is judged')
  expect((await run('repair', '--watch')).code).toBe(1)
  await cluster.store('1').restart()
  expect((await run('repair', '--watch')).code).toBe(1)
  expect(await read()).toEqual(refused)
})

test('the only current store is current again when its disk is mounted', async () => {
  const { cluster, coordinator, read, run } = await failInTurn(servers)
  const store = cluster.store('2')
  const { path } = store
  await store.restartEmpty()
  expect((await run('repair', '--watch')).code).toBe(1)
  // The outdated store has its disk, so the plain API goes on.
  await coordinator.put('plain.jpg', Buffer.from('new'))
  await store.restartIn(path)
  await until(
    async () => (await readCopyRecord(cluster.tree)).stores['1']?.state === 'current',
    'both are current',
  )
  expect(await read()).toEqual(['new', 'missing', 'new'])
})

test('the store that a shard waits for cannot be dropped, and its disk is merged after a promotion', async () => {
  const { cluster, disks, read, run, settle } = await startUnmounted({})
  const [awaited] = Object.keys((await readCopyRecord(cluster.tree)).stores)
  const dropped = await run('shard', 'add', '1', awaited === '1' ? '2' : '1', '1gb', '--update')
  expect([dropped.code, dropped.stderr]).toEqual([1, expect.stringContaining('server promote')])
  expect((await run('server', 'promote', '--yes')).code).toBe(0)
  await settle()
  for (const { store } of disks) await store.stop()
  for (const { store, path } of disks) await store.restartIn(path)
  // They lack whatever was written since the promotion.
  expect((await run('repair', '--watch')).code).toBe(1)
  expect(await read()).toEqual(refused)
  expect((await run('server', 'promote', '--yes')).code).toBe(0)
  await settle()
  expect(await read()).toEqual(['old', 'old', 'missing'])
})

test('the store that stays after a drain does not serve without its disk', async () => {
  const { cluster, read, run } = await failInTurn(servers)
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
  const { cluster, replicator, replicate, read, run } = await failInTurn(servers)
  await replicator.close()
  await cluster.tree.remove(treePaths.currentCopies)
  await beginDrain(cluster.tree, { id: '2', copiesMin: 1 })
  await cluster.store('2').restartEmpty()
  await replicate()
  expect((await run('server', 'drain', '2', '--copies', '1', '--force')).code).toBe(1)
  expect(await read()).toEqual(refused)
})

test('the second of two stores is not replaced before the first has been filled', async () => {
  const { cluster, run } = await start(servers)
  for (const store of cluster.stores.values()) await store.stop()
  const replace = async (id: string) => run('server', 'replace', id, `http://127.0.0.1:${await freePort()}`)
  expect((await replace('1')).code).toBe(0)
  const second = await replace('2')
  expect([second.code, second.stderr]).toEqual([1, expect.stringMatching(/not filled yet.*--force/s)])
})

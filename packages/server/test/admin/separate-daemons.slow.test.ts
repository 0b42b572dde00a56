// Two stores of separate daemons fail in turn. See docs/design/protocol.md#current-copies.
// @module-tag redis
// @module-tag zookeeper
import { addBucket, beginDrain, readCluster, treePaths } from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import { LocalCluster } from '@backpack/test-cluster/local-cluster'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { coordinate, patientLimits } from '@backpack/test-cluster/small-cluster'
import { until } from '@backpack/test-cluster/until'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { backpackCluster } from './backpack-cluster.js'

const servers = sharedServers({ redis: 1 })
const names = ['replaced', 'deleted', 'added']
const refused = names.map(() => 'NODES_AWAY')

async function start() {
  const cluster = await LocalCluster.start(servers)
  const { tree, root } = cluster
  await addBucket(tree, { name: 'photos' })
  const open = () => coordinate(cluster, { limits: { ...patientLimits, probeFailedEveryMs: 20 } })
  const coordinator = await open()
  const replicate = () =>
    cluster.replicate({
      repairEveryMs: 2 ** 40,
      limits: { pauseMsMin: 20, pauseMsMax: 100, probeEveryMs: 20 },
      repairLimits: { lookEveryMs: 50, retryMsMin: 50, retryMsMax: 200 },
    })
  const replicator = await replicate()
  const settle = () => untilSettled({ tree, queue: cluster.queue })
  await settle()
  const photos = coordinator.bucket('photos')
  for (const name of ['replaced', 'deleted']) await photos.put(name, Buffer.from('old'))
  return {
    cluster,
    photos,
    replicator,
    settle,
    run: (...args: string[]) =>
      backpackCluster([...args, '--zookeeper', servers.zooKeeper.connectString, '--root', root]),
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

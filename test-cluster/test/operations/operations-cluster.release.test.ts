// Every command for separate daemons in docs/appendix does what its page says.
// @module-tag redis
// @module-tag rsync
// @module-tag zookeeper
import { mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { pollUntil } from '../../src/cluster/poll-until.js'
import { RedisProcess } from '../../src/servers/redis-process.js'
import { untilQueueEmpty } from '../helpers/redis-tasks.js'
import { OperatedCluster, sections } from './operated-cluster.js'

const limitMs = 10 * 60_000
/** A file counts as a copy if it is a second younger than its volume. */
const copyAgeMs = 1_100
/** Leaves CPU time to starting stores. */
const readPauseMs = 100

/** Simulates a new disk at this mount point. */
function empty(directory: string): void {
  rmSync(directory, { recursive: true })
  mkdirSync(directory)
}

describe('in a cluster as on the page', { timeout: limitMs }, () => {
  let operated: OperatedCluster

  beforeAll(async () => {
    operated = await OperatedCluster.start()
  }, limitMs)

  afterAll(async () => {
    await operated.close()
  })

  async function backUp({ withStores = true } = {}): Promise<void> {
    if (withStores) await delay(copyAgeMs)
    const printed = await operated.run('Backing up the stores', withStores ? 0 : -1)
    expect(printed).toMatch(/^Saved 6 stores and 3 shards$/m)
  }

  test('the cluster is reported healthy', async () => {
    await operated.upload('first')
    await operated.expectAllWell()
    const [status = '', doctor = ''] = sections.get('Monitoring separate daemons') ?? []
    await expect.poll(() => operated.runCommand(status)).toContain('every photo has all its copies')
    await expect.poll(() => operated.runCommand(doctor)).toMatch(/^ok +model /m)
  })

  test('a lost disk is refilled', async () => {
    await operated.uploadEverywhere('before-a-lost-disk')
    const store = operated.store(10_004)
    await store.kill()
    empty(store.directory)
    const isSaid = async () => /4 DOWN[^]*TOO FEW COPIES/.test(await operated.status())
    await pollUntil(isSaid, 'the status names the store, and says what it means')
    await operated.upload('without-a-disk')
    expect(await operated.run('Replacing a failed disk in a cluster')).toContain('store 4 has everything')
    await operated.expectAllWell()
  })

  test('a disk is replaced without any photo lacking a copy', async () => {
    const heading = 'Moving a cluster store to a larger disk'
    const commands = sections.get(heading) ?? []
    const stop = commands.indexOf('systemctl stop backpack-store@10004')
    const start = commands.indexOf('# On two', stop)
    await operated.run(heading, 0, stop)
    await operated.upload('while-a-disk-is-copied')
    await operated.run(heading, stop, start)
    const { directory } = operated.store(10_004)
    rmSync(directory, { recursive: true })
    renameSync(operated.path('/mnt/new'), directory)
    mkdirSync(operated.path('/mnt/new'))
    const printed = await operated.run(heading, start)
    expect(printed).toContain('store 4 has everything')
    expect(printed).toContain('Shard 1 has size 200gb now')
    await operated.expectAllWell()
  })

  test('a lost machine is replaced by one of the same name, and a store by one elsewhere', async () => {
    const { cluster } = operated
    await operated.uploadEverywhere('before-a-lost-machine')
    await cluster.server(2).kill()
    for (const id of [4, 5, 6]) empty(cluster.store(id).directory)
    await cluster.redis(2).loseData()
    await cluster.zookeeper(2).loseData()
    await operated.upload('without-a-machine')
    const elsewhere = (sections.get('Replacing a cluster machine') ?? []).indexOf('# On four')
    await operated.run('Replacing a cluster machine', 0, elsewhere)
    await operated.expectAllWell()

    await operated.store(10_004).kill()
    expect(await operated.run('Replacing a cluster machine', elsewhere)).toContain('store 4 has everything')
    await operated.expectAllWell()
    await operated.runCommand('systemctl start backpack-store@10004')
    // It still has the photos of server 4, so it may take that role again.
    await operated.runCommand('npx backpack-cluster server replace 4 http://two:10004')
    await operated.runCommand('npx backpack-cluster repair --node 4 --watch')
  })

  test('a lost Redis starts empty, or elsewhere', async () => {
    const { cluster } = operated
    await cluster.redis(2).loseData()
    expect(await operated.runCommand('npx backpack-cluster queue show')).toContain('only 1 of 2 servers')
    await operated.upload('without-a-Redis')
    const [comment = '', start = '', show = '', move = ''] = sections.get('Replacing a Redis server') ?? []
    for (const command of [comment, start]) await operated.runCommand(command)
    await expect.poll(() => operated.runCommand(show)).not.toContain('only 1 of 2')
    const other = await RedisProcess.start()
    try {
      operated.lead('four:13002', other.address)
      await operated.runCommand(move)
      await cluster.redis(2).kill()
      await operated.upload('with-another-Redis')
      await operated.expectAllWell()
      await cluster.redis(2).restart()
      await operated.runCommand('npx backpack-cluster queue set backpack-queue one:13001,two:13002')
      await operated.expectAllWell()
    } finally {
      await other.close()
    }
  })

  test('a lost ZooKeeper server gets the model from the others', async () => {
    const { cluster } = operated
    await cluster.zookeeper(3).loseData()
    const [comment = '', start = '', doctor = ''] = sections.get('Replacing a ZooKeeper server') ?? []
    await expect(operated.runCommand(doctor)).rejects.toMatchObject({
      stdout: expect.stringMatching(/^fail +zookeeper/m) as string,
    })
    for (const command of [comment, start]) await operated.runCommand(command)
    await expect.poll(() => operated.runCommand(doctor)).not.toMatch(/^fail/m)
    await operated.expectAllWell()
  })

  test('all ZooKeeper servers start empty, and get the model from its backup', async () => {
    const { cluster } = operated
    await backUp({ withStores: false })
    await Promise.all([1, 2, 3].map((id) => cluster.zookeeper(id).loseData()))
    expect(await operated.read(operated.photos.slice(0, 10))).toEqual([200])
    await Promise.all([1, 2, 3].map((id) => cluster.zookeeper(id).restart()))
    expect(await operated.run('Replacing a ZooKeeper server', 3)).toContain('Restored stores 1,2,3,4,5,6')
    const isTaken = async () => (await operated.upload('with-a-restored-model', 1)).length === 1
    await pollUntil(isTaken, 'photos are taken')
    await operated.expectAllWell()
  })

  test('a node is restored from its backup', async () => {
    const { cluster } = operated
    const gone = await operated.uploadEverywhere('deleted-after-the-backup')
    await backUp()
    for (const { shardId, name } of gone) {
      const path = `/${shardId}:${name}`
      expect((await cluster.request(cluster.coordinator(1), { method: 'DELETE', path })).status).toBe(204)
    }
    operated.photos.splice(-gone.length)
    await operated.uploadEverywhere('after-the-backup')
    expect(await operated.run('Restoring one store of a cluster')).toContain('store 1 has everything')
    expect(await operated.read(gone)).toEqual([410])
    await operated.expectAllWell()
  })

  test('the whole cluster is restored', async () => {
    const { cluster } = operated
    const gone = await operated.uploadEverywhere('deleted-after-the-backup-of-all')
    await backUp()
    for (const { shardId, name } of gone) {
      const path = `/${shardId}:${name}`
      expect((await cluster.request(cluster.coordinator(1), { method: 'DELETE', path })).status).toBe(204)
    }
    const newer = await operated.upload('newer-than-the-backup')
    operated.photos.splice(-newer.length)
    // A delete that still waits in the queue would be applied to the restored stores.
    await untilQueueEmpty(cluster)
    await operated.run('Restoring a whole cluster')
    await expect.poll(() => operated.read(newer)).toEqual([404])
    await expect.poll(() => operated.read(gone)).toEqual([200])
    await operated.expectAllWell()
  })

  test('a new release is started while photos are read', async () => {
    await operated.uploadEverywhere('before-an-upgrade')
    const refused = new Set<number>()
    let isOver = false
    const reading = (async () => {
      while (!isOver) {
        for (const status of await operated.read(operated.photos.slice(-6))) refused.add(status)
        await delay(readPauseMs)
      }
    })()
    const commands = sections.get('Upgrading a cluster') ?? []
    const stores = commands.indexOf('# On one')
    const others = commands.indexOf('# On one and two', stores)
    await operated.run('Upgrading a cluster', 0, others)
    await operated.runCommand('# On two')
    await operated.run('Upgrading a cluster', stores + 1, others)
    isOver = true
    await reading
    expect([...refused]).toEqual([200])
    await operated.run('Upgrading a cluster', others)
    await operated.expectAllWell()
  })

  test('a new shard accepts photos', async () => {
    await operated.run('Adding a shard')
    expect(await operated.status()).toMatch(/^ +4 +rw/m)
    const isUsed = async () => (await operated.upload('more', 10)).some(({ shardId }) => shardId === '4')
    await pollUntil(isUsed, 'the new shard takes photos')
    await operated.expectAllWell()
  })

  test('everything is exported', async () => {
    await operated.run('Exporting a whole cluster')
    for (const { name, shardId } of operated.photos.filter((photo) => photo.shardId !== '4'))
      expect(readFileSync(operated.path(`/backup/files/${shardId}/${name}`), 'utf8')).toBe(name)
  })
})

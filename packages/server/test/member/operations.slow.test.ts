// @module-tag redis
// @module-tag zookeeper
import { Secret } from '@backpack/protocol'
import { runHosted } from '@backpack/test-cluster/command-host'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { startDaemon, Store } from '@backpack/store/internal'
import { silentLog } from '@backpack/system'
import { once } from 'node:events'
import { connect } from 'node:net'
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { key, started } from '../start/started.js'
import { clusterOn, secret, type TestMachine } from './machines.js'
import { EventReceiver } from '../admin/event-receiver.js'

const servers = sharedServers({ redis: 2 })

async function twoMachines() {
  const cluster = clusterOn(servers)
  const [one, two] = [await cluster.machine(), await cluster.machine('localhost')]
  await one.start()
  await two.start()
  await one.put('cat')
  await one.untilHealthy()
  return { cluster, one, two }
}

async function flush(port: number): Promise<void> {
  const socket = connect(port, '127.0.0.1')
  await once(socket.end('FLUSHALL\r\n').resume(), 'close')
}

async function backUp({ directory, root }: TestMachine, target = join(root, 'backup')) {
  const { code, stdout, stderr } = await runHosted('backpack', [
    'backup',
    directory,
    target,
    '--keep',
    '1',
    '--wait',
    '0',
    '--json',
  ])
  return { code, stderr, ...(JSON.parse(stdout || '{}') as object) }
}

test('a new shard takes uploads once every machine has a copy, and a dead machine is replaced', async () => {
  const { cluster, one, two } = await twoMachines()
  const grown = await one.run('grow', one.newDisk('c'))
  expect([grown.code, grown.stderr]).toEqual([0, expect.stringContaining('until it has a copy on localhost')])
  expect(await two.alarms()).toContainEqual(expect.stringMatching(/^SHARD_UNEVEN/))
  await expect.poll(() => backUp(two)).toMatchObject({ code: 0 })
  expect(await two.run('grow', two.newDisk('c'))).toMatchObject({ code: 0 })
  expect((await cluster.snapshot()).buckets.get('photos')!.shards.map(({ nodes }) => nodes.length)).toEqual([
    2, 2,
  ])
  await one.untilHealthy()
  expect((await one.run('disk', 'remove', one.disk, '--force')).stderr).toContain(
    'every machine holds every shard',
  )
  expect((await one.run('disk', 'remove', `localhost:${two.disk}`)).stderr).toContain(
    'Run the command on localhost',
  )

  await two.stop()
  const next = await cluster.machine('localhost')
  await expect(next.start()).rejects.toThrow('Every machine holds every shard')
  expect((await one.run('machine', 'remove', 'localhost')).stderr).toContain('repeat this with --force')
  expect(await one.run('machine', 'remove', 'localhost', '--force')).toMatchObject({ code: 0 })
  await expect(two.start()).rejects.toThrow('was removed from its cluster')
  await next.start({ growth: [[next.newDisk('c')]] })
  await next.untilHealthy()
  await next.untilOnDisk(['cat'])
  expect((await next.run('disk', 'list')).stdout).toContain('2 copies of each photo on 2 machines')

  await next.stop()
  rmSync(next.disk, { recursive: true })
  await next.start()
  await expect.poll(async () => String(await next.client.get('/photos/cat'))).toBe('photo cat')
  const disk = next.newDisk('new')
  expect(await next.run('disk', 'replace', next.disk, disk)).toMatchObject({ code: 0 })
  await next.untilOnDisk(['cat'], disk)
})

test('each machine backs up its own disks, a run that may lack photos removes nothing, and the backup restores as a server', async () => {
  const { one, two } = await twoMachines()
  await expect.poll(() => backUp(two)).toMatchObject({ code: 0, stores: [two.disk], generations: 1 })
  expect((await backUp(one, join(two.root, 'backup'))).stderr).toContain('backup of the machine localhost')
  await two.stop()
  await one.put('dog')
  expect(await backUp(two)).toMatchObject({ code: 3, isUncertain: true, generations: 2 })
  expect((await one.run('status')).stdout).toMatch(/backup of localhost: .*UNCERTAIN/)
  for (const redis of servers.redis) await flush(redis.port)
  expect(await backUp(two)).toMatchObject({ code: 3, isUncertain: true, generations: 3 })
  await two.start()
  await expect.poll(() => backUp(two)).toMatchObject({ code: 0, generations: 1 })

  const directory = join(two.root, 'restored')
  expect(await runHosted('backpack', ['restore', join(two.root, 'backup'), directory])).toMatchObject({
    code: 0,
  })
  expect((await runHosted('backpack', ['queue', 'show', '--file', directory])).stdout).not.toContain(
    servers.redis[0]!.address,
  )
  const server = await started({ directory, accessKey: key.accessKeyId, secretKey: key.secretAccessKey })
  expect(String(await server.get('/photos/dog'))).toBe('photo dog')
})

test('a server with a replica becomes a cluster without copying photos, and keeps its backups, audit log and events', async () => {
  const cluster = clusterOn(servers)
  const [one, two] = [await cluster.machine(), await cluster.machine('localhost')]
  await using store = await Store.open({ path: two.disk })
  const replica = await startDaemon({
    store,
    host: '127.0.0.1',
    port: await freePort(),
    clusterSecret: secret,
    log: silentLog,
  })
  await one.start({
    member: undefined,
    replicas: [`http://127.0.0.1:${replica.port}`],
    clusterSecret: new Secret(secret),
  })
  const receiver = await EventReceiver.start()
  await receiver.subscribe((...words) => one.run(...words))
  receiver.statusOf = () => 503
  await one.put('cat')
  await one.untilHealthy()
  await expect.poll(() => backUp(one)).toMatchObject({ code: 0 })
  await expect(one.start()).rejects.toThrow('backpack migrate')
  const words = [
    'migrate',
    one.directory,
    '--advertise',
    '127.0.0.1',
    '--store-port',
    String(one.storePort),
    ...cluster.words,
  ]
  for (const _attempt of [1, 2]) expect(await runHosted('backpack', words)).toMatchObject({ code: 0 })

  await one.start()
  await one.put('dog')
  await expect(two.start()).rejects.toThrow('still being served as a replica')
  await replica.drain()
  await store.close()
  const identity = readFileSync(join(two.disk, 'store.json'), 'utf8')
  await two.start({ directory: (two.directory = two.disk), disks: [] })
  await two.untilHealthy()
  await two.untilOnDisk(['cat', 'dog'])
  expect([
    readFileSync(join(two.disk, 'store.json'), 'utf8'),
    (await cluster.snapshot()).servers.size,
  ]).toEqual([identity, 2])
  await expect.poll(() => backUp(one)).toMatchObject({ code: 0, objects: 2 })
  expect((await two.run('audit')).stdout).toContain(key.accessKeyId)

  // The other machine delivers the events of one that has gone, also those from before the migration.
  await one.stop()
  receiver.statusOf = () => 204
  await expect.poll(() => receiver.changes).toEqual(['Put cat', 'Put dog'])
})

// @module-tag redis
// @module-tag zookeeper
import { Secret } from '@backpack/protocol'
import { runHosted } from '@backpack/test-cluster/command-host'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { copyFileSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { s3Client } from '../start/s3-client.js'
import { key, keyVariables, startedCommand } from '../start/started.js'
import { access, clusterOn } from './machines.js'

const servers = sharedServers({ redis: 2 })
const shiftedClock = join(import.meta.dirname, '../../../../test-cluster/src/helpers/shifted-clock.cjs')

test('machines that start at the same time form one cluster, and either serves alone', async () => {
  const cluster = clusterOn(servers)
  const [one, two] = [await cluster.machine(), await cluster.machine('localhost')]
  const words = [
    two.directory,
    '--disk',
    two.disk,
    '--advertise',
    'localhost',
    ...cluster.words,
    '--workers',
    '2',
  ]
  const more = ['--store-port', String(two.storePort), '--cluster-secret-file', two.secretFile()]
  const [, command] = await Promise.all([one.start(), startedCommand([...words, ...more], keyVariables)])
  await one.untilHealthy()
  await one.put('cat')
  expect(String(await command.signed.get('/photos/cat'))).toBe('photo cat')
  expect((await fetch(`http://localhost:${two.storePort}/cat`)).status).toBe(403)
  expect((await two.run('status')).stdout).toContain('2 copies of each photo on 2 machines')
  await expect.poll(async () => (await two.run('status')).stdout).toMatch(/^Healthy/)
  expect((await two.run('trash', 'list', 'photos')).code).toBe(0)

  await one.stop()
  expect((await command.signed.request('PUT', '/photos/dog', 'photo dog')).status).toBe(200)
  await expect.poll(async () => (await fetch(`${command.url}/-/ready`)).status).toBe(200)
  await expect
    .poll(async () => (await two.run('status')).stdout)
    .toContain('backpack machine remove 127.0.0.1')
  await one.start()
  await one.untilOnDisk(['cat', 'dog'])
  expect(await command.stop()).toMatchObject({ code: 0 })
})

test('a machine that joins while the first one is down reports no photo as missing, and cannot stop the first one', async () => {
  const cluster = clusterOn(servers)
  const [one, two] = [await cluster.machine(), await cluster.machine('localhost')]
  await one.start()
  await one.put('cat')
  await expect.poll(() => existsSync(join(one.disk, 'lineage.json'))).toBe(true)
  await one.stop()
  await two.start()
  expect((await two.client.request('GET', '/photos/cat')).status).toBe(503)
  expect((await fetch(`${two.server!.url}/-/ready`)).status).toBe(503)
  await two.stop()
  await (await one.start()).coordinator.whenReady()
  expect((await one.client.request('GET', '/photos/none')).status).toBe(404)
  await two.start()
  await two.untilOnDisk(['cat'])
})

test('joining changes no key, access or retention, and a later start only what has changed in its options', async () => {
  const cluster = clusterOn(servers)
  const [one, two] = [await cluster.machine(), await cluster.machine('localhost')]
  const first = { access: { ...access, publicRead: true }, retention: { keepDeletedMs: 3_600_000 } }
  await one.start(first)
  await one.put('cat')
  const rules = async () =>
    Object.entries((await cluster.nodes())!).filter(([path]) => /acl|buckets|retention/.test(path))
  const before = await rules()
  const other = { key: { accessKey: 'other', secretKey: new Secret('another secret') }, publicRead: false }
  const second = { access: other, retention: { keepDeletedMs: 60_000 }, images: { presets: ['w=100'] } }
  expect((await two.start(second)).warnings).toContainEqual(expect.stringContaining('is ignored'))
  await two.start(second)
  expect(await rules()).toEqual(before)
  await expect
    .poll(() => one.alarms())
    .toContainEqual(
      expect.stringMatching(/^MACHINES_DISAGREE.*ACCESS_KEY.*--public-read, --keep-deleted, --images-config/),
    )

  await two.start({ ...second, retention: { keepDeletedMs: 120_000 } })
  await one.start(first)
  expect((await cluster.snapshot()).retention).toMatchObject({ keepDeletedMs: 120_000 })
  const anonymous = async () => (await s3Client(one.server!.url).request('GET', '/photos/cat')).status
  await expect.poll(anonymous).toBe(200)
  await one.start({ ...first, access })
  await expect.poll(anonymous).toBe(403)
})

test('mistakes get a clear error, and change nothing', async () => {
  const cluster = clusterOn(servers)
  const [one, two] = [await cluster.machine(), await cluster.machine('localhost')]
  const withMember = (member: object) => ({ member: { ...two.member, ...member } })
  await expect(two.start({ clusterSecret: undefined })).rejects.toThrow('needs the cluster secret')
  await expect(two.start(withMember({ advertise: '192.0.2.1' }))).rejects.toThrow('cannot reach Redis')
  await expect(two.start({ disks: [join(two.root, 'missing')] })).rejects.toThrow('is not a directory')
  await expect(two.start({ host: '0.0.0.0', access: { publicRead: false } })).rejects.toThrow('has no key')
  expect(await cluster.nodes()).toBeUndefined()

  await one.start()
  await one.put('cat')
  const before = await cluster.nodes()
  const full = two.newDisk('full')
  writeFileSync(join(full, 'letter.txt'), '')
  await expect(two.start({ clusterSecret: new Secret('x'.repeat(40)) })).rejects.toThrow('secret differs')
  await expect(two.start(withMember({ redis: cluster.redis.slice(1) }))).rejects.toThrow('has its queue on')
  await expect(two.start({ disks: [full] })).rejects.toThrow('is not empty')
  await expect(
    two.start({ ...withMember({ advertise: '127.0.0.1' }), storePort: one.storePort }),
  ).rejects.toThrow('has another machine')
  await expect(two.start({ ...withMember({ root: '/elsewhere' }), disks: [one.disk] })).rejects.toThrow(
    'belongs to a cluster',
  )
  expect([existsSync(two.directory), readdirSync(two.disk), await cluster.nodes()]).toEqual([
    false,
    [],
    before,
  ])

  await two.start()
  await expect(two.start({ disks: [two.disk, one.disk] })).rejects.toThrow('of the machine 127.0.0.1')
  await expect(two.start({ member: undefined })).rejects.toThrow('would split that cluster')
  await expect(two.start({ member: undefined, directory: join(two.root, 'new') })).rejects.toThrow(
    'belongs to a cluster',
  )
  const foreign = clusterOn(servers)
  await expect(two.start(withMember({ root: foreign.root }))).rejects.toThrow('There is no cluster at')
  expect(await foreign.nodes()).toBeUndefined()
  await (await foreign.machine()).start()
  await expect(two.start(withMember({ root: foreign.root }))).rejects.toThrow('is not the one of')

  await two.start()
  await two.untilOnDisk(['cat'])
})

test('a machine returns after losing its data directory, after a change of address, and after ZooKeeper has lost its data', async () => {
  const cluster = clusterOn(servers)
  const one = await cluster.machine()
  await one.start()
  await one.put('cat')
  await one.stop()
  rmSync(one.directory, { recursive: true })
  await one.start({ member: { ...one.member, advertise: 'localhost' } })
  expect([...(await cluster.snapshot()).servers.values()].map(({ host }) => host)).toEqual(['localhost'])
  const saved = join(one.directory, 'saved-cluster.json')
  await expect.poll(() => existsSync(saved)).toBe(true)
  const older = join(one.root, 'older.json')
  copyFileSync(saved, older)
  await one.run('grow', one.newDisk('c'))
  await expect.poll(() => readFileSync(saved, 'utf8')).toMatch(/writableAtMs/)
  await one.stop()

  const outdated = clusterOn(servers)
  await runHosted('backpack-cluster', ['model', 'restore', older, '--yes', ...outdated.words.slice(0, 4)])
  await expect(one.start({ member: { ...one.member, root: outdated.root } })).rejects.toThrow('lacks shard 2')
  const { zookeeper, root } = clusterOn(servers)
  const member = { ...one.member, root }
  await expect(one.start({ member })).rejects.toThrow(`model restore ${saved}`)
  const restore = ['model', 'restore', saved, '--yes', '--zookeeper', zookeeper, '--root', root]
  expect(await runHosted('backpack-cluster', restore)).toMatchObject({ code: 0 })
  const { url, coordinator } = await one.start({ member })
  await coordinator.whenReady()
  expect(String(await s3Client(url, key).get('/photos/cat'))).toBe('photo cat')
})

test('a machine whose clock is a year ahead still gets every write', async () => {
  const cluster = clusterOn(servers)
  const [one, two] = [await cluster.machine(), await cluster.machine('localhost')]
  await one.start()
  const words = [
    two.directory,
    '--disk',
    two.disk,
    '--advertise',
    'localhost',
    '--store-port',
    String(two.storePort),
  ]
  const env = { TEST_CLOCK_AHEAD_MS: String(365 * 86_400_000), NODE_OPTIONS: `--require=${shiftedClock}` }
  const command = await startedCommand(
    [...words, ...cluster.words, '--cluster-secret-file', two.secretFile()],
    env,
  )
  await one.put('cat')
  await two.untilOnDisk(['cat'])
  expect(await one.alarms()).toContainEqual(expect.stringMatching(/^CLOCK_DIFFERS/))
  await command.stop()
})

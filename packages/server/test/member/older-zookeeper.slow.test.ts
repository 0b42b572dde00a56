// @module-tag redis
// @module-tag zookeeper
import { readCopyRecord } from '@backpack/cluster-model'
import { runHosted } from '@backpack/test-cluster/command-host'
import { RedisProcess } from '@backpack/test-cluster/servers/redis-process'
import { ZooKeeperEnsemble } from '@backpack/test-cluster/servers/zookeeper-ensemble'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { access, clusterOn, secret, type TestMachine } from './machines.js'

const refusal = 'is older than what the machine 127.0.0.1 has seen'
let zooKeeper: ZooKeeperEnsemble
let redis: RedisProcess

beforeAll(async () => {
  zooKeeper = await ZooKeeperEnsemble.start()
  redis = await RedisProcess.start()
})
afterAll(() => Promise.all([zooKeeper.close(), redis.close()]))

const savedPathOf = ({ directory }: TestMachine) => join(directory, 'saved-cluster.json')
const savedBy = (machine: TestMachine) => readFileSync(savedPathOf(machine), 'utf8')
const anonymous = async ({ server }: TestMachine) =>
  (await fetch(`${server!.url}/photos/cat`, { method: 'HEAD' })).status

async function model(verb: 'save' | 'restore', path: string, root: string): Promise<void> {
  const words = ['model', verb, path, '--zookeeper', zooKeeper.connectString, '--root', root]
  if (verb === 'restore') words.push('--yes')
  const env = { BACKPACK_CLUSTER_SECRET: secret }
  expect(await runHosted('backpack-cluster', words, { env })).toMatchObject({ code: 0 })
}

/** Runs the command in the message, and returns its root. */
async function followAdvice(message: string): Promise<string> {
  const words = /backpack-cluster (.*)/.exec(message)![1]!.split(' ')
  expect(await runHosted('backpack-cluster', words)).toMatchObject({ code: 0 })
  return words.at(-1)!
}

const startAt = (root: string, machine: TestMachine) => machine.start({ member: { ...machine.member, root } })

async function untilBothCurrent({ server }: TestMachine): Promise<void> {
  const states = async () =>
    Object.values((await readCopyRecord(server!.coordinator.tree)).stores).map(({ state }) => state)
  await expect.poll(states).toEqual(['current', 'current'])
}

test('a start refuses an older ZooKeeper, and either configuration can be restored', async () => {
  const cluster = clusterOn({ zooKeeper, redis: [redis] })
  const one = await cluster.machine()
  await one.start({ access: { ...access, publicRead: true } })
  await one.put('cat')
  const putBack = zooKeeper.backUp(1)
  await one.start()
  await one.stop()
  const saved = savedBy(one)
  await putBack()

  await expect(one.start()).rejects.toThrow(refusal)
  const { code, stderr } = await one.run('status', '--check')
  expect([code, stderr, savedBy(one)]).toEqual([1, expect.stringContaining(refusal), saved])
  const backup = await runHosted('backpack', [
    'backup',
    one.directory,
    join(one.root, 'backup'),
    '--wait',
    '0',
  ])
  expect([backup.code, backup.stdout + backup.stderr]).toEqual([
    3,
    expect.stringContaining('is not available'),
  ])
  await (await startAt(await followAdvice(stderr), one)).coordinator.whenReady()
  expect([await anonymous(one), String(await one.client.get('/photos/cat'))]).toEqual([403, 'photo cat'])
  await expect(one.start()).rejects.toThrow(refusal)

  const [older, root] = [join(one.root, 'older.json'), `${cluster.root}-3`]
  await model('save', older, cluster.root)
  await model('restore', older, root)
  const { warnings } = await startAt(root, one)
  expect(warnings).toContainEqual(expect.stringContaining('former-cluster.json'))
  await expect.poll(() => anonymous(one)).toBe(200)
})

test('a running machine continues after a restore into an empty ZooKeeper, but stops before it uses an older one', async () => {
  const cluster = clusterOn({ zooKeeper, redis: [redis] })
  const one = await cluster.machine()
  const { coordinator } = await one.start()
  await one.put('cat')
  await expect.poll(() => existsSync(savedPathOf(one))).toBe(true)
  await zooKeeper.loseData(1)
  await zooKeeper.restart(1)
  await model('restore', savedPathOf(one), cluster.root)
  await expect.poll(() => coordinator.tree.children('/machines')).toHaveLength(1)
  // The stores reject writes until the restored configuration has adopted their version.
  await expect.poll(async () => (await one.client.request('PUT', '/photos/dog', 'dog')).status).toBe(200)

  const putBack = zooKeeper.backUp(1)
  expect(await one.run('bucket', 'add', 'newer')).toMatchObject({ code: 0 })
  await expect.poll(() => savedBy(one)).toContain('newer')
  await zooKeeper.kill(1)
  const states: string[] = []
  coordinator.tree.onState((state) => states.push(state))
  await putBack()
  await expect.poll(() => String(one.fatal)).toContain(refusal)
  await one.stop()
  expect(states).not.toContain('connected')
  expect(savedBy(one)).toContain('newer')
})

test('an outdated machine does not stay current through an older ZooKeeper, and does not become so through a restored or empty one', async () => {
  const cluster = clusterOn({ zooKeeper, redis: [redis] })
  const [one, two] = [await cluster.machine(), await cluster.machine('localhost')]
  await one.start()
  await two.start()
  await untilBothCurrent(one)
  await two.stop()
  const putBack = zooKeeper.backUp(1)
  await one.put('cat')
  await one.stop()
  await putBack()

  await two.start()
  const message = await one.start().then(() => 'started', String)
  expect(message).toContain(refusal)
  await expect.poll(() => String(two.fatal)).toContain(refusal)
  const root = await followAdvice(message)
  await startAt(root, two)
  expect((await two.client.request('GET', '/photos/cat')).status).toBe(503)
  await startAt(root, one)
  await untilBothCurrent(one)
  await two.untilOnDisk(['cat'])

  await two.stop()
  await one.put('dog')
  await one.stop()
  const { tree } = (await startAt(root, two)).coordinator
  await zooKeeper.loseData(1)
  await zooKeeper.restart(1)
  await expect.poll(() => readCopyRecord(tree)).toMatchObject({ revision: 0 })
  expect((await two.client.request('GET', '/photos/dog')).status).toBe(503)
})

// `backpack-cluster doctor` on a cluster with real ZooKeeper, Redis and stores, some of them unhealthy.
// @module-tag redis
// @module-tag zookeeper
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { RedisProcess } from '@backpack/test-cluster/servers/redis-process'
import type { ZooKeeperEnsemble } from '@backpack/test-cluster/servers/zookeeper-ensemble'
import { emptyZooKeeper } from '@backpack/test-cluster/shared-servers'
import { StoreNode } from '@backpack/test-cluster/store-node'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { judgeCondition } from '../../../src/admin/doctor/judge-condition.js'
import { judgeQueue, judgeZooKeeper } from '../../../src/admin/doctor/examine-services.js'
import { backpackCluster } from '../backpack-cluster.js'
import { stateIn } from '../../../../cluster-model/src/tree/zookeeper/query-server.js'

interface Finding {
  readonly check: string
  readonly state: string
  readonly says: string
  readonly remedy?: string
}

const clusterSecret = 'correct horse battery staple'

let zooKeeper: ZooKeeperEnsemble
let redis: RedisProcess

beforeAll(async () => {
  zooKeeper = await emptyZooKeeper()
  redis = await RedisProcess.start()
})
afterAll(() => redis.close())

test('each line gives the problem and its remedy; a script gets the same', async () => {
  const env = { BACKPACK_ZOOKEEPER: zooKeeper.connectString, BACKPACK_ROOT: '/photos' }
  const run = (...args: string[]) => backpackCluster(args, { env })
  const dead = `127.0.0.1:${await freePort()}`
  await run('init', `${redis.address},${dead}`)
  const secured = await StoreNode.start({ id: '1', daemon: { clusterSecret } })
  const open = await StoreNode.start({ id: '2' })
  await run('server', 'add', '1', secured.url)
  await run('server', 'add', '2', open.url)
  await run('shard', 'add', '1', '1,2', '10gb')

  const { code, stdout } = await run('doctor', '--json')
  const { ok, findings } = JSON.parse(stdout) as { ok: boolean; findings: Finding[] }
  expect([code, ok]).toEqual([1, false])
  const of = (check: string) => findings.filter((finding) => finding.check === check)
  expect(of('model')).toMatchObject([{ state: 'ok' }])
  expect(of('copies')).toMatchObject([{ state: 'warn' }])
  expect(of('replicators')).toMatchObject([{ state: 'fail' }])
  expect(of('stores')).toMatchObject([{ state: 'ok' }])
  expect(of('clocks')).toMatchObject([{ state: 'ok' }])
  expect(of('cluster secret')).toMatchObject([
    { state: 'fail', says: 'Store 2 has no secret, but other stores do' },
  ])
  const [, averageMs] = / is standalone: responds in ([\d.]+) ms/.exec(of('zookeeper')[0]?.says ?? '') ?? []
  expect(averageMs).toBeDefined()
  // On a busy machine ZooKeeper really is slow.
  expect(of('zookeeper')).toMatchObject([
    { state: Number(averageMs) > 100 ? 'warn' : 'ok' },
    { state: 'warn' },
  ])
  expect(of('zookeeper client')[0]?.says).toMatch(/ uses the (native|javascript) client: \w/)
  expect(of('queue').map(({ state }) => state)).toEqual(['ok', 'fail'])
  expect(of('queue')[1]?.says).toContain(dead)
  for (const { state, remedy } of findings) expect(remedy === undefined).toBe(state === 'ok')

  const { stdout: text } = await run('doctor')
  for (const { says } of of('copies')) expect(text).toContain(says)
})

test('every alarm is reported once, as are shards with one node', () => {
  const remedy = 'Mend it.'
  const findings = judgeCondition({
    alarms: [
      { code: 'NODE_DOWN', severity: 'warning', node: '2', message: 'Store 2 does not answer.', remedy },
      { code: 'OF_A_NEWER_RELEASE', severity: 'critical', message: 'Something is wrong.', remedy },
    ],
    servers: [],
    shards: [
      {
        id: '7',
        nodes: ['1'],
        writable: true,
        repair: null,
        capacityBytes: 1,
        currentBytes: 0,
        underReplicated: 0,
      },
    ],
  })
  expect(findings.filter(({ state }) => state !== 'ok')).toEqual([
    { check: 'stores', state: 'warn', says: 'Store 2 does not answer.', remedy },
    {
      check: 'copies',
      state: 'warn',
      says: 'There is no second copy of the photos in shard 7',
      remedy: 'Use shards of two stores, on two machines',
    },
    { check: 'now', state: 'fail', says: 'Something is wrong.', remedy },
  ])
})

test('a Redis without persistence gets a warning that says what to set', () => {
  const [forgetful, single] = judgeQueue([{ name: 'a:1', settings: ['appendonly yes'], unknown: [] }])
  expect(forgetful).toMatchObject({
    state: 'warn',
    remedy: 'Set appendonly yes with CONFIG SET and in redis.conf',
  })
  expect(single).toMatchObject({ state: 'warn', says: 'The queue has one server' })
})

test('a Redis that hides a setting is not said to persist its tasks', () => {
  const [hiding] = judgeQueue([{ name: 'a:1', settings: [], unknown: ['appendfsync'] }])
  expect(hiding?.says).toContain('is unknown: it does not disclose appendfsync')
})

test('the remedy for an unreachable Redis is to start it', () => {
  const [away] = judgeQueue([{ name: 'a:1', problem: 'does not answer' }])
  expect(away).toMatchObject({ state: 'fail', remedy: expect.stringMatching(/^Start it/) as string })
})

test('the versions of ZooKeeper that can lose changes get a warning', () => {
  const unsafe = ['3.7.2', '3.8.0', '3.8.3', '3.9.0', '3.9.1', '3.9.3']
  const isNamed = (version: string) =>
    judgeZooKeeper([
      { name: 'a:1', ...stateIn(`Zookeeper version: ${version}-abc, built on 2024\nMode: follower\n`) },
    ]).some(({ state, says }) => state === 'warn' && says.includes(version))
  expect(
    [...unsafe, '3.8.4', '3.8.10', '3.9.2', '3.9.4', '3.9.30', '3.10.0', '4.0.0'].filter(isNamed),
  ).toEqual(unsafe)
})

test('a slow ZooKeeper gets a warning, and one that does not report its state gets none', () => {
  const slow = stateIn(
    'Zookeeper version: 3.9.6\nLatency min/avg/max: 0/250.5/900\nConnections: 9\nMode: leader\n',
  )
  const silent = stateIn('srvr is not executed because it is not in the whitelist.\n')
  const said = judgeZooKeeper([
    { name: 'a:1', ...slow },
    { name: 'b:1', ...silent },
    { name: 'c:1', problem: 'ECONNREFUSED' },
  ])
  expect(said.map(({ state }) => state)).toEqual(['warn', 'ok', 'fail'])
  expect(said[0]?.says).toBe('a:1 is leader: responds in 250.5 ms on average, 900 ms at most; 9 connections')
})

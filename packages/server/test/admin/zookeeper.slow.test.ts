// The same commands on a cluster as it runs on many machines: ZooKeeper, a queue on Redis.
// @module-tag redis
// @module-tag zookeeper
import { type CommandResult } from '@backpack/test-cluster/run-command'
import { RedisQueue } from '@backpack/cluster-model'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { RedisProcess } from '@backpack/test-cluster/servers/redis-process'
import type { ZooKeeperEnsemble } from '@backpack/test-cluster/servers/zookeeper-ensemble'
import { emptyZooKeeper } from '@backpack/test-cluster/shared-servers'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { backpackCluster } from './backpack-cluster.js'

const task = { op: 'copy', shard: '1', path: '/cat.jpg', version: undefined, from: ['1'], to: '4' } as const

let zooKeeper: ZooKeeperEnsemble
let redis: RedisProcess

beforeAll(async () => {
  zooKeeper = await emptyZooKeeper()
  redis = await RedisProcess.start()
  const dead = `127.0.0.1:${await freePort()}`
  const { stdout } = await run('init', `${redis.address},${dead}`)
  expect(stdout).toBe('Servers map initialized\nShards map initialized\nQueue initialized\n')
})
afterAll(() => redis.close())

function run(...args: string[]): Promise<CommandResult> {
  return backpackCluster(args, {
    env: { BACKPACK_ZOOKEEPER: zooKeeper.connectString, BACKPACK_ROOT: '/photos' },
  })
}

test('edits and lists work as on a file', async () => {
  const url = `http://127.0.0.1:${await freePort()}`
  expect(await run('server', 'add', '1', url)).toEqual({
    code: 0,
    stdout: `Added ${url} as 1\n`,
    stderr: '',
  })
  expect((await run('server', 'list')).stdout).toContain(url)
})

test('the queue is queried directly on Redis, even when one of its servers is unreachable', async () => {
  const queue = openQueue()
  try {
    await queue.push([task])
    const [claim] = await queue.claim({ limit: 1, leaseMs: 60_000 })
    expect((await run('queue', 'show')).stdout).toMatch(/only 1 of 2 servers of the queue UP/)
    await queue.park(claim?.id ?? '', 'no source has it')
    expect((await run('queue', 'parked')).stdout).toMatch(
      /Z {2}copy \/cat\.jpg from 1 to 4: no source has it\n1 task parked\n$/,
    )
    expect((await run('status', '--verbose')).stdout).toContain('1 task PARKED: see queue parked')
    expect((await run('queue', 'retry')).stdout).toBe('1 task due again\n')
    expect(await queue.parked(10)).toEqual([])
  } finally {
    await queue.close()
  }
})

test('status shows the rest when the whole queue is unreachable', async () => {
  await redis.kill()
  try {
    const { code, stdout } = await run('status', '--verbose')
    expect(stdout).toContain(`Cluster ${zooKeeper.connectString}/photos at `)
    expect(stdout).toMatch(/Queue\n {2}No queue server responds/)
    expect(code).toBe(0)
  } finally {
    await redis.restart()
  }
})

function openQueue(): RedisQueue {
  const [host = '', port] = redis.address.split(':')
  // The server runs, but on a busy machine its response may exceed the timeout of the queue.
  const commandTimeoutMs = 30_000
  return RedisQueue.open({ key: 'backpack-queue', servers: [{ host, port: Number(port) }], commandTimeoutMs })
}

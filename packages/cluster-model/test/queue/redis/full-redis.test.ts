// A queue Redis server that has reached `maxmemory` accepts no new tasks. It keeps serving its existing tasks, because only
// that frees memory.
// @module-tag redis
import { beforeEach, expect, test } from 'vitest'
import type { RedisQueue } from '../../../src/queue/redis/redis-queue.js'
import { claimAll, pathsOf } from '../queue-contract.js'
import { copyTask, copyTasks } from '../some-tasks.js'
import { TestServers } from '../test-servers.js'

const servers = new TestServers(2)
const logged: string[] = []

beforeEach(async () => {
  logged.length = 0
  for (const server of [0, 1]) await setLimit(server, 0)
})

/** In bytes. Every Redis is above 1 and below no limit, which is 0. */
async function setLimit(server: number, maxmemory: 0 | 1): Promise<void> {
  await servers.client(server).config('SET', 'maxmemory', maxmemory)
}

function openOnFirst(key = servers.newKey()): RedisQueue {
  const note = (_: object, message: string) => void logged.push(message)
  const log = { info: note, warn: note }
  return servers.open({ key, servers: servers.addresses.slice(0, 1), log, silentMs: 60_000 })
}

test('a full server refuses new tasks, delivers existing ones, and accepts tasks once there is room', async () => {
  const queue = openOnFirst()
  await queue.push(copyTasks(4))
  await setLimit(0, 1)
  const refused = { code: 'QUEUE_AWAY', message: expect.stringMatching(/full.*maxmemory/) as string }
  await expect(queue.push([copyTask(5)])).rejects.toMatchObject(refused)
  expect(await queue.figures()).toMatchObject({ total: 4, serversUp: 1, serversTaking: 0 })
  const claims = await claimAll(queue)
  expect(claims).toHaveLength(4)
  const [one, two, three, four] = claims.map(({ id }) => id) as [string, string, string, string]
  await expect(queue.push([copyTask(6)])).rejects.toMatchObject(refused)
  await queue.renew([one], 60_000)
  await queue.complete([one])
  await queue.fail(two, 0)
  await queue.park(three, 'no reason')
  expect(await queue.retry()).toBe(1)
  await queue.pauseTarget('2', 1)
  await queue.markTarget('2', 'failing')
  await queue.beginRepair('2')
  await queue.endRepair('2')
  await queue.complete([two, three, four])
  expect(await queue.figures()).toMatchObject({ total: 0, parked: 0 })
  await setLimit(0, 0)
  await queue.push([copyTask(7)])
  expect(await queue.figures()).toMatchObject({ total: 1, serversTaking: 1 })
  expect(logged).toEqual([
    expect.stringMatching(/full and rejects tasks: raise its maxmemory/),
    'a Redis server of the queue accepts tasks again',
  ])
})

test('the other server accepts the tasks and delivers them immediately', async () => {
  const queue = servers.open()
  await setLimit(0, 1)
  await queue.push(copyTasks(20))
  expect(pathsOf(await claimAll(queue))).toHaveLength(20)
})

test('2013-format tasks are drained from a full server, too', async () => {
  const key = servers.newKey()
  await servers
    .client(0)
    .sadd(key, '{"from":["1"],"to":"2","path":"/old"}', '{"from":["1"],"to":"3","path":"/older"}')
  await setLimit(0, 1)
  const queue = openOnFirst(key)
  const claims = await claimAll(queue)
  expect(pathsOf(claims).sort()).toEqual(['/old', '/older'])
  await queue.complete(claims.map(({ id }) => id))
  expect(await servers.client(0).exists(key)).toBe(0)
})

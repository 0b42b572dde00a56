// The queue on Redis while its servers are killed, wiped, restored, frozen, or all unreachable.
// @module-tag redis
import { fullFaults } from '@backpack/test-cluster/fault-count'
import { RedisProcess } from '@backpack/test-cluster/servers/redis-process'
import { until } from '@backpack/test-cluster/until'
import { Redis } from 'ioredis'
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { thrownBy } from '@backpack/test-cluster/thrown-by'
import { RedisQueue, type RedisQueueOptions } from '../../src/queue/redis/redis-queue.js'
import { RedisServerLink } from '../../src/queue/redis/redis-server-link.js'
import type { Claim, Task } from '../../src/queue/replication-queue.js'
import { encodeTask } from '../../src/queue/task-codec.js'
import { claimAll, pathsOf } from '../queue/queue-contract.js'
import { copyTask, copyTasks } from '../queue/some-tasks.js'

/** Longer than a test may take: a call that waits for a timeout hangs, unless the test lets the timeout pass. */
const commandTimeoutMs = 2 * 3_600_000
const laterServerMs = 100
const silentMs = 100

let servers: RedisProcess[] = []
const queues: RedisQueue[] = []

beforeAll(async () => {
  servers = await Promise.all([RedisProcess.start(), RedisProcess.start(), RedisProcess.start()])
})

afterEach(async () => {
  await Promise.all(queues.splice(0).map((queue) => queue.close()))
  vi.useRealTimers()
  vi.restoreAllMocks()
  await Promise.all(servers.map(reset))
})

afterAll(async () => {
  await Promise.all(servers.map((server) => server.close()))
})

async function reset(server: RedisProcess): Promise<void> {
  if (!server.running) return server.restartEmpty()
  server.thaw()
  const client = new Redis({ host: '127.0.0.1', port: server.port })
  await client.flushall().finally(() => client.disconnect())
}

/**
 * Call it before a queue is opened. Timers run as usual. The returned function waits until only the frozen servers owe a
 * response, and then lets one command timeout pass at once.
 */
function controlTimeouts(): (frozen: readonly (RedisProcess | undefined)[]) => Promise<void> {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldAdvanceTime: true, advanceTimeDelta: 5 })
  const run = vi.spyOn(RedisServerLink.prototype, 'run')
  const awaitedServers = () =>
    (run.mock.contexts as RedisServerLink[])
      .filter((_, call) => run.mock.settledResults[call]?.type === 'incomplete')
      .map(({ name }) => name)
  return async (frozen) => {
    await until(() => {
      const names = awaitedServers()
      return names.length > 0 && names.every((name) => frozen.some((server) => server?.address === name))
    }, 'only frozen servers owe a response')
    vi.advanceTimersByTime(commandTimeoutMs)
  }
}

function open(options: Partial<RedisQueueOptions> = {}): RedisQueue {
  const queue = RedisQueue.open({
    key: 'queue',
    servers: servers.map(({ port }) => ({ host: '127.0.0.1', port })),
    limits: { laterServerMs },
    commandTimeoutMs,
    silentMs,
    ...options,
  })
  queues.push(queue)
  return queue
}

/** Claims, without completing, until all of these have arrived; any other task fails the test. */
async function expectAll(queue: RedisQueue, tasks: readonly Task[]): Promise<Claim[]> {
  const left = new Set(tasks.map(encodeTask))
  const found: Claim[] = []
  await until(async () => {
    found.push(...(await claimAll(queue)))
    for (const { id } of found) left.delete(id)
    return left.size === 0
  }, 'all tasks are claimed')
  expect(pathsOf(found)).toEqual(tasks.map(({ path }) => path).sort())
  return found
}

test('tasks of a killed server are claimed from the others, and later pushes immediately', async () => {
  const queue = open()
  await queue.push(copyTasks(60))
  await servers[0]?.kill()
  await queue.push([copyTask(100)])
  const claims = await expectAll(queue, [...copyTasks(60), copyTask(100)])
  await queue.complete(claims.map(({ id }) => id))
  await queue.push(Array.from({ length: 30 }, (_, at) => copyTask(200 + at)))
  const figures = await queue.figures()
  expect(figures).toMatchObject({ due: 30, serversUp: 2, servers: 3 })
})

test('tasks that their first server does not accept are due immediately on another', async () => {
  const passTimeout = controlTimeouts()
  const queue = open({ limits: {} })
  await queue.push(copyTasks(1, '3'))
  servers[0]?.freeze()
  await Promise.all([queue.push(copyTasks(30)), passTimeout([servers[0]])])
  const claims = await claimAll(queue, { exceptTo: ['3'] })
  expect(pathsOf(claims)).toEqual(
    copyTasks(30)
      .map(({ path }) => path)
      .sort(),
  )
})

test('a killed server is used again once it is back', async () => {
  const queue = open()
  await servers[1]?.kill()
  await queue.push(copyTasks(10))
  await servers[1]?.restart()
  await until(async () => (await queue.figures()).serversUp === 3, 'three servers answer')
  await queue.push(copyTasks(40, '3'))
  await expectAll(queue, [...copyTasks(10), ...copyTasks(40, '3')])
})

test('a wiped server loses no task', async () => {
  const queue = open()
  await queue.push(copyTasks(60))
  await servers[2]?.restartEmpty()
  await until(async () => (await queue.figures()).serversUp === 3, 'three servers answer')
  expect((await queue.figures()).total).toBe(60)
  await expectAll(queue, copyTasks(60))
})

test('a server restored with old data at most redelivers finished tasks, each once', async () => {
  const queue = open()
  await queue.push(copyTasks(60))
  const snapshot = servers[0]?.snapshot() ?? ''
  const first = await expectAll(queue, copyTasks(60))
  await queue.complete(first.map(({ id }) => id))
  await queue.push(copyTasks(20, '3'))
  await servers[0]?.restartFrom(snapshot)
  await until(async () => (await queue.figures()).serversUp === 3, 'three servers answer')
  const claimed: string[] = []
  await until(async () => {
    const ids = (await claimAll(queue)).map(({ id }) => id)
    claimed.push(...ids)
    await queue.complete(ids)
    return (await queue.figures()).total === 0
  }, 'the queue is empty')
  expect(new Set(claimed).size).toBe(claimed.length)
  const finished = first.map(({ id }) => id)
  const rest = claimed.filter((id) => !finished.includes(id))
  expect(rest.sort()).toEqual(copyTasks(20, '3').map(encodeTask).sort())
})

test.each([
  ['that its first server still has', []],
  ['that one of two later servers gave', [0]],
] as const)('a task %s is not handed out by another', async (_, killed) => {
  const queue = open()
  await queue.push(copyTasks(90))
  for (const server of killed) await servers[server]?.kill()
  const claimed = await expectAll(queue, copyTasks(90))
  // Each task repeatedly becomes due on the servers that did not deliver it, which check every time.
  const alive = servers.filter((_, at) => !killed.some((server) => server === at))
  const clients = alive.map(({ port }) => new Redis({ host: '127.0.0.1', port }))
  try {
    const nextTurnMs = async () => {
      const times: number[] = []
      for (const client of clients) {
        const found = await client.zrange('queue:later:2', '0', '-1', 'WITHSCORES')
        times.push(...found.filter((_, at) => at % 2 === 1).map(Number))
      }
      return Math.min(...times)
    }
    const firstMs = await nextTurnMs()
    const more: Claim[] = []
    await until(async () => {
      more.push(...(await claimAll(queue)))
      return (await nextTurnMs()) > firstMs + 400
    }, 'the others have asked, and more than once')
    expect(more).toEqual([])
  } finally {
    for (const client of clients) client.disconnect()
  }
  await queue.complete(claimed.map(({ id }) => id))
  expect((await queue.figures()).total).toBe(0)
})

test('a frozen server delays a call by its timeout at most, and is skipped from then on', async () => {
  const passTimeout = controlTimeouts()
  const queue = open()
  await queue.push(copyTasks(60))
  servers[0]?.freeze()
  await Promise.all([queue.push([copyTask(100)]), passTimeout([servers[0]])])
  // The rounds span the end of the old connection and the attempt to make another.
  for (let at = 0; at < 20; at++) {
    await queue.push([copyTask(200 + at)])
    const claims = await claimAll(queue, { limit: 5 })
    await queue.complete(claims.map(({ id }) => id))
    vi.advanceTimersByTime(silentMs)
  }
  expect(await queue.figures()).toMatchObject({ serversUp: 2, servers: 3 })
  servers[0]?.thaw()
  await until(async () => (await queue.figures()).serversUp === 3, 'three servers answer')
})

test.each(['claim', 'complete', 'renew', 'figures'] as const)(
  'a server that freezes delays %s by its timeout at most',
  async (call) => {
    const passTimeout = controlTimeouts()
    const queue = open()
    await queue.push(copyTasks(60))
    const ids = (await claimAll(queue, { limit: 10 })).map(({ id }) => id)
    servers[1]?.freeze()
    const afterTimeout = async <T>(result: Promise<T>) =>
      (await Promise.all([result, passTimeout([servers[1]])]))[0]
    if (call === 'claim') expect((await afterTimeout(claimAll(queue))).length).toBeGreaterThan(0)
    else if (call === 'complete') await afterTimeout(queue.complete(ids))
    else if (call === 'renew') await afterTimeout(queue.renew(ids, 10_000))
    else expect(await afterTimeout(queue.figures())).toMatchObject({ serversUp: 2, servers: 3 })
    servers[1]?.thaw()
  },
)

test.each(['killed', 'frozen'] as const)('with all servers %s every call fails fast', async (how) => {
  const passTimeout = controlTimeouts()
  const queue = open()
  await queue.push([copyTask(1)])
  for (const server of servers) {
    if (how === 'killed') await server.kill()
    else server.freeze()
  }
  const calls = [
    () => queue.push([copyTask(2)]),
    () => queue.claim({ limit: 1, leaseMs: 1_000 }),
    () => queue.complete([encodeTask(copyTask(1))]),
    () => queue.figures(),
  ]
  for (const call of calls) {
    const rejection = thrownBy(call())
    // Only the first call waits for a timeout.
    if (how === 'frozen' && call === calls[0]) await passTimeout(servers)
    const error = await rejection
    expect(error.code).toBe('QUEUE_AWAY')
    for (const { address } of servers) expect(error.message).toContain(address)
  }
  for (const server of servers) {
    if (how === 'killed') await server.restart()
    else server.thaw()
  }
  await until(async () => (await claimAll(queue)).length > 0, 'the task is there')
})

test('a queue opened before its servers are up finds them later', async () => {
  for (const server of servers) await server.kill()
  const queue = open()
  expect((await thrownBy(queue.push([copyTask(1)]))).code).toBe('QUEUE_AWAY')
  await servers[1]?.restart()
  await until(
    () =>
      queue.push([copyTask(1)]).then(
        () => true,
        () => false,
      ),
    'a server takes it',
  )
  await expectAll(queue, [copyTask(1)])
})

test('every pushed task is completed while the servers fail one after another', async () => {
  const rounds = fullFaults ? 60 : 4
  const random = printedRandom(`${rounds} mishaps of a server`)
  const passTimeout = controlTimeouts()
  const queue = open()
  const worker = open()
  const pushed = new Set<string>()
  const done = new Set<string>()
  let number = 0
  let isOver = false
  let isAllDone = false
  const push = async () => {
    while (!isOver) {
      const tasks = Array.from({ length: random.between(1, 20) }, () =>
        copyTask(number++, String(number % 4)),
      )
      await queue.push(tasks)
      for (const task of tasks) pushed.add(encodeTask(task))
      await new Promise((resolve) => setTimeout(resolve, 20))
    }
    // Only now is the last push known. The worker may have done a task before its push has returned.
    try {
      await until(() => [...pushed].every((id) => done.has(id)), 'all tasks are done')
    } finally {
      isAllDone = true
    }
  }
  const work = async () => {
    while (!isAllDone) {
      const claims = await worker.claim({ limit: 50, leaseMs: 2_000 })
      await worker.complete(claims.map(({ id }) => id))
      for (const { id } of claims) done.add(id)
      if (claims.length === 0) await new Promise((resolve) => setTimeout(resolve, 20))
    }
  }
  const spoil = async () => {
    for (let round = 0; round < rounds; round++) {
      const server = servers[random.between(0, 2)] as RedisProcess
      const snapshot = server.snapshot()
      const mishap = random.between(0, 3)
      if (mishap === 0) {
        await server.kill()
        await new Promise((resolve) => setTimeout(resolve, random.between(0, 500)))
        await server.restart()
      } else if (mishap === 1) {
        await server.restartEmpty()
      } else if (mishap === 2) {
        await new Promise((resolve) => setTimeout(resolve, random.between(0, 200)))
        await server.restartFrom(snapshot)
      } else {
        server.freeze()
        if (random.chance(0.7)) await passTimeout([server])
        await new Promise((resolve) => setTimeout(resolve, random.between(0, 500)))
        server.thaw()
      }
      for (const each of [queue, worker]) {
        await until(async () => (await each.figures()).serversUp === 3, 'three servers answer')
      }
      // Tasks queued while one server was down are on two: the next fault must not destroy the last copy.
      const before = [...pushed]
      await until(() => before.every((id) => done.has(id)), 'tasks before are done')
    }
    isOver = true
  }
  await Promise.all([push(), work(), spoil()])
  expect(done).toEqual(pushed)
  await until(async () => {
    const claims = await claimAll(worker)
    await worker.complete(claims.map(({ id }) => id))
    return (await worker.figures()).total === 0
  }, 'what came back is worked off')
})

test('memory use for a permanently unreachable node stays within its limit', async () => {
  const tasksPerTargetMax = fullFaults ? 1_000_000 : 10_000
  const [server] = servers as [RedisProcess]
  const queue = RedisQueue.open({
    key: 'queue',
    servers: [{ host: '127.0.0.1', port: server.port }],
    limits: { tasksPerTargetMax },
    commandTimeoutMs,
  })
  queues.push(queue)
  const client = new Redis({ host: '127.0.0.1', port: server.port })
  try {
    const usedBytes = async () => Number(/^used_memory:(\d+)/m.exec(await client.info('memory'))?.[1])
    const before = await usedBytes()
    const batch = 5_000
    const push = async (from: number, to: number) => {
      for (let at = from; at < to; at += batch) {
        await queue.push(Array.from({ length: Math.min(batch, to - at) }, (_, each) => copyTask(at + each)))
      }
    }
    await push(0, tasksPerTargetMax)
    expect((await queue.figures()).needsRepair).toEqual({})
    const atBound = (await usedBytes()) - before
    console.log(
      `${tasksPerTargetMax} tasks of ${encodeTask(copyTask(tasksPerTargetMax)).length} bytes: ` +
        `${Math.round(atBound / tasksPerTargetMax)} bytes of Redis memory per task`,
    )
    await push(tasksPerTargetMax, 2 * tasksPerTargetMax)
    expect((await usedBytes()) - before).toBeLessThan(atBound * 1.01 + 1_000_000)
    const figures = await queue.figures()
    expect(figures.total).toBe(tasksPerTargetMax)
    expect(Object.keys(figures.needsRepair)).toEqual(['2'])
    expect(pathsOf(await claimAll(queue, { limit: 1 }))).toEqual(['/photos/0.jpg'])
  } finally {
    client.disconnect()
  }
})

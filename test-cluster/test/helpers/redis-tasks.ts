// Reads and ages the tasks in the Redis servers without the code of the queue. docs/design/formats/queue.md names the keys.
import { Redis } from 'ioredis'
import { range } from '../../src/cluster/cluster-layout.js'
import { pollUntil } from '../../src/cluster/poll-until.js'
import type { TestCluster } from '../../src/cluster/test-cluster.js'
import { fullFaults } from '../../src/helpers/fault-count.js'
import type { RedisProcess } from '../../src/servers/redis-process.js'

/** Only guards against hangs. */
const responseMsMax = 60_000
const advanceEveryMs = 2_000
const advanceByMs = 60_000

/** Brings every due time of a task forward by ARGV[1] ms, at most to the present, and wakes a replicator. */
const advanceScript = `
local clock = redis.call('TIME')
local now = clock[1] * 1000 + math.floor(clock[2] / 1000)
for _, target in ipairs(redis.call('SMEMBERS', KEYS[1] .. ':targets')) do
  for _, kind in ipairs({ ':tasks:', ':later:', ':leased:' }) do
    local set = KEYS[1] .. kind .. target
    local waiting = redis.call('ZRANGEBYSCORE', set, now, '+inf', 'WITHSCORES')
    for at = 1, #waiting, 2 do
      redis.call('ZADD', set, math.max(now, waiting[at + 1] - ARGV[1]), waiting[at])
    end
    if #waiting > 0 then redis.call('RPUSH', KEYS[1] .. ':bell', '') end
  end
end
`

/**
 * As pollUntil(), for a condition that needs tasks of the queue. The lease of a killed replicator lasts half a minute, and the turn
 * of a later Redis server comes after a minute. With short counts, these times are skipped. With full counts, they really pass.
 */
export function untilQueueDelivers(
  cluster: TestCluster,
  holds: () => Promise<boolean>,
  what: string,
  limitMs?: number,
): Promise<void> {
  let advancedAtMs = performance.now()
  const advanceAndCheck = async () => {
    if (!fullFaults && performance.now() - advancedAtMs > advanceEveryMs) {
      advancedAtMs = performance.now()
      const advance = (client: Redis) => client.eval(advanceScript, 1, cluster.queueKey, advanceByMs)
      for (const redis of redisesOf(cluster)) if (redis.running) await withClient(redis, advance)
    }
    return holds()
  }
  return pollUntil(advanceAndCheck, what, limitMs)
}

/** The tasks on each server of the queue, whether due, leased or delayed. Parked ones are not counted. */
export function queuedTasks(cluster: TestCluster): Promise<number[]> {
  const { queueKey } = cluster
  const count = async (client: Redis) => {
    let tasks = 0
    for (const target of await client.smembers(`${queueKey}:targets`)) {
      for (const kind of ['tasks', 'later']) tasks += await client.zcard(`${queueKey}:${kind}:${target}`)
    }
    return tasks
  }
  return Promise.all(redisesOf(cluster).map((redis) => withClient(redis, count)))
}

/** Resolves once no server of the queue holds a task. */
export async function untilQueueEmpty(cluster: TestCluster, limitMs?: number): Promise<void> {
  const isEmpty = async () => (await queuedTasks(cluster)).every((tasks) => tasks === 0)
  await untilQueueDelivers(cluster, isEmpty, 'no Redis holds a task', limitMs)
}

function redisesOf(cluster: TestCluster): RedisProcess[] {
  return range(cluster.redisServers.split(',').length).map((id) => cluster.redis(id))
}

async function withClient<Result>(
  { port }: RedisProcess,
  use: (client: Redis) => Promise<Result>,
): Promise<Result> {
  const client = new Redis({
    host: '127.0.0.1',
    port,
    lazyConnect: true,
    connectTimeout: responseMsMax,
    commandTimeout: responseMsMax,
    retryStrategy: () => null,
  })
  client.on('error', () => undefined)
  try {
    await client.connect()
    return await use(client)
  } finally {
    client.disconnect()
  }
}

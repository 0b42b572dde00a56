import { RedisProcess } from '@backpack/test-cluster/servers/redis-process'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { Redis } from 'ioredis'
import { onTestFinished } from 'vitest'

/** For stores that no test keeps waiting: delays on a busy machine must not count as Redis being unreachable. */
export const patientRedis = { commandTimeoutMs: 20_000 }

export type RedisServer = RedisProcess & { readonly client: Redis }

/** A real redis-server with more command line arguments, such as '--maxmemory-policy', and a client; gone when the test ends. */
export async function startRedis(...args: readonly string[]): Promise<RedisServer> {
  const redis = await RedisProcess.start({ args, parentDirectory: temporaryDirectory() })
  const client = new Redis({ port: redis.port, retryStrategy: () => 10, maxRetriesPerRequest: null })
  client.on('error', () => undefined)
  onTestFinished(async () => {
    client.disconnect()
    await redis.close()
  })
  return Object.assign(redis, { client })
}

// Inspects a Redis server of the queue once, to report whether it is configured correctly.
import type { HostAndPort } from '@backpack/protocol'
import { explainRedisError, type RedisAccess, redisLogin } from '@backpack/system'
import { Redis } from 'ioredis'
import { settingsToChange } from './redis-settings.js'

const timeoutMs = 5_000

/** `trouble`: why it cannot be used. `settings`: what to set, as in redis.conf, so that it loses no tasks. */
export type RedisInspection = { readonly trouble: string } | { readonly settings: readonly string[] }

/** Never rejects. */
export async function inspectRedis(
  { host, port }: HostAndPort,
  access: RedisAccess = {},
): Promise<RedisInspection> {
  const redis = new Redis({
    ...{ host, port, ...redisLogin(access) },
    ...{ lazyConnect: true, connectTimeout: timeoutMs, commandTimeout: timeoutMs },
    ...{ enableOfflineQueue: false, maxRetriesPerRequest: 0, retryStrategy: () => null },
  })
  let lastError: unknown
  redis.on('error', (error: unknown) => {
    lastError = error
  })
  try {
    await redis.connect()
    const info = await redis.info()
    // Many managed servers do not disclose their settings.
    const reply: unknown = await redis.config('GET', 'appendfsync').catch(() => undefined)
    const [, appendfsync] = Array.isArray(reply) ? (reply as string[]) : []
    return { settings: settingsToChange(info, appendfsync) }
  } catch (error) {
    return { trouble: explainRedisError(lastError ?? error, access).why }
  } finally {
    redis.disconnect()
  }
}

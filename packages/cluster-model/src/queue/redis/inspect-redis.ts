// Inspects a Redis server of the queue for settings that can lose tasks.
import type { HostAndPort } from '@backpack/protocol'
import {
  explainRedisError,
  type RedisAccess,
  redisLogin,
  evictionPolicyOf,
  restoreFastStrings,
} from '@backpack/system'
import { Redis } from 'ioredis'

restoreFastStrings()

const timeoutMs = 5_000

/** `problem`: why it cannot be used. `settings`: what to set, as in redis.conf, so that it loses no tasks. */
export type RedisInspection = { readonly problem: string } | { readonly settings: readonly string[] }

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
    return { settings: settingsToChange(info, await appendfsyncOf(redis)) }
  } catch (error) {
    return { problem: explainRedisError(lastError ?? error, access).why }
  } finally {
    redis.disconnect()
  }
}

/**
 * What to set instead, as in redis.conf. `info` is the reply to INFO, `appendfsync` that setting. Unknown settings are assumed to
 * be correct.
 */
export function settingsToChange(info: string, appendfsync: string | undefined): string[] {
  const changes: string[] = []
  // The other policies drop only keys that expire, and no task does.
  if (evictionPolicyOf(info)?.startsWith('allkeys-') === true) changes.push('maxmemory-policy noeviction')
  if (/^aof_enabled:0/m.test(info)) changes.push('appendonly yes')
  if (appendfsync !== undefined && appendfsync !== 'always') changes.push('appendfsync always')
  return changes
}

/** Undefined if the server does not disclose its settings, like many managed ones. */
export async function appendfsyncOf(redis: Redis): Promise<string | undefined> {
  const reply: unknown = await redis.config('GET', 'appendfsync').catch(() => undefined)
  return Array.isArray(reply) ? (reply as string[])[1] : undefined
}

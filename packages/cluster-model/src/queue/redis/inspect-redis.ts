// Inspects a Redis server of the queue for settings that can lose tasks.
import type { HostAndPort } from '@backpack/protocol'
import {
  explainRedisError,
  noWritesWhy,
  type RedisAccess,
  redisLogin,
  evictionPolicyOf,
  restoreFastStrings,
  unsupportedModeOf,
} from '@backpack/system'
import { Redis } from 'ioredis'

restoreFastStrings()

const timeoutMs = 5_000

export type RedisInspection =
  | {
      /** Why it cannot be used. */
      readonly problem: string
      /** Set if it responds, but is the wrong kind of server. */
      readonly isUnsuitable?: true
    }
  | {
      /** What to set, as in redis.conf, so that it loses no tasks. */
      readonly settings: readonly string[]
      /** The names of such settings that it does not disclose. */
      readonly unknown: readonly string[]
    }

/** Never rejects. */
export async function inspectRedis(
  { host, port }: HostAndPort,
  access: RedisAccess = {},
): Promise<RedisInspection> {
  const redis = new Redis({
    host,
    port,
    ...redisLogin(host, access),
    lazyConnect: true,
    connectTimeout: timeoutMs,
    commandTimeout: timeoutMs,
    enableOfflineQueue: false,
    maxRetriesPerRequest: 0,
    retryStrategy: () => null,
  })
  let lastError: unknown
  redis.on('error', (error: unknown) => {
    lastError = error
  })
  try {
    await redis.connect()
    const info = await redis.info()
    const problem =
      unsupportedModeOf(info) ?? (/^slave_read_only:1/m.test(info) ? noWritesWhy.replica : undefined)
    if (problem !== undefined) return { problem, isUnsuitable: true }
    const appendfsync = await appendfsyncOf(redis)
    const unknown = [
      ...(/^maxmemory_policy:/m.test(info) ? [] : ['maxmemory-policy']),
      ...(/^aof_enabled:/m.test(info) ? [] : ['appendonly']),
      ...(appendfsync === undefined ? ['appendfsync'] : []),
    ]
    return { settings: settingsToChange(info, appendfsync), unknown }
  } catch (error) {
    return { problem: explainRedisError(lastError ?? error, access).why }
  } finally {
    redis.disconnect()
  }
}

/**
 * What to set instead, as in redis.conf. `info` is the reply to INFO, `appendfsync` that setting. Unknown settings are left out.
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

// Whether a Redis keeps the locations of the photos: when its memory is full, and when it restarts.
import type { Finding } from '@backpack/command-line'
import { evictionPolicyOf, unsupportedModeOf } from '@backpack/system'
import { StoreError } from '../../errors.js'
import { RedisConnection } from '../../engine/key-map/redis-connection.js'
import type { RedisOptions } from '../../engine/options.js'

const fullRatio = 0.8

export async function checkRedis(options: RedisOptions): Promise<Finding[]> {
  const connection = new RedisConnection(options, () => undefined)
  try {
    await connection.connected()
    const info = await connection.run((redis) => redis.info())
    const mode = unsupportedModeOf(info)
    if (mode !== undefined) throw connection.refused(mode)
    // The Redis user of a store needs no permission to read the configuration.
    const snapshots = await connection.run((redis) => redis.config('GET', 'save')).catch(() => undefined)
    return [judgeEviction(info), judgePersistence(info, snapshots?.[1])]
  } catch (error) {
    if (!(error instanceof StoreError)) throw error
    const remedy = 'A store does not start without its Redis'
    return [{ check: 'redis', state: 'fail', says: error.message, remedy }]
  } finally {
    connection.close()
  }
}

/** Pure. */
export function judgeEviction(info: string): Finding {
  const check = 'redis eviction'
  const policy = evictionPolicyOf(info)
  const usedBytes = numberIn(info, 'used_memory')
  const limitBytes = numberIn(info, 'maxmemory')
  if (policy !== undefined) {
    return {
      check,
      state: 'fail',
      says: `Redis evicts keys when its memory is full (maxmemory-policy ${policy}), and a store does not accept that policy`,
      remedy: 'CONFIG SET maxmemory-policy noeviction, and the same in redis.conf',
    }
  }
  if (limitBytes === 0)
    return { check, state: 'ok', says: 'Redis does not evict keys, and has no memory limit' }
  const says = `Redis does not evict keys, and uses ${Math.round((100 * usedBytes) / limitBytes)} % of its memory`
  if (usedBytes <= fullRatio * limitBytes) return { check, state: 'ok', says }
  const remedy = 'Raise maxmemory: when it is reached, the store rejects uploads'
  return { check, state: 'warn', says, remedy }
}

/** `snapshots` is the setting `save`; undefined if Redis does not report it. Pure. */
export function judgePersistence(info: string, snapshots: string | undefined): Finding {
  const check = 'redis persistence'
  const hasFailed = /^(rdb_last_bgsave_status|aof_last_write_status):err/m.test(info)
  if (hasFailed) {
    const remedy = 'Check the Redis log, and whether its disk is full'
    return { check, state: 'fail', says: 'Redis could not save its keys, and may refuse writes', remedy }
  }
  if (numberIn(info, 'aof_enabled') === 1) {
    return { check, state: 'ok', says: 'Redis writes an append-only file' }
  }
  if (snapshots === '') {
    return {
      check,
      state: 'warn',
      says: 'Redis has no persistence: after it restarts, the store responds with 503 until it has restored all keys',
      remedy: 'CONFIG SET appendonly yes, and the same in redis.conf',
    }
  }
  const saves =
    snapshots === undefined
      ? 'Redis has no append-only file, but may save snapshots'
      : 'Redis saves snapshots'
  return {
    check,
    state: 'ok',
    says: `${saves}: after it restarts, the store responds with 503 until it has restored the missing keys`,
  }
}

function numberIn(info: string, field: string): number {
  return Number(new RegExp(`^${field}:(\\d+)`, 'm').exec(info)?.[1] ?? 0)
}

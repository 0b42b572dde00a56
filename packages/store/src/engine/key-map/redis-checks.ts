// Checks whether a Redis may be used at all.
import { evictionPolicyOf } from '@backpack/system'
import type { RedisCodec } from './redis-codec.js'
import type { RedisConnection } from './redis-connection.js'

/** Throws KEY_MAP_REFUSED if Redis may drop keys. A blob whose key was dropped would be reported as missing. */
export async function checkEviction(connection: RedisConnection): Promise<void> {
  const policy = evictionPolicyOf(await connection.run((redis) => redis.info('memory')))
  if (policy === undefined) return
  throw connection.refused(
    `would drop keys when its memory is full: maxmemory-policy is ${policy}. Set it to noeviction ` +
      '(CONFIG SET maxmemory-policy noeviction, and in redis.conf)',
  )
}

/** Throws KEY_MAP_REFUSED when Redis was filled with other serialisers. */
export function checkCodec(connection: RedisConnection, codec: RedisCodec, sample: string | undefined): void {
  if (sample === undefined || sample === codec.sample) return
  throw connection.refused(
    'holds the keys of this store in another encoding; use the encodeKey, encodeValue and decodeValue that wrote ' +
      'them, or another prefix',
  )
}

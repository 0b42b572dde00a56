// Makes the key map that the options specify and fills it.
import type { ResolvedOptions } from '../options.js'
import type { KeyMap, LocationSource } from './key-map.js'
import { NameHash } from './name-hash.js'
import { TableKeyMap } from './table-key-map.js'

/** When it resolves, the map is equal to the source. Throws KEY_MAP_AWAY, KEY_MAP_REFUSED or INVALID_OPTIONS. */
export async function createKeyMap({
  options,
  hashKey,
  source,
}: {
  options: ResolvedOptions
  /** The hash key of the store, 16 hex digits. */
  hashKey: string
  source: LocationSource
}): Promise<KeyMap> {
  const keyMap = await makeKeyMap(options, hashKey)
  try {
    await keyMap.load(source)
    return keyMap
  } catch (error) {
    await keyMap.close()
    throw error
  }
}

export function nameHashOf({ hashBits }: Pick<ResolvedOptions, 'hashBits'>, hashKey: string): NameHash {
  return new NameHash(Buffer.from(hashKey, 'hex'), hashBits)
}

/** The Redis client is loaded only if it is used. */
async function makeKeyMap(
  { keyMap, readOnly, log, hashBits }: ResolvedOptions,
  hashKey: string,
): Promise<KeyMap> {
  if (keyMap.kind === 'table') return new TableKeyMap(nameHashOf({ hashBits }, hashKey))
  const options = { ...keyMap.redis, storeId: hashKey, log }
  if (readOnly) return new (await import('./redis-reader.js')).RedisReader(options)
  return new (await import('./redis-key-map.js')).RedisKeyMap(options)
}

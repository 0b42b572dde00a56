// Which settings of a Redis server can cause the queue to lose tasks.
import { evictionPolicyOf } from '@backpack/system'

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

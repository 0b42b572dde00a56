import { type ClusterWatch, openQueue, type QueueAddresses } from '@backpack/cluster-model'
import { showAddress } from '@backpack/protocol'
import type { RedisAccess } from '@backpack/system'

/** Longer than in the daemons: nobody waits behind an admin's command, and a busy machine may take long to connect. */
const commandTimeoutMs = 5_000

/** The queue on the Redis servers that the model names. */
export function openRedisAccess(watch: ClusterWatch, { key, servers }: QueueAddresses, access: RedisAccess) {
  const queue = openQueue(watch, { commandTimeoutMs, access })
  return {
    where: `${key} on ${servers.map(showAddress).join(',')}`,
    figures: () => queue.figures(),
    parked: (limit: number) => queue.parked(limit),
    retry: (ids: readonly string[] | undefined) => queue.retry(ids),
    close: () => queue.close(),
  }
}

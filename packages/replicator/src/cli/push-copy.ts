import { RedisQueue } from '@backpack/cluster-model'
import type { HostAndPort } from '@backpack/protocol'
import type { RedisAccess } from '@backpack/system'

export interface CopyRequest {
  readonly redisServers: readonly HostAndPort[]
  readonly redisKey: string
  readonly access: RedisAccess
  /** Ids of the servers that have the photo. */
  readonly from: string[]
  readonly to: string
  readonly path: string
}

/** Queues the copy of a photo whose shard and version are unknown. */
export async function pushCopy({
  redisKey: key,
  redisServers: servers,
  access,
  from,
  to,
  path,
}: CopyRequest): Promise<void> {
  const queue = RedisQueue.open({ key, servers, access })
  try {
    await queue.push([{ op: 'copy', shard: undefined, version: undefined, from, to, path }])
  } finally {
    await queue.close()
  }
}

import { type Shard } from '@backpack/cluster-model'
import { ClusterError } from '@backpack/protocol'
import type { CoreContext } from '../core-context.js'

/** Undefined if there is no such shard. Throws MODEL_MISSING if there are no shards at all: perhaps they could not be read. */
export function shardToRead({ watch }: Pick<CoreContext, 'watch'>, shardId: string): Shard | undefined {
  const { shards } = watch.snapshot
  if (shards.size === 0)
    throw new ClusterError('MODEL_MISSING', 'The cluster has no shards, or they cannot be read')
  return shards.get(shardId)
}

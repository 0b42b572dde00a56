// Says in words what anybody who can reach the port of the 2013 API may do. Only shards with an ACL check who the client is.
import type { Shard } from '@backpack/cluster-model'

/** Continues a sentence that begins with `whoever reaches it`. */
export function mayDo(shards: readonly Pick<Shard, 'access'>[]): string {
  const open = shards.filter(({ access }) => access === 'open').length
  // A cluster without shards counts as open, because its first shard will be.
  if (open === shards.length) return 'can read, add and delete every photo'
  if (open === 0) return 'can see what the cluster is made of; its shards ask for signatures'
  return `can read, add and delete every photo of ${open} of ${shards.length} shards: they have no ACL`
}

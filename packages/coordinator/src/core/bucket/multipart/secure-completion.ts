// A completion can be interrupted after one node has stored the photo. Its repetition finds the photo, and must do what is left.
import type { Task } from '@backpack/cluster-model'
import { ClusterError, pathOfName } from '@backpack/protocol'
import { type BucketWriteScope, storedNameOf } from '../objects/bucket-scope.js'
import type { ListedPhoto } from '../objects/bucket.js'
import { findName } from '../../consistency/find-name.js'
import { versionIn } from '../../consistency/name-query.js'
import { removeOlderCopies } from '../objects/remove-replaced.js'

/** Resolves when every node of its shard has the photo or a task, and likewise other shards a tombstone. Throws NODES_AWAY and QUEUE_AWAY. */
export async function secureCompletion(scope: BucketWriteScope, photo: ListedPhoto): Promise<void> {
  const { shardId, version } = photo
  const name = storedNameOf(scope, photo.name)
  const { responses, cause } = await findName(scope, name, 'write')
  const holders = responses.filter(
    ({ shard, result }) => shard.id === shardId && versionIn(result) >= version,
  )
  if (holders[0] === undefined)
    throw new ClusterError('NODES_AWAY', 'The stores that have the photo are unreachable', { cause })
  const from = holders.map(({ node }) => node.id)
  const tasks = holders[0].shard.nodes
    .filter(({ id }) => !from.includes(id))
    .map(({ id }): Task => ({ op: 'copy', shard: shardId, path: pathOfName(name), version, from, to: id }))
  if (tasks.length > 0 && !(await scope.context.queue.pushMissed(tasks))) {
    const message = 'No queue server takes tasks and not every store has the photo'
    throw new ClusterError('QUEUE_AWAY', message, { copies: from.length })
  }
  await removeOlderCopies(scope, name, photo)
}

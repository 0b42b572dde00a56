// `GET /-/queue/parked` names blobs. So users see only the tasks of shards and buckets that they may read; administrators see all.
import type { ClusterSnapshot, ParkedTask, ShardAccess, Task } from '@backpack/cluster-model'
import { plainRights } from '../auth/plain-access.js'
import { bucketOfPath } from '@backpack/protocol'
import type { IncomingMessage } from 'node:http'
import type { Core } from '../../core/index.js'

export async function parkedTasksFor(request: IncomingMessage, core: Core): Promise<ParkedTask[]> {
  const parked = await core.status.queue.parked(core.limits.parkedListedMax)
  const snapshot = core.snapshot()
  const { shards, buckets, adminAccess } = snapshot
  const guarded = [...shards.values(), ...buckets.values()].some(({ access }) => access !== 'open')
  const mayDo = plainRights(request)
  if (!guarded || (adminAccess !== 'open' && mayDo('admin', adminAccess))) return parked
  const readable = new Map<ShardAccess, boolean>()
  return parked.filter(({ task }) => {
    const bucket = bucketOfPath(task.path)
    const owner = bucket === undefined ? shards.get(shardOf(snapshot, task) ?? '') : buckets.get(bucket)
    const access = owner?.access ?? 'closed'
    // To read a photo of a bucket, one has to know its name. Only writers see names here.
    const right = bucket === undefined ? 'read' : 'write'
    let mayRead = readable.get(access)
    if (mayRead === undefined) {
      mayRead = mayDo(right, access)
      readable.set(access, mayRead)
    }
    return mayRead
  })
}

/** A task that was pushed by hand names no shard, but its target belongs to one. */
function shardOf({ shards }: ClusterSnapshot, { shard, to }: Task): string | undefined {
  return shard ?? [...shards.values()].find(({ nodes }) => nodes.some(({ id }) => id === to))?.id
}

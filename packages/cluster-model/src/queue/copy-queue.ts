// Copies the queue of a stopped one-process server to Redis.
import type { LocalQueue } from './local/local-queue.js'
import type { RedisQueue } from './redis/redis-queue.js'
import type { Addressed } from './replication-queue.js'

const tasksPerPush = 1_000
const parkedPerBatch = 100
/** A lease keeps a task from being read twice. It is not written to the log. */
const leaseMs = 24 * 3_600_000

/**
 * Copies tasks, parked tasks and repair marks, and can be repeated. `source` must have just been opened, and its files do not change.
 * Throws QUEUE_AWAY and the signal's reason.
 */
export async function copyQueue<Item extends Addressed>(
  source: LocalQueue<Item>,
  target: RedisQueue<Item>,
  signal?: AbortSignal,
): Promise<void> {
  const { total, parked: parkedCount, needsRepair } = await source.figures()
  for (let copied = 0; copied < total;) {
    signal?.throwIfAborted()
    const claims = await source.claim({ limit: tasksPerPush, leaseMs })
    if (claims.length === 0) throw new TypeError('The local queue has tasks that are not due')
    await target.push(claims.map(({ task }) => task))
    copied += claims.length
  }
  const parked = await source.parked(parkedCount)
  for (let from = 0; from < parked.length; from += parkedPerBatch) {
    signal?.throwIfAborted()
    const batch = parked.slice(from, from + parkedPerBatch)
    await target.push(batch.map(({ task }) => task))
    await Promise.all(batch.map(({ id, reason }) => target.park(id, reason)))
  }
  // Last, because a queue drops new tasks for a node that needs a repair.
  for (const [to, sinceMs] of Object.entries(needsRepair)) await target.requireRepair(to, sinceMs)
}

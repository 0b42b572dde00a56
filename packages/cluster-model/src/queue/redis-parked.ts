// The parked tasks on all servers of the queue. Each server has its own list, and the lists may differ.
import type { QueueLimits } from './queue-limits.js'
import { tasksPerScriptMax } from './redis-push.js'
import { asRows, asTexts } from './redis-replies.js'
import type { RedisServers } from './redis-servers.js'
import type { ParkedTask } from './replication-queue.js'
import { decodeTask, isTask, unreadableTask } from './task-codec.js'

const parkedFields = 3

/** In the order of parking. A task that is on several servers is listed once. Throws QUEUE_AWAY. */
export async function listParked(servers: RedisServers, limit: number): Promise<ParkedTask[]> {
  const byId = new Map<string, ParkedTask>()
  for (let from = 0; from < limit; from += tasksPerScriptMax) {
    const responses = await servers.runOnAll('listParked', () => [
      from,
      Math.min(tasksPerScriptMax, limit - from),
    ])
    const rows = responses.flatMap(({ reply }) => asRows(reply, parkedFields))
    for (const [id = '', parkedAtMs, reason = ''] of rows) {
      const task = decodeTask(id)
      const shown = isTask(task) ? task : unreadableTask(id)
      byId.set(id, { id, task: shown, reason, parkedAtMs: Number(parkedAtMs) })
    }
    if (rows.length === 0) break
  }
  return [...byId.values()].sort((one, other) => one.parkedAtMs - other.parkedAtMs).slice(0, limit)
}

/** Returns how many tasks were queued again. Tasks that cannot be read stay parked. Throws QUEUE_AWAY. */
export async function retryParked(
  servers: RedisServers,
  ids: readonly string[] | undefined,
  { parkedMax, laterServerMs }: QueueLimits,
): Promise<number> {
  const wanted = ids ?? (await listParked(servers, 2 * parkedMax)).map(({ id }) => id)
  const members = [...new Set(wanted)].flatMap((id) => {
    const task = decodeTask(id)
    return isTask(task) ? [{ id, to: task.to, turns: servers.fairOrderOf(id) }] : []
  })
  const retried = new Set<string>()
  for (let from = 0; from < members.length; from += tasksPerScriptMax) {
    const batch = members.slice(from, from + tasksPerScriptMax)
    const responses = await servers.runOnAll('retry', (server) => {
      return batch.flatMap(({ id, to, turns }) => [to, (turns[server] as number) * laterServerMs, id])
    })
    for (const id of responses.flatMap(({ reply }) => asTexts(reply))) retried.add(id)
  }
  return retried.size
}

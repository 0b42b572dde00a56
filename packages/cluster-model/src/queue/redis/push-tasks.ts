// Puts tasks on all servers of the queue: new ones, and parked ones again. One server hands a task out at once. The others wait, in
// case that one fails.
import { ClusterError } from '@backpack/protocol'
import type { QueueLimits } from '../queue-limits.js'
import type { RedisServers } from './redis-servers.js'
import type { Addressed, ParkedTask } from '../replication-queue.js'
import { isTask, type TaskCodec } from '../task-codec.js'
import { asRows, asTexts } from './replies.js'

/** At most this many tasks go into one script. Redis runs it in a few ms. */
export const tasksPerScriptMax = 1_000

const parkedFields = 3

/** The servers of one queue, and the encoding of its tasks. */
export interface TaskServers<Item> {
  readonly servers: RedisServers
  readonly codec: TaskCodec<Item>
}

export interface Member {
  readonly id: string
  readonly to: string
  /** The position of each server in the task's order. */
  readonly ranks: readonly number[]
}

/**
 * Takes one round trip to each server for every thousand tasks. Full servers accept only tasks that they have already in another
 * form: use `move` for these. Throws QUEUE_AWAY when no server accepted all of them.
 */
export async function pushTasks<Item extends Addressed>(
  { servers, codec }: TaskServers<Item>,
  tasks: readonly Item[],
  { laterServerMs, tasksPerTargetMax, failingMsMax }: QueueLimits,
  script: 'push' | 'move' = 'push',
): Promise<void> {
  const members = tasks.map((task): Member => {
    const id = codec.encode(task)
    return { id, to: task.to, ranks: servers.fairOrderNow(id) }
  })
  let accepted = servers.links.map((_, server) => server)
  for (let from = 0; from < members.length; from += tasksPerScriptMax) {
    const batch = members.slice(from, from + tasksPerScriptMax)
    const responses = await servers.runOnAll(script, (server) => [
      tasksPerTargetMax,
      failingMsMax,
      ...batch.flatMap((member) => deferralArgs(member, server, laterServerMs)),
    ])
    const responded = responses.map(({ server }) => server)
    if (responded.length < servers.links.length) await hasten(servers, batch, responded, laterServerMs)
    accepted = accepted.filter((server) => responded.includes(server))
  }
  if (accepted.length === 0) throw new ClusterError('QUEUE_AWAY', 'No queue server accepted all tasks')
}

/**
 * The first server of some tasks did not respond. The next one that did hands them out at once, too. If this fails, they are due
 * after its deferral.
 */
async function hasten(
  servers: RedisServers,
  members: readonly Member[],
  responded: readonly number[],
  laterServerMs: number,
): Promise<void> {
  const argsOf = new Map<number, (string | number)[]>()
  for (const { id, to, ranks } of members) {
    const rankOf = (server: number) => ranks[server] as number
    const next = responded.reduce((one, other) => (rankOf(other) < rankOf(one) ? other : one))
    if (rankOf(next) === 0) continue
    const args = argsOf.get(next) ?? []
    args.push(to, rankOf(next) * laterServerMs, id)
    argsOf.set(next, args)
  }
  await Promise.all(
    [...argsOf].map(async ([server, args]) => {
      await servers.links[server]?.run('hasten', args).catch(() => undefined)
    }),
  )
}

/** In the order of parking. A task that is on several servers is listed once. Throws QUEUE_AWAY. */
export async function listParked<Item extends Addressed>(
  { servers, codec }: TaskServers<Item>,
  limit: number,
): Promise<ParkedTask<Item>[]> {
  const byId = new Map<string, ParkedTask<Item>>()
  for (let from = 0; from < limit; from += tasksPerScriptMax) {
    const responses = await servers.runOnAll('listParked', () => [
      from,
      Math.min(tasksPerScriptMax, limit - from),
    ])
    const rows = responses.flatMap(({ reply }) => asRows(reply, parkedFields))
    for (const [id = '', parkedAtMs, reason = ''] of rows) {
      const task = codec.decode(id)
      const shown = isTask(task) ? task : codec.unreadable(id)
      byId.set(id, { id, task: shown, reason, parkedAtMs: Number(parkedAtMs) })
    }
    if (rows.length === 0) break
  }
  return [...byId.values()].sort((one, other) => one.parkedAtMs - other.parkedAtMs).slice(0, limit)
}

/** Returns how many tasks were queued again. Tasks that cannot be read stay parked. Throws QUEUE_AWAY. */
export async function retryParked<Item extends Addressed>(
  { servers, codec }: TaskServers<Item>,
  ids: readonly string[] | undefined,
  { parkedMax, laterServerMs }: QueueLimits,
): Promise<number> {
  const wanted = ids ?? (await listParked({ servers, codec }, 2 * parkedMax)).map(({ id }) => id)
  const members = membersOf({ servers, codec }, [...new Set(wanted)])
  const retried = new Set<string>()
  for (let from = 0; from < members.length; from += tasksPerScriptMax) {
    const batch = members.slice(from, from + tasksPerScriptMax)
    const responses = await servers.runOnAll('retry', (server) => {
      return batch.flatMap((member) => deferralArgs(member, server, laterServerMs))
    })
    for (const id of responses.flatMap(({ reply }) => asTexts(reply))) retried.add(id)
  }
  return retried.size
}

/** Invalid ids are skipped. */
export function membersOf<Item extends Addressed>(
  { servers, codec }: TaskServers<Item>,
  ids: readonly string[],
): Member[] {
  return ids.flatMap((id) => {
    const task = codec.decode(id)
    return isTask(task) ? [{ id, to: task.to, ranks: servers.fairOrderOf(id) }] : []
  })
}

/** A task as most scripts take it: to, this server's deferral in ms, member. */
export function deferralArgs({ id, to, ranks }: Member, server: number, laterServerMs: number) {
  return [to, (ranks[server] as number) * laterServerMs, id]
}

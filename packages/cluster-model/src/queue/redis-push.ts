// Puts tasks on all servers of the queue. One of them hands a task out at once. The others wait, in case that one fails.
import { ClusterError } from '@backpack/protocol'
import type { QueueLimits } from './queue-limits.js'
import type { RedisServers } from './redis-servers.js'
import type { Task } from './replication-queue.js'
import { encodeTask } from './task-codec.js'

/** At most this many tasks go into one script. Redis runs it in a few ms. */
export const tasksPerScriptMax = 1_000

interface Member {
  readonly id: string
  readonly to: string
  /** The position of each server in the task's order. */
  readonly turns: readonly number[]
}

/**
 * Takes one round trip to each server for every thousand tasks. Full servers accept only tasks that they have already in another
 * form: use `move` for these. Throws QUEUE_AWAY when no server accepted all of them.
 */
export async function pushTasks(
  servers: RedisServers,
  tasks: readonly Task[],
  { laterServerMs, tasksPerTargetMax, failingMsMax }: QueueLimits,
  script: 'push' | 'move' = 'push',
): Promise<void> {
  const members = tasks.map((task): Member => {
    const id = encodeTask(task)
    return { id, to: task.to, turns: servers.turnsNow(id) }
  })
  let accepted = servers.links.map((_, server) => server)
  for (let from = 0; from < members.length; from += tasksPerScriptMax) {
    const batch = members.slice(from, from + tasksPerScriptMax)
    const responses = await servers.runOnAll(script, (server) => [
      tasksPerTargetMax,
      failingMsMax,
      ...batch.flatMap(({ id, to, turns }) => [to, (turns[server] as number) * laterServerMs, id]),
    ])
    const responded = responses.map(({ server }) => server)
    if (responded.length < servers.links.length) await hasten(servers, batch, responded, laterServerMs)
    accepted = accepted.filter((server) => responded.includes(server))
  }
  if (accepted.length === 0) throw new ClusterError('QUEUE_AWAY', 'No server of the queue took all tasks')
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
  for (const { id, to, turns } of members) {
    const turnOf = (server: number) => turns[server] as number
    const next = responded.reduce((one, other) => (turnOf(other) < turnOf(one) ? other : one))
    if (turnOf(next) === 0) continue
    const args = argsOf.get(next) ?? []
    args.push(to, turnOf(next) * laterServerMs, id)
    argsOf.set(next, args)
  }
  await Promise.all(
    [...argsOf].map(async ([server, args]) => {
      await servers.links[server]?.run('hasten', args).catch(() => undefined)
    }),
  )
}

// Claims tasks from all servers of the queue. Each server contributes its share. A task that another server should hand out is
// released.
import { asList, asRows, asTexts } from './replies.js'
import { noServer, type RedisServers } from './redis-servers.js'
import type { Addressed, Claim, ClaimOptions } from '../replication-queue.js'
import type { TaskServers } from './push-tasks.js'
import { isTask } from '../task-codec.js'

/** Rounds in addition to one per server, for tasks that had to be released. */
const extraRounds = 2
const oldMembersMax = 500
const claimFields = 5

export interface Unreadable {
  readonly member: string
  readonly to: string
  readonly reason: string
}

export interface ClaimResult<Item> {
  readonly claims: readonly Claim<Item>[]
  /** The caller must park them. */
  readonly unreadable: readonly Unreadable[]
  /** Members of a set in the 2013 format. The caller must move them. */
  readonly oldMembers: readonly string[]
}

interface Taken<Item> {
  readonly server: number
  readonly claim: Claim<Item>
  readonly isLater: boolean
}

/** Throws QUEUE_AWAY when no server responds. */
export async function claimFrom<Item extends Addressed>(
  { servers, codec }: TaskServers<Item>,
  { limit, leaseMs, exceptTo = [] }: ClaimOptions,
  laterServerMs: number,
): Promise<ClaimResult<Item>> {
  const claims: Claim<Item>[] = []
  const unreadable: Unreadable[] = []
  const oldMembers = new Set<string>()
  const failures: unknown[] = []
  let open = shuffled(servers.links.map((_, server) => server))
  let responded = false

  const claimFromServer = async (server: number, count: number): Promise<Taken<Item>[]> => {
    const args = [count, leaseMs, randomSeed(), laterServerMs, oldMembersMax, ...exceptTo]
    try {
      const [taken, old] = asList(await servers.links[server]?.run('claim', args))
      responded = true
      for (const member of asTexts(old)) oldMembers.add(member)
      const rows = asRows(taken, claimFields)
      if (rows.length < count) open = open.filter((other) => other !== server)
      return rows.flatMap(([member = '', to = '', attempts, queuedAtMs, isLater]) => {
        const task = codec.decode(member)
        if (!isTask(task)) {
          unreadable.push({ member, to, reason: task.reason })
          return []
        }
        const claim = { task, id: member, attempts: Number(attempts), queuedAtMs: Number(queuedAtMs) }
        return [{ server, claim, isLater: isLater === '1' }]
      })
    } catch (error) {
      failures.push(error)
      open = open.filter((other) => other !== server)
      return []
    }
  }

  const roundsMax = servers.links.length + extraRounds
  for (let round = 0; round < roundsMax && open.length > 0 && claims.length < limit; round++) {
    const shares = split(limit - claims.length, open)
    const taken = await Promise.all(shares.map(({ server, count }) => claimFromServer(server, count)))
    const accepted = await Promise.all(taken.map((each) => releaseToOthers(servers, each, laterServerMs)))
    claims.push(...accepted.flat())
  }
  if (!responded) throw noServer(failures)
  return { claims, unreadable, oldMembers: [...oldMembers] }
}

/**
 * Returns the tasks that their server may hand out. If another server comes earlier in the order and has the task, the task stays
 * there. A server that does not respond is skipped.
 */
async function releaseToOthers<Item extends Addressed>(
  servers: RedisServers,
  taken: readonly Taken<Item>[],
  laterServerMs: number,
): Promise<Claim<Item>[]> {
  const candidates = taken.filter(({ isLater }) => isLater)
  const [first] = candidates
  if (first === undefined) return taken.map(({ claim }) => claim)
  const { server } = first
  const elsewhere = await Promise.all(
    servers.links.map(async (link, other) => {
      if (other === server) return []
      const args = candidates.flatMap(({ claim }) => [claim.task.to, claim.id])
      return link.run('holds', args).then(asTexts, () => [])
    }),
  )
  const returned = new Map<Claim<Item>, number>()
  for (const [at, { claim }] of candidates.entries()) {
    const ranks = servers.fairOrderOf(claim.id)
    const own = ranks[server] as number
    const isHeld = elsewhere.some((found, other) => {
      return found[at] === '2' || (found[at] === '1' && (ranks[other] as number) < own)
    })
    if (isHeld) returned.set(claim, Math.max(1, own))
  }
  if (returned.size > 0) {
    const args = [...returned].flatMap(([{ id, task }, rank]) => [task.to, 0, rank * laterServerMs, id])
    // If this fails, the lease ends by itself.
    await servers.links[server]?.run('release', ['', ...args]).catch(() => undefined)
  }
  return taken.flatMap(({ claim }) => (returned.has(claim) ? [] : [claim]))
}

/** Splits the count as evenly as possible. Servers that would get nothing are left out. */
function split(count: number, open: readonly number[]): { server: number; count: number }[] {
  const least = Math.floor(count / open.length)
  const more = count % open.length
  return open
    .map((server, at) => ({ server, count: least + (at < more ? 1 : 0) }))
    .filter((share) => share.count > 0)
}

function shuffled<T>(items: readonly T[]): T[] {
  return items
    .map((item) => ({ item, order: Math.random() }))
    .sort((one, other) => one.order - other.order)
    .map(({ item }) => item)
}

function randomSeed(): number {
  return Math.floor(Math.random() * 2 ** 31)
}

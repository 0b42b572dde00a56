// Reads what each node still lacks: from the log of a server's queue, while the server may have that open, or from the Redis servers of
// a member.
import { crc32 } from '@backpack/protocol'
import { type QueueAddresses, RedisQueue } from '@backpack/cluster-model'
import type { RedisAccess } from '@backpack/system'
import { existsSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import * as z from 'zod'
import { dataFiles, readMember } from '../directory/data-directory.js'
import { refuse } from './problems.js'
import { readMemberRedis } from '../directory/member-redis.js'

const heading = 'backpack-queue 1'
const commandTimeoutMs = 5_000
const countedMax = 100_000
const ids = z.union([z.string(), z.number()]).transform(String)
const taskSchema = z.object({ to: ids, from: z.array(ids) })

export interface PendingTask {
  readonly to: string
  readonly from: readonly string[]
}

export interface Backlog {
  /** Copies and deletes that are queued or parked, by their text in the queue. */
  readonly tasks: ReadonlyMap<string, PendingTask>
  /** Nodes that have missed more than the queue records. */
  readonly needRepair: ReadonlySet<string>
  /** Why there may be further tasks. */
  readonly doubt?: string | undefined
}

export async function readBacklog(directory: string, queue?: QueueAddresses): Promise<Backlog> {
  const member = readMember(directory)
  return member === undefined
    ? readLog(directory)
    : readRedis(queue, await readMemberRedis(directory, member))
}

/** Redis counts the tasks by target. Their sources are unknown, so no other disk is taken to have them. */
async function readRedis(addresses: QueueAddresses | undefined, access: RedisAccess): Promise<Backlog> {
  const unknown = { tasks: new Map(), needRepair: new Set<string>(), doubt: 'The queue is unreachable' }
  if (addresses === undefined) return unknown
  await using queue = RedisQueue.open({ ...addresses, access, commandTimeoutMs })
  const found = await Promise.all([queue.figures(), queue.parked(countedMax)]).catch(() => undefined)
  if (found === undefined) return unknown
  const [{ byTarget = {}, needsRepair, servers, serversUp }, parked] = found
  const targets = [
    ...Object.entries(byTarget).flatMap(([to, count]) => Array<string>(Math.min(count, countedMax)).fill(to)),
    ...parked.map(({ task }) => task.to),
  ]
  return {
    tasks: new Map(targets.map((to, at) => [`${to} ${at}`, { to, from: [] }])),
    needRepair: new Set(Object.keys(needsRepair)),
    doubt:
      serversUp < servers
        ? 'A Redis server is unreachable, and may have changes that this machine lacks'
        : undefined,
  }
}

async function readLog(directory: string): Promise<Backlog> {
  const path = join(directory, dataFiles.queue, 'tasks.log')
  const members = new Map<unknown, string>()
  const needRepair = new Set<string>()
  let isFirst = true
  for await (const line of existsSync(path) ? (await open(path)).readLines() : []) {
    if (isFirst && !heading.startsWith(line))
      refuse(`${path} has an unknown format`, 'Install a newer release.')
    isFirst = false
    const json = line.slice(9)
    if (json === '' || Number.parseInt(line.slice(0, 8), 16) !== crc32(Buffer.from(json))) continue
    const [kind, key, first, second] = JSON.parse(json) as [string, unknown, unknown, unknown]
    if (kind === 'add') members.set(key, String(second))
    else if (kind === 'done') members.delete(key)
    else if (kind === 'repair' && first === 0 && second === 0) needRepair.delete(String(key))
    else if (kind === 'repair') needRepair.add(String(key))
  }
  const tasks = new Map<string, PendingTask>()
  for (const member of members.values()) {
    const { data } = taskSchema.safeParse(JSON.parse(member))
    if (data !== undefined) tasks.set(member, data)
  }
  return { tasks, needRepair }
}

// Gives an admin access to the queue of a cluster: on Redis directly, or in an embedded cluster through its coordinator.
import type { ClusterWatch, ParkedTask, QueueFigures } from '@backpack/cluster-model'
import { CliError, type RedisAccessArguments } from '@backpack/command-line'
import { messageOf } from '@backpack/protocol'
import * as z from 'zod'
import { requestJson } from './request-json.js'
import { type ClusterArguments, redisAccessOf } from './cluster-options.js'

const timeoutMs = 5_000

export interface QueueAccess {
  /** Where the queue is, for people. */
  readonly where: string
  figures(): Promise<QueueFigures>
  parked(limit: number): Promise<readonly ParkedTask[]>
  /** Makes these parked tasks due again, or all if `ids` is undefined. Returns how many. */
  retry(ids: readonly string[] | undefined): Promise<number>
  close(): Promise<void>
}

/** Throws CliError if the queue is in a process that cannot be queried, and like readRedisAccess(). */
export async function openQueueAccess(
  watch: ClusterWatch,
  given: ClusterArguments & RedisAccessArguments,
): Promise<QueueAccess> {
  const { queue } = watch.snapshot
  if (queue === undefined || queue.servers.length === 0) return coordinatorAccess(watch)
  // Loaded only here, because an embedded cluster needs no Redis client.
  const { openRedisAccess } = await import('./redis-access.js')
  return openRedisAccess(watch, queue, await redisAccessOf(given))
}

function coordinatorAccess(watch: ClusterWatch): QueueAccess {
  const { daemons } = watch.snapshot
  const url = daemons.find((daemon) => daemon.kind === 'coordinator' && daemon.url !== undefined)?.url
  if (url === undefined) {
    throw new CliError('The queue of this cluster is part of the server process, which is not running.', {
      advice:
        watch.snapshot.setup === 'server'
          ? 'Start it: backpack start <directory>'
          : 'Start it: backpack start <directory>. A cluster on several machines has its queue on Redis: queue set',
    })
  }
  const base = url.replace(/\/$/, '')
  const request = async <Schema extends z.ZodType>(schema: Schema, path: string, body?: object) => {
    try {
      return await requestJson(schema, { url, path, body, signWith: watch.snapshot, timeoutMs })
    } catch (cause) {
      // fetch() says only "fetch failed", and gives the reason as the cause.
      const reason = (cause as Error).cause instanceof Error ? (cause as Error).cause : cause
      throw new CliError(`The coordinator did not answer ${base}${path}: ${messageOf(reason)}`, { cause })
    }
  }
  return {
    where: `in the coordinator at ${url}`,
    figures: async () => {
      const { queue } = await request(clusterSchema, '/-/cluster')
      if (queue.figures === null) throw new CliError(`The coordinator at ${url} reports no queue statistics.`)
      return queue.figures
    },
    parked: async (limit) => {
      const { parked } = await request(parkedSchema, '/-/queue/parked')
      return parked.slice(0, limit)
    },
    retry: async (ids) => {
      const { retried } = await request(retriedSchema, '/-/queue/retry', ids === undefined ? {} : { ids })
      return retried
    },
    close: () => Promise.resolve(),
  }
}

export const figuresSchema = z.object({
  due: z.number(),
  delayed: z.number(),
  leased: z.number(),
  parked: z.number(),
  total: z.number(),
  oldestAgeMs: z.number(),
  needsRepair: z.record(z.string(), z.number()),
  serversUp: z.number(),
  serversTaking: z.number().optional(),
  servers: z.number(),
})
const clusterSchema = z.object({ queue: z.object({ figures: figuresSchema.nullable() }) })
const retriedSchema = z.object({ retried: z.number() })
const taskSchema = z
  .object({
    op: z.enum(['copy', 'delete']),
    shard: z.string().optional(),
    path: z.string(),
    version: z.string().optional(),
    from: z.array(z.string()),
    to: z.string(),
  })
  // Adds missing members as undefined.
  .transform(({ shard, version, ...task }) => ({ ...task, shard, version }))
const parkedSchema = z.object({
  parked: z.array(z.object({ id: z.string(), task: taskSchema, reason: z.string(), parkedAtMs: z.number() })),
})

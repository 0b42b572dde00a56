// Limits and times of a queue. Both kinds of queue have the same.
import { ClusterError } from '@backpack/protocol'
import { problemsOf, type DaemonLog } from '@backpack/system'
import type { ShapeOf } from '../schema/option-schemas.js'
import * as z from 'zod'

const secondMs = 1_000
const minuteMs = 60 * secondMs
const hourMs = 60 * minuteMs

export interface QueueLimitOptions {
  /** When a node has this many tasks, it needs a repair and further tasks for it are not stored. Default: 1,000,000. */
  tasksPerTargetMax?: number | undefined
  /** A node that has failed for this long needs a repair as soon as another task for it arrives. Default: 3 hours. */
  failingMsMax?: number | undefined
  /** At most this many tasks are parked. Beyond that, the node of a task gets a repair instead. Default: 100,000. */
  parkedMax?: number | undefined
  /** Only for Redis. Each server hands out a task this long after the previous server in the task's order. Default: 1 minute. */
  laterServerMs?: number | undefined
  /** The wait after the first failure. It grows with each further one. Default: 1 second. */
  backoffFirstMs?: number | undefined
  /** The longest wait after a failure. Default: 5 minutes. */
  backoffMostMs?: number | undefined
}

const limitsSchema = z.strictObject({
  tasksPerTargetMax: z.int().min(1).default(1_000_000),
  failingMsMax: z
    .int()
    .min(1)
    .default(3 * hourMs),
  parkedMax: z.int().min(1).default(100_000),
  laterServerMs: z.int().min(1).default(minuteMs),
  backoffFirstMs: z.int().min(1).default(secondMs),
  backoffMostMs: z
    .int()
    .min(1)
    .default(5 * minuteMs),
} satisfies ShapeOf<QueueLimitOptions>)

export type QueueLimits = Readonly<z.output<typeof limitsSchema>>

export interface Backoff {
  /** The wait after the first failure. It doubles with each further failure. */
  readonly firstMs: number
  readonly mostMs: number
}

/** Throws INVALID_OPTIONS, with all problems. */
export function resolveLimits(options: QueueLimitOptions = {}): QueueLimits {
  const parsed = limitsSchema.safeParse(options)
  if (parsed.success) return Object.freeze(parsed.data)
  const problems = problemsOf(parsed.error, 'limits')
  throw new ClusterError('INVALID_OPTIONS', `Limits not accepted: ${problems.join('; ')}`, { problems })
}

/** Where a queue logs its own events. A pino logger fits. */
export type QueueLog = Pick<DaemonLog, 'info' | 'warn'>

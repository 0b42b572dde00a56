// The options of a replicator. They are parsed once, frozen and passed down. Their names contain the units.
import { ClusterError } from '@backpack/protocol'
import { type DaemonLog, parseOptions, silentLog } from '@backpack/system'
import {
  clusterPlaceShape,
  clusterSecretSchema,
  type ClusterTree,
  type RedisAccessOptions,
  type ReplicationQueue,
  type ShapeOf,
  type TreeAddress,
} from '@backpack/cluster-model'
import * as z from 'zod'
import { type ReplicatorLimits, replicatorLimits } from './limits.js'
import type { RepairLoopLimits } from './repair/repair-loop.js'
import type { RepairLimits } from './repair/sync-replicas.js'

const concurrencyMax = 256
const hourMs = 60 * 60 * 1_000
/** With a lower limit an upload would be slower than a store accepts. */
const bytesPerSecondMin = 32 * 1024

const isObject = (value: unknown) => typeof value === 'object' && value !== null

export interface ReplicatorOptions {
  /** Where the model is. The replicator does not close a tree that is given. */
  cluster: TreeAddress | ClusterTree
  /** Default: the Redis servers of the model. The replicator does not close a queue that is given. */
  queue?: { directory: string } | ReplicationQueue | undefined
  /** How to log in at the Redis servers of the model. Default: without a password and TLS. */
  redis?: RedisAccessOptions | undefined
  /** The cluster's secret, 16 to 4,096 bytes. It signs every request to a store, and is never logged. */
  clusterSecret?: string | undefined
  /** How many tasks run at once. Default: 16. */
  concurrency?: number | undefined
  /** At most this many blob bytes are copied per second. Undefined: no limit. */
  bandwidthBytesPerSecond?: number | undefined
  /** If this replicator is killed, other replicators get its tasks after this time. Default: 30,000. */
  leaseMs?: number | undefined
  /** How often the nodes of each shard are compared. Default: 6 hours. 0: never, not even for a node that needs a repair. */
  repairEveryMs?: number | undefined
  /**
   * Stores may drop a tombstone when all nodes of its shard have known it for so long. Make it longer than the age of any backup
   * that you may restore, and the time that a node may be unreachable. Default: 10 days.
   */
  keepTombstonesMs?: number | undefined
  /** Where metrics and health are served, if there is a port. Default: 127.0.0.1. */
  host?: string | undefined
  /** 0 picks a free port. */
  port?: number | undefined
  log?: DaemonLog | undefined
  limits?: Partial<ReplicatorLimits> | undefined
  repairLimits?: Partial<RepairLoopLimits & RepairLimits> | undefined
}

const optionsSchema = z
  .strictObject({
    ...clusterPlaceShape,
    clusterSecret: clusterSecretSchema.optional(),
    concurrency: z.int().min(1).max(concurrencyMax).default(16),
    bandwidthBytesPerSecond: z.int().min(bytesPerSecondMin).optional(),
    leaseMs: z.int().min(100).max(hourMs).default(30_000),
    repairEveryMs: z
      .int()
      .min(0)
      .default(6 * hourMs),
    keepTombstonesMs: z
      .int()
      .min(1)
      .default(10 * 24 * hourMs),
    host: z.string().min(1).default('127.0.0.1'),
    port: z.int().min(0).max(65_535).optional(),
    log: z.custom<DaemonLog>(isObject, 'must have info, warn and error').default(silentLog),
    limits: z
      .custom<Partial<ReplicatorLimits>>(isObject)
      .default({})
      .transform((limits): ReplicatorLimits => ({ ...replicatorLimits, ...limits })),
    repairLimits: z.custom<Partial<RepairLoopLimits & RepairLimits>>(isObject).default({}),
  } satisfies ShapeOf<ReplicatorOptions>)
  .check((context) => {
    const { bandwidthBytesPerSecond, concurrency } = context.value
    if (bandwidthBytesPerSecond === undefined) return
    if (bandwidthBytesPerSecond >= concurrency * bytesPerSecondMin) return
    context.issues.push({
      code: 'custom',
      path: ['bandwidthBytesPerSecond'],
      message: `must be at least ${bytesPerSecondMin} for each of the ${concurrency} concurrent tasks`,
      input: bandwidthBytesPerSecond,
    })
  })

export type ResolvedOptions = Readonly<z.output<typeof optionsSchema>>

/** Throws INVALID_OPTIONS with all problems, each with its path. */
export function resolveOptions(options: ReplicatorOptions): ResolvedOptions {
  return Object.freeze(parseOptions(optionsSchema, options, ClusterError))
}

// The options of a replicator. They are parsed once, frozen and passed down. Their names contain the units.
import { ClusterError } from '@backpack/protocol'
import { type DaemonLog, limitOverridesSchema, parseOptions, silentLog } from '@backpack/system'
import {
  clusterPlaceShape,
  clusterSecretSchema,
  type ClusterTree,
  type RedisAccessOptions,
  type ReplicationQueue,
  type ShapeOf,
  type TreeAddress,
} from '@backpack/cluster-model'
import type { DirectStores } from '@backpack/store-client'
import * as z from 'zod'
import { type ReplicatorLimits, replicatorLimits } from './limits.js'
import { type RepairLoopLimits, repairLoopLimits } from './repair/repair-loop.js'
import { type RepairLimits, repairLimits } from './repair/sync-replicas.js'

const concurrencyMax = 256
const hourMs = 60 * 60 * 1_000
/** With a lower limit an upload would be slower than a store accepts. */
const bytesPerSecondMin = 32 * 1024

const isObject = (value: unknown) => typeof value === 'object' && value !== null

export interface ReplicatorOptions {
  /** Where the cluster configuration is stored. If you pass an open `ClusterTree`, you must close it yourself. */
  cluster: TreeAddress | ClusterTree
  /** The replication queue. If you pass an open queue, you must close it yourself. Default: the cluster's Redis servers. */
  queue?: { directory: string } | ReplicationQueue | undefined
  /** Credentials and TLS settings for the cluster's Redis servers. Default: no password and no TLS. */
  redis?: RedisAccessOptions | undefined
  /** The cluster secret, 16 to 4,096 bytes. It signs every request to a store, and is never logged. */
  clusterSecret?: string | undefined
  /** How many tasks run at once. Default: 16. */
  concurrency?: number | undefined
  /** Throttles replication to this rate. Default: no limit. */
  bandwidthBytesPerSecond?: number | undefined
  /** If this replicator is killed, other replicators get its tasks after this time. Default: 30,000. */
  leaseMs?: number | undefined
  /** How often the stores of each shard are compared. 0 disables repairs, even for a store that needs one. Default: 6 hours. */
  repairEveryMs?: number | undefined
  /**
   * Stores may drop a tombstone when all stores of its shard have had it for this long. Set it above the age of any backup
   * that you may restore, and above the longest outage of a store. Default: 10 days.
   */
  keepTombstonesMs?: number | undefined
  /** The listen address for metrics and health checks. Default: 127.0.0.1. */
  host?: string | undefined
  /** The listen port for metrics and health checks. 0 picks a free port. Default: no listener. */
  port?: number | undefined
  /** A logger with `info`, `warn` and `error`, such as pino. Default: no logging. */
  log?: DaemonLog | undefined
  /** @internal The stores of this process, which are called without HTTP. */
  directStores?: DirectStores | undefined
  /** Overrides internal limits and timeouts. */
  limits?: Partial<ReplicatorLimits> | undefined
  /** Overrides internal limits and timeouts of repairs. */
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
    directStores: z.custom<DirectStores>(isObject).optional(),
    limits: limitOverridesSchema<ReplicatorLimits>(replicatorLimits)
      .default({})
      .transform((limits): ReplicatorLimits => ({ ...replicatorLimits, ...limits })),
    repairLimits: limitOverridesSchema<RepairLoopLimits & RepairLimits>({
      ...repairLoopLimits,
      ...repairLimits,
    }).default({}),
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

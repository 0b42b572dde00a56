// Options of a coordinator: parsed once, frozen, passed down. Units are in the names.
import { ClusterError } from '@backpack/protocol'
import { type DaemonLog, type JobStatus, parseOptions, silentLog } from '@backpack/system'
import {
  clusterPlaceShape,
  clusterSecretSchema,
  type ClusterTree,
  type RedisAccessOptions,
  type ReplicationQueue,
  type ShapeOf,
  type TreeAddress,
} from '@backpack/cluster-model'
import { existsSync } from 'node:fs'
import { tmpdir } from 'node:os'
import * as z from 'zod'
import type { ImageOptions } from './image-options.js'
import {
  type CoordinatorLimits,
  coordinatorLimits,
  type FreeSpaceLimits,
  noFreeSpaceLimits,
} from './limits.js'

const statsdPort = 8125
/** For large files: /tmp is in memory on many machines. */
const largeTemporaryDirectory = '/var/tmp'

const isObject = (value: unknown) => typeof value === 'object' && value !== null
const isFunction = (value: unknown) => typeof value === 'function'

export interface CoordinatorOptions {
  /** Where the model is. The coordinator does not close a tree that it is given. */
  cluster: TreeAddress | ClusterTree
  /** Default: the Redis servers of the model. The coordinator does not close a queue that it is given. */
  queue?: { directory: string } | ReplicationQueue | undefined
  /** How to log in at the Redis servers of the model. Default: without a password and TLS. */
  redis?: RedisAccessOptions | undefined
  /** The cluster's secret, 16 to 4,096 bytes. It signs every request to a store. It is wrapped at once and never logged. */
  clusterSecret?: string | undefined
  /**
   * How many nodes get an upload before its response, unless the upload specifies it. The others get it through the queue. Default:
   * all that are up.
   */
  copies?: number | undefined
  /** The directory for bodies above 1 MiB. It is made if it is missing. Default: /var/tmp. */
  spoolDirectory?: string | undefined
  /** Space that always stays free on the disk of this directory. Default: 2 % of the disk, at most 1 GiB. */
  spoolReserveBytes?: number | undefined
  /** The default port is 8125. */
  statsd?: { host: string; port?: number | undefined } | undefined
  /** Receives what the coordinator reports about itself. Default: writes nothing. */
  log?: DaemonLog | undefined
  /** Used to choose shards. Returns a number from 0 to below 1. */
  random?: (() => number) | undefined
  /** How full shards may become. Called at every upload, so that it may change. */
  freeSpaceLimits?: (() => FreeSpaceLimits) | undefined
  /** The time between two rounds that poll the nodes for statistics, in ms. Called before each round. */
  statsEveryMs?: (() => number) | undefined
  /** The jobs of other parts of this process. The status shows them after those of the coordinator. */
  otherJobs?: (() => readonly JobStatus[]) | undefined
  /** For listenImages(), and for what is done with uploaded pictures. */
  images?: ImageOptions | undefined
  limits?: Partial<CoordinatorLimits> | undefined
}

const optionsSchema = z.strictObject({
  ...clusterPlaceShape,
  clusterSecret: clusterSecretSchema.optional(),
  copies: z.int().min(1).max(100).optional(),
  spoolDirectory: z
    .string()
    .min(1)
    .default(() => (existsSync(largeTemporaryDirectory) ? largeTemporaryDirectory : tmpdir())),
  spoolReserveBytes: z.int().min(0).optional(),
  statsd: z
    .strictObject({ host: z.string().min(1), port: z.int().min(1).max(65_535).default(statsdPort) })
    .optional(),
  log: z.custom<DaemonLog>(isObject, 'must have info, warn and error').default(silentLog),
  random: z.custom<() => number>(isFunction).default(() => Math.random),
  freeSpaceLimits: z.custom<() => FreeSpaceLimits>(isFunction).default(() => () => noFreeSpaceLimits),
  statsEveryMs: z.custom<() => number>(isFunction).optional(),
  otherJobs: z.custom<() => readonly JobStatus[]>(isFunction).optional(),
  images: z.custom<ImageOptions>(isObject).optional(),
  limits: z
    .custom<Partial<CoordinatorLimits>>(isObject)
    .default({})
    .transform((limits): CoordinatorLimits => ({ ...coordinatorLimits, ...limits })),
} satisfies ShapeOf<CoordinatorOptions>)

export type ResolvedOptions = Readonly<z.output<typeof optionsSchema>>

/** Throws INVALID_OPTIONS with all problems at once, each with its path. */
export function resolveOptions(options: CoordinatorOptions): ResolvedOptions {
  return Object.freeze(parseOptions(optionsSchema, options, ClusterError))
}

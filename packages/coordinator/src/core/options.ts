// Options of a coordinator: parsed once, frozen, passed down. Units are in the names.
import {
  ClusterError,
  hostNameOf,
  isNetwork,
  isS3Domain,
  networkRule,
  s3DomainRule,
} from '@backpack/protocol'
import {
  type DaemonLog,
  type JobStatus,
  limitOverridesSchema,
  parseOptions,
  silentLog,
} from '@backpack/system'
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
import { existsSync } from 'node:fs'
import { tmpdir } from 'node:os'
import * as z from 'zod'
import type { ImageOptions } from './image-options.js'
import {
  type CoordinatorLimits,
  type FreeSpaceLimits,
  coordinatorLimits,
  noFreeSpaceLimits,
  resolveLimits,
  unknownLimitsIn,
} from './limits.js'
import type { TaskSink } from './queue/queue-link.js'
import type { EventSink } from './events/event-link.js'

const statsdPort = 8125
/** For large files: /tmp is in memory on many machines. */
const largeTemporaryDirectory = '/var/tmp'

const isObject = (value: unknown) => typeof value === 'object' && value !== null
const isFunction = (value: unknown) => typeof value === 'function'

export interface CoordinatorOptions {
  /** Where the cluster configuration is stored. If you pass an open `ClusterTree`, you must close it yourself. */
  cluster: TreeAddress | ClusterTree
  /** The replication queue. If you pass an open queue, you must close it yourself. Default: the cluster's Redis servers. */
  queue?: { directory: string } | ReplicationQueue | undefined
  /** Credentials and TLS settings for the cluster's Redis servers. Default: no password and no TLS. */
  redis?: RedisAccessOptions | undefined
  /** The cluster secret, 16 to 4,096 bytes. It signs every request to a store, and is never logged. */
  clusterSecret?: string | undefined
  /**
   * How many replicas are written before the response, unless the upload specifies it. The rest are queued. Default: all
   * reachable stores.
   */
  copies?: number | undefined
  /** The directory that buffers uploads above 1 MiB. It is created if it is missing. Default: /var/tmp. */
  spoolDirectory?: string | undefined
  /** Space that always stays free on the disk of `spoolDirectory`. Default: 2 % of the disk, at most 1 GiB. */
  spoolReserveBytes?: number | undefined
  /** A statsd server to report to. Its port is 8125 unless you set it. */
  statsd?: { host: string; port?: number | undefined } | undefined
  /** A logger with `info`, `warn` and `error`, such as pino. Default: no logging. */
  log?: DaemonLog | undefined
  /** The source of randomness for choosing shards. It returns a number from 0 to below 1. Default: `Math.random`. */
  random?: (() => number) | undefined
  /** Returns how full shards can become. It is called for every upload, so the limits can change. */
  freeSpaceLimits?: (() => FreeSpaceLimits) | undefined
  /** Returns the interval for polling the stores for statistics. It is called before each round. */
  statsEveryMs?: (() => number) | undefined
  /** Returns the background jobs of other parts of this process, which the status lists after the coordinator's. */
  otherJobs?: (() => readonly JobStatus[]) | undefined
  /** The same settings as in the image configuration file, for listenImages() and for uploads. */
  images?: ImageOptions | undefined
  /** Domains under which the S3 and image listeners also serve each bucket, as `<bucket>.<domain>`. Default: none. */
  s3Domains?: readonly string[] | undefined
  /** Addresses and networks of reverse proxies on other machines, whose `X-Forwarded-For` identifies the client for per-client limits. Default: none. */
  trustedProxies?: readonly string[] | undefined
  /** Declares that all disks with photos are encrypted, so that S3 accepts `x-amz-server-side-encryption: AES256`. Default: false. */
  encryptedDisks?: boolean | undefined
  /** A file to which a line of JSON is appended for each request, with its key, operation, name, address and status. Default: none. */
  requestLog?: string | undefined
  /** @internal The stores of this process, which are called without HTTP. */
  directStores?: DirectStores | undefined
  /** @internal False: never runs the jobs of the leader, such as lifecycle rules. Default: true. */
  mayLead?: boolean | undefined
  /** @internal True in a worker, whose parent evaluates the alarms and informs the stores and statsd. Default: false. */
  isWorker?: boolean | undefined
  /** @internal True in a command, which has not seen what the clock showed before, and so must not confirm it to the stores. Default: false. */
  isCommand?: boolean | undefined
  /** @internal Receives new tasks in place of the queue. */
  taskSink?: TaskSink | undefined
  /** @internal Receives new events in place of the queue. */
  eventSink?: EventSink | undefined
  /** Overrides limits and timeouts, each with a number of 0 or more. Unknown names are logged and ignored. */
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
  directStores: z.custom<DirectStores>(isObject).optional(),
  mayLead: z.boolean().default(true),
  isWorker: z.boolean().default(false),
  isCommand: z.boolean().default(false),
  taskSink: z.custom<TaskSink>(isObject).optional(),
  eventSink: z.custom<EventSink>(isObject).optional(),
  random: z.custom<() => number>(isFunction).default(() => Math.random),
  freeSpaceLimits: z.custom<() => FreeSpaceLimits>(isFunction).default(() => () => noFreeSpaceLimits),
  statsEveryMs: z.custom<() => number>(isFunction).optional(),
  otherJobs: z.custom<() => readonly JobStatus[]>(isFunction).optional(),
  images: z.custom<ImageOptions>(isObject).optional(),
  s3Domains: z
    .array(z.string().refine(isS3Domain, `must be ${s3DomainRule}`))
    .readonly()
    .default([])
    .transform((domains) => domains.map(hostNameOf).sort((one, other) => other.length - one.length)),
  trustedProxies: z
    .array(z.string().refine(isNetwork, `must be ${networkRule}`))
    .readonly()
    .default([]),
  encryptedDisks: z.boolean().default(false),
  requestLog: z.string().min(1).optional(),
  limits: limitOverridesSchema(coordinatorLimits).default({}).transform(resolveLimits),
} satisfies ShapeOf<CoordinatorOptions>)

export type ResolvedOptions = Readonly<z.output<typeof optionsSchema>>

/** Throws INVALID_OPTIONS with all problems at once, each with its path. */
export function resolveOptions(options: CoordinatorOptions): ResolvedOptions {
  const resolved = parseOptions(optionsSchema, options, ClusterError)
  const names = unknownLimitsIn(options.limits ?? {})
  if (names.length > 0) resolved.log.warn({ names }, 'unknown limits are ignored')
  return Object.freeze(resolved)
}

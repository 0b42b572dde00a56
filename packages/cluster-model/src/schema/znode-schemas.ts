// The content of the znodes: the JSON of 2013. Reading is lenient: numbers may be strings, and unknown fields are kept. Writing
// uses the 2013 format: ids and ports are strings.
import { storeUuidPattern, unreportedProtocol } from '@backpack/protocol'
import * as z from 'zod'

/** The id of a server or shard: a short word without the characters that separate paths, lists and `<shard>:<name>`. */
export const idTextSchema = z
  .string()
  .regex(/^(?!__proto__$)[A-Za-z0-9_-]{1,32}$/, 'must be 1 to 32 letters, digits, - or _')

/** An id in a file, where it may also be a number. */
export const idSchema = z.union([z.string(), z.int().min(0).transform(String)]).pipe(idTextSchema)

const portSchema = z
  .union([
    z.int(),
    z
      .string()
      .regex(/^\d{1,5}$/, 'must be a port')
      .transform(Number),
  ])
  .pipe(z.int().min(1).max(65_535))

const sizeSchema = z
  .union([
    z.number(),
    z
      .string()
      .regex(/^\d{1,16}$/, 'must be bytes')
      .transform(Number),
  ])
  .pipe(z.number().min(0).max(Number.MAX_SAFE_INTEGER))

const hostSchema = z.string().regex(/^[A-Za-z0-9._:-]{1,255}$/, 'must be a host name or address')

export const addressSchema = z.looseObject({ host: hostSchema, port: portSchema })

const serverSchema = addressSchema.extend({
  /** Whether the store is reached by HTTPS. */
  tls: z.boolean().optional(),
  /** The UUID of the store that responds at this address. Coordinators write it when they see the store. */
  store_uuid: z.string().regex(storeUuidPattern).optional().catch(undefined),
  /** Set if a one-process server runs the store: its directory, and the port that this server last gave it. */
  local: z
    .object({ directory: z.string().min(1), port: z.int() })
    .optional()
    .catch(undefined),
  /** Set if a member of a cluster runs the store: the ids of the cluster and of that machine, and the store's directory there. */
  machine: z.looseObject({ cluster: z.uuid(), id: z.uuid(), directory: z.string().min(1) }).optional(),
})

/** Where a one-process server's own stores listen. */
export const localHost = '127.0.0.1'

/** Undefined if the store is not local, or an operator has given the server another address. A member passes its `machineId`. */
export function localDirectoryOf(
  { host, port, tls, local, machine }: ServerEntry,
  machineId?: string,
): string | undefined {
  if (machine !== undefined) return machine.id === machineId ? machine.directory : undefined
  return host === localHost && tls !== true && port === local?.port ? local.directory : undefined
}

/** Whether `backpack start` runs the store, on whichever machine. */
export function isRunByStart(server: ServerEntry): boolean {
  return server.machine !== undefined || localDirectoryOf(server) !== undefined
}

export const maxAgeSecondsMax = 365 * 86_400

const shardSchema = z.looseObject({
  nodes: z.array(idSchema),
  /** Servers that leave the shard: they accept no more writes, but the others may still copy from them. */
  leaving: z.array(idSchema).optional().catch(undefined),
  read_only: z.boolean().optional(),
  /** In seconds. */
  max_age: z.int().min(0).max(maxAgeSecondsMax).optional().catch(undefined),
})

/** `/servers-map`: by server id. */
export const serversMapSchema = z
  .record(idSchema, serverSchema)
  .transform((byId) => new Map(Object.entries(byId)))

/** `/shards-map`: by shard id. */
export const shardsMapSchema = z
  .record(idSchema, shardSchema)
  .transform((byId) => new Map(Object.entries(byId)))

/** `/shard-size-<id>`: the bytes of one node, not of all copies together. */
export const shardSizeSchema = z.looseObject({
  capacity: sizeSchema,
  current: sizeSchema,
  /** If true, a coordinator keeps the capacity at what the smallest disk of the shard can hold. */
  follows_disks: z.boolean().optional().catch(undefined),
})

/** `/model-offset`. */
export const modelOffsetSchema = z.looseObject({ offset: z.int().min(0) })

/** `/queue`: the Redis servers and the key of 2013. The names of our keys begin with it. */
export const queueSchema = z.looseObject({
  key: z.string().min(1).max(256),
  servers: z.array(addressSchema),
})

/** How an epoch record and the log say that a node is unverified. */
export const unverifiedProblem = 'put back'

/** A child of `/lineage`. */
export const epochRecordSchema = z.looseObject({
  /** The last healthy epoch of the store, and its last change by then in ms since 1970. Missing before the first comparison. */
  run: z.string().optional(),
  changedAtMs: z.number().optional(),
  /** The UUID that the store had in that epoch. */
  uuid: z.string().optional(),
  /** Why the node must be compared. Missing if it is healthy. */
  problem: z.enum(['new', 'emptied', unverifiedProblem, 'misplaced']).optional(),
  /** When the problem was noticed, in ms since 1970. */
  sinceMs: z.number().optional(),
  /** Set from the replacement of its disk until the store is healthy again. Only the alarms depend on it. */
  isReplaced: z.boolean().optional().catch(undefined),
  /** See docs/design/formats/current-copies.md#the-record-of-a-stop. One of another format proves nothing. */
  stop: z
    .object({
      format: z.literal(1),
      run: z.string(),
      contents: z.string(),
      changedAtMs: z.number(),
      witness: z.string().optional(),
      currentIn: z.int().optional(),
    })
    .optional()
    .catch(undefined),
})

export type EpochRecord = z.output<typeof epochRecordSchema>

/** `/version-clock`: versions had the time `versionMs` when the cluster's time was `atMs`. */
export const versionClockSchema = z.looseObject({
  format: z.literal(1),
  versionMs: z.int().min(0),
  atMs: z.int().min(0),
})

/** A child of `/daemons`. */
export const daemonSchema = z.looseObject({
  kind: z.enum(['coordinator', 'replicator', 'store']),
  hostname: z.string(),
  pid: z.int(),
  startedAtMs: z.number(),
  /** Where it listens. Undefined: it does not. */
  url: z.string().optional(),
  packageVersion: z.string(),
  protocol: z.int().default(unreportedProtocol),
  /** The id of the member that runs it. */
  machine: z.string().optional(),
})

/** A child of `/machines`: what a member was last started with. */
export const machineRecordSchema = z.looseObject({
  format: z.literal(1),
  /** Fingerprints of its cluster secrets. It signs with the first. */
  secrets: z.array(z.string()),
  /** The options on which all members should agree, by name. Secret and long values are digests. */
  options: z.record(z.string(), z.string()),
  /** Set from a planned stop until the next start. */
  stoppedAtMs: z.number().optional(),
  /** Set by the start that follows a planned stop. */
  restartedAtMs: z.number().optional(),
})

export type MachineRecord = z.output<typeof machineRecordSchema>

/** A process's own child of `/daemons`, `/model-readers` or `/running-machines` has at least these fields. */
export const runningProcessSchema = z.looseObject({
  hostname: z.string(),
  pid: z.int(),
  protocol: z.int().default(unreportedProtocol),
})

/** `/format`: the format to which the configuration was migrated. */
export const formatSchema = z.looseObject({ format: z.int() })

export type Address = z.output<typeof addressSchema>
export type ShardEntry = z.output<typeof shardSchema>
export type ServerEntry = z.output<typeof serverSchema>
export type ServersMap = ReadonlyMap<string, ServerEntry>
export type ShardsMap = ReadonlyMap<string, ShardEntry>
export type ShardSize = z.output<typeof shardSizeSchema>
export type QueueConfig = z.output<typeof queueSchema>
export type DaemonRegistration = z.output<typeof daemonSchema>

// Converts a znode's bytes to its value and back. Reading accepts what schema/znode-schemas.ts allows and keeps unknown fields.
// Writing uses the 2013 format: ids and ports are strings.
import type { z } from 'zod'
import { ClusterError, codeOf, type Retention } from '@backpack/protocol'
import { retentionSchema } from '@backpack/system'
import {
  type ShardAclEntry,
  shardAclSchema,
  type BucketsMap,
  bucketsMapSchema,
} from './schema/acl-schemas.js'
import {
  type RepairRequest,
  repairRequestSchema,
  type RepairState,
  repairStateSchema,
} from './schema/repair-schemas.js'
import {
  type Address,
  type DaemonRegistration,
  daemonSchema,
  type EpochRecord,
  epochRecordSchema,
  formatSchema,
  type MachineRecord,
  machineRecordSchema,
  modelOffsetSchema,
  runningProcessSchema,
  type QueueConfig,
  queueSchema,
  type ServersMap,
  serversMapSchema,
  type ShardEntry,
  type ShardSize,
  shardSizeSchema,
  type ShardsMap,
  shardsMapSchema,
  versionClockSchema,
} from './schema/znode-schemas.js'
import type { ClusterTree } from './tree/cluster-tree.js'
import { massDeletionSchema } from './schema/mass-deletion-schema.js'

export interface ZnodeCodec<Value> {
  /** Throws MODEL_INVALID. `path` is for the message. */
  decode(path: string, data: Buffer): Value
  encode(value: Value): Buffer
}

const problemsShownMax = 3

export const serversMapCodec = jsonCodec<ServersMap>(serversMapSchema, {
  write: (servers) => byId(servers, writeAddress),
})
export const shardsMapCodec = jsonCodec<ShardsMap>(shardsMapSchema, {
  write: (shards) => byId(shards, writeShard),
})
export const shardSizeCodec = jsonCodec<ShardSize>(shardSizeSchema)
export const modelOffsetCodec = jsonCodec<{ offset: number }>(modelOffsetSchema)
export const shardAclCodec = jsonCodec<ShardAclEntry>(shardAclSchema, { write: writeAcl, secret: true })
export const bucketsMapCodec = jsonCodec<BucketsMap>(bucketsMapSchema, {
  write: (buckets) => ({ format: 2, buckets: byId(buckets, writeAcl) }),
  secret: true,
})
export const queueCodec = jsonCodec<QueueConfig>(queueSchema, {
  write: (queue) => ({ ...queue, servers: queue.servers.map(writeAddress) }),
})
export const retentionCodec = jsonCodec<Retention>(retentionSchema)
export const daemonCodec = jsonCodec<DaemonRegistration>(daemonSchema)
export const machineRecordCodec = jsonCodec<MachineRecord>(machineRecordSchema)
export const runningProcessCodec = jsonCodec(runningProcessSchema)
export const formatCodec = jsonCodec(formatSchema)
export const epochRecordCodec = jsonCodec<EpochRecord>(epochRecordSchema)
export const repairRequestCodec = jsonCodec<RepairRequest>(repairRequestSchema)
export const versionClockCodec = jsonCodec(versionClockSchema)
export const massDeletionCodec = jsonCodec(massDeletionSchema)
export const repairStateCodec = jsonCodec<RepairState>(repairStateSchema)

/** Undefined if there is no such znode. Throws MODEL_INVALID, TREE_AWAY and TREE_CLOSED. */
export async function readNode<Value>(
  tree: ClusterTree,
  path: string,
  codec: Pick<ZnodeCodec<Value>, 'decode'>,
): Promise<Value | undefined> {
  const node = await tree.get(path)
  return node && codec.decode(path, node.data)
}

/** A codec that reads invalid data as `assumed()`. That value must make its reader repeat the work, and never be good news. */
export function withFallback<Value>(
  codec: ZnodeCodec<Value>,
  assumed: () => NoInfer<Value>,
): ZnodeCodec<Value> {
  return {
    ...codec,
    decode(path, data) {
      try {
        return codec.decode(path, data)
      } catch {
        return assumed()
      }
    },
  }
}

/** For `catch()`, where the work must go on without a record whose unreadability has an alarm. */
export function ignoreUnreadable(error: unknown): undefined {
  if (codeOf(error) !== 'MODEL_INVALID') throw error
  return undefined
}

/** Undefined if there is no such znode, or it cannot be parsed. Throws TREE_AWAY and TREE_CLOSED. */
export async function readIfValid<Value>(
  tree: ClusterTree,
  path: string,
  codec: ZnodeCodec<Value>,
): Promise<Value | undefined> {
  return readNode(tree, path, codec).catch(ignoreUnreadable)
}

/** The values of the children that can be parsed. Throws like readIfValid(). */
export async function readChildren<Value>(
  tree: ClusterTree,
  folder: string,
  codec: ZnodeCodec<Value>,
): Promise<Value[]> {
  const names = (await tree.children(folder)) ?? []
  const values = await Promise.all(names.map((name) => readIfValid(tree, `${folder}/${name}`, codec)))
  return values.filter((value) => value !== undefined)
}

/** `write` returns what is written as JSON. `secret`: the content has tokens. */
export function jsonCodec<Value>(
  schema: z.ZodType<Value>,
  { write, secret = false }: { readonly write?: (value: Value) => object; readonly secret?: boolean } = {},
): ZnodeCodec<Value> {
  return {
    decode: (path, data) => decode(schema, path, data, secret),
    encode: (value) => Buffer.from(JSON.stringify(write?.(value) ?? value)),
  }
}

function decode<Value>(schema: z.ZodType<Value>, path: string, data: Buffer, secret: boolean): Value {
  let json: unknown
  try {
    json = JSON.parse(data.toString('utf8'))
  } catch (cause) {
    // The parser's message quotes the text, including tokens.
    throw new ClusterError('MODEL_INVALID', `${path} is not JSON`, { path, ...(secret ? {} : { cause }) })
  }
  const parsed = schema.safeParse(json)
  if (parsed.success) return parsed.data
  const { issues } = parsed.error
  const shown = issues.slice(0, problemsShownMax).map((issue) => {
    return issue.path.length === 0 ? issue.message : `${issue.path.join('.')}: ${issue.message}`
  })
  const more = issues.length > shown.length ? `; and ${issues.length - shown.length} more` : ''
  throw new ClusterError('MODEL_INVALID', `${path} cannot be read: ${shown.join('; ')}${more}`, { path })
}

function byId<Entry>(entries: ReadonlyMap<string, Entry>, write: (entry: Entry) => object): object {
  return Object.fromEntries([...entries].map(([id, entry]) => [id, write(entry)]))
}

/** Tokens are written only here. */
function writeAcl({ acl, ...rest }: Pick<ShardAclEntry, 'acl'>): object {
  return { acl: acl.map(({ token, ...entry }) => ({ ...entry, token: token.reveal() })), ...rest }
}

/** Keeps unknown fields. */
function writeAddress(address: Address): object {
  return { ...address, port: String(address.port) }
}

/** A writable shard has no field `read_only`, as in 2013. */
function writeShard({ read_only, ...shard }: ShardEntry): object {
  return read_only === true ? { ...shard, read_only } : shard
}

// The model as edits see it: the content of the znodes and their versions. A missing znode is undefined.
import { codeOf } from '@backpack/protocol'
import { decodeRemovedBuckets, type RemovedBucket } from '../removed-buckets.js'
import type { ShardAclEntry, BucketsMap } from '../schema/acl-schemas.js'
import {
  idSchema,
  type QueueConfig,
  type ServersMap,
  type ShardSize,
  type ShardsMap,
} from '../schema/znode-schemas.js'
import type { ClusterTree, OwnMachine } from '../tree/cluster-tree.js'
import {
  bucketsMapCodec,
  queueCodec,
  serversMapCodec,
  shardAclCodec,
  shardSizeCodec,
  shardsMapCodec,
  type ZnodeCodec,
} from '../znode-codec.js'
import { treePaths, notInitialised } from '../znode-paths.js'

export interface ClusterModel {
  /** Set if a member makes the edit. */
  readonly machine?: OwnMachine | undefined
  readonly servers: ServersMap | undefined
  readonly shards: ShardsMap | undefined
  readonly queue: QueueConfig | undefined
  readonly buckets?: BucketsMap | undefined
  /** The size of the shard that the edit is about. */
  readonly size: ShardSize | undefined
  /** The access list of that shard. */
  readonly acl?: PresentAcl
  readonly adminAcl?: PresentAcl
}

/** The content of an ACL's znode. Undefined: there is no znode. 'unreadable': it cannot be parsed. */
export type PresentAcl = ShardAclEntry | 'unreadable' | undefined

/** For edits of many shards. */
export interface BucketModel extends ClusterModel {
  readonly adminAcl: PresentAcl
  /** By shard id, like the ACLs. Only the requested shards are in it. */
  readonly sizes: ReadonlyMap<string, ShardSize | undefined>
  readonly acls: ReadonlyMap<string, PresentAcl>
}

export interface RemovalModel extends ClusterModel {
  /** Undefined if the records cannot be read. */
  readonly removed: readonly RemovedBucket[] | undefined
}

export interface ReadModel<Model extends ClusterModel = ClusterModel> {
  readonly model: Model
  /** By path. Undefined: there was no znode. */
  readonly versions: ReadonlyMap<string, number | undefined>
}

/** Reads the maps, the queue and the admin ACL. Throws MODEL_INVALID, TREE_AWAY, TREE_CLOSED. */
export async function readModel(tree: ClusterTree): Promise<ReadModel> {
  const reader = new ModelReader(tree)
  return { model: { ...(await reader.readMaps()), size: undefined }, versions: reader.versions }
}

/** As readModel(), with the size and ACL of a shard whose id is valid. */
export async function readShardModel(tree: ClusterTree, { id }: { readonly id: string }): Promise<ReadModel> {
  if (!idSchema.safeParse(id).success) return readModel(tree)
  const reader = new ModelReader(tree)
  const size = await reader.read(treePaths.shardSize(id), shardSizeCodec)
  const acl = await reader.readAcl(treePaths.shardAcl(id))
  return { model: { ...(await reader.readMaps()), size, acl }, versions: reader.versions }
}

/** As readModel(), with the sizes and ACLs of these shards, by default of all. An invalid ACL does not throw. */
export async function readBucketModel(
  tree: ClusterTree,
  shardIds?: Iterable<string>,
): Promise<ReadModel<BucketModel>> {
  const reader = new ModelReader(tree)
  const maps = await reader.readMaps()
  const sizes = new Map<string, ShardSize | undefined>()
  const acls = new Map<string, PresentAcl>()
  for (const id of shardIds ?? maps.shards?.keys() ?? []) {
    sizes.set(id, await reader.read(treePaths.shardSize(id), shardSizeCodec))
    acls.set(id, await reader.readAcl(treePaths.shardAcl(id)))
  }
  return { model: { ...maps, size: undefined, sizes, acls }, versions: reader.versions }
}

/** As readModel(), with the records of removed buckets. */
export async function readRemovalModel(tree: ClusterTree): Promise<ReadModel<RemovalModel>> {
  const { model, versions } = await readModel(tree)
  const node = await tree.get(treePaths.removedBuckets)
  return {
    model: { ...model, removed: decodeRemovedBuckets(node?.data) },
    versions: new Map(versions).set(treePaths.removedBuckets, node?.version),
  }
}

/** Remembers the version of each znode that it reads. */
class ModelReader {
  readonly #tree: ClusterTree
  readonly versions = new Map<string, number | undefined>()

  constructor(tree: ClusterTree) {
    this.#tree = tree
  }

  async read<Value>(path: string, codec: ZnodeCodec<Value>): Promise<Value | undefined> {
    const node = await this.#tree.get(path)
    this.versions.set(path, node?.version)
    return node === undefined ? undefined : codec.decode(path, node.data)
  }

  async readAcl(path: string): Promise<PresentAcl> {
    try {
      return await this.read(path, shardAclCodec)
    } catch (error) {
      if (codeOf(error) !== 'MODEL_INVALID') throw error
      return 'unreadable'
    }
  }

  async readMaps() {
    return {
      machine: this.#tree.machine,
      servers: await this.read(treePaths.serversMap, serversMapCodec),
      shards: await this.read(treePaths.shardsMap, shardsMapCodec),
      queue: await this.read(treePaths.queue, queueCodec),
      buckets: await this.read(treePaths.bucketsMap, bucketsMapCodec),
      adminAcl: await this.readAcl(treePaths.adminAcl),
    }
  }
}

/** A model that has both maps. */
export type Initialised<Model extends ClusterModel> = Model & {
  readonly servers: ServersMap
  readonly shards: ShardsMap
}

export type InitialisedModel = Initialised<ClusterModel>

/** Throws MODEL_MISSING while the cluster is not initialised. */
export function requireInitialised<Model extends ClusterModel>(model: Model): Initialised<Model> {
  const { servers, shards } = model
  if (servers !== undefined && shards !== undefined) return { ...model, servers, shards }
  throw notInitialised(servers === undefined ? treePaths.serversMap : treePaths.shardsMap)
}

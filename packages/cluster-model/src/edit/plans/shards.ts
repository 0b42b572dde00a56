// Plans for making and changing shards. Pure.
import { formatSize } from '../../schema/format-size.js'
import {
  maxAgeSecondsMax,
  type ServersMap,
  type ShardEntry,
  type ShardSize,
  type ShardsMap,
} from '../../schema/znode-schemas.js'
import { shardSizeCodec, shardsMapCodec } from '../../znode-codec.js'
import { treePaths } from '../../znode-paths.js'
import { reservedEntryOf, withEntry, writeAcl } from './access-lists.js'
import { type ClusterModel, type InitialisedModel, requireInitialised } from '../read-model.js'
import { type EditPlan, listIds, type PlannedWrite, refuse, requireId } from './edit-plan.js'
import { planJoining } from './buckets.js'
import { warnOfSharedHosts, warnOfSingleNode } from './shard-warnings.js'
import { isWaiting } from '../../watch/build-snapshot.js'

export interface AddShardRequest {
  readonly id: string
  /** Ids of servers. */
  readonly nodes: readonly string[]
  /** The size of each node. An existing shard keeps its size. */
  readonly capacityBytes: number
  /** What to do when the id exists: change only the nodes of the shard, or refuse. */
  readonly ifExists: 'update' | 'refuse'
  /** Whether the shard takes uploads at once. Default: only after it is enabled. */
  readonly writable?: boolean
}

export function planAddShard(model: ClusterModel, request: AddShardRequest): EditPlan {
  const { id, nodes, capacityBytes, ifExists, writable = false } = request
  const { servers, shards } = requireInitialised(model)
  requireId('shard', id)
  const present = shards.get(id)
  if (present !== undefined && ifExists === 'refuse') {
    refuse(`Shard ${id} already exists, on stores ${listIds(present.nodes)}`)
  }
  const reasons = refuseNodes({ id, nodes, servers, shards })
  reasons.push(...refuseCapacity(capacityBytes))
  if (reasons.length > 0) refuse(...reasons)
  const risks = [...warnOfSharedHosts(id, nodes, servers), ...warnOfSingleNode(id, nodes)]
  const made = describeMadeShard({ id, nodes, capacityBytes })
  if (present === undefined) {
    const size = { ...model.size, capacity: capacityBytes, current: 0 }
    const entry = { nodes: [...nodes], ...(writable ? {} : { read_only: true }), ...sharedMaxAge(shards) }
    const writes = [writeSize(id, size), ...closeShard(model, id), writeShard(shards, id, entry)]
    return { writes, done: [made], warnings: risks }
  }
  const same = present.nodes.join() === nodes.join() && present.leaving === undefined
  const sizeUnchanged = `Shard ${id} existed already: only its stores count, its size stays ${describeSize(model.size)}`
  const moved = `Its stores were ${listIds(present.nodes)} and are ${nodes.join(',')} now`
  const dropped = (present.leaving ?? [])
    .filter((other) => !nodes.includes(other))
    .map(
      (other) =>
        `Store ${other} was still leaving, and may have photos that no other has. If it runs, add it to the shard and drain it again`,
    )
  return {
    writes: same ? [] : [writeShard(shards, id, { ...present, nodes: [...nodes], leaving: undefined })],
    done: [`Shard ${id} consists of stores ${nodes.join(',')}`],
    warnings: [sizeUnchanged, ...(same ? [] : [moved]), ...dropped, ...risks],
  }
}

/** A new shard inherits the cache lifetime if all others agree, so that growth does not change how photos are cached. */
function sharedMaxAge(shards: ShardsMap): Pick<ShardEntry, 'max_age'> {
  const [max_age, ...others] = new Set([...shards.values()].map((shard) => shard.max_age))
  return max_age === undefined || others.length > 0 ? {} : { max_age }
}

export interface ShardNodesRequest {
  readonly id: string
  /** Ids of servers. */
  readonly nodes: readonly string[]
}

export function planAddCopies(model: ClusterModel, { id, nodes }: ShardNodesRequest): EditPlan {
  const { servers, shards } = requireInitialised(model)
  const present = requireShard(shards, id)
  const all = [...new Set([...present.nodes, ...nodes])]
  const reasons = refuseNodes({ id, nodes: all, servers, shards })
  if (reasons.length > 0) refuse(...reasons)
  return { writes: [writeShard(shards, id, { ...present, nodes: all })], done: [], warnings: [] }
}

/** Only a shard that has never been enabled can lose its last node, and is then removed. */
export function planDropCopies(model: ClusterModel, { id, nodes }: ShardNodesRequest): EditPlan {
  const { servers, shards, buckets, size } = requireInitialised(model)
  const present = requireShard(shards, id)
  const without = (ids: readonly string[] = []) => ids.filter((node) => !nodes.includes(node))
  const [kept, leaving] = [without(present.nodes), without(present.leaving)]
  const changed = new Map(shards)
  if (kept.length > 0)
    changed.set(id, { ...present, nodes: kept, leaving: leaving.length > 0 ? leaving : undefined })
  else if (isWaiting({ servers, shards, buckets, sizes: new Map([[id, size]]) }, id)) changed.delete(id)
  else refuse(`Shard ${id} needs at least one store`)
  return {
    writes: [{ path: treePaths.shardsMap, data: shardsMapCodec.encode(changed) }],
    done: [],
    warnings: [],
  }
}

/** Empty unless the model requires keys. */
function closeShard(model: ClusterModel, id: string): PlannedWrite[] {
  const reserved = reservedEntryOf(model)
  const { acl: present = { acl: [] } } = model
  if (reserved === undefined || present === 'unreadable') return []
  return writeAcl(treePaths.shardAcl(id), present, { ...present, acl: withEntry(present.acl, reserved) })
}

export interface SetWritableRequest {
  readonly id: string
  readonly writable: boolean
}

export function planSetShardWritable(model: ClusterModel, { id, writable }: SetWritableRequest): EditPlan {
  const { servers, shards } = requireInitialised(model)
  const present = requireShard(shards, id)
  const warnings: string[] = []
  if (writable) {
    const known = present.nodes.filter((node) => servers.has(node))
    if (known.length === 0) refuse(`Shard ${id} has no stores: nothing could be written to it`)
    if (model.size === undefined || model.size.capacity === 0) {
      warnings.push(`Shard ${id} has no size: nothing is written to it until it is given one`)
    }
  }
  const changed = (present.read_only === true) === writable
  return {
    writes: [
      ...(writable ? planJoining(model, id) : []),
      ...(changed ? [writeShard(shards, id, { ...present, read_only: !writable })] : []),
    ],
    done: [writable ? `Enabled shard ${id} for writing` : `Shard ${id} is read-only now`],
    warnings,
  }
}

export interface ResizeShardRequest {
  readonly id: string
  /** The size of each node. */
  readonly capacityBytes: number
}

export function planResizeShard(model: ClusterModel, { id, capacityBytes }: ResizeShardRequest): EditPlan {
  requireShard(requireInitialised(model).shards, id)
  const reasons = refuseCapacity(capacityBytes)
  if (reasons.length > 0) refuse(...reasons)
  const { size } = model
  const usedBytes = size?.current ?? 0
  const full = `Shard ${id} holds ${formatSize(usedBytes)} already: nothing more is written to it`
  return {
    writes:
      size?.capacity === capacityBytes && size['follows_disks'] === undefined
        ? []
        : [writeSize(id, { ...size, capacity: capacityBytes, current: usedBytes, follows_disks: undefined })],
    done: [`Shard ${id} has size ${formatSize(capacityBytes)} now, it was ${describeSize(size)}`],
    warnings: usedBytes >= capacityBytes ? [full] : [],
  }
}

export interface SetMaxAgeRequest {
  readonly id: string
  /** How long browsers and caches may cache a photo of the shard without revalidating it. Undefined: the default. */
  readonly maxAgeSeconds: number | undefined
}

export function planSetMaxAge(model: ClusterModel, { id, maxAgeSeconds }: SetMaxAgeRequest): EditPlan {
  const { shards } = requireInitialised(model)
  const { max_age: before, ...rest } = requireShard(shards, id)
  const seconds = maxAgeSeconds ?? 0
  if (!Number.isInteger(seconds) || seconds < 0 || seconds > maxAgeSecondsMax) {
    refuse('The cache lifetime must be between 0 seconds and 365 days')
  }
  const entry = { ...rest, ...(maxAgeSeconds !== undefined && { max_age: maxAgeSeconds }) }
  const time = maxAgeSeconds === undefined ? 'the default time' : `${maxAgeSeconds} s`
  const others = [...shards].flatMap(([other, { max_age }]) =>
    other === id || max_age === maxAgeSeconds ? [] : other,
  )
  const differs = `Other shards have another lifetime: ${listIds(others)}. A new shard inherits the lifetime only if all agree`
  return {
    writes: before === maxAgeSeconds ? [] : [writeShard(shards, id, entry)],
    done: [`Browsers and caches may cache photos of shard ${id} for ${time} now`],
    warnings: others.length === 0 ? [] : [differs],
  }
}

export function describeMadeShard({
  id,
  nodes,
  capacityBytes,
}: Pick<AddShardRequest, 'id' | 'nodes' | 'capacityBytes'>): string {
  return `Made shard ${id} of size ${formatSize(capacityBytes)} on stores ${nodes.join(',')}`
}

/** Why a shard cannot have these nodes, in sentences. */
export function refuseNodes({
  id,
  nodes,
  servers,
  shards,
}: Pick<InitialisedModel, 'servers' | 'shards'> & { id: string; nodes: readonly string[] }): string[] {
  if (nodes.length === 0) return [`Shard ${id} needs at least one store`]
  const reasons: string[] = []
  for (const node of new Set(nodes)) {
    if (nodes.filter((each) => each === node).length > 1)
      reasons.push(`Store ${node} is given more than once`)
    if (!servers.has(node)) reasons.push(unknownServer(node, servers))
    for (const [other, { nodes: taken, leaving }] of shards) {
      if (other !== id && (taken.includes(node) || leaving?.includes(node) === true)) {
        reasons.push(`Store ${node} is in shard ${other}: a store belongs to one shard only`)
      }
    }
  }
  return reasons
}

export function unknownServer(id: string, servers: ServersMap): string {
  return `There is no store ${JSON.stringify(id)}; there are ${listIds(servers.keys())}`
}

export function requireShard(shards: ShardsMap, id: string): ShardEntry {
  return shards.get(id) ?? refuse(`There is no shard ${id}; there are ${listIds(shards.keys())}`)
}

export function refuseCapacity(bytes: number): string[] {
  return Number.isSafeInteger(bytes) && bytes > 0 ? [] : ['The size of a shard must be above 0']
}

function describeSize(size: ShardSize | undefined): string {
  return size === undefined ? 'unknown' : formatSize(size.capacity)
}

export function writeShard(shards: ShardsMap, id: string, entry: ShardEntry): PlannedWrite {
  return { path: treePaths.shardsMap, data: shardsMapCodec.encode(new Map([...shards, [id, entry]])) }
}

function writeSize(id: string, size: ShardSize): PlannedWrite {
  return { path: treePaths.shardSize(id), data: shardSizeCodec.encode(size) }
}

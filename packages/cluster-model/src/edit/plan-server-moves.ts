// Plans for replacing and draining servers. Pure.
import { type HostAndPort, urlOf } from '@backpack/protocol'
import { hasLocalStores } from '../build-snapshot.js'
import { parseServerUrl } from '../schema/addresses.js'
import { localDirectoryOf, type ServerEntry, type ServersMap } from '../schema/znode-schemas.js'
import { type ClusterModel, requireInitialised } from './cluster-model.js'
import { type EditPlan, listIds, refuse } from './edit-plan.js'
import { refuseTaken, sameAddress, shardsOf, showMoved, writeServers } from './plan-server-edits.js'
import { requireShard, writeShard } from './plan-shard-edits.js'
import { warnOfSharedHosts, warnOfSingleNode } from './shard-warnings.js'

export interface ReplaceServerRequest {
  readonly id: string
  /** Where the new machine listens, such as `http://three:10001`. */
  readonly url: string
}

export function planReplaceServer(model: ClusterModel, { id, url }: ReplaceServerRequest): EditPlan {
  const { servers, shards } = requireInitialised(model)
  const present = requireServer(servers, id)
  const address = parseServerUrl(url)
  if (address === undefined) refuse(`${url} is no address of a server: give one such as http://one:10001`)
  refuseTaken(servers, id, address)
  const [own] = shardsOf(id, shards)
  if (own !== undefined && own[1].nodes.length === 1) {
    refuse(
      `Server ${id} has the only copy of shard ${own[0]}: a new machine would get nothing. ` +
        `Add it as another server of the shard, and then drain server ${id}`,
    )
  }
  const isSame = sameAddress(present, address) && (present.tls === true) === (address.tls === true)
  const changed = new Map([...servers, [id, withAddress(present, address)]])
  return {
    writes: isSame ? [] : [writeServers(changed)],
    done: [
      isSame
        ? `Server ${id} keeps its address, ${urlOf(address)}`
        : `Server ${id} is at ${showMoved(address)} now, it was at ${showMoved(present)}`,
    ],
    warnings: own === undefined ? [] : warnOfSharedHosts(own[0], own[1].nodes, changed),
  }
}

export interface ReplaceDiskRequest {
  readonly id: string
  /** Absolute. */
  readonly directory: string
}

export function planReplaceDisk(model: ClusterModel, { id, directory }: ReplaceDiskRequest): EditPlan {
  const { servers, shards } = requireInitialised(model)
  const present = requireServer(servers, id)
  const before = localDirectoryOf(present)
  if (before === undefined)
    refuse(
      `Server ${id} is not a disk of backpack start, but runs at ${urlOf(present)}: give the URL of its replacement`,
    )
  const [own] = shardsOf(id, shards)
  if (own?.[1].nodes.length === 1) {
    refuse(
      `Server ${id} has the only copy of shard ${own[0]}: a new disk would get nothing. ` +
        `Add it with backpack start --disk ${directory}, and then drain server ${id}`,
    )
  }
  const isSame = before === directory && present.store_uuid === undefined
  const entry = { ...present, store_uuid: undefined, local: { directory, port: present.port } }
  return {
    writes: isSame ? [] : [writeServers(new Map([...servers, [id, entry]]))],
    done: [`Server ${id} gets a new store in ${directory}, within seconds or at the next backpack start`],
    warnings: [],
  }
}

/** The new machine has another store, so what was recorded about the old one is dropped. */
function withAddress(present: ServerEntry, address: HostAndPort): ServerEntry {
  return { ...present, tls: undefined, store_uuid: undefined, ...address }
}

export interface DrainRequest {
  readonly id: string
  /** Refuse if fewer servers would have the photos of its shard. */
  readonly copiesMin: number
}

export function planBeginDrain(model: ClusterModel, { id, copiesMin }: DrainRequest): EditPlan {
  const { servers, shards } = requireInitialised(model)
  requireServer(servers, id)
  const [own] = shardsOf(id, shards)
  if (own === undefined) {
    return { writes: [], done: [`Server ${id} takes no photos`], warnings: [] }
  }
  const [shardId, shard] = own
  const others = shard.nodes.filter((node) => node !== id)
  if (others.length < copiesMin) {
    const howToAdd = hasLocalStores(model)
      ? 'backpack start --disk <directory> or --replica <url>'
      : `shard add ${shardId} ${[...shard.nodes, '<new>'].join(',')} <size> --update`
    refuse(tooFew({ id, shardId, others, howToAdd, copiesMin }))
  }
  const leaving = [...new Set([...(shard.leaving ?? []), id])]
  return {
    writes: [writeShard(shards, shardId, { ...shard, nodes: others, leaving })],
    done: [`Server ${id} takes no more photos: shard ${shardId} has servers ${others.join(',')}`],
    warnings: warnOfSingleNode(shardId, others),
  }
}

function tooFew({
  id,
  shardId,
  others,
  howToAdd,
  copiesMin,
}: {
  id: string
  shardId: string
  others: readonly string[]
  howToAdd: string
  copiesMin: number
}): string {
  const left = others.length === 1 ? '1 copy' : `${others.length} copies`
  const accept = others.length === 0 ? '' : `, or accept it with --copies ${others.length}`
  return (
    `Without server ${id}, shard ${shardId} has ${left} of its photos, not ${copiesMin}. ` +
    `First add another server (${howToAdd})${accept}`
  )
}

export function planEndDrain(model: ClusterModel, { id }: Pick<DrainRequest, 'id'>): EditPlan {
  const { servers, shards } = requireInitialised(model)
  requireServer(servers, id)
  const [shardId] = [...shards].find(([, { leaving }]) => leaving?.includes(id) === true) ?? []
  if (shardId === undefined) return { writes: [], done: [`Server ${id} leaves no shard`], warnings: [] }
  const shard = requireShard(shards, shardId)
  const left = shard.leaving?.filter((node) => node !== id) ?? []
  const entry = { ...shard, leaving: left.length === 0 ? undefined : left }
  return {
    writes: [writeShard(shards, shardId, entry)],
    done: [`Server ${id} has left shard ${shardId}: servers ${shard.nodes.join(',')} have all of its photos`],
    warnings: [],
  }
}

function requireServer(servers: ServersMap, id: string): ServerEntry {
  return (
    servers.get(id) ??
    refuse(`There is no server ${JSON.stringify(id)}; there are ${listIds(servers.keys())}`)
  )
}

// Plans for adding, removing, replacing and draining servers. Pure.
import { createHash, randomUUID } from 'node:crypto'
import { parseServerUrl } from '../../schema/addresses.js'
import { type HostAndPort, showAddress, urlOf } from '@backpack/protocol'
import {
  localDirectoryOf,
  localHost,
  type ServersMap,
  type ShardsMap,
  type ServerEntry,
} from '../../schema/znode-schemas.js'
import { serversMapCodec } from '../../znode-codec.js'
import { treePaths } from '../../znode-paths.js'
import { type ClusterModel, requireInitialised } from '../read-model.js'
import { type EditPlan, type PlannedWrite, refuse, requireId } from './edit-plan.js'
import { warnOfSharedHosts, warnOfSingleNode } from './shard-warnings.js'
import { hasLocalStores } from '../../watch/build-snapshot.js'
import { requireShard, writeShard, unknownServer } from './shards.js'
import type { OwnMachine } from '../../tree/cluster-tree.js'

export interface AddServerRequest {
  readonly id: string
  /** `http://host:port` */
  readonly url: string
  /** What to do when the id exists: give the server the new address, or refuse. */
  readonly ifExists: 'update' | 'refuse'
}

export interface ReplaceServerRequest {
  readonly id: string
  /** Where the new machine listens, such as `http://three:10001`. */
  readonly url: string
  /** Also replaces the only copy of a shard. Default: false. */
  readonly force?: boolean | undefined
}

export function planAddServer(model: ClusterModel, { id, url, ifExists }: AddServerRequest): EditPlan {
  const { servers, shards } = requireInitialised(model)
  requireId('store', id)
  const address = requireAddress(url)
  const present = servers.get(id)
  if (present !== undefined && ifExists === 'refuse') {
    refuse(`Store ${id} already exists, at ${urlOf(present)}`)
  }
  refuseTaken(servers, id, address)
  refuseDiskOfMember(id, present)
  const done = [`Added ${url} as ${id}`]
  if (present === undefined) {
    return { writes: [writeServers(new Map([...servers, [id, { ...address }]]))], done, warnings: [] }
  }
  if (sameAddress(present, address) && (present.tls === true) === (address.tls === true)) {
    return { writes: [], done, warnings: [`Store ${id} was there already, with this address`] }
  }
  const changed = new Map([...servers, [id, { ...present, tls: undefined, ...address }]])
  const moved = `Store ${id} existed already: its address was ${showMoved(present)} and is ${showMoved(address)} now`
  const warnings = [
    moved,
    ...shardsOf(id, shards).flatMap(([shard, { nodes }]) => warnOfSharedHosts(shard, nodes, changed)),
  ]
  return { writes: [writeServers(changed)], done, warnings }
}

/** Its machine would record its own address again at the next start. */
function refuseDiskOfMember(id: string, present: ServerEntry | undefined): void {
  if (present?.machine === undefined) return
  refuse(
    `Store ${id} is a disk of backpack start on ${present.host}: use \`backpack disk\` or \`backpack start --advertise\` there`,
  )
}

/** Refuses an address that another server has. */
export function refuseTaken(servers: ServersMap, id: string, address: HostAndPort): void {
  for (const [other, { host, port }] of servers) {
    if (other === id || !sameAddress({ host, port }, address)) continue
    refuse(
      `${urlOf(address)} is store ${other} already: two ids for one store would be two copies on one disk`,
    )
  }
}

export interface RemoveServerRequest {
  readonly id: string
}

export function planRemoveServer(model: ClusterModel, { id }: RemoveServerRequest): EditPlan {
  const { servers, shards } = requireInitialised(model)
  const present = servers.get(id)
  if (present === undefined) refuse(`There is no store ${id}`)
  const [shard] = shardsOf(id, shards)
  if (shard !== undefined) {
    refuse(`Store ${id} is still in shard ${shard[0]}: give that shard other stores first`)
  }
  const left = [...shards].find(([, { leaving }]) => leaving?.includes(id) === true)
  if (left !== undefined)
    refuse(`Store ${id} is still leaving shard ${left[0]}: finish with server drain ${id}`)
  const rest = new Map([...servers].filter(([other]) => other !== id))
  const directory = present.machine?.directory ?? localDirectoryOf(present)
  const place = directory === undefined ? urlOf(present) : `whose files stay in ${directory}`
  return {
    writes: [writeServers(rest)],
    done: [`Removed store ${id}, ${place}`],
    warnings: warnOfKeys(model, present),
  }
}

/** A one-process server copies its model to every store, for a takeover. A store that has left keeps that file. */
function warnOfKeys(model: ClusterModel, store: ServerEntry): string[] {
  if (!hasLocalStores(model) || store.machine !== undefined) return []
  const lists = [model.adminAcl, ...(model.buckets?.values() ?? [])]
  if (!lists.some((list) => typeof list === 'object' && list.acl.length > 0)) return []
  return [
    `The former store at ${localDirectoryOf(store) ?? urlOf(store)} has all secret keys in plain text, in model.json. ` +
      'Erase its disk before it leaves your control, or rotate the keys',
  ]
}

function shardsOf(serverId: string, shards: ShardsMap) {
  return [...shards].filter(([, { nodes }]) => nodes.includes(serverId))
}

/** `host:port`, or the whole URL of a server that speaks TLS. */
function showMoved(address: HostAndPort): string {
  return address.tls === true ? urlOf(address) : showAddress(address)
}

function sameAddress(one: HostAndPort, other: HostAndPort): boolean {
  return one.port === other.port && one.host.toLowerCase() === other.host.toLowerCase()
}

export function writeServers(servers: ServersMap): PlannedWrite {
  return { path: treePaths.serversMap, data: serversMapCodec.encode(servers) }
}

export function planReplaceServer(model: ClusterModel, { id, url, force }: ReplaceServerRequest): EditPlan {
  const { servers, shards } = requireInitialised(model)
  const present = requireServer(servers, id)
  const address = requireAddress(url)
  refuseTaken(servers, id, address)
  refuseDiskOfMember(id, present)
  const [own] = shardsOf(id, shards)
  if (own !== undefined && own[1].nodes.length === 1 && force !== true) {
    refuse(
      `Store ${id} has the only copy of shard ${own[0]}: there is nothing to copy to a new machine. ` +
        `Add it as another store of the shard, and then drain store ${id}`,
    )
  }
  const isSame = sameAddress(present, address) && (present.tls === true) === (address.tls === true)
  const changed = new Map([...servers, [id, withAddress(present, address)]])
  return {
    writes: isSame ? [] : [writeServers(changed)],
    done: [
      isSame
        ? `Store ${id} keeps its address, ${urlOf(address)}`
        : `Store ${id} is at ${showMoved(address)} now, it was at ${showMoved(present)}`,
    ],
    warnings: [
      // The disks of a server share a machine on purpose.
      ...(own === undefined || hasLocalStores(model) ? [] : warnOfSharedHosts(own[0], own[1].nodes, changed)),
      ...(isSame ? [] : warnOfKeys(model, present)),
    ],
  }
}

export interface ReplaceDiskRequest {
  readonly id: string
  /** Absolute. */
  readonly directory: string
  /** Also replaces a replica, and the only copy of a shard. Default: false. */
  readonly force?: boolean | undefined
}

export function planReplaceDisk(model: ClusterModel, { id, directory, force }: ReplaceDiskRequest): EditPlan {
  const { servers, shards } = requireInitialised(model)
  const present = requireServer(servers, id)
  const before = localDirectoryOf(present, model.machine?.id)
  if (before === undefined) refuseDiskOfMember(id, present)
  if (before === undefined && force !== true)
    refuse(
      `Store ${id} is not a disk of backpack start, but runs at ${urlOf(present)}: give the URL of its replacement`,
    )
  const [own] = shardsOf(id, shards)
  if (own?.[1].nodes.length === 1 && force !== true) {
    refuse(
      `Store ${id} has the only copy of shard ${own[0]}: there is nothing to copy to a new disk. ` +
        `While the old disk works, use backpack disk replace`,
    )
  }
  const isSame = before === directory && present.store_uuid === undefined
  const entry =
    before === undefined
      ? localEntry(servers, directory, model.machine)
      : { ...withDirectory(present, directory), store_uuid: undefined }
  return {
    writes: isSame ? [] : [writeServers(new Map([...servers, [id, entry]]))],
    done: [`Store ${id} gets a new store in ${directory}, within seconds or at the next backpack start`],
    warnings: isSame ? [] : warnOfKeys(model, present),
  }
}

/**
 * An entry needs a port that no other has. The server picks another one if this one is in use. The port depends on the directory, so that
 * the store of another server on the machine is unlikely to respond in place of a missing disk.
 */
export function localEntry(servers: ServersMap, directory: string, machine?: OwnMachine): ServerEntry {
  if (machine !== undefined) return memberEntry(servers, directory, machine)
  const taken = new Set([...servers.values()].map(({ port }) => port))
  let port = 61_001 + (createHash('sha256').update(directory).digest().readUInt16BE() % 4_000)
  while (taken.has(port)) port++
  return { host: localHost, port, store_uuid: undefined, local: { directory, port } }
}

/** The first entry of a cluster gets a new id for it. */
function memberEntry(
  servers: ServersMap,
  directory: string,
  { id, host, firstPort }: OwnMachine,
): ServerEntry {
  const entries = [...servers.values()]
  const cluster = entries.find(({ machine }) => machine !== undefined)?.machine?.cluster ?? randomUUID()
  let port = firstPort
  while (entries.some((entry) => sameAddress(entry, { host, port }))) port++
  return { host, port, store_uuid: undefined, machine: { cluster, id, directory } }
}

/** For the entry of a local store. */
export function withDirectory(present: ServerEntry, directory: string): ServerEntry {
  return present.machine === undefined
    ? { ...present, local: { directory, port: present.port } }
    : { ...present, machine: { ...present.machine, directory } }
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
    return { writes: [], done: [`Store ${id} accepts no uploads`], warnings: [] }
  }
  const [shardId, shard] = own
  const others = shard.nodes.filter((node) => node !== id)
  if (others.length < copiesMin) {
    const howToAdd = hasLocalStores(model)
      ? 'backpack disk add <directory or URL>'
      : `shard add ${shardId} ${[...shard.nodes, '<new>'].join(',')} <size> --update`
    const left = others.length === 1 ? '1 copy' : `${others.length} copies`
    const accept = others.length === 0 ? '' : `, or accept it with --copies ${others.length}`
    refuse(
      `Without store ${id}, shard ${shardId} has ${left} of its photos, not ${copiesMin}. ` +
        `First add another store (${howToAdd})${accept}`,
    )
  }
  const leaving = [...new Set([...(shard.leaving ?? []), id])]
  return {
    writes: [writeShard(shards, shardId, { ...shard, nodes: others, leaving })],
    done: [`Store ${id} no longer accepts uploads: shard ${shardId} has stores ${others.join(',')}`],
    warnings: warnOfSingleNode(shardId, others),
  }
}

export function planEndDrain(model: ClusterModel, { id }: Pick<DrainRequest, 'id'>): EditPlan {
  const { servers, shards } = requireInitialised(model)
  requireServer(servers, id)
  const [shardId] = [...shards].find(([, { leaving }]) => leaving?.includes(id) === true) ?? []
  if (shardId === undefined)
    return { writes: [], done: [`Store ${id} is not being drained from any shard`], warnings: [] }
  const shard = requireShard(shards, shardId)
  const left = shard.leaving?.filter((node) => node !== id) ?? []
  const entry = { ...shard, leaving: left.length === 0 ? undefined : left }
  return {
    writes: [writeShard(shards, shardId, entry)],
    done: [`Store ${id} has left shard ${shardId}: stores ${shard.nodes.join(',')} have all of its photos`],
    warnings: [],
  }
}

function requireServer(servers: ServersMap, id: string): ServerEntry {
  return servers.get(id) ?? refuse(unknownServer(id, servers))
}

export function requireAddress(url: string): HostAndPort {
  return parseServerUrl(url) ?? refuse(`${url} is no address of a store: give one such as http://one:10001`)
}

// Plans for adding and removing servers. Pure.
import { parseServerUrl } from '../schema/addresses.js'
import { type HostAndPort, showAddress, urlOf } from '@backpack/protocol'
import { localDirectoryOf, type ServersMap, type ShardsMap } from '../schema/znode-schemas.js'
import { serversMapCodec } from '../znode-codec.js'
import { treePaths } from '../znode-paths.js'
import { type ClusterModel, requireInitialised } from './cluster-model.js'
import { type EditPlan, type PlannedWrite, refuse, requireId } from './edit-plan.js'
import { warnOfSharedHosts } from './shard-warnings.js'

export interface AddServerRequest {
  readonly id: string
  /** `http://host:port` */
  readonly url: string
  /** What to do when the id exists: give the server the new address, or refuse. */
  readonly ifExists: 'update' | 'refuse'
}

export function planAddServer(model: ClusterModel, { id, url, ifExists }: AddServerRequest): EditPlan {
  const { servers, shards } = requireInitialised(model)
  requireId('server', id)
  const address = parseServerUrl(url)
  if (address === undefined) refuse(`${url} is no address of a server: give one such as http://one:10001`)
  const present = servers.get(id)
  if (present !== undefined && ifExists === 'refuse') {
    refuse(`Server ${id} exists already, at ${urlOf(present)}`)
  }
  refuseTaken(servers, id, address)
  const done = [`Added ${url} as ${id}`]
  if (present === undefined) {
    return { writes: [writeServers(new Map([...servers, [id, { ...address }]]))], done, warnings: [] }
  }
  if (sameAddress(present, address) && (present.tls === true) === (address.tls === true)) {
    return { writes: [], done, warnings: [`Server ${id} was there already, with this address`] }
  }
  const changed = new Map([...servers, [id, { ...present, tls: undefined, ...address }]])
  const moved = `Server ${id} existed already: its address was ${showMoved(present)} and is ${showMoved(address)} now`
  const warnings = [
    moved,
    ...shardsOf(id, shards).flatMap(([shard, { nodes }]) => warnOfSharedHosts(shard, nodes, changed)),
  ]
  return { writes: [writeServers(changed)], done, warnings }
}

/** Refuses an address that another server has. */
export function refuseTaken(servers: ServersMap, id: string, address: HostAndPort): void {
  for (const [other, { host, port }] of servers) {
    if (other === id || !sameAddress({ host, port }, address)) continue
    refuse(
      `${urlOf(address)} is server ${other} already: two ids for one server would be two copies on one disk`,
    )
  }
}

export interface RemoveServerRequest {
  readonly id: string
}

export function planRemoveServer(model: ClusterModel, { id }: RemoveServerRequest): EditPlan {
  const { servers, shards } = requireInitialised(model)
  const present = servers.get(id)
  if (present === undefined) refuse(`There is no server ${id}`)
  const [shard] = shardsOf(id, shards)
  if (shard !== undefined) {
    refuse(`Server ${id} is still in shard ${shard[0]}: give that shard other nodes first`)
  }
  const left = [...shards].find(([, { leaving }]) => leaving?.includes(id) === true)
  if (left !== undefined)
    refuse(`Server ${id} is still leaving shard ${left[0]}: end that with server drain ${id}`)
  const rest = new Map([...servers].filter(([other]) => other !== id))
  const directory = localDirectoryOf(present)
  const place = directory === undefined ? urlOf(present) : `whose files stay in ${directory}`
  return { writes: [writeServers(rest)], done: [`Removed server ${id}, ${place}`], warnings: [] }
}

export function shardsOf(serverId: string, shards: ShardsMap) {
  return [...shards].filter(([, { nodes }]) => nodes.includes(serverId))
}

/** `host:port`, or the whole URL of a server that speaks TLS. */
export function showMoved(address: HostAndPort): string {
  return address.tls === true ? urlOf(address) : showAddress(address)
}

export function sameAddress(one: HostAndPort, other: HostAndPort): boolean {
  return one.port === other.port && one.host.toLowerCase() === other.host.toLowerCase()
}

export function writeServers(servers: ServersMap): PlannedWrite {
  return { path: treePaths.serversMap, data: serversMapCodec.encode(servers) }
}

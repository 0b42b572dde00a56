// The stores that `backpack start` runs itself. On a server, their entries record the port that it last gave them. An entry with any
// other address was changed by an operator, and is left alone. The edits throw the errors of edit-cluster.ts.
import type { HostAndPort } from '@backpack/protocol'
import { localDirectoryOf, localHost, type ServerEntry } from '../schema/znode-schemas.js'
import type { ClusterTree, OwnMachine } from '../tree/cluster-tree.js'
import { applyEdit, type EditReport } from './apply-edit.js'
import { type InitialisedModel, readModel, requireInitialised } from './read-model.js'
import { refuse } from './plans/edit-plan.js'
import { localEntry, refuseTaken, requireAddress, withDirectory, writeServers } from './plans/servers.js'

const memberPortsMax = 100

export interface LocalStore {
  readonly id: string
  /** Absolute, or relative to the directory of the model's file. */
  readonly directory: string
  readonly port: number
  readonly storeUuid: string | undefined
}

/** Adds the stores, or records their new ports. One write changes all, so that two stores can swap their ports. */
export function setLocalStores(tree: ClusterTree, stores: readonly LocalStore[]): Promise<EditReport> {
  return editServers(tree, ({ servers }) => {
    const changes = stores.flatMap(({ id, directory, port, storeUuid }) => {
      const present = servers.get(id)
      if (present !== undefined && localDirectoryOf(present, tree.machine?.id) !== directory) return []
      // The stores of a member are recorded before they start, and keep their ports.
      if (tree.machine !== undefined)
        return present ? [[id, { ...present, store_uuid: storeUuid }] as const] : []
      const entry = { ...present, host: localHost, port, store_uuid: storeUuid, local: { directory, port } }
      return [[id, entry] as const]
    })
    if (tree.machine !== undefined) return changes
    // A store may have got the last port of one that does not run. That one picks its port anew when its disk returns.
    const all = new Map([...servers, ...changes])
    for (const [id, entry] of all) {
      const directory = localDirectoryOf(entry)
      const isTaken = changes.some(([other, { port }]) => other !== id && port === entry.port)
      if (directory !== undefined && isTaken && !stores.some((store) => store.id === id))
        all.set(id, { ...entry, ...localEntry(all, directory), store_uuid: entry.store_uuid })
    }
    return [...all].filter(([id, entry]) => entry !== servers.get(id))
  })
}

/** Records the new directories of local stores, by server id. One write changes all, so that two stores can swap their directories. */
export function moveLocalStores(
  tree: ClusterTree,
  directories: ReadonlyMap<string, string>,
): Promise<EditReport> {
  return editServers(tree, ({ servers }) =>
    [...directories].map(([id, directory]) => {
      const present = servers.get(id)
      if (present === undefined || localDirectoryOf(present, tree.machine?.id) === undefined)
        refuse('Another command has changed the disks meanwhile: run this one again')
      return [id, withDirectory(present, directory)] as const
    }),
  )
}

export interface NewStore {
  readonly id: string
  /** An absolute directory, or a URL. */
  readonly place: string
  readonly isLocal: boolean
  readonly storeUuid: string | undefined
}

/** Adds local stores and replicas in one write, but to no shard. Refuses an id that exists. */
export function addStores(tree: ClusterTree, stores: readonly NewStore[]): Promise<EditReport> {
  return editServers(tree, ({ servers }) => {
    const all = new Map(servers)
    return stores.map(({ id, place, isLocal, storeUuid }) => {
      if (all.has(id)) refuse('Another command has added a store meanwhile: run this one again')
      const entry = {
        ...(isLocal ? localEntry(all, place, tree.machine) : requireAddress(place)),
        store_uuid: storeUuid,
      }
      all.set(id, entry)
      return [id, entry] as const
    })
  })
}

/**
 * Marks the local stores in a model of version 1.1 or earlier, which did not record them. A server counts as local if its UUID is
 * that of the candidate. `server replace` removes the UUID, so one without counts only at the candidate's port, or in a model of
 * version 1.0, which has no UUIDs.
 */
export function adoptLocalStores(tree: ClusterTree, candidates: readonly LocalStore[]): Promise<EditReport> {
  return editServers(tree, ({ servers }) => {
    const entries = [...servers.values()]
    if (entries.some(({ local }) => local !== undefined)) return []
    const hasUuids = entries.some(({ store_uuid }) => store_uuid !== undefined)
    return candidates.flatMap(({ id, directory, port, storeUuid }) => {
      const present = servers.get(id)
      if (present?.host !== localHost || present.tls === true) return []
      const isSameStore = storeUuid !== undefined && present.store_uuid === storeUuid
      if (hasUuids && !isSameStore && present.port !== port) return []
      return [[id, { ...present, local: { directory, port: present.port } }] as const]
    })
  })
}

/**
 * For a member: gives its stores its present address, if they have another. `adopted` has the directories, by server id, of replicas that
 * it runs from now on.
 */
export function addressMemberStores(
  tree: ClusterTree,
  machine: OwnMachine,
  adopted: ReadonlyMap<string, string>,
): Promise<EditReport> {
  return editServers(tree, ({ servers }) => {
    const all = new Map(servers)
    return [...servers].flatMap(([id, present]) => {
      const directory = localDirectoryOf(present, machine.id) ?? adopted.get(id)
      if (directory === undefined || (present.machine !== undefined && isAddressOf(machine, present)))
        return []
      // The entry stays in the map, because it may be the only one with the id of the cluster.
      all.set(id, { ...present, port: 0 })
      const entry = {
        ...present,
        tls: undefined,
        ...localEntry(all, directory, machine),
        store_uuid: present.store_uuid,
      }
      all.set(id, entry)
      return [[id, entry] as const]
    })
  })
}

export function isAddressOf({ host, firstPort }: OwnMachine, address: HostAndPort): boolean {
  return address.host === host && address.port >= firstPort && address.port < firstPort + memberPortsMax
}

function editServers(
  tree: ClusterTree,
  changesOf: (model: InitialisedModel) => readonly (readonly [string, ServerEntry])[],
): Promise<EditReport> {
  const plan = (model: InitialisedModel) => {
    const changes = changesOf(model)
    const servers = new Map([...model.servers, ...changes])
    for (const [id, entry] of changes) refuseTaken(servers, id, entry)
    const write = writeServers(servers)
    const isSame = write.data.equals(writeServers(model.servers).data)
    return { writes: isSame ? [] : [write], done: [], warnings: [] }
  }
  const read = () => readModel(tree)
  return applyEdit(tree, { read, plan: (model) => plan(requireInitialised(model)) }, {})
}

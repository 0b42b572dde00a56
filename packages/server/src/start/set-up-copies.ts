// Starts the local stores, and adds the disks and replicas of the options to the model. The model is the only record of them, so leaving
// an option out removes nothing.
import {
  addServer,
  addShard,
  adoptLocalStores,
  type ClusterSnapshot,
  type ClusterTree,
  type LocalStore,
  nameOfStore,
  readCluster,
  setLocalStores,
  setStoreUuid,
} from '@backpack/cluster-model'
import { type Place, placeOf } from '@backpack/coordinator/internal'
import { refuseForeignFiles } from '@backpack/store/internal'
import { shellWord } from '@backpack/system'
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { dataFiles, readStoreIdentity, refuseStart } from '../directory/data-directory.js'
import { refuseForeignCopy } from '../directory/prepare-directory.js'
import { addDiskShard, applyPlaces, freeServerIds, planPlaces } from '../disks/add-places.js'
import {
  checkDisks,
  checkEmptyPlaces,
  checkReplicas,
  parsePlace,
  type PlaceContext,
  replicaUrlOf,
  warnOfRootDisk,
} from '../disks/check-places.js'
import { checkRoom } from '../disks/check-room.js'
import { type LocalStores, localStoresIn } from '../disks/local-stores.js'
import { recordMovedDisks } from '../disks/moved-disks.js'
import { planPlaceOptions } from '../disks/plan-place-options.js'
import type { ServerOptions } from './server-options.js'

const shardId = '1'

export interface CopyOptions extends PlaceContext {
  readonly disks: readonly string[]
  readonly replicas: readonly string[]
  /** The places of each further shard. */
  readonly growth: readonly (readonly string[])[]
  readonly storePort: number
}

/** Returns warnings. Throws START_REFUSED, before it adds anything to the model, if an option cannot be applied or no copy of any shard is left. */
export async function setUpCopies(
  tree: ClusterTree,
  stores: LocalStores,
  options: CopyOptions,
): Promise<string[]> {
  await adoptEarlierStores(tree, options)
  const growth = options.growth.map((group) => group.map(parsePlace))
  const grown = growth.flat().flatMap(({ place, isLocal }) => (isLocal ? place : []))
  const moves = await recordMovedDisks(
    tree,
    [...options.disks.map((disk) => resolve(disk)), ...grown],
    options,
  )
  const snapshot = await readCluster(tree)
  const isNew = snapshot.shards.size === 0 && options.disks.length + options.replicas.length === 0
  // A new server without other copies needs no store in its data directory.
  const first = isNew ? (growth.shift() ?? []) : []
  await checkEmptyPlaces(first, snapshot, options)
  const ofKind = (isLocal: boolean) => first.flatMap((each) => (each.isLocal === isLocal ? each.place : []))
  const copies = {
    disks: [...options.disks, ...ofKind(true)],
    replicas: [...options.replicas, ...ofKind(false)],
  }
  const warnings = [...moves, ...(await setUpFirstShard(tree, stores, { ...options, ...copies }))]
  for (const places of growth) warnings.push(...(await growOnce(tree, stores, places, options)))
  return warnings
}

/** For a new server, before it has a data directory. A replica is not contacted, because it needs the secret in that directory. */
export async function checkFirstDisks(options: ServerOptions): Promise<void> {
  const { directory, disks = [], replicas = [], growth = [] } = options
  for (const replica of replicas) replicaUrlOf(replica)
  await checkNewDisks([...new Set(disks.map((disk) => resolve(disk)))], directory, [])
  for (const disk of disks) await refuseForeignFiles(resolve(disk))
  for (const group of growth)
    await checkEmptyPlaces(
      group.map(parsePlace).filter(({ isLocal }) => isLocal),
      { servers: new Map(), shards: new Map() },
      { directory, clusterSecret: undefined, version: undefined },
    )
}

async function checkNewDisks(
  disks: readonly string[],
  directory: string,
  inUse: readonly string[],
): Promise<void> {
  // This comes first, because another disk of a lost server may be gone.
  for (const disk of disks)
    if (inUse.length === 0 && existsSync(join(disk, dataFiles.modelCopy)))
      await refuseForeignCopy(disk, [...disks, join(directory, 'store-1')])
  checkDisks(disks, [directory, ...inUse])
}

/** Adds a shard in these places, unless that was done before. Returns warnings. */
async function growOnce(
  tree: ClusterTree,
  stores: LocalStores,
  places: readonly Place[],
  options: CopyOptions,
): Promise<string[]> {
  const { directory } = options
  const snapshot = await readCluster(tree)
  const enabled = [...snapshot.shards.values()].filter(
    ({ readOnly, currentBytes }) => !readOnly || currentBytes > 0,
  )
  const inUse = enabled.flatMap(({ nodes }) => nodes.map((node) => placeOf(node, directory).place))
  const { newPlaces, recordAdded } = await planPlaceOptions([places.map(({ place }) => place)], {
    directory,
    inUse,
  })
  const warnings: string[] = []
  if (newPlaces.flat().length > 0) {
    // The whole group is planned, so a group that is partly in use is refused and does not become a shard with fewer copies.
    const plan = await planPlaces(snapshot, { places, force: false }, options)
    warnings.push(...(await applyPlaces(tree, plan, (ids) => stores.startRecorded(ids))))
    warnings.push(...(await warnOfRootDisk(places)))
  }
  await recordAdded()
  return warnings
}

async function setUpFirstShard(
  tree: ClusterTree,
  stores: LocalStores,
  options: CopyOptions,
): Promise<string[]> {
  const snapshot = await readCluster(tree)
  const { disks, replicas, replicaUuids, places, warnings, recordAdded } = await findNewCopies(
    snapshot,
    options,
  )
  const known = localStoresIn({ snapshot })
  const ids = await freeServerIds(tree, disks.length + replicas.length)
  const newStores = disks.map((directory, at) => ({
    id: ids[at] as string,
    directory,
    port: 0,
    storeUuid: undefined,
  }))
  await startTogether(stores, known)
  refuseWithoutCopy(snapshot, stores)
  for (const store of newStores) await stores.start(store)

  // A server gets its UUID last. One without a UUID and a shard is left over from an interrupted start, and not one that was drained.
  const uuidBefore = (id: string) => snapshot.servers.get(id)?.storeUuid
  await setLocalStores(
    tree,
    stores.running.map((store) => ({ ...store, storeUuid: uuidBefore(store.id) })),
  )
  for (const [at, url] of replicas.entries())
    await addServer(tree, { id: ids[disks.length + at] as string, url, ifExists: 'refuse' })
  await joinShard(tree, stores, { ...options, places })
  await setLocalStores(tree, stores.running)
  // A replica gets the buckets and keys only once its UUID is known.
  for (const [at, uuid] of replicaUuids.entries())
    await setStoreUuid(tree, ids[disks.length + at] as string, uuid)
  await recordAdded()
  return warnings
}

/** Starts only the stores that exist, and records their ports. Throws START_REFUSED if no copy of any shard is left. */
export async function startKnownCopies(tree: ClusterTree, stores: LocalStores): Promise<void> {
  const snapshot = await readCluster(tree)
  const existing = localStoresIn({ snapshot }).filter(({ storeUuid }) => storeUuid !== undefined)
  await startTogether(stores, existing)
  refuseWithoutCopy(snapshot, stores)
  await setLocalStores(tree, stores.running)
}

/** For a member, which serves from the other machines while its own disks are missing. */
export async function startOwnStores(tree: ClusterTree, stores: LocalStores): Promise<void> {
  await startTogether(stores, localStoresIn({ snapshot: await readCluster(tree) }))
  await setLocalStores(tree, stores.running)
}

/** `npm start` of version 1.1 and earlier ran two stores, and did not record that. */
async function adoptEarlierStores(tree: ClusterTree, { directory, storePort }: CopyOptions): Promise<void> {
  const candidates = ['1', '2'].map(async (id, at) => ({
    id,
    directory: `store-${id}`,
    port: (storePort || 12_011) + at,
    storeUuid: (await readStoreIdentity(join(directory, `store-${id}`)))?.uuid,
  }))
  await adoptLocalStores(tree, await Promise.all(candidates))
}

/** It throws only when no store is opening any more, so that the caller can close them all. */
async function startTogether(stores: LocalStores, wanted: readonly LocalStore[]): Promise<void> {
  const results = await Promise.allSettled(wanted.map((store) => startOrSkip(stores, store)))
  for (const result of results) if (result.status === 'rejected') throw result.reason
}

/** One disk that fails must not keep the other from being served. A mistake of the operator, such as a busy port, must. */
async function startOrSkip(stores: LocalStores, store: LocalStore): Promise<void> {
  try {
    await stores.start(store)
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException
    const isMistake = ['DIRECTORY_LOCKED', 'EADDRINUSE', 'INVALID_OPTIONS'].includes(code)
    if (isMistake || stores.isInterruption(error)) throw error
    stores.noteFailure(store.id, error)
  }
}

function refuseWithoutCopy({ shards, dataDirectory = '.' }: ClusterSnapshot, stores: LocalStores): void {
  const nodes = [...shards.values()].flatMap((shard) => shard.nodes)
  const problems = nodes.flatMap(({ id }) => stores.problemOf(id) ?? [])
  if (problems.length === 0 || problems.length < nodes.length) return
  refuseStart(
    `No copy of the photos is available: ${problems.join('; ')}`,
    stores.hasRefused
      ? `Mount the original disk or a complete copy. If it has another path, give that to \`backpack start\` with --disk. To serve without the missing writes, run: backpack machine promote --file ${shellWord(resolve(dataDirectory))}`
      : 'Mount the disk. If it has a new path, give that to `backpack start` with --disk. If it is lost, restore a backup: backpack restore --help',
  )
}

async function findNewCopies(snapshot: ClusterSnapshot, options: CopyOptions) {
  const { directory } = options
  const servers = [...snapshot.servers.values()]
  const given = [options.disks.map((disk) => resolve(disk)), options.replicas.map(replicaUrlOf)]
  const inUse = servers.map((node) => placeOf(node, directory).place)
  const { newPlaces, warnings, recordAdded } = await planPlaceOptions(given, { directory, inUse })
  const [disks = [], replicas = []] = newPlaces
  if (disks.length + replicas.length > 0) refuseFurtherCopy(snapshot)
  await checkNewDisks(disks, directory, inUse)
  warnings.push(...(await warnOfRootDisk(disks.map((place) => ({ place, isLocal: true })))))
  const replicaUuids = await checkReplicas(replicas, snapshot, options)
  const shard = snapshot.shards.get(shardId)
  if (shard !== undefined)
    await checkRoom([...disks, ...replicas].map((text) => ({ ...parsePlace(text), shard })))
  if (servers.length === 0 && disks.length === 0) {
    disks.push('store-1')
    const path = join(directory, 'store-1')
    if (existsSync(join(path, dataFiles.modelCopy))) await refuseForeignCopy(path)
  }
  return { disks, replicas, replicaUuids, places: given.flat(), warnings, recordAdded }
}

function refuseFurtherCopy(snapshot: ClusterSnapshot): void {
  const { shards } = snapshot
  const shard = shards.get(shardId)
  if (shards.size > (shard === undefined ? 0 : 1))
    refuseStart(
      'This server has several shards, so an option cannot say which one gets the copy',
      'Start without the new option, and run: backpack disk add <directory or URL> --shard <shard>',
    )
  const [leaving] = shard?.leaving ?? []
  if (leaving !== undefined)
    refuseStart(
      `${nameOfStore(snapshot, 'Store', leaving.id)} is being drained`,
      `Start without the new option, and finish with: backpack disk remove ${shellWord(placeOf(leaving, snapshot.dataDirectory ?? '').place)}`,
    )
}

async function joinShard(
  tree: ClusterTree,
  stores: LocalStores,
  options: CopyOptions & { readonly places: readonly string[] },
): Promise<void> {
  const { servers, shards } = await readCluster(tree)
  const members = new Set(
    [...shards.values()].flatMap(({ nodes, leaving = [] }) => [...nodes, ...leaving].map(({ id }) => id)),
  )
  const joining = [...servers.values()].filter(
    ({ id, storeUuid, localDirectory, url }) =>
      !members.has(id) &&
      (storeUuid === undefined || shards.size === 0) &&
      (localDirectory !== undefined || options.places.includes(url)),
  )
  if (joining.length === 0) return
  const shard = shards.get(shardId)
  const nodes = [...(shard?.nodes ?? []), ...joining].map(({ id }) => id)
  const capacityBytes = shard?.capacityBytes ?? Math.max(1, await stores.capacityBytes())
  const request = { id: shardId, nodes, capacityBytes, writable: true }
  if (shard === undefined) await addDiskShard(tree, request)
  else await addShard(tree, { ...request, ifExists: 'update' })
}

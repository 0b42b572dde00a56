// Starts the local stores, and adds the disks and replicas of the options to the model. The model is the only record of them, so leaving
// an option out removes nothing.
import {
  addServer,
  addShard,
  adoptLocalStores,
  type ClusterSnapshot,
  type ClusterTree,
  type LocalStore,
  parseServerUrl,
  readCluster,
  setLocalStores,
  setStoreUuid,
  shardSizeCodec,
  treePaths,
  writeNode,
} from '@backpack/cluster-model'
import { messageOf, type Secret, urlOf } from '@backpack/protocol'
import { HttpNodeClient, type ModelVersion } from '@backpack/store-client'
import { existsSync, realpathSync, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import {
  dataFiles,
  readAddedPlaces,
  readStoreIdentity,
  refuseForeignCopy,
  refuseStart,
  writeAddedPlaces,
} from './data-directory.js'
import { type LocalStores, localStoresIn } from './local-stores.js'
import { refuseForeignReplica } from './takeover/refuse-replaced.js'

const shardId = '1'
const replicaTimeoutMs = 10_000

export interface CopyOptions {
  readonly directory: string
  readonly disks: readonly string[]
  readonly replicas: readonly string[]
  readonly clusterSecret: Secret | undefined
  /** Undefined until the model was first copied to a store. */
  readonly version: ModelVersion | undefined
  readonly storePort: number
  /** Of a new shard. Undefined: it follows the disks. */
  readonly capacityBytes?: number | undefined
  readonly isDevelopment: boolean
}

/** Returns warnings. Throws START_REFUSED, before it changes the model, if an option cannot be applied or a shard has no copy left. */
export async function setUpCopies(
  tree: ClusterTree,
  stores: LocalStores,
  options: CopyOptions,
): Promise<string[]> {
  await adoptEarlierStores(tree, options)
  const snapshot = await readCluster(tree)
  const added = await readAddedPlaces(options.directory)
  const { disks, replicas, replicaUuids, places, warnings } = await findNewCopies(snapshot, added, options)
  const known = localStoresIn({ snapshot })
  const ids = freeIds(snapshot, disks.length + replicas.length)
  const newStores = disks.map((directory, at) => ({
    id: ids[at] as string,
    directory,
    port: 0,
    storeUuid: undefined,
  }))
  for (const store of known) await startOrSkip(stores, store, options)
  refuseShardsWithoutCopy(snapshot, stores)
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
  if (places.some((place) => !added.includes(place)))
    await writeAddedPlaces(options.directory, [...new Set([...added, ...places])])
  return warnings
}

/** Starts only the stores that exist, and records their ports. Throws START_REFUSED if a shard has no copy left. */
export async function startKnownCopies(tree: ClusterTree, stores: LocalStores): Promise<void> {
  const snapshot = await readCluster(tree)
  for (const store of localStoresIn({ snapshot }))
    if (store.storeUuid !== undefined) await startOrSkip(stores, store, { isDevelopment: false })
  refuseShardsWithoutCopy(snapshot, stores)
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

/** One disk that fails must not keep the other from being served. A mistake of the operator, such as a busy port, must. */
async function startOrSkip(
  stores: LocalStores,
  store: LocalStore,
  { isDevelopment }: Pick<CopyOptions, 'isDevelopment'>,
): Promise<void> {
  try {
    await stores.start(store)
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException
    if (
      isDevelopment ||
      ['DIRECTORY_LOCKED', 'EADDRINUSE', 'INVALID_OPTIONS', 'PACKAGE_MISSING'].includes(code)
    )
      throw error
    stores.noteFailure(store.id, error)
  }
}

function refuseShardsWithoutCopy({ shards }: ClusterSnapshot, stores: LocalStores): void {
  for (const { nodes } of shards.values()) {
    const problems = nodes.flatMap(({ id }) => stores.problemOf(id) ?? [])
    if (problems.length === 0 || problems.length < nodes.length) continue
    refuseStart(
      `No copy of the photos is available: ${problems.join('; ')}`,
      'Mount the disk. If it is lost, restore a backup: backpack restore --help',
    )
  }
}

async function findNewCopies(snapshot: ClusterSnapshot, added: readonly string[], options: CopyOptions) {
  const { directory, isDevelopment } = options
  const servers = [...snapshot.servers.values()]
  const wanted = {
    disks: [...new Set(options.disks.map((disk) => resolve(disk)))],
    replicas: [...new Set(options.replicas.map(replicaUrlOf))],
  }
  const inModel = new Set(
    servers.map(({ localDirectory, url }) =>
      localDirectory === undefined ? url : resolve(directory, localDirectory),
    ),
  )
  const places = [...wanted.disks, ...wanted.replicas]
  const warnings = places
    .filter((place) => added.includes(place) && !inModel.has(place))
    .map(
      (place) =>
        `${place} was replaced or removed with backpack-cluster, so its option has no effect. Remove the option`,
    )
  const isNew = (place: string) => !inModel.has(place) && !added.includes(place)
  const [disks, replicas] = [wanted.disks.filter(isNew), wanted.replicas.filter(isNew)]
  if (disks.length + replicas.length > 0) refuseFurtherCopy(snapshot)
  checkDisks(disks, [directory, ...inModel])
  warnings.push(
    ...disks
      .filter(isOnRootDisk)
      .map((disk) => `${disk} is on the root file system, so check whether a disk should be mounted there`),
  )
  const replicaUuids = await checkReplicas(replicas, snapshot, options)
  if (servers.length === 0 && disks.length === 0) {
    disks.push(...(isDevelopment ? ['store-1', 'store-2'] : ['store-1']))
    for (const path of disks.map((disk) => join(directory, disk)))
      if (existsSync(join(path, dataFiles.modelCopy))) refuseForeignCopy(path)
  }
  return { disks, replicas, replicaUuids, places, warnings }
}

function replicaUrlOf(text: string): string {
  const address = parseServerUrl(text)
  if (address === undefined)
    refuseStart(`${text} is not the URL of a replica`, 'Give one such as http://two:10001.')
  return urlOf(address)
}

function refuseFurtherCopy({ shards }: ClusterSnapshot): void {
  const shard = shards.get(shardId)
  if (shards.size > (shard === undefined ? 0 : 1))
    refuseStart(
      'This server has several shards, so an option cannot say which one gets the copy',
      'Add it with `backpack-cluster server add` and `shard add --update`.',
    )
  const [leaving] = shard?.leaving ?? []
  if (leaving !== undefined)
    refuseStart(
      `Server ${leaving.id} is being drained`,
      `Start without the new option, and finish with: backpack-cluster server drain ${leaving.id}`,
    )
}

/** `taken` are the paths that are in use already. */
function checkDisks(disks: readonly string[], taken: readonly string[]): void {
  const seen = new Map(taken.filter((path) => existsSync(path)).map((path) => [realpathSync(path), path]))
  for (const disk of disks) {
    if (statSync(disk, { throwIfNoEntry: false })?.isDirectory() !== true)
      refuseStart(
        `The disk ${disk} is not a directory`,
        'Mount the disk, and create the directory. It is not created for you, because it might end up on the root file system.',
      )
    const twin = seen.get(realpathSync(disk))
    if (twin !== undefined)
      refuseStart(
        `The disk ${disk} is the same directory as ${twin}`,
        'Each copy needs an empty directory of its own.',
      )
    seen.set(realpathSync(disk), disk)
    if (existsSync(join(disk, dataFiles.modelCopy))) refuseForeignCopy(disk)
  }
}

function isOnRootDisk(path: string): boolean {
  return statSync(path).dev === statSync('/').dev
}

/** Returns their UUIDs. A store without the secret would give the photos to everybody. */
async function checkReplicas(
  urls: readonly string[],
  { servers }: ClusterSnapshot,
  options: CopyOptions,
): Promise<string[]> {
  const uuids: string[] = []
  if (urls.length === 0) return uuids
  const secretFile = join(options.directory, dataFiles.clusterSecret)
  const advice = `Copy ${secretFile} to that machine, and run there: backpack serve <directory> --host <address> --cluster-secret-file <copy> --refuse-unsigned-reads`
  const seen = new Map([...servers.values()].map(({ storeUuid, url }) => [storeUuid, url]))
  const client = new HttpNodeClient({ clusterSecret: options.clusterSecret })
  try {
    for (const url of urls) {
      const uuid = await client
        .identify({ id: 'replica', url }, AbortSignal.timeout(replicaTimeoutMs))
        .catch((error: unknown) =>
          refuseStart(
            `The new replica ${url} is unreachable: ${messageOf((error as Error).cause ?? error)}`,
            advice,
          ),
        )
      if (uuid === undefined) refuseStart(`The new replica ${url} does not have the cluster secret`, advice)
      if (seen.has(uuid))
        refuseStart(
          `${url} is the same store as ${seen.get(uuid)}`,
          'To change its address: backpack-cluster server add <id> <url> --update',
        )
      seen.set(uuid, url)
      uuids.push(uuid)
      await refuseForeignReplica({ id: 'replica', url, storeUuid: uuid }, options)
    }
  } finally {
    await client.close()
  }
  return uuids
}

function freeIds({ servers }: ClusterSnapshot, count: number): string[] {
  const highest = Math.max(0, ...[...servers.keys()].map(Number).filter(Number.isSafeInteger))
  return Array.from({ length: count }, (_, at) => String(highest + at + 1))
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
  // The two stores of development share a disk.
  const fitting = Math.floor((await stores.capacityBytes()) / (options.isDevelopment ? nodes.length : 1))
  const capacityBytes = shard?.capacityBytes ?? options.capacityBytes ?? Math.max(1, fitting)
  if (shard === undefined && options.capacityBytes === undefined && !options.isDevelopment) {
    const size = { capacity: capacityBytes, current: 0, follows_disks: true }
    await writeNode(tree, treePaths.shardSize(shardId), shardSizeCodec.encode(size))
  }
  await addShard(tree, { id: shardId, nodes, capacityBytes, ifExists: 'update', writable: true })
}

// Gives a server further stores, as a new shard or as further copies of one. `backpack grow`, `backpack disk` and `start --grow` share it.
//
// A bucket consults all of its shards, so a store must run before its shard is enabled. The steps are therefore: create the stores,
// register them, wait until they run, and only then change the shard. After a kill, the same command continues.
import {
  addCopies,
  addShard,
  addStores,
  type ClusterSnapshot,
  type ClusterTree,
  describeShortfall,
  epochRecordCodec,
  machinesOf,
  readCluster,
  setShardWritable,
  type Shard,
  shardSizeCodec,
  shortfallOf,
  takeLock,
  treePaths,
  writeNode,
} from '@backpack/cluster-model'
import { spaceOf } from '@backpack/system'
import { Store } from '@backpack/store/internal'
import {
  copiesIn,
  findWeakenings,
  hostOf,
  type Layout,
  layoutOf,
  type Place,
  placeOf,
  type Weakening,
  withShard,
} from '@backpack/coordinator/internal'
import { ClusterError } from '@backpack/protocol'
import { join, resolve, sep } from 'node:path'
import { randomUUID } from 'node:crypto'
import { readMember, refuseStart } from '../directory/data-directory.js'
import { refuseInDrill } from '../directory/drill-marker.js'
import { volumeBytesFor } from './inspect-disk.js'
import {
  type CheckedPlace,
  checkEmptyPlaces,
  type PlaceContext,
  warnOfRootDisk,
  warnOfSharedDisk,
} from './check-places.js'

/** Besides one volume, a store keeps this fraction of its disk free. */
const reserveRatio = 0.02
/** The holder of the lock may wait a minute for its new stores. */
const lockMsMax = 90_000

export interface PlaceRequest {
  readonly places: readonly Place[]
  /** The shard that gets the copies. Undefined: a new one. */
  readonly shard?: Shard | undefined
  /** A copy that the shard will lose afterwards. */
  readonly replaced?: string | undefined
  readonly force: boolean
}

export interface PlacePlan {
  readonly shardId: string
  readonly isNewShard: boolean
  readonly places: readonly CheckedPlace[]
  /** In a cluster: the shard takes uploads even if it has fewer copies than the others. */
  readonly enablesAtOnce?: boolean
  readonly after: Layout
  readonly warnings: readonly string[]
}

/** Changes nothing. Throws START_REFUSED. */
export async function planPlaces(
  snapshot: ClusterSnapshot,
  request: PlaceRequest,
  context: PlaceContext,
): Promise<PlacePlan> {
  const member = readMember(context.directory)
  if (member !== undefined) return planOnMember(snapshot, request, { ...context, host: member.machine.host })
  const { places, shard, replaced, force } = request
  if (places.some(({ isLocal }) => !isLocal)) refuseInDrill(context.directory, 'has no replicas')
  const before = layoutOf(snapshot, context.directory)
  const shardId = shard?.id ?? findUnfinished(snapshot, places, before) ?? nextId(snapshot.shards.keys())
  if (shard === undefined && before.has(shardId))
    return { shardId, isNewShard: true, places: [], after: before, warnings: [] }
  const checked = await checkEmptyPlaces(places, snapshot, context)
  const copies = [...(before.get(shardId) ?? []).filter(({ place }) => place !== replaced), ...places]
  const warnings = [
    ...acceptWeakenings(findWeakenings(before, shardId, copies), force),
    ...(await warnOfSharedDisk(copies)),
    ...(await warnOfRootDisk(places)),
  ]
  const after = withShard(before, shardId, copies)
  return { shardId, isNewShard: shard === undefined, places: checked, after, warnings }
}

/** Without a shard, the places get the first one that this machine lacks, or else a new one. */
async function planOnMember(
  snapshot: ClusterSnapshot,
  { places, replaced, force, ...request }: PlaceRequest,
  context: PlaceContext & { readonly host: string },
): Promise<PlacePlan> {
  const replica = places.find(({ isLocal }) => !isLocal)
  if (replica !== undefined)
    refuseStart(
      `A cluster has no replicas such as ${replica.place}`,
      'Run `backpack start` with --zookeeper on that machine instead.',
    )
  const before = layoutOf(snapshot, context.directory)
  const shards = [...snapshot.shards.values()]
  const placesOf = ({ nodes }: Shard) => nodes.map((node) => placeOf(node, context.directory))
  const ownOf = (shard: Shard) => placesOf(shard).flatMap(({ place, isLocal }) => (isLocal ? place : []))
  const repeated = shards.find(
    (each) => each.isWaiting && ownOf(each).join() === places.map(({ place }) => place).join(),
  )
  if (request.shard === undefined && repeated !== undefined)
    return {
      shardId: repeated.id,
      isNewShard: true,
      places: [],
      after: before,
      warnings: [],
      enablesAtOnce: force,
    }
  const lacking = shards.filter((each) => ownOf(each).length === 0)
  const shard = request.shard ?? lacking.find(({ isWaiting }) => !isWaiting) ?? lacking[0]
  const shardId = shard?.id ?? nextId(snapshot.shards.keys())
  const checked = await checkEmptyPlaces(places, snapshot, context)
  const kept = (shard === undefined ? [] : placesOf(shard)).filter(({ place }) => place !== replaced)
  const copies = [...kept, ...places.map((place) => ({ ...place, machine: context.host }))]
  const isEnough =
    new Set(copies.map(hostOf)).size >= machinesOf(snapshot).length && copies.length >= copiesIn(before)
  const after = before.has(shardId) || isEnough || force ? withShard(before, shardId, copies) : before
  const isGiven = ({ place }: Place) => !place.startsWith(join(resolve(context.directory), sep))
  const warnings = [...(await warnOfSharedDisk(copies)), ...(await warnOfRootDisk(places.filter(isGiven)))]
  const enablesAtOnce = force && request.shard === undefined
  return { shardId, isNewShard: shard === undefined, places: checked, after, warnings, enablesAtOnce }
}

/** Keeps other members from adding disks meanwhile. A server needs no lock. Throws EDIT_LOCKED and the errors of the tree. */
export async function withMachinesLock<Result>(
  tree: ClusterTree,
  signal: AbortSignal | undefined,
  work: () => Promise<Result>,
): Promise<Result> {
  if (tree.machine === undefined) return work()
  const request = { path: treePaths.machinesLock, data: Buffer.from(randomUUID()), waitMs: lockMsMax, signal }
  const lock = await takeLock(tree, request)
  if (lock === undefined)
    throw new ClusterError(
      'EDIT_LOCKED',
      'Another machine is joining the cluster or adding a disk. Try again when it has finished',
    )
  try {
    return await work()
  } finally {
    await lock.release()
  }
}

/** Enables the new shards of a cluster that have their copies by now. Returns warnings. */
export async function enableWaitingShards(tree: ClusterTree): Promise<string[]> {
  const snapshot = await readCluster(tree)
  const warnings: string[] = []
  for (const shard of [...snapshot.shards.values()].filter(({ isWaiting }) => isWaiting)) {
    const needed = describeShortfall(shortfallOf(await readCluster(tree), shard))
    if (needed === undefined) warnings.push(...(await enableShard(tree, shard.id)))
    else warnings.push(`Shard ${shard.id} takes no uploads until it has ${needed}`)
  }
  return warnings
}

/** Returns them as warnings if `force` is set. Otherwise throws START_REFUSED. */
export function acceptWeakenings(weakenings: readonly Weakening[], force: boolean): string[] {
  if (weakenings.length > 0 && !force)
    refuseStart(
      weakenings.map(({ planned }) => planned).join('.\n'),
      'Nothing was changed. Give other or further places, or accept this with --force of `backpack grow` or `backpack disk`.',
    )
  return weakenings.map(({ accepted }) => accepted)
}

/** A shard in exactly these places that an interrupted command has not enabled. */
function findUnfinished({ shards }: ClusterSnapshot, places: readonly Place[], layout: Layout) {
  const keyOf = (copies: readonly Place[] = []) => JSON.stringify(copies.map(({ place }) => place))
  return [...shards.values()].find(
    ({ id, readOnly, currentBytes }) =>
      readOnly && currentBytes === 0 && keyOf(layout.get(id)) === keyOf(places),
  )?.id
}

/** `whenRunning` resolves when the server, if it runs, uses the stores with these ids. Returns warnings. */
export async function applyPlaces(
  tree: ClusterTree,
  { shardId, isNewShard, places, enablesAtOnce }: PlacePlan,
  whenRunning: (ids: readonly string[]) => Promise<void>,
): Promise<string[]> {
  const freeIds = await freeServerIds(tree, places.length)
  const stores = []
  for (const [at, { id = freeIds[at] as string, place, isLocal, storeUuid }] of places.entries()) {
    const isRegistered = id !== freeIds[at]
    stores.push({
      id,
      place,
      isLocal,
      storeUuid: isLocal && !isRegistered ? await createStore(place) : storeUuid,
    })
  }
  await addStores(
    tree,
    stores.filter(({ id }) => freeIds.includes(id)),
  )
  const ids = stores.map(({ id }) => id)
  await whenRunning(ids)
  if (!isNewShard) {
    // Otherwise the empty stores of a member would count as complete until a replicator has seen them.
    for (const id of tree.machine === undefined ? [] : ids)
      await writeNode(
        tree,
        `${treePaths.lineage}/${id}`,
        epochRecordCodec.encode({ problem: 'new', sinceMs: Date.now() }),
      )
    await addCopies(tree, { id: shardId, nodes: ids })
  } else if (ids.length > 0) {
    const capacityBytes = await estimateRoom(places)
    await addDiskShard(tree, { id: shardId, nodes: ids, capacityBytes })
  }
  if (tree.machine !== undefined && enablesAtOnce !== true) return enableWaitingShards(tree)
  return isNewShard || enablesAtOnce === true ? enableShard(tree, shardId) : []
}

/** Returns warnings. */
async function enableShard(tree: ClusterTree, shardId: string): Promise<string[]> {
  await setShardWritable(tree, { id: shardId, writable: true })
  return [...(await readCluster(tree)).buckets.values()].flatMap(({ name, shards }) =>
    shards.some(({ id }) => id === shardId)
      ? []
      : `Bucket ${name} does not use the new space by itself. To let it: backpack bucket grow ${name} ${shardId}`,
  )
}

/** Adds a shard whose capacity follows its disks. */
export async function addDiskShard(
  tree: ClusterTree,
  shard: { id: string; nodes: readonly string[]; capacityBytes: number; writable?: boolean },
): Promise<void> {
  const size = { capacity: shard.capacityBytes, current: 0, follows_disks: true }
  await writeNode(tree, treePaths.shardSize(shard.id), shardSizeCodec.encode(size))
  await addShard(tree, { ...shard, ifExists: 'refuse' })
}

/** What the smallest local disk can take. The coordinator corrects it when the stores report their space. */
export async function estimateRoom(places: readonly Place[]): Promise<number> {
  const rooms = await Promise.all(places.flatMap(({ place, isLocal }) => (isLocal ? roomOf(place) : [])))
  return Math.max(1, rooms.length === 0 ? 0 : Math.min(...rooms))
}

/** The free space of a local disk, less the default reserve of a store. */
export async function roomOf(path: string): Promise<number> {
  const { freeBytes, totalBytes } = await spaceOf(path)
  return Math.max(0, Math.floor(freeBytes - reserveRatio * totalBytes - (await volumeBytesFor(path))))
}

/** With its UUID in the model, an unmounted disk is recognised even before the server has first opened it. */
async function createStore(path: string): Promise<string | undefined> {
  await using store = await Store.open({ path, ballast: false })
  return store.uuid
}

/** The id of a removed store is not used again while its epoch record exists. */
export async function freeServerIds(tree: ClusterTree, count: number): Promise<string[]> {
  const used = [
    ...(await readCluster(tree)).servers.keys(),
    ...((await tree.children(treePaths.lineage)) ?? []),
  ]
  const first = Number(nextId(used))
  return Array.from({ length: count }, (_, at) => String(first + at))
}

function nextId(ids: Iterable<string>): string {
  return String(Math.max(0, ...[...ids].map(Number).filter(Number.isSafeInteger)) + 1)
}

// Recognises the stores of a server by their UUIDs when their disks are mounted at other paths, and records those. No file of a store
// changes, and one write of the model records all moves, so a start that is killed can be repeated.
import {
  type ClusterSnapshot,
  type ClusterTree,
  ignoreUnreadable,
  loadModel,
  moveLocalStores,
  readCluster,
  readDiskRecords,
} from '@backpack/cluster-model'
import { compareVersions, type ModelVersion, readModelCopy } from '@backpack/store-client'
import { shellWord } from '@backpack/system'
import { realpath } from 'node:fs/promises'
import { isAbsolute, join, resolve, sep } from 'node:path'
import {
  dataFiles,
  readAddedPlaces,
  readMember,
  readStoreIdentity,
  refuseStart,
} from '../directory/data-directory.js'
import { refuseForeignCopy } from '../directory/prepare-directory.js'
import { refuseSupersedingStore } from '../takeover/refuse-replaced.js'
import { localStoresIn } from './local-stores.js'

interface ServerDirectory {
  /** The data directory. */
  readonly directory: string
  readonly version: ModelVersion | undefined
}

interface RecordedStore {
  readonly id: string
  readonly storeUuid: string | undefined
  /** As the model has it. */
  readonly directory: string
  readonly path: string
}

interface Move {
  readonly store: RecordedStore
  readonly to: string
}

/**
 * Looks for each store that is not in its place: in the `given` directories, in the places of the other stores, and in the data
 * directory. Call it before a store is opened. Returns what it has recorded, as sentences. Throws START_REFUSED, and then moves nothing.
 */
export async function recordMovedDisks(
  tree: ClusterTree,
  given: readonly string[],
  context: ServerDirectory,
): Promise<string[]> {
  const stores = recordedStores(await readCluster(tree), context.directory)
  const moves = await findMoves(stores, given, context.directory)
  if (moves.length === 0) return []
  const records = await readDiskRecords(tree).catch(ignoreUnreadable)
  for (const move of moves) {
    const leavesOlderCopy = records?.[move.store.id]?.doubt?.kind === 'lacking'
    await checkOwnership(move, stores, { ...context, leavesOlderCopy })
  }
  const displaced = displace(stores, moves)
  // A relative directory stays relative, so that it still moves with the data directory.
  const directoryOf = (to: string) => stores.find(({ path }) => path === to)?.directory ?? to
  const all = [...moves, ...displaced]
  await moveLocalStores(tree, new Map(all.map(({ store, to }) => [store.id, directoryOf(to)])))
  return [
    ...moves.map(
      ({ store, to }) => `The disk that was at ${store.path} is now at ${to}. The new path is recorded`,
    ),
    ...displaced.map(
      ({ store, to }) => `The disk that was at ${store.path} is missing, and is now expected at ${to}`,
    ),
  ]
}

/** For commands that need an empty directory. Throws START_REFUSED if `path` has a store that the server has recorded elsewhere. */
export async function refuseMovedDisk(
  path: string,
  snapshot: Pick<ClusterSnapshot, 'servers'>,
  directory: string,
): Promise<void> {
  const store = await storeAt(path, recordedStores(snapshot, directory))
  if (store === undefined || (await isSameDirectory(store.path, path))) return
  if (await mayBeInPlace(store)) refuseCopy(path, store)
  refuseStart(
    `${path} is the disk that was at ${store.path}`,
    `Nothing needs to be replaced. To record its new path, restart the server with: --disk ${shellWord(path)}`,
  )
}

function recordedStores(snapshot: Pick<ClusterSnapshot, 'servers'>, directory: string): RecordedStore[] {
  return localStoresIn({ snapshot }).map((store) => ({ ...store, path: resolve(directory, store.directory) }))
}

async function findMoves(
  stores: readonly RecordedStore[],
  given: readonly string[],
  directory: string,
): Promise<Move[]> {
  const absent: RecordedStore[] = []
  for (const store of stores) if (!(await mayBeInPlace(store))) absent.push(store)
  const added = await readAddedPlaces(directory)
  const guessed = absent.flatMap((store) => [store.path, ...pathsAfterMoving(directory, store)])
  const unfilled = stores.flatMap(({ storeUuid, path }) => (storeUuid === undefined ? path : []))
  const moves: Move[] = []
  for (const path of new Set([...given, ...guessed, ...unfilled])) {
    const store = await storeAt(path, stores)
    if (store === undefined || (await isSameDirectory(store.path, path))) continue
    if (!absent.includes(store)) {
      // The server goes on without a disk that is wrong, and ignores an option that is left over.
      const isKnown = added.includes(path) || stores.some((other) => other.path === path)
      if (given.includes(path) && !isKnown) refuseCopy(path, store)
      continue
    }
    const twin = moves.find((move) => move.store === store)
    if (twin === undefined) moves.push({ store, to: path })
    else if (!(await isSameDirectory(twin.to, path)))
      refuseStart(
        `${twin.to} and ${path} both have the store that was at ${store.path}, so one is a copy`,
        'Unmount or rename the one that is outdated, and start again.',
      )
  }
  return moves
}

/** Where a disk would be if it was inside the data directory, and has moved with that. The former path of the directory is not recorded. */
function pathsAfterMoving(directory: string, store: RecordedStore): string[] {
  const parts = isAbsolute(store.directory) ? store.path.split(sep).slice(2) : []
  return parts.map((_part, at) => resolve(directory, ...parts.slice(at)))
}

async function storeAt(path: string, stores: readonly RecordedStore[]): Promise<RecordedStore | undefined> {
  const uuid = (await readStoreIdentity(path))?.uuid
  return uuid === undefined ? undefined : stores.find(({ storeUuid }) => storeUuid === uuid)
}

/** A store whose identity cannot be read may be the original. */
async function mayBeInPlace({ path, storeUuid }: RecordedStore): Promise<boolean> {
  const found = await readStoreIdentity(path)
  return storeUuid === undefined || (found !== undefined && (found.uuid ?? storeUuid) === storeUuid)
}

async function isSameDirectory(one: string, other: string): Promise<boolean> {
  const real = (path: string) => realpath(path).catch(() => path)
  return one === other || (await real(one)) === (await real(other))
}

function refuseCopy(path: string, original: RecordedStore): never {
  refuseStart(
    `${path} has a copy of the store in ${original.path}, which is still in place`,
    `To add a disk, give an empty directory. To use this copy instead, make it while the server is stopped, unmount or rename ${original.path}, and start with: --disk ${shellWord(path)}`,
  )
}

/** The UUID alone does not show that the store is still this server's: a takeover keeps it, and so does a copy of the files. */
async function checkOwnership(
  { store, to }: Move,
  stores: readonly RecordedStore[],
  { directory, version, leavesOlderCopy }: ServerDirectory & { readonly leavesOlderCopy: boolean },
): Promise<void> {
  const held = await readModelCopy(to).catch(() => undefined)
  // The UUID is enough for a member, which has no takeover.
  if (typeof held !== 'object' || readMember(directory) !== undefined) return
  if (version === undefined || compareVersions(held, version) === 'foreign') return refuseForeignCopy(to)
  await refuseSupersedingStore(to, { directory, version })
  // A store that was copied from A to B leaves an original in A, whose model never learns of B. If B is not mounted one day, an
  // option that still names A must not bring that original back, unless B has turned out to be an older copy.
  if (leavesOlderCopy) return
  const ownPath =
    held.nodes === null ? undefined : loadModel(held.nodes).servers.get(store.id)?.local?.directory
  if (ownPath !== undefined && resolve(directory, ownPath) === to && !stores.some(({ path }) => path === to))
    refuseStart(
      `${to} was left behind when its store moved to ${store.path}, and lacks what was stored since`,
      `Mount ${store.path}, and pass that with --disk instead. If it is lost, remove ${join(to, dataFiles.modelCopy)} to go on with the older state.`,
    )
}

/** No two stores may have one path, so a missing disk whose place was taken gets one that has become free. */
function displace(stores: readonly RecordedStore[], moves: readonly Move[]): Move[] {
  const isTaken = (path: string) => moves.some(({ to }) => to === path)
  const free = moves.flatMap(({ store }) => (isTaken(store.path) ? [] : store.path))
  const displaced = stores.filter(
    (store) => isTaken(store.path) && !moves.some((move) => move.store === store),
  )
  return displaced.map((store, at) => {
    // A new store would be created in the free place, which is probably an empty mount point.
    if (store.storeUuid === undefined)
      refuseStart(
        `${store.path} should be a new, empty disk, but has another disk of this server`,
        'Mount each disk where `backpack disk list` shows it, and start again.',
      )
    return { store, to: free[at] as string }
  })
}

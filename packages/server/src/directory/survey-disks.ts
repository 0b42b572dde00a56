// Finds the disks of a server without its data directory, and tells which are current. A disk that was unmounted has not heard that it
// is outdated, so only the copies of the model on the other disks can tell. See docs/design/formats/model-copy.md.
import { loadModel } from '@backpack/cluster-model'
import { urlOf } from '@backpack/protocol'
import { compareVersions, type ModelCopy, readModelCopy } from '@backpack/store-client'
import { shellWord, within } from '@backpack/system'
import { isAbsolute, join, relative, resolve } from 'node:path'
import { dataFiles, isPresent, readStoreIdentity } from './data-directory.js'

/** A disk that does not respond in this time counts as missing. */
const readMsMax = 15_000

interface RecordedStore {
  readonly uuid: string | undefined
  readonly shardId: string | undefined
  /** A URL, or a directory. That is relative if it is in a data directory whose path is unknown. */
  readonly place: string
}

interface Disk {
  /** Absolute. */
  readonly path: string
  readonly uuid: string
  readonly copy: ModelCopy
  /** The stores that its copy lists. */
  readonly stores: readonly RecordedStore[]
  readonly isDataDirectory: boolean
}

export interface SurveyedDisk extends Disk {
  /** Undefined if the newest copy has it in no shard. */
  readonly shardId: string | undefined
  /** Why it may lack photos, as the rest of a sentence about it. Undefined if no visible disk knows a reason. */
  readonly lack: string | undefined
}

export interface DiskSurvey {
  /** The given disks come first. */
  readonly disks: readonly SurveyedDisk[]
  /** The newest copy of the model. */
  readonly newest: ModelCopy | undefined
  /** The places of the stores that could not be read. */
  readonly unseen: readonly string[]
  /** The stores that may have writes that a promoted sibling lacks. */
  readonly unmerged: readonly RecordedStore[]
  /** The path of a disk that has already taken over, and is the data directory of the newest server. */
  readonly successor: string | undefined
  /** Names the best visible disk of each shard. */
  readonly takeoverCommand: string
}

/** Reads the `given` disks and all that their copies lead to, if they belong to the server of the first. It opens no store. */
export async function surveyDisks(given: readonly string[]): Promise<DiskSurvey> {
  const disks: Disk[] = []
  const tried = new Set<string>()
  let newest: Disk | undefined
  let paths = given.map((path) => resolve(path))
  while (paths.length > 0) {
    for (const path of paths) tried.add(path)
    const reads = [...new Set(paths)].map((path) => within(readMsMax, readDisk(path)).catch(() => undefined))
    for (const disk of await Promise.all(reads)) {
      if (disk === undefined || (newest && compareVersions(disk.copy, newest.copy) === 'foreign')) continue
      disks.push(disk)
      if (newest === undefined || isOlder(newest, disk)) newest = disk
    }
    const places = disks.flatMap(({ stores }) => stores.map(({ place }) => place))
    paths = places.filter((place) => isAbsolute(place) && !tried.has(place))
  }
  const judged = newest === undefined ? [] : disks.map((disk) => judge(disk, newest, disks))
  const best = bestOfEachShard(judged, newest?.copy)
  const advised = best.length > 0 ? best : given.slice(0, 1)
  const unseen = (newest?.stores ?? []).filter(
    ({ uuid, shardId }) => shardId !== undefined && !disks.some((disk) => disk.uuid === uuid),
  )
  return {
    disks: judged,
    newest: newest?.copy,
    unseen: unseen.map(({ place }) => place),
    unmerged: (newest?.stores ?? []).filter(({ uuid = '' }) => newest?.copy.unmergedStores?.includes(uuid)),
    successor: disks.find(
      ({ isDataDirectory, copy }) => isDataDirectory && copy.history.length === newest?.copy.history.length,
    )?.path,
    takeoverCommand: `backpack takeover ${advised.map((path) => shellWord(path)).join(' ')}`,
  }
}

/** Without a current disk, the best is the one that was current last. An outdated disk can have the newest model all the same. */
function bestOfEachShard(disks: readonly SurveyedDisk[], newest: ModelCopy | undefined): string[] {
  const currentUntilMs = ({ lack, uuid, copy }: SurveyedDisk) =>
    lack === undefined ? Infinity : (copy.outdatedStores?.[uuid] ?? newest?.outdatedStores?.[uuid] ?? 0)
  return [...new Set(disks.flatMap(({ shardId }) => shardId ?? []))].map((id) => {
    const all = disks.filter(({ shardId }) => shardId === id)
    const latestMs = Math.max(...all.map(currentUntilMs))
    const candidates = all.filter((disk) => currentUntilMs(disk) === latestMs)
    return candidates.reduce((best, next) => (isOlder(best, next) ? next : best)).path
  })
}

async function readDisk(path: string): Promise<Disk | undefined> {
  const copy = await readModelCopy(path)
  const uuid = (await readStoreIdentity(path))?.uuid
  if (typeof copy !== 'object' || copy.nodes === null || uuid === undefined) return undefined
  const { servers, shards } = loadModel(copy.nodes)
  // Only a store inside the data directory shows where that is.
  const own = [...servers.values()].find((entry) => entry.store_uuid === uuid)?.local?.directory
  const locate = (directory: string) =>
    own === undefined || isAbsolute(own) || isAbsolute(directory)
      ? directory
      : resolve(path, relative(own, directory))
  const stores = [...servers].map(([id, entry]) => ({
    uuid: entry.store_uuid,
    shardId: [...shards].find(([, { nodes, leaving = [] }]) => [...nodes, ...leaving].includes(id))?.[0],
    place: entry.local === undefined ? urlOf(entry) : locate(entry.local.directory),
  }))
  return { path, uuid, copy, stores, isDataDirectory: await isPresent(join(path, dataFiles.model)) }
}

function isOlder(disk: Disk, other: Disk): boolean {
  return compareVersions(disk.copy, other.copy) === 'older'
}

function judge(disk: Disk, newest: Disk, disks: readonly Disk[]): SurveyedDisk {
  const { uuid } = disk
  const shardId = newest.stores.find((store) => store.uuid === uuid)?.shardId
  const withLack = (lack: string | undefined) => ({ ...disk, shardId, lack })
  if (shardId === undefined) return withLack('is in no shard of its server')
  const twin = disks.find((other) => other.uuid === uuid && isOlder(disk, other))
  if (twin !== undefined) return withLack(`is an earlier copy of ${twin.path}`)
  // Its own copy counts too, because the disk may have been set back to a time before it caught up.
  const copies = [newest.copy, disk.copy]
  if (copies.some(({ outdatedStores }) => outdatedStores?.[uuid] !== undefined))
    return withLack('has missed writes')
  const isIncomplete = copies.some(({ incompleteStores }) => incompleteStores.includes(uuid))
  return withLack(isIncomplete ? 'was still being filled or compared' : undefined)
}

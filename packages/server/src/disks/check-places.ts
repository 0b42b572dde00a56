// Checks the directories and replicas that are about to get a copy. Everything here throws START_REFUSED, and changes nothing.
import { type ClusterSnapshot, lineageReportSchema, parseServerUrl } from '@backpack/cluster-model'
import { lineageTarget, messageOf, type Secret, urlOf } from '@backpack/protocol'
import { HttpNodeClient, type ModelVersion } from '@backpack/store-client'
import { type Place, placeOf } from '@backpack/coordinator/internal'
import { type DiskLocation, identifyDisk, locateDisks, sharingOf, within } from '@backpack/system'
import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs'
import { join, resolve, sep } from 'node:path'
import { dataFiles, entriesOf, refuseStart } from '../directory/data-directory.js'
import { describeForeignCopy, keepFilesAdvice, refuseForeignCopy } from '../directory/prepare-directory.js'
import { refuseForeignReplica } from '../takeover/refuse-replaced.js'
import { refuseMovedDisk } from './moved-disks.js'

const replicaTimeoutMs = 10_000
/** A warning is not worth waiting for a disk that hangs. */
const identifyMsMax = 5_000

export interface PlaceContext {
  /** The data directory. */
  readonly directory: string
  readonly clusterSecret: Secret | undefined
  /** Undefined until the model was first copied to a store. */
  readonly version: ModelVersion | undefined
}

export interface CheckedPlace extends Place {
  /** The UUID of a replica. */
  readonly storeUuid?: string | undefined
  /** Set if an interrupted command has already registered the place. */
  readonly id?: string | undefined
}

export function parsePlace(text: string): Place {
  return text.includes('://')
    ? { place: replicaUrlOf(text), isLocal: false }
    : { place: resolve(text), isLocal: true }
}

export function replicaUrlOf(text: string): string {
  const address = parseServerUrl(text)
  if (address === undefined)
    refuseStart(`${text} is not the URL of a replica`, 'Give one such as http://two:10001.')
  return urlOf(address)
}

/** Accepts only places that belong to no shard and have no photos. */
export async function checkEmptyPlaces(
  places: readonly Place[],
  snapshot: Pick<ClusterSnapshot, 'servers' | 'shards'>,
  context: PlaceContext,
): Promise<CheckedPlace[]> {
  const { directory } = context
  const inShards = [...snapshot.shards.values()].flatMap(({ nodes, leaving = [] }) => [...nodes, ...leaving])
  const taken = inShards.map((node) => placeOf(node, directory).place)
  for (const [at, { place }] of places.entries()) {
    if (places.findIndex((other) => other.place === place) < at)
      refuseStart(`${place} is given twice`, 'Each copy needs a place of its own.')
    if (taken.includes(place))
      refuseStart(
        `${place} is in use`,
        'Give an empty directory, or the URL of an empty store. `backpack disk list` shows those in use.',
      )
  }
  const registered = [...snapshot.servers.values()]
  const idOf = (place: string) => registered.find((node) => placeOf(node, directory).place === place)?.id
  const disks = places.flatMap(({ place, isLocal }) => (isLocal ? place : []))
  const urls = places.flatMap(({ place, isLocal }) => (isLocal ? [] : place))
  for (const disk of disks) await refuseMovedDisk(disk, snapshot, directory)
  for (const disk of disks) if (existsSync(disk)) refuseNested(disk, [...taken, ...disks], directory)
  for (const disk of disks) await requireEmpty(disk, { isRegistered: idOf(disk) !== undefined })
  checkDisks(disks, [directory, ...taken], { mayHaveModel: true })
  const others = new Map([...snapshot.servers].filter(([, { url }]) => !urls.includes(url)))
  const uuids = await checkReplicas(urls, { servers: others }, context)
  for (const url of urls)
    if (!(await isEmptyStore(url, context.clusterSecret)))
      refuseStart(
        `The replica ${url} is not empty`,
        'Keep its files, and start its `backpack serve` with another, empty directory.',
      )
  return places.map((each) => ({ ...each, storeUuid: uuids[urls.indexOf(each.place)], id: idOf(each.place) }))
}

/** A store that was never written to counts as empty, so that an interrupted command can be repeated. */
async function requireEmpty(disk: string, { isRegistered }: { isRegistered: boolean }): Promise<void> {
  if (statSync(disk, { throwIfNoEntry: false })?.isDirectory() !== true) return
  const entries = entriesOf(disk)
  if (entries.length === 0) return
  if (!isRegistered && entries.includes(dataFiles.modelCopy)) await refuseForeignCopy(disk)
  if (!entries.includes(dataFiles.store) || hasVolumes(disk))
    refuseStart(
      `${disk} is not empty: it has ${entries[0]}`,
      'Keep its files. Give an empty directory on the new disk.',
    )
}

/** A store creates its first volume with its first photo. */
export function hasVolumes(path: string): boolean {
  const folder = join(path, 'volumes')
  return existsSync(folder) && readdirSync(folder).some((name) => name.endsWith('.volume'))
}

/** After a takeover, the data directory is a store too, and may still be the parent of others. */
function refuseNested(disk: string, stores: readonly string[], directory: string): void {
  const outer = stores.find(
    (store) =>
      store !== resolve(directory) &&
      existsSync(store) &&
      realpathSync(disk).startsWith(join(realpathSync(store), sep)),
  )
  if (outer !== undefined)
    refuseStart(`${disk} is inside the disk ${outer}`, 'Give an empty directory beside it.')
}

/** False also if it does not respond. */
async function isEmptyStore(url: string, clusterSecret: Secret | undefined): Promise<boolean> {
  await using client = new HttpNodeClient({ clusterSecret })
  const report = await client
    .getJson({ id: 'replica', url }, lineageTarget, AbortSignal.timeout(replicaTimeoutMs))
    .catch(() => undefined)
  return lineageReportSchema.safeParse(report).data?.isEmpty === true
}

/** `taken` are the paths that are in use already. */
export function checkDisks(
  disks: readonly string[],
  taken: readonly string[],
  { mayHaveModel = false } = {},
): void {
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
    if (!mayHaveModel && existsSync(join(disk, dataFiles.modelCopy)))
      refuseStart(describeForeignCopy(disk), keepFilesAdvice)
  }
}

export async function warnOfRootDisk(places: readonly Place[]): Promise<string[]> {
  const [root, ...disks] = await locateLocal([{ place: '/', isLocal: true }, ...places])
  return disks
    .filter(({ pool }) => pool !== undefined && pool === root?.pool)
    .map(
      ({ place }) => `${place} is on the root file system, so check whether a disk should be mounted there`,
    )
}

/** `copies` are those of one shard. A missing disk shares nothing. */
export async function warnOfSharedDisk(copies: readonly Place[]): Promise<string[]> {
  const disks = await locateLocal(copies)
  return disks.flatMap((disk, at) => {
    for (const twin of disks.slice(0, at).reverse()) {
      const sharing = sharingOf([twin, disk])
      if (sharing.kind === 'pool' || sharing.kind === 'device')
        return `${twin.place} and ${disk.place} are on the same ${sharing.noun}, so one failure can destroy both copies`
    }
    return []
  })
}

async function locateLocal(places: readonly Place[]): Promise<(Place & DiskLocation)[]> {
  const identified = places
    .filter(({ isLocal }) => isLocal)
    .map(async (each) => ({ ...each, disk: await within(identifyMsMax, identifyDisk(each.place)) }))
  return locateDisks(await Promise.all(identified))
}

/** Returns their UUIDs. A store without the secret would give the photos to everybody. */
export async function checkReplicas(
  urls: readonly string[],
  { servers }: Pick<ClusterSnapshot, 'servers'>,
  context: PlaceContext,
): Promise<string[]> {
  const uuids: string[] = []
  if (urls.length === 0) return uuids
  const secretFile = join(context.directory, dataFiles.clusterSecret)
  const advice = `Copy ${secretFile} to that machine, and run there: backpack serve <directory> --host <address> --cluster-secret-file <copy> --refuse-unsigned-reads`
  const seen = new Map([...servers.values()].map(({ storeUuid, url }) => [storeUuid, url]))
  await using client = new HttpNodeClient({ clusterSecret: context.clusterSecret })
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
        `To change its address: backpack disk set-url ${seen.get(uuid)} ${url}`,
      )
    seen.set(uuid, url)
    uuids.push(uuid)
    await refuseForeignReplica({ id: 'replica', url, storeUuid: uuid }, context)
  }
  return uuids
}

// The directories that a restore writes to, and what an interrupted restore has left in them.
import { volumesDirectory } from '@backpack/store/internal'
import { formatBytes, identifyDisk, spaceOf } from '@backpack/system'
import { rm } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { dataFiles, entriesOf } from '../directory/data-directory.js'
import { type BackupContents, readManifest, totalsOf } from './manifest.js'
import { refuse } from './problems.js'
import { directoryFiles } from './volumes/directory-files.js'

/** The directory of each shard's store, in the order of the shards. Without disks, it is relative to the data directory. */
export async function placeStores(contents: BackupContents, disks: readonly string[]): Promise<string[]> {
  const diskOfShard = await spreadShards(contents, disks)
  return contents.shards.map(({ id }, at) =>
    contents.isSingleStore ? '.' : join(diskOfShard.get(id) ?? '', storeNameOf(at)),
  )
}

/** Returns what an interrupted restore has written. Refuses a directory with anything else. */
export async function findUnfinished(directory: string): Promise<string[]> {
  const entries = entriesOf(directory)
  const isUnfinished =
    entries.includes(dataFiles.backup) &&
    (await readManifest(directoryFiles(directory)))?.state === 'restoring'
  // A single store that has run since has further files.
  const isOwn = (name: string) =>
    /^(?:store-\d+|volumes|queue|marks|cluster-audit-\d+\.jsonl|(?:store|history|images)\.json(?:\.tmp)?)$/.test(
      name,
    ) || name.startsWith(dataFiles.model)
  const foreign = entries.find((name) => !isUnfinished || !(isOwn(name) || name === dataFiles.backup))
  if (foreign !== undefined)
    refuse(
      `${directory} is not empty: it has ${foreign}`,
      'Restore to a new or empty directory. Nothing is ever overwritten.',
    )
  return entries.filter(isOwn)
}

/** Removes what an interrupted restore has written, except the volumes of `stores`, which are absolute paths. */
export async function removeAllButVolumes(directory: string, stores: readonly string[]): Promise<void> {
  const kept = stores.map((store) => volumesDirectory(store))
  for (const name of await findUnfinished(directory)) {
    const path = resolve(directory, name)
    const entries = stores.includes(path) ? entriesOf(path).map((each) => join(path, each)) : [path]
    for (const entry of entries) if (!kept.includes(entry)) await rm(entry, { recursive: true })
  }
}

function storeNameOf(shardAt: number): string {
  return `store-${shardAt + 1}`
}

/**
 * The disk of each shard: the largest shard first, each on the disk with the most room left. A shard that an interrupted restore has begun
 * stays on its disk if the rest fits. Empty without disks.
 */
async function spreadShards(
  { shards }: BackupContents,
  disks: readonly string[],
): Promise<Map<string, string>> {
  if (disks.length === 0) return new Map()
  const pools = new Map<string, number>()
  const rooms: { path: string; pool: string; ownBytes: number; takenBytes: number }[] = []
  for (const path of disks) {
    const pool = (await identifyDisk(path))?.pool ?? path
    const { freeBytes } = await spaceOf(path)
    pools.set(pool, Math.max(freeBytes, pools.get(pool) ?? 0))
    rooms.push({ path, pool, ownBytes: freeBytes, takenBytes: 0 })
  }
  // A directory has less room than its pool if it has a quota.
  const roomOf = ({ pool, ownBytes, takenBytes }: (typeof rooms)[number]) =>
    Math.min(pools.get(pool) ?? 0, ownBytes - takenBytes)
  const sizes = await Promise.all(
    shards.map(async (shard, at) => ({
      id: shard.id,
      ...totalsOf({ shards: [shard] }),
      ...(await findBegun(storeNameOf(at), disks)),
    })),
  )
  const chosen = new Map<string, string>()
  const take = (id: string, disk: (typeof rooms)[number], bytes: number) => {
    disk.takenBytes += bytes
    pools.set(disk.pool, (pools.get(disk.pool) ?? 0) - bytes)
    chosen.set(id, disk.path)
  }
  for (const { id, sizeBytes, begunOn, begunBytes } of sizes) {
    const disk = rooms.find(({ path }) => path === begunOn)
    const restBytes = Math.max(0, sizeBytes - begunBytes)
    if (disk !== undefined && roomOf(disk) >= restBytes) take(id, disk, restBytes)
  }
  for (const { id, sizeBytes } of sizes.sort((one, other) => other.sizeBytes - one.sizeBytes)) {
    if (chosen.has(id)) continue
    // Within a pool, the measurements differ by the writes of other programs, so they do not decide.
    const [disk] = rooms
      .filter((room) => roomOf(room) >= sizeBytes)
      .sort(
        (one, other) =>
          (pools.get(other.pool) ?? 0) - (pools.get(one.pool) ?? 0) || one.takenBytes - other.takenBytes,
      )
    if (disk === undefined)
      refuse(
        `No disk has room for the ${formatBytes(sizeBytes)} of shard ${id}`,
        'A shard cannot be divided. Give a further or larger --disk.',
      )
    take(id, disk, sizeBytes)
  }
  return chosen
}

/** The disk on which an interrupted restore has written the most of this store. */
async function findBegun(
  name: string,
  disks: readonly string[],
): Promise<{ begunOn?: string; begunBytes: number }> {
  let most: { begunOn?: string; begunBytes: number } = { begunBytes: 0 }
  for (const disk of disks) {
    const begunBytes = [...(await directoryFiles(disk).list(name)).values()].reduce(
      (sum, bytes) => sum + bytes,
      0,
    )
    if (begunBytes > most.begunBytes) most = { begunOn: disk, begunBytes }
  }
  return most
}

// What can be learnt about a local disk without opening its store.
import type { LocalStore } from '@backpack/cluster-model'
import { spaceOf } from '@backpack/system'
import { isAbsolute } from 'node:path'
import { isPresent, readStoreIdentity } from '../directory/data-directory.js'

const mebibyte = 1024 ** 2
const volumeBytes = { min: 8 * mebibyte, max: 3500 * mebibyte, diskRatioMax: 0.1 }

/** An empty mount point looks like a new disk. So only a store that the model has never seen is created. */
export async function whyAbsent(
  path: string,
  { directory, storeUuid }: Pick<LocalStore, 'directory' | 'storeUuid'>,
): Promise<string | undefined> {
  if (storeUuid === undefined)
    return isAbsolute(directory) && !(await isPresent(path)) ? 'does not exist' : undefined
  const found = await readStoreIdentity(path)
  if (found === undefined) return 'does not contain its store: the disk is probably not mounted'
  return (found.uuid ?? storeUuid) === storeUuid
    ? undefined
    : 'contains another store: the wrong disk is mounted'
}

/** A store keeps the space of one volume free for compaction, so a small disk needs small volumes. */
export async function volumeBytesFor(path: string): Promise<number> {
  const { min, max, diskRatioMax } = volumeBytes
  const { totalBytes } = await spaceOf(path)
  return Math.floor(Math.min(max, Math.max(min, diskRatioMax * totalBytes)))
}

// What the file system knows of the volumes: when they were last changed, and since when each file exists.
import { existsSync, type Stats } from 'node:fs'
import { readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import type { Volume } from '../../engine/volume/volume.js'
import { volumeFileName, volumeFilePattern } from '../../engine/volume/volume-file.js'

/** The tolerance between the creation time that a new volume records and that of its file. */
const creationMsMax = 1_000

interface FileTimes {
  readonly inode: number
  /** Undefined if the file system does not know it. */
  readonly existsSinceMs: number | undefined
  readonly changedAtMs: number
}

/** By file name. The folder itself is there as well, as `.`: it has changed if a volume was removed. */
export type VolumeFiles = ReadonlyMap<string, FileTimes>

/** Recovery may change the volumes and their folder, so this comes before it. */
export async function statVolumeFiles(directory: string): Promise<VolumeFiles> {
  const files = new Map<string, FileTimes>()
  if (!existsSync(directory)) return files
  const found: [string, Stats][] = []
  for (const name of ['.', ...(await volumesIn(directory))])
    found.push([name, await stat(join(directory, name))])
  // Where the time of creation is unknown, Node gives 0 or the time of the last change. A copy within one tick of the clock gives the same.
  // The store's directory has changed since then, because it has got the lock file.
  const parent = await stat(join(directory, '..'))
  const samples = [...found.map(([, stats]) => stats), ...(parent.dev === found[0]?.[1].dev ? [parent] : [])]
  const isKnown = samples.some(({ birthtimeMs, ctimeMs }) => birthtimeMs !== ctimeMs)
  for (const [name, { ino: inode, birthtimeMs, mtimeMs }] of found) {
    const existsSinceMs = isKnown && birthtimeMs > 0 ? Math.floor(birthtimeMs) : undefined
    files.set(name, { inode, existsSinceMs, changedAtMs: Math.floor(mtimeMs) })
  }
  return files
}

/** What a copy of the folder does not preserve. A new file may get the inode of one that was just removed, so the time counts too. */
export async function identifyFolder(
  directory: string,
): Promise<{ inode: number; existsSinceMs?: number | undefined }> {
  const { ino: inode, birthtimeMs, ctimeMs } = await stat(directory)
  const isKnown = birthtimeMs > 0 && birthtimeMs !== ctimeMs
  return { inode, existsSinceMs: isKnown ? Math.floor(birthtimeMs) : undefined }
}

async function volumesIn(directory: string): Promise<string[]> {
  return (await readdir(directory)).filter((each) => volumeFilePattern.test(each))
}

/** The latest change of any volume, in ms since 1970. 0 if there are none. */
export function lastChangeMs(files: VolumeFiles): number {
  let latestMs = 0
  for (const { changedAtMs } of files.values()) latestMs = Math.max(latestMs, changedAtMs)
  return latestMs
}

/**
 * The volumes whose file is newer than the volume: they were copied, perhaps from a backup. Keyed by file name, with a value that
 * differs for every copy.
 */
export function copiedVolumes(files: VolumeFiles, volumes: readonly Volume[]): Record<string, string> {
  const copies: Record<string, string> = {}
  for (const { id, file } of volumes) {
    const name = volumeFileName(id)
    const { inode, existsSinceMs = 0 } = files.get(name) ?? {}
    if (existsSinceMs > file.superblock.createdAtMs + creationMsMax)
      copies[name] = `${inode}-${existsSinceMs}`
  }
  return copies
}

// Finds the sizes that the volumes of several stores had at one instant, without stopping their writers. A copy up to these sizes is
// what a power cut would have left: it never has a multipart object without its parts.
import { StoreError, volumeFileName, volumesDirectory } from '@backpack/store/internal'
import { existsSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'

const attemptsMax = 1_000
/** File times are coarse: a file modified more recently than this could be modified again and keep its time. */
const modifiedAgoMsMin = 2_000

export interface VolumeSnapshot {
  readonly id: number
  readonly path: string
  /** Undefined if only its index log exists. Compaction removes the log first, so such a volume is lost. */
  readonly sizeBytes: number | undefined
  readonly stamp: string | undefined
  readonly inode?: string
}

/** Returns the volumes of each store directory, in order of id. Throws STORE_BUSY and the errors of the disk. */
export async function snapshotVolumes(stores: readonly string[]): Promise<VolumeSnapshot[][]> {
  // Reading all sizes can take longer than the time between two writes. Reading those of the few growing volumes does not.
  const growing = new Set<string>()
  const sizesOfGrowing = () => new Map([...growing].map((path) => [path, describe(path).sizeBytes]))
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const before = stores.map(listVolumes)
    const first = sizesOfGrowing()
    const second = sizesOfGrowing()
    const after = stores.map(listVolumes).flat()
    const all = before.flat()
    const isSameList = all.length === after.length && all.every(({ path }, at) => path === after[at]?.path)
    if (isSameList) {
      const changed = all.filter(({ path, sizeBytes }, at) =>
        growing.has(path) ? first.get(path) !== second.get(path) : sizeBytes !== after[at]?.sizeBytes,
      )
      const atInstant = (volume: VolumeSnapshot) =>
        growing.has(volume.path) ? { ...volume, sizeBytes: first.get(volume.path), stamp: undefined } : volume
      if (changed.length === 0) return before.map((volumes) => volumes.map(atInstant))
      for (const { path } of changed) growing.add(path)
    }
    await setImmediate()
  }
  throw new StoreError(
    'STORE_BUSY',
    'The volumes change too quickly for a snapshot; try again under less load',
  )
}

/** Whether the volume is certain to be unchanged since the snapshot. */
export function stillHasStamp({ path, stamp }: VolumeSnapshot): boolean {
  return stamp !== undefined && describe(path).stamp === stamp
}

function listVolumes(store: string): VolumeSnapshot[] {
  const folder = volumesDirectory(store)
  const names = existsSync(folder) ? readdirSync(folder) : []
  const ids = names
    .filter((name) => /^\d{8}\.(volume|index)$/.test(name))
    .map((name) => Number.parseInt(name, 10))
  return [...new Set(ids)]
    .sort((a, b) => a - b)
    .map((id) => ({ id, ...describe(join(folder, volumeFileName(id))) }))
}

function describe(path: string): Omit<VolumeSnapshot, 'id'> {
  const found = statSync(path, { throwIfNoEntry: false, bigint: true })
  if (found === undefined) return { path, sizeBytes: undefined, stamp: undefined }
  const { ino, size, mtimeMs, mtimeNs } = found
  const isSettled = Date.now() - Number(mtimeMs) > modifiedAgoMsMin
  return {
    path,
    sizeBytes: Number(size),
    inode: String(ino),
    stamp: isSettled ? `${ino}-${size}-${mtimeNs}` : undefined,
  }
}

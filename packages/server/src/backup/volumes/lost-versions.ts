// Finds the versions that a volume of the source should have, but cannot deliver. A backup has no index logs, so without this list a
// restore would serve the versions before them.
import { formatVersion } from '@backpack/protocol'
import {
  type DiskFiles,
  indexFileName,
  isErased,
  type LostNeedle,
  readSeal,
  salvageRecords,
  scanVolume,
  sealFileName,
  superblockBytes,
  surveyIndex,
  type VolumeFile,
} from '@backpack/store/internal'
import { ifMissing } from '@backpack/system'
import { dirname, join } from 'node:path'
import type { LostVersion } from './segment-files.js'
import type { VolumeSnapshot } from './snapshot-volumes.js'

const tornNamesMax = 100

/** Reads the whole volume. Without `volume`, the file is missing or unreadable, so all that its index log lists is lost. */
export async function findLostVersions(
  { id, path }: VolumeSnapshot,
  files: DiskFiles,
  volume?: VolumeFile,
): Promise<LostVersion[]> {
  const folder = dirname(path)
  const sealedAtBytes = (await readSeal(join(folder, sealFileName(id)))) ?? Infinity
  const byOffset = new Map<number, LostNeedle>()
  // The log is read first, so that it cannot list an upload that the scan misses.
  for await (const record of loggedNeedles(join(folder, indexFileName(id)), files, volume))
    if (record.offsetBytes < sealedAtBytes) byOffset.set(record.offsetBytes, record)
  if (volume !== undefined) {
    const limitBytes = Math.min(await volume.file.size(), sealedAtBytes)
    for await (const region of scanVolume(volume, { fromBytes: superblockBytes, limitBytes })) {
      if (region.kind === 'needle') byOffset.delete(region.record.offsetBytes)
      // At the end of the volume, a needle that the log does not list may be an upload in progress.
      else if (region.kind === 'damage')
        for (const record of region.needles) byOffset.set(record.offsetBytes, record)
    }
  }
  return [...byOffset.values()].map(lostVersionOf)
}

/** The names of the interrupted writes in the range, which ends the volume. Undefined if there are none. */
export async function findTornNames(
  volume: VolumeFile,
  range: { readonly fromBytes: number; readonly limitBytes: number },
): Promise<string[] | undefined> {
  for await (const region of scanVolume(volume, range))
    if (region.kind === 'torn' && region.needles.length > 0)
      return region.needles.slice(0, tornNamesMax).map(({ name }) => name.toString('utf8'))
  return undefined
}

/** Yields the needles in the valid blocks of an index log, except erased ones. A missing log, or that of another volume, has none. */
export async function* loggedNeedles(
  path: string,
  files: DiskFiles,
  volume?: VolumeFile,
): ReturnType<typeof salvageRecords> {
  const file = await files.open(path, 'r').catch(ifMissing)
  if (file === undefined) return
  try {
    const { superblock = volume?.superblock } = await surveyIndex(file)
    if (superblock !== undefined && volume?.superblock.salt.equals(superblock.salt) === false) return
    for await (const record of salvageRecords(file, superblock?.format ?? 2, await file.size()))
      if (!record.damage && !isErased(record)) yield record
  } finally {
    await file.close()
  }
}

export function lostVersionOf({ name, version, tombstone, expirySeconds }: LostNeedle): LostVersion {
  const kind = tombstone ? 'tombstone' : 'lost'
  return { name: name.toString('utf8'), version: formatVersion(version), kind, expirySeconds }
}

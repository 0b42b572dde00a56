// Looks for names in all volumes of some directories, whether a store runs there or not, and reads what the disk has at the location of
// each of its needles. It opens all files only for reading.
import fs from 'node:fs/promises'
import { join } from 'node:path'
import { ifMissing, silentLog } from '@backpack/system'
import { nodeDiskFiles } from '../../engine/disk/disk-files.js'
import { readFully } from '../../engine/disk/whole-io.js'
import { replacesNeedle } from '../../engine/key-map/newest-needle.js'
import {
  isUnborn,
  readIdentity,
  variantsDirectory,
  volumesDirectory,
} from '../../engine/recovery/open-directory.js'
import { recoverVolume } from '../../engine/recovery/recover-volume.js'
import { hasExpired } from '../../engine/volume/blob-metadata.js'
import { compareRank, versionMs } from '../../engine/volume/blob-version.js'
import { DamagedNeedles } from '../../engine/volume/damaged-needles.js'
import { type IndexRecord, isErased } from '../../engine/volume/index-format.js'
import { hasOldBytes, isOnlyZeros } from '../../engine/volume/old-bytes.js'
import type { Volume } from '../../engine/volume/volume.js'
import { deletedAtMs } from './erasure-times.js'
import { readDeadline } from './deadline-file.js'

const startBytesMax = 32 * 1024

export interface NeedleOnDisk {
  readonly directory: string
  readonly name: string
  /** Set if it is a variant of the blob. Then the volume is one in `sizes/`. */
  readonly isSize?: true
  readonly volumeId: number
  readonly offsetBytes: number
  readonly lengthBytes: number
  readonly version: bigint
  /**
   * - `present`: the blob that the store serves, or a copy of it that compaction has not removed yet.
   * - `deleted`: only says that the blob was deleted.
   * - `erased`: all bytes are zeros.
   * - `old`: the bytes of an earlier blob, or of an expired one, are still there.
   */
  readonly state: 'present' | 'deleted' | 'erased' | 'old'
  /** Until when the store promises to overwrite old bytes, in ms since 1970. Undefined if it promises nothing. */
  readonly goneByMs: number | undefined
  /** With `keepsStart`: its header, its metadata and the beginning of its data, as text. */
  readonly start?: string | undefined
}

export interface NameOnDisk {
  readonly needles: readonly NeedleOnDisk[]
  /** In damaged regions of volumes, and after the end of sealed ones. They may be from any blob. */
  readonly unknownBytes: number
}

interface FoundRecord extends IndexRecord {
  readonly volumeId: number
  readonly hasBytes: boolean
  readonly start: string | undefined
}

interface PlacedRecord extends FoundRecord {
  readonly isSize: boolean
  readonly isDamaged: boolean
  readonly directory: string
  readonly eraseAfterMs: number | undefined
}

export interface FindOptions {
  readonly signal: AbortSignal
  /** Called when more volumes have to be read. */
  readonly onVolumes: (count: number) => void
  /** Called for each volume that was read. */
  readonly onVolume: () => void
}

interface Search extends FindOptions {
  readonly isWanted: (name: string) => boolean
  readonly keepsStart?: boolean
}

/**
 * The directories are judged together: what one has as the current blob is old if another has its tombstone. Throws FORMAT_UNKNOWN if one is
 * not a store, VOLUME_UNREADABLE and the reason of the signal.
 */
export async function findNames(directories: readonly string[], search: Search): Promise<NameOnDisk> {
  const byName = new Map<string, PlacedRecord[]>()
  let unknownBytes = 0
  for (const directory of directories) {
    const access = { files: nodeDiskFiles, writable: false, log: silentLog }
    await readIdentity(directory, access)
    const blobs = await searchFolder(volumesDirectory(directory), search)
    const variants = (await searchFolder(variantsDirectory(directory), search).catch(ifMissing)) ?? []
    const damaged = DamagedNeedles.open({ ...access, path: directory })
    const eraseAfterMs = readDeadline(directory)
    for (const volume of [...blobs, ...variants]) {
      const isSize = variants.includes(volume)
      unknownBytes += volume.unknownBytes
      for (const record of volume.records) {
        const name = record.name.toString('latin1')
        const records = byName.get(name) ?? []
        records.push({ ...record, isSize, isDamaged: damaged.has(record), directory, eraseAfterMs })
        byName.set(name, records)
      }
    }
  }
  return { needles: [...byName.values()].flatMap(judge), unknownBytes }
}

async function searchFolder(folder: string, options: Search) {
  const byVolume = new Map<string, { records: FoundRecord[]; unknownBytes: number }>()
  // Meanwhile compaction may move needles to new volumes.
  for (let left = await volumesIn(folder); left.length > 0;) {
    options.onVolumes(left.length)
    for (const fileName of left) {
      const found = await searchVolume(join(folder, fileName), options).catch(ifMissing)
      byVolume.set(fileName, found ?? { records: [], unknownBytes: 0 })
      options.onVolume()
    }
    const present = await volumesIn(folder)
    for (const fileName of byVolume.keys()) if (!present.includes(fileName)) byVolume.delete(fileName)
    left = present.filter((fileName) => !byVolume.has(fileName))
  }
  return [...byVolume.values()]
}

async function volumesIn(folder: string): Promise<string[]> {
  const names = (await fs.readdir(folder)).filter((name) => name.endsWith('.volume')).sort()
  const born = await Promise.all(names.map(async (name) => !(await isUnborn(folder, name).catch(() => true))))
  return names.filter((_, at) => born[at])
}

async function searchVolume(path: string, { signal, isWanted, keepsStart }: Search) {
  const options = { files: nodeDiskFiles, writable: false, log: silentLog }
  const { volume } = await recoverVolume(path, options)
  try {
    const read = async (position: number, lengthBytes: number) => {
      signal.throwIfAborted()
      const buffer = Buffer.alloc(lengthBytes)
      return buffer.subarray(0, await readFully(volume.file.file, buffer, position))
    }
    const records: FoundRecord[] = []
    let unknownBytes = await bytesAfterSeal(volume, read)
    const wanted = volume.index.records(
      ({ damage, bytes, nameStart, nameEnd }) =>
        damage || isWanted(bytes.toString('utf8', nameStart, nameEnd)),
    )
    for await (const record of wanted) {
      const { offsetBytes, lengthBytes, damage } = record
      if (damage) {
        if (!(await isOnlyZeros({ offsetBytes, endBytes: offsetBytes + lengthBytes }, read)))
          unknownBytes += lengthBytes
        continue
      }
      const hasBytes = await hasOldBytes(record, { seed: volume.file.seed, offsetBytes }, read)
      const start =
        keepsStart === true && hasBytes
          ? await read(offsetBytes, Math.min(lengthBytes, startBytesMax))
          : undefined
      records.push({ ...record, volumeId: volume.id, hasBytes, start: start?.toString() })
    }
    return { records, unknownBytes }
  } finally {
    await volume.close()
  }
}

/** What a failed write or sync left there is never served. */
async function bytesAfterSeal(
  { file }: Volume,
  read: (position: number, lengthBytes: number) => Promise<Buffer>,
): Promise<number> {
  if (!file.sealed) return 0
  const range = { offsetBytes: file.committedBytes, endBytes: await file.file.size() }
  return (await isOnlyZeros(range, read)) ? 0 : range.endBytes - range.offsetBytes
}

function belongsTo(record: PlacedRecord, newest: PlacedRecord): boolean {
  if (record.isSize) return record.version === newest.version && !newest.tombstone
  return compareRank(record, newest) === 0
}

/** `records` are those of one name. */
function judge(records: readonly PlacedRecord[]): NeedleOnDisk[] {
  const source = { isDamaged: (place: PlacedRecord) => place.isDamaged }
  let newest: PlacedRecord | undefined
  for (const record of records) {
    if (record.isSize || isErased(record) || !record.hasBytes) continue
    if (newest === undefined || replacesNeedle(source, record, newest)) newest = record
  }
  return records.map((record) => {
    const { volumeId, offsetBytes, lengthBytes, version, tombstone, expirySeconds, hasBytes } = record
    const { directory, eraseAfterMs, start } = record
    const isPresent = newest !== undefined && belongsTo(record, newest) && !hasExpired(expirySeconds)
    const state = !hasBytes ? 'erased' : tombstone ? 'deleted' : isPresent ? 'present' : 'old'
    // A needle whose deletion time is unknown counts from when it was stored.
    const goneByMs =
      state === 'old' && eraseAfterMs !== undefined && newest !== undefined
        ? Math.max(deletedAtMs(record, newest), versionMs(version)) + eraseAfterMs
        : undefined
    return {
      directory,
      start,
      name: record.name.toString('utf8'),
      ...(record.isSize && { isSize: true as const }),
      volumeId,
      offsetBytes,
      lengthBytes,
      version,
      state,
      goneByMs,
    }
  })
}

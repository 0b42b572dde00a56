// Looks for a name in all volumes of a directory, whether a store runs there or not, and reads what the disk has at the location of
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

export interface NeedleOnDisk {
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
}

export interface NameOnDisk {
  readonly needles: readonly NeedleOnDisk[]
  /** In damaged regions of volumes, and after the end of sealed ones. They may be from any blob. */
  readonly unknownBytes: number
}

interface FoundRecord extends IndexRecord {
  readonly volumeId: number
  readonly hasBytes: boolean
  readonly isSize?: boolean
}

export interface FindOptions {
  readonly signal: AbortSignal
  /** Called when the number of volumes is known, or has changed. */
  readonly onVolumes: (count: number) => void
  /** Called for each volume that was read. */
  readonly onVolume: () => void
}

/** Throws FORMAT_UNKNOWN if `directory` is not a store, VOLUME_UNREADABLE and the reason of the signal. */
export async function findName(
  directory: string,
  names: readonly Buffer[],
  options: FindOptions,
): Promise<NameOnDisk> {
  const log = silentLog
  await readIdentity(directory, { files: nodeDiskFiles, writable: false, log })
  const blobs = await searchFolder(volumesDirectory(directory), names, options)
  const onVolumes = (count: number) => options.onVolumes(blobs.length + count)
  const variants =
    (await searchFolder(variantsDirectory(directory), names, { ...options, onVolumes }).catch(ifMissing)) ??
    []
  const damaged = DamagedNeedles.open({ files: nodeDiskFiles, path: directory, writable: false, log })
  const all = [...blobs, ...variants]
  const records = [
    ...blobs.flatMap((found) => found.records),
    ...variants.flatMap((found) => found.records.map((record) => ({ ...record, isSize: true }))),
  ]
  const eraseAfterMs = readDeadline(directory)
  return {
    needles: names.flatMap((name) =>
      judge(
        records.filter((record) => record.name.equals(name)),
        { damaged, eraseAfterMs },
      ),
    ),
    unknownBytes: all.reduce((sum, { unknownBytes }) => sum + unknownBytes, 0),
  }
}

async function searchFolder(folder: string, names: readonly Buffer[], options: FindOptions) {
  const byVolume = new Map<string, { records: FoundRecord[]; unknownBytes: number }>()
  // Meanwhile compaction may move needles to new volumes.
  for (let left = await volumesIn(folder); left.length > 0; ) {
    options.onVolumes(byVolume.size + left.length)
    for (const fileName of left) {
      const found = await searchVolume(join(folder, fileName), names, options.signal).catch(ifMissing)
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

async function searchVolume(path: string, names: readonly Buffer[], signal: AbortSignal) {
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
    const isWanted = ({
      damage,
      bytes,
      nameStart,
      nameEnd,
    }: {
      damage: boolean
      bytes: Buffer
      nameStart: number
      nameEnd: number
    }) =>
      damage ||
      names.some(
        (name) => name.length === nameEnd - nameStart && name.compare(bytes, nameStart, nameEnd) === 0,
      )
    for await (const record of volume.index.records(isWanted)) {
      const { offsetBytes, lengthBytes, damage } = record
      if (damage) {
        if (!(await isOnlyZeros({ offsetBytes, endBytes: offsetBytes + lengthBytes }, read)))
          unknownBytes += lengthBytes
        continue
      }
      const hasBytes = await hasOldBytes(record, { seed: volume.file.seed, offsetBytes }, read)
      records.push({ ...record, volumeId: volume.id, hasBytes })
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

function belongsTo(record: FoundRecord, newest: FoundRecord): boolean {
  if (record.isSize === true) return record.version === newest.version && !newest.tombstone
  return compareRank(record, newest) === 0
}

/** `records` are those of one name. */
function judge(
  records: readonly FoundRecord[],
  { damaged, eraseAfterMs }: { damaged: DamagedNeedles; eraseAfterMs: number | undefined },
): NeedleOnDisk[] {
  const source = { isDamaged: (place: FoundRecord) => damaged.has(place) }
  let newest: FoundRecord | undefined
  for (const record of records) {
    if (record.isSize === true || isErased(record) || !record.hasBytes) continue
    if (newest === undefined || replacesNeedle(source, record, newest)) newest = record
  }
  return records.map((record) => {
    const { volumeId, offsetBytes, lengthBytes, version, tombstone, expirySeconds, hasBytes } = record
    const isPresent = newest !== undefined && belongsTo(record, newest) && !hasExpired(expirySeconds)
    const state = !hasBytes ? 'erased' : tombstone ? 'deleted' : isPresent ? 'present' : 'old'
    // A needle whose deletion time is unknown counts from when it was stored.
    const goneByMs =
      state === 'old' && eraseAfterMs !== undefined && newest !== undefined
        ? Math.max(deletedAtMs(record, newest), versionMs(version)) + eraseAfterMs
        : undefined
    return {
      name: record.name.toString('utf8'),
      ...(record.isSize === true && { isSize: true as const }),
      volumeId,
      offsetBytes,
      lengthBytes,
      version,
      state,
      goneByMs,
    }
  })
}

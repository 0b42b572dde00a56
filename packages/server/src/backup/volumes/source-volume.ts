// A volume that is being backed up, opened for reading while its store may append to it, erase in it or remove it.
import { crc32, formatVersion } from '@backpack/protocol'
import {
  type DiskFile,
  type DiskFiles,
  indexFileName,
  type IndexSurvey,
  isErased,
  needleKinds,
  readSeal,
  type ScannedRegion,
  scanVolume,
  sealFileName,
  surveyIndex,
  VolumeFile,
} from '@backpack/store/internal'
import { dirname, join } from 'node:path'
import { lostVersionOf } from './lost-versions.js'
import type { LostVersion, ReadSegment } from './segment-files.js'
import type { VolumeSnapshot } from './snapshot-volumes.js'

const pageBytes = 4096

export interface SourceVolume {
  readonly volume: VolumeFile
  /** Nothing from here on belongs to the snapshot. */
  readonly limitBytes: number
  /** The index log shows that complete needles once reached this far. */
  readonly syncedBytes: number
  /** Whether the file is shorter than that. */
  readonly isTruncated: boolean
  /** Whether the index log has valid blocks after damage. The volume may then have been longer than `syncedBytes`. */
  readonly hasBrokenLog: boolean
  /** The offset of the last block of the index log. The next run need not read the blocks before it. */
  readonly indexAtBytes: number | undefined
}

export interface Inspection {
  readonly endBytes: number
  readonly needlesChecksum: number
  readonly damagedBytes: number
  readonly hasErased: boolean
}

/** A needle in a segment, as the name index of a backup lists it. */
export interface SegmentNeedle {
  readonly name: string
  /** Sixteen hex digits. */
  readonly version: string
  /** 'lost': it was erased, is a loss marker, or has a later format. */
  readonly kind: 'blob' | 'tombstone' | 'lost'
  /** The store has written it in place of a version that it has lost. */
  readonly isMarker?: boolean
  /** The offset of its data, from the start of the segment. */
  readonly offsetBytes: number
  readonly sizeBytes: number
  readonly checksum: number
  readonly contentType: string
  /** The header lines, with a character for each byte. */
  readonly metadata: string
  readonly expirySeconds: number
}

export interface InspectedRange {
  readonly fromBytes: number
  /** The inspection ends at the first needle boundary from here on. */
  readonly untilBytes: number
  readonly limitBytes: number
  /** An incomplete needle before this offset is damage. After it, it is an upload in progress. */
  readonly syncedBytes: number
  /** See scanVolume(). */
  readonly held?: Buffer
  /** The needles include those with a valid header and damaged data, as 'lost'. */
  readonly listsDamaged?: boolean
}

/** The caller closes `volume`. Throws ENOENT if it has been removed, VOLUME_UNREADABLE and FORMAT_UNKNOWN. */
export async function openSourceVolume(
  snapshot: VolumeSnapshot,
  disk: DiskFiles,
  indexAtBytes?: number,
): Promise<SourceVolume> {
  const { id, path, sizeBytes = 0 } = snapshot
  const files = sourceFiles(disk)
  // The log is read first, so that it cannot list more than the volume has.
  const survey = await surveyIfThere(files, join(dirname(path), indexFileName(id)), indexAtBytes)
  const sealedAtBytes = (await readSeal(join(dirname(path), sealFileName(id)))) ?? Number.POSITIVE_INFINITY
  const volume = await VolumeFile.open(files, path, { writable: false, fallback: survey?.superblock })
  const belongs = survey?.superblock?.salt.equals(volume.superblock.salt) === true
  const syncedBytes = belongs ? Math.min(survey.coversToBytes, sealedAtBytes) : 0
  const isTruncated = (await volume.file.size()) < syncedBytes
  return {
    volume,
    limitBytes: Math.min(sizeBytes, sealedAtBytes),
    syncedBytes,
    isTruncated,
    hasBrokenLog: survey?.brokenInside === true,
    indexAtBytes: survey?.lastBlockAtBytes,
  }
}

/** Opens files only for reading, and reads a bad sector as zeros. */
export function sourceFiles(disk: DiskFiles): DiskFiles {
  return { ...disk, open: async (name) => withZerosForBadSectors(await disk.open(name, 'r')) }
}

/** Lets the catalogue list a version that has no data. */
export function withoutData(lost: LostVersion): SegmentNeedle {
  return { ...lost, offsetBytes: 0, sizeBytes: 0, checksum: 0, contentType: '', metadata: '' }
}

/** Verifies the checksums of every needle in the range. */
export async function inspect(
  volume: VolumeFile,
  range: InspectedRange,
  needles?: SegmentNeedle[],
): Promise<Inspection> {
  const found = { endBytes: range.fromBytes, needlesChecksum: 0, damagedBytes: 0, hasErased: false }
  const fields = Buffer.alloc(12)
  for await (const region of scanVolume(volume, range)) {
    if (region.kind === 'needle') {
      const { record } = region
      fields.writeUInt32LE(record.lengthBytes, fields.writeBigUInt64LE(record.version))
      found.needlesChecksum = crc32(fields, found.needlesChecksum)
      found.hasErased ||= isErased(record)
      found.endBytes += record.lengthBytes
      needles?.push(needleOf(region, range.fromBytes))
    } else {
      const lengthBytes =
        region.kind === 'damage' ? region.lengthBytes : await damageAt(volume, region.offsetBytes, range)
      for (const record of range.listsDamaged ? region.needles : [])
        needles?.push(withoutData(lostVersionOf(record)))
      found.damagedBytes += lengthBytes
      found.endBytes += lengthBytes
    }
    if (found.endBytes >= range.untilBytes) break
  }
  return found
}

/** Inspects a segment, which has the bytes of the volume from `fromBytes` to `endBytes`. */
export async function inspectSegment(
  { path, superblock }: Pick<VolumeFile, 'path' | 'superblock'>,
  {
    read,
    fromBytes,
    endBytes,
    listsDamaged = false,
  }: { read: ReadSegment; fromBytes: number; endBytes: number; listsDamaged?: boolean },
): Promise<Inspection & { readonly needles: SegmentNeedle[] }> {
  const shifted = readOnly({
    read: (buffer, position) => read(buffer, position - fromBytes),
    size: () => Promise.resolve(endBytes),
    close: () => Promise.resolve(),
  })
  const range = { fromBytes, untilBytes: endBytes, limitBytes: endBytes, syncedBytes: endBytes, listsDamaged }
  const needles: SegmentNeedle[] = []
  return { ...(await inspect(new VolumeFile(path, shifted, superblock), range, needles)), needles }
}

function needleOf(
  { record, dataOffsetBytes, contentType, metadata }: Extract<ScannedRegion, { kind: 'needle' }>,
  fromBytes: number,
): SegmentNeedle {
  return {
    name: record.name.toString('utf8'),
    version: formatVersion(record.version),
    kind: record.tombstone ? 'tombstone' : record.kind === needleKinds.blob ? 'blob' : 'lost',
    isMarker: record.kind === needleKinds.lost,
    offsetBytes: dataOffsetBytes - fromBytes,
    sizeBytes: record.dataLength,
    checksum: record.dataChecksum,
    contentType,
    metadata: metadata.toString('latin1'),
    expirySeconds: record.expirySeconds,
  }
}

/** The length of the damage at a torn tail. 0 if the snapshot merely ends inside a needle. */
async function damageAt(volume: VolumeFile, fromBytes: number, { syncedBytes }: InspectedRange) {
  const limitBytes = Math.min(syncedBytes, await volume.file.size())
  for await (const region of scanVolume(volume, { fromBytes, limitBytes })) {
    if (region.kind === 'needle') return 0
    return region.kind === 'damage' ? region.lengthBytes : limitBytes - fromBytes
  }
  return 0
}

async function surveyIfThere(
  files: DiskFiles,
  path: string,
  fromBytes: number | undefined,
): Promise<IndexSurvey | undefined> {
  let file: DiskFile | undefined
  try {
    file = await files.open(path, 'r')
    return await surveyIndex(file, fromBytes)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw error
  } finally {
    await file?.close()
  }
}

/** A bad sector then fails a checksum like any other damage, and does not prevent the backup of everything else. */
function withZerosForBadSectors(file: DiskFile): DiskFile {
  const readOr = (buffer: Buffer, position: number, fallback: () => Promise<number> | number) =>
    file.read(buffer, position).catch((error: unknown) => {
      if ((error as NodeJS.ErrnoException).code !== 'EIO') throw error
      return fallback()
    })
  const read = (buffer: Buffer, position: number) => {
    const page = buffer.subarray(0, pageBytes - (position % pageBytes))
    return readOr(buffer, position, () => readOr(page, position, () => page.fill(0).length))
  }
  return readOnly({ read, size: () => file.size(), close: () => file.close() })
}

function readOnly(reads: Pick<DiskFile, 'read' | 'size' | 'close'>): DiskFile {
  const refuse = () => {
    throw new TypeError('A backup only reads volumes')
  }
  return { ...reads, readSync: refuse, write: refuse, truncate: refuse, dataSync: refuse }
}

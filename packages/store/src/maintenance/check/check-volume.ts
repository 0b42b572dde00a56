// Checks one volume and compares it with its index log and its seal. It opens all files only for reading.
import { ifMissing } from '@backpack/system'
import { dirname, join } from 'node:path'
import type { DiskFile, DiskFiles } from '../../engine/disk/disk-files.js'
import { type IndexRecord, isErased, needsNewerRelease } from '../../engine/volume/index-format.js'
import { readSeal } from '../../engine/recovery/recover-volume.js'
import { scanVolume } from '../../engine/volume/scan-volume.js'
import { superblockBytes } from '../../engine/volume/superblock.js'
import { indexFileName, sealFileName, VolumeFile } from '../../engine/volume/volume-file.js'
import { type DamagedRegion, describeProblems, type IndexReport, type VolumeReport } from './check-report.js'
import { IndexComparison } from './index-comparison.js'
import { type IndexSurvey, readRecords, surveyIndex } from '../../engine/volume/index-log-reader.js'

export interface CheckVolumeOptions {
  readonly files: DiskFiles
  /** Whether another process writes to the directory. */
  readonly owned: boolean
  readonly signal: AbortSignal | undefined
  /** Called with the number of bytes of this volume that were checked so far. */
  readonly onProgress: (doneBytes: number) => void
  readonly onName?: ((name: Buffer, kind: number) => void) | undefined
}

/** Throws VOLUME_UNREADABLE, FORMAT_UNKNOWN and the reason of the signal. */
export async function checkVolume(path: string, options: CheckVolumeOptions): Promise<VolumeReport> {
  const volumeId = Number.parseInt(path.slice(-'00000000.volume'.length), 10)
  const indexFile = await options.files
    .open(join(dirname(path), indexFileName(volumeId)), 'r')
    .catch(ifMissing)
  try {
    // The log must be read before the size of the volume. Otherwise a growing log could list more than the volume has.
    const survey = indexFile && (await surveyIndex(indexFile))
    const file = await VolumeFile.open(options.files, path, {
      writable: false,
      fallback: survey?.superblock,
    })
    try {
      return await checkOpened({ file, indexFile, survey }, options)
    } finally {
      await file.close()
    }
  } finally {
    await indexFile?.close()
  }
}

interface OpenedVolume {
  readonly file: VolumeFile
  readonly indexFile: DiskFile | undefined
  readonly survey: IndexSurvey | undefined
}

async function checkOpened(
  { file, indexFile, survey }: OpenedVolume,
  options: CheckVolumeOptions,
): Promise<VolumeReport> {
  const sizeBytes = await file.file.size()
  const sealedAtBytes = await readSeal(join(dirname(file.path), sealFileName(file.id)))
  const limitBytes = Math.min(sizeBytes, sealedAtBytes ?? Number.POSITIVE_INFINITY)
  const belongs = survey?.superblock?.salt.equals(file.superblock.salt) === true
  const coversToBytes = survey !== undefined && belongs ? survey.coversToBytes : superblockBytes
  const records = indexFile !== undefined && belongs ? readRecords(indexFile, coversToBytes) : noRecords()
  const scanned = await scanBeside(file, { records, coversToBytes, limitBytes, options })
  const { comparison, tornAtBytes } = scanned
  const tornBytes = tornAtBytes === undefined ? 0 : limitBytes - tornAtBytes
  const promisedBytes = Math.max(coversToBytes, Number.isFinite(sealedAtBytes) ? (sealedAtBytes ?? 0) : 0)
  const damage = [...scanned.damage]
  // Everything that the log lists or the seal promises was synced once. So an incomplete tail is damage there.
  const tornIsDamage = tornAtBytes !== undefined && tornAtBytes < promisedBytes
  if (tornIsDamage) damage.push(await comparison.damage({ offsetBytes: tornAtBytes, lengthBytes: tornBytes }))
  await comparison.finish()
  const harmlessBytes = tornIsDamage ? 0 : tornBytes
  const report = {
    volumeId: file.id,
    format: file.superblock.format,
    sizeBytes,
    ...scanned.counts,
    damage,
    tornBytes: options.owned ? 0 : harmlessBytes,
    beingWrittenBytes: options.owned ? harmlessBytes : 0,
    sealedAtBytes: Number.isFinite(sealedAtBytes) ? sealedAtBytes : undefined,
    index: describeIndex({
      survey,
      belongs,
      comparison,
      volumeEmpty: limitBytes <= superblockBytes,
      options,
    }),
  }
  const superblockSound = await file.hasSuperblock()
  return {
    ...report,
    problems: describeProblems(report, { superblockSound, endBytes: promisedBytes }),
  }
}

interface ScannedVolume {
  readonly counts: Pick<
    VolumeReport,
    'needles' | 'tombstones' | 'erasedNeedles' | 'newerNeedles' | 'dataBytes'
  >
  readonly damage: readonly DamagedRegion[]
  readonly tornAtBytes: number | undefined
  readonly comparison: IndexComparison
}

async function scanBeside(
  file: VolumeFile,
  {
    records,
    coversToBytes,
    limitBytes,
    options,
  }: {
    records: AsyncGenerator<IndexRecord, void, undefined>
    coversToBytes: number
    limitBytes: number
    options: CheckVolumeOptions
  },
): Promise<ScannedVolume> {
  const comparison = new IndexComparison(records)
  const counts = { needles: 0, tombstones: 0, erasedNeedles: 0, newerNeedles: 0, dataBytes: 0 }
  const damage: DamagedRegion[] = []
  let tornAtBytes: number | undefined
  for await (const region of scanVolume(file, { fromBytes: superblockBytes, limitBytes })) {
    options.signal?.throwIfAborted()
    if (region.kind === 'torn') {
      tornAtBytes = region.offsetBytes
      continue
    }
    if (region.kind === 'damage') {
      damage.push(await comparison.damage(region))
      continue
    }
    const { record } = region
    options.onName?.(record.name, record.kind)
    if (isErased(record)) counts.erasedNeedles++
    else if (record.tombstone) counts.tombstones++
    else counts.needles++
    if (needsNewerRelease(record)) counts.newerNeedles++
    if (!isErased(record)) counts.dataBytes += record.dataLength
    await comparison.needle(record, record.offsetBytes < coversToBytes)
    options.onProgress(record.offsetBytes + record.lengthBytes)
  }
  return { counts, damage, tornAtBytes, comparison }
}

function describeIndex({
  survey,
  belongs,
  comparison,
  volumeEmpty,
  options,
}: {
  survey: IndexSurvey | undefined
  belongs: boolean
  comparison: IndexComparison
  volumeEmpty: boolean
  options: CheckVolumeOptions
}): IndexReport {
  const { records, missing, extra, differing, differences, unindexed } = comparison
  const counts = { records, missing, extra, differing, differences, unindexed }
  // A volume is made before its log. As long as the volume has no needle, the log may be missing.
  if (survey === undefined) return { state: volumeEmpty ? 'sound' : 'missing', ...counts, tornBytes: 0 }
  const headerDamaged = survey.superblock === undefined && !volumeEmpty
  const state =
    headerDamaged || survey.brokenInside ? 'damaged' : belongs || volumeEmpty ? 'sound' : 'foreign'
  return { state, ...counts, tornBytes: options.owned ? 0 : survey.tornBytes }
}

// This is an async generator although it waits for nothing, so that both sources of records have the same type.
async function* noRecords(): AsyncGenerator<IndexRecord, void, undefined> {}

// Opens a volume as it was left. It reads what the index log does not cover, cuts off a torn tail, and puts damage in the middle
// into quarantine. It syncs the needles that it adopts before anybody can read them.
import { dirname, join } from 'node:path'
import fs from 'node:fs/promises'
import * as z from 'zod'
import { StoreError } from '../../errors.js'
import type { DiskFile, DiskFiles } from '../disk/disk-files.js'
import { writeAgain } from '../disk/whole-io.js'
import { IndexCursor, type IndexRecord } from '../volume/index-format.js'
import { IndexLog } from '../volume/index-log.js'
import { IndexLogReader, salvageRecords } from '../volume/index-log-reader.js'
import { LossMarkers } from '../volume/loss-markers.js'
import { type ScannedRegion, scanVolume } from '../volume/scan-volume.js'
import { type Superblock, superblockBytes } from '../volume/superblock.js'
import { Volume } from '../volume/volume.js'
import { indexFileName, sealFileName, VolumeFile } from '../volume/volume-file.js'
import type { OpeningProgress } from '../opening-progress.js'
import { type LossRecorder, unsyncedBytesMax } from './loss-recorder.js'
import { planRecovery, type RecoveryPlan } from './plan-recovery.js'
import { type DaemonLog, ifMissing, isDiskFull, parseJson } from '@backpack/system'

/** Of a long scan, only this many records are kept. The rest of the volume is read again when they can be written. */
const keptRecordsMax = 250_000
/** While a log is rebuilt, its records are written whenever this many bytes are waiting. */
export const flushPendingBytes = 1024 * 1024

const sealSchema = z.object({ sealedAtBytes: z.int().min(superblockBytes) })

export interface RecoveryReport {
  readonly volumeId: number
  /** Needles that the index log did not list. */
  readonly adopted: number
  readonly tornBytes: number
  readonly damagedRegions: number
  readonly indexRewritten: boolean
}

/** The valid part of a log that lists no damage and no loss marker. */
export type VerifiedLog = Pick<IndexLogReader, 'validBytes' | 'records' | 'coversToBytes'>

export interface RecoverOptions {
  readonly files: DiskFiles
  readonly writable: boolean
  readonly log: DaemonLog
  readonly progress?: OpeningProgress | undefined
  /** Gets each record of the volume once, in order. If the report says `indexRewritten`, it has got those of the old log instead. */
  readonly visit?: ((cursor: IndexCursor) => void) | undefined
  /** Without it, lost needles are forgotten, which suits a cache. */
  readonly losses?: LossRecorder | undefined
  /** By volume id. They are neither read again nor visited. */
  readonly verifiedLogs?: ReadonlyMap<number, VerifiedLog> | undefined
  /** Called for each record that the log lacks. It may throw. */
  readonly onUnlisted?: () => void
  /** See sharedWindow(). */
  readonly window?: Buffer | undefined
  /** For tests. */
  readonly keptRecordsMax?: number
}

interface OpenedVolume {
  readonly index: OpenedIndex | undefined
  readonly indexPath: string
  readonly options: RecoverOptions
  readonly opened: { close(): Promise<void> }[]
}

interface Scanned {
  /** The first ones. */
  readonly records: IndexRecord[]
  /** Among all records. */
  readonly damage: IndexRecord[]
  /** See LossEvidence. */
  readonly broken: IndexRecord[]
  count: number
  endBytes: number
  tornBytes: number
}

/** Throws VOLUME_UNREADABLE if neither the superblock nor the header of the index log can be read, or if two reads differ. */
export async function recoverVolume(
  path: string,
  options: RecoverOptions,
): Promise<{ volume: Volume; report: RecoveryReport }> {
  const { files, writable } = options
  const volumeId = Number.parseInt(path.slice(-'00000000.volume'.length), 10)
  const indexPath = join(dirname(path), indexFileName(volumeId))
  const index = await openIndex(indexPath, options, options.verifiedLogs?.get(volumeId))
  const opened: { close(): Promise<void> }[] = index === undefined ? [] : [index.file]
  try {
    const fallback = index?.contents.superblock
    const file = await VolumeFile.open(files, path, { writable, fallback })
    opened.push(file)
    return await recoverOpened(file, { index, indexPath, options, opened })
  } catch (error) {
    for (const each of opened) await each.close()
    throw error
  }
}

/** `opened` always has the files that must be closed after an error. */
async function recoverOpened(
  file: VolumeFile,
  { index, indexPath, options, opened }: OpenedVolume,
): Promise<{ volume: Volume; report: RecoveryReport }> {
  const { files, writable, log, visit } = options
  const directory = dirname(indexPath)
  const volumeBytes = await file.file.size()
  const sealedAtBytes = await readSeal(join(directory, sealFileName(file.id)))
  const plan = planRecovery({
    volumeBytes,
    sealedAtBytes,
    indexBytes: index?.sizeBytes,
    indexValidBytes: index?.contents.validBytes ?? 0,
    indexCoversToBytes: index?.contents.coversToBytes ?? 0,
    indexBelongs: index !== undefined && belongs(index.contents.superblock, file.superblock),
  })
  options.progress?.report()
  file.sealed = sealedAtBytes !== undefined
  // A log that is only read has all records in memory anyway.
  const keptMax = writable ? (options.keptRecordsMax ?? keptRecordsMax) : Number.POSITIVE_INFINITY
  const scanned = await scanTail(file, plan, keptMax, options)
  const known = { adopted: scanned.count, tornBytes: scanned.tornBytes }
  if (known.tornBytes > 0 || known.adopted > 0 || plan.index !== 'keep') {
    log.info({ volumeId: file.id, ...known, index: plan.index }, 'volume recovered')
    const { superblock } = file
    const listed = index && droppedRecords(index, plan, superblock)
    await options.losses?.preserve({ ...scanned, superblock, listed, sealedAtBytes })
  }
  if (writable) {
    const cut = sealedAtBytes === undefined && volumeBytes > scanned.endBytes
    const { endBytes } = scanned
    const adoptFromBytes = plan.index === 'rewrite' ? 0 : known.adopted > 0 ? plan.scanFromBytes : undefined
    await settle(file, { endBytes, cut, adoptFromBytes })
    if (file.sealed) await files.syncDirectory(directory)
  }
  file.committedBytes = scanned.endBytes
  file.syncedBytes = scanned.endBytes
  if (index !== undefined && plan.index === 'rewrite') {
    // On Windows the name of a removed file stays taken while the file is open.
    opened.splice(opened.indexOf(index.file), 1)
    await index.file.close()
  }
  const indexLog = await continueIndex(indexPath, { index, plan, file, options })
  opened.splice(0, opened.length, file, indexLog)
  const volume = new Volume(file, indexLog)
  for (const record of scanned.records) indexLog.append(record)
  if (writable) await completeIndex(volume, scanned, options)
  if (visit !== undefined && known.adopted > 0 && plan.index !== 'rewrite') {
    let visited = index?.contents.records ?? 0
    await indexLog.forEach((cursor) => {
      if (visited-- <= 0) visit(cursor)
    }, file.id)
  }
  const damage = [...(plan.index === 'rewrite' ? [] : (index?.damage ?? [])), ...scanned.damage]
  volume.damagedRegions = damage.length
  volume.damagedBytes = damage.reduce((sum, { lengthBytes }) => sum + lengthBytes, 0)
  return {
    volume,
    report: {
      volumeId: file.id,
      ...known,
      damagedRegions: volume.damagedRegions,
      indexRewritten: plan.index === 'rewrite',
    },
  }
}

/** The records that the plan takes out of the log. Undefined if it is the log of another volume. */
function droppedRecords(
  { file, sizeBytes, contents }: OpenedIndex,
  plan: RecoveryPlan,
  superblock: Superblock,
) {
  if (contents.superblock !== undefined && !belongs(contents.superblock, superblock)) return undefined
  return salvageRecords(
    file,
    superblock.format,
    sizeBytes,
    plan.index === 'rewrite' ? 0 : contents.validBytes,
  )
}

async function scanTail(
  file: VolumeFile,
  { limitBytes, scanFromBytes, index }: RecoveryPlan,
  keptMax: number,
  { progress, onUnlisted }: RecoverOptions,
): Promise<Scanned> {
  const endBytes = Math.max(scanFromBytes, superblockBytes)
  const scanned: Scanned = { records: [], damage: [], broken: [], count: 0, endBytes, tornBytes: 0 }
  for await (const region of scanVolume(file, { fromBytes: scanFromBytes, limitBytes })) {
    // The tail of a sealed volume is never cut off, so every start finds it again.
    const isKnown = region.kind === 'torn' && file.sealed && index === 'keep' && scanned.count === 0
    if (region.kind !== 'needle' && !isKnown) for (const needle of region.needles) scanned.broken.push(needle)
    if (region.kind === 'torn') return { ...scanned, tornBytes: limitBytes - region.offsetBytes }
    const record = recordOf(region)
    onUnlisted?.()
    if (scanned.count++ < keptMax) scanned.records.push(record)
    if (record.damage) scanned.damage.push(record)
    scanned.endBytes = endOf(record)
    progress?.report()
  }
  return scanned
}

/** Writes the log, with the records that the scan has not kept. After a kill, the next start continues where the log ends. */
async function completeIndex(
  { file, index }: Volume,
  { records, endBytes }: Scanned,
  { progress }: RecoverOptions,
): Promise<void> {
  const last = records.at(-1)
  let atBytes = last === undefined ? endBytes : endOf(last)
  if (atBytes < endBytes) {
    for await (const region of scanVolume(file, { fromBytes: atBytes, limitBytes: endBytes })) {
      if (region.kind === 'torn') break
      const record = recordOf(region)
      index.append(record)
      atBytes = endOf(record)
      progress?.report()
      if (index.pendingBytes >= flushPendingBytes) await index.flush(endBytes)
    }
  }
  // Later records would hide the gap from the next start.
  if (atBytes < endBytes)
    throw new StoreError('VOLUME_UNREADABLE', `Volume ${file.id} has changed while it was read`)
  await index.flush(endBytes).catch((error: unknown) => {
    // The records stay in memory until the next flush, and the volume can be served meanwhile.
    if (!isDiskFull(error)) throw error
  })
}

function recordOf(region: Exclude<ScannedRegion, { kind: 'torn' }>): IndexRecord {
  return region.kind === 'needle' ? region.record : damageRecord(region)
}

function endOf({ offsetBytes, lengthBytes }: IndexRecord): number {
  return offsetBytes + lengthBytes
}

export function damageRecord({
  offsetBytes,
  lengthBytes,
}: {
  offsetBytes: number
  lengthBytes: number
}): IndexRecord {
  return {
    offsetBytes,
    lengthBytes,
    version: 0n,
    tombstone: false,
    damage: true,
    kind: 0,
    dataLength: 0,
    dataChecksum: 0,
    contentTypeLength: 0,
    expirySeconds: 0,
    detailsChecksum: 0,
    name: Buffer.alloc(0),
  }
}

/**
 * Makes durable what was adopted, because it may come from a process that died before its sync. This must happen before it is served
 * and before an index lists it. It also covers the superblock of a volume without an index log.
 */
async function settle(
  { file }: VolumeFile,
  { endBytes, cut, adoptFromBytes }: { endBytes: number; cut: boolean; adoptFromBytes: number | undefined },
): Promise<void> {
  if (cut) await file.truncate(endBytes)
  // After a failed sync the system considers these bytes written, and the next sync would skip them.
  if (adoptFromBytes !== undefined)
    await writeAgain(file, { fromBytes: Math.max(adoptFromBytes, endBytes - unsyncedBytesMax), endBytes })
  if (cut || adoptFromBytes !== undefined) await file.dataSync()
}

interface OpenedIndex {
  readonly file: DiskFile
  readonly sizeBytes: number
  readonly contents: IndexLogReader
  readonly damage: readonly IndexRecord[]
  readonly markers: LossMarkers
}

async function openIndex(
  path: string,
  { files, writable, progress, visit, window }: RecoverOptions,
  verified: VerifiedLog | undefined,
): Promise<OpenedIndex | undefined> {
  const file = await files.open(path, writable ? 'r+' : 'r').catch(ifMissing)
  if (file === undefined) return undefined
  try {
    const { coversToBytes = superblockBytes, validBytes, records = 0 } = verified ?? {}
    const contents = await IndexLogReader.open(file, coversToBytes, validBytes, window)
    contents.records = records
    const damage: IndexRecord[] = []
    const markers = new LossMarkers()
    const cursor = new IndexCursor()
    cursor.volumeId = contents.superblock?.volumeId ?? 0
    const note = () => {
      if (cursor.damage) damage.push(cursor.record())
      markers.note(cursor)
      visit?.(cursor)
    }
    let readBytes = 0
    for (let piece = await contents.nextBlocks(); piece !== undefined; piece = await contents.nextBlocks()) {
      progress?.noteRecovered(contents.validBytes - readBytes)
      readBytes = contents.validBytes
      cursor.visitAll(piece, note)
    }
    return { file, sizeBytes: await file.size(), contents, damage, markers }
  } catch (error) {
    await file.close()
    throw error
  }
}

async function continueIndex(
  path: string,
  {
    index,
    plan,
    file,
    options,
  }: { index: OpenedIndex | undefined; plan: RecoveryPlan; file: VolumeFile; options: RecoverOptions },
): Promise<IndexLog> {
  const { files, writable } = options
  if (index !== undefined && plan.index !== 'rewrite') {
    if (writable && plan.index === 'cut') await index.file.truncate(index.contents.validBytes)
    const { validBytes: sizeBytes, records: recordCount } = index.contents
    return new IndexLog(index.file, file.superblock, { sizeBytes, recordCount }, index.markers)
  }
  const created = writable
    ? await IndexLog.create(files, path, file.superblock)
    : new IndexLog(undefined, file.superblock, { sizeBytes: 0, recordCount: 0 })
  try {
    if (writable) await files.syncDirectory(dirname(path))
  } catch (error) {
    await created.close()
    throw error
  }
  return created
}

function belongs(fromIndex: Superblock | undefined, superblock: Superblock): boolean {
  return (
    fromIndex?.format === superblock.format &&
    fromIndex.volumeId === superblock.volumeId &&
    fromIndex.salt.equals(superblock.salt)
  )
}

/**
 * Returns where a sealed volume ends, or undefined if it is not sealed. If the seal cannot be read, the result is Infinity: the
 * volume is sealed and ends where its valid needles end.
 */
export async function readSeal(path: string): Promise<number | undefined> {
  const text = await fs.readFile(path, 'utf8').catch(ifMissing)
  if (text === undefined) return undefined
  return sealSchema.safeParse(parseJson(text)).data?.sealedAtBytes ?? Number.POSITIVE_INFINITY
}

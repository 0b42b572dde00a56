// Writes a new index log for one volume from the volume itself.
import { join } from 'node:path'
import { nodeDiskFiles, type DiskFile } from '../disk/disk-files.js'
import type { IndexRecord } from '../volume/index-format.js'
import { IndexLog } from '../volume/index-log.js'
import type { LossRecorder } from './loss-recorder.js'
import { damageRecord, flushPendingBytes, readSeal } from './recover-volume.js'
import type { Place } from '../volume/needle-location.js'
import { scanVolume } from '../volume/scan-volume.js'
import { superblockBytes, type Superblock } from '../volume/superblock.js'
import { indexFileName, sealFileName, VolumeFile } from '../volume/volume-file.js'
import { readRecords, salvageRecords, surveyIndex } from '../volume/index-log-reader.js'

export interface RebuiltIndex {
  readonly volumeId: number
  readonly needles: number
  readonly damagedBytes: number
  /** Needles whose data is damaged. Only the old log still knew their names. The new log keeps them. */
  readonly damagedNeedles: number
}

export interface RebuildWatch {
  readonly signal: AbortSignal
  /** Called with the length of each chunk of the volume that was read. */
  readonly onBytes: (bytes: number) => void
  /** Called for each needle whose data is damaged. */
  readonly onDamagedNeedle: (place: Place) => void
  /** Called for each needle with a valid header whose data is damaged or cut off. `isTorn`: no intact needle follows it. */
  readonly onLost?: (needle: IndexRecord, isTorn: boolean) => void | Promise<void>
  /** Gets the needles that the new log no longer names, before it replaces the old one. */
  readonly losses?: LossRecorder
}

interface DamagedRange {
  readonly offsetBytes: number
  readonly lengthBytes: number
}

/**
 * Replaces the old log when the new one is complete and synced. The caller must hold the lock of the directory. Throws
 * VOLUME_UNREADABLE. After an error the old log stays.
 */
export async function rebuildIndex(
  directory: string,
  volumeName: string,
  watch: RebuildWatch,
): Promise<RebuiltIndex> {
  const volumePath = join(directory, volumeName)
  const volumeId = Number.parseInt(volumeName, 10)
  const indexPath = join(directory, indexFileName(volumeId))
  const temporaryPath = `${indexPath}.tmp`
  const oldLog = await OldIndexLog.open(indexPath)
  try {
    const fallback = oldLog.superblock
    const volume = await VolumeFile.open(nodeDiskFiles, volumePath, { writable: false, fallback })
    try {
      const sealedAtBytes = await readSeal(join(directory, sealFileName(volumeId)))
      const limitBytes = Math.min(await volume.file.size(), sealedAtBytes ?? Number.POSITIVE_INFINITY)
      oldLog.requireSalt(volume.superblock.salt)
      const log = await IndexLog.create(nodeDiskFiles, temporaryPath, volume.superblock)
      const { result, ...found } = await fillLog(log, { volume, limitBytes, oldLog, ...watch })
      const { superblock } = volume
      await watch.losses?.preserve({
        ...found,
        superblock,
        sealedAtBytes,
        listed: await oldLog.salvage(superblock),
      })
      // Windows does not replace an open file.
      await oldLog.close()
      await nodeDiskFiles.rename(temporaryPath, indexPath)
      await nodeDiskFiles.syncDirectory(directory)
      return result
    } catch (error) {
      await nodeDiskFiles.remove(temporaryPath)
      throw error
    } finally {
      await volume.close()
    }
  } finally {
    await oldLog.close()
  }
}

/** Writes, syncs and closes the new log. */
async function fillLog(
  log: IndexLog,
  {
    volume,
    limitBytes,
    oldLog,
    signal,
    onBytes,
    onDamagedNeedle,
    onLost,
  }: { volume: VolumeFile; limitBytes: number; oldLog: OldIndexLog } & RebuildWatch,
) {
  const damage: IndexRecord[] = []
  const broken: IndexRecord[] = []
  const result = { volumeId: volume.id, needles: 0, damagedBytes: 0, damagedNeedles: 0 }
  let endBytes = superblockBytes
  const add = async (record: IndexRecord) => {
    log.append(record)
    if (record.damage) damage.push(record)
    endBytes = record.offsetBytes + record.lengthBytes
    if (log.pendingBytes >= flushPendingBytes) await log.flush(endBytes)
  }
  try {
    for await (const region of scanVolume(volume, { fromBytes: superblockBytes, limitBytes })) {
      signal.throwIfAborted()
      if (region.kind === 'needle') {
        await add(region.record)
        onBytes(region.record.lengthBytes)
        result.needles++
        continue
      }
      for (const needle of region.needles) {
        broken.push(needle)
        await onLost?.(needle, region.kind === 'torn')
      }
      const lengthBytes = region.kind === 'damage' ? region.lengthBytes : limitBytes - region.offsetBytes
      for (const record of await oldLog.explain({ ...region, lengthBytes }, region.kind)) {
        await add(record)
        if (record.damage) result.damagedBytes += record.lengthBytes
        else {
          result.damagedNeedles++
          onDamagedNeedle({ volumeId: volume.id, offsetBytes: record.offsetBytes })
        }
      }
      onBytes(lengthBytes)
    }
    await log.flush(endBytes)
    await log.dataSync()
    return { result, damage, broken, endBytes }
  } finally {
    await log.close()
  }
}

/** Reads an index log that is about to be replaced. It still has information that the volume alone lacks. */
class OldIndexLog {
  /** Can replace a damaged superblock. Undefined if there is no log that can be read. */
  readonly superblock: Superblock | undefined
  #file: DiskFile | undefined
  #records: AsyncGenerator<IndexRecord, void, undefined> | undefined
  #next: IndexRecord | undefined

  private constructor(file: DiskFile | undefined, superblock: Superblock | undefined) {
    this.#file = file
    this.superblock = superblock
    if (file !== undefined) this.#records = readRecords(file, Number.POSITIVE_INFINITY)
  }

  /** A missing log counts as a log without records. */
  static async open(path: string): Promise<OldIndexLog> {
    let file: DiskFile | undefined
    try {
      file = await nodeDiskFiles.open(path, 'r')
      return new OldIndexLog(file, (await surveyIndex(file)).superblock)
    } catch (error) {
      await file?.close()
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
      return new OldIndexLog(undefined, undefined)
    }
  }

  /** Ignores the records if the log belongs to another volume. */
  requireSalt(salt: Buffer): void {
    if (this.superblock?.salt.equals(salt) !== true) this.#records = undefined
  }

  /**
   * Returns the records to write for a damaged range. The volume cannot tell a needle with damaged data from random bytes, but
   * the old log knows its name. With this name, a reader gets an error. Without it, a reader would get an older blob or none.
   * After the last name in a torn tail there is nothing to record. The calls must come in order of offset.
   */
  async explain(range: DamagedRange, kind: 'damage' | 'torn'): Promise<IndexRecord[]> {
    const endBytes = range.offsetBytes + range.lengthBytes
    const explained: IndexRecord[] = []
    let at = range.offsetBytes
    for (let record = await this.#peek(); record !== undefined; record = await this.#peek()) {
      if (record.offsetBytes >= endBytes) break
      this.#next = undefined
      const { offsetBytes, lengthBytes, damage } = record
      if (damage || offsetBytes < at || offsetBytes + lengthBytes > endBytes) continue
      if (offsetBytes > at) explained.push(damageRecord({ offsetBytes: at, lengthBytes: offsetBytes - at }))
      explained.push(record)
      at = offsetBytes + lengthBytes
    }
    if (at < endBytes && kind === 'damage') {
      explained.push(damageRecord({ offsetBytes: at, lengthBytes: endBytes - at }))
    }
    return explained
  }

  /** Every record that can be read. Undefined if the log is missing, or belongs to another volume. */
  async salvage({ salt, format }: Superblock): Promise<AsyncIterable<IndexRecord> | undefined> {
    if (this.#file === undefined || this.superblock?.salt.equals(salt) === false) return undefined
    return salvageRecords(this.#file, format, await this.#file.size())
  }

  async #peek(): Promise<IndexRecord | undefined> {
    if (this.#next === undefined) {
      const { value } = (await this.#records?.next()) ?? { value: undefined }
      this.#next = value ?? undefined
    }
    return this.#next
  }

  /** Idempotent. */
  async close(): Promise<void> {
    const file = this.#file
    this.#file = undefined
    await file?.close()
  }
}

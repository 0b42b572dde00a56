// A volume and its index log. This is the only place that seals a volume after a failed write or sync.
import { dirname, join } from 'node:path'
import type { DiskFiles } from '../disk/disk-files.js'
import { replaceFile } from '../disk/replace-file.js'
import { StoreError } from '../../errors.js'
import { IndexLog } from './index-log.js'
import { superblockBytes, type WriterName } from './superblock.js'
import { indexFileName, sealFileName, VolumeFile } from './volume-file.js'

export class Volume {
  readonly file: VolumeFile
  readonly index: IndexLog
  /** How many damaged parts of this volume are known. */
  damagedRegions = 0
  damagedBytes = 0
  /** The size of the needles that are no longer needed. Undefined until the volume has been measured. */
  garbageBytes: number | undefined
  /** The size of the replaced needles that may still be restored, as of the last measurement. They are not garbage yet. */
  retainedBytes = 0
  /** Deleted names that must be remembered. Undefined until the volume has been measured. */
  tombstones: number | undefined
  /** The needles that were replaced since the volume was opened. */
  replacedBytes = 0
  /** When that happened last, as in performance.now(). */
  replacedAtMs = Number.NEGATIVE_INFINITY

  constructor(file: VolumeFile, index: IndexLog) {
    this.file = file
    this.index = index
  }

  /** All needles. */
  get usedBytes(): number {
    return this.file.committedBytes - superblockBytes
  }

  /** The needles that are still needed, with the tombstones. Undefined until the volume has been measured. */
  get liveBytes(): number | undefined {
    return this.garbageBytes === undefined ? undefined : Math.max(0, this.usedBytes - this.garbageBytes)
  }

  get id(): number {
    return this.file.id
  }

  /** Makes an empty volume. When it resolves, the volume and the directory entry of its index log are durable. */
  static async create(
    files: DiskFiles,
    directory: string,
    ids: { volumeId: number; storeId: number; writer?: WriterName | undefined },
  ): Promise<Volume> {
    const file = await VolumeFile.create(files, directory, ids)
    const indexPath = join(directory, indexFileName(ids.volumeId))
    let index: IndexLog | undefined
    try {
      index = await IndexLog.create(files, indexPath, file.superblock)
      await files.syncDirectory(directory)
      return new Volume(file, index)
    } catch (cause) {
      await index?.close()
      await file.close()
      await files.remove(indexPath)
      await files.remove(file.path)
      throw cause
    }
  }

  /**
   * Closes the volume for writing after a failure. Nothing after its last synced offset will ever be adopted. When this resolves,
   * the seal is durable. Throws STORE_FAILED if the seal cannot be recorded. The process must then end.
   */
  async seal(files: DiskFiles, reason: unknown): Promise<void> {
    if (this.file.sealed) return
    this.file.sealed = true
    const directory = dirname(this.file.path)
    const path = join(directory, sealFileName(this.id))
    const record = {
      sealedAtBytes: this.file.syncedBytes,
      reason: String(reason),
      at: new Date().toISOString(),
    }
    try {
      await replaceFile(files, { directory, path, text: `${JSON.stringify(record)}\n` })
    } catch (cause) {
      throw new StoreError(
        'STORE_FAILED',
        `Volume ${this.id} failed and cannot be sealed: ${String(cause)}`,
        { cause },
      )
    }
  }

  /** For a volume that was removed. Readers of blobs find them at their new locations, and scans continue to the end of the log. */
  closeWhenUnread(): void {
    // The files are gone from the directory. An error here changes nothing.
    this.file.close(0).catch(() => undefined)
    this.index.closeWhenUnread()
  }

  /** Waits this long for a stalled reader. */
  async close(stalledMsMax?: number): Promise<void> {
    await this.file.close(stalledMsMax)
    await this.index.close()
  }
}

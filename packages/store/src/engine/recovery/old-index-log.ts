// Reads an index log that is about to be replaced. It still has information that the volume alone lacks.
import { readRecords, surveyIndex } from '../volume/read-index.js'
import { type DiskFile, nodeDiskFiles } from '../disk/disk-files.js'
import type { IndexRecord } from '../volume/index-format.js'
import { damageRecord } from './recover-volume.js'
import type { Superblock } from '../volume/superblock.js'

interface Stretch {
  readonly offsetBytes: number
  readonly lengthBytes: number
}

export class OldIndexLog {
  /** Can replace a damaged superblock. Undefined if there is no log that can be read. */
  readonly superblock: Superblock | undefined
  readonly #file: DiskFile | undefined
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
  async explain(stretch: Stretch, kind: 'damage' | 'torn'): Promise<IndexRecord[]> {
    const endBytes = stretch.offsetBytes + stretch.lengthBytes
    const explained: IndexRecord[] = []
    let at = stretch.offsetBytes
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

  async #peek(): Promise<IndexRecord | undefined> {
    if (this.#next === undefined) {
      const { value } = (await this.#records?.next()) ?? { value: undefined }
      this.#next = value ?? undefined
    }
    return this.#next
  }

  async close(): Promise<void> {
    await this.#file?.close()
  }
}

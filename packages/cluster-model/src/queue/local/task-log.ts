// The file of a local queue. Records of many callers share one write and one sync (group commit): the next batch accumulates while
// the current one is written. The file is rewritten when most of it is about closed tasks.
import fs from 'node:fs/promises'
import { join } from 'node:path'
import { ClusterError } from '@backpack/protocol'
import {
  type Ballast,
  closeToOthers,
  HangGuard,
  privateFileMode,
  retryIfInUse,
  syncDirectory,
} from '@backpack/system'
import type { QueueLog } from '../queue-limits.js'
import { encodeRecord, type LogRecord, logHeading, decodeRecord } from './task-log-format.js'
import type { FileHandle } from 'node:fs/promises'

const pendingBytesMax = 64 * 1024 * 1024
const rewriteChunkBytes = 1024 * 1024

const windowBytes = 1024 * 1024
const lineFeed = 0x0a
/** No record is longer. The limit keeps a damaged file from filling the memory. */
const lineBytesMax = 64 * 1024

export interface TaskLogOptions {
  readonly directory: string
  /** Called with each record of the file. */
  readonly apply: (record: LogRecord) => void
  /** The records of the current state. Others may be applied while these are read. */
  readonly records: () => Iterable<LogRecord>
  /** About how many records() there are. */
  readonly liveRecords: () => number
  /** A file with fewer records is never rewritten. */
  readonly rewriteRecordsMin: number
  /** Applied if the file is damaged or cut short, so that the repaired file records that. */
  readonly afterDamage?: LogRecord | undefined
  readonly log: QueueLog
  readonly ballast?: Ballast | undefined
}

interface Append {
  readonly bytes: Buffer
  readonly records: number
  readonly durable: boolean
  resolve(): void
  reject(error: unknown): void
}

interface ReadTaskLog {
  /** Where the last complete record ends. 0 for a file without its heading. */
  readonly validBytes: number
  readonly records: number
  /** Lines between complete records that are not records. */
  readonly damaged: number
}

export class TaskLog {
  /** Whether the file existed, and had nothing but whole records. */
  wasIntact = false
  readonly disk = new HangGuard({
    hangError: () => new ClusterError('QUEUE_AWAY', 'The disk of the queue hangs'),
  })
  readonly #options: TaskLogOptions
  #file: fs.FileHandle
  #sizeBytes: number
  #recordCount: number
  #rewriteAboveRecords: number
  /** Set after a failed write or sync. The content of the file is then unknown, so it is rewritten from memory. */
  #broken = false
  /** False while the file is known to have no closed task. */
  #hasClosed = true
  #isPurgeDue = false
  #pending: Append[] = []
  #pendingBytes = 0
  #running: Promise<void> | undefined

  private constructor(
    options: TaskLogOptions,
    file: fs.FileHandle,
    read: { sizeBytes: number; records: number },
  ) {
    this.#options = options
    this.#file = file
    this.#sizeBytes = read.sizeBytes
    this.#recordCount = read.records
    this.#rewriteAboveRecords = options.rewriteRecordsMin
  }

  /**
   * Reads the existing file. Truncates what a killed process left half-written at the end. Throws as readTaskLog(), and errors of
   * the file system.
   */
  static async open(options: TaskLogOptions): Promise<TaskLog> {
    const { directory, apply, afterDamage, log } = options
    await fs.rm(newPathIn(directory), { force: true })
    const file = await fs.open(pathIn(directory), 'a+', privateFileMode).then(async (made) => {
      await made.close()
      await closeToOthers(pathIn(directory))
      return fs.open(pathIn(directory), 'r+')
    })
    try {
      const read = await readTaskLog(file, apply, afterDamage !== undefined)
      if (read.damaged > 0) {
        log.warn({ damaged: read.damaged }, 'damaged records of the queue were skipped')
      }
      const opened = new TaskLog(options, file, { sizeBytes: read.validBytes, records: read.records })
      const isWhole = read.damaged === 0 && (await file.stat()).size === read.validBytes
      const recordsDamage = !isWhole && afterDamage !== undefined
      if (recordsDamage) apply(afterDamage)
      if (read.validBytes < logHeading.length || read.damaged > 0 || recordsDamage) {
        await opened.#rewrite()
      } else {
        opened.wasIntact = isWhole
        await file.truncate(read.validBytes)
        await file.datasync()
      }
      return opened
    } catch (error) {
      await file.close().catch(() => undefined)
      throw error
    }
  }

  get sizeBytes(): number {
    return this.#sizeBytes
  }

  /**
   * The records must already be applied. Resolves when they are written, with `durable` when they are on disk. Throws QUEUE_AWAY
   * when the disk does not accept them. If it hangs, they are still written when it responds again.
   */
  append(records: readonly LogRecord[], { durable }: { durable: boolean }): Promise<void> {
    const bytes = Buffer.concat(records.map(encodeRecord))
    this.#hasClosed ||= records.some(([kind]) => kind === 'done')
    if (this.#pendingBytes + bytes.length > pendingBytesMax) {
      // The records are already applied, so now only a rewritten file can contain them.
      this.#broken = true
      return Promise.reject(new ClusterError('QUEUE_AWAY', 'The disk of the queue is too slow'))
    }
    const write = () =>
      new Promise<void>((resolve, reject) => {
        this.#pending.push({ bytes, records: records.length, durable, resolve, reject })
        this.#pendingBytes += bytes.length
        this.#running ??= this.#run()
      })
    return records.length > 0 ? this.disk.runEvenIfLate(write) : this.disk.run(write)
  }

  /** Rewrites the file if it has closed tasks. Throws like append(). */
  async purge(): Promise<void> {
    if (!this.#hasClosed && !this.#isPurgeDue) return
    this.#hasClosed = false
    this.#isPurgeDue = true
    await this.append([], { durable: false })
    if (!this.#isPurgeDue) return
    this.#isPurgeDue = false
    this.#hasClosed = true
    throw new ClusterError('QUEUE_AWAY', `${pathIn(this.#options.directory)} cannot be rewritten`)
  }

  /** Nothing may be appended after this. */
  async close(): Promise<void> {
    await this.#running
    await this.#file.datasync().catch(() => undefined)
    await this.#file.close()
  }

  async #run(): Promise<void> {
    // Waits one turn of the event loop, so that everything queued in it shares the write.
    await new Promise((resolve) => setImmediate(resolve))
    while (this.#pending.length > 0) {
      const batch = this.#pending
      this.#pending = []
      this.#pendingBytes = 0
      try {
        await this.#write(batch)
        for (const { resolve } of batch) resolve()
      } catch (cause) {
        this.#broken = true
        const path = pathIn(this.#options.directory)
        const failure = new ClusterError('QUEUE_AWAY', `${path} cannot be written`, { cause })
        for (const { reject } of batch) reject(failure)
      }
    }
    this.#running = undefined
  }

  async #write(batch: readonly Append[]): Promise<void> {
    if (this.#broken) {
      // On a full disk, only the old file can make room for the new one. Nothing in it is needed once every task is done.
      if (this.#options.liveRecords() === 0)
        await fs.truncate(pathIn(this.#options.directory), logHeading.length)
      // The new file contains this batch, because its records were applied before.
      await this.#rewrite()
      return
    }
    const bytes = Buffer.concat(batch.map((append) => append.bytes))
    await this.#writeAt(this.#file, bytes, this.#sizeBytes)
    if (batch.some(({ durable }) => durable)) await this.#file.datasync()
    this.#sizeBytes += bytes.length
    this.#recordCount += batch.reduce((sum, { records }) => sum + records, 0)
    const isMostlyDead =
      this.#recordCount > this.#rewriteAboveRecords && this.#recordCount >= 2 * this.#options.liveRecords()
    if (isMostlyDead || this.#isPurgeDue) await this.#compact()
  }

  #writeAt(file: fs.FileHandle, bytes: Buffer, position: number): Promise<void> {
    this.disk.noteProgress()
    const write = () => writeAt(file, bytes, position)
    return this.#options.ballast?.retry(write, bytes.length) ?? write()
  }

  async #compact(): Promise<void> {
    const { rewriteRecordsMin, log } = this.#options
    try {
      await this.#rewrite()
    } catch (error) {
      log.warn({ err: error }, 'the queue log cannot be compacted and keeps growing')
    }
    this.#rewriteAboveRecords = Math.max(rewriteRecordsMin, 2 * this.#recordCount)
  }

  /** Replaces the file with one of the current state, and syncs it. The old file stays until the new one is complete. */
  async #rewrite(): Promise<void> {
    const { directory, records } = this.#options
    const servesPurge = this.#isPurgeDue
    const file = await fs.open(newPathIn(directory), 'w', privateFileMode)
    let sizeBytes = 0
    let count = 0
    try {
      let chunk: Buffer[] = [logHeading]
      let chunkBytes = logHeading.length
      const flush = async () => {
        await this.#writeAt(file, Buffer.concat(chunk), sizeBytes)
        sizeBytes += chunkBytes
        chunk = []
        chunkBytes = 0
      }
      for (const record of records()) {
        const bytes = encodeRecord(record)
        chunk.push(bytes)
        chunkBytes += bytes.length
        count++
        if (chunkBytes >= rewriteChunkBytes) await flush()
      }
      await flush()
      await file.datasync()
      // Windows does not replace an open file. After a failure from here on, the next write starts another rewrite.
      this.#broken = true
      await this.#file.close().catch(() => undefined)
      await retryIfInUse(() => fs.rename(newPathIn(directory), pathIn(directory)))
      await syncDirectory(directory)
    } catch (error) {
      await file.close()
      await fs.rm(newPathIn(directory), { force: true })
      throw error
    }
    this.#file = file
    this.#sizeBytes = sizeBytes
    this.#recordCount = count
    this.#broken = false
    if (servesPurge) this.#isPurgeDue = false
  }
}

/** Changes nothing. A missing file has no records. */
export async function readRecordsIn(directory: string, apply: (record: LogRecord) => void): Promise<void> {
  await using file = await fs.open(pathIn(directory), 'r').catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT') throw error
    return undefined
  })
  if (file !== undefined) await readTaskLog(file, apply, true)
}

function pathIn(directory: string): string {
  return join(directory, 'tasks.log')
}

function newPathIn(directory: string): string {
  return join(directory, 'tasks.log.new')
}

/** The kernel may write less than it was given. */
async function writeAt(file: fs.FileHandle, bytes: Buffer, position: number): Promise<void> {
  let done = 0
  while (done < bytes.length) {
    const { bytesWritten } = await file.write(bytes, done, bytes.length - done, position + done)
    if (bytesWritten === 0) throw new Error('A write wrote nothing')
    done += bytesWritten
  }
}

/**
 * Reads the local queue's file from its beginning. Passes every complete record to `apply`. Throws INVALID_OPTIONS when the file is
 * of another kind or of a later version. Such a file must not be changed. With `mayLackHeading`, only a later version is refused.
 */
async function readTaskLog(
  file: FileHandle,
  apply: (record: LogRecord) => void,
  mayLackHeading: boolean,
): Promise<ReadTaskLog> {
  const heading = Buffer.alloc(logHeading.length)
  const { bytesRead } = await file.read(heading, 0, heading.length, 0)
  const lacksHeading = !logHeading.subarray(0, bytesRead).equals(heading.subarray(0, bytesRead))
  if (lacksHeading && (!mayLackHeading || /^backpack-queue \d[\d\n]/.test(heading.toString('latin1')))) {
    throw new ClusterError('INVALID_OPTIONS', 'tasks.log is not a queue log that this version can read')
  }
  if (bytesRead < heading.length) return { validBytes: 0, records: 0, damaged: 0 }

  let validBytes = heading.length
  let records = 0
  let damaged = Number(lacksHeading)
  let damagedSince = 0
  let lineAt = heading.length
  let rest = Buffer.alloc(0)
  const window = Buffer.allocUnsafe(windowBytes)
  while (true) {
    const { bytesRead: read } = await file.read(window, 0, windowBytes, lineAt + rest.length)
    if (read === 0) return { validBytes, records, damaged }
    const bytes = Buffer.concat([rest, window.subarray(0, read)])
    let from = 0
    for (let end = bytes.indexOf(lineFeed); end !== -1; end = bytes.indexOf(lineFeed, from)) {
      const record = decodeRecord(bytes.subarray(from, end))
      lineAt += end + 1 - from
      from = end + 1
      if (record === undefined) {
        damagedSince++
        continue
      }
      apply(record)
      records++
      // Bad lines are damage only if a complete record follows them. Otherwise they are an unfinished write at the end.
      damaged += damagedSince
      damagedSince = 0
      validBytes = lineAt
    }
    rest = bytes.subarray(from)
    if (rest.length > lineBytesMax) {
      lineAt += rest.length
      rest = Buffer.alloc(0)
      damagedSince++
    }
  }
}

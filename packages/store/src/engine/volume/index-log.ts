// The index log of one volume. It is written in bulk after the blobs were acknowledged, and never lists what is not synced.
import { ThreadSlices } from '@backpack/system'
import { randomBytes } from 'node:crypto'
import { dirname } from 'node:path'
import type { DiskFile, DiskFiles } from '../disk/disk-files.js'
import { type DiskShare, inTurns } from '../disk/disk-share.js'
import { writeFully, readFully } from '../disk/whole-io.js'
import type { Superblock, VolumeFormat } from './superblock.js'
import {
  encodeBlock,
  encodeIndexHeader,
  encodeRecord,
  IndexCursor,
  indexHeaderBytes,
  type IndexPiece,
  type IndexRecord,
  recordsOf,
} from './index-format.js'
import { damagedLogError, IndexLogReader, type WantedRange } from './index-log-reader.js'
import { LossMarkers } from './loss-markers.js'

const blockPayloadBytesMax = 1024 * 1024
/** Small blocks of a copied log share a write of this size. */
const copiedBytesMin = 64 * 1024
/** The limit for records that wait for their flush. If a full disk stops the log, writers accept no more blobs above this limit. */
export const pendingIndexBytesMax = 32 * 1024 * 1024

/** Returns a replacement record with the same name, for records that change. */
export type RecordChange = (cursor: IndexCursor) => IndexRecord | undefined

export class IndexLog {
  /** Undefined if a directory is only read and its log cannot be used. Then the records are only held in memory. */
  #file: DiskFile | undefined
  readonly #format: VolumeFormat
  readonly #volumeId: number
  #sizeBytes: number
  #pending: { bytes: Buffer; endBytes: number }[] = []
  #pendingBytes = 0
  #flushing: Promise<void> = Promise.resolve()
  #readers = 0
  #isLeft = false
  #closed: Promise<void> | undefined
  /** Replaced files that may still have readers. */
  #replaced: DiskFile[] = []
  #mayRewrite = true
  /** True once a reader did not reach the end, because some bytes of the log have changed. The next start repairs the log. */
  isDamaged = false
  /** How many records it has, flushed or not. */
  recordCount: number
  /** @internal */
  readonly markers: LossMarkers

  /** @internal */
  constructor(
    file: DiskFile | undefined,
    { format, volumeId }: Pick<Superblock, 'format' | 'volumeId'>,
    { sizeBytes, recordCount }: { sizeBytes: number; recordCount: number },
    markers = new LossMarkers(),
  ) {
    this.markers = markers
    this.#file = file
    this.#format = format
    this.#volumeId = volumeId
    this.#sizeBytes = sizeBytes
    this.recordCount = recordCount
  }

  /** Starts an empty log and replaces any file at `path`. The new entry is durable when the caller has synced the directory. */
  static async create(files: DiskFiles, path: string, superblock: Superblock): Promise<IndexLog> {
    await files.remove(path)
    const file = await files.open(path, 'wx+')
    try {
      await writeFully(file, [encodeIndexHeader(superblock)], 0)
      return new IndexLog(file, superblock, { sizeBytes: indexHeaderBytes, recordCount: 0 })
    } catch (cause) {
      await file.close()
      await files.remove(path)
      throw cause
    }
  }

  get pendingBytes(): number {
    return this.#pendingBytes
  }

  get sizeBytes(): number {
    return this.#sizeBytes
  }

  /** Adds a needle or a damaged part. They must come in order of offset. Nothing is written yet. */
  append(record: IndexRecord): void {
    const bytes = encodeRecord(record, this.#format)
    this.#pending.push({ bytes, endBytes: record.offsetBytes + record.lengthBytes })
    this.#pendingBytes += bytes.length
    this.recordCount++
    this.markers.note(record)
  }

  /** Writes the records of needles that end at or before `syncedBytes`. After a failure they are kept for the next flush. */
  flush(syncedBytes: number): Promise<void> {
    const flushed = this.#flushing.then(() => this.#flush(syncedBytes))
    this.#flushing = flushed.catch(() => undefined)
    return flushed
  }

  async #flush(syncedBytes: number): Promise<void> {
    if (this.#file === undefined) return
    while (true) {
      let count = 0
      let payloadBytes = 0
      for (const { bytes, endBytes } of this.#pending) {
        if (endBytes > syncedBytes || payloadBytes + bytes.length > blockPayloadBytesMax) break
        payloadBytes += bytes.length
        count++
      }
      const last = this.#pending[count - 1]
      if (last === undefined) return
      const block = encodeBlock(
        this.#pending.slice(0, count).map(({ bytes }) => bytes),
        last.endBytes,
      )
      await writeFully(this.#file, [block], this.#sizeBytes)
      this.#sizeBytes += block.length
      this.#pending.splice(0, count)
      this.#pendingBytes -= payloadBytes
    }
  }

  /**
   * Rewrites the log at `path` with some records changed. When it resolves, the new log is durable. After an error, the old one stays
   * in use. Returns false if the volume is being removed.
   */
  rewrite(files: DiskFiles, path: string, change: RecordChange): Promise<boolean> {
    const rewritten = this.#flushing.then(() => this.#rewrite(files, path, change))
    this.#flushing = rewritten.then(
      () => undefined,
      () => undefined,
    )
    return rewritten
  }

  async #rewrite(files: DiskFiles, path: string, change: RecordChange): Promise<boolean> {
    const old = this.#file
    if (old === undefined || !this.#mayRewrite) return false
    const temporary = `${path}.tmp`
    await files.remove(temporary)
    const file = await files.open(temporary, 'wx+')
    try {
      if ((await copyIndex(old, file, change)) < this.#sizeBytes) this.#failAsDamaged()
      await file.dataSync()
      await renameOverOpenLog(files, temporary, path)
    } catch (cause) {
      await file.close()
      await files.remove(temporary)
      throw cause
    }
    this.#file = file
    this.#replaced.push(old)
    this.#closeReplaced()
    for (const record of this.#pending) {
      const piece = { format: this.#format, bytes: record.bytes, start: 0, count: 1 }
      record.bytes = Buffer.concat(changedRecords(piece, change))
    }
    await files.syncDirectory(dirname(path))
    return true
  }

  /** When it resolves, the log is not rewritten any more. */
  async stopRewriting(): Promise<void> {
    this.#mayRewrite = false
    await this.#flushing
  }

  #failAsDamaged(): never {
    this.isDamaged = true
    throw damagedLogError(this.#volumeId)
  }

  #closeReplaced(): void {
    if (this.#readers > 0) return
    for (const file of this.#replaced.splice(0)) file.close().catch(() => undefined)
  }

  /**
   * Calls `visit` for every record in order, flushed or not. The cursor is valid only during the call. Where nothing is wanted, most
   * records are left out.
   */
  forEach(visit: (cursor: IndexCursor) => void, volumeId: number, isWanted?: WantedRange): Promise<void>
  /** @internal `window` is from sharedWindow(). */
  forEach(
    visit: (cursor: IndexCursor) => void,
    volumeId: number,
    isWanted?: WantedRange,
    window?: Buffer,
  ): Promise<void>
  async forEach(
    visit: (cursor: IndexCursor) => void,
    volumeId: number,
    isWanted?: WantedRange,
    window?: Buffer,
  ): Promise<void> {
    const cursor = new IndexCursor()
    cursor.volumeId = volumeId
    for await (const piece of this.pieces(isWanted, undefined, window)) cursor.visitAll(piece, visit)
  }

  /** Returns the record of the needle at this offset. It reads the log up to there. */
  async recordAt(offsetBytes: number): Promise<IndexRecord | undefined> {
    for await (const record of this.records((at) => at.offsetBytes === offsetBytes && !at.damage))
      return record
    return undefined
  }

  /** Yields every record for which `wanted` returns true, in order. */
  async *records(wanted?: (cursor: IndexCursor) => boolean): AsyncGenerator<IndexRecord, void, undefined> {
    const slices = new ThreadSlices()
    for await (const piece of this.pieces()) {
      if (slices.isOver) await slices.next()
      yield* recordsOf(piece, wanted)
    }
  }

  /** Closes the log now, or when its last reader has finished. */
  closeWhenUnread(): void {
    this.#isLeft = true
    if (this.#readers === 0) this.close().catch(() => undefined)
  }

  /**
   * Yields the records in pieces, for readers that pause in between. The bytes are valid until the next piece. Like every method that
   * reads records, it throws READ_FAILED at a damaged block, and yields nothing that comes after it.
   */
  pieces(isWanted?: WantedRange): AsyncGenerator<IndexPiece, void, undefined>
  /** @internal */
  pieces(
    isWanted?: WantedRange,
    share?: DiskShare,
    window?: Buffer,
  ): AsyncGenerator<IndexPiece, void, undefined>
  async *pieces(
    isWanted?: WantedRange,
    share?: DiskShare,
    window?: Buffer,
  ): AsyncGenerator<IndexPiece, void, undefined> {
    // Nothing in a removed volume is needed.
    if (this.#isLeft && this.#closed !== undefined) return
    this.#readers++
    try {
      yield* this.#pieces(isWanted, share, window)
    } finally {
      this.#readers--
      this.#closeReplaced()
      if (this.#isLeft) this.closeWhenUnread()
    }
  }

  async *#pieces(
    isWanted?: WantedRange,
    share?: DiskShare,
    window?: Buffer,
  ): AsyncGenerator<IndexPiece, void, undefined> {
    await this.#flushing
    const pending = this.#pending.map(({ bytes }) => bytes)
    const sizeBytes = this.#sizeBytes
    if (this.#file !== undefined) {
      const reader = await IndexLogReader.open(inTurns(this.#file, share), 0, indexHeaderBytes, window)
      while (true) {
        // Later blocks were written after the call began. Their records are among the pending ones.
        const piece = await reader.nextBlocks({ endBytes: sizeBytes, isWanted })
        if (piece === undefined) break
        yield piece
      }
      if (reader.validBytes !== sizeBytes) this.#failAsDamaged()
    }
    if (pending.length === 0) return
    yield { format: this.#format, bytes: Buffer.concat(pending), start: 0, count: pending.length }
  }

  async dataSync(): Promise<void> {
    await this.#file?.dataSync()
  }

  /** Idempotent, because by a second call the descriptor may belong to another file. */
  close(): Promise<void> {
    this.#closed ??= this.#close()
    return this.#closed
  }

  async #close(): Promise<void> {
    await this.#flushing
    await this.#file?.close()
  }
}

/** Returns the encoded records of a piece. */
function changedRecords(piece: IndexPiece, change: RecordChange): Buffer[] {
  const records: Buffer[] = []
  new IndexCursor().visitAll(piece, (cursor) => {
    const { bytes, at, nameEnd } = cursor
    const changed = change(cursor)
    records.push(changed === undefined ? bytes.subarray(at, nameEnd) : encodeRecord(changed, piece.format))
  })
  return records
}

/**
 * Copies an index log and changes some of its records on the way. The copy has the same length, as every record keeps its name.
 * Returns how many bytes of the log are valid and were copied.
 */
async function copyIndex(from: DiskFile, to: DiskFile, change: RecordChange): Promise<number> {
  const header = Buffer.alloc(indexHeaderBytes)
  await readFully(from, header, 0)
  await writeFully(to, [header], 0)
  const reader = await IndexLogReader.open(from)
  let writtenBytes = reader.validBytes
  const blocks: Buffer[] = []
  for (let piece = await reader.next(); piece !== undefined; piece = await reader.next()) {
    blocks.push(encodeBlock(changedRecords(piece, change), reader.coversToBytes))
    if (reader.validBytes - writtenBytes < copiedBytesMin) continue
    await writeFully(to, blocks.splice(0), writtenBytes)
    writtenBytes = reader.validBytes
  }
  await writeFully(to, blocks, writtenBytes)
  return reader.validBytes
}

/**
 * Windows does not replace an open file, but can move it away. If the process dies between the two steps, the next start rebuilds the
 * log from its volume, and removes the files that end with .tmp.
 */
async function renameOverOpenLog(files: DiskFiles, from: string, to: string): Promise<void> {
  if (process.platform !== 'win32') return files.rename(from, to)
  // The name of a removed file may stay taken until its last reader has finished.
  const aside = `${to}.${randomBytes(4).toString('hex')}.tmp`
  await files.rename(to, aside)
  try {
    await files.rename(from, to)
  } catch (error) {
    await files.rename(aside, to)
    throw error
  }
  await files.remove(aside).catch(() => undefined)
}

// One volume on disk: its superblock, its open file, and how far it is committed.
import { randomBytes } from 'node:crypto'
import { basename, join } from 'node:path'
import type { DiskFile, DiskFiles } from '../disk/disk-files.js'
import { readAt, writeFully } from '../disk/whole-io.js'
import { StoreError } from '../../errors.js'
import { volumeSeed } from './needle-format.js'
import {
  decodeSuperblock,
  encodeSuperblock,
  saltBytes,
  superblockBytes,
  type Superblock,
  type WriterName,
} from './superblock.js'

/** How long close() waits for a stream or a scan that is not being read. */
const stalledMsDefault = 10_000

export const volumeIdMax = 2 ** 20 - 1
export const volumeFilePattern = /^\d{8}\.volume$/
export const indexFilePattern = /^\d{8}\.index$/

export function volumeFileName(volumeId: number): string {
  return `${String(volumeId).padStart(8, '0')}.volume`
}

export function indexFileName(volumeId: number): string {
  return `${String(volumeId).padStart(8, '0')}.index`
}

export function sealFileName(volumeId: number): string {
  return `${String(volumeId).padStart(8, '0')}.sealed`
}

export class VolumeFile {
  readonly id: number
  readonly path: string
  readonly superblock: Superblock
  /** The CRC-32 state with which every header checksum of this volume starts. */
  readonly seed: number
  readonly file: DiskFile
  /** Everything before this offset is valid needles or known damage. Readers never look past it. */
  committedBytes = superblockBytes
  /** Everything before this offset survives a power cut. */
  syncedBytes = superblockBytes
  /** When a writer last began to write, in ms since 1970. 0: not since the volume was opened. */
  changedAtMs = 0
  /** Set before compaction empties the volume. Writers then switch to another one. */
  retired = false
  /** Set after a failed write or sync. Then the volume is never written again. */
  sealed = false
  /** Set while a body is written after the last needle as it arrives. Compaction skips such a volume. */
  isTaken = false
  #users = 0
  #readers = 0
  #readAtMs = 0
  #closed: Promise<void> | undefined
  #closing = false
  readonly #idle: (() => void)[] = []

  constructor(path: string, file: DiskFile, superblock: Superblock) {
    this.path = path
    this.file = file
    this.superblock = superblock
    this.id = superblock.volumeId
    this.seed = volumeSeed(superblock.salt)
  }

  /** Makes a new volume. When it resolves, the file, the superblock and the directory entry are durable. */
  static async create(
    files: DiskFiles,
    directory: string,
    ids: { volumeId: number; storeId: number; writer?: WriterName | undefined },
  ): Promise<VolumeFile> {
    const path = join(directory, volumeFileName(ids.volumeId))
    const file = await files.open(path, 'wx+')
    // Timestamped after the file is created, because a file that is newer than its volume counts as a copy.
    const superblock = { format: 2 as const, ...ids, salt: randomBytes(saltBytes), createdAtMs: Date.now() }
    try {
      await writeFully(file, [encodeSuperblock(superblock)], 0)
      await file.dataSync()
      await files.syncDirectory(directory)
      return new VolumeFile(path, file, superblock)
    } catch (cause) {
      await file.close()
      await files.remove(path)
      throw cause
    }
  }

  /**
   * Opens an existing volume. If the superblock is damaged, `fallback` from the index log is used. Without a fallback it throws
   * VOLUME_UNREADABLE.
   */
  static async open(
    files: DiskFiles,
    path: string,
    { writable, fallback }: { writable: boolean; fallback: Superblock | undefined },
  ): Promise<VolumeFile> {
    const file = await files.open(path, writable ? 'r+' : 'r')
    try {
      const superblock = decodeSuperblock(await readAt(file, 0, superblockBytes)) ?? fallback
      if (superblock === undefined || volumeFileName(superblock.volumeId) !== basename(path)) {
        throw new StoreError(
          'VOLUME_UNREADABLE',
          `${path} has no valid superblock for volume ${basename(path)}, and its index log cannot replace it; move it away or restore it from a replica`,
          { path },
        )
      }
      return new VolumeFile(path, file, superblock)
    } catch (cause) {
      await file.close()
      throw cause
    }
  }

  /** Whether the superblock on disk is still valid. The one in memory may come from the index log. */
  async hasSuperblock(): Promise<boolean> {
    return decodeSuperblock(await readAt(this.file, 0, superblockBytes)) !== undefined
  }

  /** Keeps the file open until release(). Returns false if the file is already being closed. */
  acquire(): boolean {
    if (this.#closing) return false
    this.#users++
    return true
  }

  release(): void {
    this.#users--
    if (this.#users === 0) this.#wake()
  }

  /** For a reader that pauses between reads, perhaps indefinitely. It must still acquire the file for each read. */
  beginReading(): void {
    this.#readers++
  }

  /** Call this after each read. */
  noteRead(): void {
    this.#readAtMs = performance.now()
  }

  endReading(): void {
    this.#readers--
    if (this.#readers === 0) this.#wake()
  }

  #wake(): void {
    for (const wake of this.#idle.splice(0)) wake()
  }

  /**
   * Waits for readers as long as they make progress, and for all users of the file. Then closes it. Users could otherwise read from
   * another file that got the same descriptor.
   */
  close(stalledMsMax = stalledMsDefault): Promise<void> {
    this.#closed ??= this.#close(stalledMsMax)
    return this.#closed
  }

  async #close(stalledMsMax: number): Promise<void> {
    this.noteRead()
    while (this.#readers > 0) {
      const leftMs = this.#readAtMs + stalledMsMax - performance.now()
      if (leftMs <= 0) break
      await this.#untilIdle(leftMs)
    }
    this.#closing = true
    while (this.#users > 0) await this.#untilIdle()
    await this.file.close()
  }

  async #untilIdle(limitMs?: number): Promise<void> {
    let timer: NodeJS.Timeout | undefined
    await new Promise<void>((resolve) => {
      this.#idle.push(resolve)
      if (limitMs !== undefined) timer = setTimeout(resolve, limitMs)
    })
    clearTimeout(timer)
  }
}

// The segment files of a backup. Each is named after the SHA-256 of its bytes, so writing one never changes what a manifest refers to.
import { crc32 } from '@backpack/protocol'
import { ReusedBuffers, Throttle } from '@backpack/system'
import { type DiskFile, readAt, readFully } from '@backpack/store/internal'
import { createHash, hash } from 'node:crypto'
import type { BackupFiles, FileContent } from './backup-files.js'

const chunkBytes = 1024 * 1024
/** A larger segment, which ends with a large photo, is streamed. */
const heldBytesMax = 16 * 1024 * 1024
/** Node has four threads for files, and one must be free to read the next segment. */
const writesMax = 3
const folder = 'segments'
const subfolders = Array.from({ length: 256 }, (_, at) => `${folder}/${at.toString(16).padStart(2, '0')}`)
/** With temporary files, in both forms that a target may have. */
const ownPath = /^segments\/(?:([0-9a-f]{2})\/\1[0-9a-f]{62}(?:\.tmp)?|segment\.tmp)$/

export interface FileRange {
  readonly file: DiskFile
  readonly offsetBytes: number
  readonly sizeBytes: number
}

/** Reads bytes of a segment, like DiskFile.read(). */
export type ReadSegment = DiskFile['read']

export type SegmentFile = Pick<Segment, 'sha256' | 'sizeBytes'>

/** A range of a volume that begins and ends at a needle boundary. The first one follows the superblock, and there are no gaps. */
export interface Segment {
  readonly sizeBytes: number
  /** The hash of its bytes, in hex. Also the name of its file. */
  readonly sha256: string
  /** CRC-32 of the versions and lengths of its needles. Erasure does not change it. */
  readonly needlesChecksum: number
  /** Bytes that were already damaged in the source. */
  readonly damagedBytes: number
}

/** What the manifest of a backup records about a volume. docs/design/formats/backup.md is the specification. */
export interface VolumeBackup {
  readonly id: number
  /** In hex. */
  readonly superblock: string
  /** The source file is unchanged while it has this stamp. Undefined: it must be compared. */
  readonly stamp?: string | undefined
  readonly compared?: ComparedSource | undefined
  /** Empty if it has a `list`. segmentsIn() returns them in both cases. */
  readonly segments: readonly Segment[]
  readonly list?: SegmentList | undefined
  /** What the source could not deliver. The segments may still have an intact copy. Undefined if no run has looked for it. */
  readonly lost?: readonly LostVersion[] | undefined
  /** The names of the interrupted last writes, which the segments leave out. */
  readonly torn?: readonly string[] | undefined
}

/** A write that is known to have happened, although its needle is damaged or missing. */
export interface LostVersion {
  readonly name: string
  /** Sixteen hex digits. */
  readonly version: string
  readonly kind: 'lost' | 'tombstone'
  readonly expirySeconds: number
}

/** The source at the last comparison. It is empty if that has found a problem, so that the next one reads the whole volume. */
export interface ComparedSource {
  /** The segments have every erasure before this mark of the store's erasure log. */
  readonly mark?: string | undefined
  readonly inode?: string | undefined
  /** The offset of the last block of the index log. */
  readonly indexAtBytes?: number | undefined
}

/** In a split backup, the segments of a volume are listed outside the manifest, and each volume has its own catalogue. */
export interface SegmentList {
  /** Two copies, because the segments are useless without one. */
  readonly files: readonly [SegmentFile, SegmentFile]
  /** The size of all segments. */
  readonly sizeBytes: number
  readonly damagedBytes: number
  readonly indexes: readonly IndexFile[]
}

/** A file of the catalogue. */
export interface IndexFile extends SegmentFile {
  readonly headerBytes: number
  /** The size of the list of its tombstones, which ends the file. Only in a split backup. */
  readonly deletionsBytes?: number | undefined
}

export interface SegmentFilesOptions {
  readonly signal: AbortSignal
  /** Limits the bytes that are copied, compared or verified. Default: no limit. */
  readonly bytesPerSecond?: number | undefined
  /** Lists one subfolder at a time, which takes less memory, but at least 256 requests. */
  readonly isLarge?: boolean
}

class SourceChanged extends Error {}

/** Only one process may write. */
export class SegmentFiles {
  readonly files: BackupFiles
  readonly #signal: AbortSignal
  readonly #throttle: Throttle
  readonly #buffers = new ReusedBuffers({ freeBytesMax: (writesMax + 1) * heldBytesMax })
  readonly #folders: readonly string[]
  /** By keyOf() their paths. */
  readonly #sizes = new Map<bigint, number>()
  #isListed = false
  readonly #unsynced = new Set<string>()
  readonly #damaged = new Set<string>()
  readonly #writes = new Set<Promise<void>>()
  #failure: { readonly error: unknown } | undefined
  /** The added files by their hashes. A caller that keeps track of one may remove it. */
  readonly added = new Map<string, SegmentFile>()
  /** Their size, including those that the target had already. */
  addedBytes = 0
  /** The hashes of the files that were written or read, and are intact. */
  readonly verified = new Set<string>()
  /** The hashes of the damaged files that were written again. */
  readonly repaired = new Set<string>()
  /** Without addBytes(). */
  writtenBytes = 0

  constructor(files: BackupFiles, { signal, bytesPerSecond, isLarge = false }: SegmentFilesOptions) {
    this.#folders = isLarge ? subfolders : [folder]
    this.files = files
    this.#signal = signal
    this.#throttle = new Throttle(bytesPerSecond, { burstMs: 1_000 })
  }

  nameOf(sha256: string): string {
    return this.files.nameOf(this.#pathOf(sha256))
  }

  /** Call this or assume() before has(). It also lets add() reuse the files of an interrupted run. */
  async list(): Promise<void> {
    for (const each of this.#folders)
      for (const [path, sizeBytes] of await this.files.list(each))
        if (ownPath.test(path) && !path.endsWith('.tmp')) this.#sizes.set(keyOf(path), sizeBytes)
    this.#isListed = true
  }

  /** Takes the word of a manifest for it that these files exist, unless list() knows better. */
  assume(files: readonly SegmentFile[]): void {
    if (this.#isListed) return
    for (const { sha256, sizeBytes } of files) this.#sizes.set(keyOf(this.#pathOf(sha256)), sizeBytes)
  }

  /** Whether the file exists, and is not known to be damaged. Does not read it. */
  has(file: SegmentFile): boolean {
    return this.exists(file) && !this.isDamaged(file.sha256)
  }

  exists({ sha256, sizeBytes }: SegmentFile): boolean {
    return this.#sizes.get(keyOf(this.#pathOf(sha256))) === sizeBytes
  }

  /** From now on has() is false, so the file can be written again. */
  noteDamage(sha256: string): void {
    this.#damaged.add(sha256)
    this.verified.delete(sha256)
  }

  /** For a file that has turned out to be intact, for example because the owner has put it back. */
  forgetDamage(sha256: string): void {
    this.#damaged.delete(sha256)
  }

  isDamaged(sha256: string): boolean {
    return this.#damaged.has(sha256)
  }

  /** Returns false if the file is missing, unreadable or damaged. `onChunk` gets what could be read, before it is verified. */
  async read(
    segment: SegmentFile,
    onChunk?: (chunk: Buffer, offsetBytes: number) => Promise<void>,
  ): Promise<boolean> {
    const digest = createHash('sha256')
    let doneBytes = 0
    let isReadable = true
    try {
      for await (const chunk of this.readSlice(segment, 0, segment.sizeBytes)) {
        digest.update(chunk)
        await onChunk?.(chunk, doneBytes)
        doneBytes += chunk.length
      }
    } catch (error) {
      if (!this.files.isUnreadable(error)) throw error
      isReadable = false
    }
    const isIntact = isReadable && digest.digest('hex') === segment.sha256
    if (isIntact) this.verified.add(segment.sha256)
    else this.noteDamage(segment.sha256)
    return isIntact
  }

  /** Whether the checksums of the service show the file to be intact. Otherwise only read() can tell. */
  async isVouchedFor({ sha256 }: SegmentFile): Promise<boolean> {
    this.#signal.throwIfAborted()
    return (await this.files.checkWithoutReading?.(this.#pathOf(sha256))) === 'intact'
  }

  /** The caller verifies the bytes. Throws like BackupFiles.read(). */
  async *readSlice(segment: SegmentFile, offsetBytes: number, lengthBytes: number): AsyncGenerator<Buffer> {
    const slice = { offsetBytes, lengthBytes, fileBytes: segment.sizeBytes }
    for await (const chunk of this.files.read(this.#pathOf(segment.sha256), slice)) {
      await this.#pace(chunk.length)
      yield chunk
    }
  }

  /** If the file ends early, the hash is that of the bytes that it has. */
  async hash(range: FileRange): Promise<string> {
    return (await this.#digestsOf(range)).sha256
  }

  /** Reads the beginning of the range into memory, for addHeld(). Most segments fit. */
  async hold({ file, offsetBytes, sizeBytes }: FileRange): Promise<Buffer> {
    await this.#settle(writesMax - 1)
    const memory = this.#buffers.take(heldBytesMax).subarray(0, sizeBytes)
    return memory.subarray(0, await readFully(file, memory, offsetBytes))
  }

  /** For bytes of hold() that are not added. */
  release(held: Buffer): void {
    this.#buffers.giveBack(held)
  }

  /** Takes bytes of hold(), and returns their hash while they are still being written. A later call throws the error of that write. */
  async addHeld(bytes: Buffer): Promise<string> {
    const file = { sha256: hash('sha256', bytes), sizeBytes: bytes.length }
    const isNew = !this.has(file)
    // A run that resumes catches up at the speed of the source.
    await this.#pace(isNew ? bytes.length : 0)
    if (isNew) this.writtenBytes += bytes.length
    const write: Promise<void> = this.#write(file, () => [bytes])
      .then(() => this.release(bytes))
      .catch((error: unknown) => void (this.#failure ??= { error }))
      .finally(() => this.#writes.delete(write))
    this.#writes.add(write)
    return file.sha256
  }

  /**
   * Copies a range of any size, and returns its hash. Returns undefined if `isValid` rejects its bytes, or if they change meanwhile.
   *
   * It reads the range three times: for its name, for `isValid`, and to write it. Erasure never restores bytes, so if the first and the
   * last read are equal, `isValid` has seen what is written.
   */
  async add(
    source: FileRange,
    isValid: (read: ReadSegment) => Promise<boolean>,
  ): Promise<string | undefined> {
    const { file, offsetBytes, sizeBytes } = source
    const { sha256, checksum } = await this.#digestsOf(source)
    if (!(await isValid((buffer, position) => file.read(buffer, offsetBytes + position)))) return undefined
    const isNew = !this.has({ sha256, sizeBytes })
    try {
      await this.#write({ sha256, sizeBytes }, () => unchangedChunks(source, checksum, this.#signal))
    } catch (error) {
      if (error instanceof SourceChanged) return undefined
      throw error
    }
    if (isNew) this.writtenBytes += sizeBytes
    return sha256
  }

  /** For the other immutable files of a backup. */
  async addBytes(bytes: Buffer): Promise<SegmentFile> {
    const file = { sha256: hash('sha256', bytes), sizeBytes: bytes.length }
    await this.#write(file, () => [bytes])
    return file
  }

  /** Waits for the writes in flight. Never rejects. */
  async idle(): Promise<void> {
    await Promise.all(this.#writes)
  }

  /** Makes all added files durable. */
  async sync(): Promise<void> {
    await this.#settle(0)
    await this.files.sync([...this.#unsynced])
    this.#unsynced.clear()
  }

  /** Returns the bytes that were freed. Files with other names stay. If `referenced` throws, nothing is removed. */
  async removeAllBut(referenced: AsyncIterable<readonly SegmentFile[]>): Promise<number> {
    // A write in flight has a temporary file, whose key is the same.
    const kept = new Set<bigint>()
    for await (const files of referenced)
      for (const { sha256 } of files) kept.add(keyOf(this.#pathOf(sha256)))
    let freedBytes = 0
    for (const each of this.#folders)
      for (const [path, sizeBytes] of await this.files.list(each)) {
        if (!ownPath.test(path) || kept.has(keyOf(path))) continue
        await this.#remove(path)
        freedBytes += sizeBytes
      }
    return freedBytes
  }

  /** Returns the bytes that were freed. */
  async remove(files: readonly SegmentFile[]): Promise<number> {
    for (const { sha256 } of files) await this.#remove(this.#pathOf(sha256))
    return sizeOf(files)
  }

  async #remove(path: string): Promise<void> {
    this.#signal.throwIfAborted()
    this.#sizes.delete(keyOf(path))
    await this.files.remove(path)
  }

  async #write(file: SegmentFile, open: FileContent['open']): Promise<void> {
    const { sha256, sizeBytes } = file
    this.added.set(sha256, file)
    this.#unsynced.add(this.#pathOf(sha256))
    this.addedBytes += sizeBytes
    if (this.has(file)) return
    await this.files.write(this.#pathOf(sha256), { sizeBytes, open })
    this.#sizes.set(keyOf(this.#pathOf(sha256)), sizeBytes)
    if (this.#damaged.delete(sha256)) this.repaired.add(sha256)
    this.verified.add(sha256)
  }

  async #digestsOf({
    file,
    offsetBytes,
    sizeBytes,
  }: FileRange): Promise<{ sha256: string; checksum: number }> {
    const digest = createHash('sha256')
    const buffer = this.#buffers.take(chunkBytes)
    let checksum = 0
    for (let done = 0; done < sizeBytes; done += chunkBytes) {
      const wanted = buffer.subarray(0, Math.min(chunkBytes, sizeBytes - done))
      await this.#pace(wanted.length)
      const chunk = wanted.subarray(0, await readFully(file, wanted, offsetBytes + done))
      digest.update(chunk)
      checksum = crc32(chunk, checksum)
    }
    this.#buffers.giveBack(buffer)
    return { sha256: digest.digest('hex'), checksum }
  }

  async #settle(inFlightMax: number): Promise<void> {
    while (this.#writes.size > inFlightMax) await Promise.race(this.#writes)
    if (this.#failure !== undefined) throw this.#failure.error
  }

  async #pace(bytes: number): Promise<void> {
    this.#signal.throwIfAborted()
    await this.#throttle.take(bytes, this.#signal)
  }

  #pathOf(sha256: string): string {
    const name = this.files.nameOfHash(sha256)
    return `${folder}/${name.slice(0, 2)}/${name}`
  }
}

/** Throws SourceChanged before the last chunk, so that no target takes the file for complete. */
async function* unchangedChunks(
  { file, offsetBytes, sizeBytes }: FileRange,
  expected: number,
  signal: AbortSignal,
): AsyncGenerator<Buffer> {
  let checksum = 0
  for (let done = 0; done < sizeBytes; done += chunkBytes) {
    signal.throwIfAborted()
    const chunk = await readAt(file, offsetBytes + done, Math.min(chunkBytes, sizeBytes - done))
    checksum = crc32(chunk, checksum)
    if (done + chunkBytes >= sizeBytes && checksum !== expected) throw new SourceChanged()
    yield chunk
  }
}

/** Half of the hash in the path. Millions of these fit in memory. */
function keyOf(path: string): bigint {
  return BigInt(`0x${/[0-9a-f]{32}/.exec(path)?.[0] ?? 0}`)
}

export function segmentBytesOf({ segments, list }: VolumeBackup): number {
  return list?.sizeBytes ?? sizeOf(segments)
}

/** Whether some of its bytes were damaged in the source. */
export function hasDamage({ segments, list }: Pick<VolumeBackup, 'segments' | 'list'>): boolean {
  return (list ? [list] : segments).some(({ damagedBytes }) => damagedBytes > 0)
}

export function sizeOf(items: readonly { readonly sizeBytes: number }[]): number {
  return items.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
}

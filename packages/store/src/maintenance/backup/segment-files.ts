// The segment files of a backup. Each is named after the SHA-256 of its bytes, so writing one never changes what a manifest refers to.
import { privateDirectoryMode, makeDirectory } from '@backpack/system'
import { createHash } from 'node:crypto'
import { existsSync, readdirSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { type DiskFile, type DiskFiles, nodeDiskFiles } from '../../engine/disk/disk-files.js'
import { readFully, writeFully } from '../../engine/disk/whole-io.js'
import { StoreError } from '../../errors.js'

const bufferBytes = 1024 * 1024

export interface FileRange {
  readonly file: DiskFile
  readonly offsetBytes: number
  readonly sizeBytes: number
}

type OnChunk = (chunk: Buffer, offsetInRange: number) => Promise<void>
type SegmentFile = Pick<Segment, 'sha256' | 'sizeBytes'>

/** A range of a volume that begins and ends at a needle boundary. The first one follows the superblock, and there are no gaps. */
export interface Segment {
  readonly sizeBytes: number
  /** Of its bytes, in hex. Also the name of its file. */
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
  readonly segments: readonly Segment[]
}

/** Only one process may write, one segment at a time. */
export class SegmentFiles {
  readonly #directory: string
  readonly #signal: AbortSignal
  readonly #files: DiskFiles
  readonly #buffer = Buffer.allocUnsafe(bufferBytes)
  readonly #unsyncedFolders = new Set<string>()
  /** Files that no manifest refers to: an interrupted run has left them. */
  #leftovers = new Set<string>()
  writtenBytes = 0

  /** `backup` is the directory of the backup. */
  constructor(backup: string, signal: AbortSignal, files: DiskFiles = nodeDiskFiles) {
    this.#directory = join(backup, 'segments')
    this.#signal = signal
    this.#files = files
  }

  pathOf(sha256: string): string {
    return join(this.#directory, sha256.slice(0, 2), sha256)
  }

  /** Lets add() resume an interrupted run. */
  findLeftovers(referenced: ReadonlySet<string>): void {
    this.#leftovers = new Set(this.#list().filter((sha256) => !referenced.has(sha256)))
  }

  /** Does not read the file. */
  has({ sha256, sizeBytes }: SegmentFile): boolean {
    return statSync(this.pathOf(sha256), { throwIfNoEntry: false })?.size === sizeBytes
  }

  /** Returns false if the file is missing, unreadable or damaged. `onPiece` gets what could be read, before it is verified. */
  async read({ sha256, sizeBytes }: SegmentFile, onChunk?: OnChunk): Promise<boolean> {
    let file: DiskFile | undefined
    try {
      file = await this.#files.open(this.pathOf(sha256), 'r')
      return (await this.hash({ file, offsetBytes: 0, sizeBytes }, onChunk)) === sha256
    } catch (error) {
      const { code, syscall } = error as NodeJS.ErrnoException
      if (code === 'ENOENT' || (code === 'EIO' && syscall === 'read')) return false
      throw error
    } finally {
      await file?.close()
    }
  }

  /** If the file ends early, the hash is that of the bytes that it has. */
  async hash({ file, offsetBytes, sizeBytes }: FileRange, onChunk?: OnChunk): Promise<string> {
    const hash = createHash('sha256')
    for (let done = 0; done < sizeBytes; done += bufferBytes) {
      this.#signal.throwIfAborted()
      const wanted = this.#buffer.subarray(0, sizeBytes - done)
      const chunk = wanted.subarray(0, await readFully(file, wanted, offsetBytes + done))
      hash.update(chunk)
      await onChunk?.(chunk, done)
    }
    return hash.digest('hex')
  }

  /**
   * Copies the range, syncs the copy and reads it back. Returns its hash, or undefined if `isValid` rejects the copy. Its name is durable
   * after sync(). Throws WRITE_FAILED if other bytes are read back, and the errors of the disk.
   */
  async add(source: FileRange, isValid: (copy: DiskFile) => Promise<boolean>): Promise<string | undefined> {
    const resumed = await this.#resume(source, isValid)
    if (resumed !== undefined) return resumed
    const files = this.#files
    await makeDirectory(this.#directory, privateDirectoryMode, files)
    await files.remove(this.#temporary)
    const copy = await files.open(this.#temporary, 'wx+')
    let sha256: string
    try {
      sha256 = await this.hash(source, (chunk, at) => writeFully(copy, [chunk], at))
      await copy.dataSync()
      if ((await this.hash({ ...source, file: copy, offsetBytes: 0 })) !== sha256)
        throw new StoreError(
          'WRITE_FAILED',
          `${this.#temporary} differs from what was written; check its disk`,
        )
      if (!(await isValid(copy))) return undefined
    } finally {
      await copy.close()
    }
    const path = this.pathOf(sha256)
    await makeDirectory(dirname(path), privateDirectoryMode, files)
    await files.rename(this.#temporary, path)
    this.#unsyncedFolders.add(dirname(path))
    this.writtenBytes += source.sizeBytes
    return sha256
  }

  async sync(): Promise<void> {
    if (this.#unsyncedFolders.size === 0) return
    for (const folder of [...this.#unsyncedFolders, this.#directory]) await this.#files.syncDirectory(folder)
    this.#unsyncedFolders.clear()
  }

  /** Returns the bytes that were freed. Files with other names stay. */
  async removeAllBut(referenced: ReadonlySet<string>): Promise<number> {
    await this.#files.remove(this.#temporary)
    let freedBytes = 0
    for (const sha256 of this.#list().filter((each) => !referenced.has(each))) {
      this.#signal.throwIfAborted()
      freedBytes += statSync(this.pathOf(sha256)).size
      await this.#files.remove(this.pathOf(sha256))
    }
    return freedBytes
  }

  get #temporary(): string {
    return join(this.#directory, 'segment.tmp')
  }

  async #resume(source: FileRange, isValid: (copy: DiskFile) => Promise<boolean>) {
    if (this.#leftovers.size === 0) return undefined
    const sha256 = await this.hash(source)
    if (!this.#leftovers.delete(sha256) || !(await this.read({ ...source, sha256 }))) return undefined
    const copy = await this.#files.open(this.pathOf(sha256), 'r')
    try {
      this.#unsyncedFolders.add(dirname(this.pathOf(sha256)))
      return (await isValid(copy)) ? sha256 : undefined
    } finally {
      await copy.close()
    }
  }

  #list(): string[] {
    if (!existsSync(this.#directory)) return []
    return readdirSync(this.#directory, { withFileTypes: true })
      .filter((entry) => entry.isDirectory() && /^[0-9a-f]{2}$/.test(entry.name))
      .flatMap(({ name: folder }) =>
        readdirSync(join(this.#directory, folder)).filter(
          (name) => /^[0-9a-f]{64}$/.test(name) && name.startsWith(folder),
        ),
      )
  }
}

export function segmentBytesOf({ segments }: VolumeBackup): number {
  return segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
}

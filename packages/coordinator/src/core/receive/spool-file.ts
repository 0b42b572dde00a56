// Keeps a body that is too large for memory in a file without a name. The name is removed as soon as the file is open, so
// that nothing stays behind however the process ends. The file is never synced: the blob does not exist until a store has
// it.
import { ClusterError } from '@backpack/protocol'
import {
  HangGuard,
  isDiskFull,
  makeDirectory,
  noteGarbage,
  privateDirectoryMode,
  privateFileMode,
  spaceOf,
  SpaceGuard,
} from '@backpack/system'
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { type FileHandle, open, readdir, unlink } from 'node:fs/promises'
import { join } from 'node:path'
import { Readable } from 'node:stream'

const spoolName = /^backpack-upload-[0-9a-f]{24}\.spool$/
const readChunkBytes = 256 * 1024
/**
 * Smaller writes are buffered, and a file is created only for more than this. Many clients that send byte by byte would keep all threads
 * busy.
 */
const pieceBytes = 16 * 1024
/** A disk that hangs keeps this many threads, however many uploads arrive. */
const callsMax = 4
/** By directory. The whole process shares them, like its threads. */
const disks = new Map<string, HangGuard>()

export class SpoolFile {
  readonly #directory: string
  readonly #space: SpaceGuard
  readonly #disk: HangGuard
  #file: Promise<FileHandle> | undefined
  #writtenBytes = 0
  #claimedBytes = 0
  /** The buffered tail that is not in the file yet. It may stay here until close(). */
  #rest = Buffer.alloc(0)
  #restBytes = 0
  #isClosed = false
  /** Whether follow() gives the whole body, or fails. Undefined while it may still change. */
  #isWhole: boolean | undefined
  /** Readers that wait for more bytes. */
  #followers: (() => void)[] = []

  constructor(directory: string, space: SpaceGuard) {
    this.#directory = directory
    this.#space = space
    this.#disk = diskOf(directory)
  }

  get sizeBytes(): number {
    return this.#writtenBytes + this.#restBytes
  }

  /** Resolves when the bytes are not needed any more. Allows only one call at a time. Throws SPOOL_FAILED. */
  async append(bytes: Uint8Array): Promise<void> {
    if (this.#isClosed) throw spoolError(new Error('The file is closed'))
    if (this.#restBytes > 0 && this.#restBytes + bytes.length > pieceBytes) {
      await this.#write(this.#rest.subarray(0, this.#restBytes))
      this.#restBytes = 0
    }
    if (bytes.length > pieceBytes) {
      await this.#write(bytes)
      return
    }
    if (this.#rest.length === 0) this.#rest = Buffer.allocUnsafeSlow(pieceBytes)
    this.#rest.set(bytes, this.#restBytes)
    this.#restBytes += bytes.length
  }

  async #write(bytes: Uint8Array): Promise<void> {
    await this.#space.refresh()
    this.#space.claim(bytes.length)
    this.#claimedBytes += bytes.length
    let written = 0
    try {
      while (written < bytes.length) {
        const { bytesWritten } = await this.#disk.run(async () => {
          if (this.#isClosed) throw new Error('The file is closed')
          const file = await (this.#file ??= openNameless(this.#directory))
          return file.write(bytes, written, bytes.length - written, this.#writtenBytes + written)
        })
        if (bytesWritten === 0) throw new Error('The file took no bytes')
        written += bytesWritten
      }
    } catch (cause) {
      throw spoolError(cause)
    } finally {
      this.#space.settle(bytes.length)
    }
    this.#writtenBytes += bytes.length
    this.#wake()
  }

  /**
   * Like read(), but begins before all bytes have arrived. It withholds the last ones until letGo(), so no reader can consider the body
   * complete earlier. After cutOff() or close() it fails with LENGTH_MISMATCH.
   */
  follow(): Readable {
    return Readable.from(this.#arrivingChunks(), { objectMode: false, highWaterMark: 1 })
  }

  /** Call it when all bytes have arrived and are correct. */
  letGo(): void {
    this.#isWhole ??= true
    this.#wake()
  }

  cutOff(): void {
    this.#isWhole ??= false
    this.#wake()
  }

  #wake(): void {
    const followers = this.#followers
    this.#followers = []
    for (const wake of followers) wake()
  }

  async *#arrivingChunks(): AsyncGenerator<Buffer, void, undefined> {
    let position = 0
    while (this.#isWhole === undefined) {
      // Not everything available: the last byte is withheld.
      if (position + readChunkBytes < this.#writtenBytes) {
        const chunk = await this.#readAt(Buffer.allocUnsafe(readChunkBytes), position)
        yield chunk
        position += chunk.length
      } else {
        await new Promise<void>((resolve) => this.#followers.push(resolve))
      }
    }
    if (!this.#isWhole) throw new ClusterError('LENGTH_MISMATCH', 'The upload ended early')
    yield* this.#chunks(position)
  }

  /** Reads from the beginning. Several reads may run at once, until close(). Fails with SPOOL_FAILED. */
  read(): Readable {
    // A stream of the file handle itself would close the file when it is destroyed.
    return Readable.from(this.#chunks(), { objectMode: false, highWaterMark: 1 })
  }

  async *#chunks(from = 0): AsyncGenerator<Buffer, void, undefined> {
    for (let position = from; position < this.#writtenBytes;) {
      const size = Math.min(readChunkBytes, this.#writtenBytes - position)
      const chunk = await this.#readAt(Buffer.allocUnsafe(size), position)
      yield chunk
      position += chunk.length
    }
    if (this.#restBytes > 0) yield this.#rest.subarray(0, this.#restBytes)
  }

  /** Returns at least one byte. */
  async #readAt(chunk: Buffer, position: number): Promise<Buffer> {
    noteGarbage(chunk.length)
    try {
      const read = async () => (await this.#file)?.read(chunk, 0, chunk.length, position)
      const bytesRead = (await this.#disk.run(read))?.bytesRead ?? 0
      if (bytesRead === 0) throw new Error('The file is shorter than what was written')
      return chunk.subarray(0, bytesRead)
    } catch (cause) {
      throw spoolError(cause)
    }
  }

  /** Frees the disk space when the reads in flight have ended. Never throws. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.cutOff()
    this.#space.giveBack(this.#claimedBytes)
    const file = this.#file
    if (file !== undefined)
      await this.#disk.runEvenIfLate(async () => (await file).close()).catch(() => undefined)
    this.#space.removed(this.#claimedBytes)
  }
}

/**
 * Makes the directory if it is missing. Removes the files of a coordinator that was killed between opening a file and
 * removing its name. Throws SPOOL_FAILED if no file can be made there.
 */
export async function prepareSpool(directory: string): Promise<void> {
  try {
    await makeDirectory(directory, privateDirectoryMode)
    const left = (await readdir(directory)).filter((name) => spoolName.test(name))
    // Files of another user cannot be removed, and are not ours.
    await Promise.all(left.map((name) => unlink(join(directory, name)).catch(() => undefined)))
    await probeSpool(directory)
  } catch (cause) {
    // A full disk must not keep reads from being served.
    if (!isDiskFull(cause) || !existsSync(directory)) throw spoolError(cause)
  }
}

/** Throws the errors of the disk, and NO_RESPONSE while it hangs. */
export function probeSpool(directory: string): Promise<void> {
  return diskOf(directory).run(async () => (await openNameless(directory)).close())
}

function diskOf(directory: string): HangGuard {
  const hangError = () => Object.assign(new Error('its disk hangs'), { code: 'NO_RESPONSE' })
  const disk = disks.get(directory) ?? new HangGuard({ callsMax, hangError })
  disks.set(directory, disk)
  return disk
}

async function openNameless(directory: string): Promise<FileHandle> {
  const path = join(directory, `backpack-upload-${randomBytes(12).toString('hex')}.spool`)
  const file = await open(path, 'wx+', privateFileMode)
  // Another coordinator that is just starting may have removed the name already.
  await unlink(path).catch(() => undefined)
  return file
}

const reserveRatio = 0.02
const reserveBytesMax = 2 ** 30

/**
 * Keeps a reserve on the spool's disk: uploads that fit one by one may not fit together, and other programs use the disk too.
 * Without `reserveBytes`, 2 % of the disk stay free, at most 1 GiB. The guard throws SPOOL_FAILED when the reserve is reached.
 */
export function guardSpool(directory: string, reserveBytes: number | undefined): SpaceGuard {
  const guard: SpaceGuard = new SpaceGuard({
    look: () =>
      spaceOf(directory).catch((cause: unknown) => {
        throw spoolError(cause)
      }),
    reserveBytes: (totalBytes) => reserveBytes ?? Math.min(reserveRatio * totalBytes, reserveBytesMax),
    full: (details) => {
      const diskFull = roomWithoutUploads(guard) < details.neededBytes
      return new ClusterError(
        'SPOOL_FAILED',
        'The disk of the spool directory is full up to its reserve: try again when other uploads have ended; if that does not ' +
          'help, free some space there. `backpack-coordinator` can also use another --spool, or a lower spoolReserveBytes (--spool-reserve-bytes)',
        { ...details, diskFull, isOverload: !diskFull },
      )
    },
  })
  return guard
}

/** Whether something other than uploads has filled the spool's disk. Never rejects. */
export async function isSpoolFull(guard: SpaceGuard): Promise<boolean> {
  await guard.refresh()?.catch(() => undefined)
  return roomWithoutUploads(guard) <= 0
}

/** How much the spool can take when the uploads in flight have ended. */
function roomWithoutUploads({ availableBytes, claimedBytes }: SpaceGuard): number {
  return availableBytes + claimedBytes
}

export function spoolError(cause: unknown): ClusterError {
  const diskFull = isDiskFull(cause)
  const reason = diskFull ? 'its disk is full' : (cause as Error).message
  return new ClusterError('SPOOL_FAILED', `The spool directory cannot be used: ${reason}`, {
    cause,
    diskFull,
  })
}

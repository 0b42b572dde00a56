// Writes a body to its destination while it arrives, a chunk at a time, and computes its checksums on the way.
import type { SpaceGuard } from '@backpack/system'
import { writeError } from '../../disk/disk-errors.js'
import { StoreError } from '../../../errors.js'
import { chunkBytes } from '../../volume/needle-format.js'
import { BodySums, type Sums } from './body-sums.js'
import type { VolumeWriter } from '../volume-writer.js'
import type { NeedleData } from '../write-needles.js'
import { join } from 'node:path'
import type { DiskFile, DiskFiles } from '../../disk/disk-files.js'
import { writeFully } from '../../disk/whole-io.js'

interface ArrivingBodyContext {
  readonly bytesMax: number
  /** Uploads that fit individually may not fit together, so their bytes are counted as they arrive. */
  readonly space: SpaceGuard
  readonly isUrgent: boolean
}

/** Where a body is written while it arrives. */
export interface BodyDestination {
  /** What a needle gets as its data when the body is complete. */
  readonly data: NeedleData
  /** Only this writer can append that needle. Undefined: any can. */
  readonly writer: Pick<VolumeWriter, 'append'> | undefined
  /** Whether a volume keeps the bytes of a complete body after discard(). */
  readonly isStored: boolean
  /** `position` counts from the beginning of the body. Throws the errors of the disk, and STORE_CLOSED. */
  write(buffers: readonly Buffer[], position: number): Promise<void>
  /** Removes what is not stored. It never rejects, and may be called at any time. */
  discard(): Promise<void>
}

/** Returns a destination for a body of this length at the tail of a volume, or undefined if none is free. */
export type TakeTail = (dataLength: number) => Promise<BodyDestination | undefined>

export class ArrivingBody {
  readonly destination: BodyDestination
  readonly #bytesMax: number
  readonly #space: SpaceGuard
  readonly #isUrgent: boolean
  readonly #sums = new BodySums()
  #pending: Buffer[] = []
  #pendingBytes = 0
  #writtenBytes = 0
  #claimedBytes = 0
  #finished = false

  constructor(destination: BodyDestination, { bytesMax, space, isUrgent }: ArrivingBodyContext) {
    this.destination = destination
    this.#bytesMax = bytesMax
    this.#space = space
    this.#isUrgent = isUrgent
  }

  get sizeBytes(): number {
    return this.#writtenBytes + this.#pendingBytes
  }

  /** Adds bytes; resolves when more may be added. Throws BLOB_TOO_LARGE, DISK_FULL, WRITE_FAILED and the errors of the destination. */
  async add(bytes: Buffer): Promise<void> {
    if (this.sizeBytes + bytes.length > this.#bytesMax) {
      throw new StoreError('BLOB_TOO_LARGE', `A blob may have at most ${this.#bytesMax} bytes`)
    }
    let rest = bytes
    while (this.#pendingBytes + rest.length >= chunkBytes) {
      const chunk = rest.subarray(0, chunkBytes - this.#pendingBytes)
      rest = rest.subarray(chunk.length)
      this.#pending.push(chunk)
      await this.#writeChunk()
    }
    if (rest.length > 0) {
      this.#pending.push(rest)
      this.#pendingBytes += rest.length
    }
  }

  async #writeChunk(): Promise<void> {
    const pending = this.#pending
    let lengthBytes = 0
    for (const chunk of pending) {
      this.#sums.add(chunk)
      lengthBytes += chunk.length
    }
    this.#pending = []
    this.#pendingBytes = 0
    const position = this.#writtenBytes
    this.#writtenBytes += lengthBytes
    await this.#space.refresh()
    this.#space.claim(lengthBytes, this.#isUrgent)
    this.#claimedBytes += lengthBytes
    try {
      await this.destination.write(pending, position)
    } catch (cause) {
      throw writeError(cause, 'An upload could not be written')
    } finally {
      this.#space.settle(lengthBytes)
    }
  }

  /** Writes the rest and returns the checksums of everything. */
  async finish(): Promise<Sums> {
    if (this.#pendingBytes > 0) await this.#writeChunk()
    this.#finished = true
    return this.#sums.finish()
  }

  /** It may be called at any time. */
  async discard(): Promise<void> {
    // Space that now belongs to a volume stays claimed.
    const freedBytes = this.#finished && this.destination.isStored ? 0 : this.#claimedBytes
    this.#space.giveBack(freedBytes)
    await this.destination.discard()
    this.#space.removed(freedBytes)
  }
}

/**
 * A file in `incoming/` that holds a body while it arrives. When the body is complete, it is copied to a volume. The file is
 * never synced, because the blob does not exist before that.
 */
export class IncomingFile implements BodyDestination {
  readonly data: DiskFile
  readonly writer = undefined
  /** A completely received body is normally copied to a volume. */
  readonly isStored = true
  readonly #path: string
  readonly #files: DiskFiles

  private constructor(file: DiskFile, files: DiskFiles, path: string) {
    this.data = file
    this.#files = files
    this.#path = path
  }

  /** `id` becomes its name. Throws DISK_FULL and WRITE_FAILED. */
  static async create(files: DiskFiles, directory: string, id: number): Promise<IncomingFile> {
    const path = join(directory, `${id}.part`)
    try {
      return new IncomingFile(await files.open(path, 'wx+'), files, path)
    } catch (cause) {
      throw writeError(cause, 'An upload could not be started')
    }
  }

  write(buffers: readonly Buffer[], position: number): Promise<void> {
    return writeFully(this.data, buffers, position)
  }

  async discard(): Promise<void> {
    // An error does not matter here. It does not change whether the blob was stored, and the next open removes files that are
    // left.
    await this.data.close().catch(() => undefined)
    await this.#files.remove(this.#path).catch(() => undefined)
  }
}

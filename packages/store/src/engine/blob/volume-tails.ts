// Lets a few bodies at a time stream directly to their final location, after the last needle of a volume that has no other writer. The
// header is written last, when the checksums are known and the put rules allow the blob. Until then, a placeholder that never becomes
// valid occupies its space. A body that does not become a blob is truncated away.
import { randomInt } from 'node:crypto'
import { writeFully } from '../disk/whole-io.js'
import { StoreError } from '../../errors.js'
import {
  chunkCount,
  encodeNeedlePrefix,
  needleAlignBytes,
  needleKinds,
  needleLength,
  type NeedleSizes,
} from '../volume/needle-format.js'
import type { Volume } from '../volume/volume.js'
import type { BodyDestination, TakeTail } from './incoming/arriving-body.js'
import type { EncodedPut } from './put-rules.js'
import type { VolumeSyncer } from './volume-syncer.js'
import type { VolumeWriter } from './volume-writer.js'
import { DataInPlace } from './write-needles.js'

/** A slow client may hold a volume tail for a long time, so there are only a few. */
export const volumeTailsMax = 2

export class VolumeTails {
  readonly #syncer: VolumeSyncer
  /** Most recently used first, so that few volumes grow. */
  readonly #free: VolumeWriter[]
  readonly #taken = new Set<Promise<VolumeTail>>()
  #closed = false

  /** Nobody else may append to these writers. */
  constructor(writers: readonly VolumeWriter[], syncer: VolumeSyncer) {
    this.#free = [...writers]
    this.#syncer = syncer
  }

  /** Returns a function that finds a destination for the body of this blob. It throws DISK_FULL and WRITE_FAILED. */
  for(encoded: EncodedPut): TakeTail {
    return async (dataLength) => {
      const writer = this.#closed ? undefined : this.#free.shift()
      if (writer === undefined) return undefined
      const taking = this.#take(writer, { ...encoded, dataLength })
      this.#taken.add(taking)
      const giveBack = () => {
        this.#taken.delete(taking)
        this.#free.unshift(writer)
      }
      try {
        const tail = await taking
        tail.onLeft(giveBack)
        return tail
      } catch (error) {
        giveBack()
        throw error
      }
    }
  }

  async #take(writer: VolumeWriter, sizes: NeedleSizes): Promise<VolumeTail> {
    const volume = await writer.takeVolume(needleLength(sizes))
    return new VolumeTail(volume, { writer, syncer: this.#syncer, prefix: encodePlaceholder(sizes, volume) })
  }

  /** Truncates bodies that are still arriving. Their uploads fail with STORE_CLOSED if they continue. No append may be in flight. */
  async close(): Promise<void> {
    this.#closed = true
    const discard = (tail: VolumeTail) => tail.discard()
    await Promise.allSettled([...this.#taken].map((taking) => taking.then(discard)))
  }
}

/**
 * The placeholder prefix written while the data arrives. It declares the needle longer than it will be. So if the process dies, the
 * next start sees an incomplete needle, and need not search the data for others.
 */
function encodePlaceholder(sizes: NeedleSizes, { file }: Volume): Buffer {
  // Random, so that no client can send matching data.
  const dataChecksum = randomInt(2 ** 32)
  const chunkChecksums = Array.from({ length: chunkCount(sizes.dataLength) }, () => dataChecksum)
  const fields = { version: 0n, tombstone: false, kind: needleKinds.blob, expirySeconds: 0 }
  const place = { seed: file.seed, offsetBytes: file.committedBytes, spareBytes: needleAlignBytes }
  return encodeNeedlePrefix({ ...sizes, ...fields, dataChecksum, chunkChecksums }, place)
}

interface VolumeTailContext {
  readonly writer: VolumeWriter
  readonly syncer: VolumeSyncer
  /** The placeholder for the header until that is written. */
  readonly prefix: Buffer
}

class VolumeTail implements BodyDestination {
  readonly data: DataInPlace
  readonly writer: VolumeWriter
  readonly #syncer: VolumeSyncer
  readonly #volume: Volume
  readonly #startBytes: number
  readonly #prefix: Buffer
  #writing: Promise<void> = Promise.resolve()
  #isWritten = false
  #failure: unknown = new StoreError('ABORTED', 'The upload was aborted')
  #leaving: Promise<void> | undefined
  #onLeft: () => void = () => undefined

  constructor(volume: Volume, { writer, syncer, prefix }: VolumeTailContext) {
    this.data = new DataInPlace(volume)
    this.writer = writer
    this.#syncer = syncer
    this.#volume = volume
    this.#startBytes = volume.file.committedBytes
    this.#prefix = prefix
  }

  onLeft(callback: () => void): void {
    this.#onLeft = callback
  }

  get isStored(): boolean {
    return this.#volume.file.committedBytes > this.#startBytes
  }

  write(buffers: readonly Buffer[], position: number): Promise<void> {
    this.#writing = this.#write(buffers, position)
    return this.#writing
  }

  async #write(buffers: readonly Buffer[], position: number): Promise<void> {
    const { file } = this.#volume
    // A sealed volume is compacted even while its tail is in use, so its file may be closed.
    if (file.sealed) throw new StoreError('SYNC_FAILED', `Volume ${file.id} was sealed meanwhile`)
    if (this.#leaving !== undefined || !file.acquire())
      throw new StoreError('STORE_CLOSED', 'The store is closed')
    this.#isWritten = true
    try {
      if (position === 0) await writeFully(file.file, [this.#prefix, ...buffers], this.#startBytes)
      else await writeFully(file.file, buffers, this.#startBytes + this.#prefix.length + position)
    } catch (cause) {
      this.#failure = cause
      throw cause
    } finally {
      file.release()
    }
  }

  discard(): Promise<void> {
    this.#leaving ??= this.#leave()
    return this.#leaving
  }

  async #leave(): Promise<void> {
    await this.#writing.catch(() => undefined)
    const { file } = this.#volume
    if (this.#isWritten && !this.isStored && !file.sealed) {
      // If it cannot even be sealed, the store has failed, and reports that itself.
      await this.#syncer.rollBack(this.#volume, this.#startBytes, this.#failure).catch(() => undefined)
    }
    file.isTaken = false
    this.#onLeft()
  }
}

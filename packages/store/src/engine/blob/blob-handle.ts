// A blob that was found and can be read. A small blob is read at once, a large one chunk by chunk.
import { Readable } from 'node:stream'
import type { BlobInfo } from './blob-info.js'
import { StoreError } from '../../errors.js'
import type { DownloadMemory } from './download-memory.js'
import type { FoundNeedle } from './blob-finder.js'
import type { HotReader } from './hot-reader.js'
import { compareRank } from '../volume/blob-version.js'
import {
  type ByteRange,
  chunkAt,
  type ChunkOrder,
  nameOf,
  type NeedleRead,
  rankOf,
  readChunk,
  readKnown,
} from '../volume/needle-reader.js'
import { hasExpired } from '../volume/blob-metadata.js'
import { isSamePlace, type NeedleLocation } from '../volume/needle-location.js'
import type { VolumeFile } from '../volume/volume-file.js'
import type { StoreDisk } from '../disk/store-disk.js'

interface BlobHandleContext {
  readonly memory: DownloadMemory
  readonly hot: HotReader | undefined
  /** Only for a blob that a client reads. */
  readonly disk?: Pick<StoreDisk, 'forClient'> | undefined
  /** How readInto() reads the chunks of a needle. Default: each by itself. */
  readonly readerOf?: (found: FoundNeedle) => ChunkOrder['read']
  readonly onDamage: (entry: NeedleLocation) => void
  /** Finds the newest needle of the name again. */
  readonly find: () => Promise<FoundNeedle | undefined>
}

export class BlobHandle {
  readonly info: BlobInfo
  /** True if the blob was deleted or has expired. Then there is nothing to read. */
  readonly deleted: boolean
  #found: FoundNeedle
  readonly #memory: DownloadMemory
  readonly #hot: HotReader | undefined
  readonly #disk: BlobHandleContext['disk']
  readonly #readerOf: BlobHandleContext['readerOf']
  #bytesRead = 0
  readonly #onDamage: (entry: NeedleLocation) => void
  readonly #find: () => Promise<FoundNeedle | undefined>

  /** @internal */
  constructor(
    info: BlobInfo,
    found: FoundNeedle,
    { memory, hot, disk, readerOf, onDamage, find }: BlobHandleContext,
  ) {
    this.info = info
    this.deleted = found.needle.header.tombstone || hasExpired(found.needle.header.expirySeconds)
    this.#found = found
    this.#memory = memory
    this.#hot = hot
    this.#disk = disk
    this.#readerOf = readerOf
    this.#onDamage = onDamage
    this.#find = find
  }

  /** All data, verified. It is undefined if the blob is larger than 1 MiB or was opened without its data. */
  get data(): Buffer | undefined {
    const { bytes, header, dataVerified } = this.#found.needle
    return dataVerified
      ? bytes.subarray(header.prefixBytes, header.prefixBytes + header.dataLength)
      : undefined
  }

  /** @internal The header and the rest of the prefix before the data. */
  get needle(): NeedleRead {
    return this.#found.needle
  }

  /** @internal Frees the data. Later reads fetch it from disk. */
  dropData(): void {
    const { needle } = this.#found
    const { header, bytes } = needle
    if (header.dataLength === 0) return
    const prefix = Buffer.from(bytes.subarray(0, header.prefixBytes))
    this.#found = { ...this.#found, needle: { header, bytes: prefix, dataVerified: false } }
  }

  /**
   * Yields the bytes of a range, or all bytes if there is no range. The range includes its first and its last byte. Each chunk is
   * verified before it is yielded, so no wrong bytes come before a BLOB_DAMAGED. A closing store waits for the read to finish, unless
   * the reader has stalled. Throws RANGE_INVALID and the errors of readPart().
   */
  async *read(
    range: ByteRange = { start: 0, end: this.info.sizeBytes - 1 },
  ): AsyncGenerator<Buffer, void, undefined> {
    // An empty blob has no first byte that a range could name.
    if (this.info.sizeBytes === 0 && range.start === 0 && range.end === -1) return
    checkRange(range, this.info.sizeBytes)
    const { data } = this
    if (data !== undefined) {
      yield data.subarray(range.start, range.end + 1)
      return
    }
    const { file } = this.#found.volume
    file.beginReading()
    try {
      for (let { start } = range; start <= range.end;) {
        const chunk = await this.readPart({ start, end: range.end })
        file.noteRead()
        start += chunk.length
        yield chunk
      }
    } finally {
      file.endReading()
    }
  }

  /** Like read(), but returns a Node stream. Destroying the stream releases the blob. */
  stream(range?: ByteRange): Readable {
    return Readable.from(this.read(range), { objectMode: false, highWaterMark: 1 })
  }

  /**
   * @internal Returns the verified beginning of a valid range: all of it, or up to the end of a chunk. Unlike read(), it holds nothing
   * between two calls, not even the volume. Throws BLOB_DAMAGED, READ_FAILED, STORE_BUSY and STORE_CLOSED.
   */
  async readPart(range: ByteRange): Promise<Buffer> {
    const { data } = this
    if (data !== undefined) return data.subarray(range.start, range.end + 1)
    return this.#verified((volume) => {
      const { entry, needle } = this.#found
      const { lengthBytes } = chunkAt(needle.header, range.start)
      return this.#memory.reading(lengthBytes, () => readChunk(volume, { entry, needle, range }))
    })
  }

  /** @internal How much memory readInto() needs for the chunk that begins at `position`. */
  partBytes(position: number): number {
    return chunkAt(this.#found.needle.header, position).lengthBytes
  }

  /** @internal Like readPart(), but the caller supplies the buffer: partBytes() for the whole chunk. Only the returned bytes are verified. */
  async readInto(range: ByteRange, into: Buffer): Promise<Buffer> {
    const { data } = this
    if (data !== undefined) return data.subarray(range.start, range.end + 1)
    const chunk = await this.#verified((volume) => {
      const { entry, needle, recent } = this.#found
      const { start, lengthBytes } = chunkAt(needle.header, range.start)
      const isPart = range.start > start || range.end + 1 < start + lengthBytes
      const cold = this.#readerOf?.(this.#found) ?? (isPart ? this.#hot?.readRangeChunk : undefined)
      const read = recent === true ? this.#hot?.readChunk : cold
      return readChunk(volume, { entry, needle, range, into, read })
    })
    this.#noteRead(chunk.length)
    return chunk
  }

  /** When all of it was read, the blob is in the page cache. */
  #noteRead(bytes: number): void {
    const { needle, entry, recent } = this.#found
    this.#bytesRead += bytes
    if (recent !== true && this.#bytesRead === this.info.sizeBytes) this.#hot?.noteRead(nameOf(needle), entry)
  }

  /** @internal Rereads bytes that readPart() returned earlier and whose checksum is known. Throws the errors of readPart(). */
  async readAgain(range: ByteRange, checksum: number): Promise<Buffer> {
    const lengthBytes = range.end - range.start + 1
    return this.#verified((volume) => {
      const { entry, needle } = this.#found
      return this.#memory.reading(lengthBytes, () => readKnown(volume, { entry, needle, range }, checksum))
    })
  }

  /** If the bytes do not verify, the blob may have been moved or erased since it was found. Then it is looked up again. */
  async #verified(read: (volume: VolumeFile) => Promise<Buffer | 'data'>): Promise<Buffer> {
    while (true) {
      const volume = await this.#acquire()
      try {
        const disk = this.#found.recent === true ? undefined : this.#disk
        const chunk = await (disk?.forClient(() => read(volume)) ?? read(volume))
        if (chunk !== 'data') return chunk
      } catch (cause) {
        if (cause instanceof StoreError) throw cause
        throw new StoreError('READ_FAILED', `Volume ${volume.id} could not be read`, { cause })
      } finally {
        volume.release()
      }
      const { entry, recent } = this.#found
      this.#found = await this.#findAgain()
      // A blob that is not in the page cache any more may still be intact. It is now read by the normal path.
      if (recent !== true && isSamePlace(entry, this.#found.entry)) throw this.#damaged()
    }
  }

  /** The volume stays open until the caller releases it. Compaction may have moved the needle to another one since it was found. */
  async #acquire(): Promise<VolumeFile> {
    const { volume } = this.#found
    if (volume.file.acquire()) return volume.file
    this.#found = await this.#findAgain()
    const { file } = this.#found.volume
    if (!file.acquire()) throw isGone()
    return file
  }

  async #findAgain(): Promise<FoundNeedle> {
    const found = await this.#find()
    const isSame = found !== undefined && compareRank(rankOf(found.needle), rankOf(this.#found.needle)) === 0
    if (!isSame) throw isGone()
    return found
  }

  #damaged(): StoreError {
    this.#onDamage(this.#found.entry)
    return new StoreError('BLOB_DAMAGED', 'A chunk of the blob does not match its checksum', {
      location: this.info.location,
    })
  }
}

function isGone(): StoreError {
  return new StoreError(
    'STORE_CLOSED',
    'The store is closed, or the blob was replaced and its space reclaimed',
  )
}

export function checkRange({ start, end }: ByteRange, sizeBytes: number): void {
  const whole = Number.isInteger(start) && Number.isInteger(end)
  if (whole && start >= 0 && end >= start && end < sizeBytes) return
  throw new StoreError('RANGE_INVALID', `Bytes ${start} to ${end} are not in a blob of ${sizeBytes} bytes`, {
    sizeBytes,
  })
}

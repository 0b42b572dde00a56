// Reads a blob on the calling thread if its bytes are known to be in the page cache. This takes 4–7 µs, while the thread pool
// takes 9–46 µs. A read from disk would block all requests, so only blobs that were read recently are read this way. They stop
// being "recent" before the page cache drops them, and none is read this way while the disk is slow.
import type { TableKeyMap } from '../key-map/table-key-map.js'
import { type NeedleHeader, readNeedleHeader } from '../volume/needle-format.js'
import type { DiskFile } from '../disk/disk-files.js'
import { freeMemoryBytes } from '../disk/free-memory.js'
import { scheduleLargeRead } from '../disk/long-reads.js'
import { readFully } from '../disk/whole-io.js'
import {
  dataMatches,
  isNameOf,
  isReadWhole,
  type NeedleRead,
  prefixGuessBytes,
} from '../volume/needle-reader.js'
import type { FoundNeedle } from './blob-finder.js'
import { HotChunks, isPlain } from './hot-chunks.js'
import type { VolumeFile } from '../volume/volume-file.js'
import type { VolumeSet } from '../volume/volume-set.js'
import type { NeedleLocation } from '../volume/needle-location.js'
import type { StoreDisk } from '../disk/store-disk.js'

/** Needles larger than this are not read as a whole, because that would block the thread too long. */
export const hotNeedleBytesMax = 66 * 1024
/** Larger blobs always go through the thread pool. One of them could fill the page cache. */
const recentBytesMax = 32 * 1024 * 1024
const slowReadMs = 0.2
/** This many slow reads out of `slowWindow` mean that the page cache has dropped blobs that we call recent. */
const slowReadsMax = 8
const slowWindow = 256
/** One read from the disk that takes this long is enough. */
const blockingReadMs = 20
/** Other programs, such as a backup, displace blobs from the page cache too. */
const recentMsMax = 60_000
/** They take about 2 MB. */
const recentPlacesMax = 100_000
/** The smallest unit of the page cache. */
const pageBytes = 4096

export class HotReader {
  /** For blobs that are too large for read(). */
  readonly chunks: HotChunks
  readonly #table: TableKeyMap
  readonly #volumes: VolumeSet
  readonly #disk: StoreDisk
  /** Offsets that were read recently, and that the key map cannot mark: of variants, and of blobs without their data. */
  #recentPlaces = new WeakMap<VolumeFile, Set<number>>()
  /** By number, the pages that readSmall() has read or is reading. Each tells whether that has succeeded. */
  #recentPages = new WeakMap<DiskFile, Map<number, Promise<boolean>>>()
  /** The positions of the chunks that readRangeChunk() has read. */
  #recentChunks = new WeakMap<DiskFile, Set<number>>()
  #recentPlaceCount = 0
  #bytesSinceForgotten = 0
  #forgetAfterBytes = freeMemoryBytes() / 2
  /** On the clock of performance.now(). */
  #forgetAtMs = performance.now() + recentMsMax
  #slowReads = 0
  #readsInWindow = 0
  #blocksRead = process.resourceUsage().fsRead

  constructor(table: TableKeyMap, volumes: VolumeSet, disk: StoreDisk) {
    this.#table = table
    this.#disk = disk
    this.#volumes = volumes
    this.chunks = new HotChunks(table, volumes, (file, into, position) =>
      this.#readSync(file, into, position),
    )
  }

  /**
   * Reads the live needle of the name in `bytes[start..end)` to `scratch[at]` and verifies it. Returns undefined if this is not
   * possible at once, or if the needle is not as expected. The caller must then use the normal read, which finds the reason.
   */
  read(
    bytes: Buffer,
    { start, end }: { start: number; end: number },
    scratch: Buffer,
    at: number,
  ): NeedleHeader | undefined {
    const entry = this.#table.findBytes(bytes, start, end)
    if (entry === undefined || !entry.recent || entry.tombstone || entry.lengthBytes > hotNeedleBytesMax)
      return undefined
    const volume = this.#volumes.get(entry.volumeId)?.file
    if (volume === undefined || entry.offsetBytes >= volume.committedBytes) return undefined
    const read = this.#readSync(volume.file, scratch.subarray(at, at + entry.lengthBytes), entry.offsetBytes)
    const needle = scratch.subarray(0, at + read)
    const header = readNeedleHeader(needle, at, { seed: volume.seed, offsetBytes: entry.offsetBytes })
    if (typeof header === 'string' || !isPlain(needle, at, header) || header.nameLength !== end - start)
      return undefined
    if (needle.compare(bytes, start, end, at + header.nameAt, at + header.nameAt + header.nameLength) !== 0) {
      return undefined
    }
    return dataMatches(needle, at, header) ? header : undefined
  }

  /** Returns 0 bytes if the read may block or fails. The normal read then meets the same error and reports it. */
  #readSync(file: DiskFile, into: Buffer, position: number): number {
    const startedAtMs = performance.now()
    if (startedAtMs >= this.#forgetAtMs) {
      this.#forget()
      return 0
    }
    if (this.#disk.isSlow) return 0
    try {
      return file.readSync(into, position)
    } catch {
      return 0
    } finally {
      this.#noteSpeed(performance.now() - startedAtMs)
    }
  }

  /** Reads a chunk of a recent blob in an event loop iteration that has room for it. After a short read, use the normal path. */
  readonly readChunk = (file: DiskFile, into: Buffer, position: number): Promise<number> =>
    new Promise((resolve) => {
      scheduleLargeRead(() => resolve(this.#readSync(file, into, position)), into.length)
    })

  /** Like readFully(), for a chunk of which a range needs a part. The next ranges in that chunk do not need the thread pool. */
  readonly readRangeChunk = async (file: DiskFile, into: Buffer, position: number): Promise<number> => {
    const isRecent = this.#recentChunks.get(file)?.has(position) === true
    if (isRecent && (await this.readChunk(file, into, position)) === into.length) return into.length
    const read = await readFully(file, into, position)
    this.#countPlace(read)
    this.#recentChunks.set(file, (this.#recentChunks.get(file) ?? new Set<number>()).add(position))
    return read
  }

  /** Like readFully(), for needles that the key map does not know. Of several reads within a page, only the first needs the thread pool. */
  readonly readSmall = async (file: DiskFile, into: Buffer, position: number): Promise<number> => {
    if (into.length > pageBytes) return readFully(file, into, position)
    const numbers = [position, position + into.length - 1].map((at) => Math.floor(at / pageBytes))
    const pages = this.#recentPages.get(file) ?? new Map<number, Promise<boolean>>()
    const [first, last] = numbers.map((number) => pages.get(number))
    if (
      first &&
      last &&
      (await first) &&
      (await last) &&
      this.#readSync(file, into, position) === into.length
    )
      return into.length
    const read = readFully(file, into, position)
    const hasSucceeded = read.then(Boolean, () => false)
    for (const number of numbers) this.#recentPages.set(file, pages.set(number, hasSucceeded))
    this.#countPlace(pageBytes)
    return read
  }

  /** Whether the blob is too large for read(), but was read recently. */
  isRecentLarge(name: string): boolean {
    const bytes = Buffer.from(name)
    const entry = this.chunks.find({ bytes, start: 0, end: bytes.length })
    return entry !== undefined && entry.lengthBytes > hotNeedleBytesMax
  }

  /** Whether the blob is live, and its needle has at most this size. */
  fitsIn(name: Buffer, needleBytesMax: number): boolean {
    const entry = this.#table.find(name)
    return entry !== undefined && !entry.tombstone && entry.lengthBytes <= needleBytesMax
  }

  /** Whether the blob is too large for readCold(). */
  isChunked(name: Buffer): boolean {
    const entry = this.#table.find(name)
    return entry !== undefined && !entry.tombstone && !isReadWhole(entry.lengthBytes)
  }

  /**
   * Finds the needle of a recent blob, but does not read its data. With `withData`, only if the data is not read together with the rest.
   * Returns undefined in the same cases as read().
   */
  find(name: Buffer, { withData }: { withData: boolean }): FoundNeedle | undefined {
    const entry = this.#table.find(name)
    if (entry === undefined) return undefined
    if (withData && isReadWhole(entry.lengthBytes)) return undefined
    const volume = this.#volumes.get(entry.volumeId)
    if (volume === undefined || !(entry.recent || this.isRecentPlace(volume.file, entry))) return undefined
    const needle = this.#readStart(
      volume.file,
      entry,
      name,
      Buffer.allocUnsafe(Math.min(entry.lengthBytes, prefixGuessBytes)),
    )
    if (needle === undefined) return undefined
    const { lengthBytes } = needle.header
    return { entry: { ...entry, lengthBytes }, volume, needle, recent: entry.recent === true }
  }

  /** Reads and verifies a needle that notePlace() got with all its bytes. `take` provides the memory. Returns undefined in the same cases as read(). */
  readAt(
    volume: VolumeFile,
    entry: NeedleLocation,
    name: Buffer,
    take: (bytes: number) => Buffer,
  ): NeedleRead | undefined {
    if (entry.lengthBytes > hotNeedleBytesMax || !this.isRecentPlace(volume, entry)) return undefined
    const needle = this.#readStart(volume, entry, name, take(entry.lengthBytes))
    if (needle === undefined || !dataMatches(needle.bytes, 0, needle.header)) return undefined
    return { header: needle.header, bytes: needle.bytes, dataVerified: true }
  }

  #readStart(
    volume: VolumeFile,
    { offsetBytes }: NeedleLocation,
    name: Buffer,
    buffer: Buffer,
  ): NeedleRead | undefined {
    if (offsetBytes >= volume.committedBytes) return undefined
    const bytes = buffer.subarray(0, this.#readSync(volume.file, buffer, offsetBytes))
    const header = readNeedleHeader(bytes, 0, { seed: volume.seed, offsetBytes })
    if (typeof header === 'string' || !isNameOf(bytes, 0, header, name)) return undefined
    return { header, bytes, dataVerified: header.dataLength === 0 }
  }

  /** Like noteRead(), for a variant or for the prefix of a blob. */
  notePlace(volume: VolumeFile, { offsetBytes }: NeedleLocation, readBytes: number): void {
    this.#countPlace(readBytes)
    const offsets = this.#recentPlaces.get(volume) ?? new Set()
    this.#recentPlaces.set(volume, offsets.add(offsetBytes))
  }

  /** Whether notePlace() got this needle recently. */
  isRecentPlace(volume: VolumeFile, { offsetBytes }: NeedleLocation): boolean {
    return this.#recentPlaces.get(volume)?.has(offsetBytes) === true
  }

  /**
   * Reads the live needle of `name` through the thread pool and verifies it. The needle may have up to 1 MiB. It is put into a
   * new buffer after `headRoomBytes` free bytes. Returns undefined in the same cases as read().
   */
  async readCold(
    name: Buffer,
    headRoomBytes: number,
    { isAbandoned, allocate }: { isAbandoned?: () => boolean; allocate?: (bytes: number) => Buffer } = {},
  ): Promise<{ bytes: Buffer; header: NeedleHeader } | undefined> {
    const entry = this.#table.find(name)
    if (entry === undefined || entry.tombstone || !isReadWhole(entry.lengthBytes)) return undefined
    const volume = this.#volumes.get(entry.volumeId)?.file
    if (volume === undefined || entry.offsetBytes >= volume.committedBytes || !volume.acquire())
      return undefined
    try {
      const bytes = (allocate ?? Buffer.allocUnsafe)(headRoomBytes + entry.lengthBytes)
      const read = await this.#disk.forClient(
        () => readFully(volume.file, bytes.subarray(headRoomBytes), entry.offsetBytes),
        isAbandoned,
      )
      const needle = bytes.subarray(0, headRoomBytes + read)
      const header = readNeedleHeader(needle, headRoomBytes, {
        seed: volume.seed,
        offsetBytes: entry.offsetBytes,
      })
      if (typeof header === 'string' || !isPlain(needle, headRoomBytes, header)) return undefined
      if (!isNameOf(needle, headRoomBytes, header, name) || !dataMatches(needle, headRoomBytes, header))
        return undefined
      this.noteRead(name, entry)
      return { bytes, header }
    } finally {
      volume.release()
    }
  }

  /** Notes that the needle at `entry` was just read through the thread pool, so its bytes are in the page cache now. */
  noteRead(name: Buffer, entry: NeedleLocation): void {
    if (entry.lengthBytes > recentBytesMax) return
    this.#countRead(entry.lengthBytes)
    this.#table.markRecent(name, 0, name.length, entry)
  }

  #countPlace(bytes: number): void {
    this.#countRead(bytes)
    if (++this.#recentPlaceCount > recentPlacesMax) this.#forgetPlaces()
  }

  #countRead(bytes: number): void {
    this.#bytesSinceForgotten += bytes
    if (this.#bytesSinceForgotten > this.#forgetAfterBytes || performance.now() >= this.#forgetAtMs)
      this.#forget()
  }

  #noteSpeed(tookMs: number): void {
    if (tookMs > slowReadMs && this.#readFromDisk())
      this.#slowReads += tookMs > blockingReadMs ? slowReadsMax : 1
    if (this.#slowReads >= slowReadsMax) this.#forget()
    if (++this.#readsInWindow < slowWindow) return
    this.#readsInWindow = 0
    this.#slowReads = 0
  }

  /** Whether this process has read from a disk since the last slow read. If not, it was slow because it did not get the CPU. */
  #readFromDisk(): boolean {
    const { fsRead } = process.resourceUsage()
    const grew = fsRead > this.#blocksRead
    this.#blocksRead = fsRead
    return grew
  }

  #forgetPlaces(): void {
    this.#recentPlaces = new WeakMap()
    this.#recentPages = new WeakMap()
    this.#recentChunks = new WeakMap()
    this.#recentPlaceCount = 0
  }

  #forget(): void {
    this.#forgetPlaces()
    this.#table.forgetRecent()
    this.#forgetAtMs = performance.now() + recentMsMax
    this.#bytesSinceForgotten = 0
    this.#forgetAfterBytes = freeMemoryBytes() / 2
    this.#slowReads = 0
    this.#readsInWindow = 0
  }
}

// Reads large recent blobs on the calling thread, chunk by chunk, into a buffer that the caller supplies. See hot-reader.ts.
import { crc32 } from '@backpack/protocol'
import type { DiskFile } from '../disk/disk-files.js'
import type { TableKeyMap } from '../key-map/table-key-map.js'
import type { TableEntry } from '../key-map/table-segments.js'
import {
  chunkBytes,
  chunkChecksum,
  type NeedleHeader,
  readNeedleHeader,
  wholeChecksumBytesMax,
  isServable,
} from '../volume/needle-format.js'
import { chunkAt, dataMatches, isReadWhole } from '../volume/needle-reader.js'
import type { VolumeFile } from '../volume/volume-file.js'
import type { VolumeSet } from '../volume/volume-set.js'

/** The maximum size of the prefix before the first chunk of a recent blob. */
const prefixBytesMax = 4096

/** The most metadata that the fast path has room for. */
export const hotMetadataBytesMax = 512

/** A name in a larger buffer. */
export interface NamePlace {
  readonly bytes: Buffer
  readonly start: number
  readonly end: number
}

/** Everything needed to read the chunks after the first. */
export interface HotBlob {
  readonly header: NeedleHeader
  /** How much of the data was read: all of it, or the first chunk. */
  readonly firstBytes: number
  readonly volume: VolumeFile
  readonly offsetBytes: number
}

export class HotChunks {
  readonly #table: TableKeyMap
  readonly #volumes: VolumeSet
  readonly #readSync: (file: DiskFile, into: Buffer, position: number) => number

  /** `readSync` returns 0 if the read fails. */
  constructor(
    table: TableKeyMap,
    volumes: VolumeSet,
    readSync: (file: DiskFile, into: Buffer, position: number) => number,
  ) {
    this.#table = table
    this.#volumes = volumes
    this.#readSync = readSync
  }

  /** Returns the location of a blob that was read recently. */
  find({ bytes, start, end }: NamePlace): TableEntry | undefined {
    const entry = this.#table.findBytes(bytes, start, end)
    return entry?.recent === true && !entry.tombstone ? entry : undefined
  }

  /** The maximum amount of data in the first read of a needle. */
  static firstBytesMax({ lengthBytes }: TableEntry): number {
    return isReadWhole(lengthBytes) ? Math.min(lengthBytes, wholeChecksumBytesMax) : chunkBytes
  }

  /**
   * Reads the needle to `memory[at]`, up to the end of its first chunk, and verifies it. Returns undefined if this is not possible at
   * once, or if the needle is not as expected. The caller must then use the normal read, which finds the reason.
   */
  readFirst(
    entry: TableEntry,
    { bytes, start, end }: NamePlace,
    memory: Buffer,
    at: number,
  ): HotBlob | undefined {
    const { offsetBytes, lengthBytes } = entry
    const volume = this.#volumes.get(entry.volumeId)?.file
    if (volume === undefined || offsetBytes >= volume.committedBytes) return undefined
    const isWhole = isReadWhole(lengthBytes)
    const wantedBytes = isWhole ? lengthBytes : prefixBytesMax + chunkBytes
    const read = this.#readSync(volume.file, memory.subarray(at, at + wantedBytes), offsetBytes)
    const needle = memory.subarray(0, at + read)
    const header = readNeedleHeader(needle, at, { seed: volume.seed, offsetBytes })
    if (typeof header === 'string' || !isPlain(needle, at, header)) return undefined
    const nameAt = at + header.nameAt
    if (needle.compare(bytes, start, end, nameAt, nameAt + header.nameLength) !== 0) return undefined
    const { lengthBytes: firstBytes } = chunkAt(header, 0)
    if (firstBytes === header.dataLength) {
      if (!dataMatches(needle, at, header)) return undefined
    } else {
      const dataAt = at + header.prefixBytes
      const first = needle.subarray(dataAt, dataAt + firstBytes)
      if (first.length < firstBytes || crc32(first) !== chunkChecksum(needle, at, header, 0)) return undefined
    }
    return { header, firstBytes, volume, offsetBytes }
  }

  /** Reads the chunk that begins at `start` to the beginning of `memory`. Returns undefined in the same cases as readFirst(). */
  readNext(
    { header, volume, offsetBytes }: HotBlob,
    prefix: Buffer,
    start: number,
    memory: Buffer,
  ): Buffer | undefined {
    if (!volume.acquire()) return undefined
    const chunk = memory.subarray(0, chunkAt(header, start).lengthBytes)
    const read = this.#readSync(volume.file, chunk, offsetBytes + header.prefixBytes + start)
    volume.release()
    const checksum = chunkChecksum(prefix, 0, header, start / chunkBytes)
    return read === chunk.length && crc32(chunk) === checksum ? chunk : undefined
  }
}

/** Whether the needle is a blob that never expires and whose metadata fits the fast path. */
export function isPlain(bytes: Buffer, at: number, header: NeedleHeader): boolean {
  const { tombstone, expirySeconds, metadataLength } = header
  return (
    !tombstone &&
    expirySeconds === 0 &&
    metadataLength <= hotMetadataBytesMax &&
    isServable(bytes, at, header)
  )
}

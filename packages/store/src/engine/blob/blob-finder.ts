// Finds the needle of a name and verifies it. This takes one lookup in the key map and one read.
import { StoreError } from '../../errors.js'
import { type IndexRecord, isErased } from '../volume/index-format.js'
import type { KeyMap } from '../key-map/key-map.js'
import { hasExpired } from '../volume/blob-metadata.js'
import { isRewrite, compareRank, type NeedleRank } from '../volume/blob-version.js'
import {
  type ChunkOrder,
  type NeedleRead,
  rankOf,
  type ReadFault,
  readNeedle,
  readChunk,
} from '../volume/needle-reader.js'
import { isLossMarker } from '../volume/loss-markers.js'
import type { Volume } from '../volume/volume.js'
import type { VolumeSet } from '../volume/volume-set.js'
import { isSamePlace, type NeedleLocation } from '../volume/needle-location.js'

export interface FoundNeedle {
  /** The length in this location is the exact length of the needle. */
  readonly entry: NeedleLocation
  readonly volume: Volume
  readonly needle: NeedleRead
  /** Set if the data is in the page cache, as far as the store knows. */
  readonly recent?: boolean
}

/** What a writer must know about a name to rank its new needle against the present one. */
export interface PresentNeedle {
  readonly entry: NeedleLocation
  readonly rank: NeedleRank
  readonly dataLength: number
  readonly expirySeconds: number
  /** Whether a read of the name returns a blob: it was not deleted and has not expired. */
  readonly live: boolean
  /**
   * True if the header of the needle is intact and the needle is as durable as the store promises. Then writing exactly the same
   * needle again may be skipped.
   */
  readonly sound: boolean
}

const rememberedRecordsMax = 4_096

/** See HotReader. */
export interface RecentReads {
  find(name: Buffer, options: { withData: boolean }): FoundNeedle | undefined
  readonly readSmall: ChunkOrder['read']
}

export class BlobFinder {
  readonly hot: RecentReads | undefined
  readonly #keyMap: KeyMap
  readonly #volumes: VolumeSet
  /** The index records of unreadable needles, by place. Finding one reads a whole log, which no client may cause again and again. */
  readonly #records = new Map<string, Promise<IndexRecord | undefined>>()
  /** The number of reads that were refused because a checksum did not match. */
  damagedReads = 0

  constructor(keyMap: KeyMap, volumes: VolumeSet, hot: RecentReads | undefined) {
    this.hot = hot
    this.#keyMap = keyMap
    this.#volumes = volumes
  }

  /**
   * Returns the newest needle of a name, also if it is a tombstone, or undefined if there is none. A needle that does not verify may
   * have been moved, so it is looked up again until its location is stable. Throws BLOB_DAMAGED if it does not verify there,
   * READ_FAILED, STORE_CLOSED and KEY_MAP_AWAY.
   */
  async find(name: Buffer, { withData }: { withData: boolean }): Promise<FoundNeedle | undefined> {
    let found = await this.#tryFind(name, withData)
    for (let before; found !== undefined && 'fault' in found && !isSamePlace(found.entry, before);) {
      before = found.entry
      found = await this.#tryFind(name, withData)
    }
    if (found === undefined || !('fault' in found)) return found
    // A needle is erased only when another one has replaced it. If there is no other one any more, the name is unknown.
    if (found.fault === 'erased') return undefined
    // Redis stores whole names, but it may still list needles that a volume lost in a power cut. Such names are unknown.
    if (this.#keyMap.exact && found.fault === 'past-end') return undefined
    const { fault, entry } = found
    this.noteDamage(entry)
    // If only the data is damaged, a lookup of the header finds the version.
    const record = fault === 'data' ? undefined : await this.#recordAt(entry).catch(() => undefined)
    throw new StoreError(
      'BLOB_DAMAGED',
      `The blob at volume ${entry.volumeId}, offset ${entry.offsetBytes} is damaged: ${fault}`,
      {
        fault,
        location: entry,
        ...(record?.name.equals(name) === true && { version: record.version }),
      },
    )
  }

  noteDamage(entry: NeedleLocation): void {
    this.damagedReads++
    this.#volumes.damaged.note(entry)
  }

  /** For a needle that verified after all. */
  noteSound(entry: NeedleLocation): void {
    this.#volumes.damaged.forget(entry)
  }

  /** Resolves when all damage that was recorded so far has been persisted. */
  damageSaved(): Promise<void> {
    return this.#volumes.damaged.saved()
  }

  async #tryFind(
    name: Buffer,
    withData: boolean,
  ): Promise<FoundNeedle | { fault: ReadFault | 'erased'; entry: NeedleLocation } | undefined> {
    const looked = this.#keyMap.find(name)
    const entry = looked instanceof Promise ? await looked : looked
    if (entry === undefined) return undefined
    const volume = this.#volumes.get(entry.volumeId)
    // The tombstone was not needed any more. The key map is about to forget the name.
    if (volume === undefined && entry.tombstone) return undefined
    const needle = volume === undefined ? 'past-end' : await readOrThrow(volume, entry, { name, withData })
    if (typeof needle === 'object' && volume !== undefined) {
      if (isErased(needle.header)) return { fault: 'erased', entry }
      return { entry: { ...entry, lengthBytes: needle.header.lengthBytes }, volume, needle }
    }
    // The table stores only fingerprints. If it leads to a needle with another name, our name is unknown.
    if (needle === 'name' && !this.#keyMap.exact) return undefined
    return { fault: needle as ReadFault, entry }
  }

  /** Whether the table knows that there is no needle of this name. Always false with Redis, which would need a query. */
  isUnknown(name: Buffer): boolean {
    return !this.#keyMap.exact && this.#keyMap.find(name) === undefined
  }

  /** Whether the needle of this name is a loss marker, or is known to be damaged. Throws KEY_MAP_AWAY. */
  async isKnownAsLost(name: Buffer): Promise<boolean> {
    const entry = await this.#keyMap.find(name)
    return entry !== undefined && this.#volumes.isLost(entry)
  }

  /** Whether a write with this version may only repair or tag the blob. */
  async mayRewrite(name: Buffer, version: bigint | undefined): Promise<boolean> {
    if (await this.isKnownAsLost(name)) return true
    if (typeof version !== 'bigint') return false
    const present = await this.present(name)
    return present !== undefined && isRewrite(version, present.rank.version)
  }

  /**
   * Returns the present needle for a writer. Damage is not an error here, and neither is a failed read of the needle, because a writer
   * must be able to replace it.
   */
  async present(name: Buffer): Promise<PresentNeedle | undefined> {
    this.#keyMap.requireWritable?.()
    try {
      // A coordinator has usually just looked the name up.
      const found = this.hot?.find(name, { withData: false }) ?? (await this.find(name, { withData: false }))
      if (found === undefined) return undefined
      const { entry, volume, needle } = found
      // What a sealed volume did not sync is lost at the next start. In all others it is synced, or with durability 'os' soon will be.
      const { sealed, syncedBytes } = volume.file
      const isDurable = !sealed || entry.offsetBytes + entry.lengthBytes <= syncedBytes
      const { dataLength, tombstone, expirySeconds } = needle.header
      return {
        entry,
        rank: rankOf(needle),
        dataLength,
        expirySeconds,
        live: !tombstone && !hasExpired(expirySeconds),
        sound: isDurable && !isLossMarker(needle.header),
      }
    } catch (error) {
      const location = error instanceof StoreError ? error.details['location'] : undefined
      if (location === undefined) throw error
      return this.#presentFromIndex(name, location as NeedleLocation)
    }
  }

  /** The header of the needle cannot be read. Its index record still has the name and the version. */
  async #presentFromIndex(name: Buffer, entry: NeedleLocation): Promise<PresentNeedle | undefined> {
    const record = await this.#recordAt(entry)
    if (record === undefined) {
      if (!this.#keyMap.exact) return undefined
      const rank = { version: 0n, tombstone: false, dataChecksum: 0, detailsChecksum: 0 }
      return { entry, rank, dataLength: 0, expirySeconds: 0, live: true, sound: false }
    }
    if (!record.name.equals(name)) return undefined
    const { tombstone, dataLength, expirySeconds } = record
    const live = !tombstone && !hasExpired(expirySeconds)
    return { entry, rank: record, dataLength, expirySeconds, live, sound: false }
  }

  async #recordAt({ volumeId, offsetBytes }: NeedleLocation): Promise<IndexRecord | undefined> {
    const key = `${volumeId}:${offsetBytes}`
    const reading = this.#records.get(key) ?? this.#volumes.get(volumeId)?.index.recordAt(offsetBytes)
    if (reading === undefined) return undefined
    if (this.#records.size === rememberedRecordsMax) this.#records.clear()
    this.#records.set(key, reading)
    let record: IndexRecord | undefined
    try {
      record = await reading
      return record
    } finally {
      if (record === undefined) this.#records.delete(key)
    }
  }

  /** Whether a needle that a replica sends is newer than, equal to, or older than the present one. */
  static compare(given: NeedleRank, present: PresentNeedle | undefined): 'newer' | 'same' | 'older' {
    if (present === undefined) return 'newer'
    const order = compareRank(given, present.rank)
    return order > 0 ? 'newer' : order === 0 ? 'same' : 'older'
  }
}

async function readOrThrow(
  volume: Volume,
  entry: NeedleLocation,
  wanted: { name: Buffer; withData: boolean },
) {
  if (!volume.file.acquire()) throw new StoreError('STORE_CLOSED', 'The store is closed')
  try {
    return await readNeedle(volume.file, entry, wanted)
  } catch (cause) {
    if (cause instanceof StoreError && cause.code === 'ABORTED') throw cause
    throw new StoreError('READ_FAILED', `Volume ${volume.id} could not be read`, { cause, location: entry })
  } finally {
    volume.file.release()
  }
}

/**
 * Whether every chunk of a large blob matches its checksum. `onChunk` may be slow, and the volume can be closed or removed meanwhile.
 * In that case this throws STORE_CLOSED.
 */
export async function chunksVerify(
  { volume, entry, needle }: FoundNeedle,
  onChunk?: (bytes: number) => Promise<void>,
  read?: ChunkOrder['read'],
): Promise<boolean> {
  const end = needle.header.dataLength - 1
  for (let start = 0; start <= end;) {
    if (!volume.file.acquire()) throw new StoreError('STORE_CLOSED', 'The store is closed')
    let chunk: Buffer | 'data'
    try {
      chunk = await readChunk(volume.file, { entry, needle, range: { start, end }, read })
    } finally {
      volume.file.release()
    }
    if (chunk === 'data') return false
    start += chunk.length
    await onChunk?.(chunk.length)
  }
  return true
}

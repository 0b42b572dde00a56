// All volumes of a store by id. This also decides which of them the writers fill.
import { isShortage } from '@backpack/protocol'
import { isDiskFull } from '@backpack/system'
import { join } from 'node:path'
import type { DiskFiles } from '../disk/disk-files.js'
import { StoreError } from '../../errors.js'
import { DamagedNeedles } from './damaged-needles.js'
import { type IndexCursor, isErased } from './index-format.js'
import { sharedWindow } from './index-log-reader.js'
import type { NeedleLocation, Place } from './needle-location.js'
import { superblockBytes, type WriterName } from './superblock.js'
import { Volume } from './volume.js'
import { indexFileName, sealFileName, volumeFileName, volumeIdMax } from './volume-file.js'

/** How many writers a store has for large blobs. */
const largeWriters = 3

/** The locations of the needles that a caller is looking for. */
export interface SomePlaces {
  /** False only if none is in this part of the volume. */
  mayBeIn(volumeId: number, fromBytes: number, toBytes: number): boolean
}

export class VolumeSet {
  /** Since the store was opened. */
  replacedNeedles = 0
  /** The loss markers that the store has opened with, or has recorded since. */
  markersNoted = 0
  /** The size of the needles in the volumes that were removed since the store was opened. */
  removedBytes = 0
  readonly files: DiskFiles
  readonly directory: string
  readonly storeId: number
  readonly volumeBytesMax: number
  readonly damaged: DamagedNeedles
  /** The time in the highest version that was written since the start, or that the key map has loaded. */
  highestVersionMs = 0
  /** When the last rewrite of an index log began, on the clock of performance.now(). */
  rewrittenAtMs = Number.NEGATIVE_INFINITY
  readonly #volumes = new Map<number, Volume>()
  readonly #growing = new Set<Volume>()
  /** Empty volumes that no writer has taken yet. The oldest one is last. */
  readonly #spare: Volume[] = []
  /** The volumes that each kind of writer filled when the store was closed. The newest is last. */
  readonly #last = new Map<WriterName, Volume[]>()
  readonly #beforeRemoval: ((bytes: number) => Promise<void>) | undefined
  #idMax = 0

  constructor(options: {
    files: DiskFiles
    directory: string
    storeId: number
    volumeBytesMax: number
    damaged?: DamagedNeedles
    /** Gets the size of the volume's needles. */
    beforeRemoval?: (bytes: number) => Promise<void>
  }) {
    this.#beforeRemoval = options.beforeRemoval
    this.files = options.files
    this.directory = options.directory
    this.storeId = options.storeId
    this.volumeBytesMax = options.volumeBytesMax
    this.damaged = options.damaged ?? new DamagedNeedles()
  }

  /**
   * Takes over opened volumes, in order of id. Each writer continues with its last volume. All others that have needles are never
   * written again, so a backup needs to copy them only once.
   */
  adopt(volumes: readonly Volume[]): void {
    for (const volume of volumes) {
      this.#volumes.set(volume.id, volume)
      if (volume.index.pendingBytes > 0) this.#growing.add(volume)
      this.markersNoted += volume.index.markers.count
      this.#idMax = Math.max(this.#idMax, volume.id)
      const { superblock, committedBytes } = volume.file
      if (superblock.writer === undefined && committedBytes === superblockBytes) this.#spare.unshift(volume)
      else this.#noteLast(superblock.writer ?? 'small', volume)
    }
  }

  #noteLast(writer: WriterName, volume: Volume): void {
    const last = [...(this.#last.get(writer) ?? []), volume]
    this.#last.set(writer, last.slice(writer === 'large' ? -largeWriters : -1))
  }

  get(volumeId: number): Volume | undefined {
    return this.#volumes.get(volumeId)
  }

  /** Whether the needle at this location is a loss marker, or is known to be damaged. */
  isLost(place: Place): boolean {
    return this.damaged.has(place) || this.get(place.volumeId)?.index.markers.has(place.offsetBytes) === true
  }

  /** Like all(), but also visits volumes that are added meanwhile, and none that was removed. So a scan misses nothing that moves. */
  living(): IterableIterator<Volume> {
    return this.#volumes.values()
  }

  /** Returns all volumes in order of id. */
  all(): Volume[] {
    return [...this.#volumes.values()]
  }

  /** The volumes that are new or may have grown since the store was opened. An old store has thousands of others. */
  growing(): Volume[] {
    return [...this.#growing]
  }

  /** When a writer last began to write, in ms since 1970. 0: not since the store was opened. */
  get changedAtMs(): number {
    let latestMs = 0
    for (const { file } of this.#volumes.values()) latestMs = Math.max(latestMs, file.changedAtMs)
    return latestMs
  }

  hasRoom(volume: Volume, lengthBytes: number): boolean {
    const { sealed, retired, superblock } = volume.file
    return (
      !(sealed || retired) &&
      superblock.format === 2 &&
      volume.file.committedBytes + lengthBytes <= this.volumeBytesMax
    )
  }

  /**
   * Returns a volume with room for this writer and an id above `aboveId`: its last one, an empty one or a new one. A new one is durable
   * when this resolves.
   */
  async takeWritable(writer: WriterName, lengthBytes: number, aboveId = 0): Promise<Volume> {
    const fits = (volume: Volume) => volume.id > aboveId && this.hasRoom(volume, lengthBytes)
    const last = this.#last.get(writer)?.pop()
    if (last !== undefined && fits(last)) return this.#noteGrowing(last)
    // Compaction must be able to recognize its own volumes later.
    const spareAt = writer === 'moved' || writer === 'bin' ? -1 : this.#spare.findLastIndex(fits)
    const [spare] = spareAt === -1 ? [] : this.#spare.splice(spareAt, 1)
    return spare === undefined ? this.#create(writer) : this.#noteGrowing(spare)
  }

  #noteGrowing(volume: Volume): Volume {
    this.#growing.add(volume)
    return volume
  }

  /** Adds an empty volume for the next writer that needs one. */
  async addSpare(): Promise<Volume> {
    const volume = await this.#create()
    this.#spare.unshift(volume)
    return volume
  }

  async #create(writer?: WriterName): Promise<Volume> {
    if (this.#idMax >= volumeIdMax)
      throw new StoreError('WRITE_FAILED', `A store has at most ${volumeIdMax} volumes`)
    const volumeId = ++this.#idMax
    const ids = { volumeId, storeId: this.storeId, writer }
    const volume = await Volume.create(this.files, this.directory, ids).catch((error: unknown) => {
      // Otherwise every request on a full disk or during a shortage would use up an id.
      if ((isDiskFull(error) || isShortage(error)) && this.#idMax === volumeId) this.#idMax--
      throw error
    })
    volume.garbageBytes = 0
    volume.tombstones = 0
    this.#volumes.set(volumeId, volume)
    return this.#noteGrowing(volume)
  }

  /**
   * Removes a volume in which nothing is needed any more. Its file is closed when the reads in flight finish; a download finds its
   * blob again for the next chunk. The highest id on disk is never removed, so that none is reused.
   */
  async remove(volume: Volume): Promise<void> {
    if (!this.all().some(({ id }) => id > volume.id)) await this.addSpare()
    await volume.index.stopRewriting()
    await this.#beforeRemoval?.(volume.usedBytes)
    const { files, directory } = this
    // In this order: a log without its volume looks like a lost volume, and a volume without its seal would resurrect rejected writes.
    for (const fileName of [indexFileName, volumeFileName, sealFileName]) {
      await files.remove(join(directory, fileName(volume.id)))
      await files.syncDirectory(directory)
    }
    this.#volumes.delete(volume.id)
    this.removedBytes += volume.usedBytes
    this.#growing.delete(volume)
    volume.closeWhenUnread()
    this.damaged.forgetVolume(volume.id)
  }

  /** Counts a needle that another one has replaced. */
  noteGarbage({ volumeId, offsetBytes, lengthBytes, tombstone }: NeedleLocation): void {
    this.replacedNeedles++
    const volume = this.#volumes.get(volumeId)
    if (volume === undefined) return
    volume.index.markers.noteReplaced(offsetBytes)
    volume.replacedBytes += lengthBytes
    volume.replacedAtMs = performance.now()
    if (volume.garbageBytes !== undefined) volume.garbageBytes += lengthBytes
    if (tombstone && volume.tombstones !== undefined) volume.tombstones = Math.max(0, volume.tombstones - 1)
  }

  /** Calls `visit` for every needle that the index logs list, except those that were erased, in order of volume and offset. */
  async forEachRecord(
    visit: (cursor: IndexCursor) => void,
    places?: SomePlaces,
    onLog?: (sizeBytes: number) => void,
  ): Promise<void> {
    const visitNeedle = (cursor: IndexCursor) => {
      if (cursor.damage || isErased(cursor)) return
      this.highestVersionMs = Math.max(this.highestVersionMs, cursor.versionMs)
      visit(cursor)
    }
    const window = sharedWindow()
    for (const { id, index } of this.all()) {
      const isWanted = places && ((from: number, to: number) => places.mayBeIn(id, from, to))
      if (isWanted?.(0, Number.POSITIVE_INFINITY) !== false)
        await index.forEach(visitNeedle, id, isWanted, window)
      onLog?.(index.sizeBytes)
    }
  }

  /** Reads from a random position, at which each byte of the volumes is equally likely. Throws the errors of the disk. */
  async readAnywhere(into: Buffer): Promise<void> {
    const volumes = this.all()
    let position = Math.floor(Math.random() * volumes.reduce((sum, { file }) => sum + file.committedBytes, 0))
    const file = volumes.find((each) => (position -= each.file.committedBytes) < 0)?.file
    if (file?.acquire() !== true) return
    await file.file.read(into, position + file.committedBytes).finally(() => file.release())
  }

  /** Waits this long for stalled readers. */
  async close(stalledMsMax?: number): Promise<void> {
    await this.damaged.saved()
    await Promise.all(this.all().map((volume) => volume.close(stalledMsMax)))
  }
}

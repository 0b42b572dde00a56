// Reads the index logs of a store from the position that the name index has reached, and adds their records to it.
import { join } from 'node:path'
import { nodeDiskFiles } from '../engine/disk/disk-files.js'
import { OperationQueue } from '../engine/disk/operation-queue.js'
import type { IndexRecord } from '../engine/volume/index-format.js'
import { IndexLogReader } from '../engine/volume/index-log-reader.js'
import { indexFileName, volumeFileName } from '../engine/volume/volume-file.js'
import { inNeighbours, readAttributes } from './listed-attributes.js'
import type { KnownVolume } from './name-folder.js'
import type { NameTable } from './name-table.js'

/** The indexes share their threads, and a disk that hangs keeps one for each read. */
const readsAtOnce = 4
const readsPerStep = 32
/** On a slow disk, the needles of one block are read in several steps, so that the worker keeps responding. */
const readingMsMax = 5_000
/** Listings wait at most this long, and one more block, for a volume that is being forgotten. */
const forgettingMsMax = 100

interface Place {
  /** In the index log. */
  readonly atBytes: number
  /** In the volume. */
  readonly coversToBytes: number
}

export class LogFollower {
  readonly #table: NameTable
  /** `DIR/volumes` */
  readonly #directory: string
  readonly #volumes = new Map<number, KnownVolume>()
  /** Only this process knows them: after a power cut, the blocks of a log may have other lengths. */
  readonly #places = new Map<number, Place>()
  /** How far forget() has come. */
  readonly #forgotten = new Map<number, Place>()
  readonly #reads = new OperationQueue({ slots: () => readsAtOnce })
  #logBytes = 0
  #readBytes = 0

  constructor(table: NameTable, directory: string) {
    this.#table = table
    this.#directory = directory
  }

  /** Throws the errors of LevelDB. */
  async follow(volumes: readonly KnownVolume[]): Promise<void> {
    await this.#table.addVolumes(volumes.filter(({ id }) => !this.#table.marks.has(id)))
    for (const volume of volumes) {
      const { id, endBytes, logBytes } = volume
      this.#logBytes += logBytes - (this.#volumes.get(id)?.logBytes ?? 0)
      const coversToBytes = this.#table.marks.get(id)?.coversToBytes ?? 0
      if (!this.#volumes.has(id) && coversToBytes >= endBytes)
        this.#pass(id, { atBytes: logBytes, coversToBytes })
      this.#volumes.set(id, volume)
    }
  }

  /** How much of the logs is not in the index. */
  get behindBytes(): number {
    return this.#logBytes - this.#readBytes
  }

  /** From 0 to 1. */
  get progress(): number {
    return this.#logBytes === 0 ? 1 : this.#readBytes / this.#logBytes
  }

  isBehind(volumeId: number, logBytes = this.#volumes.get(volumeId)?.logBytes ?? 0): boolean {
    return (this.#places.get(volumeId)?.atBytes ?? 0) < logBytes
  }

  /** The first volume whose log is not fully indexed. */
  next(): number | undefined {
    for (const id of this.#volumes.keys()) if (this.isBehind(id)) return id
    return undefined
  }

  /**
   * Reads what is missing of a volume, until `mayGoOn` returns false after a block. Throws the errors of LevelDB and the disk, and an
   * error if the log is damaged.
   */
  async read(volumeId: number, mayGoOn: () => boolean): Promise<void> {
    const { identity, logBytes } = this.#volumes.get(volumeId) as KnownVolume
    const place = this.#places.get(volumeId)
    const file = await nodeDiskFiles.open(this.#pathOf(volumeId), 'r')
    try {
      const reader = await IndexLogReader.open(file, place?.coversToBytes, place?.atBytes)
      const known = this.#table.marks.get(volumeId)?.coversToBytes ?? 0
      if (place === undefined && known > 0) await reader.skip((_from, toBytes) => toBytes > known)
      while (reader.validBytes < logBytes) {
        const piece = await reader.next()
        if (piece === undefined)
          throw new Error(`The index log of volume ${volumeId} is damaged. The next start repairs it`)
        const { coversToBytes, validBytes: atBytes } = reader
        const read = (records: readonly IndexRecord[]) => this.#readAttributes(volumeId, records)
        if (!(await this.#table.apply(piece, volumeId, { identity, coversToBytes }, read))) return
        this.#pass(volumeId, { atBytes, coversToBytes })
        if (!mayGoOn()) return
      }
      this.#pass(volumeId, { atBytes: reader.validBytes, coversToBytes: reader.coversToBytes })
    } finally {
      await file.close()
    }
  }

  /**
   * For a volume that is about to be removed, and of which nothing is missing. Returns false if another call must continue. Throws the
   * errors of read().
   */
  async forget(volumeId: number): Promise<boolean> {
    const untilMs = performance.now() + forgettingMsMax
    const place = this.#forgotten.get(volumeId)
    const file = await nodeDiskFiles.open(this.#pathOf(volumeId), 'r')
    try {
      const reader = await IndexLogReader.open(file, place?.coversToBytes, place?.atBytes)
      for (let piece = await reader.next(); piece !== undefined; piece = await reader.next()) {
        await this.#table.forgetHidden(piece, volumeId)
        this.#forgotten.set(volumeId, { atBytes: reader.validBytes, coversToBytes: reader.coversToBytes })
        if (performance.now() > untilMs) return false
      }
    } finally {
      await file.close()
    }
    await this.#table.forgetVolume(volumeId)
    this.#logBytes -= this.#volumes.get(volumeId)?.logBytes ?? 0
    this.#readBytes -= this.#places.get(volumeId)?.atBytes ?? 0
    this.#volumes.delete(volumeId)
    this.#places.delete(volumeId)
    this.#forgotten.delete(volumeId)
    return true
  }

  async #readAttributes(volumeId: number, records: readonly IndexRecord[]): Promise<string[]> {
    const untilMs = performance.now() + readingMsMax
    const file = await nodeDiskFiles.open(join(this.#directory, volumeFileName(volumeId)), 'r')
    const runs = inNeighbours(records)
    const found: string[] = []
    try {
      do {
        const some = runs
          .splice(0, readsPerStep)
          .map((run) => this.#reads.run(() => readAttributes(file, run)))
        for (const attributes of await Promise.all(some)) found.push(...attributes)
      } while (runs.length > 0 && performance.now() < untilMs)
      return found
    } finally {
      await file.close()
    }
  }

  #pass(volumeId: number, place: Place): void {
    this.#readBytes += place.atBytes - (this.#places.get(volumeId)?.atBytes ?? 0)
    this.#places.set(volumeId, place)
  }

  #pathOf(volumeId: number): string {
    return join(this.#directory, indexFileName(volumeId))
  }
}

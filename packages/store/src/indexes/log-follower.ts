// Reads the index logs of a store from the position that an index has reached, and adds their records to it.
import { join } from 'node:path'
import { nodeDiskFiles } from '../engine/disk/disk-files.js'
import { damagedLogError, IndexLogReader } from '../engine/volume/index-log-reader.js'
import { indexFileName } from '../engine/volume/volume-file.js'
import type { KnownVolume } from './index-folder.js'
import type { TableWriter, WorkFigures } from './index-kind.js'

/** A store that has grown slowly has one record in each block. Blocks are joined up to this many records, so that they share a write. */
const recordsPerWrite = 2_000
/** Queries wait at most this long, and one more block, for a volume that is being forgotten. */
const forgettingMsMax = 100

interface Place {
  /** In the index log. */
  readonly atBytes: number
  /** In the volume. */
  readonly coversToBytes: number
}

export class LogFollower {
  readonly #table: TableWriter
  /** `DIR/volumes` */
  readonly #directory: string
  readonly #volumes = new Map<number, KnownVolume>()
  /** Only this process knows them: after a power cut, the blocks of a log may have other lengths. */
  readonly #places = new Map<number, Place>()
  /** The volumes whose logs are not fully indexed. */
  readonly #behind = new Set<number>()
  /** How far forget() has come. */
  readonly #forgotten = new Map<number, Place>()
  #logBytes = 0
  #readBytes = 0

  constructor(table: TableWriter, directory: string) {
    this.#table = table
    this.#directory = directory
  }

  /**
   * Finds the place that the index has reached in each log, so that only the rest counts as missing. Call it before follow(), whose
   * volumes may have grown since. It never rejects, because read() reports the errors of a log.
   */
  async resume(volumes: readonly KnownVolume[]): Promise<void> {
    for (const { id, endBytes, logBytes } of volumes) {
      const known = this.#table.checkpoints.marks.get(id)?.coversToBytes ?? 0
      if (known === 0) continue
      if (known >= endBytes) this.#pass(id, { atBytes: logBytes, coversToBytes: known })
      else await this.#skipKnown(id, known).catch(() => undefined)
    }
  }

  async #skipKnown(volumeId: number, knownBytes: number): Promise<void> {
    const file = await nodeDiskFiles.open(this.#pathOf(volumeId), 'r')
    try {
      const reader = await IndexLogReader.open(file)
      await reader.skip((_from, toBytes) => toBytes > knownBytes)
      // If it has stopped at a damaged block, read() continues there and fails.
      this.#pass(volumeId, { atBytes: reader.validBytes, coversToBytes: reader.coversToBytes })
    } finally {
      await file.close()
    }
  }

  /** Throws the errors of LevelDB. */
  async follow(volumes: readonly KnownVolume[]): Promise<void> {
    await this.#table.checkpoints.addVolumes(
      volumes.filter(({ id }) => !this.#table.checkpoints.marks.has(id)),
    )
    for (const volume of volumes) {
      const { id, endBytes, logBytes } = volume
      this.#logBytes += logBytes - (this.#volumes.get(id)?.logBytes ?? 0)
      const coversToBytes = this.#table.checkpoints.marks.get(id)?.coversToBytes ?? 0
      if (!this.#volumes.has(id) && coversToBytes >= endBytes)
        this.#pass(id, { atBytes: logBytes, coversToBytes })
      this.#volumes.set(id, volume)
      if (this.isBehind(id)) this.#behind.add(id)
    }
  }

  /** How much of the logs is not in the index. */
  get behindBytes(): number {
    return this.#logBytes - this.#readBytes
  }

  get logBytes(): WorkFigures {
    return { done: this.#readBytes, total: this.#logBytes }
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
    const [first] = this.#behind
    return first
  }

  get behind(): ReadonlySet<number> {
    return this.#behind
  }

  /**
   * Reads what is missing of a volume, until `mayGoOn` returns false after a block. Throws the errors of LevelDB and the disk, and an
   * error if the log is damaged.
   */
  async read(volumeId: number, mayGoOn: () => boolean): Promise<void> {
    const { identity, logBytes } = this.#volumes.get(volumeId) as KnownVolume
    const known = this.#table.checkpoints.marks.get(volumeId)?.coversToBytes ?? 0
    if (!this.#places.has(volumeId) && known > 0) await this.#skipKnown(volumeId, known)
    const place = this.#places.get(volumeId)
    const file = await nodeDiskFiles.open(this.#pathOf(volumeId), 'r')
    try {
      const reader = await IndexLogReader.open(file, place?.coversToBytes, place?.atBytes)
      while (reader.validBytes < logBytes) {
        const piece = await reader.nextBlocks({ endBytes: logBytes, recordsMin: recordsPerWrite })
        if (piece === undefined) throw damagedLogError(volumeId)
        const { coversToBytes, validBytes: atBytes } = reader
        if (!(await this.#table.apply(piece, volumeId, { identity, coversToBytes }))) return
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
      const next = () => reader.nextBlocks({ recordsMin: recordsPerWrite })
      for (let piece = await next(); piece !== undefined; piece = await next()) {
        await this.#table.forget(piece, volumeId)
        this.#forgotten.set(volumeId, { atBytes: reader.validBytes, coversToBytes: reader.coversToBytes })
        if (performance.now() > untilMs) return false
      }
      if (reader.validBytes < (this.#volumes.get(volumeId)?.logBytes ?? 0)) throw damagedLogError(volumeId)
    } finally {
      await file.close()
    }
    await this.#table.checkpoints.forgetVolume(volumeId)
    this.#logBytes -= this.#volumes.get(volumeId)?.logBytes ?? 0
    this.#readBytes -= this.#places.get(volumeId)?.atBytes ?? 0
    this.#volumes.delete(volumeId)
    this.#behind.delete(volumeId)
    this.#places.delete(volumeId)
    this.#forgotten.delete(volumeId)
    return true
  }

  #pass(volumeId: number, place: Place): void {
    this.#readBytes += place.atBytes - (this.#places.get(volumeId)?.atBytes ?? 0)
    this.#places.set(volumeId, place)
    if (!this.isBehind(volumeId)) this.#behind.delete(volumeId)
  }

  #pathOf(volumeId: number): string {
    return join(this.#directory, indexFileName(volumeId))
  }
}

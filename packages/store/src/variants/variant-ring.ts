// The volumes of sizes in the order in which they were begun. New sizes go to the last one, and the first one goes when room is needed.
// Every size can be made again, so a volume that makes any trouble is removed.
import { privateDirectoryMode, silentLog } from '@backpack/system'
import { randomBytes } from 'node:crypto'
import fs from 'node:fs/promises'
import { join } from 'node:path'
import { type NeedleDraft, NeedleWriter } from '../engine/blob/write-needles.js'
import { makeDirectory } from '../engine/disk/make-directory.js'
import { hashKeyBytes, NameHash } from '../engine/key-map/name-hash.js'
import type { StoreContext } from '../open-context.js'
import { variantsDirectory } from '../engine/recovery/open-directory.js'
import { recoverVolume } from '../engine/recovery/recover-volume.js'
import { needleLength } from '../engine/volume/needle-format.js'
import type { NeedleLocation } from '../engine/volume/needle-location.js'
import { Volume } from '../engine/volume/volume.js'
import { indexFileName, volumeFileName } from '../engine/volume/volume-file.js'
import { marks } from './originals.js'
import { variantLimits } from './variant-limits.js'
import { chargedBytesMin, hashVariant, type VariantIdentity, VariantVolume } from './variant-volume.js'

/** The name of a file has eight digits. */
const idMax = 99_999_999
/** More than a size takes beside its needle and its name: its record, and the headers of a new volume, log and block. */
const overheadBytes = 256

type RingParts = Pick<StoreContext, 'options' | 'storeId'>

/** Ids come in pairs. The compacted copy of a volume gets the other one, and so keeps its place in the order. */
export function twinOf(volumeId: number): number {
  return volumeId ^ 1
}

export class VariantRing {
  /** Resolves when the volumes of earlier runs are known. It never rejects. */
  readonly loaded: Promise<void>
  /** Sizes that went to make room. */
  dropped = 0
  readonly #parts: RingParts
  readonly #directory: string
  readonly #hash = new NameHash(randomBytes(hashKeyBytes))
  readonly #writer = new NeedleWriter()
  #volumes: readonly VariantVolume[] = []
  #lastId = 0
  #turn: Promise<unknown>
  #isClosed = false

  constructor(parts: RingParts) {
    const { path, log } = parts.options
    this.#parts = parts
    this.#directory = variantsDirectory(path)
    this.loaded = this.#load().catch((err: unknown) => log.warn({ err }, 'kept sizes cannot be read'))
    this.#turn = this.loaded
  }

  /** The oldest first. The list itself never changes. */
  get volumes(): readonly VariantVolume[] {
    return this.#volumes
  }

  sum(of: (volume: VariantVolume) => number): number {
    return this.#volumes.reduce((sum, volume) => sum + of(volume), 0)
  }

  /** The latest needle with the hash of this size. */
  find(size: VariantIdentity): { volume: Volume; entry: NeedleLocation } | undefined {
    const hash = hashVariant(this.#hash, size)
    for (let at = this.#volumes.length - 1; at >= 0; at--) {
      const each = this.#volumes[at] as VariantVolume
      const entry = each.find(hash)
      if (entry !== undefined) return { volume: each.volume, entry }
    }
    return undefined
  }

  /** Returns false if there is no room. Throws the errors of the disk. */
  add(draft: NeedleDraft & { name: Buffer }, mark: number): Promise<boolean> {
    return this.#inTurn(async () => {
      if (this.#isClosed) return false
      const bytes = Math.max(chargedBytesMin, needleLength(draft) + draft.name.length + overheadBytes)
      const { files, path } = this.#parts.options
      const { freeBytes, totalBytes } = await files.space(path)
      const { bytesMax, freeBytesMin, volumeBytesMax, volumesMax } = variantLimits(
        totalBytes,
        this.#parts.options,
      )
      const diskBytesMax = this.#diskBytes + freeBytes - freeBytesMin
      if (bytes > Math.min(bytesMax, diskBytesMax)) return false
      await this.#dropWhile(
        () => this.#chargedBytes + bytes > bytesMax || this.#diskBytes + bytes > diskBytesMax,
      )
      let last = this.#volumes.at(-1)
      if (last === undefined || last.chargedBytes >= volumeBytesMax) last = await this.#begin(volumesMax)
      try {
        await last.append(this.#writer, draft, mark)
        if (last.chargedBytes >= volumeBytesMax) await last.flush()
      } catch (error) {
        await this.#drop(last)
        throw error
      }
      return true
    })
  }

  /** Gives back so much of the disk, or all that the sizes have. */
  free(bytes: number): Promise<void> {
    return this.#inTurn(() => {
      const bytesMax = this.#diskBytes - bytes
      return this.#dropWhile(() => this.#diskBytes > bytesMax)
    })
  }

  /** Removes a volume if `mayGo` still holds when no size is being written. Returns whether it did. */
  drop(volume: VariantVolume, mayGo = () => true): Promise<boolean> {
    return this.#inTurn(async () => {
      if (!this.#volumes.includes(volume) || !mayGo()) return false
      await this.#drop(volume)
      return true
    })
  }

  /** Puts a copy in the place of a volume, if that is still there. Before, `complete` runs while no size is written. */
  replace(old: VariantVolume, copy: VariantVolume, complete: () => Promise<void>): Promise<boolean> {
    return this.#inTurn(async () => {
      if (!this.#volumes.includes(old)) return false
      await complete()
      await copy.flush()
      this.#volumes = this.#volumes.map((each) => (each === old ? copy : each))
      await this.discard(old)
      return true
    })
  }

  /** Makes a volume that is not in the ring. */
  async create(volumeId: number): Promise<VariantVolume> {
    const { options, storeId } = this.#parts
    await makeDirectory(this.#directory, options.files, privateDirectoryMode)
    return new VariantVolume(
      await Volume.create(options.files, this.#directory, { volumeId, storeId }),
      this.#hash,
    )
  }

  /** Removes a volume that is not in the ring. It never rejects. */
  async discard({ volume }: VariantVolume): Promise<void> {
    volume.closeWhenUnread()
    // The disk has the space only when the file is closed.
    await volume.file.close().catch(() => undefined)
    await this.#removeFiles(volume.id)
  }

  /** It never rejects. */
  close(): Promise<void> {
    this.#isClosed = true
    const note = (err: unknown) => this.#parts.options.log.warn({ err }, 'the latest sizes may be lost')
    return this.#inTurn(async () => {
      const volumes = this.#volumes
      this.#volumes = []
      for (const each of volumes) {
        await each.flush().catch(note)
        await each.volume.close(0).catch(note)
      }
    })
  }

  get #diskBytes(): number {
    return this.sum(({ diskBytes }) => diskBytes)
  }

  get #chargedBytes(): number {
    return this.sum(({ chargedBytes }) => chargedBytes)
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#turn.then(work)
    this.#turn = done.catch(() => undefined)
    return done
  }

  async #begin(volumesMax: number): Promise<VariantVolume> {
    const startsOver = (this.#lastId | 1) === idMax
    await this.#dropWhile(() => startsOver || this.#volumes.length >= volumesMax)
    this.#lastId = startsOver ? 2 : (this.#lastId | 1) + 1
    const volume = await this.create(this.#lastId)
    this.#volumes = [...this.#volumes, volume]
    return volume
  }

  async #dropWhile(isTooMuch: () => boolean): Promise<void> {
    for (const oldest of this.#volumes) {
      if (!isTooMuch()) return
      this.dropped += oldest.marks.length
      await this.#drop(oldest)
    }
  }

  #drop(volume: VariantVolume): Promise<void> {
    this.#volumes = this.#volumes.filter((each) => each !== volume)
    return this.discard(volume)
  }

  async #removeFiles(volumeId: number): Promise<void> {
    const { files, log } = this.#parts.options
    try {
      await files.remove(join(this.#directory, volumeFileName(volumeId)))
      await files.remove(join(this.#directory, indexFileName(volumeId)))
      await files.syncDirectory(this.#directory)
    } catch (err) {
      log.warn({ err, volumeId }, 'a volume of sizes cannot be removed, and stays until the next start')
    }
  }

  async #load(): Promise<void> {
    const names = await fs.readdir(this.#directory).catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') return []
      throw error
    })
    const own = names.filter((name) => /^\d{8}\.(volume|index)$/.test(name)).sort()
    for (const id of new Set(own.map((name) => Number.parseInt(name, 10)))) {
      if (this.#isClosed) return
      this.#lastId = id
      const opened = await this.#open(id)
      if (opened === undefined) continue
      const before = this.#volumes.at(-1)
      this.#volumes = [...this.#volumes, opened]
      // A compaction was killed. Its copy may not be complete.
      if (before?.volume.id === twinOf(id))
        await this.#drop(before.diskBytes < opened.diskBytes ? before : opened)
    }
    // A command that opens a stopped store does not know the limit with which it is served.
    const { sizesBytesMax = Number.POSITIVE_INFINITY } = this.#parts.options
    await this.#dropWhile(() => this.#chargedBytes > sizesBytesMax)
  }

  async #open(volumeId: number): Promise<VariantVolume | undefined> {
    const { files, log } = this.#parts.options
    let opened: VariantVolume | undefined
    try {
      const path = join(this.#directory, volumeFileName(volumeId))
      // Its lines in the log would be taken for lines about the volume of photos with this id.
      const { volume } = await recoverVolume(path, { files, writable: true, log: silentLog })
      opened = new VariantVolume(volume, this.#hash)
      await opened.load(marks.unknown)
      return opened
    } catch (err) {
      log.warn({ err, volumeId }, 'a volume of sizes cannot be read, and is removed')
      await (opened === undefined ? this.#removeFiles(volumeId) : this.discard(opened))
      return undefined
    }
  }
}

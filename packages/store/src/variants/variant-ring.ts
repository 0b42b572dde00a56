// The volumes of variants in order of creation. New variants go to the last one, and the first one is evicted when space is needed.
// Every variant can be regenerated, so a volume that causes any error is removed.
import { ifMissing, makeDirectory, privateDirectoryMode, Sequence, silentLog } from '@backpack/system'
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { type NeedleDraft, NeedleWriter } from '../engine/blob/write-needles.js'
import { hashKeyBytes, NameHash } from '../engine/key-map/name-hash.js'
import type { StoreContext } from '../open-context.js'
import { variantsDirectory } from '../engine/recovery/open-directory.js'
import { recoverVolume } from '../engine/recovery/recover-volume.js'
import { needleLength } from '../engine/volume/needle-format.js'
import { Volume } from '../engine/volume/volume.js'
import { indexFileName, volumeFileName } from '../engine/volume/volume-file.js'
import { sharedWindow } from '../engine/volume/index-log-reader.js'
import { hasSchedule } from '../opening/load-volumes.js'
import { MemoryShare, variantLimits, volumesPerRing } from './variant-limits.js'
import {
  chargedBytesMin,
  hashVariant,
  type VariantIdentity,
  type VariantPlace,
  VariantVolume,
} from './variant-volume.js'
import fs from 'node:fs/promises'

/** The name of a file has eight digits. */
const idMax = 99_999_999
/** More than a variant takes beside its needle and its name: its record, and the headers of a new volume, log and block. */
const overheadBytes = 256
/** A variant that is requested in this last part of its way through the ring is renewed. */
const renewalRatio = 0.25
/** After a start, requests wait until so many of the newest variants are loaded. That takes about a second. */
const awaitedCountMax = 1_000_000

type RingContext = Pick<StoreContext, 'options' | 'storeId'>

/** What the ring holds, or may hold. */
interface Usage {
  chargedBytes: number
  diskBytes: number
  count: number
  volumes: number
}

/** Ids come in pairs. The compacted copy of a volume gets the other one, and so keeps its place in the order. */
export function twinOf(volumeId: number): number {
  return volumeId ^ 1
}

export class VariantRing {
  /** Resolves when the ring serves. Variants in older volumes count as missing until they are loaded. It never rejects. */
  readonly ready: Promise<void>
  isReady = false
  /** Resolves when all volumes of earlier runs are loaded. It never rejects. */
  readonly loaded: Promise<void>
  /** The number of variants that were evicted to make room. */
  dropped = 0
  readonly #context: RingContext
  readonly #directory: string
  readonly #hash = new NameHash(randomBytes(hashKeyBytes))
  readonly #writer = new NeedleWriter()
  #volumes: readonly VariantVolume[] = []
  /** The volumes that are not loaded yet, the oldest first. They are older than all others. */
  readonly #unread: { readonly id: number; readonly diskBytes: number }[] = []
  /** Undefined if the owner has chosen the size. */
  readonly #memory: MemoryShare | undefined
  /** Volumes with a lower id are near their eviction. */
  #youngFromId = 0
  /** New variants earn it, and renewals spend it. Otherwise renewals would cause each other in a ring that nothing else moves. */
  #renewalCreditBytes = 0
  #lastId = 0
  readonly #queue = new Sequence()
  #isClosed = false

  constructor(context: RingContext) {
    const { path, log, sizesBytesMax } = context.options
    this.#context = context
    this.#directory = variantsDirectory(path)
    this.#memory = sizesBytesMax === undefined ? new MemoryShare() : undefined
    this.ready = this.#queue
      .run(() => this.#loadNewest())
      .catch((err: unknown) => log.warn({ err }, 'cached variants cannot be read'))
      .finally(() => (this.isReady = true))
    this.loaded = this.ready.then(() => this.#loadRest())
  }

  /** The bytes include the volumes that are not loaded yet. */
  get usage(): Usage {
    const bytes = this.#unread.reduce((sum, { diskBytes }) => sum + diskBytes, 0)
    const usage = { chargedBytes: bytes, diskBytes: bytes, count: 0, volumes: this.#unread.length }
    for (const volume of this.#volumes) addTo(usage, volume)
    return usage
  }

  /** The oldest first. The list itself never changes. */
  get volumes(): readonly VariantVolume[] {
    return this.#volumes
  }

  /** Whether a variant that was just requested from this volume should be written again, so that it is not evicted. */
  wantsRenewal(volume: Volume): boolean {
    return volume.id < this.#youngFromId && this.#renewalCreditBytes > 0
  }

  /** The latest needle with the hash of this variant. */
  find(variant: VariantIdentity): VariantPlace | undefined {
    const hash = hashVariant(this.#hash, variant)
    for (let at = this.#volumes.length - 1; at >= 0; at--) {
      const place = (this.#volumes[at] as VariantVolume).find(hash)
      if (place !== undefined) return place
    }
    return undefined
  }

  /**
   * Returns false if there is no room. A renewal passes `isStillWanted`, which is asked just before the write. Throws what that throws,
   * and the errors of the disk.
   */
  add(
    draft: NeedleDraft & { name: Buffer },
    mark: number,
    isStillWanted?: () => Promise<boolean>,
  ): Promise<boolean> {
    return this.#queue.run(async () => {
      if (this.#isClosed) return false
      const bytes = Math.max(chargedBytesMin, needleLength(draft) + draft.name.length + overheadBytes)
      const { files, path } = this.#context.options
      const { freeBytes, totalBytes } = await files.space(path)
      const { bytesMax, freeBytesMin, volumeBytesMax, volumesMax } = variantLimits(
        totalBytes,
        this.#context.options,
      )
      const diskBytesMax = this.usage.diskBytes + freeBytes - freeBytesMin
      if (bytes > Math.min(bytesMax, diskBytesMax)) return false
      const countMax = this.countMax
      const room = {
        chargedBytes: bytesMax - bytes,
        diskBytes: diskBytesMax - bytes,
        count: countMax - 1,
        volumes: volumesMax,
      }
      await this.#dropWhile((usage) => exceeds(usage, room))
      const isFull = ({ chargedBytes, count }: VariantVolume) =>
        chargedBytes >= volumeBytesMax || count >= countMax / volumesPerRing
      let last = this.#volumes.at(-1)
      if (last === undefined || isFull(last)) last = await this.#begin(volumesMax)
      if ((await isStillWanted?.()) === false) return false
      try {
        await last.append(this.#writer, draft, mark)
        if (isFull(last)) await last.flush()
      } catch (error) {
        await this.#drop(last)
        throw error
      }
      this.#planRenewals(room, isStillWanted === undefined ? bytes : -bytes)
      return true
    })
  }

  /** Frees this much disk space, or all that the variants occupy. */
  free(bytes: number): Promise<void> {
    return this.#queue.run(() => {
      const bytesMax = this.usage.diskBytes - bytes
      return this.#dropWhile(({ diskBytes }) => diskBytes > bytesMax)
    })
  }

  /** Evicts in the background if other stores have taken a part of this store's memory. */
  fitMemory(): void {
    if (this.#isOverLimit(this.usage)) void this.#queue.run(() => this.#dropOverLimit())
  }

  /** Removes a volume if `mayGo` still holds when no variant is being written. Returns whether it did. */
  drop(volume: VariantVolume, mayGo = () => true): Promise<boolean> {
    return this.#queue.run(async () => {
      if (!this.#volumes.includes(volume) || !mayGo()) return false
      await this.#drop(volume)
      return true
    })
  }

  /** Replaces a volume with a copy, if the volume still exists. First, `complete` runs while no variant is written. */
  replace(old: VariantVolume, copy: VariantVolume, complete: () => Promise<void>): Promise<boolean> {
    return this.#queue.run(async () => {
      if (!this.#volumes.includes(old)) return false
      await complete()
      await copy.flush()
      copy.begunAtMs = old.begunAtMs
      this.#volumes = this.#volumes.map((each) => (each === old ? copy : each))
      await this.discard(old)
      return true
    })
  }

  /** Creates a volume that is not in the ring. */
  async create(volumeId: number): Promise<VariantVolume> {
    const { options, storeId } = this.#context
    await makeDirectory(this.#directory, privateDirectoryMode, options.files)
    return new VariantVolume(
      await Volume.create(options.files, this.#directory, { volumeId, storeId }),
      this.#hash,
    )
  }

  /** Removes a volume that is not in the ring. It never rejects. */
  async discard({ volume }: VariantVolume): Promise<void> {
    volume.closeWhenUnread()
    // The space is freed only when the file is closed.
    await volume.file.close().catch(() => undefined)
    await this.#removeFiles(volume.id)
  }

  /** Nothing more is loaded or added. */
  stop(): void {
    this.#isClosed = true
  }

  /** It never rejects. */
  close(): Promise<void> {
    this.stop()
    const note = (err: unknown) => this.#context.options.log.warn({ err }, 'the latest variants may be lost')
    return this.#queue.run(async () => {
      const volumes = this.#volumes
      this.#volumes = []
      this.#unread.length = 0
      this.#memory?.release()
      for (const each of volumes) {
        await each.flush().catch(note)
        await each.volume.close(0).catch(note)
      }
    })
  }

  /** How many variants fit into the store's share of the memory. */
  get countMax(): number {
    return this.#memory?.countMax ?? Number.POSITIVE_INFINITY
  }

  /** A command that opens a stopped store knows neither the limit nor the memory with which it is served. */
  #isOverLimit({ chargedBytes, count }: Usage): boolean {
    const { options } = this.#context
    const { sizesBytesMax = Number.POSITIVE_INFINITY } = options
    return chargedBytes > sizesBytesMax || (hasSchedule(options) && count > this.countMax)
  }

  #dropOverLimit(): Promise<void> {
    return this.#dropWhile((usage) => this.#isOverLimit(usage))
  }

  #planRenewals(room: Usage, earnedBytes: number): void {
    const young = { chargedBytes: 0, diskBytes: 0, count: 0, volumes: 0 }
    const oldest = this.#volumes.findLast((volume) => {
      addTo(young, volume)
      return exceeds(young, room, 1 - renewalRatio)
    })
    this.#youngFromId = oldest?.volume.id ?? 0
    const creditBytesMax = (young.chargedBytes * renewalRatio) / (1 - renewalRatio)
    this.#renewalCreditBytes = Math.max(0, Math.min(this.#renewalCreditBytes + earnedBytes, creditBytesMax))
  }

  async #begin(volumesMax: number): Promise<VariantVolume> {
    const startsOver = (this.#lastId | 1) === idMax
    await this.#dropWhile(({ volumes }) => startsOver || volumes >= volumesMax)
    this.#lastId = startsOver ? 2 : (this.#lastId | 1) + 1
    const volume = await this.create(this.#lastId)
    this.#volumes = [...this.#volumes, volume]
    return volume
  }

  async #dropWhile(isTooMuch: (usage: Usage) => boolean): Promise<void> {
    for (const { id } of this.#unread.slice()) {
      if (!isTooMuch(this.usage)) return
      this.#unread.shift()
      await this.#removeFiles(id)
    }
    for (const oldest of this.#volumes) {
      if (!isTooMuch(this.usage)) return
      this.dropped += oldest.count
      await this.#drop(oldest)
    }
  }

  #drop(volume: VariantVolume): Promise<void> {
    this.#volumes = this.#volumes.filter((each) => each !== volume)
    return this.discard(volume)
  }

  async #removeFiles(volumeId: number): Promise<void> {
    const { files, log } = this.#context.options
    try {
      await files.remove(join(this.#directory, volumeFileName(volumeId)))
      await files.remove(join(this.#directory, indexFileName(volumeId)))
      await files.syncDirectory(this.#directory)
    } catch (err) {
      log.warn({ err, volumeId }, 'a variant volume cannot be removed, and stays until the next start')
    }
  }

  async #loadNewest(): Promise<void> {
    const names = (await fs.readdir(this.#directory).catch(ifMissing)) ?? []
    const own = names.filter((name) => /^\d{8}\.(volume|index)$/.test(name)).sort()
    for (const id of new Set(own.map((name) => Number.parseInt(name, 10)))) {
      this.#lastId = id
      const diskBytes = (await this.#sizeOf(volumeFileName(id))) + (await this.#sizeOf(indexFileName(id)))
      this.#unread.push({ id, diskBytes })
    }
    const window = sharedWindow()
    while (this.usage.count < awaitedCountMax && (await this.#loadOne(window)));
  }

  /** Writes and evictions take their turns between two volumes. */
  async #loadRest(): Promise<void> {
    const window = sharedWindow()
    while (await this.#queue.run(() => this.#loadOne(window)));
  }

  /** Loads the newest of the unread volumes. Returns false if there is none. It never rejects. */
  async #loadOne(window: Buffer): Promise<boolean> {
    const id = this.#unread.at(-1)?.id
    if (id === undefined || this.#isClosed) return false
    const opened = await this.#open(id, window)
    this.#unread.pop()
    const [after] = this.#volumes
    if (opened !== undefined) this.#volumes = [opened, ...this.#volumes]
    // A compaction was killed. Its copy may not be complete.
    if (opened !== undefined && after?.volume.id === twinOf(id))
      await this.#drop(opened.diskBytes < after.diskBytes ? opened : after)
    // Until all are loaded, the bytes may include such a copy.
    if (this.#unread.length === 0 || this.usage.count > this.countMax) await this.#dropOverLimit()
    return true
  }

  async #sizeOf(fileName: string): Promise<number> {
    return (await fs.stat(join(this.#directory, fileName)).catch(() => undefined))?.size ?? 0
  }

  async #open(volumeId: number, window: Buffer): Promise<VariantVolume | undefined> {
    const { files, log } = this.#context.options
    let opened: VariantVolume | undefined
    try {
      const path = join(this.#directory, volumeFileName(volumeId))
      // Its log messages would be mistaken for messages about the volume of photos with this id.
      const { volume } = await recoverVolume(path, { files, writable: true, log: silentLog, window })
      opened = new VariantVolume(volume, this.#hash)
      await opened.load(window)
      return opened
    } catch (err) {
      log.warn({ err, volumeId }, 'a variant volume cannot be read, and is removed')
      await (opened === undefined ? this.#removeFiles(volumeId) : this.discard(opened))
      return undefined
    }
  }
}

function addTo(usage: Usage, volume: VariantVolume): void {
  usage.chargedBytes += volume.chargedBytes
  usage.diskBytes += volume.diskBytes
  usage.count += volume.count
  usage.volumes++
}

/** Whether any figure is above this fraction of its limit. */
function exceeds(usage: Usage, room: Usage, ratio = 1): boolean {
  return (
    usage.chargedBytes > ratio * room.chargedBytes ||
    usage.diskBytes > ratio * room.diskBytes ||
    usage.count > ratio * room.count ||
    usage.volumes > ratio * room.volumes
  )
}

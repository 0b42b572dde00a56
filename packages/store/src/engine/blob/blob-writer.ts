// Writes a blob or a tombstone under its name. For each name, one caller at a time looks at the present needle, decides, and
// appends. Every replica decides in the same way about versions, preconditions and the needle that wins.
import type { SpaceGuard } from '@backpack/system'
import { type BlobInfo, type Location, toBlobInfo } from './blob-info.js'
import { StoreError } from '../../errors.js'
import type { ReceivedBody } from './incoming/receive-body.js'
import { isRewrite, formatVersion, nextVersion } from '../volume/blob-version.js'
import { type LostNeedle, substituteFor } from '../volume/loss-markers.js'
import { detailsChecksum, needleKinds, wholeChecksumBytesMax } from '../volume/needle-format.js'
import {
  checkPreconditions,
  type DeleteOptions,
  type EncodedPut,
  type PutOptions,
  refuseOlder,
} from './put-rules.js'
import { BlobFinder, type PresentNeedle, chunksVerify } from './blob-finder.js'
import type { VolumeWriter } from './volume-writer.js'
import type { Draft } from './write-needles.js'

export interface PutResult extends BlobInfo {
  /** False if exactly this needle (same version and checksum) was already stored. */
  readonly created: boolean
}

export interface DeleteResult {
  /** 'missing': the name was never stored; 'gone': it was deleted before. */
  readonly outcome: 'deleted' | 'missing' | 'gone'
  /** The tombstone's version; undefined when the name is missing. */
  readonly version: bigint | undefined
}

export type Stored = Pick<PutResult, 'created' | 'version' | 'checksum'>

/** Receives either an error or the result. It must not throw: the other listeners of the same write are called after it. */
export type PutListener = (error: unknown, result: Stored | undefined) => void

class Deletion implements DeleteResult {
  readonly outcome: DeleteResult['outcome']
  readonly version: bigint | undefined

  constructor(outcome: DeleteResult['outcome'], version: bigint | undefined) {
    this.outcome = outcome
    this.version = version
  }

  /** The version is written as in a BlobInfo. */
  toJSON(): object {
    return { ...this, version: this.version === undefined ? undefined : formatVersion(this.version) }
  }
}

const nothing = Buffer.alloc(0)

export interface BlobWriterContext {
  readonly finder: BlobFinder
  /** Takes bodies up to 1 MiB. Many of them share one sync. */
  readonly small: VolumeWriter
  /** Takes the others. It is separate, so that small bodies never wait behind large ones. */
  readonly large: VolumeWriter
  readonly space: SpaceGuard
  readonly storeId: number
  readonly clock: { observe(): void }
  readonly tombstones: { isKnownToAll(version: bigint): boolean }
}

export class BlobWriter {
  readonly #context: BlobWriterContext
  readonly #locks = new NameLocks()

  constructor(context: BlobWriterContext) {
    this.#context = context
  }

  /**
   * When it resolves, the blob is as durable as `durability` promises. Throws PRECONDITION_FAILED, VERSION_CONFLICT, DISK_FULL
   * and the errors of the key map and the disk.
   */
  put(name: string, put: NewBlob): Promise<PutResult> {
    return this.holding(name, () => this.putHeld(name, put))
  }

  /** Like put(), for a tombstone. */
  delete(name: string, nameBytes: Buffer, options: DeleteOptions): Promise<DeleteResult> {
    return this.holding(name, () => this.#delete(nameBytes, options))
  }

  /** Writes a tombstone of this version, unless the name has something newer. */
  async deleteVersion(name: Buffer, version: bigint): Promise<void> {
    try {
      await this.delete(name.toString('utf8'), name, { version })
    } catch (error) {
      if (!(error instanceof StoreError && error.code === 'VERSION_CONFLICT')) throw error
    }
  }

  /** Writes a loss marker, unless the name has this version or a newer one. Returns whether it did. The marker is synced by then. */
  markLost(lost: Omit<LostNeedle, 'tombstone'>): Promise<boolean> {
    const { finder, small } = this.#context
    return this.holding(lost.name.toString('utf8'), async () => {
      const present = await finder.present(lost.name)
      if (present !== undefined && present.rank.version >= lost.version) return false
      const marker = substituteFor({ ...lost, tombstone: false })
      await small.append({ ...marker, replaces: present?.entry, replaced: present })
      await small.sync()
      return true
    })
  }

  /** Resolves when no put or delete is in flight. */
  idle(): Promise<void> {
    return this.#locks.idle()
  }

  /** Resolves when the puts and deletes that hold or await a lock now have ended. */
  presentWrites(): Promise<unknown> {
    return Promise.all(this.#locks.heldNames().map((name) => this.holding(name, () => Promise.resolve())))
  }

  isLocked(name: string): boolean {
    return this.#locks.isHeld(name)
  }

  /** Like put(), for a caller that is holding the name. */
  async putHeld(name: string, { encoded, body, options }: NewBlob): Promise<PutResult> {
    const { name: nameBytes, contentType, metadata, expirySeconds } = encoded
    const present = await this.#context.finder.present(nameBytes)
    checkPreconditions(present, options)
    if (present !== undefined) this.#context.clock.observe()
    const version = options.version ?? this.#nextVersion(present)
    const { dataLength, dataChecksum, data } = body
    const metadataChecksum = detailsChecksum(metadata, expirySeconds)
    const rank = { version, tombstone: false, dataChecksum, detailsChecksum: metadataChecksum }
    const order = BlobFinder.compare(rank, present)
    // Field by field: spreading objects costs as much as the rest of a put.
    const resultAt = (location: Location, created: boolean): PutResult => {
      const info = toBlobInfo({
        name,
        version,
        dataLength,
        dataChecksum,
        contentType: contentType.toString('latin1'),
        metadata,
        expirySeconds,
        detailsChecksum: metadataChecksum,
        location,
      }) as BlobInfo & { created: boolean }
      info.created = created
      return info
    }
    if (order === 'older') refuseOlder(present)
    if (order === 'same' && present !== undefined && present.sound && (await this.#verifies(nameBytes))) {
      return resultAt(present.entry, false)
    }
    // Otherwise the next start could not tell which of the two equal needles is intact.
    if (order === 'same') await this.#context.finder.damageSaved()
    const inMemory = Array.isArray(data)
    // The space of a body on the disk was claimed while it arrived.
    if (inMemory) this.#context.space.claim(dataLength, encoded.isUrgent)
    const writer =
      body.writer ?? (dataLength <= wholeChecksumBytesMax ? this.#context.small : this.#context.large)
    try {
      return resultAt(await writer.append(draftOf({ encoded, body, version, present })), true)
    } finally {
      if (inMemory) this.#context.space.settle(dataLength)
    }
  }

  /**
   * Like put(), for a blob up to 1 MiB. It takes a fraction of the time, but only if the name is new. For others it returns false and does
   * nothing.
   */
  putNew(name: string, { encoded, body, options }: NewBlob, onPut: PutListener): boolean {
    const { finder, small, space } = this.#context
    if (!finder.isUnknown(encoded.name) || !this.#locks.tryAcquire(name)) return false
    const version = options.version ?? this.#nextVersion(undefined)
    let claimedBytes = 0
    const failed = (error: unknown) => {
      space.settle(claimedBytes)
      this.#locks.release(name)
      onPut(error, undefined)
    }
    const stored = () => {
      space.settle(claimedBytes)
      this.#locks.release(name)
      onPut(undefined, { created: true, version, checksum: body.dataChecksum })
    }
    try {
      checkPreconditions(undefined, options)
      space.claim(body.dataLength, encoded.isUrgent)
      claimedBytes = body.dataLength
      small.add(draftOf({ encoded, body, version, present: undefined }), { stored, failed })
    } catch (error) {
      failed(error)
    }
    return true
  }

  async #delete(name: Buffer, options: DeleteOptions): Promise<DeleteResult> {
    const present = await this.#context.finder.present(name)
    checkPreconditions(present, options)
    if (present === undefined) {
      // A tombstone that this store has dropped must not be copied back from another.
      const isNeedless =
        options.version === undefined || this.#context.tombstones.isKnownToAll(options.version)
      if (isNeedless) return new Deletion('missing', undefined)
    } else if (options.version === undefined && !present.live) {
      return new Deletion('gone', present.rank.version)
    }
    this.#context.clock.observe()
    const version = options.version ?? this.#nextVersion(present)
    const order = BlobFinder.compare(
      { version, tombstone: true, dataChecksum: 0, detailsChecksum: 0 },
      present,
    )
    if (order === 'older') refuseOlder(present)
    if (order === 'same' && present?.sound === true) return new Deletion('gone', version)
    await this.#context.small.append({
      name,
      contentType: nothing,
      metadata: nothing,
      expirySeconds: 0,
      version,
      tombstone: true,
      kind: needleKinds.blob,
      dataLength: 0,
      dataChecksum: 0,
      chunkChecksums: [],
      data: [],
      replaces: present?.entry,
      replaced: present,
    })
    return new Deletion('deleted', version)
  }

  #nextVersion(present: PresentNeedle | undefined): bigint {
    return nextVersion({ nowMs: Date.now(), present: present?.rank.version, storeId: this.#context.storeId })
  }

  /** Whether the present needle can be read without error. If it cannot, a second copy from a replica replaces it. */
  async #verifies(name: Buffer): Promise<boolean> {
    const { finder } = this.#context
    try {
      const found = await finder.find(name, { withData: true })
      if (found === undefined) return false
      const { dataVerified, header } = found.needle
      const sound = dataVerified || header.tombstone || (await chunksVerify(found))
      if (sound) finder.noteSound(found.entry)
      else finder.noteDamage(found.entry)
      return sound
    } catch {
      return false
    }
  }

  /** Runs `work` while holding the write lock on the name. */
  async holding<T>(name: string, work: () => Promise<T>): Promise<T> {
    const held = this.#locks.acquire(name)
    if (held !== undefined) await held
    try {
      return await work()
    } finally {
      this.#locks.release(name)
    }
  }
}

/** A body that has arrived, with everything that is stored with it. */
export interface NewBlob {
  readonly encoded: EncodedPut
  readonly body: ReceivedBody
  readonly options: PutOptions
}

function draftOf({
  encoded: { name, contentType, metadata, expirySeconds },
  body: { data, dataLength, dataChecksum, chunkChecksums },
  version,
  present,
}: Pick<NewBlob, 'encoded' | 'body'> & { version: bigint; present: PresentNeedle | undefined }): Draft {
  return {
    name,
    contentType,
    metadata,
    expirySeconds,
    version,
    tombstone: false,
    kind: needleKinds.blob,
    dataLength,
    dataChecksum,
    chunkChecksums,
    data,
    replaces: present?.entry,
    replaced: present,
    // A scan that has passed earlier volumes must still find a blob that was only repaired or tagged.
    aboveVolumeId:
      present !== undefined && isRewrite(version, present.rank.version)
        ? present.entry.volumeId - 1
        : undefined,
  }
}

/** Allows one operation at a time on each name, from admission to publication. Operations on other names do not wait. */
export class NameLocks {
  readonly #waiting = new Map<string, (() => void)[]>()
  readonly #idle: (() => void)[] = []

  /** Returns undefined if the lock was free and is now held. Otherwise returns a promise that resolves when the lock is held. */
  acquire(name: string): Promise<void> | undefined {
    const waiting = this.#waiting.get(name)
    if (waiting === undefined) {
      this.#waiting.set(name, [])
      return undefined
    }
    return new Promise((resolve) => waiting.push(resolve))
  }

  isHeld(name: string): boolean {
    return this.#waiting.has(name)
  }

  heldNames(): string[] {
    return [...this.#waiting.keys()]
  }

  /** Takes the lock if it is free. */
  tryAcquire(name: string): boolean {
    if (this.#waiting.has(name)) return false
    this.#waiting.set(name, [])
    return true
  }

  release(name: string): void {
    const waiting = this.#waiting.get(name)
    const next = waiting?.shift()
    if (next !== undefined) {
      next()
      return
    }
    this.#waiting.delete(name)
    if (this.#waiting.size === 0) for (const wake of this.#idle.splice(0)) wake()
  }

  /** Resolves once no lock is held. */
  async idle(): Promise<void> {
    if (this.#waiting.size > 0) await new Promise<void>((resolve) => this.#idle.push(resolve))
  }
}

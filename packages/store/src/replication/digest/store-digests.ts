// Makes digests of a store and lists the names behind them. The nodes of a shard compare these to find what a node lacks.
import { formatChecksum } from '@backpack/protocol'
import { StoreError } from '../../errors.js'
import type { IndexCursor } from '../../engine/volume/index-format.js'
import type { KeyMap } from '../../engine/key-map/key-map.js'
import type { DamagedNeedles } from '../../engine/volume/damaged-needles.js'
import type { Volume } from '../../engine/volume/volume.js'
import type { VolumeSet } from '../../engine/volume/volume-set.js'
import {
  type BucketNumber,
  hashOfName,
  parseBucket,
  partOf,
  slotOf,
  slotsPerHour,
  toBucket,
} from './bucket.js'
import {
  currentNeedles,
  type CurrentNeedles,
  type CurrentNeedlesContext,
} from '../../engine/index-scan/current-needles.js'
import { type DigestBucket, DigestSums, type DigestTotal } from './digest-sums.js'
import { hourOf, VolumeHours } from './volume-hours.js'

const waitingMax = 16

export interface DigestOptions {
  /** Only versions from before this time are included, in ms since 1970. */
  readonly beforeMs: number
  /**
   * Leaves out tombstones with versions before this time. Stores then agree even if only some have dropped them. Default: 0, which
   * leaves out none.
   */
  readonly tombstonesFromMs?: number | undefined
  readonly signal?: AbortSignal | undefined
}

export interface DigestListOptions extends Omit<DigestOptions, 'tombstonesFromMs'> {
  /** `<hour since 1970>-<slot>` */
  readonly bucket: string
  /** The last bucket of a range. Without it, only `bucket` is listed. */
  readonly to?: string | undefined
  /** The names are spread over `parts` parts by their hash. Only this part is listed; the first one is 0. */
  readonly part?: number | undefined
  readonly parts?: number | undefined
}

/** The fields of a needle that replicas compare. */
export interface DigestEntry {
  readonly name: string
  /** Sixteen hex digits. */
  readonly version: string
  /** CRC-32 of the data as eight hex digits, as in the ETag; 0 for a tombstone. */
  readonly checksum: string
  readonly tombstone: boolean
  /** The checksum of its headers and its expiry. Missing if it has neither. */
  readonly details?: string
}

export interface StoreDigestsContext {
  readonly share?: CurrentNeedlesContext['share']
  readonly volumes: VolumeSet
  readonly keyMap: KeyMap
  readonly damaged: DamagedNeedles
  readonly clock: { readonly passedMs: number }
}

/** A request that waits this long for another scan is refused, because its response should begin within a second. */
const waitMsMax = 500
const cachedMsMax = 60_000

export class StoreDigests {
  readonly hours = new VolumeHours()
  readonly #context: StoreDigestsContext
  readonly #scanLock = new ScanLock({ waitMsMax })
  #cached: { readonly key: string; readonly sums: DigestSums; readonly timer: NodeJS.Timeout } | undefined
  #closed = false

  constructor(context: StoreDigestsContext) {
    this.#context = context
  }

  async *digest(options: DigestOptions): AsyncGenerator<DigestBucket, void, undefined> {
    const cached = this.#cached
    this.#forget()
    const sums = cached?.key === keyOf(options) ? cached.sums : await this.#sums(options)
    yield* sums.buckets()
  }

  /** If nodes differ in their totals, their digests are requested next. So the sums are cached for the next digest. */
  async total(options: DigestOptions): Promise<DigestTotal> {
    this.#forget()
    const sums = await this.#sums(options)
    const timer = setTimeout(() => this.#forget(), cachedMsMax).unref()
    this.#cached = { key: keyOf(options), sums, timer }
    return sums.total()
  }

  #forget(): void {
    clearTimeout(this.#cached?.timer)
    this.#cached = undefined
  }

  async #sums({ beforeMs, tombstonesFromMs = 0, signal }: DigestOptions): Promise<DigestSums> {
    const sums = new DigestSums()
    await this.#scanLock.take()
    try {
      const wanted = (cursor: IndexCursor) => cursor.versionMs < beforeMs
      const isDeleted = deletedBefore(beforeMs, this.#context)
      for (const volume of this.#context.volumes.living()) {
        for await (const { cursor, places } of this.#scan(volume, wanted, signal)) {
          for (const place of places) {
            cursor.at = place
            const { versionMs } = cursor
            const deleted = isDeleted(cursor)
            if (deleted && versionMs < tombstonesFromMs) continue
            sums.add(cursor, { hour: hourOf(versionMs), slot: slotOf(hashUnder(cursor)), deleted })
          }
        }
      }
    } finally {
      this.#scanLock.release()
    }
    return sums
  }

  async *list(options: DigestListOptions): AsyncGenerator<DigestEntry[], void, undefined> {
    const { beforeMs, signal, part = 0, parts = 1 } = options
    const from = bucketOf(options.bucket)
    const to = bucketOf(options.to ?? options.bucket)
    const fromHour = Math.floor(from / slotsPerHour)
    const toHour = Math.floor(to / slotsPerHour)
    const wanted = (cursor: IndexCursor) => {
      if (cursor.versionMs >= beforeMs) return false
      const hour = hourOf(cursor.versionMs)
      if (hour < fromHour || hour > toHour) return false
      const hash = hashUnder(cursor)
      const bucket = toBucket(hour, slotOf(hash))
      if (bucket < from || bucket > to) return false
      return partOf(hash, parts) === part
    }
    await this.#scanLock.take()
    let scanning = true
    try {
      for (const volume of this.#context.volumes.living()) {
        if (!this.hours.mayHold(volume, { fromHour, toHour })) continue
        for await (const needles of this.#scan(volume, wanted, signal)) {
          const entries = entriesOf(needles, deletedBefore(beforeMs, this.#context))
          // The caller may be slow, so other scans run meanwhile.
          this.#scanLock.release()
          scanning = false
          yield entries
          await this.#scanLock.takeAgain()
          scanning = true
        }
      }
    } finally {
      if (scanning) this.#scanLock.release()
    }
  }

  /** Ends running scans with STORE_CLOSED. */
  close(): void {
    this.#closed = true
    this.#forget()
  }

  async *#scan(
    volume: Volume,
    wanted: (cursor: IndexCursor) => boolean,
    signal: AbortSignal | undefined,
  ): AsyncGenerator<CurrentNeedles, void, undefined> {
    const hours = this.hours.watch(volume)
    const seen = (cursor: IndexCursor) => {
      hours.note(cursor.versionMs)
      return wanted(cursor)
    }
    const throwIfStopped = () => {
      if (this.#closed) throw new StoreError('STORE_CLOSED', 'The store is closed')
      signal?.throwIfAborted()
    }
    try {
      yield* currentNeedles({ ...this.#context, throwIfStopped }, volume, seen)
    } catch (error) {
      // The file of the log may have been closed during the scan. Then STORE_CLOSED or the reason of the signal is the right
      // error.
      throwIfStopped()
      throw error
    }
    hours.done()
  }
}

/**
 * Tells which needles count as deleted. A blob that has expired is compared like a tombstone, so that it replaces what a replica had
 * before it. All replicas decide alike, because they are queried with the same time.
 */
function deletedBefore(beforeMs: number, { clock }: StoreDigestsContext): (cursor: IndexCursor) => boolean {
  const atMs = Math.min(beforeMs, clock.passedMs)
  return ({ tombstone, expirySeconds }) => tombstone || (expirySeconds !== 0 && expirySeconds * 1000 <= atMs)
}

/** Throws INVALID_OPTIONS. */
function bucketOf(text: string): BucketNumber {
  const bucket = parseBucket(text)
  if (bucket !== undefined) return bucket
  throw new StoreError(
    'INVALID_OPTIONS',
    `${JSON.stringify(text)} is not a digest bucket: <hour since 1970>-<slot 0 to 15>`,
  )
}

function hashUnder(cursor: IndexCursor): number {
  return hashOfName(cursor.bytes.subarray(cursor.nameStart, cursor.nameEnd))
}

function entriesOf(
  { cursor, places }: CurrentNeedles,
  isDeleted: (cursor: IndexCursor) => boolean,
): DigestEntry[] {
  return places.map((place) => {
    cursor.at = place
    const tombstone = isDeleted(cursor)
    const metadataChecksum = tombstone ? 0 : cursor.detailsChecksum
    return {
      name: cursor.bytes.toString('utf8', cursor.nameStart, cursor.nameEnd),
      version: cursor.versionHex,
      checksum: formatChecksum(tombstone ? 0 : cursor.dataChecksum),
      tombstone,
      ...(metadataChecksum !== 0 && { details: formatChecksum(metadataChecksum) }),
    }
  })
}

function keyOf({ beforeMs, tombstonesFromMs = 0 }: DigestOptions): string {
  return `${beforeMs} ${tombstonesFromMs}`
}

/** Allows only one scan of the index logs at a time. Two at once would each take as long as both together. */
class ScanLock {
  readonly #waitMsMax: number
  readonly #waiting: (() => void)[] = []
  #taken = false

  constructor({ waitMsMax }: { waitMsMax: number }) {
    this.#waitMsMax = waitMsMax
  }

  /** Waits for its turn. Throws STORE_BUSY if the wait or the queue gets too long. The caller ends the turn with release(). */
  async take(): Promise<void> {
    if (!this.#taken) {
      this.#taken = true
      return
    }
    if (this.#waiting.length >= waitingMax) throw busy()
    await new Promise<void>((resolve, reject) => {
      const wake = () => {
        clearTimeout(timer)
        resolve()
      }
      const timer = setTimeout(() => {
        this.#waiting.splice(this.#waiting.indexOf(wake), 1)
        reject(busy())
      }, this.#waitMsMax)
      this.#waiting.push(wake)
    })
  }

  /** Like take(), for a scan that has already begun. It waits as long as it takes. */
  async takeAgain(): Promise<void> {
    if (this.#taken) await new Promise<void>((resolve) => this.#waiting.push(resolve))
    this.#taken = true
  }

  release(): void {
    const next = this.#waiting.shift()
    if (next === undefined) this.#taken = false
    else next()
  }
}

function busy(): StoreError {
  return new StoreError('STORE_BUSY', 'Another digest is being computed')
}

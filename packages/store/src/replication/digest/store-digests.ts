// Makes digests of a store and lists the names behind them. The nodes of a shard compare these to find what a node lacks.
import { formatChecksum } from '@backpack/protocol'
import { randomBytes } from 'node:crypto'
import { StoreError } from '../../errors.js'
import type { IndexCursor } from '../../engine/volume/index-format.js'
import type { KeyMap } from '../../engine/key-map/key-map.js'
import type { DamagedNeedles } from '../../engine/volume/damaged-needles.js'
import { isLossMarker } from '../../engine/volume/loss-markers.js'
import type { Place } from '../../engine/volume/needle-location.js'
import type { Volume } from '../../engine/volume/volume.js'
import type { VolumeSet } from '../../engine/volume/volume-set.js'
import { type BucketNumber, parseBucket, partOf, passes, slotOf, slotsPerHour, toBucket } from './bucket.js'
import {
  currentNeedles,
  type CurrentNeedles,
  type CurrentNeedlesContext,
} from '../../engine/index-scan/current-needles.js'
import { type DigestBucket, DigestSums, type DigestTotal } from './digest-sums.js'
import { ScanLock } from './scan-lock.js'
import { hourOf, VolumeHours } from './volume-hours.js'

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

export interface ComparisonOptions extends DigestOptions {
  /** Identifies a comparison. After its total, its further requests are served from the same scan. */
  readonly id?: string | undefined
  /** Sums the needles by name group instead of by bucket. */
  readonly by?: 'name' | undefined
}

export interface PageOptions extends DigestListOptions {
  /** Filters of 32,768 bits. See passes(). */
  readonly names?: Uint8Array | undefined
  readonly buckets?: Uint8Array | undefined
  /** The cursor of a page. Empty: the listing starts at the beginning. */
  readonly after?: string | undefined
}

export interface DigestPage {
  readonly entries: DigestEntry[]
  /** The cursor from which the listing continues. It is valid until the store closes. */
  readonly after: string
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
  readonly time: Readonly<Record<'refill' | 'maintenance', CurrentNeedlesContext['share']>>
  readonly volumes: VolumeSet
  readonly keyMap: KeyMap
  readonly damaged: DamagedNeedles
  readonly clock: { readonly passedMs: number }
}

/** Since the last use. A replicator that waits for the digest of a sibling repeats its request for the total meanwhile. */
const cachedMsMax = 60_000
const versionMsEnd = 2 ** 48

export class StoreDigests {
  readonly hours = new VolumeHours()
  /** Grows while any scan makes progress. */
  steps = 0
  readonly #context: StoreDigestsContext
  readonly #scanLock = new ScanLock()
  /** After a restart, the directory may be another one, in which a cursor would skip needles. */
  readonly #run = randomBytes(8).toString('hex')
  #cached: { readonly key: string; readonly sums: DigestSums; readonly timer: NodeJS.Timeout } | undefined
  #closed = false

  constructor(context: StoreDigestsContext) {
    this.#context = context
  }

  async *digest(options: ComparisonOptions): AsyncGenerator<DigestBucket, void, undefined> {
    const cached = this.#cachedFor(options)
    // Without an ID, a second request may belong to a later comparison.
    if (cached !== undefined && options.id === undefined) this.#forget()
    yield* (cached ?? (await this.#sums(options))).buckets(options.by)
  }

  /** If nodes differ in their totals, their digests are requested next. So the sums are cached for these requests. */
  async total(options: ComparisonOptions): Promise<DigestTotal> {
    const cached = options.id === undefined ? undefined : this.#cachedFor(options)
    if (cached !== undefined) return cached.total()
    this.#forget()
    const sums = await this.#sums(options)
    this.#forget()
    const timer = setTimeout(() => this.#forget(), cachedMsMax).unref()
    this.#cached = { key: keyOf(options), sums, timer }
    return sums.total()
  }

  #cachedFor(options: ComparisonOptions): DigestSums | undefined {
    if (this.#cached?.key !== keyOf(options)) return undefined
    this.#cached.timer.refresh()
    return this.#cached.sums
  }

  #forget(): void {
    clearTimeout(this.#cached?.timer)
    this.#cached = undefined
  }

  async #sums({ beforeMs, tombstonesFromMs = 0, signal }: DigestOptions): Promise<DigestSums> {
    const sums = new DigestSums()
    await this.#scanLock.take(signal)
    try {
      const wanted = (cursor: IndexCursor) => cursor.versionMs < beforeMs
      const isDeleted = deletedBefore(beforeMs, this.#context)
      for (const volume of ascending(this.#context.volumes)) {
        for await (const { cursor, places } of this.#scan(volume, wanted, { beforeMs, signal })) {
          for (const place of places) {
            cursor.at = place
            const { versionMs } = cursor
            const deleted = isDeleted(cursor)
            if (deleted && versionMs < tombstonesFromMs) continue
            sums.add(cursor, { hour: hourOf(versionMs), nameHash: cursor.nameChecksum, deleted })
          }
        }
      }
    } finally {
      this.#scanLock.release()
    }
    return sums
  }

  async *list(options: DigestListOptions): AsyncGenerator<DigestEntry[], void, undefined> {
    for await (const { entries } of this.pages(options)) yield entries
  }

  /** Lists in order of volume and offset. Throws INVALID_OPTIONS for a cursor from before a restart. */
  async *pages(options: PageOptions): AsyncGenerator<DigestPage, void, undefined> {
    const { beforeMs, signal, names, buckets, part = 0, parts = 1 } = options
    const after = this.#placeOf(options.after)
    const from = bucketOf(options.bucket)
    const to = bucketOf(options.to ?? options.bucket)
    const fromHour = Math.floor(from / slotsPerHour)
    const toHour = Math.floor(to / slotsPerHour)
    const wanted = (cursor: IndexCursor) => {
      if (cursor.versionMs >= beforeMs) return false
      if (cursor.volumeId === after.volumeId && cursor.offsetBytes <= after.offsetBytes) return false
      const hour = hourOf(cursor.versionMs)
      if (hour < fromHour || hour > toHour) return false
      const hash = cursor.nameChecksum
      const bucket = toBucket(hour, slotOf(hash))
      if (bucket < from || bucket > to) return false
      return passes(names, hash) && passes(buckets, bucket) && partOf(hash, parts) === part
    }
    await this.#scanLock.take(signal)
    let scanning = true
    try {
      for (const volume of ascending(this.#context.volumes, after.volumeId)) {
        if (!this.hours.mayHold(volume, { fromHour, toHour })) continue
        for await (const needles of this.#scan(volume, wanted, { beforeMs, signal })) {
          const entries = entriesOf(needles, deletedBefore(beforeMs, this.#context))
          needles.cursor.at = needles.places.at(-1) as number
          // The caller may be slow, so other scans run meanwhile.
          this.#scanLock.release()
          scanning = false
          yield { entries, after: `${this.#run}.${volume.id}.${needles.cursor.offsetBytes}` }
          await this.#scanLock.takeAgain(signal)
          scanning = true
        }
      }
    } finally {
      if (scanning) this.#scanLock.release()
    }
  }

  #placeOf(cursor = ''): Place {
    if (cursor === '') return { volumeId: 0, offsetBytes: -1 }
    const [, run, volumeId, offsetBytes] = /^(\w+)\.(\d{1,10})\.(\d{1,15})$/.exec(cursor) ?? []
    if (run === this.#run) return { volumeId: Number(volumeId), offsetBytes: Number(offsetBytes) }
    throw new StoreError(
      'INVALID_OPTIONS',
      'The cursor is not from this run of the store. Start the listing again',
    )
  }

  /** Ends running scans with STORE_CLOSED. */
  close(): void {
    this.#closed = true
    this.#forget()
  }

  async *#scan(
    volume: Volume,
    wanted: (cursor: IndexCursor) => boolean,
    { beforeMs, signal }: DigestOptions,
  ): AsyncGenerator<CurrentNeedles, void, undefined> {
    // A periodic comparison omits the latest versions. One of all versions runs because a node may lack copies, or somebody waits.
    const share = this.#context.time[beforeMs < versionMsEnd ? 'maintenance' : 'refill']
    const hours = this.hours.watch(volume)
    const isDeleted = deletedBefore(beforeMs, this.#context)
    const seen = (cursor: IndexCursor) => {
      hours.note(cursor.versionMs)
      // Like a damaged needle, a loss marker is left out, so that a sibling sends its copy.
      return wanted(cursor) && (!isLossMarker(cursor) || isDeleted(cursor))
    }
    const throwIfStopped = () => {
      this.steps++
      if (this.#closed) throw new StoreError('STORE_CLOSED', 'The store is closed')
      signal?.throwIfAborted()
    }
    try {
      yield* currentNeedles({ ...this.#context, share, throwIfStopped }, volume, seen)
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

function keyOf({ beforeMs, tombstonesFromMs = 0, id = '' }: ComparisonOptions): string {
  return `${beforeMs} ${tombstonesFromMs} ${id}`
}

/** Includes volumes that are added meanwhile. Compaction moves a current needle only to a higher ID, so a scan cannot miss it. */
function* ascending(volumes: VolumeSet, firstId = 0): Generator<Volume, void, undefined> {
  for (let id = firstId, lastId = firstId; id <= lastId; id++) {
    const volume = volumes.get(id)
    if (volume !== undefined) yield volume
    if (id === lastId) for (const other of volumes.living()) lastId = Math.max(lastId, other.id)
  }
}

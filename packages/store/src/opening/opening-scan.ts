// Lets everything that a store computes from its index logs share the two passes of its opening. In the first pass, recovery verifies the
// logs, the key map takes the names, and every needle counts as current. In the second, the key map decides between the needles of each
// name, and the replaced ones are subtracted again. What remains are the version sums, the sizes of the buckets and the live bytes
// of each volume.
import { BucketSizes, type SizeValues } from '../engine/bucket-sizes.js'
import { nameHashOf } from '../engine/key-map/create-key-map.js'
import { LocationIndex } from '../engine/key-map/location-index.js'
import { type TableContents, TableKeyMap } from '../engine/key-map/table-key-map.js'
import type { LoadedNeedle, TableLoad } from '../engine/key-map/table-load.js'
import type { OpeningProgress } from '../engine/opening-progress.js'
import { hasExpired, tombstoneBytesMax } from '../engine/volume/blob-metadata.js'
import { type IndexCursor, isErased, recordBytesMin } from '../engine/volume/index-format.js'
import type { VolumeSet } from '../engine/volume/volume-set.js'
import { hyphen, type SumValues, VersionSums } from '../replication/version-sums.js'

export interface OpeningScanOptions {
  readonly hashKey: string
  readonly hashBits: number
  readonly progress: OpeningProgress
  /** See VersionSums. Undefined if no sums are needed. */
  readonly sumsFromMs: number | undefined
  /** Whether the names outside of buckets are summed too. */
  readonly sumsAllNames: boolean
}

interface VolumeTotals {
  readonly volumeId: number
  liveBytes: number
  tombstones: number
}

/** A finished scan as plain data, which can be sent to another thread. */
export interface ScanResult {
  readonly table: TableContents
  readonly bucketSums: SumValues | undefined
  readonly otherSums: SumValues | undefined
  readonly totals: Map<number, VolumeTotals>
  readonly bucketSizes: SizeValues
  readonly highestVersionMs: number
}

export class OpeningScan {
  readonly keyMap: TableKeyMap
  readonly bucketSums: VersionSums | undefined
  readonly bucketSizes = new BucketSizes()
  /** How many records were visited. */
  records = 0
  readonly #otherSums: VersionSums | undefined
  readonly #progress: OpeningProgress
  readonly #load: TableLoad
  #totals = new Map<number, VolumeTotals>()
  /** A needle must not expire between the passes. */
  readonly #nowMs = Date.now()
  #lastTotals: VolumeTotals | undefined
  #highestVersionMs = 0

  /** `recordCount` is known only after recovery. Before, it is estimated from the size of the logs. */
  constructor(
    { hashKey, hashBits, progress, sumsFromMs, sumsAllNames }: OpeningScanOptions,
    recordCount?: number,
  ) {
    this.keyMap = new TableKeyMap(nameHashOf({ hashBits }, hashKey))
    this.#progress = progress
    this.#load = this.keyMap.beginLoad({
      recordsMax: recordCount ?? progress.totalBytes / recordBytesMin,
      expectedRecords: () => recordCount ?? this.records / progress.recoveredRatio,
      onReplaced: (needle, name) => this.#count(needle, name, -1),
    })
    if (sumsFromMs === undefined) return
    this.bucketSums = new VersionSums(sumsFromMs, { isScanned: true })
    if (sumsAllNames) this.#otherSums = new VersionSums(sumsFromMs, { isScanned: true })
  }

  /** Takes every record once, in order of volume and offset. */
  readonly visit = (cursor: IndexCursor): void => {
    this.records++
    if (cursor.damage || isErased(cursor)) return
    this.#highestVersionMs = Math.max(this.#highestVersionMs, cursor.versionMs)
    this.#load.gather(cursor)
    this.#count(cursor, cursor, 1)
  }

  /** Makes the second pass. Throws the errors of the disk. */
  async finish(volumes: VolumeSet): Promise<void> {
    volumes.highestVersionMs = this.#highestVersionMs
    await this.keyMap.finishLoad(this.#load, new LocationIndex(volumes, this.#progress))
  }

  get result(): ScanResult {
    return {
      table: this.keyMap.contents,
      bucketSums: this.bucketSums?.values,
      otherSums: this.#otherSums?.values,
      totals: this.#totals,
      bucketSizes: this.bucketSizes.values,
      highestVersionMs: this.#highestVersionMs,
    }
  }

  /** Instead of both passes. The result must be of a scan with the same options. */
  adopt(
    { table, bucketSums, otherSums, totals, bucketSizes, highestVersionMs }: ScanResult,
    volumes: VolumeSet,
  ): void {
    this.keyMap.adopt(table)
    if (bucketSums) this.bucketSums?.adopt(bucketSums)
    if (otherSums) this.#otherSums?.adopt(otherSums)
    this.#totals = totals
    this.bucketSizes.adopt(bucketSizes)
    volumes.highestVersionMs = highestVersionMs
  }

  /** Stores with the same text had the same version of every name when they opened. Undefined without `sumsAllNames`. */
  sumOfAllNames(): string | undefined {
    const other = this.#otherSums
    return other && `${other.fromMs} ${other.total} ${this.bucketSums?.total}`
  }

  /** Gives the volumes the figures that measureVolume() would, if no needle is known to be damaged. */
  measure(volumes: VolumeSet): void {
    for (const volume of volumes.all()) {
      const { liveBytes, tombstones } = this.#totalsOf(volume.id)
      volume.garbageBytes = Math.max(0, volume.usedBytes - liveBytes)
      volume.tombstones = tombstones
    }
  }

  /** `name` stands at any record with the name of the needle. */
  #count(needle: LoadedNeedle, name: IndexCursor, sign: 1 | -1): void {
    const totals = this.#totalsOf(needle.volumeId)
    totals.liveBytes +=
      sign * (hasExpired(needle.expirySeconds, this.#nowMs) ? tombstoneBytesMax : needle.lengthBytes)
    if (needle.tombstone) totals.tombstones += sign
    const sums = name.bytes[name.nameStart] === hyphen ? this.bucketSums : this.#otherSums
    sums?.add(name.nameChecksum, needle, sign)
    this.bucketSizes.add(name.bytes, name.nameStart, name.nameEnd, needle, sign)
  }

  #totalsOf(volumeId: number): VolumeTotals {
    if (this.#lastTotals?.volumeId === volumeId) return this.#lastTotals
    this.#lastTotals = this.#totals.get(volumeId) ?? { volumeId, liveBytes: 0, tombstones: 0 }
    this.#totals.set(volumeId, this.#lastTotals)
    return this.#lastTotals
  }
}

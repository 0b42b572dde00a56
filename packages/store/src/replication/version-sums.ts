// Sums a hash of the name and version of the current needles in buckets, for each group of names. Nodes with the same sum have the
// same versions of those names. The opening of the store or a scan computes the sums, and every write updates them.
// A store that is standalone, read-only or known to have damage makes that scan at its first report or listing.
import { leaseGroupCount } from '@backpack/protocol'
import type { KeyMap, Publication } from '../engine/key-map/key-map.js'
import type { IndexCursor } from '../engine/volume/index-format.js'
import type { NeedleLocation, Place } from '../engine/volume/needle-location.js'
import type { VolumeSet } from '../engine/volume/volume-set.js'
import { indexedNeedles, standsAt } from '../engine/index-scan/current-needles.js'

export interface SumsContext {
  /** It must respond synchronously, so that no write comes between a lookup and its use. */
  readonly keyMap: KeyMap
  readonly volumes: VolumeSet
}

interface Needle {
  readonly versionHigh: number
  readonly versionLow: number
  readonly tombstone: boolean
  readonly expirySeconds: number
}

export interface SumValues {
  readonly sums: Float64Array
  readonly endingSums: ReadonlyMap<number, Float64Array>
}

/** The first byte of every name in a bucket. */
export const hyphen = 0x2d
const writesDuringScanMax = 500_000
const dayMs = 86_400_000
/** For so many days, the sums can follow the date without another scan. Each takes 32 KiB if a needle ends on it. */
const daysMax = 32

/** The beginning of yesterday. See LeaseGrants for the reason. */
export function sumsFromMs(passedMs: number): number {
  return (Math.floor(passedMs / dayMs) - 1) * dayMs
}

export class VersionSums {
  /** Needles that were deleted or had expired before this time do not count, because nodes drop them at different times. */
  #fromMs: number
  /** The latest value that `#fromMs` can take. */
  readonly #untilMs: number
  /** The part of the sums that ends on each day before that, by days since 1970. */
  readonly #endingSums = new Map<number, Float64Array>()
  /** Grows while scan() makes progress. */
  scanSteps = 0
  readonly #sums = new Float64Array(leaseGroupCount)
  /**
   * The scan counts the needles that were current when it began. By place: whether a needle that was replaced or written since is one
   * of them. Undefined after the scan.
   */
  #wasCurrent: Map<number, boolean> | undefined
  #isAbandoned = false
  #total = 0

  /** `fromMs` is the beginning of a day. With `isScanned`, the caller adds the present needles before any write, instead of calling scan(). */
  constructor(fromMs: number, { isScanned = false } = {}) {
    this.#wasCurrent = isScanned ? undefined : new Map()
    this.#fromMs = fromMs
    this.#untilMs = fromMs + daysMax * dayMs
  }

  get fromMs(): number {
    return this.#fromMs
  }

  /** Removes the needles that ended before this day began. Returns false, and changes nothing, if that needs a scan. */
  advanceTo(fromMs: number): boolean {
    if (fromMs < this.#fromMs || fromMs > this.#untilMs) return false
    this.#fromMs = fromMs
    for (const [day, sums] of this.#endingSums) {
      if (day * dayMs >= fromMs) continue
      for (const [group, sum] of sums.entries()) this.#change(group, -sum)
      this.#endingSums.delete(day)
    }
    return true
  }

  get values(): SumValues {
    return { sums: this.#sums, endingSums: this.#endingSums }
  }

  /** Fills empty sums with the values of others that have the same `fromMs`. */
  adopt({ sums, endingSums }: SumValues): void {
    for (const [group, sum] of sums.entries()) this.#change(group, sum)
    for (const [day, ending] of endingSums) this.#endingSums.set(day, ending)
  }

  all(): number[] {
    return Array.from(this.#sums)
  }

  /** The sum of all groups. */
  get total(): number {
    return this.#total
  }

  /** Takes the CRC-32 of a name. */
  of(checksum: number): number {
    return this.#sums[checksum % leaseGroupCount] as number
  }

  /** Call it for every write to a bucket from the creation of this object on. `checksum` is that of the name. */
  note({ entry, version, expirySeconds = 0, replaces, replaced }: Publication, checksum: number): void {
    this.add(checksum, needleOf(version, entry.tombstone, expirySeconds), 1)
    if (replaced !== undefined)
      this.add(checksum, needleOf(replaced.rank.version, replaced.rank.tombstone, replaced.expirySeconds), -1)
    const wasCurrent = this.#wasCurrent
    if (wasCurrent === undefined || this.#isAbandoned) return
    wasCurrent.set(keyOf(entry), false)
    if (replaces !== undefined && !wasCurrent.has(keyOf(replaces))) wasCurrent.set(keyOf(replaces), true)
    if (wasCurrent.size > writesDuringScanMax) this.abandonScan()
  }

  /** Makes scan() reject, unless it has ended. */
  abandonScan(): void {
    this.#isAbandoned = true
  }

  /** Throws the errors of the disk, and after abandonScan(). */
  async scan({ keyMap, volumes }: SumsContext): Promise<void> {
    const wasCurrent = this.#wasCurrent as Map<number, boolean>
    const throwIfStopped = () => {
      this.scanSteps++
      if (this.#isAbandoned) throw new Error('The scan was abandoned')
    }
    const count = (cursor: IndexCursor) => {
      if (cursor.bytes[cursor.nameStart] !== hyphen) return false
      const name = cursor.bytes.subarray(cursor.nameStart, cursor.nameEnd)
      const entry = keyMap.find(name) as NeedleLocation | undefined
      const known = wasCurrent.size === 0 ? undefined : wasCurrent.get(keyOf(cursor))
      if (known ?? (entry !== undefined && standsAt(cursor, entry))) this.add(cursor.nameChecksum, cursor, 1)
      return false
    }
    // `count` wants no record, so the first step runs to the end.
    for (const volume of volumes.all())
      await indexedNeedles({ keyMap, damaged: volumes.damaged, throwIfStopped }, volume, count).next()
    throwIfStopped()
    this.#wasCurrent = undefined
  }

  /** Adds a needle, or subtracts it. `checksum` is that of its name. */
  add(checksum: number, { versionHigh, versionLow, tombstone, expirySeconds }: Needle, sign: 1 | -1): void {
    const isMortal = tombstone || expirySeconds !== 0
    const versionMs = versionHigh * 2 ** 16 + (versionLow >>> 16)
    const endMs = isMortal ? Math.max(versionMs, expirySeconds * 1000) : Number.POSITIVE_INFINITY
    if (endMs < this.#fromMs) return
    // The count is a power of two, and the operator % is slow for unsigned numbers.
    const group = checksum & (leaseGroupCount - 1)
    const change = sign * hashOf(checksum, versionHigh, versionLow)
    this.#change(group, change)
    if (endMs >= this.#untilMs) return
    const day = Math.floor(endMs / dayMs)
    const sums = this.#endingSums.get(day) ?? new Float64Array(leaseGroupCount)
    this.#endingSums.set(day, sums)
    sums[group] = added(sums[group] as number, change)
  }

  #change(group: number, change: number): void {
    this.#sums[group] = added(this.#sums[group] as number, change)
    this.#total = added(this.#total, change)
  }
}

/** Modulo 2^48. */
function added(sum: number, change: number): number {
  // The operator % is several times as slow for numbers of this size.
  return sum + change - Math.floor((sum + change) / 2 ** 48) * 2 ** 48
}

function needleOf(version: bigint, tombstone: boolean, expirySeconds: number): Needle {
  return {
    versionHigh: Number(version >> 32n),
    versionLow: Number(version & 0xffff_ffffn),
    tombstone,
    expirySeconds,
  }
}

function keyOf({ volumeId, offsetBytes }: Place): number {
  return volumeId * 2 ** 32 + offsetBytes
}

/** 48 bits. It must never change: otherwise stores of two releases would never agree. */
function hashOf(checksum: number, high: number, low: number): number {
  return (mix(mix(mix(checksum) ^ low) ^ high) >>> 16) * 2 ** 32 + mix(mix(mix(high) ^ checksum) ^ low)
}

/** The finalizer of MurmurHash3 (public domain, by Austin Appleby). */
function mix(value: number): number {
  const once = Math.imul(value ^ (value >>> 16), 0x85ebca6b)
  const twice = Math.imul(once ^ (once >>> 13), 0xc2b2ae35)
  return (twice ^ (twice >>> 16)) >>> 0
}

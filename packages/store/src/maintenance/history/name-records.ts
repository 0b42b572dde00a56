// The needles of one name that matter for its history since some time, in bounded memory.
import { hasExpired } from '../../engine/volume/blob-metadata.js'
import type { IndexCursor } from '../../engine/volume/index-format.js'
import type { NeedleLocation } from '../../engine/volume/needle-location.js'
import { needlesPerNameMax } from '../../engine/index-scan/version-search.js'

export interface HistoryRecord extends NeedleLocation {
  readonly version: bigint
  /** See timeOf(). */
  readonly timeMs: number
  readonly hasExpired: boolean
}

/**
 * The time of a version. A write to another shard leaves a tombstone with its version minus one, which can be in the previous
 * millisecond. That tombstone must not count as the state before the write.
 */
export function timeOf({ versionMs, versionLow, tombstone }: IndexCursor): number {
  return tombstone && (versionLow & 0xffff) === 0xffff ? versionMs + 1 : versionMs
}

export class NameRecords {
  /** After prune(), the newest first. */
  records: HistoryRecord[] = []
  /** If later needles were left out: they are older than this version, and newer than the first one after `sinceMs`. */
  gapBefore: bigint | undefined
  /** Of the newest needle up to `sinceMs`. All of that millisecond are kept, because they may be later changes of its tags. */
  #earlierMs = -1

  add(cursor: IndexCursor, sinceMs: number): void {
    const timeMs = timeOf(cursor)
    if (timeMs < this.#earlierMs) return
    if (timeMs <= sinceMs) this.#earlierMs = timeMs
    const { volumeId, offsetBytes, lengthBytes, tombstone } = cursor
    const version = cursor.bytes.readBigUInt64LE(cursor.at)
    const expired = hasExpired(cursor.expirySeconds)
    this.records.push({ volumeId, offsetBytes, lengthBytes, tombstone, version, timeMs, hasExpired: expired })
    if (this.records.length > 3 * needlesPerNameMax) this.prune(sinceMs)
  }

  /** However often the name was written, this keeps its state at `sinceMs`, what replaced that, and its newest needles. */
  prune(sinceMs: number): void {
    const sorted = this.records.sort(
      (one, other) => Number(other.version - one.version) || Number(other.tombstone) - Number(one.tombstone),
    )
    const later = sorted.filter(({ timeMs }) => timeMs > sinceMs)
    const earlier = sorted.filter(({ timeMs }) => timeMs === this.#earlierMs).slice(0, needlesPerNameMax)
    const [last = 0n, first] = [later[needlesPerNameMax - 1]?.version, later.at(-1)?.version]
    const kept = later.filter(({ version }) => version >= last || version === first)
    if (kept.length < later.length) this.gapBefore = last
    this.records = kept.concat(earlier)
  }
}

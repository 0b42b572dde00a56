// Finds out when needles were replaced: at the time of the next version of their name. The key map cannot tell, because it knows only
// the newest one. If `cat` was written on Monday, Tuesday and Friday, Monday's needle has been in the trash since Tuesday.
//
// One pass collects the replaced needles of some volumes, and another looks for their successors in all index logs. A successor that
// is missed can only make a time later, so that a needle is retained longer.
import { headersInLines, namespaceInName, writtenAtMs } from '@backpack/protocol'
import { openReplaced } from '../../engine/blob/open-replaced.js'
import type { StoreClock } from '../../engine/store-clock.js'
import type { StoreRetention } from '../../engine/store-retention.js'
import { versionMs } from '../../engine/volume/blob-version.js'
import type { DeletionTimes } from '../../engine/volume/deletion-times.js'
import { type IndexCursor, isErased } from '../../engine/volume/index-format.js'
import { metadataIn } from '../../engine/volume/needle-format.js'
import { isSamePlace, type Place } from '../../engine/volume/needle-location.js'
import type { Volume } from '../../engine/volume/volume.js'
import type { VolumeSet } from '../../engine/volume/volume-set.js'
import {
  type CurrentNeedlesContext,
  indexedNeedles,
  replacedNeedles,
} from '../../engine/index-scan/current-needles.js'

/** One search covers this many needles, or this share of all names. So memory is bounded, and so is the number of searches. */
const searched = { needlesMin: 2 ** 18, share: 1 / 16 }
/** A version that is further ahead comes from a wrong clock. */
const aheadMsMax = 300_000
const severalVolumes = -1

/** The result for a needle whose version is still current in another location, such as one that compaction has moved. */
export const notReplaced = 0

export interface ReplacementTimesContext {
  readonly volumes: VolumeSet
  readonly clock: Pick<StoreClock, 'latestMs'>
  readonly deletionTimes: DeletionTimes
  readonly retention: Pick<StoreRetention, 'emptiedAtMs'>
}

interface ReplacedNeedle extends Place {
  readonly version: bigint
  replacedAtMs: number
  hasCopy: boolean
  /** The id of the volume with older blobs of its name, or `severalVolumes`. Undefined if there are none. */
  olderBlobsIn: number | undefined
}

/** By name, in Latin-1. */
type ReplacedNames = Map<string, ReplacedNeedle[]>

/** The offsets ascend. */
interface VolumeTimes {
  readonly offsets: number[]
  readonly timesMs: number[]
  readonly hasOlderBlob: boolean[]
  readonly movedOffsets: number[]
}

export class ReplacementTimes {
  readonly #context: ReplacementTimesContext
  readonly #byVolume = new Map<number, VolumeTimes>()

  constructor(context: ReplacementTimesContext) {
    this.#context = context
  }

  /** In ms since 1970, or `notReplaced`. Infinity if the needle was replaced after its volume was scanned. */
  of({ volumeId, offsetBytes }: Place): number {
    const { offsets, timesMs, movedOffsets } = this.#timesIn(volumeId)
    const isBefore = (offset: number) => offset < offsetBytes
    if (movedOffsets[countWhile(movedOffsets, isBefore)] === offsetBytes) return notReplaced
    const at = countWhile(offsets, isBefore)
    return offsets[at] === offsetBytes ? (timesMs[at] as number) : Number.POSITIVE_INFINITY
  }

  /** False only if the scan has shown that no other volume has an older blob of the needle's name. Erased blobs do not count. */
  mayHaveOlderBlob({ volumeId, offsetBytes }: Place): boolean {
    const { offsets, hasOlderBlob } = this.#timesIn(volumeId)
    const at = countWhile(offsets, (offset) => offset < offsetBytes)
    return offsets[at] !== offsetBytes || hasOlderBlob[at] === true
  }

  /** Call it for the needles of a volume in order. */
  noteMoved({ volumeId, offsetBytes }: Place): void {
    this.#timesIn(volumeId).movedOffsets.push(offsetBytes)
  }

  /** Call it once for each volume. Throws the errors of the key map. */
  async scan(context: CurrentNeedlesContext, volumes: readonly Volume[]): Promise<void> {
    const needlesMax = Math.max(searched.needlesMin, searched.share * context.keyMap.stats().names)
    const names: ReplacedNames = new Map()
    const needles: ReplacedNeedle[] = []
    const search = async () => {
      if (needles.length === 0) return
      await this.#findSuccessors(context, names)
      for (const needle of needles.splice(0)) this.#note(needle)
      names.clear()
    }
    // An erased needle matters only as the proof that an older one was emptied.
    const isWanted = (cursor: IndexCursor) =>
      !isErased(cursor) ||
      cursor.versionMs <= this.#context.retention.emptiedAtMs(namespaceInName(nameAt(cursor)))
    for (const volume of volumes) {
      for await (const { cursor, places } of replacedNeedles(context, volume, isWanted)) {
        for (const place of places) {
          cursor.at = place
          const { volumeId, offsetBytes } = cursor
          const version = versionAt(cursor)
          const needle = {
            volumeId,
            offsetBytes,
            version,
            replacedAtMs: Infinity,
            hasCopy: false,
            olderBlobsIn: undefined,
          }
          const name = nameAt(cursor)
          if (names.get(name)?.push(needle) === undefined) names.set(name, [needle])
          needles.push(needle)
        }
        if (needles.length >= needlesMax) await search()
      }
    }
    await search()
  }

  async #findSuccessors(context: CurrentNeedlesContext, names: ReplacedNames): Promise<void> {
    for (const needles of names.values()) needles.sort((one, other) => Number(one.version - other.version))
    /** Returns the needle that this record replaces, if only the record's header can tell when. */
    const visit = (cursor: IndexCursor): ReplacedNeedle | undefined => {
      const needles = names.get(nameAt(cursor))
      if (needles === undefined) return undefined
      const version = versionAt(cursor)
      const older = countWhile(needles, (needle) => needle.version < version)
      for (let at = older, same = needles[at]; same?.version === version; same = needles[++at])
        same.hasCopy ||= !isSamePlace(same, cursor)
      const next = needles[countWhile(needles, (needle) => needle.version <= version)]
      if (next !== undefined && !cursor.tombstone && !isErased(cursor)) noteOlderBlob(next, cursor.volumeId)
      const previous = needles[older - 1]
      if (previous === undefined) return undefined
      // A change of tags keeps the millisecond of the object's version.
      if (versionMs(previous.version) === cursor.versionMs && !cursor.tombstone) return previous
      previous.replacedAtMs = Math.min(previous.replacedAtMs, cursor.versionMs)
      return undefined
    }
    for (const volume of this.#context.volumes.living()) {
      const needsHeader = (cursor: IndexCursor) => visit(cursor) !== undefined
      for await (const { cursor, places } of indexedNeedles(context, volume, needsHeader)) {
        for (const place of places) {
          cursor.at = place
          const previous = visit(cursor) as ReplacedNeedle
          previous.replacedAtMs = Math.min(previous.replacedAtMs, await this.#writtenAtMs(cursor))
        }
      }
    }
    // What replaces a needle also replaces all older ones, and its copies.
    for (const needles of names.values()) {
      let earliestMs = Number.POSITIVE_INFINITY
      for (const needle of needles.toReversed())
        needle.replacedAtMs = earliestMs = Math.min(earliestMs, needle.replacedAtMs)
      for (const [at, needle] of needles.entries()) noteOlderBlob(needle, needles[at - 1]?.olderBlobsIn)
    }
  }

  async #writtenAtMs(cursor: IndexCursor): Promise<number> {
    const record = { ...cursor.record(), volumeId: cursor.volumeId }
    const opened = await openReplaced(this.#context.volumes, record, { withData: false })
    // It has expired, like the needle that it replaces, or it is damaged or erased.
    if (typeof opened === 'string') return versionMs(record.version)
    opened.release()
    const { bytes, header } = opened.found.needle
    return writtenAtMs(versionMs(record.version), headersInLines(metadataIn(bytes, 0, header)))
  }

  #note(needle: ReplacedNeedle): void {
    const { clock, deletionTimes } = this.#context
    const { volumeId, offsetBytes, replacedAtMs, hasCopy, olderBlobsIn } = needle
    const { offsets, timesMs, hasOlderBlob } = this.#timesIn(volumeId)
    offsets.push(offsetBytes)
    hasOlderBlob.push(olderBlobsIn !== undefined && olderBlobsIn !== volumeId)
    if (replacedAtMs === Number.POSITIVE_INFINITY) timesMs.push(hasCopy ? notReplaced : replacedAtMs)
    // A successor from next year would keep the needle for a year. It counts from when it is first seen.
    else if (replacedAtMs > clock.latestMs + aheadMsMax)
      timesMs.push(deletionTimes.note(needle, clock.latestMs))
    else timesMs.push(replacedAtMs)
  }

  #timesIn(volumeId: number): VolumeTimes {
    let times = this.#byVolume.get(volumeId)
    if (times === undefined)
      this.#byVolume.set(volumeId, (times = { offsets: [], timesMs: [], hasOlderBlob: [], movedOffsets: [] }))
    return times
  }
}

function noteOlderBlob(needle: ReplacedNeedle, volumeId: number | undefined): void {
  if (volumeId === undefined || volumeId === needle.olderBlobsIn) return
  needle.olderBlobsIn = needle.olderBlobsIn === undefined ? volumeId : severalVolumes
}

function nameAt({ bytes, nameStart, nameEnd }: IndexCursor): string {
  return bytes.toString('latin1', nameStart, nameEnd)
}

function versionAt({ bytes, at }: IndexCursor): bigint {
  return bytes.readBigUInt64LE(at)
}

/** A binary search: `holds` must be true up to some item, and false from there on. */
function countWhile<Item>(items: readonly Item[], holds: (item: Item) => boolean): number {
  let low = 0
  let high = items.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (holds(items[middle] as Item)) low = middle + 1
    else high = middle
  }
  return low
}

// Finds out when needles were replaced: at the time of the next version of their name. The key map cannot tell, because it knows only
// the newest one. If `cat` was written on Monday, Tuesday and Friday, Monday's needle has been in the trash since Tuesday.
//
// The change index has the successors. A successor that is missed can only make a time later, so that a needle is retained longer.
import { ThreadSlices } from '@backpack/system'
import { headersInLines, writtenAtMs } from '@backpack/protocol'
import type { KnownNeedle } from '../../changes/known-needle.js'
import type { StoreChanges } from '../../changes/store-changes.js'
import { openReplaced } from '../../engine/blob/open-replaced.js'
import { type CurrentNeedlesContext, replacedNeedles } from '../../engine/index-scan/current-needles.js'
import type { StoreClock } from '../../engine/store-clock.js'
import { hasExpired } from '../../engine/volume/blob-metadata.js'
import { versionMs } from '../../engine/volume/blob-version.js'
import type { DeletionTimes } from '../../engine/volume/deletion-times.js'
import type { IndexCursor } from '../../engine/volume/index-format.js'
import { metadataIn } from '../../engine/volume/needle-format.js'
import { isSamePlace, type Place } from '../../engine/volume/needle-location.js'
import type { Volume } from '../../engine/volume/volume.js'
import type { VolumeSet } from '../../engine/volume/volume-set.js'

/** These limits bound the memory of one search. Without the change index, a search costs a scan, so it takes more names. */
const searched = { needlesMax: 2 ** 17, indexedNamesMax: 2_000 }
/** A version that is further ahead comes from a wrong clock. */
const aheadMsMax = 300_000

/** The result for a needle whose version is still current in another location, such as one that compaction has moved. */
export const notReplaced = 0

export interface ReplacementTimesContext {
  readonly volumes: VolumeSet
  readonly changes: StoreChanges
  readonly clock: Pick<StoreClock, 'latestMs'>
  readonly deletionTimes: DeletionTimes
}

export interface Replacement {
  /** See ReplacementTimes.of(). */
  readonly atMs: number
  /** Whether another volume may have an older blob of the name. */
  readonly hasOlderBlob: boolean
}

/** A record of an index log, or a needle of the change index, which comes with its `replacement`. */
export interface JudgedNeedle
  extends Pick<
    IndexCursor,
    | 'bytes'
    | 'nameStart'
    | 'nameEnd'
    | 'volumeId'
    | 'offsetBytes'
    | 'lengthBytes'
    | 'tombstone'
    | 'kind'
    | 'versionMs'
    | 'expirySeconds'
  > {
  readonly replacement?: Replacement | undefined
}

const unknownReplacement: Replacement = { atMs: Number.POSITIVE_INFINITY, hasOlderBlob: true }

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
  readonly #scanned = new Set<Volume>()

  constructor(context: ReplacementTimesContext) {
    this.#context = context
  }

  /** In ms since 1970, or `notReplaced`. Infinity if the time is unknown, as for a needle that was replaced after the scan. */
  of({ volumeId, offsetBytes, replacement }: Place & Pick<JudgedNeedle, 'replacement'>): number {
    if (replacement !== undefined) return replacement.atMs
    const { offsets, timesMs, movedOffsets } = this.#timesIn(volumeId)
    const isBefore = (offset: number) => offset < offsetBytes
    if (movedOffsets[countWhile(movedOffsets, isBefore)] === offsetBytes) return notReplaced
    const at = countWhile(offsets, isBefore)
    return offsets[at] === offsetBytes ? (timesMs[at] as number) : Number.POSITIVE_INFINITY
  }

  /** False only if the scan has shown that no other volume has an older blob of the needle's name. */
  mayHaveOlderBlob({ volumeId, offsetBytes, replacement }: JudgedNeedle): boolean {
    if (replacement !== undefined) return replacement.hasOlderBlob
    const { offsets, hasOlderBlob } = this.#timesIn(volumeId)
    const at = countWhile(offsets, (offset) => offset < offsetBytes)
    return offsets[at] !== offsetBytes || hasOlderBlob[at] === true
  }

  /** Call it for the needles of a volume in order. */
  noteMoved({ volumeId, offsetBytes }: Place): void {
    this.#timesIn(volumeId).movedOffsets.push(offsetBytes)
  }

  /** Dates the replaced needles of these volumes, once for each volume. Throws the errors of the key map. */
  async scan(context: CurrentNeedlesContext, volumes: readonly Volume[]): Promise<void> {
    const { index } = this.#context.changes
    const presentByName = new Map<string, Place | undefined>()
    const replaced: Place[] = []
    for (const volume of volumes.filter((each) => !this.#scanned.has(each))) {
      this.#scanned.add(volume)
      for await (const { cursor, places, present } of replacedNeedles(context, volume)) {
        for (const [at, place] of places.entries()) {
          cursor.at = place
          const name = cursor.bytes.toString('utf8', cursor.nameStart, cursor.nameEnd)
          presentByName.set(name, present[at])
          replaced.push({ volumeId: volume.id, offsetBytes: cursor.offsetBytes })
        }
        if (
          replaced.length >= searched.needlesMax ||
          (index.wasReady && presentByName.size >= searched.indexedNamesMax)
        ) {
          await this.#search(context, replaced.splice(0), presentByName)
          presentByName.clear()
        }
      }
    }
    if (replaced.length > 0) await this.#search(context, replaced, presentByName)
  }

  /** Takes all needles of a name, the newest first, and returns a result for each. The key map has pointed to `present`. */
  async replacementsOf(
    name: string,
    needles: readonly KnownNeedle[],
    present: Place | undefined,
  ): Promise<Replacement[]> {
    const { clock, deletionTimes } = this.#context
    const presentVersion = needles.find((needle) => isSamePlace(needle, present))?.version
    // If any older blob is in another volume than a needle, one of these two is.
    const oldest = needles.findLast(({ tombstone }) => !tombstone)
    const oldBlobs = [
      oldest,
      needles.findLast(({ tombstone, volumeId }) => !tombstone && volumeId !== oldest?.volumeId),
    ]
    const replacements: Replacement[] = []
    let earliestMs = Number.POSITIVE_INFINITY
    let newer = 0
    for (const needle of needles) {
      // What replaces a needle also replaces all older ones, and its copies.
      for (; (needles[newer] as KnownNeedle).version > needle.version; newer++) {
        const successor = needles[newer] as KnownNeedle
        const successorMs = versionMs(successor.version)
        // A change of tags keeps the millisecond of the object's version.
        const isRetagged = !successor.tombstone && successorMs === versionMs(needle.version)
        earliestMs = Math.min(earliestMs, isRetagged ? await this.#writtenAtMs(name, successor) : successorMs)
      }
      let atMs = earliestMs
      if (newer === 0 && needle.version === presentVersion) atMs = notReplaced
      // A successor from next year would keep the needle for a year. It counts from when it is first seen.
      else if (Number.isFinite(atMs) && atMs > clock.latestMs + aheadMsMax)
        atMs = deletionTimes.note(needle, clock.latestMs)
      const hasOlderBlob = oldBlobs.some(
        (blob) => blob !== undefined && blob.version < needle.version && blob.volumeId !== needle.volumeId,
      )
      replacements.push({ atMs, hasOlderBlob })
    }
    return replacements
  }

  async #search(
    { throwIfStopped }: CurrentNeedlesContext,
    replaced: readonly Place[],
    presentByName: ReadonlyMap<string, Place | undefined>,
  ): Promise<void> {
    const keyOf = ({ volumeId, offsetBytes }: Place) => `${volumeId}:${offsetBytes}`
    const names = [...presentByName.keys()]
    const lists = await this.#context.changes.needlesOfAll(names, throwIfStopped)
    const found = new Map<string, Replacement | undefined>()
    const slices = new ThreadSlices()
    for (const [position, name] of names.entries()) {
      const needles = lists[position] ?? []
      const replacements = await this.replacementsOf(name, needles, presentByName.get(name))
      for (const [at, needle] of needles.entries()) found.set(keyOf(needle), replacements[at])
      if (slices.isOver) await slices.next()
    }
    for (const needle of replaced) {
      const { atMs, hasOlderBlob } = found.get(keyOf(needle)) ?? unknownReplacement
      const times = this.#timesIn(needle.volumeId)
      times.offsets.push(needle.offsetBytes)
      times.timesMs.push(atMs)
      times.hasOlderBlob.push(hasOlderBlob)
    }
  }

  async #writtenAtMs(name: string, needle: KnownNeedle): Promise<number> {
    // The time of the change is lost with its header. It may be later than any emptying of the trash.
    if (needle.taggedAtMs <= versionMs(needle.version) && this.#context.volumes.isLost(needle))
      return Number.POSITIVE_INFINITY
    if (needle.taggedAtMs !== 0 && !hasExpired(needle.expirySeconds)) return needle.taggedAtMs
    const opened = await openReplaced(
      this.#context.volumes,
      { ...needle, name: Buffer.from(name) },
      { withData: false },
    )
    // Its volume was removed just now, so the needle has a copy, or the next compaction will know more.
    if (opened === 'moved') return Number.POSITIVE_INFINITY
    // It has expired, like the needle that it replaces, or it is damaged or erased.
    if (opened === 'unsound') return versionMs(needle.version)
    opened.release()
    const { bytes, header } = opened.found.needle
    return writtenAtMs(versionMs(needle.version), headersInLines(metadataIn(bytes, 0, header)))
  }

  #timesIn(volumeId: number): VolumeTimes {
    let times = this.#byVolume.get(volumeId)
    if (times === undefined)
      this.#byVolume.set(volumeId, (times = { offsets: [], timesMs: [], hasOlderBlob: [], movedOffsets: [] }))
    return times
  }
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

// Finds all needles of a name, not only the newest, which is all that the key map knows. For that it reads the index logs. Searches
// that wait for another one are batched, so that restoring many blobs does not read the logs once for each.
import { hourOf, slotsPerHour, toBucket } from '../../replication/digest/bucket.js'
import { currentNeedles, type CurrentNeedlesContext } from '../../replication/digest/current-needles.js'
import type { VolumeHours } from '../../replication/digest/volume-hours.js'
import { StoreError } from '../../errors.js'
import type { KeyMap } from '../../engine/key-map/key-map.js'
import type { IndexCursor, IndexRecord } from '../../engine/volume/index-format.js'
import type { Volume } from '../../engine/volume/volume.js'
import type { VolumeSet } from '../../engine/volume/volume-set.js'

/** The oldest needles of a name that was written more often are not found. */
export const needlesPerNameMax = 1_000

export interface VersionSearchContext {
  readonly volumes: VolumeSet
  readonly keyMap: KeyMap
  readonly hours: VolumeHours
}

export interface SearchedName {
  readonly name: Buffer
  /** Only versions of these times are wanted, in ms since 1970; both included. Others may be found, too. */
  readonly fromMs: number
  readonly toMs: number
}

export interface FoundRecord extends IndexRecord {
  readonly volumeId: number
}

interface Search extends SearchedName {
  records: FoundRecord[]
  resolve(records: readonly FoundRecord[]): void
  reject(error: unknown): void
}

export class VersionSearch {
  readonly #context: VersionSearchContext
  #waiting: Search[] = []
  #running: Promise<void> | undefined
  #closed = false

  constructor(context: VersionSearchContext) {
    this.#context = context
  }

  /** Returns the needles in order, the newest first. Throws STORE_CLOSED. */
  find(wanted: SearchedName): Promise<readonly FoundRecord[]> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ ...wanted, records: [], resolve, reject })
      this.#running ??= this.#run()
    })
  }

  /** Running searches end with STORE_CLOSED. When it resolves, none reads an index log any more. */
  async close(): Promise<void> {
    this.#closed = true
    await this.#running
  }

  async #run(): Promise<void> {
    // Requests that arrived together are searched together.
    await new Promise(setImmediate)
    while (this.#waiting.length > 0) {
      const searches = this.#waiting
      this.#waiting = []
      try {
        await this.#search(searches)
        for (const { records, resolve } of searches) resolve(newestFirst(records))
      } catch (error) {
        for (const { reject } of searches) reject(error)
      }
    }
    this.#running = undefined
  }

  async #search(searches: readonly Search[]): Promise<void> {
    const byLength = new Map<number, Search[]>()
    for (const search of searches) {
      const { length } = search.name
      byLength.set(length, [...(byLength.get(length) ?? []), search])
    }
    // What compaction keeps of a removed volume may be in one that was searched before.
    while (await this.#hasMissed(searches, byLength));
  }

  /** Searches all volumes. Returns whether one of them was removed before its turn. */
  async #hasMissed(
    searches: readonly Search[],
    byLength: ReadonlyMap<number, readonly Search[]>,
  ): Promise<boolean> {
    const { volumes, hours } = this.#context
    const waiting = new Set(volumes.all())
    for (const volume of volumes.living()) {
      this.#throwIfClosed()
      waiting.delete(volume)
      const mayHold = ({ fromMs, toMs }: Search) =>
        hours.mayHold(volume, {
          from: toBucket(hourOf(fromMs), 0),
          to: toBucket(hourOf(toMs), slotsPerHour - 1),
        })
      if (searches.some(mayHold)) await this.#searchVolume(volume, byLength)
    }
    return waiting.size > 0
  }

  async #searchVolume(volume: Volume, byLength: ReadonlyMap<number, readonly Search[]>): Promise<void> {
    const hours = this.#context.hours.watch(volume)
    const visit = (cursor: IndexCursor) => {
      hours.note(cursor.versionMs)
      const { nameStart, nameEnd } = cursor
      for (const search of byLength.get(nameEnd - nameStart) ?? []) {
        if (search.name.compare(cursor.bytes, nameStart, nameEnd) !== 0) continue
        search.records.push({ ...cursor.record(), volumeId: volume.id })
        if (search.records.length >= 2 * needlesPerNameMax) search.records = newestFirst(search.records)
      }
      return false
    }
    try {
      // `visit` sees every record. As it wants none of them, the key map is never queried, and nothing is yielded.
      for await (const _none of currentNeedles(this.#scanContext(), volume, visit)) this.#throwIfClosed()
    } catch (error) {
      // The file of the log may have been closed during the scan.
      this.#throwIfClosed()
      throw error
    }
    hours.done()
  }

  #scanContext(): CurrentNeedlesContext {
    const { keyMap, volumes } = this.#context
    return { keyMap, damaged: volumes.damaged, throwIfStopped: () => this.#throwIfClosed() }
  }

  #throwIfClosed(): void {
    if (this.#closed) throw new StoreError('STORE_CLOSED', 'The store is closed')
  }
}

/** Of equal versions the one in the later location comes first, as everywhere. */
function newestFirst(records: readonly FoundRecord[]): FoundRecord[] {
  return records
    .toSorted(
      (one, other) =>
        Number(other.version - one.version) ||
        other.volumeId - one.volumeId ||
        other.offsetBytes - one.offsetBytes,
    )
    .slice(0, needlesPerNameMax)
}

// Finds all needles of a name, not only the newest, which is all that the key map knows. For that it reads the index logs. Searches
// that wait for another one are batched, so that restoring many blobs does not read the logs once for each.
import { randomBytes } from 'node:crypto'
import { StoreError } from '../../errors.js'
import { hashKeyBytes, NameHash } from '../key-map/name-hash.js'
import type { IndexCursor, IndexRecord } from '../volume/index-format.js'
import type { Volume } from '../volume/volume.js'
import { type LogScanContext, scanIndexLogs } from './scan-index-logs.js'
import { hourOf } from './volume-hours.js'

/** The oldest needles of a name that was written more often are not found. */
export const needlesPerNameMax = 1_000

export type VersionSearchContext = LogScanContext

export interface SearchedName {
  readonly name: Buffer
  /** Only versions of these times are wanted, in ms since 1970; both included. Others may be found, too. */
  readonly fromMs: number
  readonly toMs: number
  /** Finds only this version, however many newer ones there are. */
  readonly version?: bigint | undefined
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

  #search(searches: readonly Search[]): Promise<void> {
    const hash = new NameHash(randomBytes(hashKeyBytes))
    const keyOf = (bytes: Buffer, start: number, end: number) => {
      hash.hash(bytes, start, end)
      // V8 finds small integers in a map much faster than other numbers.
      return hash.low >>> 2
    }
    const lengths = new Set(searches.map(({ name }) => name.length))
    const byHash = new Map<number, Search[]>()
    for (const search of searches) {
      const key = keyOf(search.name, 0, search.name.length)
      const sameHash = byHash.get(key)
      if (sameHash === undefined) byHash.set(key, [search])
      else sameHash.push(search)
    }
    const visit = (cursor: IndexCursor) => {
      const { bytes, nameStart, nameEnd } = cursor
      const candidates = lengths.has(nameEnd - nameStart) && byHash.get(keyOf(bytes, nameStart, nameEnd))
      if (candidates) for (const search of candidates) collect(search, cursor)
      return false
    }
    const isWanted = (volume: Volume) =>
      searches.some(({ fromMs, toMs }) =>
        this.#context.hours.mayHold(volume, { fromHour: hourOf(fromMs), toHour: hourOf(toMs) }),
      )
    return scanIndexLogs(this.#context, { visit, isWanted, throwIfStopped: () => this.#throwIfClosed() })
  }

  #throwIfClosed(): void {
    if (this.#closed) throw new StoreError('STORE_CLOSED', 'The store is closed')
  }
}

function collect(search: Search, cursor: IndexCursor): void {
  if (search.name.compare(cursor.bytes, cursor.nameStart, cursor.nameEnd) !== 0) return
  const record = cursor.record()
  if (search.version !== undefined && search.version !== record.version) return
  search.records.push({ ...record, volumeId: cursor.volumeId })
  if (search.records.length >= 2 * needlesPerNameMax) search.records = newestFirst(search.records)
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

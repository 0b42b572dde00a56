// The name index on disk: a LevelDB with an entry for each name.
import { pendingAttributes } from '@backpack/protocol'
import type { ClassicLevel } from 'classic-level'
import { hasExpired } from '../engine/volume/blob-metadata.js'
import { compareRank } from '../engine/volume/blob-version.js'
import {
  IndexCursor,
  type IndexPiece,
  type IndexRecord,
  isErased,
  recordsOf,
} from '../engine/volume/index-format.js'
import { isUnread, mayHaveAttributes } from './listed-attributes.js'
import {
  decodeEntry,
  encodeEntry,
  entryOf,
  isListed,
  keyOf,
  keySpaces,
  type NameEntry,
} from './name-entry.js'
import { PendingRanges, type VolumeRange } from './pending-ranges.js'
import { RecentDeletes } from './recent-deletes.js'
import { type Batch, Checkpoints, type Mark } from '../indexes/checkpoints.js'

export type NameDatabase = ClassicLevel<Buffer, Buffer>

interface TableState {
  /** No entry has a higher version. A needle that has one needs no lookup of the existing entry. */
  readonly versionMax: string
  /** No entry among the expired ones has a later expiry. 0 if there are none. */
  readonly expiredToSeconds: number
  /** See PendingRanges. */
  readonly pendingTotal?: number
}

/** The attributes of the needles in a range. */
export interface ReadAttributes {
  readonly range: VolumeRange
  /** Their index records, in format 2. */
  readonly records: Buffer
  readonly attributes: readonly string[]
}

interface WriteOptions {
  readonly marks?: readonly (readonly [number, Mark])[]
  readonly versionMax?: bigint
}

interface Change {
  readonly record: IndexRecord
  readonly entry: NameEntry
  readonly revives: boolean
}

/** Returns the attributes of these needles, or of the first ones if all would take too long. */
export type AttributesReader = (records: readonly IndexRecord[]) => Promise<readonly string[]>

const writeBufferBytesMax = 32 * 1024 * 1024

export class NameTable {
  readonly checkpoints: Checkpoints
  readonly database: NameDatabase
  readonly pending: PendingRanges
  readonly recentDeletes = new RecentDeletes()
  /** False until a name is deleted. Listings then need not search for hidden entries. */
  mayHaveHidden = false
  #versionMax: bigint
  #expiredToSeconds: number

  private constructor(checkpoints: Checkpoints) {
    this.checkpoints = checkpoints
    this.database = checkpoints.database as NameDatabase
    const { versionMax, expiredToSeconds, pendingTotal = 0 } = checkpoints.state as TableState
    this.pending = new PendingRanges(pendingTotal)
    this.#versionMax = BigInt(versionMax)
    this.#expiredToSeconds = expiredToSeconds
  }

  /** `logBytes` is the size of all index logs. Throws the errors of LevelDB, and IndexDamaged. */
  static async open(Level: typeof ClassicLevel, path: string, logBytes = 0): Promise<NameTable> {
    const state: TableState = { versionMax: '0', expiredToSeconds: 0 }
    const layout = { encoding: 'buffer', writeBufferBytesMax, state } as const
    const table = new NameTable(await Checkpoints.open({ Level, path, logBytes }, layout))
    try {
      const hidden = { gte: Buffer.of(keySpaces.hidden), lt: Buffer.of(keySpaces.hidden + 1), limit: 1 }
      table.mayHaveHidden = (await table.database.keys(hidden).all()).length > 0
      await table.pending.load(table.checkpoints)
      return table
    } catch (error) {
      await table.database.close()
      throw error
    }
  }

  get expiredToSeconds(): number {
    return this.#expiredToSeconds
  }

  /** Applies some records of the volume's index log, and the mark after them. The attributes that `read` leaves out become pending. */
  async apply(piece: IndexPiece, volumeId: number, mark: Mark, read?: AttributesReader): Promise<void> {
    const changed = new Map<string, Change>()
    let versionMax = this.#versionMax
    const records = recordsIn(piece)
    const texts = records.map(({ name }) => name.toString('latin1'))
    const { seenNames } = this.checkpoints
    const stored = await this.#findAll(
      records.filter(
        ({ version }, at) => seenNames?.add(texts[at] as string) !== true && version <= this.#versionMax,
      ),
    )
    for (const [at, record] of records.entries()) {
      const { version } = record
      const text = texts[at] as string
      const present = changed.get(text)?.entry ?? stored.get(record)
      const entry = entryOf(record, volumeId)
      if (version > versionMax) versionMax = version
      if (present !== undefined && !replaces(entry, present)) continue
      const revives = present !== undefined && isListed(entry) && !isListed(present)
      if (!isListed(entry) || hasExpired(entry.expirySeconds)) this.recentDeletes.note(text)
      if (!isListed(entry)) this.mayHaveHidden = true
      changed.set(text, { record, entry, revives })
    }
    const unread = read === undefined ? [] : await setAttributes([...changed.values()], read)
    const batch = this.checkpoints.database.batch()
    if (unread.length > 0) this.pending.add(batch, { ...rangeOf(unread), volumeId, entries: unread.length })
    for (const {
      record: { name },
      entry,
      revives,
    } of changed.values()) {
      const key = keyOf(isListed(entry) ? keySpaces.listed : keySpaces.hidden, name)
      batch.put(key, encodeEntry(key, entry))
      if (!isListed(entry)) batch.del(keyOf(keySpaces.listed, name))
      else if (revives) batch.del(keyOf(keySpaces.hidden, name))
      if (!isListed(entry) && this.#expiredToSeconds !== 0) batch.del(keyOf(keySpaces.expired, name))
    }
    await this.#write(batch, { marks: [[volumeId, mark]], versionMax })
  }

  /** Completes the entries that still belong to these needles. */
  async addAttributes({ range, records: bytes, attributes }: ReadAttributes): Promise<void> {
    const records = recordsOf({ format: 2, bytes, start: 0, count: attributes.length })
    const batch = this.checkpoints.database.batch()
    for (const space of [keySpaces.listed, keySpaces.expired]) {
      if (space === keySpaces.expired && this.#expiredToSeconds === 0) continue
      const keys = records.map(({ name }) => keyOf(space, name))
      const values = await this.database.getMany(keys)
      for (const [at, key] of keys.entries()) {
        const value = values[at]
        const entry = value && decodeEntry(key, value)
        if (entry && isUnread(entry.attributes) && compareRank(entry, records[at] as IndexRecord) === 0)
          batch.put(key, encodeEntry(key, { ...entry, attributes: attributes[at] as string }))
      }
    }
    this.pending.remove(batch, range)
    await this.#write(batch)
  }

  /** Takes those of these listed entries that have expired out of listings. They must be the current ones. */
  async moveExpired(entries: readonly (readonly [Buffer, Buffer])[]): Promise<void> {
    const batch = this.checkpoints.database.batch()
    for (const [listedKey, value] of entries) {
      const entry = decodeEntry(listedKey, value)
      if (!hasExpired(entry.expirySeconds)) continue
      const key = keyOf(keySpaces.expired, listedKey.subarray(1))
      batch.del(listedKey).put(key, encodeEntry(key, entry))
      this.#expiredToSeconds = Math.max(this.#expiredToSeconds, entry.expirySeconds)
    }
    await this.#write(batch)
  }

  /** Lists those of these expired entries again that have not expired now. They must be the current ones. Returns the latest expiry of the rest. */
  async restoreExpired(entries: readonly (readonly [Buffer, Buffer])[]): Promise<number> {
    const listed = await this.database.getMany(
      entries.map(([key]) => keyOf(keySpaces.listed, key.subarray(1))),
    )
    const batch = this.checkpoints.database.batch()
    let latestSeconds = 0
    for (const [at, [expiredKey, value]] of entries.entries()) {
      const entry = decodeEntry(expiredKey, value)
      if (hasExpired(entry.expirySeconds)) {
        latestSeconds = Math.max(latestSeconds, entry.expirySeconds)
        continue
      }
      const key = keyOf(keySpaces.listed, expiredKey.subarray(1))
      batch.del(expiredKey)
      // A listed entry of the name is a later upload.
      if (listed[at] === undefined) batch.put(key, encodeEntry(key, entry))
    }
    await this.#write(batch)
    return latestSeconds
  }

  /** Call it when restoreExpired() has seen all expired entries. */
  async noteRestored(latestSeconds: number): Promise<void> {
    this.#expiredToSeconds = latestSeconds
    await this.#write(this.checkpoints.database.batch())
  }

  /** Forgets the tombstones that are only in this piece of a volume that is about to be removed. All its records must have been applied. */
  async forgetHidden(piece: IndexPiece, volumeId: number): Promise<void> {
    const keys = recordsIn(piece)
      .filter((record) => !isListed(entryOf(record, volumeId)))
      .map(({ name }) => keyOf(keySpaces.hidden, name))
    const values = await this.database.getMany(keys)
    const batch = this.checkpoints.database.batch()
    for (const [at, hidden] of keys.entries()) {
      const value = values[at]
      if (value !== undefined && decodeEntry(hidden, value).volumeId === volumeId) batch.del(hidden)
    }
    if (batch.length > 0) await this.#write(batch)
    else await batch.close()
  }

  /** Returns the newest entry for the name of each record. A synchronous lookup would make all indexes wait for this disk. */
  async #findAll(records: readonly IndexRecord[]): Promise<Map<IndexRecord, NameEntry>> {
    const newest = new Map<IndexRecord, NameEntry>()
    for (const space of [keySpaces.hidden, keySpaces.listed, keySpaces.expired]) {
      if (space === keySpaces.hidden && !this.mayHaveHidden) continue
      if (space === keySpaces.expired && this.#expiredToSeconds === 0) continue
      const keys = records.map(({ name }) => keyOf(space, name))
      const values = await this.database.getMany(keys)
      for (const [at, record] of records.entries()) {
        const value = values[at]
        if (value === undefined) continue
        const [entry, known] = [decodeEntry(keys[at] as Buffer, value), newest.get(record)]
        if (known === undefined || compareRank(entry, known) > 0) newest.set(record, entry)
      }
    }
    return newest
  }

  async #write(
    batch: Batch,
    { marks = [], versionMax = this.#versionMax }: WriteOptions = {},
  ): Promise<void> {
    const state: TableState = {
      versionMax: String(versionMax),
      expiredToSeconds: this.#expiredToSeconds,
      pendingTotal: this.pending.total,
    }
    await this.checkpoints.write(batch, { marks, state })
    this.#versionMax = versionMax
  }
}

/** Returns the changes whose needles were not read. */
async function setAttributes(changes: readonly Change[], read: AttributesReader): Promise<Change[]> {
  const wanted = changes.filter(({ record, entry }) => isListed(entry) && mayHaveAttributes(record))
  const found = wanted.length === 0 ? [] : await read(wanted.map(({ record }) => record))
  for (const [at, change] of wanted.entries()) change.entry.attributes = found[at] ?? pendingAttributes
  return wanted.slice(found.length)
}

function rangeOf(changes: readonly Change[]): Omit<VolumeRange, 'volumeId'> {
  const range = { fromBytes: Number.POSITIVE_INFINITY, toBytes: 0 }
  for (const { record } of changes) {
    range.fromBytes = Math.min(range.fromBytes, record.offsetBytes)
    range.toBytes = Math.max(range.toBytes, record.offsetBytes + record.lengthBytes)
  }
  return range
}

/** A tombstone that compaction has moved is noted in its new volume. Unread attributes are read from the new copy of a photo. */
function replaces(entry: NameEntry, present: NameEntry): boolean {
  const order = compareRank(entry, present)
  return order > 0 || (order === 0 && (entry.volumeId > present.volumeId || isUnread(present.attributes)))
}

/** Omits damage and erased needles. */
function recordsIn(piece: IndexPiece): IndexRecord[] {
  const records: IndexRecord[] = []
  new IndexCursor().visitAll(piece, (cursor) => {
    if (!cursor.damage && !isErased(cursor)) records.push(cursor.record())
  })
  return records
}

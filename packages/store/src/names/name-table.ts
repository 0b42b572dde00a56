// The name index on disk: a LevelDB with an entry for each name, and with how far each index log was read. Both change together, and the
// writes form a chain, so after a crash it is as it was at some moment, or does not open.
import { closeToOthers } from '@backpack/system'
import type { ClassicLevel } from 'classic-level'
import fs from 'node:fs/promises'
import { join } from 'node:path'
import { hasExpired } from '../engine/volume/blob-metadata.js'
import { compareRank } from '../engine/volume/blob-version.js'
import { IndexCursor, type IndexPiece, type IndexRecord, isErased } from '../engine/volume/index-format.js'
import { mayHaveAttributes } from './listed-attributes.js'
import {
  decodeEntry,
  decodeJson,
  encodeEntry,
  encodeJson,
  entryOf,
  isListed,
  keyOf,
  keySpaces,
  type NameEntry,
  NameIndexDamaged,
} from './name-entry.js'
import { RecentDeletes } from './recent-deletes.js'
import { removeStaleLock } from './stale-lock.js'

export type NameDatabase = ClassicLevel<Buffer, Buffer>

/** How far the index log of a volume was read. */
export interface Mark {
  /** A different value means that it is a different volume, or a copy. */
  readonly identity: string
  /** All needles before this offset in the volume are in the index. */
  readonly coversToBytes: number
}

interface TableState {
  /** No entry has a higher version. A needle that has one needs no lookup of the existing entry. */
  readonly versionMax: string
  /** The highest id of all volumes that the index has known. */
  readonly volumeIdMax: number
  /** No entry among the expired ones has a later expiry. 0 if there are none. */
  readonly expiredToSeconds: number
}

type NameBatch = ReturnType<NameDatabase['batch']>

interface WriteOptions {
  readonly marks?: readonly (readonly [number, Mark])[]
  readonly versionMax?: bigint
  readonly sync?: boolean
}

interface Change {
  readonly record: IndexRecord
  entry: NameEntry
  readonly revives: boolean
}

/** Returns the attributes of these needles, or of the first ones if all would take too long. */
export type AttributesReader = (records: readonly IndexRecord[]) => Promise<readonly string[]>

/** With names in random order, LevelDB rewrites each entry many times, and less often if it writes more of them at once. */
const writeBufferBytes = { min: 4 * 1024 * 1024, max: 64 * 1024 * 1024, share: 1 / 16 }
const stateKey = Buffer.of(keySpaces.state)

export class NameTable {
  readonly database: NameDatabase
  readonly marks = new Map<number, Mark>()
  readonly recentDeletes = new RecentDeletes()
  /** False until a name is deleted. Listings then need not search for hidden entries. */
  mayHaveHidden = false
  #versionMax = 0n
  #volumeIdMax = 0
  #expiredToSeconds = 0
  #lastWrite = 0n

  private constructor(database: NameDatabase) {
    this.database = database
  }

  /** `logBytes` is the size of all index logs. Throws the errors of LevelDB, and NameIndexDamaged. */
  static async open(Level: typeof ClassicLevel, path: string, logBytes = 0): Promise<NameTable> {
    const { min, max, share } = writeBufferBytes
    const writeBufferSize = Math.min(max, Math.max(min, Math.round(logBytes * share)))
    const database: NameDatabase = new Level(path, {
      keyEncoding: 'buffer',
      valueEncoding: 'buffer',
      writeBufferSize,
    })
    await database.open().catch(async (error: Error) => {
      if ((error.cause as { code?: unknown } | undefined)?.code !== 'LEVEL_LOCKED') throw error
      await removeStaleLock(join(path, 'LOCK'))
      await database.open()
    })
    const table = new NameTable(database)
    try {
      // LevelDB follows the umask, which a library must not change. The directory protects the files that it creates later.
      await Promise.all(['.', ...(await fs.readdir(path))].map((name) => closeToOthers(join(path, name))))
      await table.#readState()
      return table
    } catch (error) {
      await database.close()
      throw error
    }
  }

  async #readState(): Promise<void> {
    const state = await this.database.get(stateKey)
    if (state !== undefined) {
      await this.#readChain()
      const { versionMax, volumeIdMax, expiredToSeconds } = decodeJson(stateKey, state) as TableState
      this.#versionMax = BigInt(versionMax)
      this.#volumeIdMax = volumeIdMax
      this.#expiredToSeconds = expiredToSeconds
    }
    const hidden = { gte: Buffer.of(keySpaces.hidden), lt: Buffer.of(keySpaces.hidden + 1), limit: 1 }
    this.mayHaveHidden = (await this.database.keys(hidden).all()).length > 0
    const space = { gte: Buffer.of(keySpaces.mark), lt: Buffer.of(keySpaces.mark + 1) }
    for await (const [key, value] of this.database.iterator(space))
      this.marks.set(key.readUInt32BE(1), decodeJson(key, value) as Mark)
  }

  /**
   * LevelDB's recovery drops what it cannot read of its log, and continues with later writes. Each write deletes the number of the one
   * before, so a gap leaves a number behind permanently. A gap at the beginning takes the number 0 with it.
   */
  async #readChain(): Promise<void> {
    const space = { gte: Buffer.of(keySpaces.write), lt: Buffer.of(keySpaces.write + 1) }
    const [first, last, extra] = await this.database.keys({ ...space, limit: 3 }).all()
    if (first?.equals(writeKey(0n)) !== true || last?.length !== first.length || extra !== undefined)
      throw new NameIndexDamaged('The name index has lost a write')
    this.#lastWrite = last.readBigUInt64BE(1)
  }

  get expiredToSeconds(): number {
    return this.#expiredToSeconds
  }

  get volumeIdMax(): number {
    return this.#volumeIdMax
  }

  /** Notes volumes of which nothing was read yet. So the index knows later that they are missing. */
  async addVolumes(volumes: readonly { id: number; identity: string }[]): Promise<void> {
    if (volumes.length === 0) return
    const marks = volumes.map(({ id, identity }) => [id, { identity, coversToBytes: 0 }] as const)
    await this.#write(this.database.batch(), { marks })
  }

  /**
   * Applies some records of the volume's index log, and the mark after them. Returns false if `read` has left needles out. Then the
   * mark stays, and the next call with this piece does the rest.
   */
  async apply(piece: IndexPiece, volumeId: number, mark: Mark, read?: AttributesReader): Promise<boolean> {
    const changed = new Map<string, Change>()
    let versionMax = this.#versionMax
    const records = recordsIn(piece)
    const stored = await this.#findAll(records.filter(({ version }) => version <= this.#versionMax))
    for (const record of records) {
      const { name, version } = record
      const text = name.toString('latin1')
      const present = changed.get(text)?.entry ?? stored.get(record)
      const entry = entryOf(record, volumeId)
      if (version > versionMax) versionMax = version
      if (present !== undefined && !replaces(entry, present)) continue
      const revives = present !== undefined && isListed(entry) && !isListed(present)
      if (!isListed(entry) || hasExpired(entry.expirySeconds)) this.recentDeletes.note(text)
      if (!isListed(entry)) this.mayHaveHidden = true
      changed.set(text, { record, entry, revives })
    }
    const unread = read === undefined ? [] : await addAttributes([...changed.values()], read)
    for (const { record } of unread) changed.delete(record.name.toString('latin1'))
    const batch = this.database.batch()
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
    const isWhole = unread.length === 0
    await this.#write(batch, { marks: isWhole ? [[volumeId, mark]] : [], versionMax })
    return isWhole
  }

  /** Takes those of these listed entries that have expired out of listings. They must be the current ones. */
  async moveExpired(entries: readonly (readonly [Buffer, Buffer])[]): Promise<void> {
    const batch = this.database.batch()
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
    const batch = this.database.batch()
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
    await this.#write(this.database.batch())
  }

  /** Forgets the tombstones that are only in this piece of a volume that is about to be removed. All its records must have been applied. */
  async forgetHidden(piece: IndexPiece, volumeId: number): Promise<void> {
    const keys = recordsIn(piece)
      .filter((record) => !isListed(entryOf(record, volumeId)))
      .map(({ name }) => keyOf(keySpaces.hidden, name))
    const values = await this.database.getMany(keys)
    const batch = this.database.batch()
    for (const [at, hidden] of keys.entries()) {
      const value = values[at]
      if (value !== undefined && decodeEntry(hidden, value).volumeId === volumeId) batch.del(hidden)
    }
    if (batch.length > 0) await this.#write(batch)
    else await batch.close()
  }

  /** Call it after forgetHidden() for all pieces of the volume. When it resolves, both are durable. */
  async forgetVolume(volumeId: number): Promise<void> {
    await this.#write(this.database.batch().del(markKey(volumeId)), { sync: true })
    this.marks.delete(volumeId)
  }

  /** Returns the newest entry for the name of each record. A synchronous lookup would make all indexes wait for this disk. */
  async #findAll(records: readonly IndexRecord[]): Promise<Map<IndexRecord, NameEntry>> {
    const newest = new Map<IndexRecord, NameEntry>()
    for (const space of [keySpaces.hidden, keySpaces.listed, keySpaces.expired]) {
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

  /** Every change goes through here, one at a time. */
  async #write(batch: NameBatch, options: WriteOptions = {}): Promise<void> {
    const { marks = [], versionMax = this.#versionMax, sync = false } = options
    const volumeIdMax = Math.max(this.#volumeIdMax, ...marks.map(([id]) => id))
    const state: TableState = {
      versionMax: String(versionMax),
      volumeIdMax,
      expiredToSeconds: this.#expiredToSeconds,
    }
    for (const [id, mark] of marks) batch.put(markKey(id), encodeJson(markKey(id), mark))
    batch.put(stateKey, encodeJson(stateKey, state))
    if (this.#lastWrite === 0n) batch.put(writeKey(0n), Buffer.alloc(0))
    else batch.del(writeKey(this.#lastWrite))
    batch.put(writeKey(this.#lastWrite + 1n), Buffer.alloc(0))
    await batch.write({ sync })
    this.#lastWrite++
    this.#versionMax = versionMax
    this.#volumeIdMax = volumeIdMax
    for (const [id, mark] of marks) this.marks.set(id, mark)
  }
}

/** Returns the changes whose needles were not read. */
async function addAttributes(changes: readonly Change[], read: AttributesReader): Promise<Change[]> {
  const wanted = changes.filter(({ record, entry }) => isListed(entry) && mayHaveAttributes(record))
  const found = wanted.length === 0 ? [] : await read(wanted.map(({ record }) => record))
  for (const [at, attributes] of found.entries()) {
    const change = wanted[at] as Change
    change.entry = { ...change.entry, attributes }
  }
  return wanted.slice(found.length)
}

/** A tombstone that compaction has moved is noted in its new volume. */
function replaces(entry: NameEntry, present: NameEntry): boolean {
  const order = compareRank(entry, present)
  return order > 0 || (order === 0 && entry.volumeId > present.volumeId)
}

/** Omits damage and erased needles. */
function recordsIn(piece: IndexPiece): IndexRecord[] {
  const records: IndexRecord[] = []
  new IndexCursor().visitAll(piece, (cursor) => {
    if (!cursor.damage && !isErased(cursor)) records.push(cursor.record())
  })
  return records
}

function writeKey(number: bigint): Buffer {
  const key = Buffer.alloc(9, keySpaces.write)
  key.writeBigUInt64BE(number, 1)
  return key
}

function markKey(volumeId: number): Buffer {
  const key = Buffer.of(keySpaces.mark, 0, 0, 0, 0)
  key.writeUInt32BE(volumeId, 1)
  return key
}

// Opens the LevelDB of an index, and records in it how far each index log was read. The entries and those marks change together, and the
// writes form a chain. So after a crash, the index is as it was at some moment, or does not open.
import { closeToOthers } from '@backpack/system'
import type { ClassicLevel } from 'classic-level'
import fs from 'node:fs/promises'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { SeenNames } from './seen-names.js'
import { removeStaleLock } from './stale-lock.js'

/** The first byte of the keys. */
const keySpaces = {
  /** How far the index log of a volume was read. */
  mark: 0x4d,
  state: 0x53,
  /** The numbers of the first and the last write. Any other number shows that a write was lost. */
  write: 0x57,
} as const
/** With names in random order, LevelDB rewrites each entry many times, and less often if it writes more of them at once. */
const writeBufferBytes = { min: 4 * 1024 * 1024, share: 1 / 16 }
/** An open table of 2 MB takes about 100 KB of memory. LevelDB's default is 1,000 for each index. */
const maxOpenFiles = 400
const stateKey = Buffer.of(keySpaces.state)
const checksumBytes = 4
/** For a key that needs no value. classic-level 3.0 never frees its copy of an empty one, which would cost 32 bytes for each photo. */
export const noValue = '-'
export const binary = { keyEncoding: 'buffer', valueEncoding: 'buffer' } as const

type Database = ClassicLevel<Buffer | string, Buffer | string>
export type Batch = ReturnType<Database['batch']>

/** How far the index log of a volume was read. */
export interface Mark {
  /** A different value means that it is a different volume, or a copy. */
  readonly identity: string
  /** All needles before this offset in the volume are in the index. */
  readonly coversToBytes: number
}

export interface DatabaseOptions {
  readonly Level: typeof ClassicLevel
  readonly path: string
  /** The size of all index logs. */
  readonly logBytes: number
}

interface DatabaseLayout {
  /** The default encoding of keys and values. */
  readonly encoding: 'buffer' | 'utf8'
  readonly writeBufferBytesMax: number
  /** The `state` of a new index. */
  readonly state: object
}

interface WriteOptions {
  readonly marks?: readonly (readonly [number, Mark])[]
  readonly state?: object
  readonly sync?: boolean
}

/** LevelDB does not verify what it reads. */
export class IndexDamaged extends Error {
  override readonly name = 'IndexDamaged'
}

export class Checkpoints {
  readonly database: Database
  readonly marks = new Map<number, Mark>()
  /** Set from the creation of the index until it has caught up or is closed. Every name that gets an entry must be added. */
  seenNames: SeenNames | undefined
  #state: { readonly volumeIdMax: number }
  #lastWrite = 0n

  private constructor(database: Database, state: object) {
    this.database = database
    this.#state = { ...state, volumeIdMax: 0 }
  }

  /** Throws the errors of LevelDB, and IndexDamaged. */
  static async open(
    { Level, path, logBytes }: DatabaseOptions,
    { encoding, writeBufferBytesMax, state }: DatabaseLayout,
  ): Promise<Checkpoints> {
    const { min, share } = writeBufferBytes
    const writeBufferSize = Math.min(writeBufferBytesMax, Math.max(min, Math.round(logBytes * share)))
    const database: Database = new Level(path, {
      keyEncoding: encoding,
      valueEncoding: encoding,
      writeBufferSize,
      maxOpenFiles,
    })
    await database.open().catch(async (error: Error) => {
      if ((error.cause as { code?: unknown } | undefined)?.code !== 'LEVEL_LOCKED') throw error
      await removeStaleLock(join(path, 'LOCK'))
      await database.open()
    })
    const checkpoints = new Checkpoints(database, state)
    try {
      // LevelDB follows the umask, which a library must not change. The directory protects the files that it creates later.
      await Promise.all(['.', ...(await fs.readdir(path))].map((name) => closeToOthers(join(path, name))))
      await checkpoints.#read()
      if (checkpoints.#lastWrite === 0n) checkpoints.seenNames = new SeenNames(logBytes)
      return checkpoints
    } catch (error) {
      await database.close()
      throw error
    }
  }

  /** The fields that the index has saved with its last write. */
  get state(): object {
    return this.#state
  }

  /** The highest id of all volumes that the index has known. */
  get volumeIdMax(): number {
    return this.#state.volumeIdMax
  }

  /** Notes volumes of which nothing was read yet. So the index knows later that they are missing. */
  async addVolumes(volumes: readonly { id: number; identity: string }[]): Promise<void> {
    if (volumes.length === 0) return
    const marks = volumes.map(({ id, identity }) => [id, { identity, coversToBytes: 0 }] as const)
    await this.write(this.database.batch(), { marks })
  }

  /** When it resolves, all earlier writes are durable too. */
  async forgetVolume(volumeId: number): Promise<void> {
    await this.write(this.database.batch().del(markKey(volumeId), binary), { sync: true })
    this.marks.delete(volumeId)
  }

  /** Every change goes through here, one at a time. */
  async write(batch: Batch, { marks = [], state: fields, sync = false }: WriteOptions = {}): Promise<void> {
    const volumeIdMax = Math.max(this.volumeIdMax, ...marks.map(([id]) => id))
    const state = { ...this.#state, ...fields, volumeIdMax }
    for (const [id, mark] of marks) batch.put(markKey(id), encodeJson(markKey(id), mark), binary)
    batch.put(stateKey, encodeJson(stateKey, state), binary)
    if (this.#lastWrite === 0n) batch.put(writeKey(0n), noValue, binary)
    else batch.del(writeKey(this.#lastWrite), binary)
    batch.put(writeKey(this.#lastWrite + 1n), noValue, binary)
    await batch.write({ sync })
    this.#lastWrite++
    this.#state = state
    for (const [id, mark] of marks) this.marks.set(id, mark)
  }

  async #read(): Promise<void> {
    const state = await this.database.get<Buffer, Buffer>(stateKey, binary)
    if (state !== undefined) {
      await this.#readChain()
      this.#state = decodeJson(stateKey, state) as { volumeIdMax: number }
    }
    const marks = { ...rangeOf(keySpaces.mark), gte: markKey(1) }
    for await (const [key, value] of this.database.iterator<Buffer, Buffer>(marks))
      this.marks.set(key.readUInt32BE(1), decodeJson(key, value) as Mark)
  }

  /**
   * LevelDB's recovery drops what it cannot read of its log, and continues with later writes. Each write deletes the number of the one
   * before, so a gap leaves a number behind permanently. A gap at the beginning takes the number 0 with it.
   */
  async #readChain(): Promise<void> {
    const [first, last, extra] = await this.database
      .keys<Buffer>({ ...rangeOf(keySpaces.write), limit: 3 })
      .all()
    if (first?.equals(writeKey(0n)) !== true || last?.length !== first.length || extra !== undefined)
      throw new IndexDamaged('The index has lost a write')
    this.#lastWrite = last.readBigUInt64BE(1)
  }
}

function rangeOf(space: number): { gte: Buffer; lt: Buffer } & typeof binary {
  return { gte: Buffer.of(space), lt: Buffer.of(space + 1), ...binary }
}

function writeKey(number: bigint): Buffer {
  const key = Buffer.alloc(9, keySpaces.write)
  key.writeBigUInt64BE(number, 1)
  return key
}

/** No volume has the id 0. An index may use the keys that begin like its mark. */
export function markKey(volumeId: number): Buffer {
  const key = Buffer.of(keySpaces.mark, 0, 0, 0, 0)
  key.writeUInt32BE(volumeId, 1)
  return key
}

export function encodeJson(key: Buffer, value: object): Buffer {
  const bytes = Buffer.from(`${JSON.stringify(value)}    `)
  const end = bytes.length - checksumBytes
  bytes.writeUInt32BE(crc32(bytes.subarray(0, end), crc32(key)), end)
  return bytes
}

/** Throws IndexDamaged. */
export function decodeJson(key: Buffer, bytes: Buffer): unknown {
  const end = bytes.length - checksumBytes
  if (end < 0 || crc32(bytes.subarray(0, end), crc32(key)) !== bytes.readUInt32BE(end))
    throw new IndexDamaged('The index is damaged')
  return JSON.parse(bytes.toString('utf8', 0, end))
}

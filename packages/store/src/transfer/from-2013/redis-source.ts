// Imports the blobs to which the Redis of a 2013 store points. Its clients could read exactly these.
import { rejectionOf, showBytes, type Source, type SourceEntry } from '@backpack/transfer'
import {
  type DataFiles2013,
  decodeRawName,
  isLater,
  type Blob2013,
  entryOf,
  originOf,
  refuseCollision,
  type Location2013,
  parseLocation,
} from './data-files.js'
import { showAddress } from '@backpack/protocol'
import { explainRedisError, type RedisAccess, redisLogin } from '@backpack/system'
import { Redis } from 'ioredis'
import { StoreError } from '../../errors.js'

const commandTimeoutMs = 10_000
const connectTimeoutMs = 5_000
const keysPerScan = 1_000
const filesKey = 'files'
/** Keys of the 2013 store that are not names. */
const ownKeys = new Set([filesKey, 'files_counter'])

interface IndexEntry2013 {
  /** The raw name, which is also the key. */
  readonly raw: Buffer
  /** Undefined if the value is not a location. The key may belong to another program, or the store used its own serialisers. */
  readonly location: Location2013 | undefined
}

export class RedisSource2013 implements Source {
  readonly unit = 'blobs'
  readonly #files: DataFiles2013
  readonly #index: RedisIndex2013

  /** Takes ownership of the files and the index: close() closes them. */
  constructor(files: DataFiles2013, index: RedisIndex2013) {
    this.#files = files
    this.#index = index
  }

  measure(): Promise<number> {
    return this.#index.size()
  }

  async *entries(): AsyncGenerator<SourceEntry, void, undefined> {
    const winners = await this.#findWinners()
    for await (const { raw, location } of this.#index.entries()) {
      if (location === undefined) {
        yield rejectionOf(showBytes(raw), 'its value in Redis is not of the form file:offset:length')
        continue
      }
      const blob = { raw, location }
      const winner = winners.get(decodeRawName(raw) ?? '')
      if (winner === undefined || winner.raw.equals(raw)) yield entryOf(blob, this.#files)
      else yield refuseCollision(blob, originOf(winner))
    }
  }

  /**
   * Two raw names can decode to the same name only if one of them has a percent sign. For each name that results from such a raw
   * name, this returns the latest blob. All these blobs are held in memory, without their data.
   */
  async #findWinners(): Promise<Map<string, Blob2013>> {
    const winners = new Map<string, Blob2013>()
    for await (const { raw, location } of this.#index.entries('*%*')) {
      const name = decodeRawName(raw)
      if (name === undefined || location === undefined) continue
      const rival = winners.get(name) ?? (await this.#plain(name))
      const lost = rival !== undefined && isLater(rival.location, location)
      winners.set(name, lost ? rival : { raw, location })
    }
    return winners
  }

  /** Returns the blob whose raw name is the name itself. */
  async #plain(name: string): Promise<Blob2013 | undefined> {
    const raw = Buffer.from(name)
    return decodeRawName(raw) === name ? this.#index.find(raw) : undefined
  }

  async close(): Promise<void> {
    this.#index.close()
    await this.#files.close()
  }
}

/** Reads the index of a 2013 store from its Redis. It never writes there. */
export class RedisIndex2013 {
  readonly #redis: Redis
  readonly #address: string
  readonly #access: RedisAccess
  /** Why there is no connection. The command that fails does not report it. */
  #lastError: unknown

  private constructor(redis: Redis, address: string, access: RedisAccess) {
    this.#redis = redis
    this.#address = address
    this.#access = access
    redis.on('error', (error: unknown) => {
      this.#lastError = error
    })
  }

  /** Throws KEY_MAP_AWAY. Throws IMPORT_INVALID if this Redis does not list any data files of a 2013 store. */
  static async open(
    { host, port }: { host: string; port: number },
    access: RedisAccess = {},
  ): Promise<RedisIndex2013> {
    const address = showAddress({ host, port })
    const redis = new Redis({
      host,
      port,
      ...redisLogin(host, access),
      lazyConnect: true,
      connectTimeout: connectTimeoutMs,
      commandTimeout: commandTimeoutMs,
      maxRetriesPerRequest: 1,
      retryStrategy: () => null,
    })
    const index = new RedisIndex2013(redis, address, access)
    try {
      const files = await index.#query(() => redis.hgetall(filesKey))
      if (Object.keys(files).length > 0) return index
    } catch (error) {
      redis.disconnect()
      throw error
    }
    redis.disconnect()
    throw new StoreError(
      'IMPORT_INVALID',
      `Redis at ${address} has no hash "files": it does not belong to a 2013 store`,
    )
  }

  size(): Promise<number> {
    return this.#query(() => this.#redis.dbsize())
  }

  /** Yields every name and the location of its blob. A name may come twice. `match` is a Redis pattern. */
  async *entries(match = '*'): AsyncGenerator<IndexEntry2013, void, undefined> {
    let cursor = '0'
    do {
      const [next, found] = await this.#query(() =>
        this.#redis.scanBuffer(cursor, 'MATCH', match, 'COUNT', keysPerScan),
      )
      cursor = next.toString()
      const keys = found.filter((key) => !ownKeys.has(key.toString('latin1')))
      const values = await this.#values(keys)
      for (const [index, raw] of keys.entries()) {
        const value = values[index]
        // The key was deleted meanwhile, or its value is not a string.
        if (value === undefined || value === null) continue
        yield { raw, location: parseLocation(value.toString('latin1')) }
      }
    } while (cursor !== '0')
  }

  async find(raw: Buffer): Promise<Blob2013 | undefined> {
    const [value] = await this.#values([raw])
    const location =
      value === undefined || value === null ? undefined : parseLocation(value.toString('latin1'))
    return location === undefined ? undefined : { raw, location }
  }

  async #values(keys: readonly Buffer[]): Promise<(Buffer | null)[]> {
    return keys.length === 0 ? [] : this.#query(() => this.#redis.mgetBuffer([...keys]))
  }

  async #query<T>(command: () => Promise<T>): Promise<T> {
    try {
      return await command()
    } catch (error) {
      const { why, cause } = explainRedisError(this.#lastError ?? error, this.#access)
      throw new StoreError('KEY_MAP_AWAY', `Redis at ${this.#address} ${why}`, { cause })
    }
  }

  close(): void {
    this.#redis.disconnect()
  }
}

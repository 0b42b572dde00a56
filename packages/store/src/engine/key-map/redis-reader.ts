// The key map in Redis for a process that only reads a directory, perhaps while its daemon runs. It sends no command that writes.
import { StoreError } from '../../errors.js'
import type { RedisOptions } from '../options.js'
import { superblockBytes } from '../volume/superblock.js'
import type { KeyMap, KeyMapStats, LocationSource } from './key-map.js'
import { checkCodec, checkEviction, RedisConnection } from './redis-connection.js'
import { RedisCodec } from './redis-codec.js'
import { codecField, parseVolumeMarker } from './redis-marker.js'
import type { NeedleLocation } from '../volume/needle-location.js'

export class RedisReader implements KeyMap {
  readonly exact = true
  readonly #connection: RedisConnection
  readonly #codec: RedisCodec
  #ready = false
  /** The end of each volume when the directory was opened. This process cannot see more than that. */
  #ends: ReadonlyMap<number, number> = new Map()

  constructor(options: RedisOptions & { storeId: string }) {
    this.#codec = new RedisCodec(options, options.storeId)
    this.#connection = new RedisConnection(options, () => undefined)
  }

  async load(source: LocationSource): Promise<void> {
    this.#ends = source.ends()
    await this.#connection.connected()
    await checkEviction(this.#connection)
    const sample = await this.#connection.run((redis) => redis.hget(this.#codec.markerKey, codecField))
    checkCodec(this.#connection, this.#codec, sample ?? undefined)
    this.#ready = true
  }

  /**
   * Throws KEY_MAP_AWAY if Redis lags behind this directory. Starting the store on it solves this. Also throws KEY_MAP_AWAY if
   * the name was written after this process opened the directory.
   */
  async find(name: Buffer): Promise<NeedleLocation | undefined> {
    const volumeIds = [...this.#ends.keys()].map(String)
    const reply = await this.#connection.run((redis) =>
      redis
        .multi()
        .hmget(this.#codec.markerKey, codecField, ...volumeIds)
        .getBuffer(this.#codec.keyOf(name))
        .exec(),
    )
    const [fields, value] = (reply ?? []).map(([error, result]) => {
      if (error !== null) throw this.#connection.unreachable(`does not respond: ${error.message}`, error)
      return result
    }) as [(string | null)[], Buffer | null]
    if (!this.#isCurrent(volumeIds, fields)) {
      throw this.#connection.unreachable(
        'does not have all keys of this directory; open it again, as compaction may have moved blobs, or start the store on it once',
      )
    }
    const entry = value === null ? undefined : this.#codec.decode(value)
    if (entry !== undefined && entry.offsetBytes >= (this.#ends.get(entry.volumeId) ?? 0)) {
      throw this.#connection.unreachable(
        'knows a newer needle of this name than this process can see; open the store again',
      )
    }
    return entry
  }

  #isCurrent(volumeIds: readonly string[], [sample, ...fields]: readonly (string | null)[]): boolean {
    return (
      sample === this.#codec.sample &&
      volumeIds.every((volumeId, at) => {
        const endBytes = parseVolumeMarker(fields[at] ?? '')?.endBytes ?? superblockBytes
        return endBytes >= (this.#ends.get(Number(volumeId)) ?? 0)
      })
    )
  }

  publish(): Promise<void> {
    return Promise.reject(new StoreError('READ_ONLY', 'The store was opened read-only'))
  }

  ready(): boolean {
    return this.#ready
  }

  stats(): KeyMapStats {
    return { kind: 'redis', names: -1, tombstones: -1, memoryBytes: 0 }
  }

  close(): Promise<void> {
    this.#ready = false
    this.#connection.close()
    return Promise.resolve()
  }
}

// Reads and writes Redis for the process that owns the map. Every write sends the token that this process set last. A write that
// moves the marker also sets a new token. So a lookup that returns the expected token has seen everything that was published.
import { randomBytes } from 'node:crypto'
import type { StoreError } from '../../errors.js'
import { registryKey, type RedisCodec } from './redis-codec.js'
import { noWritesOf, type RedisConnection } from './redis-connection.js'
import { formatVolumeMarker, type Marker, parseMarker, type VolumeMarker } from './redis-marker.js'
import type { NeedleLocation } from '../volume/needle-location.js'

/** One script or command has at most this many keys, so that it does not block Redis for long. */
export const keysPerCommandMax = 500
/** Every location is shorter than this. So a value of this length is not a location. */
const valueBytesMax = 256

export interface Binding {
  readonly name: Buffer
  readonly entry: NeedleLocation
}

export interface FoundKey {
  readonly key: Buffer
  readonly value: Buffer
  readonly entry: NeedleLocation
}

export class RedisLedger {
  readonly #connection: RedisConnection
  readonly #codec: RedisCodec
  readonly #storeId: string
  readonly #process = randomBytes(8).toString('hex')
  #count = 0
  #token = ''
  /**
   * The counter in the token of the last acknowledged publication. A Redis with this token or a later one has everything that was
   * acknowledged. Infinity: it is unknown which Redis does.
   */
  #acknowledged = Number.POSITIVE_INFINITY

  constructor(connection: RedisConnection, codec: RedisCodec, storeId: string) {
    this.#connection = connection
    this.#codec = codec
    this.#storeId = storeId
  }

  /**
   * Takes over the map. From now on, commands with an older token have no effect. Throws KEY_MAP_AWAY, or KEY_MAP_REFUSED if the
   * keys belong to another store.
   */
  async claim(): Promise<Marker> {
    const { markerKey, tokenKey, filesKey, prefix } = this.#codec
    const token = this.#nextToken()
    const keys = [registryKey, tokenKey, markerKey, filesKey]
    const acknowledged = this.#acknowledged
    this.#acknowledged = Number.POSITIVE_INFINITY
    let reply: unknown
    try {
      reply = await this.#connection.runScript('claim', keys, [this.#storeId, prefix, token])
    } catch (error) {
      if (noWritesOf(error) !== undefined) this.#acknowledged = acknowledged
      throw error
    }
    const [outcome, ...details] = reply as [string, ...unknown[]]
    if (outcome === '2013') {
      throw this.#connection.refused(
        `holds the files of a 2013 store under ${JSON.stringify(filesKey)}; use --redis-prefix or another database`,
      )
    }
    if (outcome === 'taken') {
      const [otherId, otherPrefix] = details as [string, string]
      throw this.#connection.refused(
        `holds another store's keys: store ${otherId} has the prefix ${JSON.stringify(otherPrefix)}. Use ` +
          '--redis-prefix or another database; if that store no longer exists, empty the database',
      )
    }
    this.#token = token
    if (this.#countOf(details[1] as string) >= acknowledged) this.#acknowledged = acknowledged
    return parseMarker(details[0] as string[])
  }

  /** False until claim() has succeeded, and after takeAsIs() on a Redis that another process has filled. */
  get isOwner(): boolean {
    return this.#countOf(this.#token) >= 0
  }

  /**
   * Resumes from the current state of Redis, without a write. Throws KEY_MAP_AWAY if Redis lacks something that was acknowledged. Then
   * only claim() helps.
   */
  async resume(): Promise<Marker> {
    const { token, marker } = await this.#look()
    if (this.#countOf(token) < this.#acknowledged) throw this.#notAsLeft()
    this.#token = token
    return marker
  }

  /** Like resume(), for a Redis that may lack something. The caller must know what is missing. */
  async takeAsIs(): Promise<Marker> {
    const { token, marker } = await this.#look()
    this.#token = token
    this.#acknowledged = this.isOwner ? this.#countOf(token) : Number.POSITIVE_INFINITY
    return marker
  }

  async #look(): Promise<{ token: string; marker: Marker }> {
    const { markerKey, tokenKey } = this.#codec
    const reply = await this.#connection.runScript('look', [tokenKey, markerKey], [])
    const [token, fields] = reply as [string, string[]]
    return { token, marker: parseMarker(fields) }
  }

  /** Records that Redis is now up to date. */
  settle(): void {
    this.#acknowledged = this.#countOf(this.#token)
  }

  /** Returns the location of a name. `current` says whether this Redis has everything that was published. Throws KEY_MAP_AWAY. */
  async find(name: Buffer): Promise<{ entry: NeedleLocation | undefined; current: boolean }> {
    const expected = this.#token
    const acknowledged = this.#acknowledged
    const key = this.#codec.keyOf(name)
    const [value, token] = await this.#connection.run((redis) => redis.mgetBuffer(key, this.#codec.tokenKey))
    const found = token?.toString('latin1') ?? ''
    return {
      entry: value ? this.#codec.decode(value) : undefined,
      // The token is an earlier one after a publication that Redis refused.
      current: found === expected || this.#countOf(found) >= acknowledged,
    }
  }

  /**
   * Sends the bindings and then the marker of their volume. It sends everything before it returns, in the order of the calls. Throws
   * KEY_MAP_AWAY if Redis did not accept them.
   */
  async publish(bindings: readonly Binding[], volumeId: number, marker: VolumeMarker): Promise<void> {
    const { tokenKey, markerKey } = this.#codec
    const nextToken = this.#nextToken()
    const count = this.#count
    const keys = bindings.map(({ name }) => this.#codec.keyOf(name))
    const values = bindings.map(({ entry }) => this.#codec.encodeValue(entry))
    const markerArguments = [String(volumeId), formatVolumeMarker(marker)]
    const sent: Promise<unknown>[] = []
    for (let at = 0; at === 0 || at < keys.length; at += keysPerCommandMax) {
      const isLast = at + keysPerCommandMax >= keys.length
      sent.push(
        this.#connection.runScript(
          'publish',
          [tokenKey, markerKey, ...keys.slice(at, at + keysPerCommandMax)],
          [
            this.#token,
            isLast ? nextToken : '',
            ...markerArguments,
            ...values.slice(at, at + keysPerCommandMax),
          ],
        ),
      )
    }
    this.#token = nextToken
    await this.#allTaken(sent)
    this.#acknowledged = Math.max(this.#acknowledged, count)
  }

  /**
   * Deletes the marker, which records the progress of Redis. With `filling`, it starts a new marker for a Redis that is filled from
   * the beginning.
   */
  async resetMarker({ filling }: { filling: boolean }): Promise<void> {
    const { tokenKey, markerKey, sample } = this.#codec
    const args = [this.#token, filling ? sample : '']
    await this.#allTaken([this.#connection.runScript('resetMarker', [tokenKey, markerKey], args)])
  }

  /** Deletes the marker of a volume that is gone. */
  async forgetVolume(volumeId: number): Promise<void> {
    const { tokenKey, markerKey } = this.#codec
    const sent = this.#connection.runScript(
      'forgetVolume',
      [tokenKey, markerKey],
      [this.#token, String(volumeId)],
    )
    await this.#allTaken([sent])
  }

  /** Returns the present locations of names. There may be at most keysPerCommandMax names. */
  async findMany(names: readonly Buffer[]): Promise<(NeedleLocation | undefined)[]> {
    const keys = names.map((name) => this.#codec.keyOf(name))
    const values = await this.#connection.run((redis) => redis.mgetBuffer(keys))
    return values.map((value) => (value ? this.#codec.decode(value) : undefined))
  }

  /**
   * Yields every key with the prefix whose value could be a location, in pages. The map's own records and other types are left
   * out.
   */
  async *locations(): AsyncGenerator<readonly FoundKey[], void, undefined> {
    let cursor = '0'
    do {
      const [next, scanned] = await this.#connection.run((redis) =>
        redis.scanBuffer(cursor, 'MATCH', this.#codec.pattern, 'COUNT', keysPerCommandMax),
      )
      cursor = next.toString('latin1')
      for (let at = 0; at < scanned.length; at += keysPerCommandMax) {
        const keys = scanned.slice(at, at + keysPerCommandMax).filter((key) => !this.#codec.isOwn(key))
        if (keys.length > 0) yield await this.#readLocations(keys)
      }
    } while (cursor !== '0')
  }

  async #readLocations(keys: readonly Buffer[]): Promise<readonly FoundKey[]> {
    const values = await this.#connection.runScriptForBytes('peek', keys, [String(valueBytesMax)])
    return keys.flatMap((key, at) => {
      const value = values[at]
      if (!value || value.length === 0 || value.length === valueBytesMax) return []
      const entry = this.#codec.decode(value)
      return entry === undefined ? [] : [{ key, value, entry }]
    })
  }

  /** Deletes those keys that still have the values that were found. */
  async forget(found: readonly FoundKey[]): Promise<void> {
    if (found.length === 0) return
    const keys = [this.#codec.tokenKey, ...found.map(({ key }) => key)]
    const args = [this.#token, ...found.map(({ value }) => value)]
    await this.#allTaken([this.#connection.runScript('forget', keys, args)])
  }

  async #allTaken(sent: readonly Promise<unknown>[]): Promise<void> {
    const replies = await Promise.all(sent)
    if (replies.some((reply) => reply !== 1)) throw this.#notAsLeft()
  }

  #notAsLeft(): StoreError {
    return this.#connection.unreachable('was changed by another process')
  }

  /** -1 if another process set the token. */
  #countOf(token: string): number {
    return token.startsWith(`${this.#process}.`) ? Number(token.slice(this.#process.length + 1)) : -1
  }

  #nextToken(): string {
    return `${this.#process}.${++this.#count}`
  }
}

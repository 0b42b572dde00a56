// The key map in Redis, owned by the process that holds the lock of the directory. Lookups and publications must pass a gate. It is
// open only while this Redis has everything that was published. The gate shuts whenever that is uncertain. It opens again when the
// missing part of the volumes was replayed. While Redis can be read and refuses writes, the gate lets lookups through.
import { StoreError } from '../../errors.js'
import type { RedisOptions } from '../options.js'
import type { KeyMap, KeyMapStats, LocationSource, Publication, VolumePosition } from './key-map.js'
import { RedisCodec } from './redis-codec.js'
import { noWritesOf, RedisConnection } from './redis-connection.js'
import { RedisLedger } from './redis-ledger.js'
import { findMissing, type MissingKeys, type ReplayContext, synchronise } from './redis-replay.js'
import type { NeedleLocation } from '../volume/needle-location.js'
import { type DaemonLog, sleepUnlessAborted } from '@backpack/system'

const retryMs = 100
/** A Redis that refuses writes rarely recovers quickly. */
const refusedRetryMs = 500

export interface RedisKeyMapOptions extends RedisOptions {
  /** Unique per data directory. */
  readonly storeId: string
  readonly log: DaemonLog
}

export class RedisKeyMap implements KeyMap {
  readonly exact = true
  readonly #connection: RedisConnection
  readonly #codec: RedisCodec
  readonly #ledger: RedisLedger
  readonly #log: DaemonLog
  #gate: 'opening' | 'open' | 'lookups' | 'shut' | 'closed' = 'opening'
  /** Counts how often the gate was opened, also for lookups only. This keeps a stale reply from shutting it. */
  #opened = 0
  /** Why Redis rejects writes. */
  #writeFailure: unknown
  /** What Redis lacks while it rejects writes. */
  #missing: MissingKeys | undefined
  #source: LocationSource | undefined
  #reopening: Promise<void> | undefined
  readonly #closing = new AbortController()

  constructor(options: RedisKeyMapOptions) {
    this.#log = options.log
    this.#codec = new RedisCodec(options, options.storeId)
    this.#connection = new RedisConnection(options, (error) => this.#shut(this.#opened, error))
    this.#ledger = new RedisLedger(this.#connection, this.#codec, options.storeId)
  }

  /**
   * If Redis is read-only and lacks only a few keys, lookups work, and it catches up later. Throws KEY_MAP_AWAY (after the command
   * timeout if Redis does not respond), KEY_MAP_REFUSED and INVALID_OPTIONS.
   */
  async load(source: LocationSource): Promise<void> {
    if (!this.#codec.isSound()) {
      throw new StoreError('INVALID_OPTIONS', 'decodeValue does not return what encodeValue was given')
    }
    this.#source = source
    await this.#connection.connected()
    try {
      await this.#synchronise(source)
    } catch (error) {
      if (noWritesOf(error) === 'replica')
        throw this.#connection.refused('is a read-only replica; give the address of its primary', error)
      if (!(await this.#readAsIs(source, error))) throw error
      this.#reopening ??= this.#reopen()
    }
  }

  async find(name: Buffer): Promise<NeedleLocation | undefined> {
    if (!this.ready()) throw this.#notReady()
    const missing = this.#missing?.get(name.toString('latin1'))
    if (missing !== undefined) return missing
    const opened = this.#opened
    try {
      const { entry, current } = await this.#ledger.find(name)
      if (current) return entry
    } catch (error) {
      this.#shut(opened, error)
      throw error
    }
    this.#shut(opened)
    throw this.#notReady()
  }

  /** After KEY_MAP_AWAY, Redis may or may not have the publications. The replay before the gate opens again settles this. */
  publish(publications: readonly Publication[], position: VolumePosition): Promise<void> {
    return this.#publish(publications, publications.at(-1), position)
  }

  pass(old: readonly Publication[], position: VolumePosition): Promise<void> {
    return this.#publish([], old.at(-1), position)
  }

  async #publish(
    publications: readonly Publication[],
    last: Publication | undefined,
    position: VolumePosition,
  ): Promise<void> {
    this.requireWritable()
    if (this.#gate !== 'open') throw this.#notReady()
    const opened = this.#opened
    if (last === undefined) return
    const { volumeId, endBytes } = position
    try {
      await this.#ledger.publish(publications, volumeId, {
        endBytes,
        lastOffsetBytes: last.entry.offsetBytes,
        lastVersion: last.version,
      })
    } catch (error) {
      this.#shut(opened, error)
      throw error
    }
  }

  async forgetVolume(volumeId: number): Promise<void> {
    if (this.#gate !== 'open') throw this.#notReady()
    const opened = this.#opened
    try {
      await this.#ledger.forgetVolume(volumeId)
    } catch (error) {
      this.#shut(opened, error)
      throw error
    }
  }

  async forget(name: Buffer, entry: NeedleLocation): Promise<void> {
    await this.#ledger.forget([
      { key: this.#codec.keyOf(name), value: this.#codec.encodeValue(entry), entry },
    ])
  }

  requireWritable(): void {
    if (this.#gate === 'lookups') throw this.#writeFailure
  }

  ready(): boolean {
    return this.#gate === 'open' || this.#gate === 'lookups'
  }

  stats(): KeyMapStats {
    return { kind: 'redis', names: -1, tombstones: -1, memoryBytes: 0 }
  }

  /** Ends the connection and a running replay. It may be called again. */
  async close(): Promise<void> {
    this.#gate = 'closed'
    this.#closing.abort()
    this.#connection.close()
    await this.#reopening
  }

  #contextWith(source: LocationSource): ReplayContext {
    return {
      connection: this.#connection,
      ledger: this.#ledger,
      codec: this.#codec,
      source,
      log: this.#log,
    }
  }

  #synchronise(source: LocationSource): Promise<void> {
    const onEqual = () => {
      if (this.#gate === 'closed') return
      this.#gate = 'open'
      this.#opened++
      this.#writeFailure = undefined
      this.#missing = undefined
    }
    const resumes = this.#gate === 'lookups' && this.#ledger.isOwner
    return synchronise(this.#contextWith(source), { resumes, onEqual })
  }

  /** Called after a replay that failed with `error`. Returns whether lookups work nevertheless. */
  async #readAsIs(source: LocationSource, error: unknown): Promise<boolean> {
    if (noWritesOf(error) === undefined) return false
    const missing = await findMissing(this.#contextWith(source)).catch(() => undefined)
    if (missing === undefined || (this.#gate !== 'opening' && this.#gate !== 'shut')) return false
    this.#missing = missing
    this.#allowLookups(error)
    return true
  }

  #shut(opened: number, error?: unknown): void {
    if (!this.ready() || opened !== this.#opened) return
    if (noWritesOf(error) === undefined) {
      this.#gate = 'shut'
      this.#log.warn({ err: error }, 'Redis lost, restarted or changed by others: lookups wait for a replay')
    } else {
      this.#allowLookups(error)
    }
    this.#reopening ??= this.#reopen()
  }

  #allowLookups(writeFailure: unknown): void {
    this.#gate = 'lookups'
    this.#opened++
    this.#writeFailure = writeFailure
    this.#log.warn(
      { err: writeFailure },
      'Redis rejects writes: puts and deletes fail until it accepts them again',
    )
  }

  async #reopen(): Promise<void> {
    let lastMessage = ''
    while ((this.#gate === 'shut' || this.#gate === 'lookups') && this.#source !== undefined) {
      try {
        // After a failover the connection still leads to the former primary.
        if (noWritesOf(this.#writeFailure) === 'replica') await this.#connection.replace()
        await this.#connection.connected()
        await this.#synchronise(this.#source)
        this.#log.info({}, 'Redis is in use again')
      } catch (error) {
        await this.#noteFailure(this.#source, error)
        const message = error instanceof Error ? error.message : String(error)
        if (message !== lastMessage && this.#gate === 'shut')
          this.#log.warn({ err: error }, 'Redis cannot be used yet')
        lastMessage = message
        const waitMs = noWritesOf(error) === undefined ? retryMs : refusedRetryMs
        await sleepUnlessAborted(waitMs, { signal: this.#closing.signal })
      }
    }
    this.#reopening = undefined
  }

  /** Decides whether lookups may go on after a failed replay. */
  async #noteFailure(source: LocationSource, error: unknown): Promise<void> {
    if (this.#gate !== 'lookups') await this.#readAsIs(source, error)
    else if (noWritesOf(error) === undefined) this.#shut(this.#opened, error)
    else this.#writeFailure = error
  }

  #notReady(): StoreError {
    return new StoreError('KEY_MAP_AWAY', 'The key map is waiting for Redis')
  }
}

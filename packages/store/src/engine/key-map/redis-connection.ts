// The only file that imports the Redis client. The connection never queues commands. A command gets a reply or is rejected within the
// command timeout. The connection never repeats a command by itself.
import { createHash } from 'node:crypto'
import { Redis, ReplyError } from 'ioredis'
import { showAddress } from '@backpack/protocol'
import {
  explainRedisError,
  type NoWrites,
  redisLogin,
  evictionPolicyOf,
  restoreFastStrings,
  unsupportedModeOf,
} from '@backpack/system'
import { StoreError } from '../../errors.js'
import type { RedisOptions } from '../options.js'
import { type ScriptName, scripts } from './redis-scripts.js'
import type { RedisCodec } from './redis-codec.js'

restoreFastStrings()

const retryMsMax = 500
const lingerMs = 200

type Argument = string | Buffer

const scriptHashes = new Map(
  Object.entries(scripts).map(([name, lua]) => [name, createHash('sha1').update(lua).digest('hex')]),
)

export class RedisConnection {
  readonly #options: RedisOptions
  readonly #where: string
  readonly #onLost: (error: StoreError) => void
  #redis: Redis
  /** The client that replace() connects. */
  #next: Redis | undefined
  #waiting: ((error?: StoreError) => void) | undefined
  #lastError: unknown
  #dropping = false
  #closed = false

  /** Connects by itself and retries for ever. Calls `onLost` whenever a connection ends. */
  constructor(options: RedisOptions, onLost: (error: StoreError) => void) {
    this.#options = options
    this.#where = `Redis at ${showAddress(options)}`
    this.#onLost = onLost
    this.#redis = this.#makeClient()
  }

  #makeClient(): Redis {
    const { host, port, db, commandTimeoutMs } = this.#options
    const redis = new Redis({
      host,
      port,
      db,
      ...redisLogin(host, this.#options),
      lazyConnect: true,
      connectTimeout: commandTimeoutMs,
      commandTimeout: commandTimeoutMs,
      disconnectTimeout: lingerMs,
      enableOfflineQueue: false,
      autoResendUnfulfilledCommands: false,
      maxRetriesPerRequest: 0,
      disableClientInfo: true,
      retryStrategy: (times) => Math.min(times * 50, retryMsMax),
    })
    // Events are ignored from a client that replace() is still trying, or has replaced.
    redis.on('error', (error: unknown) => {
      if (redis !== this.#redis) return
      this.#lastError = error
      const failure = this.#failure(error)
      if (failure.code === 'KEY_MAP_REFUSED') this.#waiting?.(failure)
    })
    redis.on('ready', () => {
      if (redis !== this.#redis) return
      this.#lastError = undefined
      this.#waiting?.()
    })
    redis.on('close', () => {
      if (redis !== this.#redis) return
      this.#dropping = false
      this.#onLost(this.#failure(this.#lastError))
    })
    return redis
  }

  /**
   * Moves to a new connection, because the address may lead to another server by now. The present one is used until then, and
   * stays if there is no other. Never rejects.
   */
  async replace(): Promise<void> {
    const next = this.#makeClient()
    this.#next = next
    await next.connect().catch(() => undefined)
    this.#next = undefined
    if (next.status !== 'ready' || this.#closed) {
      next.disconnect()
      return
    }
    const left = this.#redis
    this.#redis = next
    this.#dropping = false
    // Lets the commands in flight complete before the old connection ends.
    await left.quit().catch(() => left.disconnect())
  }

  /** Resolves when Redis is ready for commands. Throws KEY_MAP_AWAY after the command timeout, and KEY_MAP_REFUSED. */
  async connected(): Promise<void> {
    if (this.#redis.status === 'wait') this.#redis.connect().catch(() => undefined)
    if (this.#redis.status === 'ready' && !this.#dropping) return
    await new Promise<void>((resolve, reject) => {
      const timer = setTimeout(
        () => this.#waiting?.(this.#failure(this.#lastError)),
        this.#options.commandTimeoutMs,
      )
      this.#waiting = (error) => {
        clearTimeout(timer)
        this.#waiting = undefined
        if (error === undefined) resolve()
        else reject(error)
      }
      if (this.#closed) this.#waiting(this.#failure(undefined))
    })
  }

  /** Loads the scripts into this Redis. Throws the errors of run(). */
  async loadScripts(): Promise<void> {
    await this.run((redis) => Promise.all(Object.values(scripts).map((lua) => redis.script('LOAD', lua))))
  }

  /** Runs a script that loadScripts() has loaded. The result consists of strings and numbers. Throws the errors of run(). */
  runScript(name: ScriptName, keys: readonly Argument[], args: readonly Argument[]): Promise<unknown> {
    const hash = scriptHashes.get(name) as string
    return this.run((redis) => redis.evalsha(hash, keys.length, ...keys, ...args))
  }

  /** Like runScript(), for a script that returns a list of bytes. */
  async runScriptForBytes(
    name: ScriptName,
    keys: readonly Argument[],
    args: readonly Argument[],
  ): Promise<readonly (Buffer | null)[]> {
    const hash = scriptHashes.get(name) as string
    const reply = await this.run((redis) =>
      redis.callBuffer('EVALSHA', hash, String(keys.length), ...keys, ...args),
    )
    return reply as (Buffer | null)[]
  }

  /**
   * Sends commands at once, in the order of the calls. Throws KEY_MAP_REFUSED if Redis refuses permanently. Otherwise throws
   * KEY_MAP_AWAY, and drops the connection unless Redis itself replied with an error.
   */
  async run<T>(send: (redis: Redis) => Promise<T>): Promise<T> {
    try {
      return await send(this.#redis)
    } catch (error) {
      if (!isReplyError(error)) this.#drop()
      throw this.#failure(error)
    }
  }

  #drop(): void {
    if (this.#dropping || this.#closed || this.#redis.status !== 'ready') return
    this.#dropping = true
    this.#redis.disconnect(true)
  }

  #failure(error: unknown): StoreError {
    const { why, isRejected, noWrites, cause } = explainRedisError(error, this.#options)
    return isRejected ? this.refused(why, cause) : this.unreachable(why, cause, noWrites)
  }

  unreachable(why: string, cause?: unknown, noWrites?: NoWrites): StoreError {
    return new StoreError('KEY_MAP_AWAY', `${this.#where} ${why}`, { cause, noWrites })
  }

  refused(why: string, cause?: unknown): StoreError {
    return new StoreError('KEY_MAP_REFUSED', `${this.#where} ${why}`, { cause })
  }

  /** Ends the connection. Running commands are rejected. It may be called again. */
  close(): void {
    if (this.#closed) return
    this.#closed = true
    this.#next?.disconnect()
    this.#redis.disconnect()
    this.#waiting?.(this.#failure(undefined))
  }
}

/** Whether, and why, Redis rejects writes although it can be read. */
export function noWritesOf(error: unknown): NoWrites | undefined {
  return error instanceof StoreError ? (error.details['noWrites'] as NoWrites | undefined) : undefined
}

function isReplyError(error: unknown): error is Error {
  return error instanceof (ReplyError as new () => Error)
}

/** Throws KEY_MAP_REFUSED if Redis may drop keys. A blob whose key was dropped would be reported as missing. */
export async function checkEviction(connection: RedisConnection): Promise<void> {
  const policy = evictionPolicyOf(await connection.run((redis) => redis.info('memory')))
  if (policy === undefined) return
  // A Sentinel reports no policy.
  const mode = unsupportedModeOf(await connection.run((redis) => redis.info('server')))
  if (mode !== undefined) throw connection.refused(mode)
  throw connection.refused(
    `would drop keys when its memory is full: maxmemory-policy is ${policy}. Set it to noeviction ` +
      '(CONFIG SET maxmemory-policy noeviction, and in redis.conf)',
  )
}

/** Throws KEY_MAP_REFUSED when Redis was filled with other serialisers. */
export function checkCodec(connection: RedisConnection, codec: RedisCodec, sample: string | undefined): void {
  if (sample === undefined || sample === codec.sample) return
  throw connection.refused(
    'holds the keys of this store in another encoding; use the encodeKey, encodeValue and decodeValue that wrote ' +
      'them, or another prefix',
  )
}

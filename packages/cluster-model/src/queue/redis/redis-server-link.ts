// One Redis server of the queue. No command waits long: it gets a reply, or
// it fails within the command timeout. After a failure the server is skipped until it responds again.
import { createHash } from 'node:crypto'
import { Redis, ReplyError } from 'ioredis'
import { ClusterError, type HostAndPort, showAddress } from '@backpack/protocol'
import { explainRedisError, type RedisAccess, redisLogin, sleepUnlessAborted } from '@backpack/system'
import type { QueueLog } from '../queue-limits.js'
import { type ScriptName, scriptText } from './scripts.js'
import { settingsToChange, appendfsyncOf } from './inspect-redis.js'

const firstRetryMs = 50
const lingerMs = 200
/** ioredis would mistake a stall of this process for a stall of the server. So its own timeout is longer, and only ends handshakes. */
const handshakeTimeoutFactor = 10

const waitSeconds = 20
const retryMs = 5_000

export interface RedisServerLinkOptions {
  readonly key: string
  readonly commandTimeoutMs: number
  /** How long a failed server is skipped before the next attempt in the background. */
  readonly silentMs: number
  readonly access: RedisAccess
  readonly log: QueueLog
  /** Called after listen() when a task is due. */
  readonly onTask: () => void
}

export type ScriptArgument = string | number

const hashes = new Map<ScriptName, string>()

export class RedisServerLink {
  readonly name: string
  readonly #options: RedisServerLinkOptions
  readonly #redis: Redis
  #state: 'opening' | 'up' | 'silent' | 'closed' = 'opening'
  /** Resolves when the state is no longer 'opening'. */
  #opened: Promise<void> = Promise.resolve()
  #endOpening: () => void = () => {}
  #skipUntilMs = 0
  #lastError: unknown
  /** What was logged last. Undefined while the server is in use. */
  #loggedProblem: string | undefined
  /** Whether it accepted no task the last time. It still hands out those that it has. */
  #isFull = false
  /** The settings that were logged. */
  #loggedSettings = ''
  #wakeUp: RedisWakeUp | undefined

  /** Connects by itself, and again after every failure. */
  constructor(address: HostAndPort, options: RedisServerLinkOptions) {
    const { commandTimeoutMs, silentMs, access } = options
    this.name = showAddress(address)
    this.#options = options
    this.#redis = new Redis({
      host: address.host,
      port: address.port,
      ...redisLogin(address.host, access),
      lazyConnect: true,
      connectTimeout: commandTimeoutMs,
      commandTimeout: handshakeTimeoutFactor * commandTimeoutMs,
      disconnectTimeout: lingerMs,
      enableOfflineQueue: false,
      autoResendUnfulfilledCommands: false,
      maxRetriesPerRequest: 0,
      disableClientInfo: true,
      retryStrategy: (times) => (times === 1 ? firstRetryMs : silentMs),
    })
    this.#redis.on('error', (error: unknown) => {
      this.#lastError = error
    })
    this.#redis.on('ready', () => {
      this.#setState('up')
      void this.#checkSettings()
    })
    // After a working connection is lost, commands wait for the first attempt to reconnect. If that fails, the server is
    // unreachable ('silent').
    this.#redis.on('close', () => {
      this.#setState(this.#state === 'up' ? 'opening' : 'silent')
      if (this.#state === 'silent') this.#logProblem()
    })
    this.#setState('opening')
    this.#redis.connect().catch(() => undefined)
  }

  /** Whether run() would try a command. */
  get isUsable(): boolean {
    if (performance.now() < this.#skipUntilMs) return false
    return this.#state === 'up' || this.#state === 'opening'
  }

  /**
   * Returns the result of the script. Throws QUEUE_AWAY: at once while the server is skipped, else within the command timeout.
   */
  async run(script: ScriptName, args: readonly ScriptArgument[]): Promise<unknown> {
    if (this.#state === 'opening') await this.#opened
    if (this.#state !== 'up' || !this.isUsable) throw this.#unreachableError(this.#lastError)
    try {
      const reply = await replyWithin(this.#options.commandTimeoutMs, this.#evaluate(script, args))
      this.#logRecovery()
      if (script === 'push') this.#setHasRoom(true)
      return reply
    } catch (error) {
      const { noWrites } = explainRedisError(error, this.#options.access)
      if (noWrites === 'full') this.#setHasRoom(false)
      else this.#skip(error)
      // After a failover the address leads to another server, but this connection does not.
      if (noWrites === 'replica') this.#redis.disconnect(true)
      throw this.#unreachableError(error)
    }
  }

  /** Makes the server replace its append-only file, if it keeps one. Throws QUEUE_AWAY, also if its previous attempt has failed. */
  async rewriteLog(): Promise<void> {
    if (this.#state === 'opening') await this.#opened
    const refusal = (why: string) => new ClusterError('QUEUE_AWAY', `Redis at ${this.name} ${why}`)
    const rewriting = async () => {
      const info = await this.#redis.info('persistence')
      if (info.includes('aof_enabled:0')) return ''
      if (!info.includes('aof_rewrite_in_progress:1')) await this.#redis.bgrewriteaof()
      return info
    }
    const info = await replyWithin(this.#options.commandTimeoutMs, rewriting()).catch((error: unknown) => {
      if (isReplyError(error) && error.message.startsWith('ERR unknown command'))
        throw refusal(
          'has disabled BGREWRITEAOF or INFO, so delivered events may stay in its append-only file: enable both, or use another Redis service',
        )
      throw isReplyError(error) && error.message.startsWith('NOPERM')
        ? refusal('does not let this user rewrite its append-only file: give it +info +bgrewriteaof')
        : this.#unreachableError(error)
    })
    if (String(info).includes('aof_last_bgrewrite_status:err'))
      throw refusal('has failed to rewrite its append-only file: see its log')
  }

  /** Idempotent. */
  listen(): void {
    const { key, onTask } = this.#options
    this.#wakeUp ??= new RedisWakeUp(this.#redis, key, onTask)
  }

  /** Idempotent. Commands in flight fail. */
  close(): void {
    this.#setState('closed')
    this.#wakeUp?.close()
    this.#redis.disconnect()
  }

  async #evaluate(script: ScriptName, args: readonly ScriptArgument[]): Promise<unknown> {
    const { key } = this.#options
    try {
      return await this.#redis.evalsha(hashOf(script), 1, key, ...args)
    } catch (error) {
      if (!isReplyError(error) || !error.message.startsWith('NOSCRIPT')) throw error
      return await this.#redis.eval(scriptText(script), 1, key, ...args)
    }
  }

  #skip(error: unknown): void {
    this.#lastError = error
    this.#logProblem()
    if (isReplyError(error)) {
      // The server responds, but cannot serve now: it is loading, busy, or a replica.
      this.#skipUntilMs = performance.now() + this.#options.silentMs
    } else if (this.#state === 'up') {
      this.#setState('silent')
      this.#redis.disconnect(true)
    }
  }

  #setState(state: 'opening' | 'up' | 'silent' | 'closed'): void {
    if (this.#state === 'closed') return
    this.#state = state
    this.#endOpening()
    if (state !== 'opening') return
    this.#opened = new Promise((resolve) => {
      const timer = setTimeout(() => this.#setState('silent'), this.#options.commandTimeoutMs)
      this.#endOpening = () => {
        clearTimeout(timer)
        this.#endOpening = () => {}
        resolve()
      }
    })
  }

  #unreachableError(error: unknown): ClusterError {
    const { why, cause } = explainRedisError(error, this.#options.access)
    return new ClusterError('QUEUE_AWAY', `Redis at ${this.name} ${why}`, { cause })
  }

  /**
   * The queue continues with the other servers, so nobody else may notice. However often the server is tried, this logs once that
   * it is unreachable, and each distinct error response.
   */
  #logProblem(): void {
    const { why, isRejected } = explainRedisError(this.#lastError, this.#options.access)
    const problem = isRejected ? why : 'away'
    if (problem === this.#loggedProblem) return
    this.#loggedProblem = problem
    this.#options.log.warn({ server: this.name }, `a Redis server of the queue cannot be used: it ${why}`)
  }

  /** Many managed servers do not disclose their settings. Then nothing is logged. */
  async #checkSettings(): Promise<void> {
    const info = await this.#redis.info().catch(() => '')
    const settings = settingsToChange(info, await appendfsyncOf(this.#redis)).join(', ')
    if (settings === this.#loggedSettings) return
    this.#loggedSettings = settings
    if (settings === '') return
    const message = `a Redis server of the queue may lose tasks: set ${settings} with CONFIG SET and in redis.conf`
    this.#options.log.warn({ server: this.name }, message)
  }

  #setHasRoom(hasRoom: boolean): void {
    if (this.#isFull !== hasRoom) return
    this.#isFull = !hasRoom
    const { log } = this.#options
    if (hasRoom) log.info({ server: this.name }, 'a Redis server of the queue accepts tasks again')
    else
      log.warn(
        { server: this.name },
        'a Redis server of the queue is full and rejects tasks: raise its maxmemory',
      )
  }

  #logRecovery(): void {
    if (this.#loggedProblem === undefined) return
    this.#loggedProblem = undefined
    this.#options.log.info({ server: this.name }, 'a Redis server of the queue can be used again')
  }
}

function hashOf(script: ScriptName): string {
  const known = hashes.get(script)
  if (known !== undefined) return known
  const hash = createHash('sha1').update(scriptText(script)).digest('hex')
  hashes.set(script, hash)
  return hash
}

function isReplyError(error: unknown): error is Error {
  return error instanceof (ReplyError as new () => Error)
}

/** Rejects after this time. If this process was busy for so long, the reply may still wait to be read. It is read first. */
function replyWithin<Reply>(timeoutMs: number, reply: Promise<Reply>): Promise<Reply> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(
      () => setImmediate(() => reject(new Error(`no answer within ${timeoutMs} ms`))),
      timeoutMs,
    )
    void reply.then(resolve, reject).finally(() => clearTimeout(timer))
  })
}

/**
 * Learns from a Redis server of the queue that a task is due there, so that an idle replicator need not poll constantly. Pushing a
 * task adds an element to a list, and this class pops it.
 */
class RedisWakeUp {
  readonly #redis: Redis
  readonly #closed = new AbortController()

  /** It needs a connection of its own, because Redis serves no other command on a blocked connection. */
  constructor(redis: Redis, key: string, onWakeUp: () => void) {
    this.#redis = redis.duplicate({
      lazyConnect: false,
      enableOfflineQueue: true,
      commandTimeout: waitSeconds * 1_000 + retryMs,
    })
    this.#redis.on('error', () => undefined)
    void this.#run(`${key}:bell`, onWakeUp)
  }

  async #run(key: string, onWakeUp: () => void): Promise<void> {
    const { signal } = this.#closed
    while (!signal.aborted) {
      try {
        if ((await this.#redis.blpop(key, waitSeconds)) !== null) onWakeUp()
      } catch {
        // Replicators also poll the queue from time to time. So nothing is lost if this server cannot be waited for.
        if (!signal.aborted) this.#redis.disconnect(true)
        await sleepUnlessAborted(retryMs, { signal, ref: false })
      }
    }
  }

  /** Idempotent. */
  close(): void {
    this.#closed.abort()
    this.#redis.disconnect()
  }
}

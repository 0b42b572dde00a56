// The queue of a cluster. Every task is on each of N independent Redis servers, so that any one of them may fail. A task is due at
// once on one server and later on the others. Before a later server hands it out, the others are queried. docs/design/formats/queue.md
// describes the keys.
import { randomUUID } from 'node:crypto'
import { ClusterError, type HostAndPort } from '@backpack/protocol'
import { backoffMs, type RedisAccess, silentLog } from '@backpack/system'
import { type QueueLimitOptions, type QueueLimits, type QueueLog, resolveLimits } from '../queue-limits.js'
import { claimFrom, type Unreadable } from './claim-tasks.js'
import { mergeFigures } from './merge-figures.js'
import {
  listParked,
  retryParked,
  pushTasks,
  tasksPerScriptMax,
  type Member,
  membersOf,
  deferralArgs,
  type TaskServers,
} from './push-tasks.js'
import type { RedisServerLinkOptions } from './redis-server-link.js'
import { type ServerReply, RedisServers } from './redis-servers.js'
import type {
  Addressed,
  Claim,
  ClaimOptions,
  ParkedTask,
  QueuedEvent,
  QueueFigures,
  ReplicationQueue,
  Task,
} from '../replication-queue.js'
import { Listeners } from '../../listeners.js'
import { eventCodec, eventsKeyOf, queueMarks } from '../event-codec.js'
import { cutReason, isTask, type TaskCodec, taskCodec } from '../task-codec.js'
import type { ScriptName } from './scripts.js'

const defaultTimeoutMs = 1_000
/** A pause ends at most this many leases. Any others end by themselves. */
const leasesEndedMax = 1_000

export interface RedisQueueOptions {
  /** The prefix of the queue's keys. */
  readonly key: string
  readonly servers: readonly HostAndPort[]
  readonly limits?: QueueLimitOptions | undefined
  /** Default: 1,000. No call waits longer for a server. */
  readonly commandTimeoutMs?: number | undefined
  /** How often an unreachable server is retried. Until it responds, it is skipped. Default: 1,000. */
  readonly silentMs?: number | undefined
  /** How to log in at the servers. Default: without a password and TLS. */
  readonly access?: RedisAccess | undefined
  /** Receives a message when a server cannot be used, and when it can again. */
  readonly log?: QueueLog | undefined
}

export class RedisQueue<Item extends Addressed = Task> implements ReplicationQueue<Item> {
  readonly #codec: TaskCodec<Item>
  readonly #limits: QueueLimits
  readonly #linkOptions: RedisServerLinkOptions
  readonly #listeners = new Listeners()
  #options: RedisQueueOptions
  #servers: RedisServers
  #closed = false

  /** Starts to connect. Only the first call finds out whether the servers respond. Throws INVALID_OPTIONS. */
  constructor(options: RedisQueueOptions, codec: TaskCodec<Item>) {
    const { key, servers, commandTimeoutMs = defaultTimeoutMs, silentMs = defaultTimeoutMs } = options
    const { access = {}, log = silentLog } = options
    const onTask = () => this.#listeners.call()
    this.#options = options
    this.#codec = codec
    this.#limits = resolveLimits(options.limits)
    this.#linkOptions = { key, commandTimeoutMs, silentMs, access, log, onTask }
    this.#servers = RedisServers.connect(servers, this.#linkOptions)
  }

  /** For replication tasks. */
  static open(options: RedisQueueOptions): RedisQueue {
    return new RedisQueue(options, taskCodec)
  }

  async openEvents(limits?: QueueLimitOptions): Promise<RedisQueue<QueuedEvent>> {
    return new RedisQueue({ ...this.#options, key: eventsKeyOf(this.#options.key), limits }, eventCodec)
  }

  get #taskServers(): TaskServers<Item> {
    return { servers: this.#servers, codec: this.#codec }
  }

  /** Moves the queue to these servers. Connections to servers that stay are kept. */
  useServers(servers: readonly HostAndPort[]): void {
    this.#assertOpen()
    this.#options = { ...this.#options, servers }
    this.#servers = RedisServers.connect(servers, this.#linkOptions, this.#servers)
    if (this.#listeners.size > 0) this.#listen()
  }

  onTask(listener: () => void): () => void {
    this.#assertOpen()
    this.#listen()
    return this.#listeners.add(listener)
  }

  #listen(): void {
    for (const link of this.#servers.links) link.listen()
  }

  /**
   * Whether both queues have the same tasks on the same server, whatever address each has for it. Throws QUEUE_AWAY when no server
   * of one queue responds.
   */
  async sharesServerWith(other: RedisQueue<Item>): Promise<boolean> {
    const token = randomUUID()
    await other.#run('sign', () => [token])
    const responses = await this.#run('isSigned', () => [token])
    return responses.some(({ reply }) => reply === 1)
  }

  async push(tasks: readonly Item[]): Promise<void> {
    this.#assertOpen()
    if (tasks.length > 0) await pushTasks(this.#taskServers, tasks, this.#limits)
  }

  async claim(options: ClaimOptions): Promise<Claim<Item>[]> {
    this.#assertOpen()
    const { laterServerMs } = this.#limits
    const first = await claimFrom(this.#taskServers, options, laterServerMs)
    await this.#parkUnreadable(first.unreadable)
    const claims = [...first.claims]
    if (first.oldMembers.length === 0) return claims
    await this.#moveOld(first.oldMembers)
    const left = options.limit - claims.length
    if (left > 0)
      claims.push(...(await claimFrom(this.#taskServers, { ...options, limit: left }, laterServerMs)).claims)
    return claims
  }

  /** A server where the task was not claimed does not hand it out before the lease ends, either. */
  async renew(ids: readonly string[], leaseMs: number): Promise<void> {
    const { laterServerMs } = this.#limits
    await this.#runWith('renew', ids, (member, server) => deferralArgs(member, server, laterServerMs), [
      leaseMs,
    ])
  }

  async complete(ids: readonly string[]): Promise<void> {
    await this.#runWith('complete', ids, ({ id, to }) => [to, id])
  }

  async fail(id: string, attempts: number): Promise<void> {
    const { laterServerMs, backoffFirstMs: firstMs, backoffMostMs: mostMs } = this.#limits
    const delayMs = backoffMs(attempts, { firstMs, mostMs }, Math.random())
    await this.#runWith(
      'release',
      [id],
      ({ to, ranks }, server) => {
        return [to, delayMs, Math.max(1, ranks[server] as number) * laterServerMs, id]
      },
      [attempts + 1],
    )
  }

  async pauseTarget(to: string, pauseMs: number): Promise<void> {
    await this.#run('pause', () => [to, pauseMs, leasesEndedMax])
  }

  async markTarget(to: string, state: 'failing' | 'answering'): Promise<void> {
    await this.#run('mark', () => [to, state])
  }

  async park(id: string, reason: string): Promise<void> {
    const task = this.#codec.decode(id)
    const to = isTask(task) ? task.to : ''
    await this.#run('park', () => [this.#limits.parkedMax, cutReason(reason), 0, to, id])
  }

  async parked(limit: number): Promise<ParkedTask<Item>[]> {
    this.#assertOpen()
    return listParked(this.#taskServers, limit)
  }

  async retry(ids?: readonly string[]): Promise<number> {
    this.#assertOpen()
    return retryParked(this.#taskServers, ids, this.#limits)
  }

  async markUsed(): Promise<void> {
    await this.#run('markUsed', () => [queueMarks.used, queueMarks.new])
  }

  async purge(): Promise<void> {
    this.#assertOpen()
    await Promise.all(this.#servers.links.map((link) => link.rewriteLog()))
  }

  async requireRepair(to: string, sinceMs: number): Promise<void> {
    await this.#run('requireRepair', () => [to, sinceMs])
  }

  async beginRepair(to: string): Promise<number | undefined> {
    const responses = await this.#run('beginRepair', () => [to])
    const times = responses.flatMap(({ reply }) => (reply === null ? [] : [Number(reply)]))
    return times.length === 0 ? undefined : Math.min(...times)
  }

  async endRepair(to: string): Promise<void> {
    await this.#run('endRepair', () => [to])
  }

  async figures(): Promise<QueueFigures> {
    const responses = await this.#run('figures', () => [this.#limits.laterServerMs])
    return mergeFigures(
      responses.map(({ reply }) => reply),
      this.#servers.links.length,
    )
  }

  async close(): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    this.#servers.close()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** Runs a script about tasks. Invalid ids are skipped. */
  async #runWith(
    script: 'renew' | 'complete' | 'release',
    ids: readonly string[],
    argsFor: (member: Member, server: number) => readonly (string | number)[],
    before: readonly (string | number)[] = [],
  ): Promise<void> {
    this.#assertOpen()
    const servers = this.#servers
    const members = membersOf(this.#taskServers, ids)
    for (let from = 0; from < members.length; from += tasksPerScriptMax) {
      const batch = members.slice(from, from + tasksPerScriptMax)
      await servers.runOnAll(script, (server) => {
        return [...before, ...batch.flatMap((member) => argsFor(member, server))]
      })
    }
  }

  #run(script: ScriptName, argsFor: () => readonly (string | number)[]): Promise<ServerReply[]> {
    this.#assertOpen()
    return this.#servers.runOnAll(script, argsFor)
  }

  async #parkUnreadable(unreadable: readonly Unreadable[]): Promise<void> {
    for (const { member, to, reason } of unreadable) {
      await this.#servers.runOnAll('park', () => [this.#limits.parkedMax, cutReason(reason), 1, to, member])
    }
  }

  /** Turns members of a set in the 2013 format into tasks. They are removed from the set only after that. */
  async #moveOld(members: readonly string[]): Promise<void> {
    const decoded = members.map((member) => ({ member, task: this.#codec.decode(member) }))
    const tasks = decoded.flatMap(({ task }) => (isTask(task) ? [task] : []))
    await pushTasks(this.#taskServers, tasks, this.#limits, 'move')
    await this.#parkUnreadable(
      decoded.flatMap(({ member, task }) => (isTask(task) ? [] : [{ member, to: '', reason: task.reason }])),
    )
    await this.#servers.runOnAll('dropOld', () => members)
  }

  #assertOpen(): void {
    if (this.#closed) throw new ClusterError('QUEUE_CLOSED', 'The queue is closed')
  }
}

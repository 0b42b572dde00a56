// The queue of a single process. All tasks are in memory. Every persistent change is in a log. Leases, pauses and backoffs are not
// persistent: after a restart all tasks are due.
import fs from 'node:fs/promises'
import { join } from 'node:path'
import { ClusterError } from '@backpack/protocol'
import {
  backoffMs,
  type Ballast,
  closeToOthers,
  privateDirectoryMode,
  ProcessLock,
  silentLog,
  untilDiskResponds,
} from '@backpack/system'
import { type QueueLimitOptions, type QueueLimits, type QueueLog, resolveLimits } from '../queue-limits.js'
import { formerQueueOwner } from './former-locks.js'
import { LocalState } from './local-state.js'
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
import { eventCodec, queueMarks } from '../event-codec.js'
import { cutReason, isTask, type TaskCodec, taskCodec } from '../task-codec.js'
import { Listeners } from '../../listeners.js'
import { readRecordsIn, TaskLog } from './task-log.js'
import type { LogRecord } from './task-log-format.js'

const rewriteRecordsMin = 20_000
/** In the directory of the queue. */
const eventsFolder = 'events'

export interface LocalQueueOptions {
  /** Created when missing. One process at a time may use it. */
  readonly directory: string
  readonly log?: QueueLog
  readonly limits?: QueueLimitOptions | undefined
  /** @internal Makes room for tasks on a full disk. */
  readonly ballast?: Ballast | undefined
}

export class LocalQueue<Item extends Addressed = Task> implements ReplicationQueue<Item> {
  readonly #options: LocalQueueOptions
  readonly #state: LocalState<Item>
  readonly #log: TaskLog
  readonly #lock: ProcessLock
  readonly #limits: QueueLimits
  /** The targets that fail, and since when. */
  readonly #failing = new Map<string, number>()
  readonly #listeners = new Listeners()
  #closing: Promise<void> | undefined

  private constructor(context: {
    options: LocalQueueOptions
    state: LocalState<Item>
    log: TaskLog
    lock: ProcessLock
    limits: QueueLimits
  }) {
    this.#options = context.options
    this.#state = context.state
    this.#log = context.log
    this.#lock = context.lock
    this.#limits = context.limits
  }

  /**
   * Opens the queue in a directory with all tasks that were queued before, even after a crash. Throws QUEUE_LOCKED while another
   * process uses it, INVALID_OPTIONS, and errors of the file system.
   */
  static open(options: LocalQueueOptions): Promise<LocalQueue> {
    return LocalQueue.#open(options, taskCodec)
  }

  async openEvents(limits?: QueueLimitOptions): Promise<LocalQueue<QueuedEvent>> {
    await this.#log.disk.run(() => untilDiskResponds(this.#options.directory))
    const directory = join(this.#options.directory, eventsFolder)
    return LocalQueue.#open({ ...this.#options, directory, limits }, eventCodec, [
      'repair',
      queueMarks.damaged,
      1,
      0,
    ])
  }

  static async #open<Item extends Addressed>(
    options: LocalQueueOptions,
    codec: TaskCodec<Item>,
    afterDamage?: LogRecord,
  ): Promise<LocalQueue<Item>> {
    const { directory, log = silentLog, limits, ballast } = options
    const resolved = resolveLimits(limits)
    await fs.mkdir(directory, { recursive: true, mode: privateDirectoryMode })
    await closeToOthers(directory)
    const lockedError = (pid: number): ClusterError =>
      new ClusterError('QUEUE_LOCKED', `The queue in ${directory} is in use by process ${pid}`, {
        pid,
        directory,
      })
    const formerOwner = await formerQueueOwner(directory)
    if (formerOwner !== undefined) throw lockedError(formerOwner)
    const lock = await ProcessLock.take({ directory, prefix: 'writer', lockedError })
    try {
      const state = new LocalState(codec)
      const taskLog = await TaskLog.open({
        directory,
        apply: (record) => state.apply(record),
        records: () => state.records(),
        liveRecords: () => state.size,
        rewriteRecordsMin,
        afterDamage,
        ballast,
        log,
      })
      return new LocalQueue({ options, state, log: taskLog, lock, limits: resolved })
    } catch (error) {
      await lock.release()
      throw error
    }
  }

  /** When it resolves, the tasks are on disk and survive a power cut. */
  async push(tasks: readonly Item[]): Promise<void> {
    this.#assertOpen()
    const members = tasks.map(this.#state.codec.encode)
    const records = tasks.flatMap(({ to }, at) => this.#queue(members[at] as string, to))
    // This is necessary even when all tasks were there already: they may not be on disk yet.
    await this.#log.append(records, { durable: true })
    if (records.length > 0) this.#listeners.call()
  }

  onTask(listener: () => void): () => void {
    return this.#listeners.add(listener)
  }

  async claim({ limit, leaseMs, exceptTo = [] }: ClaimOptions): Promise<Claim<Item>[]> {
    this.#assertOpen()
    const options = { limit, leaseMs, exceptTo, nowMs: nowMs(), random: Math.random }
    return this.#state.tasks
      .take(options)
      .map(({ id, task, attempts, queuedAtMs }) => ({ id, task, attempts, queuedAtMs }))
  }

  async renew(ids: readonly string[], leaseMs: number): Promise<void> {
    this.#assertOpen()
    for (const id of ids) {
      const found = this.#state.tasks.find(id)
      if (found !== undefined) this.#state.tasks.renew(found, nowMs() + leaseMs)
    }
  }

  async complete(ids: readonly string[]): Promise<void> {
    this.#assertOpen()
    const found = ids.map((id) => this.#state.tasks.find(id)).filter((task) => task !== undefined)
    for (const task of ids.map(this.#state.codec.decode)) if (isTask(task)) this.#failing.delete(task.to)
    await this.#change(found.map(({ number }) => ['done', number]))
  }

  async fail(id: string, attempts: number): Promise<void> {
    this.#assertOpen()
    const found = this.#state.tasks.find(id)
    if (found === undefined) return
    const { backoffFirstMs: firstMs, backoffMostMs: mostMs } = this.#limits
    this.#state.tasks.delay(found, nowMs() + backoffMs(attempts, { firstMs, mostMs }, Math.random()))
    await this.#change([['failed', found.number, attempts + 1]])
  }

  async pauseTarget(to: string, pauseMs: number): Promise<void> {
    this.#assertOpen()
    if (pauseMs === 0) this.#state.tasks.unpause(to)
    else this.#state.tasks.pause(to, nowMs() + pauseMs)
  }

  async markTarget(to: string, state: 'failing' | 'answering'): Promise<void> {
    this.#assertOpen()
    if (state === 'answering') this.#failing.delete(to)
    else if (!this.#failing.has(to)) this.#failing.set(to, nowMs())
  }

  async park(id: string, reason: string): Promise<void> {
    this.#assertOpen()
    const found = this.#state.tasks.find(id)
    if (found === undefined) return
    if (this.#state.parked.size < this.#limits.parkedMax) {
      await this.#change([['parked', found.number, nowMs(), cutReason(reason)]], { durable: true })
      return
    }
    const repair = this.#state.needRepair(found.task.to, nowMs())
    await this.#change([repair, ['done', found.number]], { durable: true })
  }

  async parked(limit: number): Promise<ParkedTask<Item>[]> {
    this.#assertOpen()
    const parked = [...this.#state.parked.values()].slice(0, limit)
    return parked.map(({ id, task, reason, parkedAtMs }) => ({ id, task, reason, parkedAtMs }))
  }

  async retry(ids?: readonly string[]): Promise<number> {
    this.#assertOpen()
    const { parked } = this.#state
    const numbers = new Set([...(ids ?? parked.keys())].flatMap((id) => parked.get(id)?.number ?? []))
    await this.#change(
      [...numbers].map((number) => ['retried', number, nowMs()]),
      { durable: true },
    )
    return numbers.size
  }

  /** @internal */
  async markUsed(): Promise<void> {
    if (this.#state.needsRepair.has(queueMarks.used)) return
    for (const mark of [queueMarks.new, queueMarks.used]) await this.requireRepair(mark, 1)
  }

  /** @internal */
  async purge(): Promise<void> {
    this.#assertOpen()
    await this.#log.purge()
  }

  async requireRepair(to: string, sinceMs: number): Promise<void> {
    this.#assertOpen()
    await this.#change([this.#state.needRepair(to, sinceMs)], { durable: true })
  }

  async beginRepair(to: string): Promise<number | undefined> {
    this.#assertOpen()
    this.#failing.delete(to)
    const { needsRepair, repairing } = this.#state
    if (!needsRepair.has(to) && !repairing.has(to)) return undefined
    const changed = this.#change([this.#state.beginRepair(to)], { durable: true })
    const sinceMs = repairing.get(to)
    await changed
    return sinceMs
  }

  async endRepair(to: string): Promise<void> {
    this.#assertOpen()
    if (this.#state.repairing.has(to)) await this.#change([this.#state.endRepair(to)])
  }

  async figures(): Promise<QueueFigures> {
    this.#assertOpen()
    const { tasks, parked, needsRepair, repairing } = this.#state
    return {
      ...tasks.counts(nowMs()),
      parked: parked.size,
      needsRepair: Object.fromEntries([...needsRepair, ...repairing]),
      serversUp: 1,
      servers: 1,
    }
  }

  /** @internal */
  async isDelivered(to: string, path: string): Promise<boolean> {
    this.#assertOpen()
    const { tasks, parked, needsRepair, repairing } = this.#state
    if (needsRepair.has(to) || repairing.has(to) || tasks.hasPath(to, path)) return false
    for (const { task } of parked.values()) if (task.to === to && task.path === path) return false
    return true
  }

  /** @internal False if the log was missing, damaged or cut short when the queue was opened. Tasks may have been lost then. */
  get wasIntact(): boolean {
    return this.#log.wasIntact
  }

  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  async #close(): Promise<void> {
    try {
      await this.#log.close()
    } finally {
      await this.#lock.release()
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** Changes the state at once and returns the records of the change. */
  #queue(id: string, to: string): LogRecord[] {
    const { tasks, parked, needsRepair } = this.#state
    if (tasks.find(id) !== undefined) return []
    if (needsRepair.has(to)) return []
    const found = parked.get(id)
    if (found !== undefined) return this.#apply([['retried', found.number, nowMs()]])
    const failingSinceMs = this.#failing.get(to)
    const { tasksPerTargetMax, failingMsMax } = this.#limits
    const failsTooLong = failingSinceMs !== undefined && nowMs() - failingSinceMs > failingMsMax
    if (failsTooLong || tasks.countFor(to) >= tasksPerTargetMax) {
      return this.#apply([this.#state.needRepair(to, nowMs())])
    }
    return this.#apply([['add', this.#state.nextNumber(), nowMs(), id]])
  }

  #change(records: readonly LogRecord[], { durable } = { durable: false }): Promise<void> {
    if (records.length === 0) return Promise.resolve()
    return this.#log.append(this.#apply(records), { durable })
  }

  #apply<Records extends readonly LogRecord[]>(records: Records): Records {
    for (const record of records) this.#state.apply(record)
    return records
  }

  #assertOpen(): void {
    if (this.#closing !== undefined) throw new ClusterError('QUEUE_CLOSED', 'The queue is closed')
  }
}

/** Passes on the body of each event in the log of this queue, delivered or not. The queue may be open. */
export function readLoggedEvents(directory: string, onBody: (body: string) => void): Promise<void> {
  return readRecordsIn(join(directory, eventsFolder), (record) => {
    const event = record[0] === 'add' ? eventCodec.decode(record[3]) : undefined
    if (event !== undefined && isTask(event)) onBody(event.body)
  })
}

/** Milliseconds since 1970. The clock never goes back, because a task must not wait when somebody changes the system time. */
function nowMs(): number {
  return Math.round(performance.timeOrigin + performance.now())
}

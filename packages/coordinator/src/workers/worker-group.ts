// Keeps a number of worker processes running. node:cluster accepts the connections in this process, and gives them to the workers in turn.
import { ClusterError } from '@backpack/protocol'
import {
  backoffMs,
  childDirectory,
  type DaemonLog,
  findBuiltFile,
  type Jobs,
  type PeriodicJob,
  sleepUnlessAborted,
  within,
} from '@backpack/system'
import cluster, { type Worker } from 'node:cluster'
import { dirname, join } from 'node:path'
import { env } from 'node:process'
import { Channel } from './channel.js'
import type { WorkerCounts } from './counts.js'
import type { ParentApi, WorkerApi } from './messages.js'

/** A data directory that hangs can keep ten threads of a worker. */
const threadsMin = 16

/** The parent's side of one worker. */
export interface Attendant {
  readonly api: Omit<ParentApi, 'ready'>
  readonly onCounts: (counts: WorkerCounts) => Promise<void>
  /** Called when the process has ended. */
  readonly onExit: () => void
}

export interface WorkerGroupOptions {
  readonly count: number
  readonly attend: (worker: () => Channel<WorkerApi>, pid: number) => Attendant
  readonly drainMs: number
  readonly log: DaemonLog
  readonly jobs: Jobs
}

interface Member {
  readonly process: Worker['process']
  readonly channel: Channel<WorkerApi>
  readonly attendant: Attendant
  /** Resolves with the exit code or the signal. */
  readonly exited: Promise<unknown>
  isReady: boolean
  collecting?: Promise<void> | undefined
  /** The rounds in a row in which it has not responded. */
  silentRounds: number
}

const startMsMax = 120_000
const restartBackoff = { firstMs: 100, mostMs: 10_000 }
const collect = { everyMs: 5_000, waitMs: 1_000, silentRoundsMax: 12 }
/** In addition to the time for requests in flight. */
const closeMs = 10_000

export class WorkerGroup {
  /** The workers that were started in place of others. */
  restarts = 0
  readonly #options: WorkerGroupOptions
  readonly #members = new Set<Member>()
  readonly #closing = new AbortController()
  #job: PeriodicJob | undefined

  constructor(options: WorkerGroupOptions) {
    this.#options = options
  }

  /** Resolves when all workers serve. Throws NOT_CONFIGURED or START_REFUSED, and leaves none running then. */
  async start(): Promise<void> {
    const exec = findBuiltFile('worker.js', import.meta.url)
    if (exec === undefined)
      throw new ClusterError(
        'NOT_CONFIGURED',
        '--workers requires worker.js: do not bundle @backpack/coordinator',
      )
    if (!cluster.isPrimary)
      throw new ClusterError(
        'NOT_CONFIGURED',
        '--workers cannot be used in the cluster mode of a process manager',
      )
    cluster.schedulingPolicy = cluster.SCHED_RR
    cluster.setupPrimary({
      exec,
      execArgv: [...process.execArgv, '-r', join(dirname(exec), 'launch.cjs')],
      args: [],
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    })
    try {
      const members = await Promise.all(Array.from({ length: this.#options.count }, () => this.#fork()))
      for (const member of members) void this.#replaceWhenGone(member)
    } catch (error) {
      await this.drain()
      throw error
    }
    this.#job = this.#options.jobs.start({
      name: 'workers',
      failure: 'a worker process is not running',
      everyMs: collect.everyMs,
      run: () => this.#checkRound(),
    })
  }

  /** Fetches the counts of the workers that respond in time. Never rejects. */
  async collect(): Promise<void> {
    await within(collect.waitMs, Promise.all(this.#ready.map((member) => this.#collectFrom(member))))
  }

  /** Never rejects. */
  async reload(): Promise<void> {
    await Promise.allSettled(this.#ready.map(({ channel }) => channel.call('reload')))
  }

  /** Lets the workers finish their requests, and waits until they have ended. Never rejects. */
  async drain(): Promise<void> {
    this.#closing.abort()
    void this.#job?.close()
    const stop = async ({ process, channel, attendant, exited, isReady }: Member) => {
      const drain = () =>
        channel
          .call('drain')
          .then(attendant.onCounts)
          .catch(() => undefined)
      if (isReady) await within(this.#options.drainMs + closeMs, drain())
      process.kill('SIGKILL')
      await exited
    }
    await Promise.all([...this.#members].map(stop))
  }

  get #ready(): Member[] {
    return [...this.#members].filter(({ isReady }) => isReady)
  }

  async #fork(): Promise<Member> {
    cluster.setupPrimary({ cwd: childDirectory() })
    const worker = cluster.fork({
      UV_THREADPOOL_SIZE: Math.max(threadsMin, Number(env['UV_THREADPOOL_SIZE']) || 0),
    })
    const { process } = worker
    // node:cluster forwards the errors of the process.
    worker.on('error', () => undefined)
    let settle: (failure: string | undefined) => void = () => undefined
    const started = new Promise<string | undefined>((resolve) => (settle = resolve))
    const attendant = this.#options.attend(() => channel, process.pid ?? 0)
    const channel: Channel<WorkerApi> = new Channel(process, { ...attendant.api, ready: settle })
    const exited = new Promise((resolve) => {
      process.once('exit', (code, signal) => resolve(signal ?? code))
      // A process that could not be spawned never exits.
      if (process.pid === undefined) process.once('error', ({ message }) => resolve(message))
    }).then((reason) => {
      this.#members.delete(member)
      channel.close()
      attendant.onExit()
      settle(`it ended with ${String(reason)}`)
      return reason
    })
    const member: Member = { process, channel, attendant, exited, isReady: false, silentRounds: 0 }
    this.#members.add(member)
    const timer = setTimeout(() => settle(`it took longer than ${startMsMax} ms`), startMsMax)
    const failure = await started
    clearTimeout(timer)
    member.isReady = failure === undefined
    if (member.isReady) return member
    process.kill('SIGKILL')
    throw new ClusterError('START_REFUSED', `A worker could not start: ${failure}`)
  }

  async #replaceWhenGone({ exited, process }: Member): Promise<void> {
    const { log } = this.#options
    const { signal } = this.#closing
    const reason = await exited
    if (!signal.aborted) log.error({ worker: process.pid, reason }, 'a worker has ended, and is replaced')
    for (
      let failures = 0;
      await sleepUnlessAborted(backoffMs(failures, restartBackoff), { signal });
      failures++
    ) {
      try {
        const member = await this.#fork()
        this.restarts++
        return void this.#replaceWhenGone(member)
      } catch (err) {
        if (!signal.aborted) log.error({ err }, 'a worker could not be replaced; trying again')
      }
    }
  }

  #collectFrom(member: Member): Promise<void> {
    member.collecting ??= member.channel
      .call('counts')
      .then(member.attendant.onCounts)
      .catch(() => undefined)
      .then(() => {
        member.collecting = undefined
        member.silentRounds = 0
      })
    return member.collecting
  }

  /** It counts rounds and not time, because this process may be the one that was paused. */
  #checkRound(): void {
    for (const member of this.#ready) {
      if (member.collecting === undefined) void this.#collectFrom(member)
      else if (++member.silentRounds >= collect.silentRoundsMax) {
        this.#options.log.error(
          { worker: member.process.pid },
          'a worker has not responded for a minute, and is killed',
        )
        member.process.kill('SIGKILL')
      }
    }
    if (this.#ready.length < this.#options.count) throw new Error('A worker has not been replaced yet')
  }
}

// Runs the background jobs of a daemon, and reports how they are doing. Runs of one job never overlap, and no job keeps the process
// alive.
import { messageOf } from '@backpack/protocol'
import { channel } from 'node:diagnostics_channel'
import type { DaemonLog } from './log.js'
import { ProgressDeadline } from './progress-deadline.js'
import { shareTick, untilTickMs } from './share-tick.js'

/** A longer timer would fire at once. */
const waitMsMax = 2 ** 31 - 1
/** How many different errors a failing job remembers as logged. */
const loggedMax = 1_000
/** Gets each new job, so that a test can decide when it runs, and shorten its deadline. */
const startedJobs = channel('backpack:job')

type JobLog = Pick<DaemonLog, 'info' | 'warn'>

export interface JobOptions {
  readonly name: string
  /** What a failed run means. It is logged and shown in the status, so it must not contain paths or other private data. */
  readonly failure: string
  /** @internal Says what hangs if a run makes no progress, or throws the code NO_RESPONSE. The status then has that code, and this text. */
  readonly hang?: string
  /** @internal See PeriodicJob.stalledMsMax. Default: 30 minutes. */
  readonly stalledMsMax?: number
  /**
   * Returns 'skipped' if the work was not due or not possible. Then the status still describes the run before. Returns 'idle' if there is
   * no work, or if another process has taken it over. That also ends a failure. A run that can take long must call noteProgress() with
   * the signal.
   */
  readonly run: (signal: AbortSignal) => Promise<'skipped' | 'idle' | void> | void
  /** @internal For important work whose next attempt may be hours away: it keeps failing while it waits for that attempt. */
  readonly retriesSeldom?: boolean
  /** Runs at this fixed interval, on the timer of shareTick(). A tick during a run is dropped. */
  readonly everyMs?: number
  /** Returns the wait before the first run, and after each run. Undefined: the job rests until it is triggered. */
  readonly waitMs?: () => number | undefined
}

/** Times are in ms since 1970. */
export interface JobStatus {
  readonly name: string
  readonly running: boolean
  /** True from an error until a run ends without one, and while a run makes no progress. */
  readonly failing: boolean
  /** The time from the first to the latest error of a failing job. A job that keeps failing raises an alarm. */
  readonly failingForMs?: number | undefined
  /** When the last run ended. Undefined before that. */
  readonly lastRunAtMs: number | undefined
  /** Undefined during a run, and while the job has no work. */
  readonly nextRunAtMs: number | undefined
  /** It stays after the job has recovered. The error's own text may name files or photos, so only the log has it. */
  readonly lastError:
    | { readonly atMs: number; readonly code: string | undefined; readonly message: string }
    | undefined
}

/** A status that was sent as JSON, which leaves out undefined fields. */
export interface ReportedJob extends Omit<JobStatus, 'lastRunAtMs' | 'nextRunAtMs' | 'lastError'> {
  readonly lastRunAtMs?: number | undefined
  readonly nextRunAtMs?: number | undefined
  readonly lastError?:
    | { readonly atMs: number; readonly code?: string | undefined; readonly message: string }
    | undefined
}

/** The jobs of one daemon. Whoever starts a job closes it. */
export class Jobs {
  readonly #log: JobLog
  readonly #others: (() => readonly JobStatus[]) | undefined
  readonly #open = new Set<PeriodicJob>()

  /** `others` adds the jobs of other parts of the process to the status. */
  constructor(log: JobLog, others?: () => readonly JobStatus[]) {
    this.#log = log
    this.#others = others
  }

  start(options: JobOptions): PeriodicJob {
    const job = new PeriodicJob(options, this.#log, () => this.#open.delete(job))
    this.#open.add(job)
    startedJobs.publish(job)
    return job
  }

  status(): JobStatus[] {
    return [...this.#open].map((job) => job.status).concat(this.#others?.() ?? [])
  }
}

export class PeriodicJob {
  /** @internal A run that notes no progress for this long is failing until it moves again. It is not aborted. */
  stalledMsMax: number
  readonly #options: JobOptions
  readonly #log: JobLog
  readonly #onClose: () => void
  readonly #closing = new AbortController()
  readonly #stopTicks: (() => void) | undefined
  /** The errors since the last successful run. */
  readonly #logged = new Set<string>()
  #timer: NodeJS.Timeout | undefined
  /** As in performance.now(). */
  #dueAtMs = Number.POSITIVE_INFINITY
  #running: Promise<void> | undefined
  #queued: Promise<void> | undefined
  #lastRunAtMs: number | undefined
  #lastError: JobStatus['lastError']
  /** The times of the first and the latest error since the last success, as in performance.now(). */
  #failed: { readonly firstMs: number; readonly lastMs: number } | undefined
  /** The deadline of the current run. */
  #deadline: ProgressDeadline | undefined

  constructor(options: JobOptions, log: JobLog, onClose: () => void) {
    this.#options = options
    this.stalledMsMax = options.stalledMsMax ?? 30 * 60_000
    this.#log = log
    this.#onClose = onClose
    if (options.everyMs !== undefined)
      this.#stopTicks = shareTick(options.everyMs, () => void (this.#running ?? this.runNow()))
    this.#schedule()
  }

  /** Aborts when the job is closed. */
  get signal(): AbortSignal {
    return this.#closing.signal
  }

  get status(): JobStatus {
    const { name, hang, everyMs, retriesSeldom = false } = this.#options
    const failed = this.#failed
    const running = this.#running !== undefined
    const tickMs = everyMs === undefined ? Number.POSITIVE_INFINITY : untilTickMs(everyMs)
    const waitMs = Math.max(0, Math.min(tickMs, this.#dueAtMs - performance.now()))
    return {
      name,
      running,
      failing: failed !== undefined,
      ...(failed && {
        failingForMs: Math.round((retriesSeldom ? performance.now() : failed.lastMs) - failed.firstMs),
      }),
      lastRunAtMs: this.#lastRunAtMs,
      nextRunAtMs: running || !Number.isFinite(waitMs) ? undefined : Math.round(Date.now() + waitMs),
      lastError: this.#lastError,
      ...(this.#deadline?.isOver === true && {
        failing: true,
        failingForMs: this.stalledMsMax,
        lastError: {
          atMs: Date.now(),
          code: hang === undefined ? 'NO_PROGRESS' : 'NO_RESPONSE',
          message: hang ?? 'its current run makes no progress',
        },
      }),
    }
  }

  /** Runs the job at once, or right after the current run. Resolves when that run has ended. Never rejects. */
  runNow(): Promise<void> {
    if (this.#running === undefined) {
      clearTimeout(this.#timer)
      this.#dueAtMs = Number.POSITIVE_INFINITY
      // Not in this call, so that the run finds both this job and its owner completely set up.
      this.#running = Promise.resolve().then(() => this.#run())
      return this.#running
    }
    this.#queued ??= this.#running.then(() => {
      this.#queued = undefined
      return this.runNow()
    })
    return this.#queued
  }

  /** Brings the next run forward, unless it is due within this time anyway. */
  runWithin(waitMs: number): void {
    const dueAtMs = performance.now() + waitMs
    if (dueAtMs >= this.#dueAtMs) return
    this.#dueAtMs = dueAtMs
    if (this.#running === undefined) this.#setTimer(waitMs)
  }

  /** Records an error after which the run continues. The same error is logged only once, until the job has succeeded again. */
  noteFailure(err: unknown, details?: object): void
  /** @internal `failure` replaces the job's own sentence. */
  noteFailure(err: unknown, details?: object, failure?: string): void
  noteFailure(err: unknown, details: object = {}, failure = this.#options.failure): void {
    const { name, hang = failure } = this.#options
    const { code } = (err ?? {}) as { code?: unknown }
    this.#lastError = {
      atMs: Date.now(),
      code: typeof code === 'string' ? code : undefined,
      message: code === 'NO_RESPONSE' ? hang : failure,
    }
    const lastMs = performance.now()
    this.#failed = { firstMs: this.#failed?.firstMs ?? lastMs, lastMs }
    const key = JSON.stringify([messageOf(err), details])
    if (this.#logged.has(key)) return
    if (this.#logged.size === loggedMax) this.#logged.clear()
    this.#logged.add(key)
    this.#log.warn({ err, job: name, ...details }, failure)
  }

  /** @internal Ends a failure before the end of a long run. */
  noteSuccess(): void {
    if (this.#failed === undefined) return
    this.#failed = undefined
    this.#logged.clear()
    this.#log.info({ job: this.#options.name }, 'a background job has recovered')
  }

  /** Aborts the current run with `reason`, and waits for its end. Idempotent. */
  async close(reason?: Error): Promise<void> {
    this.#closing.abort(reason)
    this.#stopTicks?.()
    clearTimeout(this.#timer)
    this.#onClose()
    await this.#running
  }

  async #run(): Promise<void> {
    const { signal } = this.#closing
    const errorBefore = this.#lastError
    const onStall = () => this.#log.warn({ job: this.#options.name }, 'a background job makes no progress')
    this.#deadline = new ProgressDeadline(this.stalledMsMax, onStall).follow(signal)
    let outcome: unknown
    try {
      if (!signal.aborted) outcome = await this.#options.run(signal)
    } catch (err) {
      if (!signal.aborted) this.noteFailure(err)
    }
    this.#deadline.stop()
    this.#deadline = undefined
    this.#running = undefined
    if (signal.aborted) return
    if (outcome !== 'skipped' && outcome !== 'idle') this.#lastRunAtMs = Date.now()
    if (outcome !== 'skipped' && this.#lastError === errorBefore) this.noteSuccess()
    this.#schedule()
  }

  #schedule(): void {
    const nowMs = performance.now()
    // runWithin() may have been called during the run.
    const waitMs = Math.min(this.#options.waitMs?.() ?? Number.POSITIVE_INFINITY, this.#dueAtMs - nowMs)
    this.#dueAtMs = nowMs + waitMs
    if (Number.isFinite(waitMs)) this.#setTimer(waitMs)
  }

  #setTimer(waitMs: number): void {
    clearTimeout(this.#timer)
    if (this.#closing.signal.aborted) return
    this.#timer = setTimeout(() => void this.runNow(), Math.max(0, Math.min(waitMs, waitMsMax))).unref()
  }
}

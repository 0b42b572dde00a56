// Runs jobs in the child processes, in the order of a JobQueue. An original is read only when its job starts, so queued jobs use no memory.
import { ClusterError } from '@backpack/protocol'
import { JobQueue, type Priority } from './job-queue.js'
import { Worker } from './worker.js'
import type { Limits } from '../limits.js'

interface PoolJob {
  readonly priority: Priority
  readonly work: (worker: Worker) => Promise<void>
  readonly reject: (error: unknown) => void
  /** Since when a client has been waiting for it to begin. */
  urgentSinceMs?: number | undefined
  worker?: Worker
  isInterrupted?: boolean
}

/** While jobs are queued. */
const checkEveryMs = 100
/** Only a job that has run this long makes way for another. Stopping it loses its work, and a new process must start. */
const slowJobMs = 2_000

export class WorkerPool {
  readonly counts = { abandoned: 0, interrupted: 0 }
  readonly #limits: Limits
  readonly #all: readonly Worker[]
  readonly #free: Worker[]
  readonly #queue: JobQueue<PoolJob>
  #timer: NodeJS.Timeout | undefined
  #closed = false

  /** `findProgram` returns the path of the bundled child/main.ts whenever a process starts. If it throws, the job fails. */
  constructor(limits: Limits, findProgram: () => string) {
    this.#limits = limits
    this.#all = Array.from({ length: limits.workers }, () => new Worker(findProgram))
    this.#free = [...this.#all]
    this.#queue = new JobQueue(limits)
  }

  get waiting(): number {
    return this.#queue.waiting.size
  }

  /** `work` is called again if it had to make way for another job. Throws COORDINATOR_BUSY, and what `work` throws. */
  run<Result>(priority: Priority, work: (worker: Worker) => Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      const job = { priority, reject, work: async (worker: Worker) => resolve(await work(worker)) }
      // Abandoned jobs are dropped before this one is added, so it always runs if a worker is free. That matters because `isGone` can
      // be wrong: a client that closes its sending side right after asking looks gone, but still waits for the result.
      this.#dropAbandoned()
      const refused = this.#closed ? job : this.#queue.add(job)
      refused?.reject(busy())
      this.schedule()
    })
  }

  /** Starts the jobs that can start. */
  schedule(): void {
    const nowMs = performance.now()
    while (this.#free.length > 0) {
      const job = this.#queue.begin(nowMs)
      if (job === undefined) break
      void this.#lend(this.#free.pop() as Worker, job)
    }
    for (const job of this.#queue.waiting) if (job.priority.isUrgent) job.urgentSinceMs ??= nowMs
    if (this.waiting > 0) this.#timer ??= setTimeout(() => this.#check(), checkEveryMs)
  }

  /** Idempotent. */
  close(): void {
    this.#closed = true
    clearTimeout(this.#timer)
    for (const job of this.#queue.waiting) this.#refuse(job)
    for (const worker of this.#all) worker.stop()
  }

  #check(): void {
    this.#timer = undefined
    this.#dropAbandoned()
    const nowMs = performance.now()
    for (const job of this.#queue.waiting)
      if (nowMs - (job.urgentSinceMs ?? nowMs) >= this.#limits.waitMs) this.#refuse(job)
    const yielding = this.#free.length === 0 ? this.#queue.findYielding(nowMs - slowJobMs) : undefined
    if (yielding?.worker?.isRunning === true) {
      yielding.isInterrupted = true
      this.counts.interrupted++
      yielding.worker.stop()
    }
    this.schedule()
  }

  #dropAbandoned(): void {
    for (const job of this.#queue.removeAbandoned()) {
      this.counts.abandoned++
      job.reject(
        new ClusterError(
          'COORDINATOR_BUSY',
          'The client closed its side of the connection while the image was waiting for a worker',
        ),
      )
    }
  }

  #refuse(job: PoolJob): void {
    this.#queue.waiting.delete(job)
    job.reject(busy())
  }

  async #lend(worker: Worker, job: PoolJob): Promise<void> {
    Object.assign(job, { worker, isInterrupted: false, urgentSinceMs: undefined })
    try {
      await job.work(worker)
    } catch (error) {
      if (job.isInterrupted === true && !this.#closed) this.#queue.waiting.add(job)
      else job.reject(error)
    }
    this.#queue.end(job, performance.now())
    if (this.#closed) worker.stop()
    this.#free.push(worker)
    this.#dropAbandoned()
    this.schedule()
  }
}

function busy(): ClusterError {
  return new ClusterError('COORDINATOR_BUSY', 'Too many images are waiting to be resized: try again')
}

// Runs jobs in the child processes, in the order of a JobQueue. An original is read only when its job starts, so queued jobs use no memory.
//
// The processes share the memory that is spare in the container or on the machine. What a decoder will need is unknown, so the pool
// watches the spare memory, and stops processes before the kernel would kill one.
import { ClusterError } from '@backpack/protocol'
import { spareMemoryBytes, spareUnderLimitBytes } from '@backpack/system'
import { freeOriginal } from './free-original.js'
import { JobQueue, type RankOf } from './job-queue.js'
import { rankByPixels } from './pixel-holders.js'
import type { Priority } from './priority.js'
import { Worker } from './worker.js'
import type { Limits } from '../limits.js'
import type { Variant } from '../variant.js'

interface PoolJob {
  readonly priority: Priority
  readonly work: (worker: Worker) => Promise<void>
  readonly reject: (error: unknown) => void
  worker?: Worker
  isInterrupted?: boolean
}

/** While jobs are queued. */
const checkEveryMs = 100
/** Only a job that has run this long makes way for another. Stopping it loses its work, and a new process must start. */
const slowJobMs = 2_000
/** How many waiting variants a job considers when it chooses the size of its decode. */
const upcomingMax = 32

/** What must stay spare for each running job. It covers the growth between two checks, and the kernel's own needs. */
const marginBytes = 32 * 1024 ** 2
/** No process fills memory faster. So the checks are rare while much is spare. */
const growthBytesPerMs = 2 * 1024 ** 2
const memoryCheckMsMin = 10
const memoryCheckMsMax = 1_000
/** After a shortage, fewer jobs run at once for this long. */
const throttleMs = 30_000
const shortageReason = 'the memory limit of the server leaves too little for this image'

export class WorkerPool {
  readonly counts = { abandoned: 0, interrupted: 0, reused: 0 }
  readonly #all: readonly Worker[]
  readonly #free: Worker[]
  readonly #queue: JobQueue<PoolJob>
  readonly #spareBytes: () => number
  readonly #spareAloneBytes: () => number
  #timer: NodeJS.Timeout | undefined
  #memoryTimer: NodeJS.Timeout | undefined
  #throttle = { runningMax: 0, untilMs: 0 }
  #closed = false

  /**
   * `findProgram` returns the path of the bundled child/main.ts whenever a process starts. If it throws, the job fails. Other programs
   * can fill a machine, so a job that runs alone is judged by `spareAloneBytes`, which counts only a limit of the server's own.
   */
  constructor(
    limits: Limits,
    findProgram: () => string,
    spareBytes?: () => number,
    spareAloneBytes = spareBytes,
  ) {
    this.#spareBytes = spareBytes ?? spareMemoryBytes
    this.#spareAloneBytes = spareAloneBytes ?? spareUnderLimitBytes
    this.#all = Array.from(
      { length: limits.workers },
      () => new Worker(findProgram, () => this.counts.reused++),
    )
    this.#free = [...this.#all]
    this.#queue = new JobQueue(limits)
  }

  get waiting(): number {
    return this.#queue.waitingCount
  }

  /** `work` is called again if it had to make way for another job. Throws COORDINATOR_BUSY, IMAGE_FAILED, and what `work` throws. */
  run<Result>(priority: Priority, work: (worker: Worker) => Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      const job = { priority, reject, work: async (worker: Worker) => resolve(await work(worker)) }
      const refused = this.#closed ? job : this.#queue.add(job, performance.now())
      refused?.reject(busy())
      // Abandoned jobs are not dropped first, so this one always runs if a worker is free. That matters because `isGone` can be wrong:
      // a client that closes its sending side right after asking looks gone, but still waits for the result.
      if (refused !== job) this.schedule()
    })
  }

  /** Starts the jobs that can start. */
  schedule(): void {
    const nowMs = performance.now()
    while (this.#hasFreeWorker) {
      const job = this.#queue.begin(nowMs, (next) => this.#admits(next), this.#rankByPixels(nowMs))
      if (job === undefined) break
      this.#memoryTimer ??= setTimeout(() => this.#checkMemory(), memoryCheckMsMin)
      // Without such a worker the index is -1, which takes the one that was used last.
      const at = this.#free.findIndex(({ kept }) => kept.has(job.priority.photoId ?? ''))
      void this.#lend(this.#free.splice(at, 1)[0] as Worker, job)
    }
    if (this.waiting > 0) this.#timer ??= setTimeout(() => this.#check(), checkEveryMs)
  }

  /** Idempotent. */
  close(): void {
    this.#closed = true
    clearTimeout(this.#timer)
    clearTimeout(this.#memoryTimer)
    for (const job of this.#queue.waiting) {
      this.#queue.remove(job)
      job.reject(busy())
    }
    for (const worker of this.#all) worker.stop()
  }

  get #hasFreeWorker(): boolean {
    const { runningMax, untilMs } = this.#throttle
    return this.#free.length > 0 && (this.#queue.running.size < runningMax || performance.now() >= untilMs)
  }

  #rankByPixels(nowMs: number): RankOf {
    const busy = [...this.#queue.running].map(([{ worker, priority }, { begunAtMs }]) => ({
      worker: worker as Worker,
      priority,
      begunAtMs,
    }))
    return rankByPixels(this.#free, busy, nowMs)
  }

  #upcomingOf({ photoId }: Priority): Variant[] {
    const alike = this.#queue.waiting.filter(({ priority }) => priority.photoId === photoId)
    return alike.slice(0, upcomingMax).flatMap(({ priority }) => priority.variant ?? [])
  }

  /** Stopping a process does not free the daemon's copy of an original, so that must fit beforehand. Fails a job that does not fit alone. */
  #admits(job: PoolJob): boolean {
    const running = [...this.#queue.running.keys()]
    const neededBytes = [job, ...running].reduce(
      (sum, { priority: { originalBytes = 0, originalCopies = 2 } }) => sum + originalBytes * originalCopies,
      0,
    )
    if (neededBytes <= marginBytes || neededBytes + marginBytes <= this.#spareBytes()) return true
    if (running.length > 0 || this.#releaseIdle()) return false
    if (neededBytes + marginBytes <= this.#spareAloneBytes()) return true
    this.#queue.remove(job)
    job.reject(
      new ClusterError('IMAGE_FAILED', `The original was not read: ${shortageReason}`, { isUnread: true }),
    )
    return false
  }

  #checkMemory(): void {
    this.#memoryTimer = undefined
    const running = [...this.#queue.running.keys()]
    if (running.length === 0) return
    const surplusBytes = this.#spareBytes() - marginBytes * running.length
    if (surplusBytes < 0 && !this.#releaseIdle()) this.#shed(running)
    const safeMs = Math.floor(surplusBytes / growthBytesPerMs / this.#all.length)
    const waitMs = Math.min(Math.max(safeMs, memoryCheckMsMin), memoryCheckMsMax)
    this.#memoryTimer = setTimeout(() => this.#checkMemory(), waitMs)
  }

  /** Stops the idle processes. Returns whether any process is about to free its memory. */
  #releaseIdle(): boolean {
    for (const worker of this.#free) worker.stop()
    return this.#all.some(({ isExiting }) => isExiting)
  }

  /** The newer half of the jobs starts again later. A job fails only if memory is short while it runs alone in a new process. */
  #shed(running: readonly PoolJob[]): void {
    const runningMax = Math.ceil(running.length / 2)
    this.#throttle = { runningMax, untilMs: performance.now() + throttleMs }
    if (running.length === 1 && this.#spareAloneBytes() >= marginBytes) return
    // The other jobs are still reading their originals.
    const decoding = running.filter(({ worker }) => worker?.isRunning === true)
    for (const job of decoding.slice(Math.floor(decoding.length / 2))) {
      if (running.length > 1 || job.worker?.isUsed === true) this.#interrupt(job)
      else job.worker?.stop(shortageReason)
    }
  }

  #interrupt(job: PoolJob): void {
    job.isInterrupted = true
    this.counts.interrupted++
    job.worker?.stop()
  }

  #check(): void {
    this.#timer = undefined
    this.#dropAbandoned()
    const nowMs = performance.now()
    for (const job of this.#queue.removeOverdue(nowMs)) job.reject(busy())
    const yielding = this.#hasFreeWorker
      ? undefined
      : this.#queue.findYielding(nowMs - slowJobMs, this.#rankByPixels(nowMs))
    if (yielding?.worker?.isRunning === true) this.#interrupt(yielding)
    this.schedule()
  }

  #dropAbandoned(): void {
    for (const job of this.#queue.removeAbandoned()) {
      this.counts.abandoned++
      job.reject(
        new ClusterError(
          'COORDINATOR_BUSY',
          'The client closed its side of the connection while the image was waiting for a worker',
          { isAbandoned: true },
        ),
      )
    }
  }

  async #lend(worker: Worker, job: PoolJob): Promise<void> {
    Object.assign(job, { worker, isInterrupted: false })
    worker.findUpcoming = () => this.#upcomingOf(job.priority)
    worker.isWanted = () => !this.#queue.hasOnlyBulk
    try {
      try {
        await job.work(worker)
      } finally {
        await freeOriginal(job.priority, this.#spareBytes)
      }
    } catch (error) {
      if (job.isInterrupted === true && !this.#closed) this.#queue.put(job, performance.now())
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
  return new ClusterError('COORDINATOR_BUSY', 'Too many images are waiting to be resized: try again', {
    isOverloaded: true,
  })
}

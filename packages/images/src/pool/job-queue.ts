// Decides which image job runs next, which is refused when the queue is full, and which makes way for another. Clients take turns, and
// a turn is measured in the time of a worker. It has no timers and starts nothing.
import type { Limits } from '../limits.js'

export interface Waiter {
  /** Identifies the client, for taking turns. Empty for this process. */
  readonly client: string
  /** Whether it has given up. Default: never. */
  readonly isGone?: (() => boolean) | undefined
}

export interface Priority {
  /** Whether a client waits for the result. After a change, call WorkerPool.schedule(). */
  isUrgent: boolean
  /** Those for whom the job is done. More may be added, and those that are gone are removed. */
  waiters: Waiter[]
  /** The same for all variants of a photo, which are likely to be equally slow. */
  readonly photoId?: string
}

export interface QueuedJob {
  readonly priority: Priority
}

export interface Turn {
  readonly client: string
  readonly isUrgent: boolean
  readonly begunAtMs: number
}

const backgroundWaitingMax = 1_000

export class JobQueue<Job extends QueuedJob> {
  /** In order of arrival. */
  readonly waiting = new Set<Job>()
  /** In the order in which they began. */
  readonly running = new Map<Job, Turn>()
  readonly #limits: Pick<Limits, 'workers' | 'waitingMax'>
  /** The worker time of each client that has jobs. A new client starts at `#presentMs`, so being idle earns no credit. */
  readonly #usedMs = new Map<string, number>()
  #presentMs = 0

  constructor(limits: Pick<Limits, 'workers' | 'waitingMax'>) {
    this.#limits = limits
  }

  /** If the queue or the half for one photo is full, returns the job that gets no place: this one, or one of the client with the most. */
  add(job: Job): Job | undefined {
    const { isUrgent, photoId } = job.priority
    const places = isUrgent ? this.#limits.waitingMax : backgroundWaitingMax
    const alike = [...this.waiting].filter(({ priority }) => priority.isUrgent === isUrgent)
    const ofPhoto = alike.filter(({ priority }) => photoId !== undefined && priority.photoId === photoId)
    const rivals = ofPhoto.length >= places / 2 ? ofPhoto : alike.length >= places ? alike : undefined
    const refused = rivals && displacedBy(job, rivals)
    this.waiting.add(job)
    if (refused !== undefined) this.waiting.delete(refused)
    return refused
  }

  /** Forgets the waiters that are gone, and removes and returns the waiting jobs that have none left. */
  removeAbandoned(): Job[] {
    const abandoned = [...this.waiting].filter(isAbandoned)
    for (const job of abandoned) this.waiting.delete(job)
    return abandoned
  }

  /** Moves the next job to `running`. Undefined if none may begin now. */
  begin(nowMs: number): Job | undefined {
    const next = this.#next()
    if (next === undefined) return undefined
    const { job, client, usedMs } = next
    this.#presentMs = Math.max(this.#presentMs, usedMs)
    this.#usedMs.set(client, usedMs)
    this.waiting.delete(job)
    this.running.set(job, { client, isUrgent: job.priority.isUrgent, begunAtMs: nowMs })
    return job
  }

  end(job: Job, nowMs: number): void {
    const { client, begunAtMs } = this.running.get(job) as Turn
    this.running.delete(job)
    this.#usedMs.set(client, (this.#usedMs.get(client) ?? this.#presentMs) + nowMs - begunAtMs)
    const active = new Set([...this.running.values()].map((turn) => turn.client))
    for (const { priority } of this.waiting) for (const waiter of priority.waiters) active.add(waiter.client)
    for (const each of this.#usedMs.keys()) if (!active.has(each)) this.#usedMs.delete(each)
  }

  /**
   * With all workers busy: the job that should give its worker to the next urgent one, among those that began before `beforeMs`. Either
   * nobody waits for it, or its client or photo still has a worker afterwards, and no fewer than the other.
   */
  findYielding(beforeMs: number): Job | undefined {
    const next = this.#next()
    if (next?.job.priority.isUrgent !== true) return undefined
    const running = [...this.running]
    const candidates = running.filter(([, turn]) => turn.begunAtMs <= beforeMs)
    const hasAllWorkers = ({ photoId }: Priority) =>
      running.length > 1 &&
      photoId !== undefined &&
      photoId !== next.job.priority.photoId &&
      running.every(([{ priority }]) => priority.photoId === photoId)
    const found =
      candidates.findLast(([job]) => isAbandoned(job)) ??
      candidates.findLast(
        ([job, { client }]) =>
          this.#countOf(client) > next.count + 1 || (next.count === 0 && hasAllWorkers(job.priority)),
      )
    return found?.[0]
  }

  /**
   * The first job of the client with the fewest workers, and among those with the least worker time. Background jobs get at most half
   * of the workers, and only if no urgent job is queued.
   */
  #next() {
    const urgent = [...this.waiting].filter(({ priority }) => priority.isUrgent)
    const inBackground = [...this.running.values()].filter(({ isUrgent }) => !isUrgent).length
    const mayIdle = urgent.length === 0 && inBackground < Math.max(1, Math.floor(this.#limits.workers / 2))
    let best: { job: Job; client: string; count: number; usedMs: number } | undefined
    for (const job of mayIdle ? this.waiting : urgent) {
      for (const { client } of job.priority.waiters) {
        const [count, usedMs] = [this.#countOf(client), this.#usedMs.get(client) ?? this.#presentMs]
        const isBetter = best === undefined || (count - best.count || usedMs - best.usedMs) < 0
        if (isBetter && this.#mayBegin(job.priority, client)) best = { job, client, count, usedMs }
      }
    }
    return best
  }

  /** One photo leaves a worker to the other photos of a client. Its background jobs do not delay an urgent one. */
  #mayBegin({ photoId, isUrgent }: Priority, client: string): boolean {
    const others = [...this.running].filter(
      ([{ priority }, turn]) =>
        turn.client === client && priority.photoId === photoId && (priority.isUrgent || !isUrgent),
    )
    return photoId === undefined || others.length < Math.max(1, this.#limits.workers - 1)
  }

  #countOf(client: string): number {
    let count = 0
    for (const turn of this.running.values()) if (turn.client === client) count++
    return count
  }
}

function isAbandoned({ priority }: QueuedJob): boolean {
  priority.waiters = priority.waiters.filter(({ isGone }) => isGone?.() !== true)
  return priority.waiters.length === 0
}

/** A job that several clients share counts for each of them, and is as safe as the one with the fewest jobs. */
function displacedBy<Job extends QueuedJob>(job: Job, rivals: readonly Job[]): Job {
  const all = [...rivals, job]
  const clients = all.map(({ priority }) => [...new Set(priority.waiters.map(({ client }) => client))])
  const counts = new Map<string, number>()
  for (const client of clients.flat()) counts.set(client, (counts.get(client) ?? 0) + 1)
  const loads = clients.map((own) =>
    own.reduce((least, client) => Math.min(least, counts.get(client) ?? 0), all.length),
  )
  return all[loads.lastIndexOf(Math.max(...loads))] as Job
}

// Decides which image job runs next, which is refused when the queue is full, and which makes way for another. It has no timers and
// starts nothing.
//
// Clients take turns, and a turn is measured in the time of a worker, because one image can cost a thousand times as much as another.
// With one worker, suppose that A queues three jobs of 5 s, and B then queues three of 10 ms. The order is A1 B1 B2 B3 A2 A3: after
// its first job A has used 5 s, so B is next until it has used as much.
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
  /** The size of the original. A large one is not read until there is memory for it. */
  readonly originalBytes?: number
  /** How often the original is in memory at once. Default: twice, in this process and in the child. */
  readonly originalCopies?: number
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
  /** The worker time of each client that has jobs. */
  readonly #usedMs = new Map<string, number>()
  /**
   * The most worker time that any client had used when one of its jobs began. A new client starts here and not at 0, so being idle earns
   * no credit. Otherwise, if A had used 60 s when B arrived, B would go first for a whole minute.
   */
  #presentMs = 0

  constructor(limits: Pick<Limits, 'workers' | 'waitingMax'>) {
    this.#limits = limits
  }

  /**
   * Queues the job. If there is no room, returns the job that gets no place, which need not be this one: see displacedBy(). Urgent and
   * background jobs have separate places. One photo can take half of them, so that its variants cannot crowd out all other photos.
   */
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

  /** Moves the next job to `running`. Undefined if none may begin now. A job that does not fit keeps its turn. */
  begin(nowMs: number, fits: (job: Job) => boolean = () => true): Job | undefined {
    const next = this.#next()
    if (next === undefined || !fits(next.job)) return undefined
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
   * With all workers busy, returns the job that should give its worker to the next urgent one. Only jobs that began by `beforeMs` are
   * considered, and the latest is chosen, because its work is lost. A job makes way in three cases:
   *
   * - Nobody waits for it any more.
   * - Its client has at least two workers more than the waiting client. With a difference of one, the two would only swap places, and
   *   interrupt each other for ever. So if A has both of two workers, one goes to B; if A and B have one each, C waits.
   * - Its photo has all of several workers, and the waiting client has none and wants another photo.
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
        const count = this.#countOf(client)
        const usedMs = this.#usedMs.get(client) ?? this.#presentMs
        const isBetter = best === undefined || (count - best.count || usedMs - best.usedMs) < 0
        if (isBetter && this.#mayBegin(job.priority, client)) best = { job, client, count, usedMs }
      }
    }
    return best
  }

  /**
   * A client can use all workers but one for a single photo, so that one slow original does not hold up the rest of its page. With four
   * workers, three generate variants of a panorama, and the fourth stays free for other photos. Background jobs do not count against an
   * urgent one.
   */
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

/**
 * Chooses the job to refuse: the newest of the client with the most. If A has filled all four places and B adds a job, A loses its
 * fourth. A job that several clients share counts for each of them, but is judged by the one with the fewest jobs. So if C waits only
 * for A's fourth job, A loses its third instead.
 */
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

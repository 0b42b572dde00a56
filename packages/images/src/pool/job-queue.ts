// Decides which image job runs next, which has waited too long, and which makes way for another. It has no timers and starts nothing.
//
// Clients take turns, and a turn is measured in the time of a worker, because one image can cost a thousand times as much as another.
// With one worker, suppose that A queues three jobs of 5 s, and B then queues three of 10 ms. The order is A1 B1 B2 B3 A2 A3: after
// its first job A has used 5 s, so B is next until it has used as much.
import type { Limits } from '../limits.js'
import { isUrgent, type Priority, type QueuedJob, type Waiter } from './priority.js'
import { type PlaceLimits, QueuePlaces } from './queue-places.js'

export interface Turn {
  readonly client: string
  readonly isUrgent: boolean
  readonly begunAtMs: number
}

/** Of one client's jobs, the one with the lowest rank begins first. With Infinity, a job cannot begin now. */
export type RankOf = (priority: Priority, waitingSinceMs: number) => number

type QueueLimits = PlaceLimits & Pick<Limits, 'workers' | 'waitMs' | 'shortWaitMs'>

export class JobQueue<Job extends QueuedJob> {
  /** In the order in which they began. */
  readonly running = new Map<Job, Turn>()
  readonly #limits: QueueLimits
  readonly #places: QueuePlaces<Job>
  /** In order of arrival. The time of a background job begins again when it becomes urgent. */
  readonly #waiting = new Map<Job, { readonly sinceMs: number; readonly isUrgent: boolean }>()
  /** When a job of each client last ran, if the client still has jobs. */
  readonly #servedAtMs = new Map<string, number>()
  /** The clients whose latest job was an upload. Their next one is not, if they have another, so that no stream of uploads starves it. */
  readonly #uploaders = new Set<string>()
  /** The worker time of each client that has jobs. */
  readonly #usedMs = new Map<string, number>()
  /**
   * The most worker time that any client had used when one of its jobs began. A new client starts here and not at 0, so being idle earns
   * no credit. Otherwise, if A had used 60 s when B arrived, B would go first for a whole minute.
   */
  #presentMs = 0

  constructor(limits: QueueLimits) {
    this.#limits = limits
    this.#places = new QueuePlaces(limits)
  }

  get waiting(): Job[] {
    return [...this.#waiting.keys()]
  }

  get waitingCount(): number {
    return this.#waiting.size
  }

  /** Whether no other kind of job is waiting. */
  get hasOnlyBulk(): boolean {
    for (const { priority } of this.#waiting.keys()) if (priority.kind !== 'bulk') return false
    return true
  }

  /** Queues the job. If there is no room, returns the job that gets no place, which need not be this one. */
  add(job: Job, nowMs: number): Job | undefined {
    const refused = this.#places.findDisplaced(job)
    if (refused !== undefined) this.remove(refused)
    if (refused !== job) this.put(job, nowMs)
    return refused
  }

  /** Queues a job that was admitted before, even if there is no room. */
  put(job: Job, nowMs: number): void {
    this.#places.give(job)
    this.#places.take(job)
    this.#waiting.set(job, { sinceMs: nowMs, isUrgent: isUrgent(job.priority) })
  }

  remove(job: Job): void {
    this.#places.give(job)
    this.#waiting.delete(job)
  }

  /** Forgets the waiters that are gone, and removes and returns the waiting jobs that have none left. */
  removeAbandoned(): Job[] {
    return this.#removeAll(this.waiting.filter(isAbandoned))
  }

  /**
   * Removes and returns the urgent jobs that have waited too long. A page of 500 photos can take `waitMs`, because its pictures keep
   * arriving. A client of which no job has run for `shortWaitMs` is behind too many others, and should learn that soon.
   */
  removeOverdue(nowMs: number): Job[] {
    const { waitMs, shortWaitMs } = this.#limits
    for (const job of this.running.keys()) this.#noteServed(job, nowMs)
    const isAdvancing = ({ client }: Waiter) =>
      nowMs - (this.#servedAtMs.get(client) ?? -Infinity) < shortWaitMs
    const overdue: Job[] = []
    for (const [job, { sinceMs, isUrgent: wasUrgent }] of this.#waiting) {
      const { priority } = job
      if (isUrgent(priority) !== wasUrgent) this.put(job, nowMs)
      else if (wasUrgent && nowMs - sinceMs >= Math.min(shortWaitMs, waitMs)) {
        const mayStay =
          priority.kind !== 'upload' && nowMs - sinceMs < waitMs && priority.waiters.some(isAdvancing)
        if (!mayStay) overdue.push(job)
      }
    }
    return this.#removeAll(overdue)
  }

  /** Moves the next job to `running`. Undefined if none may begin now. A job that does not fit keeps its turn. */
  begin(nowMs: number, fits: (job: Job) => boolean = () => true, rankOf?: RankOf): Job | undefined {
    const next = this.#next(rankOf)
    if (next === undefined || !fits(next.job)) return undefined
    const { job, client, usedMs } = next
    this.#presentMs = Math.max(this.#presentMs, usedMs)
    this.#usedMs.set(client, usedMs)
    if (job.priority.kind === 'upload') this.#uploaders.add(client)
    else this.#uploaders.delete(client)
    this.remove(job)
    this.running.set(job, { client, isUrgent: isUrgent(job.priority), begunAtMs: nowMs })
    return job
  }

  end(job: Job, nowMs: number): void {
    const { client, begunAtMs } = this.running.get(job) as Turn
    this.running.delete(job)
    this.#usedMs.set(client, (this.#usedMs.get(client) ?? this.#presentMs) + nowMs - begunAtMs)
    this.#noteServed(job, nowMs)
    const active = new Set([...this.running.values()].map((turn) => turn.client))
    for (const { priority } of this.#waiting.keys())
      for (const waiter of priority.waiters) active.add(waiter.client)
    for (const byClient of [this.#usedMs, this.#servedAtMs, this.#uploaders])
      for (const each of byClient.keys()) if (!active.has(each)) byClient.delete(each)
  }

  /**
   * With all workers busy, returns the job that should give its worker to the next urgent one. Only jobs that began by `beforeMs` are
   * considered, and the latest is chosen, because its work is lost. A job makes way in four cases:
   *
   * - Nobody waits for it any more.
   * - It is a bulk job.
   * - Its client has at least two workers more than the waiting client. With a difference of one, the two would only swap places, and
   *   interrupt each other for ever. So if A has both of two workers, one goes to B; if A and B have one each, C waits.
   * - Its photo has all of several workers, and the waiting client has none and wants another photo.
   */
  findYielding(beforeMs: number, rankOf?: RankOf): Job | undefined {
    const next = this.#next(rankOf)
    if (next === undefined || !isUrgent(next.job.priority)) return undefined
    const running = [...this.running]
    const candidates = running.filter(([, turn]) => turn.begunAtMs <= beforeMs)
    const hasAllWorkers = ({ photoId }: Priority) =>
      running.length > 1 &&
      photoId !== undefined &&
      photoId !== next.job.priority.photoId &&
      running.every(([{ priority }]) => priority.photoId === photoId)
    const found =
      candidates.findLast(([job]) => isAbandoned(job)) ??
      candidates.findLast(([job]) => job.priority.kind === 'bulk') ??
      candidates.findLast(
        ([job, { client }]) =>
          this.#countOf(client) > next.count + 1 || (next.count === 0 && hasAllWorkers(job.priority)),
      )
    return found?.[0]
  }

  #removeAll(jobs: Job[]): Job[] {
    for (const job of jobs) this.remove(job)
    return jobs
  }

  #noteServed({ priority }: Job, nowMs: number): void {
    for (const { client } of priority.waiters) this.#servedAtMs.set(client, nowMs)
  }

  /**
   * The first job with the lowest rank of the client with the fewest workers, and among those with the least worker time. Background
   * jobs get at most half of the workers, and only if no urgent job is queued. Bulk jobs get what is left when nothing else is queued.
   */
  #next(rankOf: RankOf = () => 0) {
    const inBackground = [...this.running].filter(
      ([{ priority }, turn]) => !turn.isUrgent && priority.kind !== 'bulk',
    ).length
    const { hasOnlyBulk } = this
    const mayIdle =
      inBackground < Math.max(1, Math.floor(this.#limits.workers / 2)) &&
      !this.waiting.some(({ priority }) => isUrgent(priority))
    let best: { job: Job; client: string; count: number; usedMs: number; rank: number } | undefined
    for (const [job, { sinceMs }] of this.#waiting) {
      const isDue = job.priority.kind === 'bulk' ? hasOnlyBulk : isUrgent(job.priority) || mayIdle
      const usualRank = isDue ? rankOf(job.priority, sinceMs) : Infinity
      if (usualRank === Infinity) continue
      for (const { client } of job.priority.waiters) {
        const rank =
          job.priority.kind === 'upload' && this.#uploaders.has(client) ? Number.MAX_VALUE : usualRank
        const count = this.#countOf(client)
        const usedMs = this.#usedMs.get(client) ?? this.#presentMs
        const isBetter =
          best === undefined || (count - best.count || usedMs - best.usedMs || rank - best.rank) < 0
        if (isBetter && this.#mayBegin(job.priority, client)) best = { job, client, count, usedMs, rank }
      }
    }
    return best
  }

  /**
   * A client can use all workers but one for a single photo, so that one slow original does not hold up the rest of its page. With four
   * workers, three generate variants of a panorama, and the fourth stays free for other photos. Background jobs do not count against an
   * urgent one.
   */
  #mayBegin(own: Priority, client: string): boolean {
    const { photoId } = own
    if (photoId === undefined || own.kind === 'upload') return true
    const others = [...this.running].filter(
      ([{ priority }, turn]) =>
        turn.client === client && priority.photoId === photoId && (isUrgent(priority) || !isUrgent(own)),
    )
    return others.length < Math.max(1, this.#limits.workers - 1)
  }

  #countOf(client: string): number {
    let count = 0
    for (const turn of this.running.values()) if (turn.client === client) count++
    return count
  }
}

function isAbandoned({ priority }: QueuedJob): boolean {
  if (priority.waiters.some(hasGone)) priority.waiters = priority.waiters.filter((waiter) => !hasGone(waiter))
  return priority.waiters.length === 0
}

function hasGone({ isGone }: Waiter): boolean {
  return isGone?.() === true
}

// Counts the places that waiting jobs take, and chooses the job that gets none. Refusing the job of a client that floods the queue
// costs the same however long the queue is.
import type { Limits } from '../limits.js'
import { isUrgent, type Priority, type QueuedJob } from './priority.js'

export type PlaceLimits = Pick<Limits, 'waitingMax' | 'clientWaitingMax' | 'uploadsWaitingMax'>

const backgroundWaitingMax = 1_000

/** Jobs that share a number of places. */
class Group<Job> {
  readonly jobs = new Set<Job>()
  /** The number of jobs of the client with the most. */
  most = 0
  readonly #counts = new Map<string, number>()
  /** At each index, how many clients have at least that many jobs. */
  readonly #clientsWith: number[] = []

  countOf(client: string): number {
    return this.#counts.get(client) ?? 0
  }

  add(job: Job, client: string): void {
    const count = this.countOf(client) + 1
    this.jobs.add(job)
    this.#counts.set(client, count)
    this.#clientsWith[count] = (this.#clientsWith[count] ?? 0) + 1
    this.most = Math.max(this.most, count)
  }

  delete(job: Job, client: string): void {
    const count = this.countOf(client)
    this.jobs.delete(job)
    if (count > 1) this.#counts.set(client, count - 1)
    else this.#counts.delete(client)
    this.#clientsWith[count] = (this.#clientsWith[count] ?? 0) - 1
    if (this.#clientsWith[count] === 0) this.most = count - 1
  }
}

export class QueuePlaces<Job extends QueuedJob> {
  readonly #limits: PlaceLimits
  readonly #groups = new Map<string, Group<Job>>()
  /** A job counts for the client that asked for it first. */
  readonly #taken = new Map<Job, { readonly client: string; readonly names: readonly string[] }>()

  constructor(limits: PlaceLimits) {
    this.#limits = limits
  }

  /** The job that must go if this one is added, which may be this one. Undefined if there is room. */
  findDisplaced(job: Job): Job | undefined {
    const { waiters } = job.priority
    for (const [name, places] of this.#groupsOf(job.priority)) {
      const group = this.#groups.get(name)
      if (group === undefined || group.jobs.size < places) continue
      const hasMost = waiters.length === 1 && group.countOf(firstClientOf(job.priority)) + 1 >= group.most
      return hasMost ? job : displacedBy(job, [...group.jobs])
    }
    return undefined
  }

  take(job: Job): void {
    const client = firstClientOf(job.priority)
    const names = this.#groupsOf(job.priority).map(([name]) => name)
    this.#taken.set(job, { client, names })
    for (const name of names) {
      const group = this.#groups.get(name) ?? new Group()
      this.#groups.set(name, group)
      group.add(job, client)
    }
  }

  give(job: Job): void {
    const { client = '', names = [] } = this.#taken.get(job) ?? {}
    this.#taken.delete(job)
    for (const name of names) {
      const group = this.#groups.get(name) as Group<Job>
      group.delete(job, client)
      if (group.jobs.size === 0) this.#groups.delete(name)
    }
  }

  /**
   * The name and the number of places of each group that the job belongs to, the narrowest first. Urgent and background jobs have
   * separate places. One photo can take half of a client's places, so that its variants cannot crowd out all other photos.
   */
  #groupsOf(priority: Priority): [name: string, places: number][] {
    const { waitingMax, clientWaitingMax, uploadsWaitingMax } = this.#limits
    const { kind, photoId } = priority
    const groups: [string, number][] = []
    const photoPlaces =
      (isUrgent(priority) ? Math.min(clientWaitingMax, waitingMax) : backgroundWaitingMax) / 2
    if (kind === 'upload') groups.push(['uploads', uploadsWaitingMax])
    else if (photoId !== undefined) groups.push([`photo ${isUrgent(priority)} ${photoId}`, photoPlaces])
    if (kind === 'read') groups.push([`client ${firstClientOf(priority)}`, clientWaitingMax])
    groups.push(isUrgent(priority) ? ['urgent', waitingMax] : ['background', backgroundWaitingMax])
    return groups
  }
}

function firstClientOf({ waiters }: Priority): string {
  return waiters[0]?.client ?? ''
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

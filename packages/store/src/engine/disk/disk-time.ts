// Divides the time of a store's disk between its clients and its background work, like Ceph's mClock. A class of work gets a turn when
// its reservation is due, however busy the disk is, and also whenever nothing more important wants the disk.
import { type DiskShare, dueAfter, reservedRatios, turnMsMax } from './disk-share.js'
import { type DiskLoad, LoadFile } from './load-file.js'

/** A faster read did not have to seek or to wait. */
const waitMsMin = 2
/** Waits matter if they add up to this. A wait counts less and less, and hardly at all after 3 s. */
const waitedMsMin = 300
const fadeMs = 1_000
/** The disk is not idle until this long after a read, because the next chunk of a photo or the next batch may follow. */
const graceMs = { clients: 3, refill: 100 }
/** A client waits for the turns in flight. Without clients, a second turn keeps the disk busy while the first one ends. */
const turnsMax = { withClients: 1, alone: 2 }
/** The weight of the newest read in the average. */
const newestWeight = 1 / 16
/** A longer read says nothing about the usual speed. */
const readMsMax = 100

interface WorkClass {
  /** Each function begins a turn. A job or a request waits for one turn at a time, which bounds the queue. */
  readonly waiting: Set<() => void>
  dueAtMs: number
}

export interface DiskTimeOptions {
  readonly path: string
  readonly readOnly: boolean
  /** How many reads the disk itself has now, without the store's queue. */
  readonly readsInFlight: () => number
}

/** All its times are those of performance.now(). */
export class DiskTime {
  /** For restoring a missing copy. */
  readonly refill: DiskShare = { run: (work, signal) => this.#run(this.#refill, work, signal) }
  /** For the scrub, ordinary compaction and periodic scans. */
  readonly maintenance: DiskShare = { run: (work, signal) => this.#run(this.#maintenance, work, signal) }
  readonly #refill: WorkClass = { waiting: new Set(), dueAtMs: 0 }
  readonly #maintenance: WorkClass = { waiting: new Set(), dueAtMs: 0 }
  /** The turns in flight, oldest first. */
  readonly #turns = new Set<{ readonly startedAtMs: number }>()
  readonly #clients = new Demand()
  readonly #refills = new Demand()
  readonly #readsInFlight: () => number
  /** Undefined if the store is read-only. */
  readonly #loadFile: LoadFile | undefined
  /** The average time that the disk spends on a client's read. */
  #readMs = 0
  /** Since when the disk has worked on the next read of a client. Undefined if a turn has used some of that time. */
  #readSinceMs: number | undefined
  /** How long neither clients nor a refill have used the disk since `sinceMs`, counted until `atMs`. */
  #idle = { ms: 0, sinceMs: Number.NEGATIVE_INFINITY, atMs: 0 }
  #timer: NodeJS.Timeout | undefined
  #isBeginningTurn = false

  constructor({ path, readOnly, readsInFlight }: DiskTimeOptions) {
    this.#readsInFlight = readsInFlight
    this.#loadFile = readOnly ? undefined : new LoadFile(path, () => this.#measureLoad())
  }

  /** False while clients are served from the page cache or a fast disk. */
  get areClientsWaiting(): boolean {
    return this.#clients.isWaiting(performance.now())
  }

  /** True until the first `await` of a turn's work. Its reads have waited already, so they skip the store's queue. */
  get isBeginningTurn(): boolean {
    return this.#isBeginningTurn
  }

  /** Returns the argument for endClientRead(). */
  beginClientRead(): number {
    const nowMs = performance.now()
    if (this.#clients.inFlight === 0) this.#readSinceMs = this.#turns.size === 0 ? nowMs : undefined
    this.#begin(this.#clients, nowMs)
    return nowMs
  }

  endClientRead(startedAtMs: number): void {
    const nowMs = performance.now()
    if (this.#readSinceMs !== undefined)
      this.#readMs += (Math.min(nowMs - this.#readSinceMs, readMsMax) - this.#readMs) * newestWeight
    this.#readSinceMs = this.#turns.size === 0 ? nowMs : undefined
    this.#end(this.#clients, startedAtMs, nowMs)
    if (this.#clients.inFlight === 0 && this.#timer !== undefined) this.#dispatch()
  }

  /** Work that waits still gets its turn. */
  async close(): Promise<void> {
    await this.#loadFile?.close()
  }

  #run<Result>(
    own: WorkClass,
    work: () => Promise<Result>,
    signal: AbortSignal | undefined,
  ): Promise<Result> {
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted()
      const begin = () => {
        signal?.removeEventListener('abort', leave)
        own.waiting.delete(begin)
        resolve(this.#takeTurn(own, work))
      }
      const leave = () => {
        own.waiting.delete(begin)
        reject(signal?.reason as Error)
        this.#dispatch()
      }
      own.waiting.add(begin)
      signal?.addEventListener('abort', leave, { once: true })
      this.#dispatch()
    })
  }

  async #takeTurn<Result>(own: WorkClass, work: () => Promise<Result>): Promise<Result> {
    const turn = { startedAtMs: performance.now() }
    const readsBefore = this.#clients.ended
    this.#turns.add(turn)
    this.#readSinceMs = undefined
    if (own === this.#refill) this.#begin(this.#refills, turn.startedAtMs)
    try {
      return await this.#beginWork(work)
    } finally {
      const clientsMs = (this.#clients.ended - readsBefore) * this.#readMs
      const ended = { ...turn, endedAtMs: performance.now(), clientsMs }
      this.#turns.delete(turn)
      // Every turn counts against the refill's half, so that clients keep the other half.
      this.#refill.dueAtMs = dueAfter(this.#refill.dueAtMs, ended, reservedRatios.refill)
      if (own === this.#refill) this.#end(this.#refills, turn.startedAtMs, ended.endedAtMs)
      else own.dueAtMs = dueAfter(own.dueAtMs, ended, reservedRatios.maintenance)
      this.#dispatch()
    }
  }

  #beginWork<Result>(work: () => Promise<Result>): Promise<Result> {
    this.#isBeginningTurn = true
    try {
      return work()
    } finally {
      this.#isBeginningTurn = false
    }
  }

  /** Begins the turns that may begin now. The timer is set while any other waits. */
  #dispatch(): void {
    while (true) {
      clearTimeout(this.#timer)
      this.#timer = undefined
      const nowMs = performance.now()
      const [refillAtMs, maintenanceAtMs] = [
        this.#turnAtMs(this.#refill, nowMs),
        this.#turnAtMs(this.#maintenance, nowMs),
      ]
      const atMs = Math.min(refillAtMs, maintenanceAtMs)
      if (atMs === Number.POSITIVE_INFINITY) return
      if (atMs > nowMs) {
        // No event says that the clients' waits have faded.
        this.#timer = setTimeout(() => this.#dispatch(), Math.min(Math.ceil(atMs - nowMs), fadeMs))
        return
      }
      // While a refill waits, maintenance gets here only by its reservation.
      const [begin] = (maintenanceAtMs <= nowMs ? this.#maintenance : this.#refill).waiting
      begin?.()
    }
  }

  /** When the class gets a turn unless something happens first. Infinity if it wants none. */
  #turnAtMs(own: WorkClass, nowMs: number): number {
    if (own.waiting.size === 0) return Number.POSITIVE_INFINITY
    const areClientsWaiting = this.#clients.isWaiting(nowMs)
    let idleAtMs = areClientsWaiting ? this.#clients.idleSinceMs + graceMs.clients : 0
    if (own === this.#maintenance) {
      const refillEndMs = this.#refill.waiting.size > 0 ? Number.POSITIVE_INFINITY : this.#refills.idleSinceMs
      idleAtMs = Math.max(idleAtMs, refillEndMs + graceMs.refill)
    }
    const blocking = [...this.#turns].at(-(areClientsWaiting ? turnsMax.withClients : turnsMax.alone))
    return Math.max(
      Math.min(own.dueAtMs, idleAtMs),
      blocking === undefined ? 0 : blocking.startedAtMs + turnMsMax,
    )
  }

  #begin(demand: Demand, nowMs: number): void {
    this.#countIdle(nowMs)
    demand.inFlight++
  }

  #end(demand: Demand, startedAtMs: number, nowMs: number): void {
    this.#countIdle(nowMs)
    if (demand.end(startedAtMs, nowMs)) this.#loadFile?.keepFresh()
  }

  #countIdle(nowMs: number): void {
    if (this.#clients.inFlight + this.#refills.inFlight === 0) this.#idle.ms += nowMs - this.#idle.atMs
    this.#idle.atMs = nowMs
  }

  /** The load since the last call. Undefined if other processes need not yield. */
  #measureLoad(): DiskLoad | undefined {
    const nowMs = performance.now()
    this.#countIdle(nowMs)
    const { ms, sinceMs } = this.#idle
    this.#idle = { ms: 0, sinceMs: nowMs, atMs: nowMs }
    if (!this.#clients.isWaiting(nowMs) && !this.#refills.isWaiting(nowMs)) return undefined
    // After a quiet time, the average says nothing about the load that has just begun.
    const idleRatio = nowMs - sinceMs > 3 * fadeMs ? 0 : ms / Math.max(1, nowMs - sinceMs)
    return { idleRatio, queueMs: Math.min(this.#clients.inFlight, this.#readsInFlight()) * this.#readMs }
  }
}

/** The reads of the clients, or the turns of refills. */
class Demand {
  inFlight = 0
  ended = 0
  #waitedMs = 0
  /** When the last one ended that had to wait. */
  #atMs = Number.NEGATIVE_INFINITY

  /** Infinity while one is in flight. */
  get idleSinceMs(): number {
    return this.inFlight > 0 ? Number.POSITIVE_INFINITY : this.#atMs
  }

  isWaiting(nowMs: number): boolean {
    return this.#fadedMs(nowMs) >= waitedMsMin
  }

  /** Returns whether this one had to wait, and isWaiting() is true. */
  end(startedAtMs: number, nowMs: number): boolean {
    this.inFlight--
    this.ended++
    if (nowMs - startedAtMs < waitMsMin) return false
    // One read that was held up, perhaps by a pause of the process, is not enough.
    this.#waitedMs = this.#fadedMs(nowMs) + Math.min(nowMs - startedAtMs, waitedMsMin / 2)
    this.#atMs = nowMs
    return this.#waitedMs >= waitedMsMin
  }

  #fadedMs(nowMs: number): number {
    return this.#waitedMs * Math.exp((this.#atMs - nowMs) / fadeMs)
  }
}

// The time by which a store deletes: expired blobs, the trash, and what it erases. It is the system's time, unless that is ahead of
// the cluster's time, which coordinators send, or has jumped ahead in a store that never got one.
import { type Jobs, type PeriodicJob, silentLog, SteadyClock, within } from '@backpack/system'
import * as z from 'zod'
import { ClockHistory } from './clock-history.js'
import { StateFile, type StateFileContext } from './disk/state-file.js'

const fileSchema = z.object({
  format: z.literal(1),
  passedMs: z.int().min(0),
  unconfirmedMs: z.int().min(0).optional(),
})

const checkEveryMs = 60_000
const confirmEveryMs = 600_000
const saveEveryMs = 3_600_000
/** A stalled disk delays close() by at most this. */
const saveMsMax = 2_000
/** How long a store runs on a saved time that no coordinator confirms, over all its restarts. */
const unconfirmedMsMax = 24 * 3_600_000

export interface StoreClockContext extends StateFileContext {
  readonly standalone: boolean
  readonly writable: boolean
  readonly jobs: Jobs
  /** The time in the highest version. Undefined for an empty store. */
  readonly lastWriteMs: number | undefined
  /** Whether the store has a trash or erases. Otherwise only a store of a cluster saves the history of its clock. */
  readonly hasPeriod: () => boolean
}

export class StoreClock {
  #steady = new SteadyClock()
  readonly #history: ClockHistory
  readonly #hasPeriod: () => boolean
  readonly #file: StateFile<z.infer<typeof fileSchema>>
  readonly #job: PeriodicJob | undefined
  #shouldSave = false
  #usesSavedTime = false
  /** These three are on the clock of performance.now(). */
  #unconfirmedSinceMs: number | undefined
  #confirmedAtMs = Number.NEGATIVE_INFINITY
  #savedAtMs = Number.NEGATIVE_INFINITY

  constructor(context: StoreClockContext) {
    this.#file = new StateFile(context, 'clock.json', fileSchema)
    this.#history = new ClockHistory(context, context.lastWriteMs)
    this.#hasPeriod = context.hasPeriod
    const saved = context.standalone ? undefined : this.#file.read()
    // The clock may have changed while the store was stopped. Until a coordinator confirms it, only the saved time is certain.
    if (saved !== undefined) {
      this.#steady.set(saved.passedMs)
      this.#unconfirmedSinceMs = performance.now() - (saved.unconfirmedMs ?? 0)
      this.#usesSavedTime = true
      this.#shouldSave = true
    }
    if (!context.writable) return
    this.#job = context.jobs.start({
      name: 'clock-check',
      failure: 'the clock has jumped or is not confirmed by the cluster, so deletions that depend on it wait',
      waitMs: () => checkEveryMs,
      run: () => this.#check(),
    })
  }

  /** What `passedMs` will be at least, for a store that is opening. */
  static passedAtStartMs({ files, path }: StateFileContext): number {
    const saved = new StateFile({ files, path, log: silentLog }, 'clock.json', fileSchema).read()
    return Math.min(Date.now(), saved?.passedMs ?? Number.POSITIVE_INFINITY)
  }

  /** A time that has certainly passed, in ms since 1970. Deletions are due by this time. */
  get passedMs(): number {
    const aheadMs = this.#aheadMs
    return Date.now() - Math.max(0, aheadMs)
  }

  /** The latest that the time may be. Retention periods begin at this time. */
  get latestMs(): number {
    const aheadMs = this.#aheadMs
    return Date.now() - Math.min(0, aheadMs)
  }

  /** What is dated until the result is at least `periodMs` old, both by the clock and by the time that has really passed. */
  dueUntilMs(periodMs: number): number {
    this.observe()
    return Math.min(this.passedMs - periodMs, this.#history.lowestWithin(periodMs))
  }

  /** For erasure, which must keep its deadline even if the clock has jumped. */
  get history(): Pick<ClockHistory, 'hasJumpedWithin' | 'hasShown'> {
    this.observe()
    return this.#history
  }

  /** Call it for each overwrite and deletion, so that the history has every time by which one was dated. */
  observe(): void {
    if (!this.#history.observe()) return
    this.#savedAtMs = Number.NEGATIVE_INFINITY
    void this.#job?.runNow()
  }

  /** Whether `passedMs` leaves out the time for which the store was stopped, because no coordinator has confirmed it yet. */
  get isAwaited(): boolean {
    return this.#aheadMs > 0 && this.#usesSavedTime
  }

  get needsConfirmation(): boolean {
    return this.#aheadMs !== 0 || performance.now() - this.#confirmedAtMs > confirmEveryMs
  }

  /** Like hasExpired(), for whoever destroys the blob. */
  hasCertainlyExpired(expirySeconds: number): boolean {
    return expirySeconds !== 0 && expirySeconds * 1000 <= this.passedMs
  }

  /** Takes the cluster's time, in ms since 1970. Never rejects. */
  async confirm(nowMs: number): Promise<void> {
    this.#steady.set(nowMs)
    // The file must not go on saying that the time is unconfirmed.
    if (this.#unconfirmedSinceMs !== undefined || !this.#shouldSave)
      this.#savedAtMs = Number.NEGATIVE_INFINITY
    this.#unconfirmedSinceMs = undefined
    this.#usesSavedTime = false
    this.#shouldSave = true
    this.#confirmedAtMs = performance.now()
    await this.#job?.runNow()
  }

  /** Ignores the saved time, and leaves its file as it is. For commands that an operator runs. */
  trustSystemClock(): void {
    this.#dropSavedTime()
    this.#shouldSave = false
  }

  /** Saves the time. When it resolves, the file is not touched any more, unless the disk has stalled. */
  async close(): Promise<void> {
    if (this.#job === undefined) return
    await this.#job.close()
    await within(saveMsMax, this.#save())
  }

  get #unconfirmedMs(): number {
    return this.#unconfirmedSinceMs === undefined
      ? 0
      : Math.round(performance.now() - this.#unconfirmedSinceMs)
  }

  get #aheadMs(): number {
    if (this.#usesSavedTime && this.#unconfirmedMs >= unconfirmedMsMax) this.#dropSavedTime()
    return this.#steady.aheadMs
  }

  #dropSavedTime(): void {
    this.#steady = new SteadyClock()
    this.#usesSavedTime = false
  }

  async #save(): Promise<void> {
    if (!this.#shouldSave && !this.#hasPeriod()) return
    this.#savedAtMs = performance.now()
    await this.#history.save()
    if (!this.#shouldSave) return
    const state = { format: 1, passedMs: this.passedMs, unconfirmedMs: this.#unconfirmedMs } as const
    await this.#file.tryWrite(state, "the cluster's time could not be saved, and will be lost on restart")
  }

  async #check(): Promise<void> {
    this.observe()
    if (performance.now() - this.#savedAtMs > saveEveryMs) await this.#save()
    const aheadMs = this.#aheadMs
    if (aheadMs !== 0) throw new Error(`The system clock may be ${aheadMs > 0 ? 'ahead' : 'behind'}`)
  }
}

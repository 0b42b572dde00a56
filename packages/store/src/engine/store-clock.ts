// The time by which a store deletes: expired blobs, the trash, and what it erases. It is the system's time, unless that is ahead of
// the cluster's time, which coordinators send, or has jumped ahead in a store that never got one.
import { type Jobs, type PeriodicJob, SteadyClock } from '@backpack/system'
import * as z from 'zod'
import { StateFile, type StateFileContext } from './disk/state-file.js'

const fileSchema = z.object({ format: z.literal(1), passedMs: z.int().min(0) })

const checkEveryMs = 60_000
const confirmEveryMs = 600_000
const saveEveryMs = 3_600_000

export interface StoreClockContext extends StateFileContext {
  readonly standalone: boolean
  readonly writable: boolean
  readonly jobs: Jobs
}

export class StoreClock {
  readonly #steady = new SteadyClock()
  readonly #file: StateFile<z.infer<typeof fileSchema>>
  readonly #job: PeriodicJob | undefined
  #isInCluster = false
  /** Both are on the clock of performance.now(). */
  #confirmedAtMs = Number.NEGATIVE_INFINITY
  #savedAtMs = Number.NEGATIVE_INFINITY

  constructor(context: StoreClockContext) {
    this.#file = new StateFile(context, 'clock.json', fileSchema)
    const saved = context.standalone ? undefined : this.#file.read()
    // The clock may have changed while the store was stopped. Until a coordinator confirms it, only the saved time is certain.
    if (saved !== undefined) this.#steady.set(saved.passedMs)
    this.#isInCluster = saved !== undefined
    if (!context.writable) return
    this.#job = context.jobs.start({
      name: 'clock-check',
      failure: 'the clock has jumped or is not confirmed by the cluster, so deletions that depend on it wait',
      waitMs: () => checkEveryMs,
      run: () => this.#check(),
    })
  }

  /** A time that has certainly passed, in ms since 1970. Deletions are due by this time. */
  get passedMs(): number {
    const { aheadMs } = this.#steady
    return Date.now() - Math.max(0, aheadMs)
  }

  /** The latest that the time may be. Retention periods begin at this time. */
  get latestMs(): number {
    const { aheadMs } = this.#steady
    return Date.now() - Math.min(0, aheadMs)
  }

  /** Whether the system clock is behind, so that the dates of new files are too early. */
  get isBehind(): boolean {
    return this.#steady.aheadMs < 0
  }

  get needsConfirmation(): boolean {
    return this.#steady.aheadMs !== 0 || performance.now() - this.#confirmedAtMs > confirmEveryMs
  }

  /** Like hasExpired(), for whoever destroys the blob. */
  hasCertainlyExpired(expirySeconds: number): boolean {
    return expirySeconds !== 0 && expirySeconds * 1000 <= this.passedMs
  }

  /** Takes the cluster's time, in ms since 1970. Never rejects. */
  async confirm(nowMs: number): Promise<void> {
    this.#steady.set(nowMs)
    this.#isInCluster = true
    this.#confirmedAtMs = performance.now()
    await this.#job?.runNow()
  }

  /** When it resolves, the file is not touched any more. */
  async close(): Promise<void> {
    await this.#job?.close()
  }

  async #check(): Promise<void> {
    if (this.#isInCluster && performance.now() - this.#savedAtMs > saveEveryMs) {
      this.#savedAtMs = performance.now()
      const consequence = "the cluster's time could not be saved, and will be lost on restart"
      await this.#file.tryWrite({ format: 1, passedMs: this.passedMs }, consequence)
    }
    const { aheadMs } = this.#steady
    if (aheadMs !== 0) throw new Error(`The system clock may be ${aheadMs > 0 ? 'ahead' : 'behind'}`)
  }
}

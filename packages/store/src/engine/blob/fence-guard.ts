// Rejects requests whose fence is out of date, such as those of a coordinator that was paused.
import { type BucketDigests, type Fence, formatVersion, plausibleModelMax } from '@backpack/protocol'
import { Sequence, SuspendedTime, within } from '@backpack/system'
import { randomBytes } from 'node:crypto'
import * as z from 'zod'
import { StoreError } from '../../errors.js'
import { StateFile, type StateFileContext } from '../disk/state-file.js'

/** No version of a znode is higher. */
const znodeVersionMax = 2 ** 31
/** A stalled disk delays a response or close() by at most this. */
const saveMsMax = 1_000

const fileSchema = z.object({ format: z.literal(1), model: z.int().min(0).max(plausibleModelMax) })

export interface FenceGuardContext extends StateFileContext {
  readonly writable: boolean
  /** Resolves when the writes that hold a lock now have ended. */
  readonly presentWrites: () => Promise<unknown>
}

/** Receives the version that the name has, while its lock is held. Throws if the write must not happen. */
export type WriteCheck = (present: bigint | undefined) => void

export class FenceGuard {
  readonly #clock = randomBytes(4).toString('hex')
  #model: number
  #savedModel: number
  #digests: BucketDigests = { model: 0, digests: '' }
  /** Undefined if the store is read-only or closed. */
  #file: StateFile<z.infer<typeof fileSchema>> | undefined
  readonly #saves = new Sequence()
  readonly #suspended = new SuspendedTime()
  readonly #presentWrites: () => Promise<unknown>
  #olderWrites: Promise<unknown> | undefined

  constructor(context: FenceGuardContext) {
    this.#presentWrites = context.presentWrites
    this.#file = context.writable ? new StateFile(context, 'fence.json', fileSchema) : undefined
    this.#model = this.#file?.read()?.model ?? 0
    this.#savedModel = this.#model
  }

  /** The newest that a coordinator has sent in this run. */
  get digests(): BucketDigests {
    return this.#digests
  }

  /** Resolves when every write that was accepted with a lower model version has ended. A listing then includes them. */
  get olderWrites(): Promise<unknown> | undefined {
    return this.#olderWrites
  }

  /** What a daemon needs to make fences for this store. */
  report(): { clock: string; nowMs: number; model: number; digestsModel: number } {
    return { clock: this.#clock, nowMs: this.#nowMs(), model: this.#model, digestsModel: this.#digests.model }
  }

  /** Call it only for a request from a sender that may write. */
  learn(fence: Fence | undefined): void {
    if (fence?.model === undefined || fence.model <= this.#model) return
    // Coordinators adopt what a store has learned. The bound grows with time, so that their next versions are learned, too.
    if (fence.model > Math.min(plausibleModelMax, znodeVersionMax + Date.now())) return
    this.#model = fence.model
    this.#olderWrites = this.#presentWrites()
    void this.#saves.run(() => this.#save())
  }

  /** Like learn(). */
  learnDigests(digests: BucketDigests): void {
    this.learn(digests)
    if (digests.model > this.#digests.model && digests.model <= this.#model) this.#digests = digests
  }

  /** Resolves when the model version will survive a restart, unless the disk has failed or stalled. */
  async saved(): Promise<void> {
    if (this.#savedModel < this.#model) await within(saveMsMax, this.#saves.idle)
  }

  async close(): Promise<void> {
    await this.saved()
    this.#file = undefined
  }

  /** A failure is not retried before the next version. */
  async #save(): Promise<void> {
    const model = this.#model
    if (model === this.#savedModel) return
    const consequence =
      'the version of the cluster configuration could not be saved, and will be lost on restart'
    await this.#file?.tryWrite({ format: 1, model }, consequence)
    this.#savedModel = model
  }

  isOutdated(fence: Fence | undefined): boolean {
    return fence?.model !== undefined && fence.model < this.#model
  }

  /** MODEL_OUTDATED, with the highest version in `details.model`. */
  outdatedError(): StoreError {
    const message = 'The request was planned with an outdated cluster configuration'
    return new StoreError('MODEL_OUTDATED', message, { model: this.#model })
  }

  /** The check for a write of this version. It throws MODEL_OUTDATED, DEADLINE_EXCEEDED and VERSION_UNEXPECTED. */
  checkOf(fence: Fence | undefined, version: bigint | undefined): WriteCheck | undefined {
    if (fence === undefined) return undefined
    return (present) => {
      const { deadline, expected } = fence
      if (this.isOutdated(fence)) throw this.outdatedError()
      if (deadline !== undefined && (deadline.clock !== this.#clock || this.#nowMs() > (deadline.atMs ?? -1)))
        throw new StoreError('DEADLINE_EXCEEDED', 'The write arrived after its deadline')
      if (expected === undefined || present === undefined || present === version) return
      if (formatVersion(present) <= expected) return
      const message = 'The blob has changed since the condition was checked'
      throw new StoreError('VERSION_UNEXPECTED', message, { version: present })
    }
  }

  /**
   * Never goes back. The monotonic clock stops while the machine is suspended, so forward steps of the wall clock are added. After
   * a step that was a correction, writes are rejected once and sent again.
   */
  #nowMs(): number {
    return Math.floor(performance.now() + this.#suspended.totalMs)
  }
}

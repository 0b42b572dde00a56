// Rejects requests whose fence is out of date. A fence states what a coordinator assumed when it sent the request: its configuration
// version (`model`), a deadline, and for a conditional write the version that it saw. The coordinator checks these too, but it can be
// paused between its check and the send, so only the store's check is final. See docs/design/protocol.md.
import { type BucketDigests, type Fence, formatVersion, plausibleModelMax } from '@backpack/protocol'
import { Sequence, SuspendedTime, within } from '@backpack/system'
import { randomBytes } from 'node:crypto'
import * as z from 'zod'
import { StoreError } from '../../errors.js'
import { StateFile, type StateFileContext } from '../disk/state-file.js'
import { FencedNames } from './fenced-names.js'

/** No version of a znode is higher. */
const znodeVersionMax = 2 ** 31
/** A stalled disk delays a response or close() by at most this. */
const saveMsMax = 1_000

const fileSchema = z.object({ format: z.literal(1), model: z.int().min(0).max(plausibleModelMax) })

export interface FenceGuardContext extends StateFileContext {
  readonly writable: boolean
  /** Resolves when the writes that hold a lock now have ended. */
  readonly presentWrites: () => Promise<unknown>
  readonly isLocked: (name: string) => boolean
}

/** Receives the version that the name has, while its lock is held. Throws if the write must not happen. */
export type WriteCheck = (present: bigint | undefined) => void

export class FenceGuard {
  /** Identifies this run's monotonic clock. It starts again with the process, so a deadline from before a restart is rejected. */
  readonly #clock = randomBytes(4).toString('hex')
  #model: number
  #savedModel: number
  #digests: BucketDigests = { model: 0, digests: '' }
  /** Undefined if the store is read-only or closed. */
  #file: StateFile<z.infer<typeof fileSchema>> | undefined
  readonly #saves = new Sequence()
  readonly #suspended = new SuspendedTime()
  readonly #presentWrites: () => Promise<unknown>
  readonly #isLocked: (name: string) => boolean
  readonly #names = new FencedNames(this.#nowMs())
  #olderWrites: Promise<unknown> | undefined

  constructor(context: FenceGuardContext) {
    this.#presentWrites = context.presentWrites
    this.#isLocked = context.isLocked
    this.#file = context.writable ? new StateFile(context, 'fence.json', fileSchema) : undefined
    this.#model = this.#file?.read()?.model ?? 0
    this.#savedModel = this.#model
  }

  /** The newest that a coordinator has sent in this run. */
  get digests(): BucketDigests {
    return this.#digests
  }

  /**
   * Resolves when every write that was accepted with a lower configuration version has ended. Listings wait for it, which makes it safe
   * to delete a bucket that lists as empty:
   *
   *     a PUT with version 7 passes its check, and waits for the disk
   *     the bucket is closed, which makes version 8, and is listed with that version
   *     the listing waits for the PUT and shows its object, so the bucket is not deleted
   *
   * A PUT with version 7 that reaches its check after the listing has arrived is rejected.
   */
  get olderWrites(): Promise<unknown> | undefined {
    return this.#olderWrites
  }

  /** What a daemon needs to make fences for this store. */
  report(): { clock: string; nowMs: number; model: number; digestsModel: number } {
    return { clock: this.#clock, nowMs: this.#nowMs(), model: this.#model, digestsModel: this.#digests.model }
  }

  /**
   * Adopts the fence's configuration version if it is higher. From then on all lower ones are rejected, so call it only for a sender that
   * may write.
   */
  learn(fence: Fence | undefined): void {
    if (fence?.model === undefined || fence.model <= this.#model) return
    // Coordinators raise their version to what a store has learned, so one absurd number could use up all later ones. A fixed bound would
    // not help: after a request just at the bound, the next real version would be above it. So the bound grows by one every millisecond.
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

  /** Rejects the writes of this name that were planned until now. Returns false if one of them may have passed its check, and is not stored yet. */
  fenceName(name: string): boolean {
    this.#names.add(name, this.#nowMs())
    return !this.#isLocked(name)
  }

  /** The same for every name. Resolves when the writes that have passed their check have ended. */
  fenceAllNames(): Promise<unknown> {
    this.#names.addAll(this.#nowMs())
    return this.#presentWrites()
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

  /**
   * The check for a write of this version. It throws MODEL_OUTDATED, DEADLINE_EXCEEDED and VERSION_UNEXPECTED. It runs under the lock of
   * the name and not when the request arrives, because a write can wait long for its body or for that lock.
   *
   * Suppose a conditional write saw v4 and writes v7. If the store has v6, another write came in between, and this one is rejected. It is
   * accepted if the store has v4, if it has v2 or nothing (this node is merely behind), or if it has v7 (the request was repeated).
   */
  checkOf(fence: Fence | undefined, name: string, version: bigint | undefined): WriteCheck | undefined {
    if (fence === undefined) return undefined
    return (present) => {
      const { deadline, expected, sinceMs } = fence
      if (this.isOutdated(fence)) throw this.outdatedError()
      if (deadline !== undefined && (deadline.clock !== this.#clock || this.#nowMs() > (deadline.atMs ?? -1)))
        throw new StoreError('DEADLINE_EXCEEDED', 'The write arrived after its deadline')
      if (sinceMs !== undefined && present !== version && this.#names.hasSince(name, sinceMs))
        throw new StoreError('DEADLINE_EXCEEDED', 'The name may have been written to another shard meanwhile')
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

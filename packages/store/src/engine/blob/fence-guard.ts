// Rejects requests whose fence is out of date, such as those of a coordinator that was paused. Nothing here is stored on disk.
import { type Fence, formatVersion, plausibleModelMax } from '@backpack/protocol'
import { SuspendedTime } from '@backpack/system'
import { randomBytes } from 'node:crypto'
import { StoreError } from '../../errors.js'

/** No version of a znode is higher. */
const znodeVersionMax = 2 ** 31

/** Receives the version that the name has, while its lock is held. Throws if the write must not happen. */
export type WriteCheck = (present: bigint | undefined) => void

export class FenceGuard {
  readonly #clock = randomBytes(4).toString('hex')
  #model = 0
  readonly #suspended = new SuspendedTime()
  readonly #presentWrites: () => Promise<unknown>
  #olderWrites: Promise<unknown> | undefined

  /** `presentWrites` resolves when the writes that hold a lock now have ended. */
  constructor(presentWrites: () => Promise<unknown>) {
    this.#presentWrites = presentWrites
  }

  /** Resolves when every write that was accepted with a lower model version has ended. A listing then includes them. */
  get olderWrites(): Promise<unknown> | undefined {
    return this.#olderWrites
  }

  /** What a daemon needs to make fences for this store. */
  report(): { clock: string; nowMs: number; model: number } {
    return { clock: this.#clock, nowMs: this.#nowMs(), model: this.#model }
  }

  /** Call it only for a request from a sender that may write. */
  learn(fence: Fence | undefined): void {
    if (fence?.model === undefined || fence.model <= this.#model) return
    // Coordinators adopt what a store has learned. The bound grows with time, so that their next versions are learned, too.
    if (fence.model > Math.min(plausibleModelMax, znodeVersionMax + Date.now())) return
    this.#model = fence.model
    this.#olderWrites = this.#presentWrites()
  }

  isOutdated(fence: Fence | undefined): boolean {
    return fence?.model !== undefined && fence.model < this.#model
  }

  /** Throws MODEL_OUTDATED, with the highest version in `details.model`. */
  requireModel(fence: Fence | undefined): void {
    if (!this.isOutdated(fence)) return
    const message = 'The request was planned with an outdated cluster configuration'
    throw new StoreError('MODEL_OUTDATED', message, { model: this.#model })
  }

  /** The check for a write of this version. It throws MODEL_OUTDATED, DEADLINE_EXCEEDED and VERSION_UNEXPECTED. */
  checkOf(fence: Fence | undefined, version: bigint | undefined): WriteCheck | undefined {
    if (fence === undefined) return undefined
    return (present) => {
      const { deadline, expected } = fence
      this.requireModel(fence)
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

// While a rewind reads old versions, it holds the trash: compaction drops nothing, and erasure waits as long as its deadline allows.
// Each holder renews its own hold, so that it ends soon after the holder has died. See docs/design/formats/volume.md.
import { Sequence } from '@backpack/system'
import * as z from 'zod'
import { StateFile, type StateFileContext } from '../../engine/disk/state-file.js'
import { StoreError } from '../../errors.js'

export const trashHoldMsMax = 600_000
const holdersMax = 64

const fileSchema = z.object({ format: z.literal(1), untilMs: z.record(z.string(), z.number()) })

export class TrashHolds {
  readonly #file: StateFile<z.infer<typeof fileSchema>>
  /** By holder, in ms since 1970. */
  readonly #untilMs: Map<string, number>
  readonly #saves = new Sequence()
  #isClosed = false

  constructor(context: StateFileContext) {
    this.#file = new StateFile(context, 'trash-holds.json', fileSchema)
    this.#untilMs = new Map(Object.entries(this.#file.read()?.untilMs ?? {}))
  }

  get isHeld(): boolean {
    this.#forgetEnded()
    return this.#untilMs.size > 0
  }

  /**
   * Begins or renews a hold, or ends it if `forMs` is 0. Returns whether this holder had one. A hold that cannot be saved still applies
   * until a restart, which the holder then learns from this result. Throws STORE_BUSY and STORE_CLOSED.
   */
  async set(holder: string, forMs: number): Promise<boolean> {
    if (this.#isClosed) throw new StoreError('STORE_CLOSED', 'The store is closed')
    this.#forgetEnded()
    const wasHeld = this.#untilMs.delete(holder)
    if (forMs > 0) {
      if (this.#untilMs.size >= holdersMax)
        throw new StoreError('STORE_BUSY', `The trash has ${holdersMax} holds already`)
      this.#untilMs.set(holder, Date.now() + forMs)
    }
    await this.#saves.run(() => this.#save())
    return wasHeld
  }

  /** When it resolves, the file is not touched any more. */
  async close(): Promise<void> {
    this.#isClosed = true
    await this.#saves.idle
  }

  #forgetEnded(): void {
    const nowMs = Date.now()
    // After the clock was set back, a hold would last much longer than its holder wanted.
    for (const [holder, untilMs] of this.#untilMs)
      if (untilMs <= nowMs || untilMs > nowMs + 2 * trashHoldMsMax) this.#untilMs.delete(holder)
  }

  async #save(): Promise<void> {
    if (this.#untilMs.size === 0) return this.#file.remove().catch(() => undefined)
    await this.#file.tryWrite(
      { format: 1, untilMs: Object.fromEntries(this.#untilMs) },
      'a hold on the trash could not be saved, and will be lost on restart',
    )
  }
}

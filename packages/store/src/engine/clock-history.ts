// Remembers what the system clock has shown, beside the time that has really passed. Deletions are dated by the clock, so this tells how
// old they are after it has jumped. See docs/design/clocks.md#periods.
//
// Suppose that the clock is set back by 30 days on Monday, `cat` is deleted, and the clock is corrected on Tuesday. The tombstone looks 30
// days old. But the clock still showed its date on Tuesday, so a retention of 7 days lasts until the next Tuesday.
import { bootId, ElapsedTime, uptimeMs } from '@backpack/system'
import * as z from 'zod'
import { StateFile, type StateFileContext } from './disk/state-file.js'

/** Some systems report their uptime in whole seconds. */
const jumpMsMin = 2_000
const stretchesMax = 64

/** From the elapsed time `sinceMs` until the next stretch, the clock showed the elapsed time plus `originMs`. */
const stretchSchema = z.object({ sinceMs: z.number(), originMs: z.number() })

const fileSchema = z.object({
  format: z.literal(1),
  elapsedMs: z.number(),
  bootId: z.string(),
  uptimeMs: z.number(),
  stretches: z.array(stretchSchema).min(1),
})

type Stretch = z.output<typeof stretchSchema>

export class ClockHistory {
  readonly #file: StateFile<z.output<typeof fileSchema>>
  readonly #time = new ElapsedTime()
  /** What earlier processes have counted. */
  readonly #offsetMs: number
  /** The oldest first. That one reaches back without a limit. */
  readonly #stretches: Stretch[]

  /** Without a file, the history begins at `lastWriteMs`: nothing shows how much time has passed since then. */
  constructor(context: StateFileContext, lastWriteMs = Number.POSITIVE_INFINITY) {
    this.#file = new StateFile(context, 'clock-history.json', fileSchema)
    const saved = this.#file.read()
    // A machine that was off cannot tell for how long.
    const isSameBoot = saved !== undefined && saved.bootId !== '' && saved.bootId === bootId()
    const stoppedMs = isSameBoot ? Math.max(0, uptimeMs() - saved.uptimeMs) || 0 : 0
    this.#offsetMs = (saved?.elapsedMs ?? 0) + stoppedMs - this.#time.nowMs
    this.#stretches = saved?.stretches ?? [{ sinceMs: 0, originMs: Math.min(Date.now(), lastWriteMs) }]
    this.observe()
  }

  /** Reads the clock. Returns whether it has jumped since the last reading. */
  observe(): boolean {
    const sinceMs = Math.round(this.#elapsedMs)
    const originMs = Date.now() - sinceMs
    if (Math.abs(originMs - (this.#stretches.at(-1) as Stretch).originMs) < jumpMsMin) return false
    if (this.#stretches.push({ sinceMs, originMs }) > stretchesMax) this.#mergeClosest()
    return true
  }

  /**
   * The lowest time that the clock has shown during the last `periodMs` of elapsed time. Whatever it has dated before that is at least
   * this old. With a correct clock, the result is now minus the period.
   */
  lowestWithin(periodMs: number): number {
    const times = this.#recent(periodMs).map(({ sinceMs, originMs }) => sinceMs + originMs)
    // Without a jump, only rounding could make the history differ from the clock.
    return Math.floor(Math.min(Date.now() - periodMs, ...(times.length > 1 ? times : [])))
  }

  hasJumpedWithin(periodMs: number): boolean {
    return this.#recent(periodMs).length > 1
  }

  /** Whether the clock showed this time at some moment between `fromAgoMs` and the more recent `untilAgoMs` ago. */
  hasShown(timeMs: number, { fromAgoMs, untilAgoMs }: { fromAgoMs: number; untilAgoMs: number }): boolean {
    const endMs = this.#elapsedMs - untilAgoMs
    return this.#recent(fromAgoMs).some(({ sinceMs, originMs }, at, all) => {
      const shownAtMs = timeMs - originMs
      const nextMs = all[at + 1]?.sinceMs ?? Number.POSITIVE_INFINITY
      return shownAtMs > sinceMs - jumpMsMin && shownAtMs < nextMs + jumpMsMin && shownAtMs <= endMs
    })
  }

  /** Never rejects. */
  async save(): Promise<void> {
    const state = {
      format: 1 as const,
      elapsedMs: Math.round(this.#elapsedMs),
      bootId: bootId(),
      uptimeMs: Math.round(uptimeMs()) || 0,
      stretches: this.#stretches,
    }
    await this.#file.tryWrite(
      state,
      'the history of the clock could not be saved, and will be lost on restart',
    )
  }

  get #elapsedMs(): number {
    return this.#offsetMs + this.#time.nowMs
  }

  /** The stretches within the period. The first one begins with it. */
  #recent(periodMs: number): Stretch[] {
    const startMs = this.#elapsedMs - periodMs
    const first = this.#stretches.findLastIndex(({ sinceMs }, at) => at === 0 || sinceMs <= startMs)
    return this.#stretches
      .slice(first)
      .map((stretch, at) => (at === 0 ? { ...stretch, sinceMs: startMs } : stretch))
  }

  /** Forgets the smallest jump. The lower clock stands for both stretches, which can only lengthen a period. */
  #mergeClosest(): void {
    const origins = this.#stretches.map(({ originMs }) => originMs)
    const jumps = origins.slice(1, -1).map((originMs, at) => Math.abs(originMs - (origins[at] as number)))
    const at = jumps.indexOf(Math.min(...jumps))
    const [earlier, later] = this.#stretches.slice(at, at + 2) as [Stretch, Stretch]
    const merged = { sinceMs: earlier.sinceMs, originMs: Math.min(earlier.originMs, later.originMs) }
    this.#stretches.splice(at, 2, merged)
  }
}

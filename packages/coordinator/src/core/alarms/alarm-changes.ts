import { type Alarm, keyOf } from './alarm.js'

export interface AlarmNews {
  readonly begun: readonly Alarm[]
  readonly ended: readonly Alarm[]
}

/** A store that has missed a write during a restart or a stall is current again within this many rounds. */
const outdatedRoundsMin = 6
/** A regular round may seem early by this share of the interval, because evaluations differ in duration. */
const jitterShare = 0.1

/**
 * Finds the alarms that are new. An alarm counts only if two consecutive rounds have it, so that a restart raises none. A change of the
 * configuration causes extra rounds within milliseconds, so the alarm must also have lasted for the usual time between them.
 */
export class AlarmChanges {
  readonly #roundMs: number
  /** How many consecutive rounds have had each alarm, by its key. The time is on the clock of performance.now(). */
  #seen = new Map<string, { readonly rounds: number; readonly sinceMs: number }>()
  readonly #reported = new Map<string, Alarm>()

  constructor(roundMs: number) {
    this.#roundMs = roundMs
  }

  /** Call it once in each round with the alarms of that moment. An alarm does not begin while it is `expected`. */
  next(alarms: readonly Alarm[], expected: readonly Alarm[] = [], nowMs = performance.now()): AlarmNews {
    const now = new Map(alarms.map((alarm) => [keyOf(alarm), alarm]))
    const before = this.#seen
    const begun: [string, Alarm][] = []
    this.#seen = new Map()
    for (const [key, alarm] of now) {
      if (expected.includes(alarm)) continue
      const { rounds = 0, sinceMs = nowMs } = before.get(key) ?? {}
      this.#seen.set(key, { rounds: rounds + 1, sinceMs })
      const intervals = alarm.code === 'COPY_OUTDATED' ? outdatedRoundsMin - 1 : 1
      const hasLasted = rounds >= intervals && nowMs - sinceMs >= (intervals - jitterShare) * this.#roundMs
      if (hasLasted && !this.#reported.has(key)) begun.push([key, alarm])
    }
    const ended = [...this.#reported].filter(([key]) => !now.has(key))
    for (const [key, alarm] of begun) this.#reported.set(key, alarm)
    for (const [key] of ended) this.#reported.delete(key)
    return { begun: begun.map(([, alarm]) => alarm), ended: ended.map(([, alarm]) => alarm) }
  }
}

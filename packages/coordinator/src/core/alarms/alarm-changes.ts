import { type Alarm, keyOf } from './alarm.js'

export interface AlarmNews {
  readonly begun: readonly Alarm[]
  readonly ended: readonly Alarm[]
}

/** A store that has missed a write during a restart or a stall is current again within this many rounds. */
const outdatedRoundsMin = 6

/** Finds the alarms that are new. An alarm counts only if two consecutive rounds have it, so that a restart raises none. */
export class AlarmChanges {
  /** How many consecutive rounds have had each alarm, by its key. */
  #rounds = new Map<string, number>()
  readonly #reported = new Map<string, Alarm>()

  /** Call it once in each round with the alarms of that moment. An alarm does not begin while it is `expected`. */
  next(alarms: readonly Alarm[], expected: readonly Alarm[] = []): AlarmNews {
    const now = new Map(alarms.map((alarm) => [keyOf(alarm), alarm]))
    const unexpected = [...now].filter(([, alarm]) => !expected.includes(alarm))
    this.#rounds = new Map(unexpected.map(([key]) => [key, (this.#rounds.get(key) ?? 0) + 1]))
    const begun = unexpected.filter(
      ([key, { code }]) =>
        !this.#reported.has(key) &&
        this.#rounds.get(key) === (code === 'COPY_OUTDATED' ? outdatedRoundsMin : 2),
    )
    const ended = [...this.#reported].filter(([key]) => !now.has(key))
    for (const [key, alarm] of begun) this.#reported.set(key, alarm)
    for (const [key] of ended) this.#reported.delete(key)
    return { begun: begun.map(([, alarm]) => alarm), ended: ended.map(([, alarm]) => alarm) }
  }
}

import { type Alarm, keyOf } from './alarm.js'

export interface AlarmNews {
  readonly begun: readonly Alarm[]
  readonly ended: readonly Alarm[]
}

/** Finds the alarms that are new. An alarm counts only if two consecutive rounds have it, so that a restart raises none. */
export class NewsFinder {
  #last = new Map<string, Alarm>()
  readonly #reported = new Map<string, Alarm>()

  /** Call it once in each round with the alarms of that moment. */
  next(alarms: readonly Alarm[]): AlarmNews {
    const now = new Map(alarms.map((alarm) => [keyOf(alarm), alarm]))
    const begun = [...now].filter(([key]) => this.#last.has(key) && !this.#reported.has(key))
    const ended = [...this.#reported].filter(([key]) => !now.has(key))
    for (const [key, alarm] of begun) this.#reported.set(key, alarm)
    for (const [key] of ended) this.#reported.delete(key)
    this.#last = now
    return { begun: begun.map(([, alarm]) => alarm), ended: ended.map(([, alarm]) => alarm) }
  }
}

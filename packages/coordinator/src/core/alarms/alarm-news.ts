import { type Alarm, keyOf } from './alarm.js'

export interface AlarmNews {
  readonly begun: readonly Alarm[]
  readonly ended: readonly Alarm[]
}

/** Finds out which alarms are news. One counts only if two rounds in a row have it, so that a restart is none. */
export class NewsFinder {
  #last = new Map<string, Alarm>()
  readonly #told = new Map<string, Alarm>()

  /** Call it once in each round with the alarms of that moment. */
  next(alarms: readonly Alarm[]): AlarmNews {
    const now = new Map(alarms.map((alarm) => [keyOf(alarm), alarm]))
    const begun = [...now].filter(([key]) => this.#last.has(key) && !this.#told.has(key))
    const ended = [...this.#told].filter(([key]) => !now.has(key))
    for (const [key, alarm] of begun) this.#told.set(key, alarm)
    for (const [key] of ended) this.#told.delete(key)
    this.#last = now
    return { begun: begun.map(([, alarm]) => alarm), ended: ended.map(([, alarm]) => alarm) }
  }
}

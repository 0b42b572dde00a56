// Keeps track of what the receiver of alerts has yet to hear. It has one entry for each alarm, however often that begins and ends, so an
// unreachable receiver fills no queue. Pure: times are on any steady clock.
import { backoffMs } from '@backpack/system'
import { type Alarm, keyOf } from '../alarms/alarm.js'
import type { AlarmNews } from '../alarms/alarm-changes.js'

const quietMsMax = 3_600_000
/** An alarm that returns after this long is a new one. */
const rememberedMs = 86_400_000
/** Beyond this, alarms that have ended before the receiver has heard of them are dropped. */
const entriesMax = 1_000

interface Entry {
  alarm: Alarm
  isSent: boolean
  /** When its end is due. Undefined while it lasts. */
  endsAtMs: number | undefined
}

export class AlertLedger {
  readonly #quietMs: number
  /** Both by the key of the alarm. */
  readonly #entries = new Map<string, Entry>()
  readonly #recurrences = new Map<string, { readonly count: number; readonly atMs: number }>()

  /** See the limit `alertQuietMs`. */
  constructor(quietMs: number) {
    this.#quietMs = quietMs
  }

  /** The alarms of which the receiver has heard the beginning, but not the end. */
  get sent(): Alarm[] {
    return [...this.#entries.values()].flatMap(({ alarm, isSent }) => (isSent ? alarm : []))
  }

  /** The end of an alarm that keeps returning is held back for longer each time, so that it causes few alerts. */
  note({ begun, ended }: AlarmNews, nowMs: number): void {
    for (const [key, { atMs }] of this.#recurrences)
      if (nowMs - atMs > rememberedMs) this.#recurrences.delete(key)
    for (const alarm of begun.filter(({ severity }) => severity !== 'info')) {
      const key = keyOf(alarm)
      this.#recurrences.set(key, { count: (this.#recurrences.get(key)?.count ?? -1) + 1, atMs: nowMs })
      this.#entries.set(key, { alarm, isSent: this.#entries.get(key)?.isSent ?? false, endsAtMs: undefined })
    }
    for (const key of ended.map(keyOf)) {
      const entry = this.#entries.get(key)
      if (entry === undefined) continue
      const count = this.#recurrences.get(key)?.count ?? 0
      const quietMs = count === 0 ? 0 : backoffMs(count - 1, { firstMs: this.#quietMs, mostMs: quietMsMax })
      entry.endsAtMs = nowMs + quietMs
      if (!entry.isSent && this.#entries.size > entriesMax) this.#entries.delete(key)
    }
  }

  /** Takes over what an earlier sender has sent. This process may not have noticed those alarms yet, so they do not end at once. */
  adopt(sent: readonly Alarm[], nowMs: number): void {
    for (const alarm of sent) {
      const entry = this.#entries.get(keyOf(alarm)) ?? { alarm, endsAtMs: nowMs + this.#quietMs }
      this.#entries.set(keyOf(alarm), { ...entry, isSent: true })
    }
  }

  /**
   * For a process that is not the sender. It keeps the alarms that last, in case it becomes the sender. Returns the ends that it still
   * owes, because the sender may never learn that this process has sent their beginning.
   *
   * A `recorded` alarm belongs to the sender, which does not repeat it. If this process sent its end, the receiver would not hear that
   * the alarm has returned.
   */
  leaveToOthers(recorded: readonly Alarm[], nowMs: number): AlarmNews {
    for (const entry of recorded.flatMap((alarm) => this.#entries.get(keyOf(alarm)) ?? []))
      entry.isSent = false
    for (const [key, { isSent, endsAtMs }] of this.#entries)
      if (!isSent && endsAtMs !== undefined) this.#entries.delete(key)
    return { begun: [], ended: this.due(nowMs).ended }
  }

  /** An alarm that has ended before it could be sent is in both lists. */
  due(nowMs: number): AlarmNews {
    const entries = [...this.#entries.values()]
    return {
      begun: entries.flatMap(({ alarm, isSent }) => (isSent ? [] : alarm)),
      ended: entries.flatMap(({ alarm, endsAtMs = Number.POSITIVE_INFINITY }) =>
        endsAtMs <= nowMs ? alarm : [],
      ),
    }
  }

  noteSent({ begun, ended }: AlarmNews): void {
    for (const entry of begun.flatMap((alarm) => this.#entries.get(keyOf(alarm)) ?? [])) entry.isSent = true
    for (const key of ended.map(keyOf)) {
      const entry = this.#entries.get(key)
      // It may have begun again during the request.
      if (entry !== undefined && entry.endsAtMs === undefined) entry.isSent = false
      else this.#entries.delete(key)
    }
  }
}

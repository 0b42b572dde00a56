import { type AlarmCode, alarmKinds, severities, type Severity } from './alarm-kinds.js'

/** One thing that is wrong with the cluster. */
export interface Alarm {
  readonly code: AlarmCode
  readonly severity: Severity
  /** The ids of what it is about, if it is about one shard or node. */
  readonly shard?: string | undefined
  readonly node?: string | undefined
  /** In ms since 1970. Undefined if unknown. */
  readonly sinceMs?: number | undefined
  /** A sentence. It may change while the alarm lasts. */
  readonly message: string
  /** What to do. */
  readonly remedy: string
}

type AlarmFields = Pick<Alarm, 'shard' | 'node' | 'sinceMs'>

export function raise(code: AlarmCode, message: string, fields: AlarmFields = {}): Alarm {
  const { severity, remedy } = alarmKinds[code]
  return { code, severity, ...fields, message, remedy }
}

/** Two alarms with the same key are about the same thing. */
export function keyOf({ code, shard, node, message }: Alarm): string {
  // The model can have several problems at once, which differ only in their message.
  return JSON.stringify([code, shard, node, code === 'MODEL_PROBLEM' ? message : ''])
}

/** The worst first. */
export function sortAlarms(alarms: readonly Alarm[]): Alarm[] {
  return alarms.toSorted(
    (one, other) => severities.indexOf(one.severity) - severities.indexOf(other.severity),
  )
}

// Formats sizes, counts, times and shell words for the messages of commands, alarms and reports.
import bytes from 'bytes'

/** How many minutes a time zone is ahead of UTC at a time. */
export type ZoneOffset = (timeMs: number) => number

const secondMs = 1_000
const minuteMs = 60 * secondMs
const hourMs = 60 * minuteMs
const dayMs = 24 * hourMs
/** A longer estimate means that the work has nearly stopped. */
const remainingMsMax = 3_650 * dayMs

export const localOffset: ZoneOffset = (timeMs) => -new Date(timeMs).getTimezoneOffset()

/** A human-readable size: `1.5 GB`, where 1 GB is 2^30 bytes, as everywhere in Backpack. */
export function formatBytes(sizeBytes: number): string {
  return bytes.format(sizeBytes, { unitSeparator: ' ', decimalPlaces: 1 }) ?? `${sizeBytes} B`
}

/** A human-readable integer: `1,234,567`. Intl is not used, because loading it takes longer than many commands run. */
export function formatCount(count: number): string {
  return String(count).replace(/\B(?=(\d{3}){1,7}$)/g, ',')
}

/** A human-readable time, to the second: `2026-01-02T03:04:05Z`. */
export function formatTime(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 19)}Z`
}

/** ISO 8601 with the local offset, which the commands read back exactly: `2026-01-31T14:30:00.250+01:00`. */
export function formatLocalTime(timeMs: number, offsetAt = localOffset): string {
  const offset = Math.round(offsetAt(timeMs))
  const clock = new Date(timeMs + offset * minuteMs).toISOString().replace(/(?:\.000)?Z$/, '')
  if (offset === 0) return `${clock}Z`
  return `${clock}${offset < 0 ? '-' : '+'}${new Date(Math.abs(offset) * minuteMs).toISOString().slice(11, 16)}`
}

/** `4 s`, `12 min`, `3 h`, `2 d`. */
export function describeAge(ageMs: number): string {
  if (ageMs < minuteMs) return `${Math.floor(ageMs / secondMs)} s`
  if (ageMs < hourMs) return `${Math.floor(ageMs / minuteMs)} min`
  if (ageMs < dayMs) return `${Math.floor(ageMs / hourMs)} h`
  return `${Math.floor(ageMs / dayMs)} d`
}

/** `Opening /mnt/a: 42 %, about 3 min left, until 2026-01-02T03:04:05Z`. `progress` is from 0 to 1. */
export function describeWork(
  { title, progress, endsAtMs }: { title: string; progress: number; endsAtMs?: number | undefined },
  nowMs: number,
): string {
  return `${title}: ${Math.floor(100 * progress)} %${describeRest(endsAtMs === undefined ? undefined : endsAtMs - nowMs, nowMs)}`
}

/** The end of such a line, with its comma. Empty if the time is unknown. */
export function describeRest(remainingMs: number | undefined, nowMs: number): string {
  if (remainingMs === undefined || remainingMs < 0 || remainingMs > remainingMsMax) return ''
  return `, about ${describeAge(remainingMs)} left, until ${formatTime(nowMs + remainingMs)}`
}

/** `1 blob`, `2 blobs`. */
export function countOf(count: number, noun: string): string {
  return `${formatCount(count)} ${noun}${count === 1 ? '' : 's'}`
}

/** For commands that are printed to be pasted. */
export function shellWord(text: string): string {
  return /^[\w./:@%+,=-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`
}

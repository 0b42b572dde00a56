// Numbers, sizes, times and names as text.

export const dayMs = 86_400_000
const forecastDaysMax = 3_650

const compactNumbers = new Intl.NumberFormat('en', { notation: 'compact', maximumFractionDigits: 1 })
const numbers = new Intl.NumberFormat('en', { maximumFractionDigits: 1 })

export function formatNumber(value: number): string {
  return numbers.format(value)
}

/** Such as `1.2M`. */
export function formatCompact(value: number): string {
  return compactNumbers.format(value)
}

export function countOf(count: number, noun: string): string {
  return `${formatNumber(count)} ${noun}${count === 1 ? '' : 's'}`
}

export function formatBytes(bytes: number): string {
  const units = ['B', 'KB', 'MB', 'GB', 'TB', 'PB']
  const power = Math.min(Math.floor(Math.log2(Math.max(bytes, 1)) / 10), units.length - 1)
  return `${formatNumber(bytes / 1024 ** power)} ${units[power]}`
}

export function formatGrowth(bytes: number): string {
  return (bytes > 0 ? '+' : bytes < 0 ? '−' : '') + formatBytes(Math.abs(bytes))
}

export function formatDuration(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1000))
  if (seconds < 60) return `${seconds} s`
  if (seconds < 3600) return `${Math.floor(seconds / 60)} min`
  if (seconds < 86_400) return `${Math.floor(seconds / 3600)} h`
  return countOf(Math.floor(seconds / 86_400), 'day')
}

export function formatTime(time: string | number): string {
  return new Date(time).toLocaleString(undefined, { dateStyle: 'medium', timeStyle: 'short' })
}

/** In UTC, like the days of the server's figures. West of Greenwich, the browser's zone would name the day before. */
export function formatDay(
  time: string | number,
  parts: Intl.DateTimeFormatOptions = { dateStyle: 'medium' },
): string {
  return new Date(time).toLocaleDateString(undefined, { ...parts, timeZone: 'UTC' })
}

export function formatForecast(atMs: number, fullAtMs: number): string {
  const days = Math.floor((fullAtMs - atMs) / dayMs)
  if (days > forecastDaysMax) return 'Enough for more than 10 years'
  return `Full in about ${countOf(days, 'day')}, on ${formatDay(fullAtMs)}`
}

/** Shows the times in a sentence of the server in the browser's zone, each on one line. The value of an option stays exact. */
export function withLocalTimes(message: string): string {
  return message.replace(
    /( [a-z]+ )(\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:\d\d))/g,
    (_match, word: string, time: string) => word + formatTime(time).replaceAll(' ', '\u00a0'),
  )
}

/** Makes visible what would show as nothing. */
export function formatName(name: string): string {
  if (name === '') return '(no name)'
  return (name.trim() === '' ? name.replaceAll(' ', '␣') : name).replace(/[\r\n]/g, '↵')
}

/** How the commands and the fields take a prefix: a folder ends with a slash, and anything else with a star. */
export function formatPrefix(prefix: string): string {
  return prefix.endsWith('/') ? prefix : `${prefix}*`
}

/** Such as `a, b and 3 more`. */
export function formatNames(names: readonly string[], shownMax = 12): string {
  const more = names.length > shownMax ? ` and ${formatNumber(names.length - shownMax)} more` : ''
  return names.slice(0, shownMax).map(formatName).join(', ') + more
}

export function messageOf(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error)
  return message.endsWith('.') ? message : `${message}.`
}

import { parseHttpDate } from './http-date.js'

/**
 * How long a response tells the client to wait. Retry-After has seconds or a date (RFC 9110, 10.2.3), and the date is by the clock of
 * the server. Undefined: not specified.
 */
export function retryAfterMs(headers: Readonly<Record<string, unknown>>): number | undefined {
  const [retryAfter, date] = [headers['retry-after'], headers['date']].map((value) =>
    typeof value === 'string' ? value.trim() : '',
  ) as [string, string]
  if (/^\d+$/.test(retryAfter)) return Number(retryAfter) * 1_000
  const atMs = parseHttpDate(retryAfter)
  return atMs === undefined ? undefined : Math.max(0, atMs - (parseHttpDate(date) ?? Date.now()))
}

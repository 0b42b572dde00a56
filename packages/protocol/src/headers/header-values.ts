// Reads the values of HTTP headers: dates (RFC 9110, 5.6.7), Retry-After and surrounding blanks. Date.parse() also accepts invalid
// dates, such as `2030`, and reads the oldest form as local time.

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec']
const month = `(?<month>${months.join('|')})`
const time = '(?<hour>\\d\\d):(?<minute>\\d\\d):(?<second>\\d\\d)'
const forms = [
  // Sun, 06 Nov 1994 08:49:37 GMT
  new RegExp(`^[A-Z][a-z]{2}, (?<day>\\d\\d) ${month} (?<year>\\d{4}) ${time} GMT$`),
  // Sunday, 06-Nov-94 08:49:37 GMT
  new RegExp(`^[A-Z][a-z]+, (?<day>\\d\\d)-${month}-(?<year>\\d\\d) ${time} GMT$`),
  // Sun Nov  6 08:49:37 1994, in UTC as well
  new RegExp(`^[A-Z][a-z]{2} ${month} (?<day>[ \\d]\\d) ${time} (?<year>\\d{4})$`),
]
const futureYearsMax = 50

/** In ms since 1970. Undefined if the text is not an HTTP date. A server must ignore a condition with such a text. */
export function parseHttpDate(text: string | undefined, nowMs = Date.now()): number | undefined {
  for (const form of text === undefined ? [] : forms) {
    const fields = form.exec(text?.trim() ?? '')?.groups
    if (fields === undefined) continue
    const { day, hour, minute, second, month: name = '' } = fields
    const year = fullYear(fields['year'] ?? '', nowMs)
    const timeMs = Date.UTC(
      year,
      months.indexOf(name),
      Number(day),
      Number(hour),
      Number(minute),
      Number(second),
    )
    // Date.UTC() turns 31 April into 1 May.
    return new Date(timeMs).getUTCDate() === Number(day) ? timeMs : undefined
  }
  return undefined
}

/** Two digits mean the latest such year that is not more than 50 years ahead. */
function fullYear(digits: string, nowMs: number): number {
  if (digits.length === 4) return Number(digits)
  const latest = new Date(nowMs).getUTCFullYear() + futureYearsMax
  return latest - ((latest - Number(digits)) % 100)
}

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

/**
 * Removes the spaces and tabs around a header's value, which are all that HTTP allows there (RFC 9110, 5.5). trim() would remove
 * more, such as the last byte of a UTF-8 `à`, and a regular expression would take quadratic time on spaces inside the value.
 */
export function trimHeaderValue(value: string): string {
  let start = 0
  let end = value.length
  while (start < end && isBlank(value.charCodeAt(start))) start++
  while (end > start && isBlank(value.charCodeAt(end - 1))) end--
  return value.slice(start, end)
}

function isBlank(code: number): boolean {
  return code === 0x20 || code === 0x09
}

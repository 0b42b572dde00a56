// Reads the dates of HTTP headers (RFC 9110, 5.6.7). Date.parse() also accepts invalid ones, such as `2030`, and reads the oldest form
// as local time. Pure.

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

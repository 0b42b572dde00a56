/**
 * Removes the spaces and tabs around a header's value, which are all that HTTP allows there (RFC 9110, 5.5). trim() would remove
 * more, such as the last byte of a UTF-8 `à`, and a regular expression would take quadratic time on spaces inside the value.
 */
export function trimHeaderValue(value: string): string {
  let [start, end] = [0, value.length]
  while (start < end && isBlank(value.charCodeAt(start))) start++
  while (end > start && isBlank(value.charCodeAt(end - 1))) end--
  return value.slice(start, end)
}

function isBlank(code: number): boolean {
  return code === 0x20 || code === 0x09
}

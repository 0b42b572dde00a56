// Builds the text that is signed for a request, as Backrunner defined it: METHOD LF, decoded path, `?` and the sorted parameters
// if there is a query, LF, then a line for each `x-ell-` header. The functions are pure.

const headerPrefix = 'x-ell-'
/** Form-encoding does not change these characters. Most parameters contain nothing else. */
const unchanged = /^[\w.~-]*$/
const beyondAscii = /[^\0-\x7f]/

export interface SignedParts {
  readonly method: string
  /** Percent-decoded once, with its leading slash. */
  readonly path: string
  /** The decoded names and values; undefined if the target has no `?`. If a name is repeated, the first value counts. */
  readonly query?: Iterable<readonly [string, string]> | undefined
  /** Headers that do not begin with `x-ell-` are left out. If a header is repeated, the first value counts. */
  readonly headers?: Iterable<readonly [string, string]>
}

/** The `?` stays even if every parameter is empty. The parameter `signature` is never part of the text. */
export function signedText({ method, path, query, headers = [] }: SignedParts): string {
  const target = query === undefined ? path : `${path}?${signedQuery(query)}`
  return `${method}\n${target}\n${signedHeaders(headers)}`
}

function signedQuery(query: Iterable<readonly [string, string]>): string {
  const first = firstValues(query)
  first.delete('signature')
  let text = ''
  for (const [name, value] of [...first].sort(byName)) {
    if (value !== '') text += `${text === '' ? '' : '&'}${formEncode(name)}=${formEncode(value)}`
  }
  return text
}

function signedHeaders(headers: Iterable<readonly [string, string]>): string {
  const ours: [string, string][] = []
  for (const [name, value] of headers) {
    const lowerCase = name.toLowerCase()
    if (lowerCase.startsWith(headerPrefix)) ours.push([lowerCase, value])
  }
  if (ours.length === 0) return ''
  return [...firstValues(ours)]
    .sort(byName)
    .map(([name, value]) => `${name}:${value}\n`)
    .join('')
}

function firstValues(pairs: Iterable<readonly [string, string]>): Map<string, string> {
  const first = new Map<string, string>()
  for (const [name, value] of pairs) if (!first.has(name)) first.set(name, value)
  return first
}

/** Sorts by the bytes of UTF-8, as Go does. */
function byName([one]: readonly [string, string], [other]: readonly [string, string]): number {
  if (!beyondAscii.test(one) && !beyondAscii.test(other)) return one < other ? -1 : 1
  return Buffer.compare(Buffer.from(one), Buffer.from(other))
}

/** Form-encodes text like url.QueryEscape of Go: `~` stays, `*` becomes `%2A`, and a space becomes `+`. */
export function formEncode(text: string): string {
  if (unchanged.test(text)) return text
  return percentEncode(text.toWellFormed()).replaceAll('%20', '+')
}

/** Percent-encodes everything but the unreserved characters of RFC 3986, as signatures do. */
export function percentEncode(text: string): string {
  if (/^[\w.~-]*$/.test(text)) return text
  return encodeURIComponent(text).replace(
    /[!'()*]/g,
    (mark) => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`,
  )
}

// Finds out which bytes a read asks for (RFC 9110, section 14), by its Range header or by `offset` and `size` in the query.
// Pure functions.
import { ClusterError, trimHeaderValue } from '@backpack/protocol'

/** Both ends are included. */
export interface ByteRange {
  readonly start: number
  readonly end: number
}

/** A requested range. Without `first` it means the last `last` bytes, without `last` everything from `first` on. */
export type RequestedRange =
  | { readonly first: number; readonly last: number | undefined }
  | { readonly first: undefined; readonly last: number }

/** With more ranges than this, the client gets the whole blob, because each costs a request to a node. */
export const rangesMax = 16

const unitPattern = /^bytes=/i
const rangePattern = /^(\d*)-(\d*)$/
const numberPattern = /^\d{1,15}$/

/**
 * Undefined if there is no header or its unit is not supported. 'malformed' if it is invalid. Of more than `rangesMax` ranges, it
 * returns only the first `rangesMax` + 1.
 */
export function parseRangeHeader(
  header: string | undefined,
): readonly RequestedRange[] | 'malformed' | undefined {
  if (header === undefined) return undefined
  if (!unitPattern.test(header)) return /^[\w!#$%&'*+.^`|~-]+=/.test(header) ? undefined : 'malformed'
  const requested: RequestedRange[] = []
  for (const element of header.slice('bytes='.length).split(',')) {
    const text = trimHeaderValue(element)
    // A list may have empty elements (RFC 9110, 5.6.1.2).
    if (text === '') continue
    const range = parseOne(text)
    if (range === undefined) return 'malformed'
    requested.push(range)
    // The remaining ranges are never used.
    if (requested.length > rangesMax) break
  }
  return requested.length === 0 ? 'malformed' : requested
}

function parseOne(text: string): RequestedRange | undefined {
  const [, firstText, lastText] = rangePattern.exec(text) ?? []
  if (firstText === undefined || lastText === undefined || (firstText === '' && lastText === ''))
    return undefined
  if (firstText === '') return { first: undefined, last: offsetOf(lastText) }
  const first = offsetOf(firstText)
  if (lastText === '') return { first, last: undefined }
  const last = offsetOf(lastText)
  return last < first ? undefined : { first, last }
}

/** Larger numbers would not be exact, and no blob is that large. */
function offsetOf(digits: string): number {
  return Math.min(Number(digits), Number.MAX_SAFE_INTEGER)
}

/** The Range header for one range. */
export function rangeHeaderOf({ first, last }: RequestedRange): string {
  return `bytes=${first ?? ''}-${last ?? ''}`
}

/**
 * Returns the ranges that lie in the blob, in the requested order. 'whole' if there are too many or two overlap (RFC 9110,
 * 14.2), 'unsatisfiable' if all lie outside.
 */
export function placeRanges(
  requested: readonly RequestedRange[],
  sizeBytes: number,
): readonly ByteRange[] | 'whole' | 'unsatisfiable' {
  if (requested.length > rangesMax) return 'whole'
  const placed = requested.map((range) => placeOne(range, sizeBytes)).filter((range) => range !== undefined)
  if (placed.length === 0) return 'unsatisfiable'
  const sorted = [...placed].sort((one, other) => one.start - other.start)
  const overlap = sorted.some(({ start }, at) => at > 0 && start <= (sorted[at - 1] as ByteRange).end)
  return overlap ? 'whole' : placed
}

function placeOne({ first, last }: RequestedRange, sizeBytes: number): ByteRange | undefined {
  if (first === undefined) {
    return last === 0 || sizeBytes === 0
      ? undefined
      : { start: Math.max(0, sizeBytes - last), end: sizeBytes - 1 }
  }
  if (first >= sizeBytes) return undefined
  return { start: first, end: Math.min(last ?? sizeBytes - 1, sizeBytes - 1) }
}

/** The bytes that `offset` and `size` in a query ask for. */
export interface RequestedSlice {
  readonly offset: number
  /** Undefined: to the end of the blob. */
  readonly size: number | undefined
}

/** Undefined if the query has neither. A `size` of 0 means the rest of the blob. Throws REQUEST_INVALID. */
export function sliceOfQuery(
  query: readonly (readonly [string, string])[] | undefined,
): RequestedSlice | undefined {
  const offset = numberOf(query, 'offset')
  const size = numberOf(query, 'size')
  if (offset === undefined && size === undefined) return undefined
  return { offset: offset ?? 0, size: size === 0 ? undefined : size }
}

function numberOf(
  query: readonly (readonly [string, string])[] | undefined,
  name: string,
): number | undefined {
  const text = query?.find(([each]) => each === name)?.[1]
  if (text === undefined) return undefined
  if (!numberPattern.test(text))
    throw new ClusterError('REQUEST_INVALID', `${name} must be a number of bytes`)
  return Number(text)
}

/** Undefined if a part of the slice lies outside of the blob. */
export function placeSlice({ offset, size }: RequestedSlice, sizeBytes: number): ByteRange | undefined {
  const end = size === undefined ? sizeBytes : offset + size
  return offset < sizeBytes && end <= sizeBytes ? { start: offset, end: end - 1 } : undefined
}

export function rangeOfSlice({ offset, size }: RequestedSlice): RequestedRange {
  return { first: offset, last: size === undefined ? undefined : offset + size - 1 }
}

const contentRangePattern = /^bytes (\d+)-(\d+)\/(\d+)$/

/** Parses a Content-Range header. Undefined if there is none or it belongs to a 416. */
export function parseContentRange(
  header: string | undefined,
): (ByteRange & { readonly sizeBytes: number }) | undefined {
  const [, start, end, size] = contentRangePattern.exec(header ?? '') ?? []
  return start === undefined ? undefined : { start: Number(start), end: Number(end), sizeBytes: Number(size) }
}

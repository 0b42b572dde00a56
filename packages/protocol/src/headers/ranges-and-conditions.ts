// The byte ranges and the conditions of a read (RFC 9110, sections 13 and 14), for every API. Pure.
import { ClusterError } from '../errors.js'
import { parseHttpDate, trimHeaderValue } from './header-values.js'

/** Both ends are included. */
export interface ByteRange {
  readonly start: number
  readonly end: number
}

/** From `start` to `end`, which is included and may be beyond the end of the blob, or the `last` N bytes. */
export type RequestedRange =
  { readonly start: number; readonly end?: number | undefined } | { readonly last: number }

export interface ReadConditions {
  readonly 'if-match'?: string | undefined
  readonly 'if-unmodified-since'?: string | undefined
  readonly 'if-none-match'?: string | undefined
  readonly 'if-modified-since'?: string | undefined
}

export interface Validators {
  readonly etag: string
  readonly modifiedAtMs: number
  /** When this version was written, if it shows an earlier date, as after a rewind. Default: `modifiedAtMs`. */
  readonly writtenAtMs?: number | undefined
}

/** 'lenient' accepts an ETag without its quotes, as clients of S3 often send it, and `*` within a list. */
export type EtagSyntax = 'strict' | 'lenient'

/** With more ranges than this, the client gets the whole blob, because each costs a request to a node. */
export const rangesMax = 16

const unitPattern = /^bytes=/i
const rangePattern = /^(\d*)-(\d*)$/
const contentRangePattern = /^bytes (\d+)-(\d+)\/(\d+)$/

/**
 * For an API that serves only one range. Undefined for other units, several ranges or nonsense: RFC 9110 lets a server ignore these.
 * A store allows blanks around the range, and S3 does not.
 */
export function parseRange(
  header: string | undefined,
  blanks: 'allowed' | 'malformed' = 'malformed',
): RequestedRange | undefined {
  if (header === undefined || !unitPattern.test(header)) return undefined
  const text = header.slice('bytes='.length)
  return parseOne(blanks === 'allowed' ? trimHeaderValue(text) : text)
}

/**
 * Undefined if there is no header or its unit is not supported. 'malformed' if it is invalid. Of more than `rangesMax` ranges, it
 * returns only the first `rangesMax` + 1.
 */
export function parseRanges(header: string | undefined): readonly RequestedRange[] | 'malformed' | undefined {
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
  const [, first = '', last = ''] = rangePattern.exec(text) ?? []
  if (first === '') return last === '' ? undefined : { last: offsetOf(last) }
  if (last === '') return { start: offsetOf(first) }
  const range = { start: offsetOf(first), end: offsetOf(last) }
  return range.end < range.start ? undefined : range
}

/** Larger numbers would not be exact, and no blob is that large. */
function offsetOf(digits: string): number {
  return Math.min(Number(digits), Number.MAX_SAFE_INTEGER)
}

/** The value of a Range header. */
export function formatRange(range: RequestedRange): string {
  return 'last' in range ? `bytes=-${range.last}` : `bytes=${range.start}-${range.end ?? ''}`
}

/** The part of the range that lies in the blob. Undefined if there is none. */
export function resolveRange(range: RequestedRange, sizeBytes: number): ByteRange | undefined {
  const start = 'last' in range ? Math.max(0, sizeBytes - range.last) : range.start
  const end = Math.min(sizeBytes - 1, 'last' in range ? sizeBytes : (range.end ?? sizeBytes))
  const isInside = Number.isInteger(start) && Number.isInteger(end) && start >= 0 && start <= end
  return isInside ? { start, end } : undefined
}

/** Like resolveRange(), but throws RANGE_INVALID (details.sizeBytes). */
export function requireRange(range: RequestedRange, sizeBytes: number): ByteRange {
  const resolved = resolveRange(range, sizeBytes)
  if (resolved !== undefined) return resolved
  throw new ClusterError('RANGE_INVALID', `The photo has ${sizeBytes} bytes`, { sizeBytes })
}

/**
 * Returns the ranges that lie in the blob, in the requested order. 'whole' if there are too many or two overlap (RFC 9110,
 * 14.2), 'unsatisfiable' if all lie outside.
 */
export function resolveRanges(
  requested: readonly RequestedRange[],
  sizeBytes: number,
): readonly ByteRange[] | 'whole' | 'unsatisfiable' {
  if (requested.length > rangesMax) return 'whole'
  const ranges = requested.flatMap((range) => resolveRange(range, sizeBytes) ?? [])
  if (ranges.length === 0) return 'unsatisfiable'
  const sorted = [...ranges].sort((one, other) => one.start - other.start)
  const overlap = sorted.some(({ start }, at) => at > 0 && start <= (sorted[at - 1] as ByteRange).end)
  return overlap ? 'whole' : ranges
}

/** The value of a Content-Range header; without a range, that of a 416. */
export function formatContentRange(range: ByteRange | undefined, sizeBytes: number): string {
  return range === undefined ? `bytes */${sizeBytes}` : `bytes ${range.start}-${range.end}/${sizeBytes}`
}

/** Undefined if there is no header or it belongs to a 416. */
export function parseContentRange(
  header: string | undefined,
): (ByteRange & { readonly sizeBytes: number }) | undefined {
  const [, start, end, size] = contentRangePattern.exec(header ?? '') ?? []
  return start === undefined ? undefined : { start: Number(start), end: Number(end), sizeBytes: Number(size) }
}

/** The names of the headers begin with `prefix`, as those for the source of a copy do. */
export function readConditionsOf(
  headers: Pick<ReadonlyMap<string, string>, 'get'>,
  prefix = '',
): ReadConditions {
  return {
    'if-match': headers.get(`${prefix}if-match`),
    'if-unmodified-since': headers.get(`${prefix}if-unmodified-since`),
    'if-none-match': headers.get(`${prefix}if-none-match`),
    'if-modified-since': headers.get(`${prefix}if-modified-since`),
  }
}

/**
 * 'failed' (412) if the blob is not the one that the client expects, 'unchanged' (304) if the client's copy is current. For each, a
 * date counts only if no ETags are given.
 */
export function evaluateConditions(
  conditions: ReadConditions,
  validators: Validators,
  syntax: EtagSyntax = 'strict',
): 'failed' | 'unchanged' | 'passed' {
  const { etag, modifiedAtMs } = validators
  const { 'if-match': expected, 'if-none-match': cached } = conditions
  // Weak tags never match in If-Match (RFC 9110, 13.1.1).
  const isExpected =
    expected === undefined
      ? !isModifiedSince(modifiedAtMs, parseHttpDate(conditions['if-unmodified-since']))
      : isEtagListed(etag, expected, syntax)
  if (!isExpected) return 'failed'
  const isCached =
    cached === undefined
      ? isCurrentAt(validators, parseHttpDate(conditions['if-modified-since']))
      : isEtagListed(etag, cached, syntax) || isEtagListed(`W/${etag}`, cached, syntax)
  return isCached ? 'unchanged' : 'passed'
}

/**
 * Whether a copy with this date is of the current version. If Monday's photo is overwritten on Tuesday and restored on Wednesday, it
 * shows Monday again. A copy from Tuesday has a later date, but is outdated.
 */
function isCurrentAt(
  { modifiedAtMs, writtenAtMs = modifiedAtMs }: Validators,
  dateMs: number | undefined,
): boolean {
  if (dateMs === undefined || isModifiedSince(modifiedAtMs, dateMs)) return false
  return dateMs <= modifiedAtMs || dateMs > writtenAtMs
}

/** Whether the list of an If-Match or If-None-Match has this ETag, or is `*`. */
export function isEtagListed(etag: string, list: string, syntax: EtagSyntax): boolean {
  if (syntax === 'strict') return list.trim() === '*' || list.split(',').some((tag) => tag.trim() === etag)
  return list.split(',').some((tag) => tag.trim() === '*' || quoteEtag(tag) === etag)
}

/**
 * Whether If-Range allows the range: it is absent or the same strong ETag (RFC 9110, 13.1.5). A date never does, because two versions
 * of a blob can be from the same second.
 */
export function allowsRange(
  ifRange: string | undefined,
  etag: string,
  syntax: EtagSyntax = 'strict',
): boolean {
  return ifRange === undefined || (syntax === 'strict' ? ifRange.trim() : quoteEtag(ifRange)) === etag
}

/** Adds the quotes if they are missing. */
export function quoteEtag(etag: string): string {
  const text = etag.trim()
  return text === '*' || text.endsWith('"') ? text : `"${text}"`
}

/** HTTP dates have a resolution of one second. */
export function isModifiedSince(modifiedAtMs: number, sinceMs = Number.POSITIVE_INFINITY): boolean {
  return Math.floor(modifiedAtMs / 1000) * 1000 > sinceMs
}

// Range and conditional headers of a GET (RFC 9110, sections 13 and 14). Pure.
import { parseHttpDate } from '@backpack/protocol'
import type { BlobInfo } from '../engine/blob/blob-info.js'
import { isModifiedSince } from '../engine/blob/put-rules.js'
import type { ByteRange } from '../engine/volume/needle-reader.js'

const oneRange = /^bytes=[ \t]*(\d*)-(\d*)[ \t]*$/i

/**
 * Returns 'whole' if we do not serve what the header asks for: other units, several ranges or nonsense. RFC 9110 lets a server
 * ignore these. Returns 'unsatisfiable' if the range is well-formed but outside the blob.
 */
export function parseRange(
  header: string | undefined,
  sizeBytes: number,
): ByteRange | 'whole' | 'unsatisfiable' {
  const [, first, last] = oneRange.exec(header ?? '') ?? []
  if (first === undefined || last === undefined || (first === '' && last === '')) return 'whole'
  if (first === '') {
    const suffixBytes = Number(last)
    if (suffixBytes === 0 || sizeBytes === 0) return 'unsatisfiable'
    return { start: Math.max(0, sizeBytes - suffixBytes), end: sizeBytes - 1 }
  }
  const start = Number(first)
  const end = last === '' ? Number.POSITIVE_INFINITY : Number(last)
  if (end < start) return 'whole'
  if (start >= sizeBytes) return 'unsatisfiable'
  return { start, end: Math.min(end, sizeBytes - 1) }
}

/** Whether the blob is not the one that the client expects. If-Match decides. Without it, If-Unmodified-Since does. */
export function failsPrecondition(
  headers: { 'if-match'?: string | undefined; 'if-unmodified-since'?: string | undefined },
  info: BlobInfo,
): boolean {
  const tags = headers['if-match']
  // Weak tags never match here (RFC 9110, 13.1.1).
  if (tags !== undefined)
    return tags.trim() !== '*' && !tags.split(',').some((tag) => tag.trim() === info.etag)
  const sinceMs = parseHttpDate(headers['if-unmodified-since'])
  return sinceMs !== undefined && isModifiedSince(info.modifiedAtMs, sinceMs)
}

/** Whether the client's copy is current. If-None-Match decides. Without it, If-Modified-Since does. */
export function isNotModified(
  headers: { 'if-none-match'?: string | undefined; 'if-modified-since'?: string | undefined },
  info: BlobInfo,
): boolean {
  const tags = headers['if-none-match']
  if (tags !== undefined) {
    return tags.trim() === '*' || tags.split(',').some((tag) => tag.trim().replace(/^W\//, '') === info.etag)
  }
  const sinceMs = parseHttpDate(headers['if-modified-since'])
  return sinceMs !== undefined && !isModifiedSince(info.modifiedAtMs, sinceMs)
}

/**
 * Whether If-Range allows the range: it is absent or the same strong ETag (RFC 9110, 13.1.5). A date never does, because two versions
 * of a blob can be from the same second.
 */
export function rangeStillHolds(ifRange: string | undefined, { etag }: Pick<BlobInfo, 'etag'>): boolean {
  return ifRange === undefined || ifRange.trim() === etag
}

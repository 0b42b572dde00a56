// The conditions and the range of a request (RFC 9110, 13 and 14). Clients of S3 often leave the quotes of an ETag out. Pure.
import { parseHttpDate } from '@backpack/protocol'
import type { ListedPhoto, PhotoRange, WriteConditions } from '../../../core/bucket/bucket.js'
import type { RequestHeaders } from '../../common/messages.js'
import { ApiError } from '../../common/api-error.js'

type Validators = Pick<ListedPhoto, 'etag' | 'modifiedAtMs'>

export function quoted(etag: string): string {
  const text = etag.trim()
  return text === '*' || text.endsWith('"') ? text : `"${text}"`
}

function etagsIn(header: string | undefined): string[] | undefined {
  return header?.split(',').map(quoted)
}

export function writeConditionsOf(headers: RequestHeaders): WriteConditions {
  return {
    ifMatch: etagsIn(headers.get('if-match'))?.join(','),
    ifNoneMatch: etagsIn(headers.get('if-none-match'))?.join(','),
  }
}

const readConditions = ['if-none-match', 'if-modified-since', 'if-match', 'if-unmodified-since', 'if-range']

export function hasReadConditions(headers: RequestHeaders): boolean {
  return readConditions.some((name) => headers.has(name))
}

/** Whether the client has this photo already. For a copy, the condition headers begin with `prefix`. Throws PreconditionFailed. */
export function isUnchanged(photo: Validators, headers: RequestHeaders, prefix = ''): boolean {
  const modifiedMs = inWholeSeconds(photo)
  const dateOf = (name: string) => parseHttpDate(headers.get(prefix + name))
  const isIt = (etag: string) => etag === '*' || etag === photo.etag
  const wanted = etagsIn(headers.get(`${prefix}if-match`))
  if (!(wanted?.some(isIt) ?? modifiedMs <= (dateOf('if-unmodified-since') ?? modifiedMs)))
    throw conditionFailed()
  const known = etagsIn(headers.get(`${prefix}if-none-match`))
  return (
    known?.some((etag) => isIt(etag.replace(/^W\//, ''))) ?? modifiedMs <= (dateOf('if-modified-since') ?? -1)
  )
}

export function conditionFailed(): ApiError {
  return new ApiError('PreconditionFailed', 'At least one of the pre-conditions you specified did not hold')
}

/** Whether If-Range allows the range to apply. A date never does, because two versions can be from the same second. */
export function isRangeWanted({ etag }: Pick<Validators, 'etag'>, headers: RequestHeaders): boolean {
  const condition = headers.get('if-range')
  return condition === undefined || quoted(condition) === etag
}

function inWholeSeconds({ modifiedAtMs }: Validators): number {
  return Math.floor(modifiedAtMs / 1000) * 1000
}

/** Undefined for a malformed range and for several: S3 sends the whole object then. */
export function parseRange(header: string | undefined): PhotoRange | undefined {
  if (header === undefined) return undefined
  const [, first = '', last = ''] = /^bytes=(\d*)-(\d*)$/i.exec(header) ?? []
  const offsetOf = (digits: string) => Math.min(Number(digits), Number.MAX_SAFE_INTEGER)
  if (first === '') return last === '' ? undefined : { last: offsetOf(last) }
  if (last === '') return { start: offsetOf(first) }
  return offsetOf(last) < offsetOf(first) ? undefined : { start: offsetOf(first), end: offsetOf(last) }
}

/** A bucket keeps no versions, so each object has the one that S3 calls `null`. Throws InvalidArgument for any other. */
export function checkVersionId(versionId: string | undefined): void {
  if (versionId !== undefined && versionId !== 'null')
    throw new ApiError('InvalidArgument', 'Invalid version id specified')
}

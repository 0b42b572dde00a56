// The conditions of a request. Clients of S3 often leave the quotes of an ETag out.
import { evaluateConditions, quoteEtag, readConditionsOf } from '@backpack/protocol'
import {
  type InternalOptions,
  type ListedPhoto,
  s3EtagOf,
  s3ModifiedAtMs,
  type WriteConditions,
} from '../../../core/index.js'
import { noDeleteAdvice } from '../../auth/key-limits.js'
import { ApiError } from '../../common/api-error.js'
import type { RequestHeaders } from '../../common/messages.js'
import { type Call, limitsOf } from '../call.js'

const readingHeaders = ['x-amz-copy-source', 'if-match', 'x-backpack-if-match']
const absenceHeaders = ['if-none-match', 'x-backpack-if-none-match']

function etagsIn(header: string | undefined): string[] | undefined {
  return header?.split(',').map(quoteEtag)
}

/** A browser adds Cache-Control to a request with a standard condition, and an upload would store it. So pages have other names for them. */
export function writeConditionsOf(call: Call): WriteConditions & InternalOptions {
  const { headers } = call.request
  const ifMatch = etagsIn(headers.get('if-match') ?? headers.get('x-backpack-if-match'))?.join(',')
  const ifNoneMatch = etagsIn(headers.get('if-none-match') ?? headers.get('x-backpack-if-none-match'))?.join(
    ',',
  )
  const key = limitsOf(call)
  if (key?.noDelete !== true) return { comparesS3Etag: true, ifMatch, ifNoneMatch }
  const overwriteRefusal = `The key ${key.user} may not overwrite objects. ${noDeleteAdvice}`
  if (ifMatch !== undefined) throw new ApiError('AccessDenied', overwriteRefusal)
  // A client that has set this condition itself expects its usual failure.
  return ifNoneMatch === '*' ? { ifNoneMatch } : { ifNoneMatch: '*', overwriteRefusal }
}

/** Throws AccessDenied for the headers with which an upload would delete or read something. An expiry deletes the object later. */
export function refuseOtherUses(call: Call): void {
  const key = limitsOf(call)
  if (key === undefined || (!key.noDelete && key.writeOnly !== true)) return
  const { headers } = call.request
  const reads =
    readingHeaders.some((name) => headers.has(name)) ||
    absenceHeaders.some((name) => (headers.get(name) ?? '*') !== '*')
  if (key.writeOnly === true && reads)
    throw new ApiError(
      'AccessDenied',
      `The key ${key.user} may only upload, so it may not copy or compare objects`,
    )
  if (headers.has('x-backpack-expires-at') || (headers.get('x-backpack-expire-after') ?? 'never') !== 'never')
    throw new ApiError(
      'AccessDenied',
      `The key ${key.user} may not delete objects, so it may not give them an expiry`,
    )
}

const readConditions = ['if-none-match', 'if-modified-since', 'if-match', 'if-unmodified-since', 'if-range']

export function hasReadConditions(headers: RequestHeaders): boolean {
  return readConditions.some((name) => headers.has(name))
}

/** Whether the client has this photo already. For a copy, the condition headers begin with `prefix`. Throws PreconditionFailed. */
export function isUnchanged(photo: ListedPhoto, headers: RequestHeaders, prefix = ''): boolean {
  // The condition of a copy asks about the date itself, and validates no cache.
  const writtenAtMs = prefix === '' ? photo.modifiedAtMs : undefined
  const validators = { etag: s3EtagOf(photo), modifiedAtMs: s3ModifiedAtMs(photo), writtenAtMs }
  const outcome = evaluateConditions(readConditionsOf(headers, prefix), validators, 'lenient')
  if (outcome === 'failed') throw conditionFailed()
  return outcome === 'unchanged'
}

export function conditionFailed(): ApiError {
  return new ApiError('PreconditionFailed', 'At least one of the pre-conditions you specified did not hold')
}

/** A bucket keeps no versions, so each object has the one that S3 calls `null`. Throws InvalidArgument for any other. */
export function checkVersionId(versionId: string | undefined): void {
  if (versionId !== undefined && versionId !== 'null')
    throw new ApiError('InvalidArgument', 'Invalid version id specified')
}

// GetObject and HeadObject.
import { allowsRange, formatContentRange, parseRange, requireRange } from '@backpack/protocol'
import type { OpenPhoto } from '../../../core/bucket/bucket.js'
import { crc32Header, crc32InBase64 } from '../body/checksums.js'
import type { ResponseHeaders, ApiResponse } from '../../common/messages.js'
import { noSuchKey, ApiError } from '../../common/api-error.js'
import { wholeNumberIn } from '../../common/target.js'
import { bucketOf, type Call } from './call.js'
import { hasReadConditions, isUnchanged } from './conditions.js'
import { objectHeaders, overridesOf, withoutContentHeaders } from './object-headers.js'

/** How many times the conditions are checked again because the object was replaced meanwhile. */
const attemptsMax = 4

export async function getObject(call: Call): Promise<ApiResponse> {
  const { method, headers } = call.request
  const { key } = call.target
  const overrides = overridesOf(call)
  const requested = parseRange(headers.get('range'))
  const bucket = bucketOf(call)
  const partNumber = wholeNumberIn(call.target.query, 'partNumber')
  if (partNumber !== undefined && requested !== undefined)
    throw new ApiError('InvalidRequest', 'Ask for a range or for a partNumber, not for both')
  if ((partNumber ?? 1) !== 1)
    throw new ApiError('InvalidPartNumber', 'Every object is read as one part: ask for a range')
  if (method === 'GET' && !hasReadConditions(headers))
    return responseOf(call, found(await bucket.get(key, { range: requested }), key), overrides)
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const photo = found(await bucket.head(key), key)
    if (isUnchanged(photo, headers))
      return { status: 304, headers: withoutContentHeaders(objectHeaders(call, photo, overrides)) }
    const range = allowsRange(headers.get('if-range'), photo.etag, 'lenient') ? requested : undefined
    if (method === 'HEAD')
      return responseOf(call, { photo, range: range && requireRange(range, photo.sizeBytes) }, overrides)
    const open = found(await bucket.get(key, { range }), key)
    if (open.photo.etag === photo.etag) return responseOf(call, open, overrides)
    open.body.destroy()
  }
  throw new ApiError('SlowDown', 'The object is replaced all the time: try again')
}

function found<Found>(value: Found | undefined, key: string): Found {
  if (value === undefined) throw noSuchKey(key)
  return value
}

function responseOf(
  call: Call,
  { photo, range, body }: Omit<OpenPhoto, 'body'> & Pick<ApiResponse, 'body'>,
  overrides: ResponseHeaders | undefined,
): ApiResponse {
  const headers = objectHeaders(call, photo, overrides)
  if (range !== undefined) {
    headers['Content-Range'] = formatContentRange(range, photo.sizeBytes)
    return { status: 206, headers, body, sizeBytes: range.end - range.start + 1 }
  }
  if (call.request.headers.get('x-amz-checksum-mode')?.toUpperCase() === 'ENABLED') {
    headers[crc32Header] = crc32InBase64(photo.checksum)
    headers['x-amz-checksum-type'] = 'FULL_OBJECT'
  }
  const { sizeBytes } = photo
  // Clients that download part by part take the size of the object from this header.
  const isPart = sizeBytes > 0 && call.target.query.has('partNumber')
  if (isPart) headers['Content-Range'] = `bytes 0-${sizeBytes - 1}/${sizeBytes}`
  return { status: isPart ? 206 : 200, headers, body, sizeBytes }
}

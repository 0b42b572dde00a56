// GetObject and HeadObject, and the headers with which an object is served.
import {
  allowsRange,
  codeOf,
  formatContentRange,
  parseRange,
  requireRange,
  accelExpiresHeader,
  accelExpiresOf,
  cacheControlOf,
  documentPolicyFor,
  documentPolicyHeader,
  expiresAtHeader,
  cachedUntil,
} from '@backpack/protocol'
import {
  isPublicObject,
  type ObjectChecksum,
  type OpenPhoto,
  type Photo,
  s3EtagOf,
  s3ModifiedAtMs,
} from '../../../core/index.js'
import { verifiedAnywhere, verifiedIn } from '../../auth/bucket-rights.js'
import { limitedKeyAllows } from '../../auth/key-limits.js'
import { cacheControlOfLink, endOfLink } from '../../auth/link-caching.js'
import { attachmentOfOriginal } from '../../common/download-name.js'
import { isLinkV2, linkParametersV2 } from '../../auth/sigv2.js'
import { ApiError } from '../../common/api-error.js'
import { isImageParameter } from '../../common/image-parameters.js'
import { type ResponseHeaders, type ApiResponse, asHeaderValue } from '../../common/messages.js'
import { wholeNumberIn } from '../../common/target.js'
import { checksumOf, headerOf, typeHeader } from '../body/checksums.js'
import { type Call, allowedBucket, found, readableObjects } from '../call.js'
import { hasReadConditions, isUnchanged } from './conditions.js'
import { addExpiration } from './lifecycle.js'
import { maySeeTags } from './tagging.js'

/** How many times the conditions are checked again because the object was replaced meanwhile. */
const attemptsMax = 4

const standard = [
  'Cache-Control',
  'Content-Disposition',
  'Content-Encoding',
  'Content-Language',
  'Content-Type',
  'Expires',
]
const spellings = new Map(standard.map((name) => [name.toLowerCase(), name]))
const overriding = new Map(standard.map((name) => [`response-${name.toLowerCase()}`, name]))

/** The parameters of GetObject, and `v`, which only changes how long a response is cached. */
const knownParameter = /^(?:x-amz-.*|response-.*|x-id|versionId|partNumber|v)$/is

export async function getObject(call: Call): Promise<ApiResponse> {
  const { method, headers, isAbandoned } = call.request
  const { key } = call.target
  refuseVariantLink(call)
  const overrides = overridesOf(call)
  const requested = parseRange(headers.get('range'))
  const bucket = readableObjects(call)
  const partNumber = wholeNumberIn(call.target.query, 'partNumber')
  if (partNumber !== undefined && requested !== undefined)
    throw new ApiError('InvalidRequest', 'Specify either a range or a partNumber, not both')
  if (partNumber !== undefined) return getPart(call, partNumber, overrides)
  if (method === 'GET' && !hasReadConditions(headers))
    return responseOf(call, found(await bucket.open(key, { range: requested, isAbandoned }), call), overrides)
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const photo = found(await bucket.head(key), call)
    if (isUnchanged(photo, headers))
      return { status: 304, headers: withoutContentHeaders(objectHeaders(call, photo, overrides)) }
    const range = allowsRange(headers.get('if-range'), s3EtagOf(photo), 'lenient') ? requested : undefined
    if (method === 'HEAD')
      return responseOf(call, { photo, range: range && requireRange(range, photo.sizeBytes) }, overrides)
    const open = found(await bucket.open(key, { range, isAbandoned }), call)
    if (open.photo.etag === photo.etag) return responseOf(call, open, overrides)
    open.body.destroy()
  }
  throw overwritten()
}

/**
 * S3 ignores unknown parameters, so a link that was signed for an image variant would open the original. In a bucket with private
 * originals, this is an allow-list, so that it also covers misspelt and future parameters.
 */
function refuseVariantLink(call: Call): void {
  const { core, signature, target } = call
  if (signature?.claim.isLink !== true) return
  const others = [...target.query.keys()].filter(
    (name) => !knownParameter.test(name) && !linkParametersV2.has(name),
  )
  if (others.length === 0) return
  // Version 2 signs no image parameter, and a bucket without keys verifies no signature.
  const isCovered = () => !isLinkV2(target) && verifiedAnywhere(core.snapshot(), signature) !== undefined
  const refused =
    allowedBucket(call).publicVariants === undefined
      ? others.find((name) => isImageParameter(name) && isCovered())
      : others[0]
  if (refused === undefined) return
  throw new ApiError(
    'AccessDenied',
    `A link with the parameter ${JSON.stringify(refused)} does not open the original. ` +
      'Variants are served by the combined port and by image servers',
  )
}

/** Parts are numbered by their position. An object that was not uploaded in parts has one. */
async function getPart(
  call: Call,
  number: number,
  overrides: ResponseHeaders | undefined,
): Promise<ApiResponse> {
  const { method, headers: sent } = call.request
  const { key } = call.target
  const bucket = readableObjects(call)
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const { photo, parts } = found(await bucket.layout(key), call)
    const headers = objectHeaders(call, photo, overrides)
    if (isUnchanged(photo, sent)) return { status: 304, headers: withoutContentHeaders(headers) }
    const whole = checksumOf(photo)
    const all = parts ?? [{ offset: 0, sizeBytes: photo.sizeBytes, checksum: whole }]
    const part = all[number - 1]
    if (part === undefined)
      throw new ApiError('InvalidPartNumber', `partNumber must be 1 to ${all.length} for this object`)
    const { offset, sizeBytes, checksum } = part
    if (parts !== undefined) headers['x-amz-mp-parts-count'] = String(parts.length)
    if (checksum !== undefined && wantsChecksum(call)) addChecksum(headers, { ...checksum, type: whole.type })
    // No range can describe an empty part.
    if (sizeBytes === 0) return { status: 200, headers }
    const range = { start: offset, end: offset + sizeBytes - 1 }
    // Clients that download part by part take the size of the object from this header.
    headers['Content-Range'] = formatContentRange(range, photo.sizeBytes)
    if (method === 'HEAD') return { status: 206, headers, sizeBytes }
    // Stores verify a needle that is read without a range. A range fails only if a shorter object has replaced this one.
    const open = await bucket.open(key, { range: parts && range }).catch((error: unknown) => {
      if (codeOf(error) !== 'RANGE_INVALID') throw error
    })
    if (open?.photo.etag === photo.etag) return { status: 206, headers, body: open.body, sizeBytes }
    open?.body.destroy()
  }
  throw overwritten()
}

function overwritten(): ApiError {
  return new ApiError('SlowDown', 'The object was overwritten repeatedly during the read: try again')
}

function wantsChecksum({ request }: Call): boolean {
  return request.headers.get('x-amz-checksum-mode')?.toUpperCase() === 'ENABLED'
}

function addChecksum(headers: ResponseHeaders, { algorithm, type, value }: ObjectChecksum): void {
  headers[headerOf(algorithm)] = value
  headers[typeHeader] = type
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
  if (wantsChecksum(call)) addChecksum(headers, checksumOf(photo))
  return { status: 200, headers, body, sizeBytes: photo.sizeBytes }
}

/** The headers that the `response-…` parameters request. Throws ApiError. */
function overridesOf(call: Call): ResponseHeaders | undefined {
  let overrides: ResponseHeaders | undefined
  for (const [parameter, value] of call.target.query) {
    const name = overriding.get(parameter)
    if (name === undefined) continue
    if (!isSigned(call))
      throw new ApiError(
        'InvalidRequest',
        `Only a signed request may have ${parameter}${name === 'Content-Disposition' ? '. For a download link to a public object, use ?dl=NAME' : ''}`,
      )
    if (/[\0-\x08\n-\x1f\x7f]/.test(value))
      throw new ApiError(
        'InvalidArgument',
        `${parameter} contains characters that are not allowed in a header`,
      )
    overrides = { ...overrides, [name]: asHeaderValue(value) }
  }
  return overrides
}

/** A public bucket can be read with a signature that proves nothing. */
function isSigned(call: Call): boolean {
  const bucket = allowedBucket(call)
  const { access } = bucket
  if (limitedKeyAllows(bucket, call.signature, 'read', call.target.key)) return true
  return (access === 'open' ? call.signature : verifiedIn(access, call.signature)) !== undefined
}

function objectHeaders(call: Call, photo: Photo, overrides: ResponseHeaders | undefined): ResponseHeaders {
  const headers: ResponseHeaders = {
    'Content-Type': photo.contentType,
    ETag: s3EtagOf(photo),
    'Last-Modified': new Date(s3ModifiedAtMs(photo)).toUTCString(),
    'Accept-Ranges': 'bytes',
  }
  for (const name in photo.headers) headers[spellings.get(name) ?? name] = photo.headers[name] ?? ''
  addCaching(headers, call, photo)
  addExpiration(headers, call, photo)
  const tags = photo.attributes?.tags
  if (tags !== undefined && maySeeTags(call))
    headers['x-amz-tagging-count'] = String(Object.keys(tags).length)
  if (call.signature !== undefined && call.right === 'getObject') {
    const bucket = call.core.snapshot().buckets.get(call.target.bucket)
    if (bucket !== undefined && isPublicObject(bucket, photo)) headers['x-backpack-acl'] = 'public-read'
  }
  const downloadName = call.target.query.get('dl')
  if (downloadName !== undefined)
    headers['Content-Disposition'] = attachmentOfOriginal(
      downloadName,
      photo.contentType,
      headers['Content-Disposition'],
    )
  if (overrides !== undefined) Object.assign(headers, overrides)
  const policy = documentPolicyFor(headers['Content-Type'] ?? '')
  if (policy !== undefined) headers[documentPolicyHeader] = policy
  return headers
}

function addCaching(headers: ResponseHeaders, { signature, core, target }: Call, photo: Photo): void {
  const { expiresAtMs } = photo
  const own = headers['Cache-Control']
  let control: string | undefined
  if (signature === undefined) {
    const { buckets, shards } = core.snapshot()
    const maxAgeSeconds =
      buckets.get(target.bucket)?.maxAgeSeconds ?? shards.get(photo.shardId)?.maxAgeSeconds
    const lifetime = { version: target.query.get('v'), maxAgeSeconds }
    control = cacheControlOf(200, photo.etag, lifetime, { own, ownExpires: headers['Expires'], expiresAtMs })
  } else if (!signature.claim.isLink) {
    // Clients treat Cache-Control as a property of the object, and apply it to their copies. So a different header prevents caching.
    control = own && cachedUntil(own, expiresAtMs)
    headers['Vary'] = 'Authorization'
  } else
    control = cacheControlOfLink(
      photo,
      endOfLink(signature, core.snapshot().buckets.get(target.bucket), target.key),
    )
  if (control !== undefined) headers['Cache-Control'] = control
  if (expiresAtMs === undefined) return
  headers[expiresAtHeader] = new Date(expiresAtMs).toUTCString()
  headers[accelExpiresHeader] = accelExpiresOf(control ?? '')
}

/** The headers that a 304 also has (RFC 9110, 15.4.5). */
function withoutContentHeaders(headers: ResponseHeaders): ResponseHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !name.startsWith('Content-')))
}

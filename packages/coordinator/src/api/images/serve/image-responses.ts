// Responses with a variant or an original: their headers, conditions and ranges.
import {
  crc32,
  documentPolicyFor,
  documentPolicyHeader,
  cachedUntil,
  allowsRange,
  ClusterError,
  evaluateConditions,
  formatChecksum,
  formatContentRange,
  parseRange,
  type ReadConditions,
  readConditionsOf,
  requireRange,
  type Validators,
} from '@backpack/protocol'
import { addCacheHeaders } from '@backpack/store-client'
import type { ResponseHeaders, ApiResponse, ApiRequest } from '../../common/messages.js'
import { mayHaveExif } from '../stored-form.js'
import type { VariantPicture } from '../variant-maker.js'
import type { Reading } from './check-reader.js'
import { checkPoster } from './public-variants.js'
import { cacheControlOfLink } from '../../auth/link-caching.js'
import { attachmentNamed, attachmentOfOriginal } from '../../common/download-name.js'
import {
  type Photo,
  type Original,
  s3EtagOf,
  s3ModifiedAtMs,
  type TrafficSubject,
} from '../../../core/index.js'

/** How long an image may be cached while its AVIF variant is being generated. */
const interimSeconds = 60

export interface ResponseContext {
  readonly request: ApiRequest
  readonly original: Original
  readonly reading: Reading
  /** The `v` of the query. */
  readonly version: string | undefined
  /** The headers that the query asks for. */
  readonly requested: ResponseHeaders | undefined
  /** The `dl` of the query. */
  readonly downloadName: string | undefined
  /** Whether the variant has a watermark. */
  readonly hasWatermark: boolean
  /** The cache lifetime of the bucket, which replaces that of the shard. */
  readonly maxAgeSeconds: number | undefined
}

export type ImageResponse = ApiResponse & Pick<TrafficSubject, 'variant'>

export function variantResponse(
  responseContext: ResponseContext,
  picture: VariantPicture,
  { negotiates, isInterim }: { readonly negotiates: boolean; readonly isInterim: boolean },
): ImageResponse {
  const { contentType, data, isNew, checksum = crc32(data) } = picture
  if (picture.isPoster === true) checkPoster(responseContext.reading)
  const { photo } = responseContext.original
  const etag = `"${photo.version}-${formatChecksum(checksum)}"`
  const headers = Object.assign(commonHeaders(responseContext, etag), responseContext.requested)
  const { downloadName, hasWatermark } = responseContext
  if (downloadName !== undefined)
    headers['content-disposition'] ??= attachmentNamed(downloadName, contentType)
  if (negotiates) headers['Vary'] = 'Accept'
  if (isInterim) {
    const nowMs = Date.now()
    headers['cache-control'] = cachedUntil(
      headers['cache-control'] ?? '',
      nowMs + interimSeconds * 1000,
      nowMs,
    )
  }
  let conditions = readConditionsOf(responseContext.request.headers)
  // The date is that of the original, so it would also validate a cached variant that has the original's EXIF thumbnail, or
  // another watermark.
  if (conditions['if-modified-since'] !== undefined && (hasWatermark || mayHaveExif(picture)))
    conditions = { ...conditions, 'if-modified-since': undefined }
  const variant = isNew ? 'miss' : 'hit'
  if (isUnchanged(conditions, validatorsOf(photo, etag))) return { status: 304, headers, variant }
  headers['content-type'] = contentType
  if (picture.frames !== undefined) headers['x-backpack-frames'] = picture.frames
  headers['x-backpack-size'] = isNew ? 'made' : 'kept'
  return { status: 200, headers, body: data, variant }
}

/** The only response with bytes or headers of the original. Undefined if it was replaced or deleted meanwhile. */
export async function originalResponse(
  responseContext: ResponseContext,
  overrides: ResponseHeaders = {},
): Promise<ApiResponse | undefined> {
  const { request, original } = responseContext
  const { photo } = original
  const validators = validatorsOf(photo, s3EtagOf(photo))
  const common = Object.assign(commonHeaders(responseContext, validators.etag), responseContext.requested)
  if (isUnchanged(readConditionsOf(request.headers), validators)) return { status: 304, headers: common }
  const headers: ResponseHeaders = {
    ...photo.headers,
    ...common,
    'content-type': photo.contentType,
    'accept-ranges': 'bytes',
    ...overrides,
  }
  const { downloadName } = responseContext
  if (downloadName !== undefined && common['content-disposition'] === undefined)
    headers['content-disposition'] = attachmentOfOriginal(
      downloadName,
      photo.contentType,
      headers['content-disposition'],
    )
  const policy = documentPolicyFor(photo.contentType)
  if (policy !== undefined) headers[documentPolicyHeader] = policy
  if (request.method === 'HEAD') return { status: 200, headers, sizeBytes: photo.sizeBytes }
  const requested = allowsRange(request.headers.get('if-range'), validators.etag, 'lenient')
    ? parseRange(request.headers.get('range'))
    : undefined
  const range = requested && requireRange(requested, photo.sizeBytes)
  const body = await original.open(range)
  if (body === undefined || range === undefined)
    return body && { status: 200, headers, body, sizeBytes: photo.sizeBytes }
  headers['content-range'] = formatContentRange(range, photo.sizeBytes)
  return { status: 206, headers, body, sizeBytes: range.end - range.start + 1 }
}

function validatorsOf(photo: Photo, etag: string): Validators {
  return { etag, modifiedAtMs: s3ModifiedAtMs(photo), writtenAtMs: photo.modifiedAtMs }
}

/** Throws PRECONDITION_FAILED. */
function isUnchanged(conditions: ReadConditions, validators: Validators): boolean {
  const outcome = evaluateConditions(conditions, validators, 'lenient')
  if (outcome !== 'failed') return outcome === 'unchanged'
  throw new ClusterError(
    'PRECONDITION_FAILED',
    'At least one of the pre-conditions you specified did not hold',
  )
}

/** A variant may be cached as long as its original. */
function commonHeaders(
  { original: { photo, shard }, reading: { isPersonal, linkEnd }, version, maxAgeSeconds }: ResponseContext,
  etag: Photo['etag'],
): ResponseHeaders {
  const { expiresAtMs, headers: { 'cache-control': own, expires: ownExpires } = {} } = photo
  const headers: ResponseHeaders = {
    // addCacheHeaders() takes the version from it.
    etag: photo.etag,
    'last-modified': new Date(s3ModifiedAtMs(photo)).toUTCString(),
    'x-backpack-version': photo.version,
  }
  if (isPersonal) return Object.assign(headers, { etag, 'cache-control': cacheControlOfLink(photo, linkEnd) })
  if (ownExpires !== undefined) headers['expires'] = ownExpires
  if (expiresAtMs !== undefined) headers['x-backpack-expires-at'] = new Date(expiresAtMs).toUTCString()
  const lifetime = { version, maxAgeSeconds: maxAgeSeconds ?? shard.maxAgeSeconds }
  addCacheHeaders({ getHeader: () => undefined }, headers, {
    status: 200,
    lifetime,
    caching: { own, ownExpires, expiresAtMs },
  })
  headers['etag'] = etag
  return headers
}

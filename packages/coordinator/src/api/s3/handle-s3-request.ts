// Handles every S3 request: target → signature → operation → permission → response. Errors are converted to XML documents here.
import { codeOf, detailOf, meaningOf, missingCacheControl, uncached } from '@backpack/protocol'
import { logFailure } from '@backpack/system'
import { randomBytes } from 'node:crypto'
import type { CoordinatorContext } from '../../core/context.js'
import { addCorsHeaders, preflightResponse, refuseForeignPage } from '../auth/cors.js'
import { readClaim } from '../auth/sigv4-claim.js'
import { noSuchBucket } from '../auth/bucket-rights.js'
import { Signature } from '../auth/sigv4.js'
import { hasBody, refuseBody } from './body/unexpected-body.js'
import { allowedBucket, type Call } from './operations/call.js'
import { checkVersionId } from './operations/conditions.js'
import { getObject } from './operations/get-object.js'
import { checkWriteHeaders, refuseObjectLock, withHeadersOfLink } from './request-headers.js'
import { checkBody, requirePathStyle, routeOf } from './routes.js'
import type { ResponseHeaders, ApiResponse, ApiRequest } from '../common/messages.js'
import { asApiError, type ApiError, apiStatuses } from '../common/api-error.js'
import { bucketOfHost, invalidUri, parseTarget, type Target } from '../common/target.js'
import { errorDocument, xmlType } from './wire/write-xml.js'

const idPrefix = randomBytes(4).toString('hex')
let requests = 0

/**
 * Never rejects. The caller reads a stream in the response to its end, or destroys it. A `rejection` is sent without further
 * processing.
 */
export async function handleS3Request(
  context: CoordinatorContext,
  request: ApiRequest,
  rejection?: ApiError,
): Promise<ApiResponse> {
  const requestId = idPrefix + (++requests).toString(16)
  const { snapshot } = context.watch
  let target: Target | undefined
  let response: ApiResponse
  try {
    target = parseTarget(request.target, bucketOfHost(snapshot, request.headers.get('host')))
    if (rejection !== undefined) throw rejection
    response = await operate(context, request, target)
  } catch (thrown) {
    // The query is left out: it may have a signature.
    if (meaningOf(thrown).status >= 500)
      logFailure(
        context.log,
        thrown,
        { method: request.method, target: target?.rawPath, requestId },
        'request failed',
      )
    const isAnonymous =
      !request.headers.has('authorization') && target?.query.has('X-Amz-Signature') === false
    response = errorResponseOf(thrown, { requestId, resource: target?.rawPath ?? '', isAnonymous })
  }
  const { status, headers, body, sizeBytes } = response
  const isObject = headers['ETag'] !== undefined
  // An object determines its own cache lifetime.
  if (!isObject) headers['Cache-Control'] ??= uncached
  headers['X-Content-Type-Options'] = 'nosniff'
  headers['x-amz-request-id'] = requestId
  addCorsHeaders(headers, snapshot.buckets.get(target?.bucket ?? '')?.cors ?? [], request)
  // It comes last: node:http changes the bytes of a Content-Disposition that follows it.
  if (status !== 204 && status !== 304)
    headers['Content-Length'] = String(sizeBytes ?? (Buffer.isBuffer(body) ? body.length : 0))
  context.served.countPhotoAnswer(request.method, status, isObject)
  return request.method === 'HEAD' ? { status, headers } : response
}

async function operate(context: CoordinatorContext, sent: ApiRequest, target: Target): Promise<ApiResponse> {
  const { method, headers } = sent
  const cors = context.watch.snapshot.buckets.get(target.bucket)?.cors
  if (method === 'OPTIONS') {
    if (cors === undefined) throw noSuchBucket(target.bucket)
    if (hasBody(sent)) await refuseBody(sent)
    return preflightResponse(cors, headers)
  }
  const claim = readClaim(headers, target, Date.now())
  const signature = claim && new Signature(claim, sent, target)
  const [operation, right] = routeOf(method, target)
  // Third parties append arbitrary parameters to the URL of a public photo.
  if (target.isQueryMalformed && (claim !== undefined || operation !== getObject)) throw invalidUri()
  const request = claim?.isLink === true ? withHeadersOfLink(sent, target) : sent
  requirePathStyle(request, target)
  if (hasBody(request)) await checkBody(operation, request)
  const call: Call = { context, request, target, signature, right }
  if (right !== undefined) allowedBucket(call)
  if (method !== 'GET' && method !== 'HEAD') {
    // CORS rules apply to objects. A page that they allow to upload may not change the rules.
    refuseForeignPage(right === 'write' ? (cors ?? []) : [], request)
    checkWriteHeaders(request)
  }
  refuseObjectLock(sent, target)
  checkVersionId(target.query.get('versionId') || undefined)
  return await operation(call)
}

function errorResponseOf(
  thrown: unknown,
  { requestId, resource, isAnonymous }: { requestId: string; resource: string; isAnonymous: boolean },
): ApiResponse {
  const { apiCode, message, fields } = asApiError(thrown)
  const status = apiStatuses[apiCode]
  const headers: ResponseHeaders = { 'Content-Type': xmlType }
  if (apiCode === 'NoSuchKey' && isAnonymous) headers['Cache-Control'] = missingCacheControl
  if (status === 405) headers['Allow'] = resource === '/' ? 'GET, HEAD' : 'GET, HEAD, PUT, DELETE, OPTIONS'
  if (status === 503) headers['Retry-After'] = String(meaningOf(thrown).retryAfterSeconds ?? 1)
  if (codeOf(thrown) === 'RANGE_INVALID')
    headers['Content-Range'] = `bytes */${Number(detailOf(thrown, 'sizeBytes'))}`
  const document = errorDocument({
    Code: apiCode,
    Message: message,
    ...fields,
    Resource: resource,
    RequestId: requestId,
  })
  return { status, headers, body: Buffer.from(document) }
}

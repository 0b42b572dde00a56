// Handles every S3 request: target → signature → operation → permission → response. Errors are converted to XML documents here.
import {
  codeOf,
  detailOf,
  meaningOf,
  missingCacheControl,
  scanArchiveType,
  uncached,
} from '@backpack/protocol'
import { logFailure } from '@backpack/system'
import { randomBytes } from 'node:crypto'
import { type Core, kindOfMethod, type RequestKind, requireWaiting } from '../../core/index.js'
import { checkedAgain, ifAuthorized } from '../auth/authorize-again.js'
import { noSuchBucket, readingRight } from '../auth/bucket-rights.js'
import { addCorsHeaders, preflightResponse, refuseForeignPage } from '../auth/cors.js'
import { isForeignAuthorization, type Signature } from '../auth/signature.js'
import { noteSigningTime } from '../auth/signing-time.js'
import { isLinkV2, readLinkV2, signedHeaderV2 } from '../auth/sigv2.js'
import { readClaim, SignatureV4 } from '../auth/sigv4.js'
import { asApiError, apiStatuses, ApiError, noSuchKey } from '../common/api-error.js'
import { countedStatus, isDropped } from '../common/count-traffic.js'
import type { RequestHead } from '../common/fast-path.js'
import { type ResponseHeaders, type ApiResponse, type ApiRequest, asHeaderValue } from '../common/messages.js'
import { normalTarget } from '../common/normal-target.js'
import { checkProtection, encryptionHeader } from '../common/protection.js'
import { bucketOfHost, invalidUri, parseTarget, type Target } from '../common/target.js'
import { checksumOfNothing, crc32Header } from './body/checksums.js'
import { hasBody, refuseBody, checkBucketConfiguration, pathStyleRequired } from './body/unexpected-body.js'
import { senderOf } from '../auth/client-actor.js'
import { allowedBucket, type Call } from './call.js'
import { checkWriteHeaders, refuseUnusedConditions } from './check-headers.js'
import { createBucket } from './operations/buckets.js'
import { checkVersionId, refuseOtherUses } from './operations/conditions.js'
import { copySourceHeader } from './operations/copy-object.js'
import { getObject } from './operations/get-object.js'
import { bodyOfPending, type PendingResponse } from './keep-alive.js'
import { LoggedCall } from './logged-call.js'
import { refuseMinioHeader, refuseMinioPath } from './minio-extensions.js'
import { operationNameOf } from './operation-name.js'
import { isSubresource, type Route, routeOf } from './routes.js'
import { errorDocument, xmlType } from './xml.js'

/** Some SDKs name the operation in the parameter `x-id`. */
const objectOperation = /^(?:Put|Get|Copy|Delete)Object$/

const movedHeader =
  /^(?:content-md5$|x-amz-(?!(?:algorithm|credential|date|expires|signedheaders|signature|content-sha256)$))/i

const foreignAuthorizationAdvice =
  'The Authorization header is not an S3 signature, and was ignored. If the client signed the request, a proxy has replaced the header.'

const idPrefix = randomBytes(4).toString('hex')
let requests = 0

/**
 * Never rejects. The caller reads a stream in the response to its end, or destroys it. A `rejection` is sent without further
 * processing.
 */
export async function handleS3Request(
  core: Core,
  request: ApiRequest,
  rejection?: ApiError,
): Promise<ApiResponse> {
  const requestId = idPrefix + (++requests).toString(16)
  const snapshot = core.snapshot()
  const logged = core.requestLog && new LoggedCall(core.requestLog, request, snapshot)
  let target: Target | undefined
  let response: PendingResponse
  try {
    target = targetOf(core, request)
    if (logged !== undefined) {
      logged.target = target
      logged.operation = operationNameOf(request, target)
    }
    if (rejection !== undefined) throw rejection
    response = await operate(core, request, target, logged)
    const kind = kindOf(request, target)
    core.served.outcomes.noteStatus(kind, response.status)
    noteSigningTime(core, { request, target, kind, error: undefined })
  } catch (thrown) {
    response = responseToFailure(thrown, { core, request, target, requestId })
  }
  const pending = response.pending?.catch((thrown: unknown) =>
    responseToFailure(thrown, { core, request, target, requestId }),
  )
  const { status, headers, body, sizeBytes } = response
  const subject = { bucket: target?.bucket ?? '' }
  if (pending === undefined) logged?.write(status)
  void pending?.then((result) => {
    logged?.write(result.status)
    core.served.traffic.countError(subject.bucket, countedStatus(request, result))
  })
  const isObject = headers['ETag'] !== undefined
  // An object determines its own cache lifetime.
  if (!isObject) headers['Cache-Control'] ??= uncached
  headers['X-Content-Type-Options'] = 'nosniff'
  headers['x-amz-request-id'] = requestId
  addCorsHeaders(headers, snapshot.buckets.get(target?.bucket ?? '')?.cors ?? [], request)
  // It comes last: node:http changes the bytes of a Content-Disposition that follows it.
  const isChunked = pending !== undefined || (headers['Content-Type'] === scanArchiveType && !isObject)
  if (status !== 204 && status !== 304 && !isChunked)
    headers['Content-Length'] = String(sizeBytes ?? (Buffer.isBuffer(body) ? body.length : 0))
  core.served.countPhotoResponse(request.method, countedStatus(request, response), isObject)
  if (pending !== undefined)
    return { status, headers, body: bodyOfPending(pending, core.limits.copySpaceEveryMs), subject }
  const sent = request.method === 'HEAD' ? undefined : body
  return { status, headers, body: sent, subject, isDropped: response.isDropped }
}

/** Whether this is a PutObject or an UploadPart that its sender may make. handleS3Request() checks it again, and reports why not. */
export function mayUpload(core: Core, head: RequestHead): boolean {
  try {
    const target = targetOf(core, head)
    const [, right, body, use] = routeOf(head.method, target)
    if (body !== 'upload') return false
    allowedBucket({ core, target, signature: signatureOf(head, target), right, use })
    return true
  } catch {
    return false
  }
}

function targetOf(core: Core, { target, headers }: RequestHead): Target {
  return normalTarget(core.snapshot(), parseTarget(target, bucketOfHost(core, headers.get('host'))))
}

async function operate(
  core: Core,
  sent: ApiRequest,
  target: Target,
  logged: LoggedCall | undefined,
): Promise<ApiResponse> {
  const { method, headers } = sent
  if (method === 'OPTIONS') {
    const cors = core.snapshot().buckets.get(target.bucket)?.cors
    if (cors === undefined) throw noSuchBucket(target.bucket)
    if (hasBody(sent)) await refuseBody(sent)
    return preflightResponse(cors, headers)
  }
  const signature = signatureOf(sent, target)
  if (logged !== undefined) logged.signature = signature
  refuseMinioPath(core.snapshot(), target)
  const route = routeOf(method, target)
  const [operation, needed, body, use] = route
  const right = needed === 'getObject' ? readingRight(core.snapshot(), signature, target) : needed
  // Third parties append arbitrary parameters to the URL of a public photo.
  if (target.isQueryMalformed && (signature !== undefined || operation !== getObject)) throw invalidUri()
  const request = signature?.claim.isLink === true ? withHeadersOfLink(sent, signature, target) : sent
  requirePathStyle(request, target)
  const call: Call = { core, request, target, signature, right, use, logged }
  // A form names its sender and its key in its body, so it is checked later, as the PutObject that it becomes.
  if (body === 'form') return await operation(call, perform)
  if (hasBody(request)) await checkBody(route, request)
  try {
    return await perform(call, route)
  } catch (error) {
    if (operation === getObject) await reportListableAsMissing(call, error)
    // ACLs have replaced the public grant during the read. Its result may have been a private object, so the read is repeated.
    if (right !== 'getObject' || readingRight(core.snapshot(), signature, target) === right) throw error
    return await perform({ ...call, right: 'getPublicObject' }, route)
  }
}

/** As at Amazon, a stranger who may list a bucket learns that a key is missing, even if its objects are private. */
async function reportListableAsMissing({ core, signature, target }: Call, error: unknown): Promise<void> {
  if (signature !== undefined || !(error instanceof ApiError) || error.apiCode !== 'AccessDenied') return
  const isListable = () =>
    core.snapshot().buckets.get(target.bucket)?.publicAccess?.listings.includes('*') === true
  if (isListable() && (await core.bucket(target.bucket).head(target.key)) === undefined && isListable())
    throw noSuchKey(target.key)
}

async function perform(
  call: Call,
  [operation] = routeOf(call.request.method, call.target),
): Promise<ApiResponse> {
  const { core, request, target, right } = call
  const { method } = request
  if (right !== undefined) allowedBucket(call)
  if (method !== 'GET' && method !== 'HEAD') {
    // CORS rules apply to objects. A page that they allow to upload may not change the rules.
    const cors = right === 'write' ? core.snapshot().buckets.get(target.bucket)?.cors : undefined
    refuseForeignPage(cors ?? [], request)
    checkWriteHeaders(call)
    if (call.use === 'create') refuseOtherUses(call)
    // For objects, the core checks this just before it writes.
    if (right !== 'write') await requireWaiting(request.requester)
  }
  checkProtection(core, request, target)
  refuseUnusedConditions(request, operation)
  refuseMinioHeader(request)
  checkVersionId(target.query.get('versionId') || undefined)
  if (right === undefined) return await operation(call, perform)
  const authorize = checkedAgain(core, () => allowedBucket(call))
  if (method === 'GET' || method === 'HEAD') {
    try {
      return ifAuthorized(await operation(call, perform), authorize)
    } catch (error) {
      // An error also tells something, such as that a name does not exist.
      authorize()
      throw error
    }
  }
  if (right === 'write' && request.requester !== undefined) {
    // V8 would put a function that is assigned directly to a property into its old generation, and the whole request would follow.
    const keyOf = () =>
      senderOf(core.snapshot(), call.signature, core.snapshot().buckets.get(target.bucket)?.access).key
    request.requester.authorize = authorize
    request.requester.keyOf = keyOf
  }
  const response = await operation(call, perform)
  // checkProtection() has accepted it, so the disks are encrypted.
  if (request.headers.get(encryptionHeader) === 'AES256') response.headers[encryptionHeader] = 'AES256'
  return response
}

/** Undefined for an anonymous request. Throws ApiError. */
function signatureOf(request: RequestHead, target: Target): Signature | undefined {
  const nowMs = Date.now()
  if (isLinkV2(target)) return readLinkV2(request, target, { nowMs, isSubresource })
  const claim = readClaim(request.headers, target, nowMs)
  return claim && new SignatureV4(claim, request, target)
}

interface FailedRequest {
  readonly core: Core
  readonly request: ApiRequest
  readonly target: Target | undefined
  readonly requestId: string
}

function kindOf({ method }: ApiRequest, target: Target | undefined): RequestKind {
  return method === 'GET' && target?.key === '' ? 'listings' : kindOfMethod(method)
}

/** Counts and logs the error unless the client is to blame. */
function responseToFailure(
  thrown: unknown,
  { core, request, target, requestId }: FailedRequest,
): ApiResponse {
  const kind = kindOf(request, target)
  core.served.outcomes.noteError(kind, thrown)
  if (!isDropped(request, thrown)) core.served.imageProblems.noteError(thrown)
  if (target !== undefined) noteSigningTime(core, { request, target, kind, error: thrown })
  // The query is left out: it may have a signature.
  if (meaningOf(thrown).status >= 500)
    logFailure(
      core.log,
      thrown,
      { method: request.method, target: target?.rawPath, requestId },
      'request failed',
    )
  const isAnonymous =
    !request.headers.has('authorization') &&
    target?.query.has('X-Amz-Signature') === false &&
    !isLinkV2(target)
  const isDenied = thrown instanceof ApiError && thrown.apiCode === 'AccessDenied'
  const error =
    isDenied && isForeignAuthorization(request.headers.get('authorization'))
      ? new ApiError('AccessDenied', `${foreignAuthorizationAdvice} ${thrown.message}`, thrown.fields)
      : thrown
  const response = errorResponseOf(error, { requestId, resource: target?.rawPath ?? '', isAnonymous })
  return { ...response, isDropped: isDropped(request, thrown) }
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

/** Throws InvalidRequest if a request for an object has no key, because its SDK has put the bucket into the host name. */
function requirePathStyle({ headers }: ApiRequest, { key, query }: Target): void {
  if (key === '' && (headers.has(copySourceHeader) || objectOperation.test(query.get('x-id') ?? '')))
    throw pathStyleRequired()
}

/** Rejects with InvalidRequest if the operation would ignore the body of this request. */
async function checkBody([operation, , body]: Route, request: ApiRequest): Promise<void> {
  const isUpload = body === 'upload' && !request.headers.has(copySourceHeader)
  if (operation === createBucket) await checkBucketConfiguration(request)
  else if (!isUpload && body !== 'document') await refuseBody(request)
}

/** SDKs move `x-amz-…` headers into the query of a link. Returns the request with these among its headers. */
function withHeadersOfLink(request: ApiRequest, signature: Signature, target: Target): ApiRequest {
  const signed = signature instanceof SignatureV4 ? signature.headers : request.headers
  let headers: Map<string, string> | undefined
  const moved = isLinkV2(target) ? signedHeaderV2 : movedHeader
  for (const [parameter, value] of target.query) {
    if (!moved.test(parameter)) continue
    const name = parameter.toLowerCase()
    if (name === crc32Header && value === checksumOfNothing) continue
    headers ??= new Map(signed)
    headers.set(name, asHeaderValue(value))
  }
  return (headers ?? signed) === request.headers ? request : { ...request, headers: headers ?? signed }
}

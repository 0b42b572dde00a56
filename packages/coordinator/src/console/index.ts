// Serves the console and the routes below /-/ui/, for what S3 has no operation. The console signs these requests like its S3
// requests. There is no cookie and no session on the server, so a browser adds no credentials to the requests of other pages.
// The listener refuses their writes, which protects a server without keys.
import { CliError } from '@backpack/command-line'
import { uncached } from '@backpack/protocol'
import { logFailure, parseJson } from '@backpack/system'
import { hash } from 'node:crypto'
import { Readable } from 'node:stream'
import { type Core, type LoggedRequest, requireWaiting } from '../core/index.js'
import { checkedAgain, ifAuthorized } from '../api/auth/authorize-again.js'
import { denialOf, verifiedAnywhere } from '../api/auth/bucket-rights.js'
import { senderOf } from '../api/auth/client-actor.js'
import { anyLimitedKeyOf } from '../api/auth/key-limits.js'
import { readClaim, SignatureV4 } from '../api/auth/sigv4.js'
import type { ConsoleContext } from '../api/combined/server-pages.js'
import { ApiError, apiStatuses, asApiError } from '../api/common/api-error.js'
import type { ApiRequest, ApiResponse } from '../api/common/messages.js'
import { invalidUri, parseTarget } from '../api/common/target.js'
import { consolePage, describeHealth } from '../api/status/console-page.js'
import { describeSafety } from '../api/status/describe-safety.js'
import { sendArchive } from './archive.js'
import { deleteBatch, moveBatch, setAcls } from './batches.js'
import { changeSetting, describeSession, describeUsage } from './buckets.js'
import { allowedBucket, type ConsoleCall, maySeeHealth, requireAdmin } from './call.js'
import { cancel, generate, planGeneration, showGeneration } from './generation.js'
import { planRewind, proposeRewind, rewind } from './history.js'
import { addKey, grantAccess, listKeys, removeKey } from './keys.js'
import { listLatest } from './latest.js'
import { previewMark } from './marks.js'
import { describeImage, findCopies } from './objects.js'
import { once } from './outcomes.js'
import { describeRules } from './rules.js'
import { describeTraffic } from './traffic.js'
import { listTrash, listVersions, previewVersion, restoreDeleted, restoreVersion } from './trash.js'

const bodyBytesMax = 64 * 1024
/** For the routes whose body names many objects. */
const listBytesMax = 2 * 1024 * 1024
const listRoutes = new Set(['POST delete', 'POST move', 'POST acl', 'POST restore', 'POST archive'])

export const routes = new Map<string, (call: ConsoleCall) => unknown>([
  ['GET session', describeSession],
  ['GET usage', describeUsage],
  ['GET traffic', describeTraffic],
  ['POST setting', changeSetting],
  ['GET keys', listKeys],
  ['POST keys', addKey],
  ['POST revoke', removeKey],
  ['POST grant', grantAccess],
  ['GET mark', previewMark],
  ['GET image', describeImage],
  ['GET copies', findCopies],
  ['POST delete', deleteBatch],
  ['POST move', moveBatch],
  ['POST acl', setAcls],
  ['POST archive', sendArchive],
  ['GET rules', describeRules],
  ['POST latest', listLatest],
  ['POST trash', listTrash],
  ['POST versions', listVersions],
  ['POST preview', previewVersion],
  ['POST restore', restoreDeleted],
  ['POST restore-version', restoreVersion],
  ['POST rewind-time', proposeRewind],
  ['POST rewind-plan', planRewind],
  ['POST rewind', rewind],
  ['GET generation', showGeneration],
  ['POST generation-plan', planGeneration],
  ['POST generation', generate],
  ['POST generation-cancel', cancel],
  ['GET health', forAdmins(describeHealth)],
  ['GET safety', forAdmins(describeSafety)],
])

function forAdmins(describe: (core: Core) => unknown): (call: ConsoleCall) => unknown {
  return (call) => {
    requireAdmin(maySeeHealth(call))
    return describe(call.core)
  }
}

/** Never rejects. */
export async function handleConsoleRequest(
  context: ConsoleContext,
  request: ApiRequest,
): Promise<ApiResponse> {
  const { method } = request
  const { requestLog } = context.core
  const logged = requestLog && describeRequest(context, request)
  const { status, headers, subject, body } = await respond(context, request, logged).catch(
    (thrown: unknown) => errorResponse(context, request, thrown),
  )
  if (logged !== undefined) requestLog?.write({ ...logged, status })
  if (!(body instanceof Readable)) headers['Content-Length'] = String(Buffer.isBuffer(body) ? body.length : 0)
  return { status, headers, subject, body: method === 'HEAD' ? undefined : body }
}

/** `recalled` tells the page that the earlier change has failed, and not its request for the outcome. */
function errorResponse(
  { core }: ConsoleContext,
  { method, target }: ApiRequest,
  thrown: unknown,
  recalled?: true,
): ApiResponse {
  const { apiCode, message } =
    thrown instanceof CliError ? new ApiError('InvalidArgument', thrown.message) : asApiError(thrown)
  const status = apiStatuses[apiCode]
  if (status >= 500) logFailure(core.log, thrown, { method, target: target.split('?')[0] }, 'request failed')
  // The response to a form is shown to the user as it is.
  if (target.startsWith('/-/ui/archive')) return responseOf(status, 'text/plain', message)
  return jsonResponse(status, { error: message, code: apiCode, recalled })
}

/** For the request log. Undefined unless the request is for an object, or may change something. */
function describeRequest(
  { core }: ConsoleContext,
  request: ApiRequest,
): Omit<LoggedRequest, 'status'> | undefined {
  let described: ReturnType<typeof describeRequest>
  try {
    const target = parseTarget(request.target)
    const operation = `${request.method} ${target.path}`
    const bucket = target.query.get('bucket')
    const name = target.query.get('key')
    if (!routes.has(operation.replace('/-/ui/', ''))) return undefined
    if (request.method !== 'POST' && name === undefined) return undefined
    described = { api: 'console', key: null, operation, bucket, name, address: request.client }
    const claim = readClaim(request.headers, target, Date.now())
    return { ...described, ...senderOf(core.snapshot(), claim && new SignatureV4(claim, request, target)) }
  } catch {
    // The target or the signature is malformed, which respond() reports.
    return described
  }
}

async function respond(
  context: ConsoleContext,
  request: ApiRequest,
  logged: ConsoleCall['logged'],
): Promise<ApiResponse> {
  const { method, headers } = request
  const target = parseTarget(request.target)
  if (target.path === '/-/ui' && (method === 'GET' || method === 'HEAD'))
    return consolePage('all', headers.get('accept-encoding'))
  if (target.path === '/-/ui/' && method === 'GET') return { status: 302, headers: { Location: '../ui' } }
  const name = `${method} ${target.path.slice('/-/ui/'.length)}`
  const route = routes.get(name)
  if (route === undefined) throw new ApiError('MethodNotAllowed', 'The console has no such route')
  if (target.isQueryMalformed) throw invalidUri()
  const claim = readClaim(headers, target, Date.now())
  const isForm = route === sendArchive
  if (claim?.isLink === true && !isForm)
    throw new ApiError('AccessDenied', 'The console accepts no presigned links')
  const signature = claim && new SignatureV4(claim, request, target)
  if (anyLimitedKeyOf(context.core.snapshot(), signature) !== undefined)
    throw new ApiError('AccessDenied', 'This key has limits, so it cannot be used in the console')
  const call = {
    ...context,
    request,
    signature,
    query: target.query,
    body: undefined,
    logged,
    passedChecks: new Map<string, () => unknown>(),
  }
  const authorize = checkedAgain(context.core, () => [...call.passedChecks.values()].map((check) => check()))
  if (request.requester !== undefined) {
    request.requester.authorize = authorize
    request.requester.keyOf = () => senderOf(context.core.snapshot(), signature).key
  }
  // Only those who may use the bucket can make the server hold a large body.
  if (listRoutes.has(name)) allowedBucket(call, 'list')
  let body: unknown
  if (method === 'POST') {
    const bytes = await readBody(request, listRoutes.has(name) ? listBytesMax : bodyBytesMax)
    body = isForm
      ? parseBody(
          new URLSearchParams(bytes.toString()).get('selection') ?? '',
          target.query.get('sha256') ?? '',
        )
      : parseBody(bytes, claim?.payloadHash)
    await requireWaiting(request.requester)
  }
  const snapshot = context.core.snapshot()
  if (signature !== undefined && verifiedAnywhere(snapshot, signature) === undefined)
    throw denialOf(snapshot, signature)
  if (isForm) return sendArchive({ ...call, body })
  const outcome = once({ ...call, body }, route)
  if (outcome === undefined)
    return jsonResponse(410, { error: 'The change is unknown here', code: 'OutcomeUnknown' })
  return outcome.then(
    (result) => ifAuthorized(jsonResponse(200, result), authorize),
    (thrown: unknown) =>
      errorResponse(context, request, thrown, headers.has('x-backpack-recall') || undefined),
  )
}

async function readBody({ headers, body }: ApiRequest, bytesMax: number): Promise<Buffer> {
  if (!(Number(headers.get('content-length')) <= bytesMax))
    throw new ApiError('MaxMessageLengthExceeded', `The body needs a Content-Length of at most ${bytesMax}`)
  const parts: Buffer[] = []
  for await (const part of body.parts()) parts.push(Buffer.from(part))
  return Buffer.concat(parts)
}

/** `signedHash` is undefined for an anonymous request. */
function parseBody(json: Buffer | string, signedHash: string | undefined): unknown {
  if (signedHash !== undefined && signedHash !== hash('sha256', json))
    throw new ApiError('XAmzContentSHA256Mismatch', 'The signature must cover the SHA-256 of the body')
  const value = parseJson(json.toString())
  if (typeof value !== 'object' || value === null)
    throw new ApiError('InvalidArgument', 'The body must be a JSON object')
  return value
}

function jsonResponse(status: number, value: unknown): ApiResponse {
  return responseOf(status, 'application/json', JSON.stringify(value ?? null))
}

function responseOf(status: number, type: string, text: string): ApiResponse {
  const headers = {
    'Content-Type': `${type}; charset=utf-8`,
    'Cache-Control': uncached,
    'X-Content-Type-Options': 'nosniff',
  }
  return { status, headers, body: Buffer.from(text) }
}

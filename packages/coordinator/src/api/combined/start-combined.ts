// Serves S3, variants, health checks, metrics and the console on one port. Everything but S3 and the health checks is
// loaded by its first request.
import type { ListenHandler } from '@backpack/http-server'
import { lazily, within } from '@backpack/system'
import { ClusterError, uncached } from '@backpack/protocol'
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Core } from '../../core/index.js'
import { hasAdminKey, isHealthCheck, requireAdminKey } from '../auth/admin-key.js'
import { isProtected } from '../auth/bucket-rights.js'
import { keylessRefusalOf, type KeylessRules } from '../auth/keyless-guard.js'
import { ApiError } from '../common/api-error.js'
import { type Api, ApiHandler, fastPathWith, type RequestHead } from '../common/fast-path.js'
import { type CombinedListening, type CombinedOptions, openPort } from '../common/open-port.js'
import { sendCode, sendJson, sendThrown, sendWrongMethod } from '../common/responses.js'
import { headersOf, serveHttp } from '../common/serve-http.js'
import { bucketOfHost, parseTarget, type Target } from '../common/target.js'
import { type ImageContext, type ImageService, isImageParameter, openImageService } from '../images/index.js'
import { endpointOf, endScans, handleS3Request, isObjectRead, s3Api, xmlForm } from '../s3/index.js'
import type { PagesContext, ServerPages, StatusPath } from './server-pages.js'
import { StopNotice } from './stop-notice.js'

export interface CombinedParts {
  readonly openImages: () => Promise<ImageContext>
  /** Called when the image service has been opened. */
  readonly onImages?: (service: ImageService) => void
  readonly openPages: (context: PagesContext) => ServerPages
}

/** A `Target` stands for a resized image. */
type Route = 's3' | 'status' | 'console' | Target

/** Matches unless a target has no query, or only that of a presigned link. Those need not be parsed here. */
const otherParameter = /[?&](?!X-Amz-|x-id=)/

/** None of them changes anything, because the port shares its origin with uploaded files. */
const statusPaths: ReadonlySet<string> = new Set(['/-/live', '/-/ready', '/-/metrics', '/-/cluster'])

const alarmsWaitMs = 500
const steppingWaitMs = 3_000

/** `mc ready` and the probes of deployments that were set up for MinIO request these. */
const minioHealthCheck = /^\/minio\/health\/(live|ready|cluster(?:\/read)?)(?:\?|$)/

/** Everything but the port. A parent of workers needs no more. */
export function prepareCombined(
  core: Core,
  { openImages, onImages, openPages }: CombinedParts,
  { localClientsOnly = false, strictImages = false }: Partial<CombinedOptions>,
) {
  const keylessRules = { localClientsOnly, s3Domains: core.s3Domains }
  let opened: ImageService | undefined
  const imageService = lazily(async () => {
    opened = await openImageService(core, await openImages(), { strict: strictImages })
    onImages?.(opened)
    return opened
  })
  const pages = openPages({ core, keylessRules, images: imageService })
  return { keylessRules, imageService, openedImages: () => opened, pages }
}

/** Resolves when the port is open. Rejects with the error of listen(2), or with INVALID_OPTIONS for an unusable certificate. */
export async function startCombined(
  core: Core,
  parts: CombinedParts,
  options: CombinedOptions,
): Promise<CombinedListening> {
  const { host, port, tls, fastLane = true } = options
  const { log } = core
  const { keylessRules, imageService, openedImages, pages } = prepareCombined(core, parts, options)
  const { s3Endpoints } = core.served
  const s3 = s3Api(core)
  const stopNotice = new StopNotice(core.limits.drainMs)
  let endpoint = ''
  core.served.servesVariants = true

  /** Undefined for a client that may not read /-/cluster. A health check must not fail because the parent of a worker is busy. */
  async function alarmCodesFor(request: IncomingMessage): Promise<readonly string[] | undefined> {
    const mayRead = isProtected(core.snapshot())
      ? hasAdminKey(core, request)
      : keylessRefusalOf(keylessRules, headersOf(request)) === undefined
    return mayRead ? within(alarmsWaitMs, pages.alarmCodes()).catch(() => undefined) : undefined
  }

  async function isReady(): Promise<boolean> {
    const isMember = core.tree.machine !== undefined
    const stepping = isMember ? within(steppingWaitMs, pages.isSteppingBack()).catch(() => false) : undefined
    return (await core.status.readiness.isReady()) && (await stepping) !== true
  }

  async function serveStatus(response: ServerResponse, isDraining: () => boolean): Promise<void> {
    const { method, url = '', headers } = response.req
    const healthCheck = healthCheckOf(core, url, headers.host)
    const path = healthCheck ?? url.split('?', 1)[0] ?? ''
    if (healthCheck === undefined && isProtected(core.snapshot()) && !requireAdminKey(core, response)) return
    response.setHeader('Cache-Control', uncached)
    if (!statusPaths.has(path))
      return sendCode(response, 'NOT_FOUND', `This port has /-/ui, ${[...statusPaths].join(', ')}`)
    if (method !== 'GET' && method !== 'HEAD') return sendWrongMethod(response, 'GET, HEAD')
    if (path === '/-/live') return sendJson(response, 200, { live: true })
    if (path === '/-/ready') {
      const stoppingStatus = stopNotice.noteCheck(url)
      const ready = !isDraining() && (await isReady()) && !isDraining()
      const alarms = await alarmCodesFor(response.req)
      if (ready && stopNotice.isStopping)
        return sendJson(response, stoppingStatus, { ready: false, alarms }, { 'Retry-After': '1' })
      const waitsFor = ready ? [] : core.status.readiness.waitsFor
      return sendJson(
        response,
        ready ? 200 : 503,
        { ready, alarms, ...(waitsFor.length > 0 && { waitsFor }) },
        ready ? {} : { 'Retry-After': '1' },
      )
    }
    try {
      const { contentType, text } = await pages.renderStatus(path as StatusPath)
      response
        .writeHead(200, { 'Content-Type': contentType, 'Content-Length': Buffer.byteLength(text) })
        .end(text)
    } catch (error) {
      sendThrown(response, error, log)
    }
    core.served.responses.add(method, response.statusCode)
  }

  const handler: ListenHandler = async (request, response, listener) => {
    const head = headOf(request)
    const api = apiOf(core, head)
    const refusal = refusalOf(core, keylessRules, head)
    if (refusal !== undefined) {
      if (api === 'status' || api === 'console')
        return sendThrown(response, new ClusterError('ACCESS_DENIED', refusal), log)
      const denial = new ApiError('AccessDenied', refusal)
      return serveHttp(core, response, (sent) => handleS3Request(core, sent, denial))
    }
    if (api === 's3') return serveHttp(core, response, s3.respond)
    if (api === 'status') return serveStatus(response, () => listener.isDraining)
    if (api === 'console') return serveHttp(core, response, (sent) => pages.respondForConsole(sent))
    return (await imageService()).serve(response, api)
  }

  function route(head: RequestHead, hasBody: boolean): Api | undefined {
    const api = apiOf(core, head)
    if (api === 'status' || api === 'console' || refusalOf(core, keylessRules, head) !== undefined)
      return undefined
    if (api === 's3') return s3
    if (hasBody) return undefined
    // Until the service has opened, node:http takes the requests, and reports a failure to open it.
    const service = openedImages()
    return service && { respond: (request) => service.respond(request, api) }
  }

  const listening = await openPort(core, handler, {
    host,
    port,
    tls: tls && { files: () => tls, watchesFiles: true },
    rules: { ...xmlForm, judgesWrites: (request) => apiOf(core, headOf(request)) === 's3' },
    fastPath: fastLane ? fastPathWith(core, (fastPath) => new ApiHandler(fastPath, route)) : undefined,
    beforeDrain: (listener) => stopNotice.waitForProxies(listener),
    whileStopping() {
      openedImages()?.releaseWaiting()
      endScans(core)
    },
    onDrain: () => s3Endpoints.delete(endpoint),
  })
  endpoint = endpointOf(host, listening)
  // Error messages name the first endpoint.
  const endpoints = [endpoint, ...s3Endpoints]
  s3Endpoints.clear()
  for (const each of endpoints) s3Endpoints.add(each)
  return { ...listening, setupCode: pages.setupCode }
}

function headOf(request: IncomingMessage): RequestHead {
  return { method: request.method ?? '', target: request.url ?? '', headers: headersOf(request) }
}

/** Decides which API a request is for. */
function apiOf(core: Core, { method, target, headers }: RequestHead): Route {
  const host = headers.get('host')
  if (healthCheckOf(core, target, host) !== undefined) return 'status'
  // No bucket can have the name `-`, but a key can begin with it.
  if (target.startsWith('/-/') && bucketOfHost(core, host) === undefined)
    return /^\/-\/ui(?:[/?]|$)/.test(target) ? 'console' : 'status'
  if ((method !== 'GET' && method !== 'HEAD') || !otherParameter.test(target)) return 's3'
  try {
    const parsed = parseTarget(target, bucketOfHost(core, host))
    const isResized = parsed.parameters.some(([name]) => isImageParameter(name))
    // Only the S3 API can report that there is no such version.
    const isCurrent = ['', 'null'].includes(parsed.query.get('versionId') ?? '')
    return isResized &&
      isCurrent &&
      core.snapshot().buckets.has(parsed.bucket) &&
      isObjectRead(method, parsed)
      ? parsed
      : 's3'
  } catch (error) {
    if (error instanceof ApiError) return 's3'
    throw error
  }
}

/** Why the request is refused, if it is for something that needs no key. */
function refusalOf(core: Core, rules: KeylessRules, { target, headers }: RequestHead): string | undefined {
  const refusal = keylessRefusalOf(rules, headers)
  const host = headers.get('host')
  if (refusal === undefined || healthCheckOf(core, target, host) !== undefined) return undefined
  const snapshot = core.snapshot()
  if (!isProtected(snapshot)) return refusal
  try {
    const [path = ''] = target.split('?', 1)
    const { bucket } = parseTarget(path, bucketOfHost(core, host))
    return snapshot.buckets.get(bucket)?.access === 'open' ? refusal : undefined
  } catch (error) {
    if (error instanceof ApiError) return undefined
    throw error
  }
}

/** The path of the health check that a request is for. MinIO's paths count unless they name an object. */
function healthCheckOf(core: Core, target: string, host: string | undefined): string | undefined {
  const minio = minioHealthCheck.exec(target)?.[1]
  if ((minio === undefined && !isHealthCheck(target)) || bucketOfHost(core, host) !== undefined)
    return undefined
  if (minio === undefined) return target.split('?', 1)[0]
  if (core.snapshot().buckets.has('minio')) return undefined
  return minio === 'live' ? '/-/live' : '/-/ready'
}

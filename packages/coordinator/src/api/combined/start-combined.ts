// Serves S3, resized images, health checks, metrics and the status page on one port. Everything but S3 and the health checks is
// loaded by its first request.
import type { ListenHandler } from '@backpack/http-server'
import { ClusterError, uncached } from '@backpack/protocol'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { sendCode, sendJson, sendThrown } from '../common/responses.js'
import { type CombinedListening, type CombinedOptions, openPort } from '../common/open-port.js'
import type { CoordinatorContext } from '../../core/context.js'
import { handleS3Request } from '../s3/handle-s3-request.js'
import { S3FastPath } from '../s3/s3-fast-path.js'
import { serveHttp } from '../common/serve-http.js'
import { endpointOf, xmlForm } from '../s3/start-s3.js'
import type { FastPathHead } from '../s3/wire/fast-path-head.js'
import { ApiError } from '../common/api-error.js'
import { isHealthCheck, requireAdminKey } from '../auth/admin-key.js'
import { foreignHostAdvice } from '../auth/foreign-host.js'
import type { Readiness } from '../../core/status/readiness.js'
import type { StatusRoutes } from '../status/status-routes.js'
import { apiOf, isProtected, isRebindable, type RequestLine } from './route-request.js'
import { type ImageContext, type ImageService, openImageService } from '../images/index.js'

/** None of them changes anything, because the port shares its origin with uploaded files. */
const statusPaths: ReadonlySet<string> = new Set(['/-/live', '/-/ready', '/-/metrics', '/-/ui', '/-/cluster'])

export interface CombinedContext {
  readonly readiness: Readiness
  readonly openImages: () => Promise<ImageContext>
}

/** Resolves when the port is open. Rejects with the error of listen(2), or with INVALID_OPTIONS for an unusable certificate. */
export async function startCombined(
  context: CoordinatorContext,
  { readiness, openImages }: CombinedContext,
  { host, port, tls, fastLane = true }: CombinedOptions,
): Promise<CombinedListening> {
  const { watch, log, s3Endpoints } = context
  let images: Promise<ImageService> | undefined
  let status: Promise<StatusRoutes> | undefined
  let endpoint = ''

  const imageService = () => (images ??= openImages().then((opened) => openImageService(context, opened)))
  const moreMetrics = async () =>
    `\n${(await (await imageService()).renderMetrics({ withProcess: false })).text}`

  async function serveStatus(response: ServerResponse, isDraining: () => boolean): Promise<void> {
    const { method, url = '' } = response.req
    const [path = ''] = url.split('?', 1)
    if (!isHealthCheck(url) && isProtected(watch.snapshot) && !requireAdminKey(watch.snapshot, response))
      return
    response.setHeader('Cache-Control', uncached)
    if (!statusPaths.has(path))
      return sendCode(response, 'NOT_FOUND', `This port has ${[...statusPaths].join(', ')}`)
    if (method !== 'GET' && method !== 'HEAD') {
      response.setHeader('Allow', 'GET, HEAD')
      return sendCode(response, 'METHOD_NOT_ALLOWED', 'This method is not served')
    }
    if (path === '/-/live') return sendJson(response, 200, { live: true })
    if (path === '/-/ready') {
      const ready = !isDraining() && (await readiness.isReady()) && !isDraining()
      return sendJson(response, ready ? 200 : 503, { ready }, ready ? {} : { 'Retry-After': '1' })
    }
    status ??= import('../status/status-routes.js').then(({ openStatusRoutes }) =>
      openStatusRoutes(context, { draining: isDraining, moreMetrics }),
    )
    const routes = await status
    routes.serve(response.req, response)
  }

  const handler: ListenHandler = async (request, response, listener) => {
    const line = lineOf(request)
    const api = apiOf(watch.snapshot, line)
    if (isRebindable(watch.snapshot, line)) {
      if (api === 'status')
        return sendThrown(response, new ClusterError('ACCESS_DENIED', foreignHostAdvice), log)
      const denial = new ApiError('AccessDenied', foreignHostAdvice)
      return serveHttp(context, response, (sent) => handleS3Request(context, sent, denial))
    }
    if (api === 's3') return serveHttp(context, response, (sent) => handleS3Request(context, sent))
    if (api === 'status') return serveStatus(response, () => listener.isDraining)
    return (await imageService()).serve(response, api)
  }

  function isForS3({ method, target, headers }: FastPathHead): boolean {
    const line = { method, target, host: headers.get('host') }
    return apiOf(watch.snapshot, line) === 's3' && !isRebindable(watch.snapshot, line)
  }

  const listening = await openPort(context, handler, {
    host,
    port,
    tls: tls && { files: () => tls, watchesFiles: true },
    rules: { ...xmlForm, judgesWrites: (request) => apiOf(watch.snapshot, lineOf(request)) === 's3' },
    fastPath:
      fastLane && !tls ? (own) => new S3FastPath(context, { ...own, isForS3 }).connections : undefined,
    onDrain: () => s3Endpoints.delete(endpoint),
    onClosed: async () => (await status)?.close(),
  })
  endpoint = endpointOf(host, listening)
  // Error messages name the first endpoint.
  const endpoints = [endpoint, ...s3Endpoints]
  s3Endpoints.clear()
  for (const each of endpoints) s3Endpoints.add(each)
  return listening
}

function lineOf({ method = '', url = '', headers }: IncomingMessage): RequestLine {
  return { method, target: url, host: headers.host }
}

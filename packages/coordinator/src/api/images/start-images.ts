// Serves images on a separate port, because on the plain port the query is part of the name.
import { type ListenHandler } from '@backpack/http-server'
import { uncached } from '@backpack/protocol'
import { findShortage } from '@backpack/system'
import type { ServerResponse } from 'node:http'
import { type Api, ApiHandler, type ApiRouter, fastPathWith } from '../common/fast-path.js'
import { sendJson } from '../common/responses.js'
import { type Listening, type ListenOptions, openPort } from '../common/open-port.js'
import { subdomainOf } from '../common/target.js'
import type { ImageContext } from './open-images.js'
import { ImageService } from './serve/image-service.js'
import { hasAdminKey, requireAdminKey } from '../auth/admin-key.js'
import type { Core } from '../../core/index.js'

/** Resolves when the port is open. Rejects with the error of listen(2), such as EADDRINUSE. */
export function startImages(
  core: Core,
  images: ImageContext,
  { host, port, fastLane = true }: ListenOptions,
): Promise<Listening> {
  const service = new ImageService(core, images)
  core.served.servesVariants = true
  const headers = { 'cache-control': uncached }

  async function sendMetrics(response: ServerResponse): Promise<void> {
    if (core.snapshot().requiresKeys && !requireAdminKey(core, response)) return
    const { contentType, text } = await service.renderMetrics({ withProcess: true })
    const { renderTrafficMetrics } = await import('../status/traffic-metrics.js')
    const traffic = await renderTrafficMetrics(core, { isAdmin: hasAdminKey(core, response.req) })
    response.writeHead(200, { ...headers, 'content-type': contentType }).end(`${text}\n${traffic}`)
  }

  const handler: ListenHandler = async (request, response, { isDraining }) => {
    const { method = '', url } = request
    const isBucketHost = Boolean(subdomainOf(core.s3Domains, request.headers.host))
    const target = (method === 'GET' || method === 'HEAD') && !isBucketHost ? url : undefined
    const ready =
      target === '/-/ready' && !isDraining && core.snapshot().shards.size > 0 && findShortage() === undefined
    if (target === '/-/live') sendJson(response, 200, { live: true }, headers)
    else if (target === '/-/ready') sendJson(response, ready ? 200 : 503, { ready }, headers)
    else if (target === '/-/metrics') await sendMetrics(response)
    else return service.serve(response)
    service.responses.add(method, response.statusCode)
  }
  const api: Api = { respond: (request) => service.respond(request) }
  const route: ApiRouter = ({ method, target }, hasBody) =>
    (method === 'GET' || method === 'HEAD') && !hasBody && !target.startsWith('/-/') ? api : undefined
  const fastPath = fastLane ? fastPathWith(core, (path) => new ApiHandler(path, route)) : undefined
  return openPort(core, handler, { host, port, fastPath, whileStopping: () => service.releaseWaiting() })
}

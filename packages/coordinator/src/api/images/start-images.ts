// Serves images on a separate port, because on the plain port the query is part of the name.
import { type ListenHandler, MetricsRegistry } from '@backpack/http-server'
import { uncached } from '@backpack/protocol'
import type { ServerResponse } from 'node:http'
import { sendJson } from '../common/responses.js'
import { type Listening, type ListenOptions, openPort } from '../common/open-port.js'
import type { ImageContext } from './image-context.js'
import { imageMetricsPrefix, renderImageMetrics } from './serve/image-metrics.js'
import { ImageService } from './serve/image-service.js'
import type { CoordinatorContext } from '../../core/context.js'
import { requireAdminKey } from '../auth/admin-key.js'

/** Resolves when the port is open. Rejects with the error of listen(2), such as EADDRINUSE. */
export function startImages(
  context: CoordinatorContext,
  images: ImageContext,
  { host, port }: ListenOptions,
): Promise<Listening> {
  const { watch } = context
  const service = new ImageService(context, images)
  const headers = { 'cache-control': uncached }
  let metrics: MetricsRegistry | undefined

  async function sendMetrics(response: ServerResponse): Promise<void> {
    if (watch.snapshot.requiresKeys && !requireAdminKey(watch.snapshot, response)) return
    metrics ??= new MetricsRegistry(imageMetricsPrefix)
    const text = await renderImageMetrics(metrics, service)
    response.writeHead(200, { ...headers, 'content-type': metrics.contentType }).end(text)
  }

  const handler: ListenHandler = async ({ method = '', url }, response, { isDraining }) => {
    const target = method === 'GET' || method === 'HEAD' ? url : undefined
    const ready = !isDraining && watch.snapshot.shards.size > 0
    if (target === '/-/live') sendJson(response, 200, { live: true }, headers)
    else if (target === '/-/ready') sendJson(response, ready ? 200 : 503, { ready }, headers)
    else if (target === '/-/metrics') await sendMetrics(response)
    else return service.serve(response)
    service.answers.add(method, response.statusCode)
  }
  return openPort(context, handler, { host, port })
}

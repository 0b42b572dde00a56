// Serves pictures on a port of its own, because on the plain one a query belongs to the name.
import { AnswerCounts, FairShares, makeServer, MetricsRegistry, RequestRules } from '@backpack/http-server'
import { ClusterError, uncached } from '@backpack/protocol'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { type Listening, type ListenOptions, openPort } from '../../http/open-port.js'
import type { CoordinatorParts } from '../../parts.js'
import { serveHttp } from '../../s3/serve-http.js'
import type { S3Answer, S3Request } from '../../s3/wire/messages.js'
import type { ImageParts } from '../image-parts.js'
import { answerImage, refusal } from './answer-image.js'

/** For sizes that wait for slow clients. */
const answersBytesMax = 256 * 1024 ** 2

/** Resolves when the port is open. Rejects with the error of listen(2), such as EADDRINUSE. */
export function startImageServer(
  parts: CoordinatorParts,
  images: ImageParts,
  { host, port }: ListenOptions,
): Promise<Listening> {
  const { limits, watch } = parts
  const rules = new RequestRules(limits)
  const answers = new AnswerCounts()
  const memory = new FairShares({ max: answersBytesMax, spareRatio: limits.spareRatio })
  let metrics: MetricsRegistry | undefined
  let isDraining = false

  async function answer(request: S3Request, response: ServerResponse): Promise<S3Answer> {
    const { method, client } = request
    const target = method === 'GET' || method === 'HEAD' ? request.target : undefined
    const ready = !isDraining && watch.snapshot.shards.size > 0
    if (target === '/-/live') return own(200, '{"live":true}')
    if (target === '/-/ready') return own(ready ? 200 : 503, JSON.stringify({ ready }))
    if (target === '/-/metrics') {
      metrics ??= new MetricsRegistry('backpack_images_')
      metrics.setRequests(answers)
      return own(200, await renderMetrics(metrics, images), metrics.contentType)
    }
    const said = await answerImage(parts, images, { ...request, raw: response.req })
    const bytes = Buffer.isBuffer(said.body) ? said.body.length : 0
    if (bytes <= limits.answerBufferBytesMax || response.destroyed) return said
    if (!memory.take(client, bytes))
      return refusal(
        new ClusterError('COORDINATOR_BUSY', 'Too many pictures wait for their clients: try again'),
        request,
      )
    response.once('close', () => memory.give(client, bytes))
    return said
  }

  async function serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    await serveHttp(parts, response, (sent) => answer(sent, response))
    answers.add(request.method ?? '', response.statusCode)
  }

  const server = makeServer((request, response) => {
    if (isDraining) response.setHeader('Connection', 'close')
    rules.admit(request, response, () => void serve(request, response).catch(() => response.destroy()))
  }, limits)
  rules.watch(server)
  const onDrain = () => {
    isDraining = true
  }
  return openPort(parts, {
    host,
    port,
    server,
    rules,
    lane: undefined,
    onDrain,
    close: () => void server.close(),
  })
}

function own(status: number, text: string, type = 'application/json; charset=utf-8'): S3Answer {
  return { status, headers: { 'content-type': type, 'cache-control': uncached }, body: Buffer.from(text) }
}

function renderMetrics(metrics: MetricsRegistry, { maker: { counts }, pool }: ImageParts): Promise<string> {
  metrics.total('made_total', 'Sizes that were made', counts.made)
  metrics.total('found_total', 'Sizes that a store had kept', counts.found)
  metrics.total('failed_total', 'Sizes that could not be made', counts.failed)
  metrics.set('waiting', 'Pictures that wait for a child process', pool.waiting)
  return metrics.render()
}

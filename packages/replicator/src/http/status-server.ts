// Serves the metrics, the jobs and the health of a replicator over HTTP.
import { listen, type ServerLimits } from '@backpack/http-server'
import { messageOf } from '@backpack/protocol'
import type { DaemonLog, JobStatus } from '@backpack/system'
import type { IncomingMessage, ServerResponse } from 'node:http'

const limits: ServerLimits = {
  headersMs: 10_000,
  keepAliveMs: 72_000,
  stalledMs: 60_000,
  // No request needs a body.
  bodySilenceMs: 10_000,
  bodyBytesPerSecondMin: 4 * 1024,
  bodyWindowMs: 10_000,
  answerBytesPerSecondMin: 1024,
  answerWindowMs: 60_000,
  headerBytesMax: 16 * 1024,
  headersCountMax: 100,
  connectionsMax: 64,
  pipelinedMax: 16,
  begunTogetherMax: 1,
  spareRatio: 0.25,
  checkEveryMs: 1_000,
  drainMs: 1_000,
}

export interface StatusSource {
  readonly metricsType: string
  metrics(): Promise<string>
  jobs(): readonly JobStatus[]
  /** Whether the replicator works on tasks. */
  ready(): boolean
}

export interface StatusServer {
  /** `http://host:port`, without a trailing slash. */
  readonly url: string
  close(): Promise<void>
}

interface StatusResponse {
  readonly status: number
  readonly type: string
  readonly text: string
}

/** Resolves when it listens. Rejects with the error of listen(2), such as EADDRINUSE. */
export async function startStatusServer(
  source: StatusSource,
  { host, port, log }: { host: string; port: number; log: DaemonLog },
): Promise<StatusServer> {
  const { url, drain } = await listen((request, response) => respond(source, request, response), {
    endpoints: [{ host, port }],
    limits,
    log,
  })
  return { url: url.slice(0, -1), close: drain }
}

/** Never rejects. */
async function respond(
  source: StatusSource,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  request.resume()
  const { status, type, text } = await handle(source, request)
  const headers = { 'Content-Type': type, 'Content-Length': Buffer.byteLength(text) }
  if (status === 503) response.setHeader('Retry-After', '1')
  if (status === 405) response.setHeader('Allow', 'GET, HEAD')
  response.writeHead(status, headers).end(text)
}

async function handle(source: StatusSource, { method, url = '/' }: IncomingMessage): Promise<StatusResponse> {
  if (method !== 'GET' && method !== 'HEAD') return json(405, { error: 'This method is not served' })
  switch (url.split('?')[0]) {
    case '/-/live':
      return json(200, { live: true })
    case '/-/ready':
      return json(source.ready() ? 200 : 503, { ready: source.ready() })
    case '/-/jobs':
      return json(200, { jobs: source.jobs() })
    case '/-/metrics':
      try {
        return { status: 200, type: source.metricsType, text: await source.metrics() }
      } catch (error) {
        return json(500, { error: messageOf(error) })
      }
    default:
      return json(404, { error: 'The available routes are /-/metrics, /-/jobs, /-/live and /-/ready' })
  }
}

function json(status: number, value: object): StatusResponse {
  return { status, type: 'application/json', text: JSON.stringify(value) }
}

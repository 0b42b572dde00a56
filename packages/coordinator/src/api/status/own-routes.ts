// What the coordinator reports about itself and the cluster: /stats of 2013, and everything below /-/.
import { makeApp } from '@backpack/http-server'
import { errorResponseOf, uncached } from '@backpack/protocol'
import { problemsOf } from '@backpack/system'
import { checkPlainAccess } from '../auth/plain-access.js'
import { withoutSignature } from '../common/without-signature.js'
import type { FastifyInstance } from 'fastify'
import type { IncomingMessage, Server } from 'node:http'
import * as z from 'zod'
import { statsOf2013 } from '../../core/cluster-stats.js'
import { readClusterPage } from './cluster-page.js'
import { describeCluster } from '../../core/status/cluster-status.js'
import { registerExplainRoute } from './explain-route.js'
import type { CoordinatorContext } from '../../core/context.js'
import type { CoordinatorMetrics } from './metrics.js'
import { parkedTasksFor } from './parked-tasks.js'

export interface AppContext extends CoordinatorContext {
  readonly metrics: Pick<CoordinatorMetrics, 'contentType' | 'render'>
  readonly draining: () => boolean
  /** Whether the server requires keys, and the request has that of an administrator. */
  readonly hasRequiredKey: (request: IncomingMessage) => boolean
}

/** More than 1.6 KB for each id. One with the longest usual name has 1.2 KB. */
const retryBytesMax = 16 * 1024 * 1024
const retrySchema = z.strictObject({ ids: z.array(z.string().min(1)).max(10_000).optional() })

/** Its router never sees the name of a photo. */
export function buildApp(context: AppContext): FastifyInstance<Server> {
  const { log } = context
  const app = makeApp({ exposeHeadRoutes: true })
  app.setErrorHandler((error: Error & { statusCode?: number }, request, reply) => {
    const own = errorResponseOf(error)
    // Errors of fastify itself, such as for an invalid JSON body, have a status but no code of ours.
    const { status, code, headers } =
      own.code === 'INTERNAL' && (error.statusCode ?? 500) < 500
        ? { status: error.statusCode as number, code: 'BAD_REQUEST', headers: {} }
        : own
    if (status >= 500)
      log.error(
        { err: error, method: request.method, target: withoutSignature(request.url ?? '') },
        'request failed',
      )
    return reply
      .code(status)
      .headers(headers)
      .send({ error: status < 500 ? error.message : own.error, code })
  })
  app.setNotFoundHandler((_request, reply) => {
    return reply.code(404).send({ error: 'There is nothing at this reserved target', code: 'NOT_FOUND' })
  })
  registerRoutes(app, context)
  return app
}

function registerRoutes(app: FastifyInstance<Server>, context: AppContext): void {
  const { metrics, queue } = context
  const startedAtMs = performance.now()

  // If there is an admin ACL, only administrators may change anything.
  app.addHook('onRequest', (request, _reply, done) => {
    const reads = request.method === 'GET' || request.method === 'HEAD'
    if (!reads && !context.hasRequiredKey(request.raw))
      checkPlainAccess(context.watch.snapshot.adminAccess, request.raw, 'admin')
    done()
  })

  app.get('/stats', () => statsOf2013(context, startedAtMs))

  app.get('/-/live', () => ({ live: true }))

  app.get('/-/ready', async ({ raw }, reply) => {
    const reasons = await whyNotReady(context)
    if (reasons.length > 0) reply.code(503).header('Retry-After', '1')
    const ready = reasons.length === 0
    if (context.watch.snapshot.requiresKeys && !context.hasRequiredKey(raw)) return reply.send({ ready })
    return reply.send({ ready, reasons, alarms: context.alarms.codes })
  })

  registerExplainRoute(app, context)

  app.get('/-/cluster', () => describeCluster(context))

  app.get('/-/ui', async (_request, reply) => {
    const page = await readClusterPage()
    if (page === undefined)
      return reply.code(404).send({ error: 'The page is not installed', code: 'NOT_FOUND' })
    return reply.headers(page.headers).send(page.html)
  })

  app.get('/-/metrics', async (_request, reply) => {
    reply.header('Content-Type', metrics.contentType)
    return reply.send(await metrics.render())
  })

  app.get('/-/queue/parked', async ({ raw }, reply) => {
    reply.header('Cache-Control', uncached)
    const parked = context.hasRequiredKey(raw)
      ? await queue.queue.parked(context.limits.parkedListedMax)
      : await parkedTasksFor(raw, context)
    return reply.send({ parked })
  })

  app.post('/-/queue/retry', { bodyLimit: retryBytesMax }, async (request, reply) => {
    const parsed = retrySchema.safeParse(request.body ?? {})
    if (!parsed.success)
      return reply.code(400).send({ error: problemsOf(parsed.error, 'body').join('; '), code: 'BAD_REQUEST' })
    return { retried: await queue.queue.retry(parsed.data.ids) }
  })
}

/** Without a queue the coordinator is not ready, but uploads still work where all nodes respond. */
async function whyNotReady({ watch, queue, draining }: AppContext): Promise<string[]> {
  const reasons: string[] = []
  if (draining()) reasons.push('the coordinator is stopping')
  if (watch.snapshot.shards.size === 0) reasons.push('the model has no shards')
  const figures = await queue.figures()
  if (figures === undefined || figures.serversUp === 0) reasons.push('no queue server answers')
  else if (figures.serversTaking === 0)
    reasons.push('no queue server takes tasks: they are full, cannot save to their disk, or are replicas')
  return reasons
}

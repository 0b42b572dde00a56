// What the coordinator reports about itself and the cluster: /stats of 2013, and everything below /-/. fastify and Prometheus's client
// load with this file.
import { makeApp } from '@backpack/http-server'
import { codeOf, errorResponseOf, messageOf, uncached, namespaceInPath } from '@backpack/protocol'
import { findShortage, problemsOf } from '@backpack/system'
import { checkPlainAccess, plainRights } from '../auth/plain-access.js'
import { withoutSignature } from '../common/without-signature.js'
import type { FastifyInstance } from 'fastify'
import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import { consolePage, describeHealth } from './console-page.js'
import { describeCluster } from './describe-cluster.js'
import { describeSafety } from './describe-safety.js'
import { CoordinatorMetrics } from './metrics.js'
import { hasAdminKey } from '../auth/admin-key.js'
import { type Core, generationRequestSchema } from '../../core/index.js'
import {
  bucketOfName,
  type ClusterSnapshot,
  type ParkedTask,
  type ShardAccess,
  type Task,
} from '@backpack/cluster-model'
import * as z from 'zod'

export interface StatusRoutes {
  /** The caller has checked who may read them. */
  serve(request: IncomingMessage, response: ServerResponse): void
  close(): Promise<void>
}

export interface StatusOptions {
  readonly draining: () => boolean
}

/** More than 1.6 KB for each id. One with the longest usual name has 1.2 KB. */
const retryBytesMax = 16 * 1024 * 1024
const retrySchema = z.strictObject({ ids: z.array(z.string().min(1)).max(10_000).optional() })
const failedSchema = z.strictObject({ bucket: z.string(), drop: z.string().optional() })
const tasksSchema = z.strictObject({ tasks: z.string(), signature: z.string() })

/** The default size of the upload. */
const photoBytes = 64 * 1024
const copiesMax = 100

export async function openStatusRoutes(core: Core, options: StatusOptions): Promise<StatusRoutes> {
  const app = buildApp(core, options)
  await app.ready()
  return {
    serve(request, response) {
      response.once('close', () => core.served.responses.add(request.method ?? '', response.statusCode))
      app.routing(request, response)
    },
    close: () => app.close(),
  }
}

/** Its router never sees the name of a photo. */
export function buildApp(core: Core, options: StatusOptions): FastifyInstance<Server> {
  const { log } = core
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
    return reply
      .code(404)
      .send({ error: 'This path is reserved, and no route matches it', code: 'NOT_FOUND' })
  })
  registerRoutes(app, core, options)
  return app
}

function registerRoutes(app: FastifyInstance<Server>, core: Core, { draining }: StatusOptions): void {
  const { status } = core
  const metrics = new CoordinatorMetrics(core)
  /** Whether the server requires keys, and the request has that of an administrator. */
  const hasRequiredKey = (request: IncomingMessage) =>
    core.snapshot().requiresKeys && hasAdminKey(core, request)
  const startedAtMs = performance.now()

  // If there is an admin ACL, only administrators may change anything.
  app.addHook('onRequest', (request, _reply, done) => {
    const reads = request.method === 'GET' || request.method === 'HEAD'
    if (!reads && !hasRequiredKey(request.raw))
      checkPlainAccess(core.snapshot().adminAccess, request.raw, 'admin')
    done()
  })

  app.get('/stats', () => status.statsOf2013(startedAtMs))

  app.get('/-/live', () => ({ live: true }))

  app.get('/-/ready', async ({ raw }, reply) => {
    const reasons = await whyNotReady(core, draining())
    if (reasons.length > 0) reply.code(503).header('Retry-After', '1')
    const ready = reasons.length === 0
    if (core.snapshot().requiresKeys && !hasRequiredKey(raw)) return reply.send({ ready })
    return reply.send({ ready, reasons, alarms: status.alarms.codes })
  })

  registerExplainRoute(app, core)

  app.get('/-/cluster', () => describeCluster(core))

  app.get('/-/ui', async (request, reply) => {
    const page = await consolePage('health', request.headers['accept-encoding'])
    return reply.code(page.status).headers(page.headers).send(page.body)
  })

  app.get('/-/ui/health', () => describeHealth(core))
  app.get('/-/ui/safety', () => describeSafety(core))

  app.get('/-/metrics', async ({ raw }, reply) => {
    reply.header('Content-Type', metrics.contentType)
    return reply.send(await metrics.render({ isAdmin: hasAdminKey(core, raw) }))
  })

  app.get('/-/queue/parked', async ({ raw }, reply) => {
    reply.header('Cache-Control', uncached)
    const parked = hasRequiredKey(raw)
      ? await status.queue.parked(core.limits.parkedListedMax)
      : await parkedTasksFor(raw, core)
    return reply.send({ parked })
  })

  app.post('/-/alerts/test', () => status.sendTestAlert())

  app.post('/-/events/failed', async ({ raw, body }, reply) => {
    const parsed = failedSchema.safeParse(body)
    if (!parsed.success)
      return reply.code(400).send({ error: problemsOf(parsed.error, 'body').join('; '), code: 'BAD_REQUEST' })
    const { bucket, drop } = parsed.data
    const { adminAccess, buckets } = core.snapshot()
    // Events name objects, so a cluster without administrators shows them only to the writers of the bucket.
    if (adminAccess === 'open') checkPlainAccess(buckets.get(bucket)?.access ?? 'closed', raw, 'write')
    return { events: await status.events.reviewFailed(bucket, drop) }
  })

  app.post('/-/generation/plan', async ({ raw, body }, reply) => {
    const parsed = generationRequestSchema.safeParse(body)
    if (!parsed.success)
      return reply.code(400).send({ error: problemsOf(parsed.error, 'body').join('; '), code: 'BAD_REQUEST' })
    const { adminAccess, buckets } = core.snapshot()
    // A plan counts objects, and takes CPU time.
    if (adminAccess === 'open')
      checkPlainAccess(buckets.get(parsed.data.bucket)?.access ?? 'closed', raw, 'write')
    return core.variants.planGeneration(parsed.data).then(
      (plan) => ({ plan }),
      (error: unknown) => {
        if (codeOf(error) === undefined) throw error
        return { refusal: messageOf(error) }
      },
    )
  })

  app.post('/-/queue/retry', { bodyLimit: retryBytesMax }, async (request, reply) => {
    const parsed = retrySchema.safeParse(request.body ?? {})
    if (!parsed.success)
      return reply.code(400).send({ error: problemsOf(parsed.error, 'body').join('; '), code: 'BAD_REQUEST' })
    return { retried: await status.queue.retry(parsed.data.ids) }
  })

  app.post('/-/queue/tasks', { bodyLimit: retryBytesMax }, async (request, reply) => {
    const parsed = tasksSchema.safeParse(request.body)
    if (!parsed.success)
      return reply.code(400).send({ error: problemsOf(parsed.error, 'body').join('; '), code: 'BAD_REQUEST' })
    await core.queueTasks(parsed.data)
    return parsed.data.tasks === '[]' ? { figures: await status.queue.figures() } : {}
  })
}

/** Without a queue the coordinator is not ready, but uploads still work where all nodes respond. */
async function whyNotReady(core: Core, isDraining: boolean): Promise<string[]> {
  const reasons: string[] = []
  if (isDraining) reasons.push('the coordinator is stopping')
  if (core.snapshot().shards.size === 0) reasons.push('the model has no shards')
  const shortage = findShortage()
  if (shortage !== undefined) reasons.push(shortage.message)
  const figures = await core.status.queueFigures()
  if (figures === undefined || figures.serversUp === 0) reasons.push('no queue server answers')
  else if (figures.serversTaking === 0)
    reasons.push('no queue server takes tasks: they are full, cannot save to their disk, or are replicas')
  return reasons
}

/** `GET /-/explain` reports where an upload would go and why, without an upload. It ignores who may write where. */
function registerExplainRoute(app: FastifyInstance<Server>, core: Core): void {
  const querySchema = z.strictObject({
    size: z.coerce.number().int().min(1).max(core.limits.blobBytesMax).default(photoBytes),
    copies: z.coerce.number().int().min(1).max(copiesMax).optional(),
  })
  app.get('/-/explain', async (request, reply) => {
    const parsed = querySchema.safeParse(request.query)
    if (!parsed.success)
      return reply
        .code(400)
        .send({ error: problemsOf(parsed.error, 'query').join('; '), code: 'BAD_REQUEST' })
    return core.status.explain(parsed.data.size, parsed.data.copies)
  })
}

/** `GET /-/queue/parked` names blobs. So users see only the tasks of shards and buckets that they may read; administrators see all. */
async function parkedTasksFor(request: IncomingMessage, core: Core): Promise<ParkedTask[]> {
  const parked = await core.status.queue.parked(core.limits.parkedListedMax)
  const snapshot = core.snapshot()
  const { shards, buckets, adminAccess } = snapshot
  const guarded = [...shards.values(), ...buckets.values()].some(({ access }) => access !== 'open')
  const mayDo = plainRights(request)
  if (!guarded || (adminAccess !== 'open' && mayDo('admin', adminAccess))) return parked
  const readable = new Map<ShardAccess, boolean>()
  return parked.filter(({ task }) => {
    const isInBucket = namespaceInPath(task.path) !== undefined
    const owner = isInBucket
      ? bucketOfName(snapshot, task.path.slice(1))
      : shards.get(shardOf(snapshot, task) ?? '')
    const access = owner?.access ?? 'closed'
    // To read a photo of a bucket, one has to know its name. Only writers see names here.
    const right = isInBucket ? 'write' : 'read'
    let mayRead = readable.get(access)
    if (mayRead === undefined) {
      mayRead = mayDo(right, access)
      readable.set(access, mayRead)
    }
    return mayRead
  })
}

/** A task that was pushed by hand names no shard, but its target belongs to one. */
function shardOf({ shards }: ClusterSnapshot, { shard, to }: Task): string | undefined {
  return shard ?? [...shards.values()].find(({ nodes }) => nodes.some(({ id }) => id === to))?.id
}

// Puts the routes of the daemon together. It does not listen.
import { type BodyReader, endUnread, type ListenerRules, makeApp } from '@backpack/http-server'
import { unverifiedHeader, variantsTarget, uncached } from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'
import { modelCopyTarget } from '@backpack/store-client'
import type { FastifyError, FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import type { Server } from 'node:http'
import { StoreError } from '../errors.js'
import { formatVersion } from '../engine/volume/blob-version.js'
import type { Store } from '../store.js'
import { responseCatalogue, errorResponseOf, sendCode } from './response-codes.js'
import { registerBatchRoute } from './routes/batch-route.js'
import { blobRoute, registerBlobRoutes, versionHeader } from './routes/blob-routes.js'
import { isAboutBlobs, isReservedTarget, showsBlobs, undeleteTarget } from './blob-target.js'
import { compactTarget } from './compact-lines.js'
import { registerCompactRoute } from './routes/compact-route.js'
import { registerDigestRoutes } from './routes/digest-routes.js'
import type { HttpLimits } from './http-limits.js'
import { registerLineageRoutes } from './routes/lineage-routes.js'
import type { DaemonMetrics } from './metrics.js'
import { registerModelRoutes } from './routes/model-routes.js'
import { registerNamesRoute } from './routes/names-route.js'
import { registerOwnRoutes } from './routes/own-routes.js'
import type { RequestLog } from './request-log.js'
import type { Permit, RequestAccess } from './auth/request-access.js'
import { registerVariantRoutes, variantsRoute } from './routes/variant-routes.js'
import { registerUndeleteRoute, undeleteRoute } from './routes/undelete-route.js'

export interface AppContext {
  readonly store: Store
  readonly log: DaemonLog
  readonly logRequest: RequestLog | undefined
  readonly limits: HttpLimits
  readonly metrics: DaemonMetrics
  readonly bodies: BodyReader
  readonly access: RequestAccess
  readonly draining: () => boolean
  /** Aborts when the daemon begins to drain. */
  readonly drainSignal: AbortSignal
}

export const storeRules: Partial<ListenerRules> = {
  ignoresBody: (method, target) =>
    method === 'POST' &&
    !isAboutBlobs(target) &&
    !target.startsWith(compactTarget) &&
    target !== modelCopyTarget,
  // A store does not know the coordinators.
  s3Endpoint: () => undefined,
}

export function buildApp(parts: AppContext): FastifyInstance<Server> {
  const { log, access, store } = parts
  const app = makeApp({
    rewriteUrl: ({ url = '/' }) => routeOf(url),
    frameworkErrors: (error, request, reply) => answerError(error, request, reply, log),
    unreadMethods: ['PUT', 'POST', 'PATCH', 'DELETE', 'OPTIONS'],
  })
  app.setErrorHandler((error: FastifyError, request, reply) => answerError(error, request, reply, log))
  app.setNotFoundHandler((request, reply) => answerUnknown(request, reply))
  app.decorateRequest('permit')
  app.addHook('onRequest', (request, reply, done) => {
    const { method, originalUrl: target, raw } = request
    const permit = access.permit({ method, target, headers: raw.headers, rawHeaders: raw.rawHeaders })
    request.setDecorator<Permit>('permit', permit)
    if (permit.personal === true) reply.header('Cache-Control', uncached)
    const isRead = (method === 'GET' || method === 'HEAD') && raw.headers[unverifiedHeader] === undefined
    const verdict = store.lineage.verdictAwaited
    if (verdict !== undefined && isRead && showsBlobs(target)) void verdict.then(() => done())
    else done()
  })
  app.addHook('onRequest', ({ originalUrl }, _reply, done) => {
    if (isAboutBlobs(originalUrl)) store.lineage.requirePlace()
    done()
  })
  registerOwnRoutes(app, parts)
  registerDigestRoutes(app, parts)
  registerNamesRoute(app, parts)
  registerLineageRoutes(app, parts)
  registerModelRoutes(app, parts)
  registerCompactRoute(app, parts)
  registerUndeleteRoute(app, parts)
  registerVariantRoutes(app, parts)
  registerBatchRoute(app, parts)
  registerBlobRoutes(app, parts)
  return app
}

/** The router never sees the name of a blob. */
function routeOf(target: string): string {
  if (target.startsWith(undeleteTarget)) return undeleteRoute
  if (target.startsWith(variantsTarget)) return variantsRoute
  return isReservedTarget(target) ? target : blobRoute
}

/** What the store is, not what a request did. Every read could get it, and the log has it once. */
const saidOnce: ReadonlySet<string> = new Set(['STORE_IN_DOUBT', 'STORE_MISPLACED'])

function answerError(
  thrown: FastifyError,
  request: FastifyRequest,
  reply: FastifyReply,
  log: DaemonLog,
): void {
  const { status, code, error, retryAfterSeconds, version } = errorResponseOf(
    thrown,
    () => thrown.statusCode ?? responseCatalogue.INTERNAL,
  )
  if (status >= 500 && !saidOnce.has(code))
    log.error({ err: thrown, method: request.method, target: request.originalUrl }, 'request failed')
  if (retryAfterSeconds !== undefined) reply.header('Retry-After', String(retryAfterSeconds))
  if (version !== undefined) reply.header(versionHeader, formatVersion(version))
  if (status === 403) reply.header('Cache-Control', uncached)
  endUnread(request.raw, reply.raw)
  reply.code(status).send({ error, code })
}

function answerUnknown(request: FastifyRequest, reply: FastifyReply): void {
  endUnread(request.raw, reply.raw)
  if (!isReservedTarget(request.originalUrl)) {
    reply.header('Allow', 'GET, HEAD, PUT, DELETE')
    sendCode(reply, 'METHOD_NOT_ALLOWED', 'This method is not served')
  } else if (request.method === 'GET' || request.method === 'HEAD') {
    sendCode(reply, 'NOT_FOUND', 'There is nothing at this reserved target')
  } else {
    reply.send(new StoreError('NAME_RESERVED', 'This name is reserved'))
  }
}
